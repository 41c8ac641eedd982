package io.headgate.sql.storage.format;

import io.headgate.sql.catalog.ColumnDefinition;
import io.headgate.sql.error.SqlException;
import io.headgate.sql.error.SqlState;
import io.headgate.sql.type.ArrayValue;
import io.headgate.sql.type.DataType;
import io.headgate.sql.type.EnumValue;
import io.headgate.sql.type.Types;
import io.headgate.sql.value.ValueCodec;
import io.headgate.sql.value.datetime.IntervalValue;
import io.headgate.sql.value.datetime.ZonedTimeValue;
import io.headgate.sql.value.json.JsonbValue;
import io.headgate.sql.value.number.NumericValue;
import io.headgate.sql.value.text.CodePoints;
import io.headgate.store.Bytes;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * The format of a row: its values by column number. Each begins with a tag, so a reader can skip it without its type.
 *
 * <pre>{@code
 * row      version(1) count:varint value*
 * value    0 null | 1 false | 2 true | 3 integer or id of an enum label:zigzag | 4 float:4 bytes | 5 double:8 bytes
 *          6 numeric: scale:zigzag length:varint unscaled value in two's complement
 *          7 text | 8 bytes | 14 JSON text, each: length:varint bytes
 *          9 date: days since 1970:zigzag | 10 time: nanoseconds:varint
 *          11 timestamp | 12 timestamptz, each: days since 1970:zigzag nanoseconds of the day:varint
 *          13 UUID: 16 bytes | 15 NaN | 16 infinity | 17 minus infinity
 *          18 interval: months:zigzag days:zigzag microseconds:zigzag | 19 timetz: microseconds:zigzag offset:zigzag
 *          20 array: length:varint dimensions:varint (lower bound:zigzag length:varint)* value*
 * }</pre>
 *
 * <p>A {@code character(n)} is stored without its padding. Tags from 18 on occur only with catalog format 2.
 */
public final class RowCodec {
    private static final int VERSION = 1;

    private final List<ColumnDefinition> columns;
    private final StoredKind[] kinds;

    /** Creates the encoder for a table's rows. */
    public RowCodec(List<ColumnDefinition> columns) {
        this.columns = columns;
        kinds = new StoredKind[columns.size()];
        Arrays.setAll(kinds, i -> StoredKind.of(columns.get(i).type()));
    }

    /** Encodes a value for {@link ColumnDefinition#missing}, as a row with one column. */
    public static Bytes encodeMissing(ColumnDefinition column, Object value) {
        var only = ColumnDefinition.of(1, column.name(), column.type(), column.modifier());
        return new RowCodec(List.of(only)).encode(new Object[] {value});
    }

    /** Encodes values that are in the order of the columns. */
    public Bytes encode(@Nullable Object[] row) {
        var out = new EncodingBuffer();
        out.int8(VERSION);
        out.varint(columns.isEmpty() ? 0 : columns.getLast().number());
        int number = 1;
        for (int i = 0; i < kinds.length; i++, number++) {
            ColumnDefinition column = columns.get(i);
            for (; number < column.number(); number++) {
                out.int8(0);
            }
            Object value = row[i];
            if (kinds[i] == StoredKind.BPCHAR && value != null && column.modifier() != ValueCodec.NO_MODIFIER) {
                value = CodePoints.withoutPadding((String) value);
            }
            write(out, value, kinds[i], column.type());
        }
        return out.toBytes();
    }

