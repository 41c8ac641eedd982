package io.headgate.pgwire;

import io.headgate.sql.SqlType;
import java.util.Arrays;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Maps PostgreSQL's type OIDs to SQL types. */
final class PgTypeOids {
    private static final Map<Integer, SqlType> BY_NUMBER =
            Arrays.stream(SqlType.values()).collect(Collectors.toMap(SqlType::oid, Function.identity()));

    /** What else clients send, as the type that takes it: jsonb, regclass, and arrays. */
    private static final Map<Integer, SqlType> OTHERS = Map.ofEntries(
            Map.entry(3802, SqlType.JSON),
            Map.entry(2205, SqlType.OID),
            // Arrays of boolean, name, smallint, integer, bpchar, varchar, bigint, real, double, oid, numeric, uuid.
            Map.entry(1000, SqlType.TEXT_ARRAY),
            Map.entry(1003, SqlType.TEXT_ARRAY),
            Map.entry(1005, SqlType.TEXT_ARRAY),
            Map.entry(1007, SqlType.TEXT_ARRAY),
            Map.entry(1014, SqlType.TEXT_ARRAY),
            Map.entry(1015, SqlType.TEXT_ARRAY),
            Map.entry(1016, SqlType.TEXT_ARRAY),
            Map.entry(1021, SqlType.TEXT_ARRAY),
            Map.entry(1022, SqlType.TEXT_ARRAY),
            Map.entry(1028, SqlType.TEXT_ARRAY),
            Map.entry(1231, SqlType.TEXT_ARRAY),
            Map.entry(2951, SqlType.TEXT_ARRAY));

    private PgTypeOids() {}

    /** Null for one that the server has to find out, or does not have. */
    static @Nullable SqlType of(int number) {
        SqlType type = BY_NUMBER.getOrDefault(number, OTHERS.get(number));
        return type == SqlType.UNKNOWN ? null : type;
    }

    /** Bytes of a value; -1 if that depends on the value. */
    static int length(SqlType type) {
        return switch (type) {
            case BOOLEAN -> 1;
            case SMALLINT -> 2;
            case INTEGER, OID, REAL, DATE -> 4;
            case BIGINT, DOUBLE, TIME, TIMESTAMP, TIMESTAMPTZ -> 8;
            case UUID -> 16;
            case NAME -> 64;
            case NUMERIC, TEXT, VARCHAR, CHAR, BYTEA, JSON, TEXT_ARRAY, UNKNOWN -> -1;
        };
    }
}
