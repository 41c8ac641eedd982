package io.headgate.sql.storage.format;

import io.headgate.sql.error.SqlException;
import io.headgate.sql.type.DataType;
import io.headgate.sql.value.number.NumericValue;
import java.util.UUID;

/** The representations of the data types that a column can have. */
public enum StoredKind {
    BOOL,
    INT2,
    INT4,
    INT8,
    FLOAT4,
    FLOAT8,
    NUMERIC,
    TEXT,
    BPCHAR,
    BYTEA,
    DATE,
    TIME,
    TIMESTAMP,
    TIMETZ,
    INTERVAL,
    UUID,
    JSON,
    JSONB,
    ENUM,
    ARRAY;

    /** Returns the representation of a type, or fails with {@code 0A000} if it has none. */
    public static StoredKind of(DataType type) {
        if (type.isArray()) {
            StoredKind _ = of(type.element());
            return ARRAY;
        }
        if (type.isEnum()) {
            return ENUM;
        }
        return switch (type.isRow() ? "" : type.name()) {
            case "bool" -> BOOL;
            case "int2" -> INT2;
            case "int4" -> INT4;
            case "int8", "oid", "regclass", "regtype", "regnamespace", "regrole", "regproc", "regprocedure" -> INT8;
            case "float4" -> FLOAT4;
            case "float8" -> FLOAT8;
            case "numeric" -> NUMERIC;
            case "text", "varchar", "name", "char" -> TEXT;
            case "bpchar" -> BPCHAR;
            case "bytea" -> BYTEA;
            case "date" -> DATE;
            case "time" -> TIME;
            case "timestamp", "timestamptz" -> TIMESTAMP;
            case "timetz" -> TIMETZ;
            case "interval" -> INTERVAL;
            case "uuid" -> UUID;
            case "json" -> JSON;
            case "jsonb" -> JSONB;
            default -> throw SqlException.unsupported("a column of type " + type);
        };
    }

    public boolean isInteger() {
        return this == INT2 || this == INT4 || this == INT8;
    }

    /** Returns an integer as the Java class of this kind. */
    Object integer(long value) {
        return switch (this) {
            case INT2 -> (Object) (short) value;
            case INT4 -> (Object) (int) value;
            case NUMERIC -> NumericValue.of(value);
            default -> (Object) value;
        };
    }
}
