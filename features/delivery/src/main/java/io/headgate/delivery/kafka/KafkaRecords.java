package io.headgate.delivery.kafka;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.headgate.base.Sha256;
import io.headgate.delivery.model.Event;
import io.headgate.delivery.model.EventCodec;
import io.headgate.delivery.model.EventId;
import io.headgate.delivery.model.PublishedEvent;
import io.headgate.events.EventPosition;
import io.headgate.events.StoredEvent;
import io.headgate.proxy.message.TraceContext;
import io.headgate.store.Bytes;
import java.io.ByteArrayOutputStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Pattern;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.header.Header;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.json.JsonFactory;

/**
 * Converts between events and the records of one topic. The record's key and value are the event's key and body, and
 * CloudEvents attributes follow the CloudEvents Kafka binding. Every record becomes an event, whatever its producer has
 * put into it, because one that could not would stop its partition.
 */
record KafkaRecords(long topicId, String topic, int maxEventBytes) {
    private static final String ID = "webhook-id";
    private static final String TYPE = "event-type";
    private static final String CONTENT_TYPE = "content-type";
    private static final String CONTENT_ENCODING = "content-encoding";
    private static final String EVENT_PREFIX = "event-";
    private static final String HTTP_ATTRIBUTE = "ce-";
    private static final String TYPE_ATTRIBUTE = HTTP_ATTRIBUTE + "type";
    private static final String KAFKA_ATTRIBUTE = "ce_";

    private static final String STRUCTURED_TYPE = "application/cloudevents+json";
    private static final Set<String> DATA_MEMBERS = Set.of("data", "data_base64", "datacontenttype");
    private static final JsonFactory JSON = new JsonFactory();

    /** Common servers reject a request with more than 8 KiB of headers. */
    private static final int MAX_HEADER_BYTES = 6 << 10;

    private static final int MAX_HEADERS = 64;

    /** Bounds a key, and a header that describes the body and is kept when others are cut off. */
    private static final int MAX_SHORT_BYTES = 256;

    private static final int HASH_BYTES = 16;

    /** A timestamp that is further ahead is not a time in milliseconds. */
    private static final Duration MAX_CLOCK_SKEW = Duration.ofHours(1);

    /** No dot, which separates the parts of what is signed. */
    private static final Pattern VALID_ID = Pattern.compile("[\\w-]{1,128}");

    private static final Pattern VALID_NAME = Pattern.compile("[\\w!#$%&'*+.^`|~-]+");

    /** Record headers that keep their names, beside those that start with {@link #EVENT_PREFIX}. */
    private static final Set<String> UNPREFIXED = Set.of(ID, CONTENT_TYPE, CONTENT_ENCODING);

    /** Headers that only Headgate sets. */
    private static final Set<String> RESERVED = Set.of("event-key", Event.OMITTED);

    TopicPartition partition(int index) {
        return new TopicPartition(topic, index);
    }

    ProducerRecord<byte[], byte[]> toRecord(PublishedEvent published) {
        Event event = published.stored();
        var record = new ProducerRecord<byte[], byte[]>(
                topic,
                event.key().isEmpty() ? null : event.key().getBytes(UTF_8),
                event.body().toArray());
        boolean hasType = false;
        for (Event.Header header : event.headers()) {
            String name = header.name();
            if (name.startsWith(HTTP_ATTRIBUTE)) {
                record.headers().add(KAFKA_ATTRIBUTE + name.substring(HTTP_ATTRIBUTE.length()), decode(header.value()));
            } else {
                add(record, name, header.value());
            }
            hasType |= name.equals(TYPE_ATTRIBUTE);
        }
        add(record, TYPE, hasType ? "" : event.type());
        add(record, CONTENT_TYPE, event.contentType());
        add(record, ID, event.id().isEmpty() ? idOf(published.idempotencyKey()) : event.id());
        return record;
    }

    private static void add(ProducerRecord<byte[], byte[]> record, String name, String value) {
        if (!value.isEmpty()) {
            record.headers().add(name, value.getBytes(UTF_8));
        }
    }

    private String idOf(String idempotencyKey) {
        return idempotencyKey.isEmpty() ? "" : "idem_" + hash((topic + "\n" + idempotencyKey).getBytes(UTF_8));
    }

    /** @param nowMillis the time of a record without a usable timestamp */
    StoredEvent toEvent(ConsumerRecord<byte[], byte[]> record, long nowMillis) {
        addStructuredAttributes(record);
        Map<String, String> headers = headers(record);
        addTraceHeaders(record, headers);
        String id = take(headers, ID);
        id = VALID_ID.matcher(id).matches() ? id : "";
        String contentType = take(headers, CONTENT_TYPE);
        String type = take(headers, TYPE);
        headers.keySet().removeAll(RESERVED);
        byte[] body = Objects.requireNonNullElse(record.value(), new byte[0]);
        type = headers.getOrDefault(TYPE_ATTRIBUTE, type);
        if (body.length > maxEventBytes) {
            headers.put(Event.OMITTED, Integer.toString(body.length));
            body = new byte[0];
            // They describe the body that is not sent.
            contentType = "";
            headers.remove(CONTENT_ENCODING);
        }
        long timeMillis = record.timestamp();
        if (timeMillis <= 0 || timeMillis > nowMillis + MAX_CLOCK_SKEW.toMillis()) {
            timeMillis = nowMillis;
            // An id derived from that time would change with each read.
            var position = new EventPosition(record.partition(), record.offset());
            id = id.isEmpty() ? new EventId(topicId, position, 0).toString() : id;
        }
        List<Event.Header> list = new ArrayList<>();
        headers.forEach((name, value) -> list.add(new Event.Header(name, value)));
        var event = new Event(id, type, key(record.key()), contentType, list, Bytes.wrap(body));
        return new StoredEvent(record.offset(), timeMillis, EventCodec.encode(event));
    }

