package io.headgate.sql;

import io.headgate.sql.RowCodec.ByteSink;
import io.headgate.store.KeyRange;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.math.RoundingMode;
import java.nio.ByteBuffer;
import org.h2.engine.CastDataProvider;
import org.h2.message.DbException;
import org.h2.util.DateTimeUtils;
import org.h2.value.Value;
import org.h2.value.ValueBoolean;
import org.h2.value.ValueDate;
import org.h2.value.ValueDecfloat;
import org.h2.value.ValueDouble;
import org.h2.value.ValueNull;
import org.h2.value.ValueNumeric;
import org.h2.value.ValueReal;
import org.h2.value.ValueTime;
import org.h2.value.ValueTimestamp;
import org.h2.value.ValueTimestampTimeZone;
import org.h2.value.ValueUuid;
import org.h2.value.ValueVarbinary;
import org.jspecify.annotations.Nullable;

/**
 * Values as parts of keys: the order of the octets is that of the values, null comes last. Of a part in descending
 * order every bit is turned. A part can be read again, but for how many zeros a {@code numeric} ended with.
 *
 * <pre>{@code
 * part       0x10 value | 0x20 (null)
 * boolean    0 | 1
 * integer    8 bytes, the sign turned; so are dates: days since 1970; times: nanoseconds; timestamps: both
 * float      8 bytes of the double, turned so that they are in order; -0 is 0
 * numeric    1 NaN (last: 0xff) | 0x02 -infinity | 0x7f negative, all after it turned | 0x80 zero | 0x81 positive
 *            | 0xfe infinity; then the exponent: 4 bytes, the sign turned; pairs of digits, each one more; 0
 * text       UTF-16 units as UTF-8 has them, so that their order is that of Java's strings; 0 is 0 0xff; ends with 0 0
 * bytes      the octets; 0 is 0 0xff; ends with 0 0
 * UUID       16 bytes
 * }</pre>
 */
final class KeyCodec {
    private static final int VALUE = 0x10;
    private static final int NULL = 0x20;

    private KeyCodec() {}

    static boolean isOrdered(SqlType type) {
        return type != SqlType.JSON && type != SqlType.TEXT_ARRAY;
    }

    /** Of all keys that have a value behind the same head, those in which it is not null. */
    static KeyRange withoutNulls(KeyRange all, boolean isDescending) {
        var end = new ByteSink();
        end.octets(all.from().toArray());
        end.octet(isDescending ? ~NULL + 1 : NULL);
        return isDescending ? new KeyRange(end.toBytes(), all.to()) : new KeyRange(all.from(), end.toBytes());
    }

    /** Appends a value of a column. */
    static void write(ByteSink out, Value value, ColumnType type, boolean isDescending) {
        int from = out.size();
        if (Values.isNull(value)) {
            out.octet(NULL);
        } else {
            out.octet(VALUE);
            writeValue(out, value, type);
        }
        if (isDescending) {
            out.invertFrom(from);
        }
    }

    private static void writeValue(ByteSink out, Value value, ColumnType type) {
        switch (type.type()) {
            case BOOLEAN -> out.octet(value.getBoolean() ? 1 : 0);
            case SMALLINT, INTEGER, BIGINT, OID -> out.int64(value.getLong() ^ Long.MIN_VALUE);
            case REAL, DOUBLE -> out.int64(ordered(value.getDouble()));
            case NUMERIC -> writeNumeric(out, value);
            case TEXT, VARCHAR, NAME, UNKNOWN -> writeText(out, value.getString());
            case CHAR -> writeText(out, withoutPadding(value.getString()));
            case BYTEA -> {
                for (byte each : value.getBytesNoCopy()) {
                    escaped(out, each);
                }
                end(out);
            }
            case DATE -> day(out, ((ValueDate) value).getDateValue());
            case TIME -> out.int64(((ValueTime) value).getNanos());
            case TIMESTAMP -> {
                day(out, ((ValueTimestamp) value).getDateValue());
                out.int64(((ValueTimestamp) value).getTimeNanos());
            }
            case TIMESTAMPTZ -> {
                var utc = RowCodec.inUtc((ValueTimestampTimeZone) value);
                day(out, utc.getDateValue());
                out.int64(utc.getTimeNanos());
            }
            case UUID -> {
                out.int64(((ValueUuid) value).getHigh());
                out.int64(((ValueUuid) value).getLow());
            }
            case JSON, TEXT_ARRAY ->
                throw new SqlRefused(SqlState.NOT_SUPPORTED, "values of type " + type + " have no order");
        }
    }

