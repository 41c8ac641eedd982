package io.headgate.sql.storage.format;

import io.headgate.sql.catalog.IndexKey;
import io.headgate.sql.type.ArrayValue;
import io.headgate.sql.type.DataType;
import io.headgate.sql.type.EnumValue;
import io.headgate.sql.value.datetime.IntervalValue;
import io.headgate.sql.value.datetime.ZonedTimeValue;
import io.headgate.sql.value.json.JsonbValue;
import io.headgate.sql.value.number.NumericValue;
import io.headgate.sql.value.text.CodePoints;
import java.math.BigDecimal;
import java.nio.charset.StandardCharsets;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Encodes values as parts of keys, so that equal values have equal bytes and the bytes are in the order of the values.
 * All bits of a descending part are inverted.
 *
 * <pre>{@code
 * part       0x10 value | 0x08 null that sorts low | 0x20 null that sorts high
 * boolean    0 | 1
 * integer    8 bytes with the sign inverted; so are a date's days since 1970 and an enum label's id
 * float      8 bytes of the double, changed so that they are in order; -0 is 0
 * numeric    0x02 -infinity | 0x7f negative, the rest inverted | 0x80 zero | 0x81 positive | 0xfe infinity | 0xff NaN;
 *            then the exponent in 4 bytes with the sign inverted, pairs of digits plus one, and 0
 * bytes      0 is 0 0xff; ends with 0 0
 * text       UTF-8 as bytes; format 1 encodes each UTF-16 unit alone, so surrogates sort before U+E000
 * time       nanoseconds in 8 bytes
 * timestamp  microseconds as an integer; format 1: days since 1970 as an integer, and the time
 * interval   days and microseconds of its length, as integers
 * timetz     microseconds in UTC and the offset to the west, as integers
 * UUID       16 bytes
 * jsonb      its text without trailing zeros in numbers
 * array      a part per element, 0, the number of dimensions, and their lengths and lower bounds as integers
 * }</pre>
 */
final class KeyEncoder {
    static final int VALUE = 0x10;
    private static final int LOW_NULL = 0x08;
    private static final int HIGH_NULL = 0x20;

    private KeyEncoder() {}

    static void write(EncodingBuffer out, @Nullable Object value, IndexKey key, StoredKind kind, int format) {
        int from = out.size();
        if (value == null) {
            out.int8(key.nullsFirst() == key.isDescending() ? HIGH_NULL : LOW_NULL);
        } else {
            out.int8(VALUE);
            writeValue(out, value, kind, key.type(), format);
        }
        if (key.isDescending()) {
            out.invertFrom(from);
        }
    }

    private static void writeValue(EncodingBuffer out, Object value, StoredKind kind, DataType type, int format) {
        switch (kind) {
            case BOOL -> out.bool((Boolean) value);
            case INT2, INT4, INT8 -> integer(out, ((Number) value).longValue());
            case ENUM -> integer(out, ((EnumValue) value).id());
            case FLOAT4, FLOAT8 -> {
                double number = ((Number) value).doubleValue();
                long bits = Double.doubleToLongBits(number == 0 ? 0 : number);
                out.int64(bits ^ ((bits >> 63) | Long.MIN_VALUE));
            }
            case NUMERIC -> numeric(out, (NumericValue) value);
            case TEXT, JSON -> text(out, (String) value, format);
            case BPCHAR -> text(out, CodePoints.withoutPadding((String) value), format);
            case JSONB -> text(out, withoutTrailingZeros(((JsonbValue) value).text()), format);
            case BYTEA -> escaped(out, (byte[]) value);
            case DATE -> integer(out, (long) (Integer) value + StoredTime.DAYS_FROM_1970_TO_2000);
            case TIME -> out.int64((value instanceof StoredTime time ? time : StoredTime.ofTime((Long) value)).nanos());
            case TIMESTAMP -> timestamp(out, value, format);
            case INTERVAL -> {
                integer(out, ((IntervalValue) value).wholeDays());
                integer(out, ((IntervalValue) value).remainingMicros());
            }
            case TIMETZ -> {
                integer(out, ((ZonedTimeValue) value).utcMicros());
                integer(out, -((ZonedTimeValue) value).offsetSeconds());
            }
            case UUID -> {
                out.int64(((UUID) value).getMostSignificantBits());
                out.int64(((UUID) value).getLeastSignificantBits());
            }
            case ARRAY -> array(out, (ArrayValue) value, type.element(), format);
        }
    }

