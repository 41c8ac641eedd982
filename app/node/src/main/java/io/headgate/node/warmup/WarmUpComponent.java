package io.headgate.node.warmup;

import io.headgate.component.NodeComponent;
import io.headgate.component.StatusRows;
import io.headgate.configuration.model.Configuration;
import io.headgate.configuration.yaml.DurationBounds;
import io.headgate.proxy.io.IoTransport;
import io.headgate.telemetry.EventLog;
import io.headgate.telemetry.NodeEvent;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Runs a node's warm-up at the moment that its settings ask for, and reports it. A process warms up at most once. One
 * thread calls the lifecycle methods.
 */
public final class WarmUpComponent implements NodeComponent {
    private final WarmUpSettings settings;
    private final IoTransport transport;
    private final EventLog events;

    /** Returns the current status; null before a warm-up. Written by the thread that runs it, read by any. */
    private volatile @Nullable Supplier<WarmUpRow> status;

    /** The thread that waits for the warm-up of a fresh process; null if there is none. */
    private volatile @Nullable Thread background;

    public WarmUpComponent(WarmUpSettings settings, IoTransport transport, EventLog events) {
        this.settings = settings;
        this.transport = transport;
        this.events = events;
    }

    /**
     * Warms a successor up. Call it before greeting the old process, which stops applying configuration changes and
     * saves its state at that moment.
     *
     * @param next reads the configuration that this process will serve; empty if that is invalid or unknown
     */
    public void beforeHandover(Supplier<Optional<Configuration>> next) throws InterruptedException {
        if (settings.mode() != WarmUpSettings.Mode.OFF) {
            run(next.get().map(WarmUpFeature::of).orElse(Set.of()), WarmUp.Pace.GENTLE);
        }
    }

    /**
     * Warms a fresh process up in the background if its readiness has to wait for that.
     *
     * @param done called on another thread when the warm-up has ended, unless the node stops first
     * @return whether a warm-up has started
     */
    public boolean beforeReadiness(Configuration active, Runnable done) {
        if (settings.mode() != WarmUpSettings.Mode.ALWAYS) {
            return false;
        }
        Set<WarmUpFeature> features = WarmUpFeature.of(active);
        background = Thread.ofPlatform().daemon().name("headgate-warm-up").start(() -> {
            try {
                run(features, WarmUp.Pace.FAST);
                done.run();
            } catch (InterruptedException _) {
                // The node is stopping.
            }
        });
        return true;
    }

    private void run(Set<WarmUpFeature> features, WarmUp.Pace pace) throws InterruptedException {
        if (features.isEmpty()) {
            return;
        }
        List<String> codes = features.stream().map(WarmUpFeature::code).toList();
        var warmUp = new WarmUp(features, transport, pace);
        long startNanos = System.nanoTime();
        Function<String, WarmUpRow> row = state -> new WarmUpRow(
                state, Duration.ofNanos(System.nanoTime() - startNanos).toMillis() / 1e3, warmUp.requests(), codes);
        status = () -> row.apply(WarmUpRow.RUNNING);
        events.publish(
                NodeEvent.Kind.WARM_UP,
                "started in process " + ProcessHandle.current().pid() + ", for at most "
                        + DurationBounds.format(settings.timeout()) + ": " + String.join(", ", codes));

        WarmUp.Outcome outcome = warmUp.run(settings.timeout());
        // Frees the private servers' buffers and shrinks the heap, before clients depend on this process.
        System.gc();
        WarmUpRow last = row.apply(
                switch (outcome) {
                    case WarmUp.Outcome.Finished _ -> WarmUpRow.FINISHED;
                    case WarmUp.Outcome.TimedOut _ -> WarmUpRow.TIMED_OUT;
                    case WarmUp.Outcome.Starved _ -> WarmUpRow.STARVED;
                    case WarmUp.Outcome.Failed _ -> WarmUpRow.FAILED;
                });
        status = () -> last;
        publish(outcome, last);
    }

    private void publish(WarmUp.Outcome outcome, WarmUpRow row) {
        String after = String.format(Locale.ROOT, "after %.1f s and %d requests", row.seconds(), row.requests());
        String message = switch (outcome) {
            case WarmUp.Outcome.Finished _ -> "finished " + after;
            case WarmUp.Outcome.TimedOut _ -> "timed out " + after + "; the rest is compiled while serving";
            case WarmUp.Outcome.Starved _ ->
                "ended early " + after + ", because the machine is busy; the rest is compiled while serving";
            case WarmUp.Outcome.Failed(var reason) -> "failed " + after + "; continuing without it: " + reason;
        };
        SequencedMap<String, Object> fields = new LinkedHashMap<>();
        fields.put("state", row.state());
        fields.put("requests", row.requests());
        events.publish(NodeEvent.Kind.WARM_UP, message, fields);
    }

    @Override
    public @Nullable String unreadyReason() {
        WarmUpRow row = row();
        return row != null && row.state().equals(WarmUpRow.RUNNING) ? "warming up" : null;
    }

    @Override
    public void report(StatusRows rows) {
        rows.put(WarmUpRow.RELATION, row());
    }

    private @Nullable WarmUpRow row() {
        Supplier<WarmUpRow> current = status;
        return current == null ? null : current.get();
    }

    @Override
    public void beginDrain() {
        close();
    }

    @Override
    public void close() {
        Thread waiting = background;
        if (waiting != null) {
            waiting.interrupt();
        }
    }
}