    private static void day(ByteSink out, long dateValue) {
        out.int64(DateTimeUtils.absoluteDayFromDateValue(dateValue) ^ Long.MIN_VALUE);
    }

    private static long ordered(double number) {
        long bits = Double.doubleToLongBits(number == 0 ? 0 : number);
        return bits ^ ((bits >> 63) | Long.MIN_VALUE);
    }

    /** Only spaces pad: a tab at the end makes another value. */
    private static String withoutPadding(String text) {
        int end = text.length();
        while (end > 0 && text.charAt(end - 1) == ' ') {
            end--;
        }
        return text.substring(0, end);
    }

    private static void writeText(ByteSink out, String text) {
        for (int i = 0; i < text.length(); i++) {
            char unit = text.charAt(i);
            if (unit < 0x80) {
                escaped(out, (byte) unit);
            } else if (unit < 0x800) {
                out.octet(0xc0 | unit >> 6);
                out.octet(0x80 | (unit & 0x3f));
            } else {
                out.octet(0xe0 | unit >> 12);
                out.octet(0x80 | (unit >> 6 & 0x3f));
                out.octet(0x80 | (unit & 0x3f));
            }
        }
        end(out);
    }

    private static void escaped(ByteSink out, byte octet) {
        out.octet(octet);
        if (octet == 0) {
            out.octet(0xff);
        }
    }

    private static void end(ByteSink out) {
        out.octet(0);
        out.octet(0);
    }

    private static void writeNumeric(ByteSink out, Value value) {
        if (value.equals(ValueDecfloat.NAN)) {
            out.octet(0xff);
        } else if (value.equals(ValueDecfloat.POSITIVE_INFINITY)) {
            out.octet(0xfe);
        } else if (value.equals(ValueDecfloat.NEGATIVE_INFINITY)) {
            out.octet(2);
        } else {
            BigDecimal number = value.getBigDecimal();
            out.octet(0x80 + number.signum());
            int from = out.size();
            if (number.signum() != 0) {
                writeDigits(out, number.abs().stripTrailingZeros());
            }
            if (number.signum() < 0) {
                out.invertFrom(from);
            }
        }
    }

    /** A positive number as 0.ddd times ten to the exponent. */
    private static void writeDigits(ByteSink out, BigDecimal number) {
        String digits = number.unscaledValue().toString();
        out.int32((digits.length() - number.scale()) ^ Integer.MIN_VALUE);
        for (int i = 0; i < digits.length(); i += 2) {
            int second = i + 1 < digits.length() ? digits.charAt(i + 1) - '0' : 0;
            out.octet((digits.charAt(i) - '0') * 10 + second + 1);
        }
        out.octet(0);
    }

    /** Whether a part gives back exactly what went into it. */
    static boolean isReadable(ColumnType type) {
        return type.type() != SqlType.NUMERIC || type.length() != 0;
    }

    /** Reads a part and goes behind it. Of a numeric without digits of its own zeros at the end are gone. */
    static Value read(ByteBuffer in, ColumnType type, boolean isDescending) {
        int turned = isDescending ? 0xff : 0;
        int kind = octet(in, turned);
        if (kind == NULL) {
            return ValueNull.INSTANCE;
        }
        long flip = isDescending ? -1L : 0;
        return switch (type.type()) {
            case BOOLEAN -> ValueBoolean.get(octet(in, turned) != 0);
            case SMALLINT, INTEGER, BIGINT, OID -> RowCodec.integer((in.getLong() ^ flip) ^ Long.MIN_VALUE, type);
            case REAL -> ValueReal.get((float) unordered(in.getLong() ^ flip));
            case DOUBLE -> ValueDouble.get(unordered(in.getLong() ^ flip));
            case NUMERIC -> readNumeric(in, type, turned);
            case TEXT, VARCHAR, NAME, UNKNOWN, CHAR -> RowCodec.text(readText(in, turned), type);
            case BYTEA -> ValueVarbinary.getNoCopy(readOctets(in, turned));
            case DATE -> ValueDate.fromDateValue(dateValue(in.getLong() ^ flip));
            case TIME -> ValueTime.fromNanos(in.getLong() ^ flip);
            case TIMESTAMP -> ValueTimestamp.fromDateValueAndNanos(dateValue(in.getLong() ^ flip), in.getLong() ^ flip);
            case TIMESTAMPTZ ->
                ValueTimestampTimeZone.fromDateValueAndNanos(dateValue(in.getLong() ^ flip), in.getLong() ^ flip, 0);
            case UUID -> ValueUuid.get(in.getLong() ^ flip, in.getLong() ^ flip);
            case JSON, TEXT_ARRAY -> throw new IllegalStateException("there is no key of type " + type);
        };
    }

