package io.headgate.node.anycast;

import io.headgate.component.NodeComponent;
import io.headgate.component.NodeContext;
import io.headgate.component.StatusRows;
import io.headgate.component.config.NodeConfigWatcher;
import io.headgate.configuration.anycast.AnycastConfig;
import io.headgate.configuration.model.Configuration;
import io.headgate.proxy.route.ProxySnapshot;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Connects the {@code anycast} section to a node's lifecycle. Guarded by {@code this}, because a stop may coincide with
 * a reload.
 */
public final class AnycastComponent implements NodeComponent {
    private final NodeContext context;
    private final Supplier<@Nullable String> unreadyReason;
    private final Supplier<@Nullable String> stall;

    /** Whether the previous process may still keep serving. */
    private boolean isSuccessor;

    /** Whether this process has stopped or left the routes to another, so that no reload announces them again. */
    private boolean hasEnded;

    private @Nullable Configuration active;

    /** Null until the file has had the section. Read by any thread. */
    private volatile @Nullable AnycastService service;

    /** The last section that the file has had. */
    private @Nullable AnycastConfig settings;

    /**
     * @param unreadyReason returns null if the node is ready; called by any thread
     * @param stall likewise, returns null unless an event loop is stalled
     */
    public AnycastComponent(
            NodeContext context, Supplier<@Nullable String> unreadyReason, Supplier<@Nullable String> stall) {
        this.context = context;
        this.unreadyReason = unreadyReason;
        this.stall = stall;
        isSuccessor = context.isSuccessor();
    }

    @Override
    public Change prepare(Configuration next, ProxySnapshot snapshot) {
        return () -> activate(next);
    }

    private synchronized void activate(Configuration next) {
        active = next;
        maintain();
    }

    /** Follows the node file, whose changes apply even while the shared configuration is rejected. */
    @Override
    public synchronized void maintain() {
        if (active == null || hasEnded || context.isRehearsal()) {
            return;
        }
        NodeConfigWatcher nodeFile = context.nodeFile();
        AnycastConfig wanted =
                nodeFile == null ? active.anycast() : nodeFile.now().anycast();
        if (wanted != null) {
            settings = wanted;
        } else if (settings != null) {
            settings = new AnycastConfig(List.of(), settings.interfaceName(), /* birdSocket= */ null);
        } else {
            return;
        }
        AnycastService running = service;
        if (running == null) {
            running = new AnycastService(
                    settings, active, isSuccessor, unreadyReason, stall, context.tasks(), context.events());
            service = running;
        }
        running.configure(settings, active);
    }

    @Override
    public void report(StatusRows status) {
        AnycastService running = service;
        if (running != null) {
            status.putAll(AnycastRow.RELATION, running.rows());
        }
    }

    @Override
    public synchronized void takeOver() {
        isSuccessor = false;
        if (service != null) {
            service.takeOver();
        }
    }

    @Override
    public synchronized void release() {
        hasEnded = true;
        if (service != null) {
            service.release();
        }
    }

    /** Withdraws all routes before a shutdown. Returns whether there were any, so that routers need time to react. */
    public synchronized boolean withdraw() {
        hasEnded = true;
        return service != null && service.stop();
    }

    @Override
    public void beginDrain() {
        boolean _ = withdraw();
    }

    @Override
    public void close() {
        AnycastService running = service;
        if (running != null) {
            running.close();
        }
    }
}
