package io.headgate.bench.delivery;

import io.headgate.bench.delivery.CountingSubscriber.Health;
import io.headgate.bench.delivery.CountingSubscriber.Inbox;
import io.headgate.bench.delivery.DeliverySubject.Pipeline;
import io.headgate.bench.harness.BenchArguments;
import io.headgate.bench.harness.BenchOutput;
import io.headgate.bench.harness.BenchProgress;
import io.headgate.bench.harness.Benchmark;
import io.headgate.bench.harness.DiskProbe;
import io.headgate.bench.harness.HeadgateBuild;
import io.headgate.bench.harness.ResultTable;
import io.headgate.bench.process.BenchFailure;
import io.headgate.bench.process.KernelCounters;
import io.headgate.bench.process.LiveHeap;
import io.headgate.bench.process.ScratchDirectory;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/**
 * Tests one node with a small heap ({@code bench/large-delivery}). It builds a backlog for a subscriber that is down,
 * then publishes to many subscriptions of which a tenth are dead, and at last lets the first subscriber return. It
 * fails unless every healthy subscriber gets every event.
 */
public final class LargeDeliveryBenchmark {
    private static final Set<String> OPTIONS = Set.of(
            "backlog-thousands",
            "subscriptions",
            "topics",
            "events",
            "event-bytes",
            "heap-mib",
            "headgate-args",
            "folder");
    private static final List<String> HEADER =
            List.of("phase", "events", "seconds", "per second", "duplicates", "live heap MiB", "peak RSS MiB");
    private static final String BACKLOG_TOPIC = "backlog";
    private static final int BATCH_BYTES = 512 << 10;
    private static final int MAX_BATCH_EVENTS = 1_000;
    private static final int DEAD_ONE_IN = 10;
    private static final Duration PROGRESS_PERIOD = Duration.ofSeconds(10);

    /** Longer than a probe interval and a retry delay together. */
    private static final Duration STALL_LIMIT = Duration.ofMinutes(3);

    /** Enough that no event of the backlog dies, and each is soon due again. */
    private static final String RETRIES = ", retry-schedule: " + Collections.nCopies(100, "1m");

    private final BenchArguments arguments;
    private final int backlog;
    private final int subscriptions;
    private final int topics;
    private final int eventsPerTopic;
    private final int eventBytes;
    private final List<List<String>> rows = new ArrayList<>();
    private long phaseNanos;
    private long progressNanos;

    private LargeDeliveryBenchmark(BenchArguments arguments) {
        this.arguments = arguments;
        backlog = 1_000 * arguments.number("backlog-thousands", /* minimum= */ 1, 5_000);
        subscriptions = arguments.number("subscriptions", /* minimum= */ 1, 10_000);
        topics = arguments.number("topics", /* minimum= */ 1, 100);
        eventsPerTopic = arguments.number("events", /* minimum= */ 1, 100);
        eventBytes = arguments.number("event-bytes", /* minimum= */ 32, 1_024);
    }

    /** See README.md for the options. */
    public static void main(String... commandLine) {
        System.exit(Benchmark.exitCode(OPTIONS, arguments -> new LargeDeliveryBenchmark(arguments).run(), commandLine));
    }

    private boolean run() throws IOException, InterruptedException {
        String options = "-Xmx%dm -XX:+ExitOnOutOfMemoryError %s"
                .formatted(arguments.number("heap-mib", /* minimum= */ 32, 512), arguments.text("headgate-args", ""));
        var headgate = new HeadgateDelivery(new HeadgateBuild("headgate", BenchOutput.root(), options.strip()));
        List<String> versions = List.of("headgate: " + headgate.version());
        Path parent = Path.of(arguments.text(
                "folder", BenchOutput.root().resolve("bench/target").toString()));
        try (var scratch = ScratchDirectory.in(parent);
                var subscriber = new CountingSubscriber()) {
            scratch.deleteOnExit();
            DiskProbe.requireDisk(scratch.path());
            DiskProbe.requireSpace(scratch.path(), 2L * backlog * eventBytes);
            measure(headgate, scratch.path(), subscriber);
        } finally {
            var table = new ResultTable(/* labels= */ 1, HEADER, rows);
            BenchOutput.print("large-delivery", arguments, versions, List.of(table), List.of());
        }
        return true;
    }