    private static void integer(EncodingBuffer out, long value) {
        out.int64(value ^ Long.MIN_VALUE);
    }

    private static void timestamp(EncodingBuffer out, Object value, int format) {
        if (format > 1) {
            integer(out, (Long) value);
            return;
        }
        StoredTime time = value instanceof StoredTime exact ? exact : StoredTime.ofTimestamp((Long) value);
        integer(out, time.days());
        out.int64(time.nanos());
    }

    private static void text(EncodingBuffer out, String text, int format) {
        if (format > 1) {
            escaped(out, text.getBytes(StandardCharsets.UTF_8));
            return;
        }
        for (int i = 0; i < text.length(); i++) {
            char unit = text.charAt(i);
            if (unit < 0x80) {
                escaped(out, unit);
            } else if (unit < 0x800) {
                out.int8(0xc0 | unit >> 6);
                out.int8(0x80 | (unit & 0x3f));
            } else {
                out.int8(0xe0 | unit >> 12);
                out.int8(0x80 | (unit >> 6 & 0x3f));
                out.int8(0x80 | (unit & 0x3f));
            }
        }
        terminate(out);
    }

    private static void escaped(EncodingBuffer out, byte[] bytes) {
        for (byte each : bytes) {
            escaped(out, each);
        }
        terminate(out);
    }

    private static void escaped(EncodingBuffer out, int octet) {
        out.int8(octet);
        if (octet == 0) {
            out.int8(0xff);
        }
    }

    private static void terminate(EncodingBuffer out) {
        out.int8(0);
        out.int8(0);
    }

    private static void numeric(EncodingBuffer out, NumericValue value) {
        if (value.isNaN()) {
            out.int8(0xff);
        } else if (value.isInfinite()) {
            out.int8(value.signum() > 0 ? 0xfe : 0x02);
        } else {
            out.int8(0x80 + value.signum());
            int from = out.size();
            if (value.signum() != 0) {
                digits(out, value.decimal().abs());
            }
            if (value.signum() < 0) {
                out.invertFrom(from);
            }
        }
    }

    /** Writes a positive number as 0.ddd times a power of ten. */
    private static void digits(EncodingBuffer out, BigDecimal number) {
        String digits = number.unscaledValue().toString();
        out.int32((digits.length() - number.scale()) ^ Integer.MIN_VALUE);
        int end = digits.length();
        while (digits.charAt(end - 1) == '0') {
            end--;
        }
        for (int i = 0; i < end; i += 2) {
            int second = i + 1 < end ? digits.charAt(i + 1) - '0' : 0;
            out.int8((digits.charAt(i) - '0') * 10 + second + 1);
        }
        out.int8(0);
    }

    /** Returns JSON text in which 1.50 is 1.5 and 1.0 is 1, because jsonb compares numbers by value. */
    private static String withoutTrailingZeros(String json) {
        var out = new StringBuilder(json.length());
        boolean isInString = false;
        int i = 0;
        while (i < json.length()) {
            char next = json.charAt(i);
            if (next == '.' && !isInString) {
                int start = i++;
                int significant = start;
                for (; i < json.length() && Character.isDigit(json.charAt(i)); i++) {
                    significant = json.charAt(i) == '0' ? significant : i + 1;
                }
                out.append(json, start, significant);
            } else {
                int end = i + (next == '\\' ? 2 : 1);
                isInString ^= next == '"';
                out.append(json, i, end);
                i = end;
            }
        }
        return out.toString();
    }

    private static void array(EncodingBuffer out, ArrayValue array, DataType element, int format) {
        StoredKind kind = StoredKind.of(element);
        for (Object value : array.elements()) {
            out.int8(value == null ? HIGH_NULL : VALUE);
            if (value != null) {
                writeValue(out, value, kind, element, format);
            }
        }
        out.int8(0);
        out.int8(array.dimensions().size());
        array.dimensions().forEach(dimension -> integer(out, dimension.length()));
        array.dimensions().forEach(dimension -> integer(out, dimension.lowerBound()));
    }
}
