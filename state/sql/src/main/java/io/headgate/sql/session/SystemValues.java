package io.headgate.sql.session;

import io.headgate.sql.spi.SqlType;
import io.headgate.sql.type.ArrayValue;
import io.headgate.sql.type.DataType;
import io.headgate.sql.type.Types;
import io.headgate.sql.value.datetime.JavaTime;
import io.headgate.sql.value.number.NumericValue;
import java.math.BigDecimal;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.OffsetDateTime;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** Converts between the Java values of system tables and the engine's values. */
final class SystemValues {
    private SystemValues() {}

    static DataType dataType(SqlType type) {
        return type == SqlType.UNKNOWN ? Types.TEXT : Types.byOid(type.oid()).orElseThrow();
    }

    static Object toEngine(Object value, SqlType type) {
        return switch (type) {
            case BOOLEAN, BYTEA, UUID -> value;
            case TEXT, VARCHAR, CHAR, NAME, JSON, UNKNOWN -> value.toString();
            case SMALLINT -> ((Number) value).shortValue();
            case INTEGER -> ((Number) value).intValue();
            case BIGINT, OID -> ((Number) value).longValue();
            case REAL -> ((Number) value).floatValue();
            case DOUBLE -> ((Number) value).doubleValue();
            case NUMERIC -> NumericValue.of((BigDecimal) value);
            case DATE -> JavaTime.date((LocalDate) value);
            case TIME -> JavaTime.time((LocalTime) value);
            case TIMESTAMP -> JavaTime.timestamp((LocalDateTime) value);
            case TIMESTAMPTZ -> JavaTime.timestamp((OffsetDateTime) value);
            case TEXT_ARRAY -> ArrayValue.of((List<?>) value);
        };
    }

    /** Converts the bound of a search. Bounds are hints, so one without a Java value becomes null. */
    static @Nullable Object toBound(@Nullable Object value, SqlType type) {
        return switch (type) {
            case TIMESTAMPTZ ->
                value instanceof Long micros && micros != Long.MIN_VALUE && micros != Long.MAX_VALUE
                        ? JavaTime.toOffsetDateTime(micros)
                        : null;
            case BIGINT -> value instanceof Integer || value instanceof Long ? ((Number) value).longValue() : null;
            default -> type.javaType().isInstance(value) ? value : null;
        };
    }
}
