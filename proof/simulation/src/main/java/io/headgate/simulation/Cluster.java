package io.headgate.simulation;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A view of the whole simulated cluster at one moment, for checks that no single node could make.
 *
 * @param <M> the messages
 */
public interface Cluster<M> {
    /** How many nodes there are, running or not. */
    int nodes();

    /** A node as its {@link Scenario} made it, or null while it is down. */
    @Nullable
    Node<M> node(int number);

    /** The nodes that must get on by themselves, in order; empty before the cluster is healed. */
    List<Integer> core();

    /** True, simulated time since the run began. */
    long nowNanos();
}
