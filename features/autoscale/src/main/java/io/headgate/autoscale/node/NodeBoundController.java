package io.headgate.autoscale.node;

import io.headgate.fleet.leader.ControllerContext;
import io.headgate.fleet.leader.LeaderLease;
import io.headgate.fleet.leader.SingletonController;
import io.headgate.store.KeyRange;
import java.util.List;
import java.util.function.BooleanSupplier;

/**
 * Runs a controller whose leadership passes to the next process of the node in a handover. Another node would start
 * the local replicas again, and repeat a scaling command that still runs.
 *
 * @param isReplaced whether the next process runs the controller now
 */
record NodeBoundController<D>(SingletonController<D> controller, BooleanSupplier isReplaced)
        implements SingletonController<D> {
    @Override
    public String name() {
        return controller.name();
    }

    @Override
    public boolean staysWithNode() {
        return true;
    }

    @Override
    public List<KeyRange> watchedKeys() {
        return controller.watchedKeys();
    }

    @Override
    public List<D> observe(ControllerContext context) {
        return isReplaced.getAsBoolean() ? List.of() : controller.observe(context);
    }

    @Override
    public void act(D decision, LeaderLease lease) {
        if (!isReplaced.getAsBoolean()) {
            controller.act(decision, lease);
        }
    }
}
