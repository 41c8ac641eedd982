package io.headgate.sql.value.number;

import io.headgate.sql.error.SqlException;
import io.headgate.sql.error.SqlState;
import io.headgate.sql.value.ValueCodec;
import io.headgate.sql.value.ValueContext;
import java.math.BigDecimal;
import java.math.RoundingMode;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.OptionalInt;

/**
 * The codec of {@code numeric}. The binary format has four 16-bit fields, which are the number of digits, the exponent
 * of the first digit, the sign and the display scale, and then the digits in base 10,000.
 */
final class NumericCodec implements ValueCodec<NumericValue> {
    private static final int MAX_PRECISION = 1_000;
    private static final int MODIFIER_OFFSET = 4;
    private static final int MODIFIER_SCALE_BITS = 11;

    private static final int HEADER_BYTES = 8;
    private static final int GROUP_DIGITS = 4;
    private static final int BASE = 10_000;
    private static final int POSITIVE = 0;
    private static final int NEGATIVE = 0x4000;
    private static final int NAN = 0xC000;
    private static final int POSITIVE_INFINITY = 0xD000;
    private static final int NEGATIVE_INFINITY = 0xF000;

    /** The display scale that PostgreSQL sends with an infinity. Receivers ignore it. */
    private static final int INFINITY_SCALE = 32;

    @Override
    public NumericValue parse(String text, ValueContext context) {
        return NumericValue.parse(text);
    }

    @Override
    public NumericValue parse(String text, int modifier, ValueContext context) {
        if (modifier == NO_MODIFIER) {
            return NumericValue.parse(text);
        }
        return applyModifier(NumberText.parseNumeric(text, MAX_PRECISION + 1), modifier, /* isExplicit= */ false);
    }

    @Override
    public String format(NumericValue value, ValueContext context) {
        return value.toString();
    }

    @Override
    public NumericValue receive(ByteBuffer in, ValueContext context) {
        int count = in.getChar();
        int weight = in.getShort();
        int sign = in.getChar();
        int scale = in.getChar();
        if (scale > NumericValue.MAX_SCALE) {
            throw invalid("scale");
        }
        var digits = new StringBuilder("0");
        for (int i = 0; i < count; i++) {
            int group = in.getChar();
            if (group >= BASE) {
                throw invalid("digit");
            }
            digits.append(Integer.toString(BASE + group), 1, 1 + GROUP_DIGITS);
        }
        return switch (sign) {
            case NAN -> NumericValue.NAN;
            case POSITIVE_INFINITY -> NumericValue.POSITIVE_INFINITY;
            case NEGATIVE_INFINITY -> NumericValue.NEGATIVE_INFINITY;
            case POSITIVE, NEGATIVE -> {
                String text = (sign == NEGATIVE ? "-" : "") + digits + "e" + (weight + 1 - count) * GROUP_DIGITS;
                yield NumericValue.of(
                        NumberText.parseNumeric(text, scale).decimal().setScale(scale));
            }
            default -> throw invalid("sign");
        };
    }

    private static SqlException invalid(String field) {
        return new SqlException(
                SqlState.INVALID_BINARY_REPRESENTATION, "invalid " + field + " in external \"numeric\" value");
    }

    @Override
    public byte[] send(NumericValue value, ValueContext context) {
        return switch (value.kind()) {
            case NAN -> encode(new short[0], 0, NAN, 0);
            case POSITIVE_INFINITY -> encode(new short[0], 0, POSITIVE_INFINITY, INFINITY_SCALE);
            case NEGATIVE_INFINITY -> encode(new short[0], 0, NEGATIVE_INFINITY, INFINITY_SCALE);
            case FINITE -> sendFinite(value.decimal());
        };
    }

    private static byte[] sendFinite(BigDecimal value) {
        if (value.signum() == 0) {
            return encode(new short[0], 0, POSITIVE, value.scale());
        }
        int fractionGroups = Math.ceilDiv(value.scale(), GROUP_DIGITS);
        String unpadded = value.abs()
                .setScale(fractionGroups * GROUP_DIGITS)
                .unscaledValue()
                .toString();
        String digits = "0".repeat(Math.floorMod(-unpadded.length(), GROUP_DIGITS)) + unpadded;
        int count = digits.length() / GROUP_DIGITS;
        int weight = count - fractionGroups - 1;
        while (group(digits, count - 1) == 0) {
            count--;
        }
        short[] groups = new short[count];
        for (int i = 0; i < count; i++) {
            groups[i] = group(digits, i);
        }
        return encode(groups, weight, value.signum() < 0 ? NEGATIVE : POSITIVE, value.scale());
    }

    private static short group(String digits, int index) {
        return (short) Integer.parseInt(digits, index * GROUP_DIGITS, (index + 1) * GROUP_DIGITS, 10);
    }

    private static byte[] encode(short[] groups, int weight, int sign, int scale) {
        ByteBuffer out = ByteBuffer.allocate(HEADER_BYTES + groups.length * Short.BYTES);
        out.asShortBuffer()
                .put((short) groups.length)
                .put((short) weight)
                .put((short) sign)
                .put((short) scale)
                .put(groups);
        return out.array();
    }

    @Override
    public int compare(NumericValue left, NumericValue right) {
        return left.compareTo(right);
    }

    @Override
    public long heapBytes(NumericValue value) {
        return 64L + (value.isFinite() ? value.decimal().precision() / 2 : 0);
    }

    @Override
    public OptionalInt encodeModifier(List<Integer> numbers) {
        if (numbers.size() > 2) {
            throw new SqlException(SqlState.INVALID_PARAMETER_VALUE, "invalid NUMERIC type modifier");
        }
        int precision = checkBetween("precision", numbers.getFirst(), 1);
        int scale = numbers.size() == 2 ? checkBetween("scale", numbers.getLast(), -MAX_PRECISION) : 0;
        return OptionalInt.of((precision << Short.SIZE | (scale & ((1 << MODIFIER_SCALE_BITS) - 1))) + MODIFIER_OFFSET);
    }

    private static int checkBetween(String name, int value, int min) {
        if (value < min || value > MAX_PRECISION) {
            throw new SqlException(
                    SqlState.INVALID_PARAMETER_VALUE,
                    "NUMERIC " + name + " " + value + " must be between " + min + " and " + MAX_PRECISION);
        }
        return value;
    }

    private static int precision(int modifier) {
        return (modifier - MODIFIER_OFFSET) >>> Short.SIZE;
    }

    private static int scale(int modifier) {
        int unusedBits = Integer.SIZE - MODIFIER_SCALE_BITS;
        return (modifier - MODIFIER_OFFSET) << unusedBits >> unusedBits;
    }

    @Override
    public String nameWithModifier(String sqlName, int modifier) {
        return sqlName + "(" + precision(modifier) + "," + scale(modifier) + ")";
    }

    @Override
    public NumericValue applyModifier(NumericValue value, int modifier, boolean isExplicit) {
        if (value.isNaN() || modifier < MODIFIER_OFFSET) {
            return value;
        }
        if (value.isFinite()) {
            BigDecimal rounded = value.decimal().setScale(scale(modifier), RoundingMode.HALF_UP);
            if (rounded.signum() == 0 || rounded.precision() <= precision(modifier)) {
                return NumericValue.of(rounded);
            }
        }
        throw new SqlException(SqlState.NUMERIC_VALUE_OUT_OF_RANGE, "numeric field overflow")
                .withDetail("The absolute value of a " + nameWithModifier("numeric", modifier)
                        + " must round to less than 10^" + (precision(modifier) - scale(modifier)) + ".");
    }
}
