package io.headgate.autoscale.node;

import io.headgate.admin.AdminRoute;
import io.headgate.autoscale.Autoscaler;
import io.headgate.autoscale.ScalingStatus;
import io.headgate.component.NodeComponent;
import io.headgate.component.StatusRows;
import io.headgate.configuration.filter.spi.FilterProvider;
import io.headgate.configuration.model.Configuration;
import io.headgate.fleet.leader.SingletonController;
import io.headgate.handover.HandoverClient;
import io.headgate.proxy.Proxy;
import io.headgate.proxy.route.ProxySnapshot;
import java.time.Duration;
import java.util.List;

/**
 * Connects autoscaling to a node's lifecycle. It does not close {@link Autoscaler}, because local replicas must outlive
 * the proxy.
 */
public final class AutoscalingComponent implements NodeComponent {
    private final Autoscaler autoscaler;

    /** Written by the handover thread, read by the controller's. */
    private volatile boolean isReplaced;

    public AutoscalingComponent(Autoscaler autoscaler, Proxy proxy) {
        this.autoscaler = autoscaler;
        autoscaler.connect(proxy);
    }

    @Override
    public List<FilterProvider> filterProviders() {
        return List.of(autoscaler.filterProvider());
    }

    @Override
    public List<SingletonController<?>> controllers() {
        return List.of(new NodeBoundController<>(autoscaler.loop(), () -> isReplaced));
    }

    @Override
    public Change prepare(Configuration next, ProxySnapshot snapshot) {
        return new PoolChange(next, () -> autoscaler.adopt(next));
    }

    @Override
    public Change prepareEndpoints(Configuration next, ProxySnapshot snapshot) {
        return new PoolChange(next, () -> {});
    }

    /** Queues requests for pools that are about to become empty, and releases those whose pools have replicas. */
    private final class PoolChange implements Change {
        private final Configuration next;
        private final Runnable onCommit;
        private boolean hasBegun;

        PoolChange(Configuration next, Runnable onCommit) {
            this.next = next;
            this.onCommit = onCommit;
        }

        @Override
        public void beforeSwap() {
            hasBegun = true;
            autoscaler.prepare(next);
        }

        @Override
        public void afterSwap() {
            autoscaler.open(next);
        }

        @Override
        public void commit() {
            // The other components have committed, so a failure from here on must not restore the previous pools.
            hasBegun = false;
            onCommit.run();
        }

        @Override
        public void abort() {
            if (hasBegun) {
                autoscaler.stay();
            }
        }
    }

    @Override
    public void report(StatusRows status) {
        status.putAll(ScalingStatus.RELATION, autoscaler.rows());
    }

    @Override
    public List<AdminRoute> adminRoutes() {
        return ScalingApi.routes(autoscaler);
    }

    @Override
    public void inherit(HandoverClient predecessor) {
        autoscaler.inherit(predecessor.process());
    }

    @Override
    public void saveForHandover() {
        autoscaler.saveForHandover();
    }

    @Override
    public void cancelHandover() {
        autoscaler.cancelHandover();
    }

    @Override
    public void release() {
        isReplaced = true;
        autoscaler.leave();
    }

    @Override
    public void takeOver() {
        autoscaler.begin();
    }

    @Override
    public void beginDrain() {
        autoscaler.beginDrain();
    }

    @Override
    public boolean drain(Duration timeout) throws InterruptedException {
        return autoscaler.drain(timeout);
    }

    @Override
    public void close() {
        autoscaler.disconnect();
    }
}
