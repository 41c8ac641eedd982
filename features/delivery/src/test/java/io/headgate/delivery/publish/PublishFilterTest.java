package io.headgate.delivery.publish;

import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.configuration.filter.publish.PublishFilterType.Counter;
import io.headgate.delivery.model.Event;
import io.headgate.delivery.model.EventId;
import io.headgate.delivery.model.TopicLog;
import io.headgate.events.EventPosition;
import io.headgate.store.Bytes;
import io.headgate.store.Unavailable;
import io.headgate.testkit.Await;
import java.io.ByteArrayInputStream;
import java.net.http.HttpClient;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.EnumSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Publishes over HTTP/1.1 and HTTP/2. */
@ParameterizedClass
@EnumSource(
        value = HttpClient.Version.class,
        names = {"HTTP_1_1", "HTTP_2"})
final class PublishFilterTest {
    private static final String LINES = "application/vnd.headgate.batch+ndjson";

    @AutoClose
    private final PublishTestbed bed;

    PublishFilterTest(HttpClient.Version version) throws Exception {
        bed = new PublishTestbed(version);
    }

    private static JsonNode json(int status, HttpResponse<String> response) {
        assertThat(response.statusCode()).as(response.body()).isEqualTo(status);
        assertThat(response.headers().firstValue("content-type").orElseThrow()).startsWith("application/json");
        return JsonMapper.shared().readTree(response.body());
    }

    private static String error(int status, HttpResponse<String> response) {
        JsonNode error = json(status, response);
        assertThat(error.path("stored").asString()).isEqualTo("no");
        return error.path("message").asString();
    }

    private List<String> storedBodies() {
        return bed.stored().stream().map(event -> event.body().text()).toList();
    }

    @Test
    void anEventIsStoredByteForByteWithOnlyItsOwnHeaders() throws Exception {
        byte[] body = {0, -1, '\r', '\n', -128};
        String[] headers = {
            "Content-Type", "image/png", "Content-Encoding", "gzip", "Event-Type", "order.paid", "Event-Key", "o-1",
            "Event-Region", "eu", "Authorization", "Bearer secret", "Cookie", "a=b", "X-Api-Key", "secret"
        };

        JsonNode receipt = json(202, bed.send("POST", "/orders", BodyPublishers.ofByteArray(body), headers));

        var passed = List.of(new Event.Header("content-encoding", "gzip"), new Event.Header("event-region", "eu"));
        assertThat(bed.stored())
                .containsExactly(new Event("", "order.paid", "o-1", "image/png", passed, Bytes.wrap(body)));
        assertThat(EventId.parse(receipt.path("id").asString()).map(EventId::position))
                .contains(EventPosition.FIRST);
        assertThat(List.of(bed.count(Counter.EVENTS), bed.count(Counter.BYTES))).containsExactly(1L, 5L);
    }

    @Test
    void theRoutesOtherKeysApplyFirst() throws Exception {
        assertThat(bed.post("/denied", "a").statusCode()).isEqualTo(403);
        json(202, bed.post("/stamped", "b", "Event-Client", "forged", "Event-Key", "removed"));

        var stamp = List.of(new Event.Header("event-client", "127.0.0.1"));
        assertThat(bed.stored()).containsExactly(new Event("", "", "", "", stamp, Bytes.of("b")));
    }

    @Test
    void aRepeatedKeyStoresNothing() throws Exception {
        JsonNode first = json(202, bed.post("/orders", "a", "Idempotency-Key", "k"));
        JsonNode second = json(202, bed.post("/orders", "a", "Idempotency-Key", "k"));

        assertThat(first.path("duplicate").asBoolean()).isFalse();
        assertThat(second.path("duplicate").asBoolean()).isTrue();
        assertThat(second.path("id")).isEqualTo(first.path("id"));
        assertThat(error(422, bed.post("/orders", "b", "Idempotency-Key", "k"))).contains("same Idempotency-Key");
        assertThat(storedBodies()).containsExactly("a");
        assertThat(bed.count(Counter.DUPLICATES)).isEqualTo(1);
    }

    @Test
    void aTracedEventKeepsItsContextAndIsStillRecognisedWhenRepeated() throws Exception {
        String trace = "00-4bf92f3577b34da6a3ce929d0e0e4736-";
        String[] headers = {"Idempotency-Key", "k", "traceparent", trace + "00000000000000aa-01", "tracestate", "a=1"};
        bed.trace();

        json(202, bed.post("/orders", "a", headers));
        JsonNode repeated = json(202, bed.post("/orders", "a", "Idempotency-Key", "k"));

        assertThat(repeated.path("duplicate").asBoolean()).isTrue();
        List<Event.Header> stored = bed.stored().getFirst().headers();
        assertThat(stored.getFirst().value())
                .startsWith(trace)
                .doesNotContain("0aa-")
                .endsWith("-00");
        assertThat(stored.getLast()).isEqualTo(new Event.Header("tracestate", "a=1"));
    }

