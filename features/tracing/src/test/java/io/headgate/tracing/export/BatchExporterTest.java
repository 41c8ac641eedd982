package io.headgate.tracing.export;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.apiclient.OutboundProxySource;
import io.headgate.base.task.TaskSupervisor;
import io.headgate.configuration.tracing.CollectorConfig;
import io.headgate.proxy.trace.Span;
import io.headgate.testkit.Await;
import io.headgate.testkit.FreePorts;
import io.headgate.testkit.StubBackend;
import io.headgate.testkit.StubBackend.Reply;
import io.headgate.tracing.otlp.SpanBatch;
import io.headgate.tracing.settings.BatchSettings;
import io.headgate.tracing.settings.CollectorSettings;
import io.headgate.tracing.settings.TracingSettings;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Tests batching, retries and drops against a scripted collector. */
final class BatchExporterTest {
    private static final Duration NEVER = Duration.ofDays(1);

    private final List<StubBackend.Request> received = new CopyOnWriteArrayList<>();
    private final Queue<Reply> replies = new ConcurrentLinkedQueue<>();
    private final StubBackend collector = StubBackend.start(request -> {
        received.add(request);
        return Objects.requireNonNullElse(replies.poll(), Reply.of(200));
    });

    @AfterEach
    void stop() {
        collector.close();
    }

    private static BatchExporter exporter(int queueSpans, int batchSpans, Duration exportTimeout) {
        return new BatchExporter(
                new BatchSettings(queueSpans, batchSpans, NEVER, exportTimeout),
                new TaskSupervisor(),
                OutboundProxySource.NONE);
    }

    private static TracingSettings to(String url, boolean isShared) {
        var settings = new CollectorSettings(
                URI.create(url),
                isShared,
                CollectorConfig.Protocol.HTTP,
                Map.of("authorization", "Bearer hunter2"),
                CollectorConfig.Compression.NONE,
                null,
                NEVER);
        return new TracingSettings(
                settings, null, new BatchSettings(1, 1, NEVER, NEVER), Map.of(), 1, Set.of(), List.of());
    }

    private static TracingSettings to(StubBackend backend) {
        return to(backend.url(), /* isShared= */ false);
    }

    private static void record(BatchExporter exporter, int spans, String name) {
        for (int i = 0; i < spans; i++) {
            exporter.sink().accept(new Span(1, 2, 3, 0, null, name, 4, 5, Map.of(), null));
        }
    }

    private static Reply protobuf(int status, String bytes) {
        return Reply.of(status, bytes.getBytes(ISO_8859_1)).header("Content-Type", "application/x-protobuf");
    }

    private static void awaitDropped(BatchExporter exporter, String cause, long spans) throws Exception {
        Await.until(
                cause, () -> Objects.equals(exporter.counters().droppedSpans().get(cause), spans));
    }

    private static void awaitExported(BatchExporter exporter, long spans) throws Exception {
        Await.until("export", () -> exporter.counters().exportedSpans() == spans);
    }

    @Test
    void fullBatchesAreSentAtOnceAndTheRestAtClose() throws Exception {
        var exporter = exporter(100, 10, NEVER);
        try (exporter) {
            exporter.use(to(collector));
            record(exporter, 25, "a");
            awaitExported(exporter, 20);
            assertThat(exporter.queuedSpans()).isEqualTo(5);
        }
        assertThat(exporter.counters().exportedSpans()).isEqualTo(25);
        assertThat(received).hasSize(3);
    }

    @Test
    void aBatchIsBoundedInBytes() throws Exception {
        try (var exporter = exporter(100, 100, NEVER)) {
            exporter.use(to(collector));
            record(exporter, 100, "x".repeat(20_000));
            Await.until("a batch", () -> !received.isEmpty());
            assertThat(received.getFirst().body().length).isBetween(1 << 19, 1 << 20);
        }
    }

    @Test
    void aRetryableStatusGetsTheSameRequestAgain() throws Exception {
        replies.add(Reply.of(503));
        try (var exporter = exporter(100, 2, NEVER)) {
            exporter.use(to(collector));
            record(exporter, 2, "a");
            awaitExported(exporter, 2);

            assertThat(received).hasSize(2);
            assertThat(received.getLast().body()).isEqualTo(received.getFirst().body());
            assertThat(exporter.counters().failedRequests()).isEqualTo(1);
        }
    }

