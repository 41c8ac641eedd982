package io.headgate.autoscale.control;

import io.headgate.autoscale.metrics.OomKillSource;
import io.headgate.autoscale.metrics.UsageReading;
import io.headgate.autoscale.metrics.UsageSource;
import io.headgate.autoscale.recommend.RecommenderInput.Kill;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * Polls a usage source twice a minute on its own thread, so that a slow source never blocks the owner. Confined to the
 * owner's thread.
 */
final class UsagePoller implements AutoCloseable {
    private static final Duration PERIOD = Duration.ofSeconds(30);

    /** Samples come late: the last minutes are asked for again. */
    private static final Duration AGAIN = Duration.ofMinutes(3);

    private final String name;
    private final UsageSource source;
    private final AtomicReference<@Nullable Found> found = new AtomicReference<>();
    private Instant asked = Instant.EPOCH;
    private @Nullable Thread asking;

    /** What a source has said. */
    record Found(UsageReading reading, List<Kill> kills) {}

    /** @param name of the target, for people who look at threads */
    UsagePoller(String name, UsageSource source) {
        this.name = name;
        this.source = source;
    }

    /** What has come since the last time; null for nothing. Begins to ask when it is time. */
    @Nullable
    Found take(Instant now) {
        Thread last = asking;
        if ((last == null || !last.isAlive()) && !now.isBefore(asked.plus(PERIOD))) {
            asked = now;
            asking = Thread.ofVirtual().name("headgate-usage-" + name).start(() -> ask(now));
        }
        return found.getAndSet(null);
    }

    private void ask(Instant now) {
        try {
            UsageReading reading = source.read(now.minus(AGAIN), now);
            found.set(new Found(reading, source instanceof OomKillSource killed ? killed.kills() : List.of()));
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        } catch (RuntimeException e) {
            // Whatever it is, the size is not lowered because of it.
            found.set(new Found(new UsageReading(List.of(), List.of(e.toString())), List.of()));
        }
    }

    @Override
    public void close() {
        Thread last = asking;
        if (last != null) {
            last.interrupt();
        }
        if (source instanceof ConfiguredPrometheusSource prometheus) {
            prometheus.close();
        }
    }
}