    /** Adds the attributes of a structured CloudEvent to its record's headers, unless its producer has done so. */
    private static void addStructuredAttributes(ConsumerRecord<byte[], byte[]> record) {
        Header contentType = record.headers().lastHeader(CONTENT_TYPE);
        if (contentType == null
                || contentType.value() == null
                || !new String(contentType.value(), UTF_8).startsWith(STRUCTURED_TYPE)
                || record.headers().lastHeader(KAFKA_ATTRIBUTE + "type") != null
                || record.value() == null) {
            return;
        }
        try (JsonParser json = JSON.createParser(ObjectReadContext.empty(), record.value())) {
            json.nextToken();
            int added = 0;
            for (String name = json.nextName(); name != null && added < MAX_HEADERS; name = json.nextName()) {
                JsonToken value = json.nextToken();
                if (value.isScalarValue() && value != JsonToken.VALUE_NULL && !DATA_MEMBERS.contains(name)) {
                    record.headers()
                            .add(KAFKA_ATTRIBUTE + name, json.getString().getBytes(UTF_8));
                    added++;
                }
                json.skipChildren();
            }
        } catch (JacksonException _) {
            // The body is delivered as it is, with the attributes that precede the error.
        }
    }

    /** Returns the headers that HTTP can carry. Of several with one name, the last counts, as is usual in Kafka. */
    private static Map<String, String> headers(ConsumerRecord<byte[], byte[]> record) {
        Map<String, String> headers = new LinkedHashMap<>();
        int bytes = 0;
        for (Header header : record.headers()) {
            String name = header.key().toLowerCase(Locale.ROOT);
            byte[] raw = header.value();
            if (raw == null
                    || raw.length > MAX_HEADER_BYTES
                    || !VALID_NAME.matcher(name).matches()) {
                continue;
            }
            boolean isAttribute = name.startsWith(KAFKA_ATTRIBUTE);
            String value = isAttribute || !isPrintable(raw) ? encode(raw) : new String(raw, UTF_8).strip();
            name = httpName(name);
            int size = name.length() + value.length();
            boolean fits = headers.size() < MAX_HEADERS && bytes + size <= MAX_HEADER_BYTES;
            if (fits || (UNPREFIXED.contains(name) && size <= MAX_SHORT_BYTES)) {
                headers.put(name, value);
                bytes += size;
            }
        }
        return headers;
    }

    /** Keeps the producer's trace context under its own names too. */
    private static void addTraceHeaders(ConsumerRecord<byte[], byte[]> record, Map<String, String> headers) {
        for (String name : List.of(Event.TRACEPARENT, Event.TRACESTATE)) {
            Header header = record.headers().lastHeader(name);
            byte[] raw = header == null ? null : header.value();
            if (raw != null && raw.length <= TraceContext.MAX_STATE_LENGTH && isPrintable(raw)) {
                headers.put(name, new String(raw, UTF_8));
            }
        }
    }

    /** The prefix keeps a producer from setting a header that frames, routes or authenticates the request. */
    private static String httpName(String name) {
        if (name.startsWith(KAFKA_ATTRIBUTE)) {
            return HTTP_ATTRIBUTE + name.substring(KAFKA_ATTRIBUTE.length());
        }
        return name.startsWith(EVENT_PREFIX) || UNPREFIXED.contains(name) ? name : EVENT_PREFIX + name;
    }

    private static String take(Map<String, String> headers, String name) {
        return Objects.requireNonNullElse(headers.remove(name), "");
    }

    /** A key only orders events, so a hash can stand for one that is binary or long. */
    private static String key(byte @Nullable [] raw) {
        if (raw == null) {
            return "";
        }
        return raw.length <= MAX_SHORT_BYTES && isPrintable(raw) ? new String(raw, UTF_8) : hash(raw);
    }

    private static boolean isPrintable(byte[] raw) {
        for (byte octet : raw) {
            if (octet < ' ' || octet > '~') {
                return false;
            }
        }
        return true;
    }

    /** Percent-encodes as the CloudEvents HTTP binding does (section 3.1.3.2). */
    private static String encode(byte[] raw) {
        var text = new StringBuilder(raw.length);
        for (byte octet : raw) {
            if (octet <= ' ' || octet > '~' || octet == '"' || octet == '%') {
                text.append('%').append(HexFormat.of().withUpperCase().toHexDigits(octet));
            } else {
                text.append((char) octet);
            }
        }
        return text.toString();
    }

    /** Reverses {@link #encode}. A percent sign that starts no escape stands for itself. */
    private static byte[] decode(String text) {
        byte[] raw = text.getBytes(UTF_8);
        var decoded = new ByteArrayOutputStream(raw.length);
        for (int i = 0; i < raw.length; i++) {
            if (raw[i] == '%'
                    && i + 2 < raw.length
                    && HexFormat.isHexDigit(raw[i + 1])
                    && HexFormat.isHexDigit(raw[i + 2])) {
                decoded.write(HexFormat.fromHexDigit(raw[i + 1]) << 4 | HexFormat.fromHexDigit(raw[i + 2]));
                i += 2;
            } else {
                decoded.write(raw[i]);
            }
        }
        return decoded.toByteArray();
    }

    private static String hash(byte[] raw) {
        return HexFormat.of().formatHex(Sha256.of(raw), 0, HASH_BYTES);
    }
}
