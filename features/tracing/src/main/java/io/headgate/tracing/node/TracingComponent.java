package io.headgate.tracing.node;

import io.headgate.component.NodeComponent;
import io.headgate.component.NodeContext;
import io.headgate.component.StatusRows;
import io.headgate.configuration.model.Configuration;
import io.headgate.proxy.route.ProxySnapshot;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Traces requests while the configuration has the key {@code tracing}. A rehearsal traces none. */
public final class TracingComponent implements NodeComponent {
    private final NodeContext context;
    private final Map<String, String> environment;

    /** Null until a configuration enables tracing. Written by the lifecycle methods, and read on any thread. */
    private volatile @Nullable TracingService service;

    public TracingComponent(NodeContext context, Map<String, String> environment) {
        this.context = context;
        this.environment = environment;
    }

    @Override
    public Change prepare(Configuration next, ProxySnapshot snapshot) {
        TracingService running = service;
        if (running == null) {
            if (next.tracing() == null || context.isRehearsal()) {
                return Change.NONE;
            }
            running = new TracingService(context, environment);
            service = running;
        }
        return running.prepare(next.tracing());
    }

    @Override
    public Change prepareOverlay(Configuration next, ProxySnapshot snapshot) {
        return Change.NONE;
    }

    @Override
    public void maintain() {
        TracingService running = service;
        if (running != null) {
            running.maintain();
        }
    }

    @Override
    public void report(StatusRows status) {
        TracingService running = service;
        status.put(TracingRow.RELATION, running == null ? null : running.status());
    }

    /** Exports the queued spans, within a bounded time. */
    @Override
    public void close() {
        TracingService running = service;
        service = null;
        if (running != null) {
            running.close();
        }
    }
}