    private static int octet(ByteBuffer in, int turned) {
        return (in.get() ^ turned) & 0xff;
    }

    private static long dateValue(long coded) {
        return DateTimeUtils.dateValueFromAbsoluteDay(coded ^ Long.MIN_VALUE);
    }

    private static double unordered(long coded) {
        return Double.longBitsToDouble(coded < 0 ? coded ^ Long.MIN_VALUE : ~coded);
    }

    private static String readText(ByteBuffer in, int turned) {
        var text = new StringBuilder();
        while (true) {
            int first = octet(in, turned);
            if (first == 0) {
                if (octet(in, turned) == 0) {
                    return text.toString();
                }
                text.append('\0');
            } else if (first < 0x80) {
                text.append((char) first);
            } else if (first < 0xe0) {
                text.append((char) ((first & 0x1f) << 6 | (octet(in, turned) & 0x3f)));
            } else {
                int second = octet(in, turned) & 0x3f;
                text.append((char) ((first & 0x0f) << 12 | second << 6 | (octet(in, turned) & 0x3f)));
            }
        }
    }

    private static byte[] readOctets(ByteBuffer in, int turned) {
        var out = new ByteSink();
        while (true) {
            int octet = octet(in, turned);
            if (octet == 0 && octet(in, turned) == 0) {
                return out.toBytes().toArray();
            }
            out.octet(octet);
        }
    }

    private static Value readNumeric(ByteBuffer in, ColumnType type, int turned) {
        int kind = octet(in, turned);
        return switch (kind) {
            case 0xff -> ValueDecfloat.NAN;
            case 0xfe -> ValueDecfloat.POSITIVE_INFINITY;
            case 2 -> ValueDecfloat.NEGATIVE_INFINITY;
            case 0x80 -> scaled(BigDecimal.ZERO, type);
            case 0x81 -> scaled(readDigits(in, turned), type);
            default -> scaled(readDigits(in, turned ^ 0xff).negate(), type);
        };
    }

    private static BigDecimal readDigits(ByteBuffer in, int turned) {
        int exponent = in.getInt() ^ (turned == 0 ? 0 : -1) ^ Integer.MIN_VALUE;
        var digits = new StringBuilder();
        for (int pair = octet(in, turned); pair != 0; pair = octet(in, turned)) {
            digits.append((char) ('0' + (pair - 1) / 10)).append((char) ('0' + (pair - 1) % 10));
        }
        return new BigDecimal(new BigInteger(digits.toString()), digits.length() - exponent);
    }

    private static Value scaled(BigDecimal number, ColumnType type) {
        return type.length() == 0
                ? ValueDecfloat.get(number)
                : ValueNumeric.get(number.setScale(type.scale(), RoundingMode.UNNECESSARY));
    }

    /**
     * The nearest value of a column to what it is compared with, in the direction that leaves nothing out. The caller
     * compares again what lies within.
     *
     * @return null if there is no such value, and all have to be looked at
     */
    static @Nullable Value nearest(Value value, ColumnType type, boolean isUp, CastDataProvider provider) {
        if (Values.isNull(value) || value.getValueType() == type.info().getValueType()) {
            return value;
        }
        try {
            return switch (type.type()) {
                case SMALLINT, INTEGER, BIGINT, OID -> {
                    // Within bounds before it is rounded: 1e600000000 has too many digits to write down.
                    BigDecimal near =
                            value.getBigDecimal().max(Value.MIN_LONG_DECIMAL).min(Value.MAX_LONG_DECIMAL);
                    boolean isFraction = near.precision() <= near.scale();
                    yield org.h2.value.ValueBigint.get(
                            isFraction
                                    ? isUp ? Math.max(near.signum(), 0) : Math.min(near.signum(), 0)
                                    : near.setScale(0, isUp ? RoundingMode.CEILING : RoundingMode.FLOOR)
                                            .longValue());
                }
                case REAL, DOUBLE -> {
                    double number = value.getDouble();
                    yield ValueDouble.get(isUp ? Math.nextUp((float) number) : Math.nextDown((float) number));
                }
                case NUMERIC -> ValueDecfloat.get(value.getBigDecimal());
                case TEXT, VARCHAR, CHAR, NAME, UNKNOWN ->
                    org.h2.value.DataType.isCharacterStringType(value.getValueType()) ? value : null;
                case BOOLEAN, BYTEA, DATE, TIME, TIMESTAMP, TIMESTAMPTZ, UUID, JSON, TEXT_ARRAY ->
                    value.convertTo(type.info(), provider);
            };
        } catch (DbException _) {
            return null;
        }
    }
}
