package io.headgate.sql.function.text;

import io.headgate.sql.function.FunctionTableBuilder;
import io.headgate.sql.type.DataType;
import io.headgate.sql.type.Types;
import io.headgate.sql.value.text.CodePoints;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.UUID;
import java.util.function.Function;

/** PostgreSQL's hash functions on usual key types. Applications use them to sample, shard and key advisory locks. */
final class TypeHashFunctions {
    private TypeHashFunctions() {}

    static void register(FunctionTableBuilder table) {
        define(table, "hashtext", Types.TEXT, TypeHashFunctions::utf8);
        define(table, "hashname", Types.NAME, TypeHashFunctions::utf8);
        define(table, "hashbpchar", Types.BPCHAR, (String text) -> utf8(CodePoints.withoutPadding(text)));
        define(table, "hashint2", Types.INT2, TypeHashFunctions::folded);
        define(table, "hashint4", Types.INT4, TypeHashFunctions::folded);
        define(table, "hashint8", Types.INT8, TypeHashFunctions::folded);
        define(table, "hashoid", Types.OID, TypeHashFunctions::folded);
        define(table, "uuid_hash", Types.UUID, TypeHashFunctions::uuidBytes);
    }

    /** Implements a 32-bit function, and its 64-bit form with a seed. */
    private static <T> void define(FunctionTableBuilder table, String name, DataType type, Function<T, byte[]> bytes) {
        table.function(name, type).unary((T value) -> (int) Lookup3Hash.of(bytes.apply(value), 0));
        table.function(name + (name.contains("_") ? "_extended" : "extended"), type, Types.INT8)
                .binary((T value, Long seed) -> Lookup3Hash.of(bytes.apply(value), seed));
    }

    private static byte[] utf8(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }

    /** Folds an integer to 32 bits, so that equal values of all widths have the same hash. */
    private static byte[] folded(Number number) {
        long value = number.longValue();
        int high = (int) (value >> Integer.SIZE);
        return ByteBuffer.allocate(Integer.BYTES)
                .order(ByteOrder.LITTLE_ENDIAN)
                .putInt((int) value ^ (value < 0 ? ~high : high))
                .array();
    }

    private static byte[] uuidBytes(UUID uuid) {
        return ByteBuffer.allocate(2 * Long.BYTES)
                .putLong(uuid.getMostSignificantBits())
                .putLong(uuid.getLeastSignificantBits())
                .array();
    }
}
