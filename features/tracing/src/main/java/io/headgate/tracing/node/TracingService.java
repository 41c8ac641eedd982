package io.headgate.tracing.node;

import io.headgate.base.HostName;
import io.headgate.component.NodeComponent;
import io.headgate.component.NodeContext;
import io.headgate.configuration.tracing.TracingConfig;
import io.headgate.process.BuildInfo;
import io.headgate.proxy.trace.TracePlan;
import io.headgate.telemetry.EventLog;
import io.headgate.telemetry.NodeEvent;
import io.headgate.tracing.export.BatchExporter;
import io.headgate.tracing.export.ExportCounters;
import io.headgate.tracing.settings.CollectorSettings;
import io.headgate.tracing.settings.TracingSettings;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Applies configurations to the proxy's {@link TracePlan} and to the exporter. One exporter serves all of them, so a
 * reload loses no span. Confined to the node's lifecycle thread, except for {@link #status}.
 */
final class TracingService {
    /** A full queue counts as a problem for this long, and a new problem is logged at most this often. */
    private static final long QUIET_NANOS = TimeUnit.SECONDS.toNanos(30);

    private final NodeContext context;
    private final Map<String, String> environment;
    private final Map<String, String> detected;

    /** Null until settings have a collector. */
    private volatile @Nullable BatchExporter exporter;

    /** Null while the configuration has no tracing. */
    private volatile @Nullable TracingSettings active;

    private volatile boolean isOverflowing;
    private long overflowedSpans;
    private long overflowedNanos;

    /** Whether the current collector's problem is logged. */
    private boolean isProblemLogged;

    /** Whether the latest event reports a problem, of whichever collector. */
    private boolean isRecoveryDue;

    private long exportedByEarlierCollectors;
    private long loggedNanos = System.nanoTime() - QUIET_NANOS;

    TracingService(NodeContext context, Map<String, String> environment) {
        this.context = context;
        this.environment = environment;
        detected = detect(context);
    }

    private static Map<String, String> detect(NodeContext context) {
        Map<String, String> resource = new HashMap<>();
        String host = HostName.local();
        resource.put("host.name", host);
        resource.put("service.instance.id", context.name().isEmpty() ? host : context.name());
        resource.put("service.version", BuildInfo.version());
        resource.put("telemetry.sdk.name", "headgate");
        resource.put("telemetry.sdk.language", "java");
        resource.put("telemetry.sdk.version", BuildInfo.version());
        if (context.site() != null) {
            resource.put("headgate.site", context.site());
        }
        return resource;
    }

    NodeComponent.Change prepare(@Nullable TracingConfig config) {
        TracingSettings next = config == null ? null : TracingSettings.of(config, environment, detected);
        TracePlan plan = config == null || next == null || next.collector() == null
                ? null
                : new TracePlan(
                        exporter(next).sink(),
                        next.sample(),
                        config.isOptIn(),
                        config.incoming() == TracingConfig.Incoming.RESTART,
                        config.trustedClients());
        TracePlan previous = context.proxy().tracePlan();
        return new NodeComponent.Change() {
            // Precedes the swap, so that the first requests of a new process are traced too.
            @Override
            public void beforeSwap() {
                context.proxy().traceBy(plan);
            }

            @Override
            public void commit() {
                activate(next);
            }

            @Override
            public void abort() {
                context.proxy().traceBy(previous);
            }
        };
    }

    private BatchExporter exporter(TracingSettings settings) {
        BatchExporter existing = exporter;
        if (existing == null) {
            existing = new BatchExporter(settings.batches(), context.tasks(), context.outboundProxy());
            exporter = existing;
        }
        return existing;
    }

    private void activate(@Nullable TracingSettings next) {
        TracingSettings previous = active;
        active = next;
        if (next == null) {
            return;
        }
        for (String warning : next.warnings()) {
            if (previous == null || !previous.warnings().contains(warning)) {
                context.events().publish(NodeEvent.Kind.PROBLEM, "tracing: " + warning);
            }
        }
        if (next.collector() != null && exporter(next).use(next)) {
            forgetProblems(exporter(next).counters());
        }
    }

    /** Lets a new collector start without the problem of the previous one, and has its first failure logged at once. */
    private void forgetProblems(ExportCounters counters) {
        isProblemLogged = false;
        loggedNanos = System.nanoTime() - QUIET_NANOS;
        isOverflowing = false;
        overflowedSpans = counters.overflowedSpans();
        overflowedNanos = loggedNanos;
        exportedByEarlierCollectors = counters.exportedSpans();
    }

    /** Logs when the export starts and stops failing. */
    void maintain() {
        BatchExporter running = exporter;
        if (running == null) {
            return;
        }
        long nowNanos = System.nanoTime();
        long overflowed = running.counters().overflowedSpans();
        if (overflowed > overflowedSpans) {
            overflowedSpans = overflowed;
            overflowedNanos = nowNanos;
        }
        isOverflowing = overflowed > 0 && nowNanos - overflowedNanos < QUIET_NANOS;
        String problem = problem(running.counters());
        if (problem != null && !isProblemLogged && nowNanos - loggedNanos >= QUIET_NANOS) {
            isProblemLogged = true;
            isRecoveryDue = true;
            loggedNanos = nowNanos;
            publish(problem, "failing");
        } else if (problem == null
                && isRecoveryDue
                && running.counters().exportedSpans() > exportedByEarlierCollectors) {
            isRecoveryDue = false;
            isProblemLogged = false;
            publish("spans are exported again", "recovered");
        }
    }

    private void publish(String message, String state) {
        context.events().publish(NodeEvent.Kind.TRACING, message, EventLog.fields(Map.entry("state", state)));
    }

    private @Nullable String problem(ExportCounters counters) {
        String failure = counters.problem();
        return failure == null && isOverflowing
                ? "spans were dropped in the last 30 seconds, because the queue was full"
                : failure;
    }

    @Nullable
    TracingRow status() {
        TracingSettings settings = active;
        BatchExporter running = exporter;
        if (settings == null) {
            return null;
        }
        CollectorSettings collector = settings.collector();
        ExportCounters counters = running == null ? new ExportCounters() : running.counters();
        return new TracingRow(
                collector == null ? null : collector.toString(),
                counters.exportedSpans(),
                counters.droppedSpans(),
                running == null ? 0 : running.queuedSpans(),
                counters.failedRequests(),
                collector == null ? settings.error() : problem(counters),
                settings.warnings());
    }

    void close() {
        context.proxy().traceBy(null);
        BatchExporter running = exporter;
        if (running != null) {
            running.close();
            long lost = running.lostAtClose();
            if (lost > 0) {
                String problem = running.counters().problem();
                publish(
                        lost + (lost == 1 ? " span was" : " spans were") + " lost at shutdown: "
                                + (problem == null ? "the collector did not respond in time" : problem),
                        "failing");
            }
        }
    }
}
