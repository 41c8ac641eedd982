package io.headgate.fleet.leader;

import io.headgate.configuration.error.ConfigRejectedException;
import io.headgate.store.KeyRange;
import java.util.List;

/**
 * A control loop that one elected node runs for the whole fleet, such as removing a lost site from DNS. Every node
 * observes the state, so that a new leader knows the recent history; only the node that holds the {@link LeaderLease}
 * acts.
 *
 * <p>Confined to one thread, which may block on the store. A controller lives as long as its node and may keep its
 * observations. It must not retain a {@link ControllerContext} or a {@link LeaderLease}, because these belong to one
 * store connection.
 *
 * @param <D> the type of its decisions
 */
public interface SingletonController<D> {
    /**
     * Returns the name used in store keys and in the configuration's history. It must be lower case and unique, and
     * must never change.
     */
    String name();

    /**
     * Observes the current state. Called on every node, every two seconds while the store is reachable. Must write
     * nothing except the node's own state under its lease.
     *
     * @return the decisions to carry out now; usually none
     */
    List<D> observe(ControllerContext context);

    /**
     * Returns the keys whose changes cannot wait for the next poll. They should be few and rarely change, because each
     * change makes every node poll.
     */
    default List<KeyRange> watchedKeys() {
        return List.of();
    }

    /**
     * Returns whether a leader's next process inherits the leadership in a handover. Otherwise the old process releases
     * it, and any node may acquire it.
     */
    default boolean staysWithNode() {
        return false;
    }

    /**
     * Carries out a decision of {@link #observe} on the leader. If the leader dies midway, its successor decides from
     * its own observations, so partly completed work must be observable.
     *
     * @throws ConfigRejectedException if the change is rejected; the other decisions are still carried out, and this
     *     one is made again if it is still due
     * @throws LeaderLease.LostException if this node is no longer the leader
     */
    void act(D decision, LeaderLease lease);
}