    private static void write(EncodingBuffer out, @Nullable Object value, StoredKind kind, DataType type) {
        if (value == null) {
            out.int8(0);
            return;
        }
        switch (kind) {
            case BOOL -> out.int8((Boolean) value ? 2 : 1);
            case INT2, INT4, INT8 -> tagged(out, 3).zigzag(((Number) value).longValue());
            case ENUM -> tagged(out, 3).zigzag(((EnumValue) value).id());
            case FLOAT4 -> tagged(out, 4).int32(Float.floatToIntBits((Float) value));
            case FLOAT8 -> tagged(out, 5).int64(Double.doubleToLongBits((Double) value));
            case NUMERIC -> writeNumeric(out, (NumericValue) value);
            case TEXT, BPCHAR -> sized(tagged(out, 7), ((String) value).getBytes(StandardCharsets.UTF_8));
            case BYTEA -> sized(tagged(out, 8), (byte[]) value);
            case JSON -> sized(tagged(out, 14), ((String) value).getBytes(StandardCharsets.UTF_8));
            case JSONB -> sized(tagged(out, 14), ((JsonbValue) value).text().getBytes(StandardCharsets.UTF_8));
            case DATE -> tagged(out, 9).zigzag((long) (Integer) value + StoredTime.DAYS_FROM_1970_TO_2000);
            case TIME -> tagged(out, 10).varint(StoredTime.ofTime((Long) value).nanos());
            case TIMESTAMP -> {
                StoredTime time = StoredTime.ofTimestamp((Long) value);
                tagged(out, type.isSame(Types.TIMESTAMP) ? 11 : 12).zigzag(time.days());
                out.varint(time.nanos());
            }
            case UUID -> {
                tagged(out, 13).int64(((UUID) value).getMostSignificantBits());
                out.int64(((UUID) value).getLeastSignificantBits());
            }
            case INTERVAL -> {
                var interval = (IntervalValue) value;
                tagged(out, 18).zigzag(interval.months());
                out.zigzag(interval.days());
                out.zigzag(interval.micros());
            }
            case TIMETZ -> {
                tagged(out, 19).zigzag(((ZonedTimeValue) value).micros());
                out.zigzag(((ZonedTimeValue) value).offsetSeconds());
            }
            case ARRAY -> sized(tagged(out, 20), encodeArray((ArrayValue) value, type.element()));
        }
    }

    private static EncodingBuffer tagged(EncodingBuffer out, int tag) {
        out.int8(tag);
        return out;
    }

    private static void sized(EncodingBuffer out, byte[] bytes) {
        out.varint(bytes.length);
        out.bytes(bytes);
    }

    private static void writeNumeric(EncodingBuffer out, NumericValue number) {
        if (number.isFinite()) {
            tagged(out, 6).zigzag(number.decimal().scale());
            sized(out, number.decimal().unscaledValue().toByteArray());
        } else if (number.isNaN()) {
            out.int8(15);
        } else {
            out.int8(number.signum() > 0 ? 16 : 17);
        }
    }

    private static byte[] encodeArray(ArrayValue array, DataType element) {
        var out = new EncodingBuffer();
        out.varint(array.dimensions().size());
        for (ArrayValue.Dimension dimension : array.dimensions()) {
            out.zigzag(dimension.lowerBound());
            out.varint(dimension.length());
        }
        StoredKind kind = StoredKind.of(element);
        for (int i = 0; i < array.size(); i++) {
            write(out, array.get(i), kind, element);
        }
        return out.toBytes().toArray();
    }

    /** Reads the head of a row, and returns the number of its values. */
    static int begin(ByteSource in) {
        int version = in.int8();
        if (version != VERSION) {
            throw new SqlException(
                    SqlState.FEATURE_NOT_SUPPORTED,
                    "a row was written by a later release (its version: " + version + ", known: " + VERSION + ")");
        }
        return (int) in.varint();
    }

    static void skip(ByteSource in) {
        int tag = in.int8();
        switch (tag) {
            case 0, 1, 2, 15, 16, 17 -> {}
            case 3, 9, 10 -> in.varint();
            case 4 -> in.skip(4);
            case 5 -> in.skip(8);
            case 7, 8, 14, 20 -> in.skip((int) in.varint());
            case 13 -> in.skip(16);
            default -> skipCompound(in, tag);
        }
    }

    private static void skipCompound(ByteSource in, int tag) {
        in.varint();
        long second = in.varint();
        switch (tag) {
            case 6 -> in.skip((int) second);
            case 11, 12, 19 -> {}
            case 18 -> in.varint();
            default -> throw unknown(tag);
        }
    }

