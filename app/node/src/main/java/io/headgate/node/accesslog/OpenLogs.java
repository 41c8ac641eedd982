package io.headgate.node.accesslog;

import io.headgate.base.ErrorText;
import io.headgate.base.HostName;
import io.headgate.base.task.TaskSupervisor;
import io.headgate.component.NodeComponent.Change;
import io.headgate.configuration.model.AccessLogConfig;
import io.headgate.configuration.model.AccessLogConfig.Destination;
import io.headgate.configuration.model.AccessLogConfig.Log;
import io.headgate.configuration.model.AccessLogConfig.SyslogOptions;
import io.headgate.node.status.AccessLogDestinationRow;
import io.headgate.proxy.Proxy;
import io.headgate.proxy.accesslog.AccessLogPlan;
import io.headgate.proxy.accesslog.AccessLogPlan.HostLogs;
import io.headgate.proxy.accesslog.AccessLogPlan.SyslogHeader;
import java.io.IOException;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;

/**
 * The destinations of a node's access logs. One that the next configuration names too keeps its queue and counters. One
 * thread at a time prepares and closes; any thread may call the other methods.
 */
public final class OpenLogs {
    /** The longest wait of a reload or a shutdown for all files to open, and for their last lines to be written. */
    private static final long IO_TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final Proxy proxy;
    private final TaskSupervisor tasks;
    /** Outlives destinations, so that a reload does not reset it. */
    private final LongAdder droppedLines = new LongAdder();

    /** Null while there is no destination. */
    private @Nullable LogWriterPool pool;

    private @Nullable AccessLogPlan plan;
    private @Nullable String hostName;

    /** Replaced as a whole. */
    private volatile Map<Destination, LogDestination> active = Map.of();

    public OpenLogs(Proxy proxy, TaskSupervisor tasks) {
        this.proxy = proxy;
        this.tasks = tasks;
    }

    /**
     * Opens the new destinations of a configuration.
     *
     * @param revision of the snapshot with which the workers switch to these logs, so that no request misses them
     */
    public Change prepare(@Nullable AccessLogConfig config, long revision) throws IOException {
        Map<Destination, LogDestination> next = config == null ? Map.of() : open(config);
        AccessLogPlan nextPlan = config == null ? null : plan(config, next);
        return new Change() {
            @Override
            public void beforeSwap() {
                proxy.logFrom(revision, nextPlan);
            }

            @Override
            public void commit() {
                Map<Destination, LogDestination> previous = active;
                active = next;
                plan = nextPlan;
                closeInactive(previous);
                // Also covers a rotation whose signal came while the new files were not active yet.
                reopen();
            }

            @Override
            public void abort() {
                closeInactive(next);
            }
        };
    }

    private Map<Destination, LogDestination> open(AccessLogConfig config) throws IOException {
        if (pool == null) {
            pool = new LogWriterPool(tasks);
        }
        // If the node file and the shared configuration name one file, the stricter way to open it applies.
        Map<String, Log> byName = new LinkedHashMap<>();
        config.all().forEach(log -> byName.merge(log.destination().name(), log, OpenLogs::stricter));
        Map<Destination, LogDestination> next = new LinkedHashMap<>();
        for (Log log : byName.values()) {
            LogDestination known = active.get(log.destination());
            next.put(
                    log.destination(),
                    known == null ? LogDestination.open(log.destination(), pool, droppedLines) : known);
        }
        long deadlineNanos = System.nanoTime() + IO_TIMEOUT_NANOS;
        for (Log log : byName.values()) {
            try {
                Objects.requireNonNull(next.get(log.destination())).awaitOpen(deadlineNanos);
            } catch (IOException e) {
                closeInactive(next);
                throw new IOException(log.source() + " " + log.key() + ".path: " + ErrorText.of(e), e);
            }
        }
        return next;
    }

    private static Log stricter(Log first, Log second) {
        return second.destination() instanceof Destination.File file && file.isConfined() ? second : first;
    }

    private AccessLogPlan plan(AccessLogConfig config, Map<Destination, LogDestination> destinations) {
        Map<String, LogDestination> byName = new HashMap<>();
        destinations.forEach((key, destination) -> byName.put(key.name(), destination));
        Map<String, HostLogs> hosts = new HashMap<>();
        config.hosts().forEach((host, its) -> {
            Map<String, List<AccessLogPlan.Log>> routes = new HashMap<>();
            its.routes().forEach((route, logs) -> routes.put(route, compile(logs, byName)));
            hosts.put(host, new HostLogs(compile(its.logs(), byName), routes));
        });
        // Loading the time zone database takes a while, and JSON does not need it.
        boolean hasLocalTimes = config.all().anyMatch(log -> log.format() != null || log.syslog() != null);
        return new AccessLogPlan(
                new HostLogs(compile(config.logs(), byName), Map.of()),
                hosts,
                hasLocalTimes ? ZoneId.systemDefault() : ZoneOffset.UTC);
    }

    private List<AccessLogPlan.Log> compile(List<Log> logs, Map<String, LogDestination> byName) {
        List<AccessLogPlan.Log> compiled = new ArrayList<>();
        for (Log log : logs) {
            SyslogOptions syslog = log.syslog();
            compiled.add(new AccessLogPlan.Log(
                    Objects.requireNonNull(byName.get(log.destination().name())),
                    log.format(),
                    log.condition(),
                    syslog == null
                            ? null
                            : new SyslogHeader(
                                    syslog.priority(), syslog.hasHostName() ? hostName() : null, syslog.tag())));
        }
        return compiled;
    }

    private String hostName() {
        if (hostName == null) {
            hostName = HostName.ofKernel();
        }
        return hostName;
    }

    /** Makes the workers use the active logs, and closes those of {@code destinations} that are not among them. */
    private void closeInactive(Map<Destination, LogDestination> destinations) {
        List<LogDestination> unused = destinations.entrySet().stream()
                .filter(entry -> !entry.getValue().equals(active.get(entry.getKey())))
                .map(Map.Entry::getValue)
                .toList();
        unused.forEach(LogDestination::retire);
        proxy.logBy(plan);
        close(unused);
        if (active.isEmpty() && pool != null) {
            pool.close();
            pool = null;
        }
    }

    private static void close(Collection<LogDestination> destinations) {
        destinations.forEach(LogDestination::beginClose);
        long deadlineNanos = System.nanoTime() + IO_TIMEOUT_NANOS;
        destinations.forEach(destination -> destination.awaitClosed(deadlineNanos));
    }

    /** Opens all files again. Does not wait. */
    public void reopen() {
        active.values().forEach(LogDestination::reopen);
    }

    /** Opens each file again before every write from now on. */
    public void followRotations() {
        active.values().forEach(LogDestination::followRotations);
    }

    /** Logs the drops of destinations whose writers are blocked and cannot. */
    public void reportProblems() {
        active.values().forEach(LogDestination::report);
    }

    public List<AccessLogDestinationRow> status() {
        return active.values().stream().map(LogDestination::status).toList();
    }

    public long droppedLines() {
        return droppedLines.sum();
    }

    /** Writes all pending lines and closes the files. */
    public void close() {
        Map<Destination, LogDestination> previous = active;
        active = Map.of();
        plan = null;
        closeInactive(previous);
    }
}
