package io.headgate.sql.value.number;

import io.headgate.sql.error.SqlException;
import io.headgate.sql.value.ObjectNames;
import io.headgate.sql.value.SessionSetting;
import io.headgate.sql.value.ValueCodec;
import io.headgate.sql.value.ValueContext;
import org.jspecify.annotations.Nullable;

/** The codecs of boolean, the numeric types and object identifiers. */
public final class NumberCodecs {
    /** If positive, floats are output with the shortest exact digits; otherwise it reduces a fixed precision. */
    public static final SessionSetting<Integer> EXTRA_FLOAT_DIGITS =
            new SessionSetting<>("extra_float_digits", 1, (text, _) -> parseExtraDigits(text), String::valueOf);

    public static final ValueCodec<Boolean> BOOL = new BoolCodec();
    public static final ValueCodec<Number> INT2 = new IntegerCodec(IntegerWidth.INT2, Short.BYTES);
    public static final ValueCodec<Number> INT4 = new IntegerCodec(IntegerWidth.INT4, Integer.BYTES);
    public static final ValueCodec<Number> INT8 = new IntegerCodec(IntegerWidth.INT8, Long.BYTES);
    public static final ValueCodec<Float> FLOAT4 = new Float4Codec();
    public static final ValueCodec<Double> FLOAT8 = new Float8Codec();
    public static final ValueCodec<NumericValue> NUMERIC = new NumericCodec();
    public static final ValueCodec<Long> OID = new OidCodec(null);
    public static final ValueCodec<Long> XID = new XidCodec();

    private NumberCodecs() {}

    /** Returns the codec of {@code regclass} or one of its relatives. */
    public static ValueCodec<Long> objectId(ObjectNames.Kind kind) {
        return new OidCodec(kind);
    }

    /** Compares in PostgreSQL's order, in which the two zeros are equal and NaN is the greatest value. */
    public static int compareFloats(double left, double right) {
        return left == right ? 0 : Double.compare(left, right);
    }

    private static int parseExtraDigits(String text) {
        String number = NumberText.trim(text);
        if (number.matches("[+-]?0[0-9xX].*")) {
            throw SqlException.unsupported("an octal or hexadecimal value of extra_float_digits");
        }
        if (number.matches("([+-]?\\d++\\.?\\d*+|\\.\\d++)([eE][+-]?\\d++)?")) {
            double digits = Math.rint(Double.parseDouble(number));
            if (digits >= -15 && digits <= 3) {
                return (int) digits;
            }
        }
        throw SessionSetting.invalidValue("extra_float_digits", text, "an integer from -15 to 3");
    }

    private static final class BoolCodec extends FixedWidthCodec<Boolean> {
        BoolCodec() {
            super(1);
        }

        @Override
        public Boolean parse(String text, ValueContext context) {
            return NumberText.parseBoolean(text);
        }

        @Override
        public String format(Boolean value, ValueContext context) {
            return value ? "t" : "f";
        }

        @Override
        public int compare(Boolean left, Boolean right) {
            return left.compareTo(right);
        }

        @Override
        Boolean fromBits(long bits) {
            return bits != 0;
        }

        @Override
        long toBits(Boolean value) {
            return value ? 1 : 0;
        }
    }

    /** Equal numbers of different integer types have the same hash code. */
    private static final class IntegerCodec extends FixedWidthCodec<Number> {
        private final IntegerWidth range;

        IntegerCodec(IntegerWidth range, int bytes) {
            super(bytes);
            this.range = range;
        }

        @Override
        public Number parse(String text, ValueContext context) {
            return range.box(NumberText.parseInteger(text, range, range.typeName()));
        }

        @Override
        public String format(Number value, ValueContext context) {
            return value.toString();
        }

        @Override
        public int compare(Number left, Number right) {
            return Long.compare(toBits(left), toBits(right));
        }

        @Override
        public int hash(Number value) {
            return Long.hashCode(toBits(value));
        }

        @Override
        Number fromBits(long bits) {
            return range.box(bits);
        }

        @Override
        long toBits(Number value) {
            // The type test leaves at most two classes for the virtual call, so that the JIT inlines it.
            return value instanceof Integer number ? number : value.longValue();
        }
    }

    private static final class Float4Codec extends FixedWidthCodec<Float> {
        Float4Codec() {
            super(Float.BYTES);
        }

        @Override
        public Float parse(String text, ValueContext context) {
            return FloatText.parseFloat4(text);
        }

        @Override
        public String format(Float value, ValueContext context) {
            return FloatText.formatFloat4(value, context.setting(EXTRA_FLOAT_DIGITS));
        }

        @Override
        public int compare(Float left, Float right) {
            return compareFloats(left, right);
        }

        @Override
        public int hash(Float value) {
            return value == 0 ? 0 : Double.hashCode(value);
        }

        @Override
        Float fromBits(long bits) {
            return Float.intBitsToFloat((int) bits);
        }

        @Override
        long toBits(Float value) {
            return Float.floatToIntBits(value);
        }
    }

    private static final class Float8Codec extends FixedWidthCodec<Double> {
        Float8Codec() {
            super(Double.BYTES);
        }

        @Override
        public Double parse(String text, ValueContext context) {
            return FloatText.parseFloat8(text);
        }

        @Override
        public String format(Double value, ValueContext context) {
            return FloatText.formatFloat8(value, context.setting(EXTRA_FLOAT_DIGITS));
        }

        @Override
        public int compare(Double left, Double right) {
            return compareFloats(left, right);
        }

        @Override
        public int hash(Double value) {
            return value == 0 ? 0 : Double.hashCode(value);
        }

        @Override
        Double fromBits(long bits) {
            return Double.longBitsToDouble(bits);
        }

        @Override
        long toBits(Double value) {
            return Double.doubleToLongBits(value);
        }
    }

    /** With a kind, the text format is the object's name, or {@code -} for the id 0. */
    private static class OidCodec extends FixedWidthCodec<Long> {
        private final ObjectNames.@Nullable Kind kind;

        OidCodec(ObjectNames.@Nullable Kind kind) {
            super(Integer.BYTES);
            this.kind = kind;
        }

        @Override
        public Long parse(String text, ValueContext context) {
            if (kind == null || (!text.isEmpty() && text.chars().allMatch(NumberText::isDigit))) {
                return NumberText.parseOid(text);
            }
            return text.equals("-") ? 0 : context.objectNames().oid(kind, text);
        }

        @Override
        public String format(Long value, ValueContext context) {
            if (kind == null) {
                return value.toString();
            }
            return value == 0 ? "-" : context.objectNames().name(kind, value).orElseGet(value::toString);
        }

        @Override
        public int compare(Long left, Long right) {
            return left.compareTo(right);
        }

        @Override
        Long fromBits(long bits) {
            return bits;
        }

        @Override
        long toBits(Long value) {
            return value;
        }
    }

    /** PostgreSQL 15 does not validate a transaction id, and reads one that starts with 0 as octal or hexadecimal. */
    private static final class XidCodec extends OidCodec {
        XidCodec() {
            super(null);
        }

        @Override
        public Long parse(String text, ValueContext context) {
            if (!text.matches("0|[1-9]\\d{0,17}")) {
                throw SqlException.unsupported("a transaction id that is not a decimal number");
            }
            return Integer.toUnsignedLong((int) Long.parseLong(text));
        }
    }
}