    @Test
    void theKeyOfABatchAppliesToEachIndex() throws Exception {
        String[] headers = {"Content-Type", LINES, "Idempotency-Key", "k"};
        json(202, bed.post("/orders", "1\n1\n", headers));

        JsonNode longer = json(202, bed.post("/orders", "1\n1\n2\n", headers));

        assertThat(longer.findValuesAsString("duplicate")).containsExactly("true", "true", "false");
        assertThat(error(422, bed.post("/orders", "1\n3\n2\n4\n", headers))).startsWith("event at index 1:");
        assertThat(storedBodies()).containsExactly("1", "1", "2");
        assertThat(json(202, bed.post("/orders", "", headers)).path("events")).isEmpty();
    }

    @Test
    void aRejectedRequestStoresNothing() throws Exception {
        var unsized = BodyPublishers.ofInputStream(() -> new ByteArrayInputStream(new byte[1_025]));
        HttpResponse<String> get = bed.send("GET", "/orders", BodyPublishers.noBody());

        assertThat(error(405, get)).contains("POST");
        assertThat(get.headers().allValues("allow")).containsExactly("POST");
        assertThat(error(404, bed.post("/topics/refunds", "a"))).isEqualTo("unknown topic refunds");
        assertThat(error(413, bed.post("/orders", "x".repeat(1_025)))).contains("1024 bytes", "max-event-size");
        assertThat(error(413, bed.send("POST", "/orders", unsized))).contains("max-event-size");
        assertThat(error(400, bed.post("/orders", "1\n{\n3", "Content-Type", LINES)))
                .startsWith("line 2: invalid JSON");
        assertThat(bed.stored()).isEmpty();
        assertThat(bed.count(Counter.REJECTED)).isEqualTo(4);
    }

    @Test
    void aFullQuotaRejectsTheWholeBatch() throws Exception {
        bed.setQuota(64 << 10);
        String line = "\"" + "x".repeat(1_000) + "\"\n";

        HttpResponse<String> response = bed.post("/orders", line.repeat(200), "Content-Type", LINES);

        assertThat(error(507, response)).contains("delivery.quota");
        assertThat(response.headers().firstValue("retry-after")).isPresent();
        assertThat(bed.stored()).isEmpty();
        assertThat(bed.count(Counter.FAILED)).isEqualTo(1);
    }

    @Test
    void anUnavailableStoreReportsWhetherTheEventMayBeStored() throws Exception {
        for (boolean isDefinite : List.of(true, false)) {
            var failure = new Unavailable(Unavailable.Reason.TIMEOUT, isDefinite, "no response from store.internal");
            bed.setLog("orders", CompletableFuture.failedFuture(failure));

            HttpResponse<String> response = bed.post("/orders", "a");

            assertThat(json(503, response).path("stored").asString()).isEqualTo(isDefinite ? "no" : "unknown");
            assertThat(response.body()).contains("timeout").doesNotContain("store.internal");
        }
    }

    @Test
    void aRequestWaitsForItsTopicsLog() throws Exception {
        TopicLog log = bed.log("orders").join();
        var pending = new CompletableFuture<TopicLog>();
        bed.setLog("orders", pending);
        var response = new FutureTask<>(() -> bed.post("/orders", "a"));
        Thread.startVirtualThread(response);
        Await.until("the request waits", () -> pending.getNumberOfDependents() > 0);

        assertThat(response).isNotDone();
        pending.complete(log);
        json(202, response.get());
    }

    @Test
    void aKeyStaysInOnePartitionAndOtherEventsAreSpread() throws Exception {
        json(202, bed.post("/topics/clicks", "1\n".repeat(4), "Content-Type", LINES));
        json(202, bed.post("/topics/clicks", "1\n".repeat(4), "Content-Type", LINES, "Event-Key", "abc"));

        // The first eight bytes of SHA-256("abc") end in 0xea, which selects partition 2 in every release.
        assertThat(IntStream.range(0, 4)
                        .map(partition -> bed.stored("clicks", partition).size()))
                .containsExactly(1, 1, 5, 1);
    }

    @Test
    void aChangedTopicAppliesToItsUnchangedRoutes() throws Exception {
        bed.apply("topics/orders", "{\"max-event-size\":\"1MiB\"}");

        json(202, bed.post("/orders", "x".repeat(1 << 20)));
        assertThat(bed.stored().getFirst().body().size()).isEqualTo(1 << 20);
    }
}
