package io.headgate.bench.delivery;

import io.headgate.bench.delivery.CountingSubscriber.Inbox;
import io.headgate.bench.delivery.DeliverySubject.Pipeline;
import io.headgate.bench.harness.RoundMeasurement;
import io.headgate.bench.load.LoadPacing;
import io.headgate.bench.load.LoadResult;
import io.headgate.bench.load.RequestLoad;
import io.headgate.bench.process.CpuClock;
import io.headgate.bench.process.KernelCounters;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * Measures rounds on one running subject. A round lasts until the subscriber has every event, so a subject gains
 * nothing by accepting faster than it delivers.
 */
record DeliveryRound(DeliverySubject subject, Pipeline pipeline, Inbox inbox, NumberedEvents events, CpuClock clock) {
    private static final int CLIENTS = 64;
    private static final Duration STALL_LIMIT = Duration.ofSeconds(30);

    RoundMeasurement measure(String row, LoadPacing pace, int number, int seconds)
            throws IOException, InterruptedException {
        try (var load = RequestLoad.posting(pipeline.url(), CLIENTS, events::next, pace, /* seed= */ number)) {
            // Each client has published one event while it connected.
            int missingBefore = awaitDelivery();
            long duplicatesBefore = inbox.duplicates();
            var before = clock.sample(pipeline.pids());
            long beginNanos = System.nanoTime();
            load.go(TimeUnit.SECONDS.toNanos(seconds));
            int missing = awaitDelivery() - missingBefore;
            double elapsedSeconds = (System.nanoTime() - beginNanos) / 1e9;
            var cpu = before.until(clock.sample(pipeline.pids()));

            LoadResult published = load.result();
            List<String> problems = new ArrayList<>();
            if (load.hasErrors() || published.completed() == 0) {
                problems.add(published.errors() + " events were not accepted in time");
            }
            if (missing > 0) {
                problems.add(missing + " events were not delivered");
            }
            if (inbox.duplicates() > duplicatesBefore) {
                problems.add((inbox.duplicates() - duplicatesBefore) + " events were delivered twice");
            }
            var delivered = new LoadResult(
                    published.completed(),
                    published.errors(),
                    published.completed() / elapsedSeconds,
                    published.p50Micros(),
                    published.p99Micros());
            long residentBytes = KernelCounters.residentBytes(pipeline.pids());
            return new RoundMeasurement(row, subject.name(), number, delivered, cpu, residentBytes, problems);
        }
    }

    /** Waits while events arrive, and returns the number of those that are still missing. */
    private int awaitDelivery() throws InterruptedException {
        int delivered = inbox.distinct();
        long progressNanos = System.nanoTime();
        while (delivered < events.count() && System.nanoTime() - progressNanos < STALL_LIMIT.toNanos()) {
            TimeUnit.MILLISECONDS.sleep(2);
            if (inbox.distinct() > delivered) {
                delivered = inbox.distinct();
                progressNanos = System.nanoTime();
            }
        }
        return events.count() - delivered;
    }
}
