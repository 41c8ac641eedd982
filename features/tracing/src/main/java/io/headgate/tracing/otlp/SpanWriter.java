package io.headgate.tracing.otlp;

import io.headgate.base.AddressText;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.EnumMap;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Writes the fields of OTLP spans, one span after another. Not thread-safe. */
final class SpanWriter {
    // The values of SpanKind.
    static final int INTERNAL = 1;
    static final int SERVER = 2;
    static final int CLIENT = 3;

    // The field numbers of ScopeSpans, Span, Status, KeyValue and AnyValue.
    private static final int SPANS = 2;
    private static final int TRACE_ID = 1;
    private static final int SPAN_ID = 2;
    private static final int TRACE_STATE = 3;
    private static final int PARENT_SPAN_ID = 4;
    private static final int NAME = 5;
    private static final int KIND = 6;
    private static final int START_TIME = 7;
    private static final int END_TIME = 8;
    private static final int ATTRIBUTES = 9;
    private static final int STATUS = 15;
    private static final int FLAGS = 16;
    private static final int STATUS_MESSAGE = 2;
    private static final int STATUS_CODE = 3;
    private static final int KEY = 1;
    private static final int VALUE = 2;
    private static final int STRING_VALUE = 1;
    private static final int INT_VALUE = 3;

    private static final int STATUS_ERROR = 2;

    /** The span is sampled, and it is known whether its parent is remote. */
    private static final int SAMPLED_FLAGS = 0x101;

    private static final int REMOTE_PARENT_FLAG = 0x200;

    /** The encoded field {@code key} of each attribute. Never modified. */
    private static final Map<SpanAttribute, byte[]> KEYS = new EnumMap<>(SpanAttribute.class);

    static {
        for (SpanAttribute attribute : SpanAttribute.values()) {
            KEYS.put(attribute, keyField(attribute.key()));
        }
    }

    private final ProtobufOutput out;
    private final byte[] ipv4 = new byte["255.255.255.255".length()];
    private int start;

    /** The keys that the current span has from elsewhere. A key must not occur twice. */
    private Map<String, String> replaced = Map.of();

    SpanWriter(ProtobufOutput out) {
        this.out = out;
    }

    /** Starts a span. {@code parentId} is 0 if it has no parent. */
    void begin(long traceIdHigh, long traceIdLow, long spanId, long parentId, @Nullable String traceState) {
        start = out.begin(SPANS);
        out.traceId(TRACE_ID, traceIdHigh, traceIdLow);
        out.spanId(SPAN_ID, spanId);
        if (parentId != 0) {
            out.spanId(PARENT_SPAN_ID, parentId);
        }
        if (traceState != null) {
            out.text(TRACE_STATE, traceState);
        }
    }

    void kind(int kind, boolean hasRemoteParent) {
        out.number(KIND, kind);
        out.fixed32(FLAGS, hasRemoteParent ? SAMPLED_FLAGS | REMOTE_PARENT_FLAG : SAMPLED_FLAGS);
    }

    void times(long startEpochNanos, long endEpochNanos) {
        out.fixed64(START_TIME, startEpochNanos);
        out.fixed64(END_TIME, endEpochNanos);
    }

    void name(String name) {
        out.text(NAME, name);
    }

    /** Marks the span as failed. */
    void error(@Nullable String description) {
        int status = out.begin(STATUS);
        if (description != null) {
            out.text(STATUS_MESSAGE, description);
        }
        out.number(STATUS_CODE, STATUS_ERROR);
        out.end(status);
    }

    void end() {
        out.end(start);
        replaced = Map.of();
    }

    /** Omits the attributes with these keys from the rest of the span. */
    void omit(Map<String, String> attributes) {
        replaced = attributes;
    }

    /** Writes an attribute, unless its value is null. */
    void put(SpanAttribute attribute, @Nullable String value) {
        if (value != null && isWanted(attribute)) {
            byte[] encoded = ProtobufOutput.utf8(value);
            text(ATTRIBUTES, key(attribute), encoded, encoded.length);
        }
    }

    void put(SpanAttribute attribute, long value) {
        if (isWanted(attribute)) {
            number(key(attribute), value);
        }
    }

    /** Writes an IP address of 4 or 16 bytes. */
    void putAddress(SpanAttribute attribute, byte[] address) {
        if (address.length != Integer.BYTES) {
            put(attribute, ipv6(address));
            return;
        }
        int length = 0;
        for (byte part : address) {
            int value = Byte.toUnsignedInt(part);
            if (length > 0) {
                ipv4[length++] = '.';
            }
            if (value >= 100) {
                ipv4[length++] = (byte) ('0' + value / 100);
            }
            if (value >= 10) {
                ipv4[length++] = (byte) ('0' + value / 10 % 10);
            }
            ipv4[length++] = (byte) ('0' + value % 10);
        }
        if (isWanted(attribute)) {
            text(ATTRIBUTES, key(attribute), ipv4, length);
        }
    }

    private static @Nullable String ipv6(byte[] address) {
        try {
            return AddressText.of(InetAddress.getByAddress(address));
        } catch (UnknownHostException _) {
            return null;
        }
    }

    /** Writes an attribute whose value is a {@code Long}, or else is taken as text. */
    void put(String key, Object value) {
        if (value instanceof Long number) {
            number(keyField(key), number);
        } else {
            keyValue(ATTRIBUTES, key, value.toString());
        }
    }

    /** Writes a {@code KeyValue} as a field of any message. */
    void keyValue(int field, String key, String value) {
        byte[] encoded = ProtobufOutput.utf8(value);
        text(field, keyField(key), encoded, encoded.length);
    }

    private boolean isWanted(SpanAttribute attribute) {
        return replaced.isEmpty() || !replaced.containsKey(attribute.key());
    }

    private void text(int field, byte[] key, byte[] value, int length) {
        int valueBytes = 1 + ProtobufOutput.varintSize(length) + length;
        beginKeyValue(field, key, valueBytes);
        out.header(STRING_VALUE, length);
        out.raw(value, 0, length);
    }

    private void number(byte[] key, long value) {
        beginKeyValue(ATTRIBUTES, key, 1 + ProtobufOutput.varintSize(value));
        out.number(INT_VALUE, value);
    }

    private void beginKeyValue(int field, byte[] key, int valueBytes) {
        out.header(field, key.length + 1 + ProtobufOutput.varintSize(valueBytes) + valueBytes);
        out.raw(key);
        out.header(VALUE, valueBytes);
    }

    private static byte[] key(SpanAttribute attribute) {
        return Objects.requireNonNull(KEYS.get(attribute));
    }

    private static byte[] keyField(String key) {
        var field = new ProtobufOutput(new byte[0]);
        field.text(KEY, key);
        return field.copyFrom(0);
    }
}