    /** Reads a value, without the padding of a {@code character(n)}. The frequent tags come first, to be inlined. */
    static @Nullable Object read(ByteSource in, StoredKind kind, DataType type) {
        int tag = in.int8();
        return switch (tag) {
            case 0 -> null;
            case 3 -> kind == StoredKind.ENUM ? label(type, (int) in.zigzag()) : kind.integer(in.zigzag());
            case 7 -> in.utf8((int) in.varint());
            default -> readOther(in, tag, kind, type);
        };
    }

    private static Object readOther(ByteSource in, int tag, StoredKind kind, DataType type) {
        return switch (tag) {
            case 1 -> false;
            case 2 -> true;
            case 4 -> Float.intBitsToFloat(in.int32());
            case 5 -> Double.longBitsToDouble(in.int64());
            case 6 -> readNumeric(in);
            case 8 -> in.bytes((int) in.varint());
            case 9 -> StoredTime.date(in.zigzag());
            case 10 -> StoredTime.time(in.varint());
            case 11, 12 -> StoredTime.timestamp(in.zigzag(), in.varint());
            case 13 -> new UUID(in.int64(), in.int64());
            case 14 -> {
                String text = in.utf8((int) in.varint());
                yield kind == StoredKind.JSONB ? JsonbValue.parse(text) : text;
            }
            case 15 -> NumericValue.NAN;
            case 16 -> NumericValue.POSITIVE_INFINITY;
            case 17 -> NumericValue.NEGATIVE_INFINITY;
            case 18 -> new IntervalValue((int) in.zigzag(), (int) in.zigzag(), in.zigzag());
            case 19 -> new ZonedTimeValue(in.zigzag(), (int) in.zigzag());
            case 20 -> readArray(in, type.element());
            default -> throw unknown(tag);
        };
    }

    /** Reads a time or timestamp with all its stored digits. */
    static @Nullable StoredTime readExactTime(ByteSource in) {
        return switch (in.int8()) {
            case 0 -> null;
            case 10 -> new StoredTime(0, in.varint());
            default -> new StoredTime(in.zigzag(), in.varint());
        };
    }

    private static NumericValue readNumeric(ByteSource in) {
        int scale = (int) in.zigzag();
        int length = (int) in.varint();
        if (length > Long.BYTES) {
            return NumericValue.of(new BigDecimal(new BigInteger(in.bytes(length)), scale));
        }
        long unscaled = (byte) in.int8();
        for (int i = 1; i < length; i++) {
            unscaled = unscaled << 8 | in.int8();
        }
        return NumericValue.of(BigDecimal.valueOf(unscaled, scale));
    }

    private static ArrayValue readArray(ByteSource in, DataType element) {
        in.varint();
        var dimensions = new ArrayList<ArrayValue.Dimension>();
        int size = 1;
        for (long left = in.varint(); left > 0; left--) {
            dimensions.add(new ArrayValue.Dimension((int) in.zigzag(), (int) in.varint()));
            size *= dimensions.getLast().length();
        }
        @Nullable Object[] elements = new Object[dimensions.isEmpty() ? 0 : size];
        StoredKind kind = StoredKind.of(element);
        for (int i = 0; i < elements.length; i++) {
            elements[i] = read(in, kind, element);
        }
        return ArrayValue.of(dimensions, elements);
    }

    /** Finds a label. Its id is its place, unless labels were inserted before it. */
    static EnumValue label(DataType type, int id) {
        List<EnumValue> labels = type.labels();
        if (id < labels.size() && labels.get(id).id() == id) {
            return labels.get(id);
        }
        return labels.stream()
                .filter(label -> label.id() == id)
                .findFirst()
                .orElseThrow(() ->
                        new SqlException(SqlState.DATA_CORRUPTED, "enum " + type + " has no label with id " + id));
    }

    private static SqlException unknown(int tag) {
        return new SqlException(SqlState.DATA_CORRUPTED, "a row holds a value of unknown kind " + tag);
    }
}
