package io.headgate.fleet.leader;

import io.headgate.base.task.TaskSupervisor;
import io.headgate.configuration.error.ConfigRejectedException;
import io.headgate.store.AbortedException;
import io.headgate.store.RefusedException;
import io.headgate.store.Unavailable;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * Runs one {@link SingletonController} on this node for the duration of one store connection: always lets it observe,
 * and lets it act while this node is the leader. Confined to one thread.
 */
public final class ControllerRunner<D> {
    private final SingletonController<D> controller;
    private final String node;
    private final TaskSupervisor tasks;

    /** The last leader lease that this node acquired. Another node may be the leader by now. */
    private @Nullable LeaderLease leaderLease;

    public ControllerRunner(SingletonController<D> controller, String node, TaskSupervisor tasks) {
        this.controller = controller;
        this.node = node;
        this.tasks = tasks;
    }

    /**
     * Runs one iteration of the controller.
     *
     * @param lease this node's store lease
     */
    public void runOnce(ControllerContext context, long lease) {
        // A bug in one controller must not stop the others or configuration updates. Store failures are rethrown,
        // because the owner of the connection has to handle them.
        var storeFailure = new AtomicReference<@Nullable RuntimeException>();
        tasks.attempt("controller-" + controller.name(), () -> {
            try {
                observeAndAct(context, lease);
            } catch (Unavailable | AbortedException | RefusedException failed) {
                storeFailure.set(failed);
                throw new IOException(failed.getMessage(), failed);
            }
        });
        RuntimeException failed = storeFailure.get();
        if (failed != null) {
            throw failed;
        }
    }

    private void observeAndAct(ControllerContext context, long lease) {
        List<D> decisions = controller.observe(context);
        // Leadership is acquired only when there is work, which saves a store request per node and iteration.
        LeaderLease taken = decisions.isEmpty()
                ? null
                : LeaderLease.tryAcquire(context.store(), controller.name(), node, lease, context.now());
        if (taken == null) {
            return;
        }
        leaderLease = taken;
        for (D decision : decisions) {
            try {
                controller.act(decision, taken);
            } catch (ConfigRejectedException _) {
                // The configuration has changed since the decision. The next iteration decides again.
            } catch (LeaderLease.LostException _) {
                return;
            }
        }
    }

    /** Returns whether this node has acquired a leader lease that its next process inherits. */
    public boolean leadsForNode() {
        return leaderLease != null && controller.staysWithNode();
    }

    /** Releases the leader lease, unless it stays with the node. A later iteration may acquire it again. */
    public void releaseLeadership() {
        if (leaderLease != null && !controller.staysWithNode()) {
            leaderLease.resign();
            leaderLease = null;
        }
    }
}
