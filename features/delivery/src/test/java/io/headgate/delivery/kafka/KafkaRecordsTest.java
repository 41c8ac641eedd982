package io.headgate.delivery.kafka;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.delivery.model.Event;
import io.headgate.delivery.model.Event.Header;
import io.headgate.delivery.model.EventCodec;
import io.headgate.delivery.model.PublishedEvent;
import io.headgate.events.StoredEvent;
import io.headgate.store.Bytes;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.header.Headers;
import org.apache.kafka.common.header.internals.RecordHeaders;
import org.apache.kafka.common.record.TimestampType;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class KafkaRecordsTest {
    private static final long NOW = 1_800_000_000_000L;
    private static final byte[] BODY = {'{', '}'};

    private final KafkaRecords records = new KafkaRecords(/* topicId= */ 7, "orders", /* maxEventBytes= */ 100);

    private static ConsumerRecord<byte[], byte[]> record(
            long timestamp, byte @Nullable [] key, byte @Nullable [] value, Headers headers) {
        return new ConsumerRecord<>(
                "orders", 2, 40, timestamp, TimestampType.CREATE_TIME, 0, 0, key, value, headers, Optional.empty());
    }

    private Event read(byte @Nullable [] key, byte @Nullable [] value, Headers headers) {
        return EventCodec.decode(
                records.toEvent(record(NOW, key, value, headers), NOW).data());
    }

    private static Headers headers(String... namesAndValues) {
        Headers headers = new RecordHeaders();
        for (int i = 0; i < namesAndValues.length; i += 2) {
            headers.add(namesAndValues[i], namesAndValues[i + 1].getBytes(UTF_8));
        }
        return headers;
    }

    private static List<String> lines(ProducerRecord<byte[], byte[]> record) {
        return Arrays.stream(record.headers().toArray())
                .map(header -> header.key() + "=" + new String(header.value(), UTF_8))
                .toList();
    }

    @Test
    void aCloudEventFollowsTheKafkaBindingInBothDirections() {
        List<Header> attributes = List.of(
                new Header("ce-specversion", "1.0"),
                new Header("ce-type", "order.paid"),
                new Header("ce-subject", "5%20%E2%82%AC%25"));
        var event = new Event("", "order.paid", "customer-1", "application/json", attributes, Bytes.wrap(BODY));

        var record = records.toRecord(new PublishedEvent(event, ""));

        assertThat(record.key()).asString(UTF_8).isEqualTo("customer-1");
        assertThat(record.value()).isEqualTo(BODY);
        assertThat(lines(record))
                .containsExactly(
                        "ce_specversion=1.0", "ce_type=order.paid", "ce_subject=5 €%", "content-type=application/json");
        assertThat(read(record.key(), record.value(), record.headers())).isEqualTo(event);
    }

    @Test
    void aTraceContextUsesTheHeadersOfKafkasInstrumentation() {
        var context = new Header("traceparent", "00-4bf92f3577b34da6a3ce929d0e0e4736-00f067aa0ba902b7-01");
        var event = new Event("", "", "", "", List.of(), Bytes.wrap(BODY));

        var record = records.toRecord(new PublishedEvent(event, "").withTraceHeaders(List.of(context)));

        assertThat(lines(record)).containsExactly("traceparent=" + context.value());
        assertThat(read(null, BODY, record.headers()).headers())
                .containsExactly(new Header("event-traceparent", context.value()), context);
    }

    @Test
    void filtersSeeTheAttributesOfAStructuredCloudEvent() {
        String json = "{\"data\":{\"type\":\"inner\"},\"type\":\"order.paid\",\"subject\":null,\"count\":5}";

        Event event = read(null, json.getBytes(UTF_8), headers("content-type", "application/cloudevents+json"));

        assertThat(event.type()).isEqualTo("order.paid");
        assertThat(event.headers()).containsExactly(new Header("ce-type", "order.paid"), new Header("ce-count", "5"));
        assertThat(event.body().text()).isEqualTo(json);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "[1]", "{\"type\"", "{\"type\":", "text"})
    void aMalformedStructuredCloudEventIsDeliveredAsItIs(String json) {
        Event event = read(null, json.getBytes(UTF_8), headers("content-type", "application/cloudevents+json"));

        assertThat(event.body().text()).isEqualTo(json);
    }

    @Test
    void aPlainEventKeepsItsTypeAndHasNoKeyUnlessItWasGivenOne() {
        var record = records.toRecord(new PublishedEvent(new Event("", "paid", "", "", List.of(), Bytes.EMPTY), ""));

        assertThat(record.key()).isNull();
        assertThat(lines(record)).containsExactly("event-type=paid");
        assertThat(read(null, BODY, record.headers()).type()).isEqualTo("paid");
    }

    @Test
    void anIdempotencyKeyDeterminesTheId() {
        assertThat(idOf("a.b"))
                .matches("idem_\\p{XDigit}{32}")
                .isEqualTo(idOf("a.b"))
                .isNotEqualTo(idOf("a.c"));
        assertThat(idOf("")).isEmpty();
    }

    private String idOf(String idempotencyKey) {
        var event = new Event("", "", "", "", List.of(), Bytes.EMPTY);
        return read(
                        null,
                        BODY,
                        records.toRecord(new PublishedEvent(event, idempotencyKey))
                                .headers())
                .id();
    }

    @Test
    void otherHeadersGetAPrefixAndThoseThatHttpCannotCarryAreEncodedOrDropped() {
        Headers headers = headers(
                        "Trace",
                        "first",
                        "trace",
                        "last one",
                        "note",
                        "a\r\nb",
                        "no name",
                        "x",
                        "",
                        "x",
                        "Host",
                        "other",
                        "event-region",
                        "eu",
                        "key",
                        "x",
                        "webhook-id",
                        "has.dot",
                        Event.OMITTED,
                        "1",
                        "long",
                        "x".repeat(100_000))
                .add("null", null)
                .add("binary", new byte[] {0, -1});

        Event event = read(null, BODY, headers);

        assertThat(event.id()).isEmpty();
        assertThat(event.headers())
                .containsExactly(
                        new Header("event-trace", "last one"),
                        new Header("event-note", "a%0D%0Ab"),
                        new Header("event-host", "other"),
                        new Header("event-region", "eu"),
                        new Header("event-binary", "%00%FF"));
    }

    @Test
    void manyHeadersAreCutOffButTheContentTypeSurvives() {
        Headers headers = new RecordHeaders();
        for (int i = 0; i < 70_000; i++) {
            headers.add("h" + i, BODY);
        }

        Event event = read(null, BODY, headers.add("content-type", "text/plain".getBytes(UTF_8)));

        assertThat(event.headers()).hasSize(64);
        assertThat(event.contentType()).isEqualTo("text/plain");
    }

    @Test
    void binaryAndLongKeysStayDistinct() {
        assertThat(List.of(new byte[] {-1}, new byte[] {-2}, "k".repeat(70_000).getBytes(UTF_8)))
                .extracting(key -> read(key, BODY, headers()).key())
                .doesNotHaveDuplicates()
                .allMatch(key -> key.matches("\\p{XDigit}{32}"));
    }

    @Test
    void aTombstoneHasAnEmptyBodyAndAnOversizedRecordReportsItsSize() {
        assertThat(read(null, null, headers())).isEqualTo(new Event("", "", "", "", List.of(), Bytes.EMPTY));
        assertThat(read(null, new byte[100], headers()).body().size()).isEqualTo(100);

        Event oversized = read(null, new byte[101], headers());
        assertThat(oversized.body()).isEqualTo(Bytes.EMPTY);
        assertThat(oversized.headers()).containsExactly(new Header(Event.OMITTED, "101"));
    }

    @ParameterizedTest
    @ValueSource(longs = {-1, 0, NOW * 1_000})
    void aRecordWithoutAUsableTimestampIsNewButKeepsItsId(long timestamp) {
        StoredEvent stored = records.toEvent(record(timestamp, null, BODY, headers()), NOW);

        assertThat(stored.timeMillis()).isEqualTo(NOW);
        assertThat(EventCodec.decode(stored.data()).id()).isEqualTo("evt_7_2_40_0");
    }
}
