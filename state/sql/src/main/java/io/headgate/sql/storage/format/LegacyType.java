package io.headgate.sql.storage.format;

import io.headgate.sql.catalog.ColumnDefinition;
import io.headgate.sql.catalog.LegacyJson;
import io.headgate.sql.type.DataType;
import io.headgate.sql.type.Types;
import io.headgate.sql.value.ValueCodec;
import org.jspecify.annotations.Nullable;

/** The column types of catalog format 1, which stores the names of these constants with a length and a scale. */
@SuppressWarnings("ImmutableEnumChecker") // DataType is immutable.
enum LegacyType {
    BOOLEAN(Types.BOOL),
    SMALLINT(Types.INT2),
    INTEGER(Types.INT4),
    BIGINT(Types.INT8),
    REAL(Types.FLOAT4),
    DOUBLE(Types.FLOAT8),
    NUMERIC(Types.NUMERIC),
    TEXT(Types.TEXT),
    VARCHAR(Types.VARCHAR),
    CHAR(Types.BPCHAR),
    BYTEA(Types.BYTEA),
    DATE(Types.DATE),
    TIME(Types.TIME),
    TIMESTAMP(Types.TIMESTAMP),
    TIMESTAMPTZ(Types.TIMESTAMPTZ),
    UUID(Types.UUID),
    JSON(LegacyJson.TYPE);

    /** PostgreSQL's modifiers of lengths count a header. */
    static final int HEADER = 4;

    private final DataType type;

    LegacyType(DataType type) {
        this.type = type;
    }

    static @Nullable LegacyType of(DataType type) {
        for (LegacyType each : values()) {
            if (each.type.isSame(type)) {
                return each;
            }
        }
        return null;
    }

    DataType type() {
        return type;
    }

    int modifier(int length, int scale) {
        if (length == 0) {
            return ValueCodec.NO_MODIFIER;
        }
        return HEADER + (this == NUMERIC ? length << 16 | scale : length);
    }

    /** Writes a column's type, and returns false if format 1 has none that behaves alike. */
    static boolean write(EncodingBuffer out, ColumnDefinition column) {
        LegacyType found = of(column.type());
        if (found == null) {
            return false;
        }
        boolean hasLength = found == NUMERIC || found == VARCHAR || found == CHAR;
        int bits = hasLength && column.modifier() != ValueCodec.NO_MODIFIER ? column.modifier() - HEADER : 0;
        int length = found == NUMERIC ? bits >> 16 : bits;
        int scale = found == NUMERIC ? bits & 0xffff : 0;
        CatalogFields.writeText(out, found.name());
        out.int32(length);
        out.int32(scale);
        if (!hasLength) {
            // Six digits are the precision that times have anyway.
            return column.modifier() == ValueCodec.NO_MODIFIER || column.modifier() == 6;
        }
        return scale <= length && (found != CHAR || length > 0);
    }
}
