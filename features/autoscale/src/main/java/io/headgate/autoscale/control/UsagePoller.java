package io.headgate.autoscale.control;

import io.headgate.autoscale.metrics.OomKillSource;
import io.headgate.autoscale.metrics.StaleSeriesDetector;
import io.headgate.autoscale.metrics.UsageReading;
import io.headgate.autoscale.metrics.UsageSource;
import io.headgate.autoscale.recommend.RecommenderInput.Kill;
import io.headgate.base.ErrorText;
import io.headgate.base.task.TaskSupervisor;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * Polls a usage source twice a minute on its own thread, so that a slow source never blocks the owner. Confined to the
 * owner's thread.
 */
final class UsagePoller implements AutoCloseable {
    private static final Duration PERIOD = Duration.ofSeconds(30);

    /** Each poll reads this far back, because samples arrive late. */
    private static final Duration LOOKBACK = Duration.ofMinutes(3);

    private final TargetSizer target;
    private final UsageSource source;
    private final ExecutorService polls;
    private final StaleSeriesDetector staleSeries = new StaleSeriesDetector();
    private final AtomicReference<@Nullable Found> found = new AtomicReference<>();
    private Instant polled = Instant.EPOCH;

    /** Set by the owner, and cleared by the poll. */
    private volatile boolean isPolling;

    /** The result of one poll. */
    record Found(UsageReading reading, List<Kill> kills) {}

    UsagePoller(TargetSizer target, UsageSource source, TaskSupervisor tasks) {
        this.target = target;
        this.source = source;
        polls = tasks.executor("scaling-usage");
    }

    /** Returns the result that has arrived since the last call, or null. Starts the next poll when it is due. */
    @Nullable
    Found take(Instant now) {
        Found result = found.getAndSet(null);
        // The clock may have been set back.
        boolean isDue = Duration.between(polled, now).abs().compareTo(PERIOD) >= 0;
        if (isDue && !isPolling && !polls.isShutdown()) {
            polled = now;
            isPolling = true;
            polls.execute(() -> poll(now));
        }
        return result == null ? null : new Found(withStaleSeries(result.reading()), result.kills());
    }

    /** Other sources know their replicas. With {@code sizes}, the target's size is not a number of replicas. */
    private UsageReading withStaleSeries(UsageReading reading) {
        return source instanceof ConfiguredPrometheusSource
                        && !target.plan().config().isResized()
                ? staleSeries.check(reading, (int) Math.round(target.state().size()))
                : reading;
    }

    private void poll(Instant now) {
        try {
            UsageReading reading = source.read(now.minus(LOOKBACK), now);
            found.set(new Found(reading, source instanceof OomKillSource killed ? killed.kills() : List.of()));
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        } catch (RuntimeException e) {
            // Any failure has to pause scale-down.
            found.set(new Found(new UsageReading(List.of(), List.of(ErrorText.of(e))), List.of()));
            throw e;
        } finally {
            isPolling = false;
        }
    }

    @Override
    public void close() {
        polls.shutdownNow();
        if (source instanceof ConfiguredPrometheusSource prometheus) {
            prometheus.close();
        }
    }
}