    private void measure(HeadgateDelivery headgate, Path directory, CountingSubscriber subscriber)
            throws IOException, InterruptedException {
        Inbox lagging = subscriber.addInbox();
        lagging.become(Health.FAILING);
        List<String> names = new ArrayList<>(List.of(BACKLOG_TOPIC));
        while (names.size() <= topics) {
            names.add("t" + names.size());
        }
        var settings = new ArrayList<>(List.of(HeadgateDelivery.unlimited(BACKLOG_TOPIC, lagging.url(), RETRIES)));
        List<Inbox> healthy = new ArrayList<>();
        for (int i = 0; i < subscriptions; i++) {
            Inbox inbox = subscriber.addInbox();
            // Neighbours share a topic, so that each topic has its share of dead subscriptions.
            String topic = names.get(1 + (int) ((long) i * topics / subscriptions));
            settings.add(HeadgateDelivery.subscription(topic, inbox.url(), ""));
            if (i % DEAD_ONE_IN == DEAD_ONE_IN - 1) {
                inbox.become(i / DEAD_ONE_IN % 2 == 0 ? Health.FAILING : Health.SILENT);
            } else {
                healthy.add(inbox);
            }
        }
        phaseNanos = progressNanos = System.nanoTime();
        try (Pipeline node = headgate.start(directory, names, settings);
                var http = HttpClient.newBuilder()
                        .version(HttpClient.Version.HTTP_1_1)
                        .build()) {
            endPhase("start", 0, List.of(), node);
            publish(http, node, BACKLOG_TOPIC, backlog);
            endPhase("publish backlog", backlog, List.of(), node);
            for (String topic : names.subList(1, names.size())) {
                publish(http, node, topic, eventsPerTopic);
            }
            awaitDelivery("fan out", healthy, eventsPerTopic, node);
            lagging.become(Health.HEALTHY);
            awaitDelivery("drain backlog", List.of(lagging), backlog, node);
        }
    }

    private void publish(HttpClient http, Pipeline node, String topic, int count)
            throws IOException, InterruptedException {
        var events = new NumberedEvents(eventBytes);
        while (events.count() < count) {
            var batch = new ByteArrayOutputStream();
            int last = Math.min(count, events.count() + MAX_BATCH_EVENTS);
            while (events.count() < last && batch.size() < BATCH_BYTES) {
                batch.writeBytes(events.next());
                batch.write('\n');
            }
            var request = HttpRequest.newBuilder(node.url().resolve(topic))
                    .header("Content-Type", "application/vnd.headgate.batch+ndjson")
                    .timeout(STALL_LIMIT)
                    .POST(HttpRequest.BodyPublishers.ofByteArray(batch.toByteArray()))
                    .build();
            HttpResponse<String> response;
            try {
                response = http.send(request, HttpResponse.BodyHandlers.ofString());
            } catch (IOException failure) {
                throw failure(node, "publishing to " + topic + ": " + failure);
            }
            if (response.statusCode() != 202) {
                throw failure(node, request.uri() + ": " + response.statusCode() + " " + response.body());
            }
            progress("published to " + topic, events.count(), count, node);
        }
    }

    private void awaitDelivery(String phase, List<Inbox> inboxes, int eventsEach, Pipeline node)
            throws IOException, InterruptedException {
        long expected = (long) inboxes.size() * eventsEach;
        long changedNanos = System.nanoTime();
        for (long delivered = 0; delivered < expected; ) {
            TimeUnit.MILLISECONDS.sleep(100);
            node.processes().getFirst().requireAlive("that it keeps running");
            long before = delivered;
            delivered = inboxes.stream().mapToLong(Inbox::distinct).sum();
            if (delivered > before) {
                changedNanos = System.nanoTime();
            } else if (System.nanoTime() - changedNanos > STALL_LIMIT.toNanos()) {
                throw failure(node, phase + ": " + delivered + " events were delivered (expected: " + expected + ")");
            }
            progress(phase, delivered, expected, node);
        }
        endPhase(phase, expected, inboxes, node);
    }

    private static BenchFailure failure(Pipeline node, String problem) throws IOException {
        return new BenchFailure(problem + "\n" + node.processes().getFirst().logTail());
    }

    private void progress(String what, long done, long total, Pipeline node) throws IOException {
        if (System.nanoTime() - progressNanos > PROGRESS_PERIOD.toNanos()) {
            progressNanos = System.nanoTime();
            long residentMebibytes = KernelCounters.residentBytes(node.pids()) >> 20;
            BenchProgress.say(what + ": " + done + " of " + total + ", RSS " + residentMebibytes + " MiB");
        }
    }

    private void endPhase(String phase, long events, List<Inbox> inboxes, Pipeline node)
            throws IOException, InterruptedException {
        double seconds = (System.nanoTime() - phaseNanos) / 1e9;
        rows.add(List.of(
                phase,
                Long.toString(events),
                String.format(Locale.ROOT, "%.1f", seconds),
                Long.toString(Math.round(events / seconds)),
                Long.toString(inboxes.stream().mapToLong(Inbox::duplicates).sum()),
                Long.toString(LiveHeap.bytes(node.pids()).orElse(0) >> 20),
                Long.toString(KernelCounters.greatestResidentBytes(node.pids()) >> 20)));
        BenchProgress.say(phase + ": done");
        phaseNanos = System.nanoTime();
    }
}
