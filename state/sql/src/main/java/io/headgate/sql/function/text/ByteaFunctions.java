package io.headgate.sql.function.text;

import static io.headgate.sql.type.Types.BYTEA;
import static io.headgate.sql.type.Types.INT4;
import static io.headgate.sql.type.Types.INT8;
import static io.headgate.sql.type.Types.TEXT;

import io.headgate.sql.error.SqlException;
import io.headgate.sql.error.SqlState;
import io.headgate.sql.function.FunctionArguments;
import io.headgate.sql.function.FunctionTableBuilder;
import io.headgate.sql.value.text.ByteaFormat;
import io.headgate.sql.value.text.LocaleCharacters;
import java.nio.ByteBuffer;
import java.util.BitSet;
import java.util.HexFormat;

/** The functions on bytes and bits of a bytea, and those that write bytes or integers as text. */
final class ByteaFunctions {
    private ByteaFunctions() {}

    static void register(FunctionTableBuilder table) {
        table.function("length", BYTEA).unary((byte[] bytes) -> bytes.length);
        table.function("octet_length", BYTEA).unary((byte[] bytes) -> bytes.length);
        table.function("bit_length", BYTEA).unary((byte[] bytes) -> bytes.length * Byte.SIZE);
        table.function("bit_count", BYTEA)
                .unary((byte[] bytes) -> (long) BitSet.valueOf(bytes).cardinality());
        table.operator("||", BYTEA, BYTEA).binary(ByteaFunctions::concat);
        table.function("get_byte", BYTEA, INT4)
                .binary((byte[] bytes, Integer index) -> bytes[checked(index, bytes.length)] & 0xFF);
        table.function("get_bit", BYTEA, INT8)
                .binary((byte[] bytes, Long index) -> (bytes[byteOfBit(index, bytes)] >> (index & 7)) & 1);
        table.function("set_byte", BYTEA, INT4, INT4).general(ByteaFunctions::setByte);
        table.function("set_bit", BYTEA, INT8, INT4).general(ByteaFunctions::setBit);
        table.function("encode", BYTEA, TEXT).binary(ByteaFunctions::encode);
        table.function("decode", TEXT, TEXT).binary(ByteaFunctions::decode);
        table.function("to_hex", INT4).unary((Integer value) -> Integer.toHexString(value));
        table.function("to_hex", INT8).unary((Long value) -> Long.toHexString(value));
    }

    private static byte[] concat(byte[] left, byte[] right) {
        TextLimit.check((long) left.length + right.length);
        return ByteBuffer.allocate(left.length + right.length)
                .put(left)
                .put(right)
                .array();
    }

    private static byte[] setByte(FunctionArguments call) {
        byte[] bytes = call.get(0, byte[].class).clone();
        bytes[checked(call.int4(1), bytes.length)] = (byte) call.int4(2);
        return bytes;
    }

    private static byte[] setBit(FunctionArguments call) {
        byte[] bytes = call.get(0, byte[].class).clone();
        int index = byteOfBit(call.int8(1), bytes);
        int mask = 1 << (call.int8(1) & 7);
        bytes[index] = (byte) (checkedBit(call.int4(2)) == 0 ? bytes[index] & ~mask : bytes[index] | mask);
        return bytes;
    }

    private static int byteOfBit(long bit, byte[] bytes) {
        return checked(bit, (long) bytes.length * Byte.SIZE) / Byte.SIZE;
    }

    static int checkedBit(int bit) {
        if (bit != 0 && bit != 1) {
            throw new SqlException(SqlState.INVALID_PARAMETER_VALUE, "new bit must be 0 or 1");
        }
        return bit;
    }

    static int checked(long index, long count) {
        if (index < 0 || index >= count) {
            throw new SqlException(
                    SqlState.ARRAY_SUBSCRIPT_ERROR, "index " + index + " out of valid range, 0.." + (count - 1));
        }
        return (int) index;
    }

    private static String encode(byte[] bytes, String format) {
        return TextLimit.checked(
                switch (LocaleCharacters.C.lower().apply(format)) {
                    case "hex" -> HexFormat.of().formatHex(bytes);
                    case "escape" -> ByteaFormat.escape(bytes, octet -> octet > 0 && octet < 128);
                    case "base64" -> Base64Lines.encode(bytes);
                    default -> throw unknownFormat(format);
                });
    }

    private static byte[] decode(String text, String format) {
        return switch (LocaleCharacters.C.lower().apply(format)) {
            case "hex" -> ByteaFormat.HEX.decode(text);
            case "escape" -> ByteaFormat.ESCAPE.decode(text);
            case "base64" -> Base64Lines.decode(text);
            default -> throw unknownFormat(format);
        };
    }

    private static SqlException unknownFormat(String format) {
        return new SqlException(SqlState.INVALID_PARAMETER_VALUE, "unrecognized encoding: \"" + format + "\"");
    }
}
