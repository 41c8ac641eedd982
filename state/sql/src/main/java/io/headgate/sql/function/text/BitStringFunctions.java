package io.headgate.sql.function.text;

import static io.headgate.sql.type.Types.BIT;
import static io.headgate.sql.type.Types.INT4;
import static io.headgate.sql.type.Types.INT8;
import static io.headgate.sql.type.Types.VARBIT;

import io.headgate.sql.error.SqlException;
import io.headgate.sql.error.SqlState;
import io.headgate.sql.function.FunctionArguments;
import io.headgate.sql.function.FunctionTableBuilder;
import io.headgate.sql.value.number.IntegerWidth;
import java.util.function.IntBinaryOperator;

/** The operators, functions and casts on bit strings, which are strings of zeros and ones. */
final class BitStringFunctions {
    private BitStringFunctions() {}

    static void register(FunctionTableBuilder table) {
        table.cast(INT4, BIT).binary(BitStringFunctions::ofInteger);
        table.cast(INT8, BIT).binary(BitStringFunctions::ofInteger);
        table.cast(BIT, INT4).unary((String bits) -> toInteger(bits, IntegerWidth.INT4, Integer.SIZE));
        table.cast(BIT, INT8).unary((String bits) -> toInteger(bits, IntegerWidth.INT8, Long.SIZE));
        table.operator("||", VARBIT, VARBIT).binary(TextLimit::concat);
        table.operator("&", BIT, BIT).binary((String left, String right) -> combine(left, right, (a, b) -> a & b));
        table.operator("|", BIT, BIT).binary((String left, String right) -> combine(left, right, (a, b) -> a | b));
        table.operator("#", BIT, BIT).binary((String left, String right) -> combine(left, right, (a, b) -> a ^ b));
        table.operator("~", BIT).unary((String bits) -> combine(bits, bits, (a, _) -> ~a));
        table.operator("<<", BIT, INT4).binary((String bits, Integer count) -> shiftLeft(bits, count));
        table.operator(">>", BIT, INT4).binary((String bits, Integer count) -> shiftLeft(bits, -(long) count));
        table.function("length", BIT).unary(String::length);
        table.function("bit_length", BIT).unary(String::length);
        table.function("octet_length", BIT).unary((String bits) -> Math.ceilDiv(bits.length(), Byte.SIZE));
        table.function("bit_count", BIT)
                .unary((String bits) -> bits.chars().filter(bit -> bit == '1').count());
        table.function("get_bit", BIT, INT4)
                .binary((String bits, Integer index) -> bits.charAt(ByteaFunctions.checked(index, bits.length())) & 1);
        table.function("set_bit", BIT, INT4, INT4).general(BitStringFunctions::setBit);
        SubstringFunctions.registerPositional(table, BIT, StringKind.CHARACTERS);
        // Unlike an empty text, an empty bit string does not contain itself.
        table.function("position", BIT, BIT)
                .binary((String bits, String part) -> bits.isEmpty() ? 0 : SubstringFunctions.position(bits, part));
    }

    /** Returns the rightmost bits of an integer, whose sign extends to any length. An invalid length means one bit. */
    private static String ofInteger(Number number, Integer modifier) {
        int length = modifier < 1 || modifier > Integer.MAX_VALUE - (Byte.SIZE - 1) ? 1 : modifier;
        TextLimit.check(length);
        var bits = new StringBuilder();
        for (int place = length - 1; place >= 0; place--) {
            bits.append((number.longValue() >> Math.min(place, Long.SIZE - 1)) & 1);
        }
        return bits.toString();
    }

    private static Number toInteger(String bits, IntegerWidth width, int maxLength) {
        if (bits.length() > maxLength) {
            throw width.overflow();
        }
        return width.box(Long.parseUnsignedLong("0" + bits, 2));
    }

    /** Applies a bitwise operator to the digits, whose lowest bit is their value. */
    private static String combine(String left, String right, IntBinaryOperator operator) {
        if (left.length() != right.length()) {
            throw new SqlException(SqlState.STRING_DATA_LENGTH_MISMATCH, "the bit strings differ in length");
        }
        var bits = new StringBuilder(left.length());
        for (int i = 0; i < left.length(); i++) {
            bits.append(operator.applyAsInt(left.charAt(i), right.charAt(i)) & 1);
        }
        return bits.toString();
    }

    private static String shiftLeft(String bits, long count) {
        int lost = (int) Math.min(Math.abs(count), bits.length());
        String zeros = "0".repeat(lost);
        return count < 0 ? zeros + bits.substring(0, bits.length() - lost) : bits.substring(lost) + zeros;
    }

    private static String setBit(FunctionArguments call) {
        String bits = call.text(0);
        int index = ByteaFunctions.checked(call.int4(1), bits.length());
        return bits.substring(0, index) + ByteaFunctions.checkedBit(call.int4(2)) + bits.substring(index + 1);
    }
}