    @Test
    void retryAfterIsTheDelayOfARetry() {
        replies.add(Reply.of(429).header("Retry-After", "7"));
        var batch = new SpanBatch(new byte[0], Map.of(), Set.of());
        try (var http =
                new OtlpHttpTransport(Objects.requireNonNull(to(collector).collector()), OutboundProxySource.NONE)) {
            assertThat(http.send(batch))
                    .isEqualTo(new ExportResult.Retryable("it responded with status 429", Duration.ofSeconds(7)));
        }
    }

    @Test
    void rejectedSpansAreNotRetriedAndTheProblemShowsNoSecret() throws Exception {
        replies.add(protobuf(401, "\u0012\u000fbad key hunter2"));
        replies.add(protobuf(200, "\n\u000b\u0008\u0001\u0012\u0007too old"));
        replies.add(protobuf(200, "\n\u00ff\u00ff"));
        try (var exporter = exporter(100, 2, NEVER)) {
            exporter.use(to(collector));

            record(exporter, 2, "a");
            awaitDropped(exporter, "rejected", 2);
            assertThat(exporter.counters().problem()).endsWith("it responded with status 401: bad key REDACTED");

            record(exporter, 2, "b");
            awaitExported(exporter, 1);
            assertThat(exporter.counters().problem()).endsWith("it rejects some of them: too old");
            assertThat(exporter.counters().droppedSpans()).containsEntry("rejected", 3L);

            record(exporter, 2, "c");
            awaitExported(exporter, 3);
            assertThat(exporter.counters().problem()).isNull();
            assertThat(received).hasSize(3);
        }
    }

    @Test
    void aStalledCollectorOnlyFillsTheQueueAndANewOneGetsAllThatWaits() throws Exception {
        var arrived = new CountDownLatch(4);
        var released = new CountDownLatch(1);
        try (var exporter = exporter(10, 2, NEVER);
                var stalled = StubBackend.start(_ -> {
                    arrived.countDown();
                    released.await();
                    return Reply.of(503);
                })) {
            exporter.use(to(stalled));
            record(exporter, 8, "in flight");
            arrived.await();
            record(exporter, 1_000, "waiting");
            assertThat(exporter.counters().droppedSpans()).containsEntry("queue-full", 990L);

            exporter.use(to(collector));
            awaitExported(exporter, 18);
            released.countDown();
        }
    }

    @Test
    void aWebPageIsNoSuccessButJsonIs() throws Exception {
        replies.add(Reply.of(200, "<html>".getBytes(ISO_8859_1)).header("Content-Type", "text/html; charset=utf-8"));
        replies.add(Reply.json(200, "{}"));
        replies.add(Reply.of(200).header("Content-Type", "text/html"));
        try (var exporter = exporter(100, 2, NEVER)) {
            exporter.use(to(collector));
            record(exporter, 2, "a");
            awaitDropped(exporter, "rejected", 2);
            assertThat(exporter.counters().problem()).contains("not an OTLP collector");
            record(exporter, 4, "b");
            awaitExported(exporter, 4);
        }
    }

    @Test
    void aBatchIsGivenUpAfterTheExportTimeout() throws Exception {
        try (var exporter = exporter(100, 2, Duration.ZERO)) {
            exporter.use(to("http://127.0.0.1:" + FreePorts.next(), /* isShared= */ false));
            record(exporter, 2, "a");
            awaitDropped(exporter, "undelivered", 2);
            assertThat(exporter.counters().problem()).contains("refused");
        }
    }

    @Test
    void aSharedEndpointThatResolvesToLoopbackGetsNoRequest() throws Exception {
        try (var exporter = exporter(100, 2, Duration.ZERO)) {
            exporter.use(to("http://localhost:" + collector.port(), /* isShared= */ true));
            record(exporter, 2, "a");
            awaitDropped(exporter, "undelivered", 2);
            assertThat(exporter.counters().problem()).contains("a shared configuration may not use");
            assertThat(received).isEmpty();
        }
    }
}
