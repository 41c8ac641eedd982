package io.headgate.sql.pgcatalog;

import io.headgate.sql.type.ArrayValue;
import io.headgate.sql.type.DataType;
import io.headgate.sql.type.Types;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** A row of a catalog relation that is being filled. Unset columns are null, or zero if they cannot be null. */
final class CatalogRow {
    private final ComputedRelation relation;
    private final @Nullable Object[] values;

    CatalogRow(ComputedRelation relation, @Nullable Object[] values) {
        this.relation = relation;
        this.values = values;
    }

    /** Sets a column. Numbers, characters and lists are converted to the column's type. */
    CatalogRow set(String column, @Nullable Object value) {
        int position = relation.positionOf(column);
        values[position] = value == null
                ? null
                : convert(value, relation.columns().get(position).type());
        return this;
    }

    /** Sets a column of {@code information_schema} to {@code YES} or {@code NO}. */
    CatalogRow flag(String column, boolean value) {
        return set(column, value ? "YES" : "NO");
    }

    /** Sets the three columns of {@code information_schema} that name an object, such as {@code table_schema}. */
    CatalogRow name(String prefix, String schema, String name) {
        return set(prefix + "_catalog", PgCatalog.DATABASE)
                .set(prefix + "_schema", schema)
                .set(prefix + "_name", name);
    }

    /** Sets the columns that a row of a resource has. */
    CatalogRow setAll(Map<String, String> facts) {
        facts.forEach((column, text) -> set(column, text.isEmpty() ? null : text));
        return this;
    }

    /** Returns the value of a column that is not null and was not set. */
    static @Nullable Object zero(DataType type) {
        if (type.isArray()) {
            return ArrayValue.EMPTY;
        }
        return switch (type.category()) {
            case 'B' -> false;
            case 'S', 'Z' -> "";
            default -> type.category() == 'N' || type == Types.XID ? convert(0, type) : null;
        };
    }

    private static Object convert(Object value, DataType type) {
        if (value instanceof List<?> list) {
            boolean isVector = type == Types.INT2VECTOR || type == Types.OIDVECTOR;
            return ArrayValue.of(
                    List.of(new ArrayValue.Dimension(isVector ? 0 : 1, list.size())),
                    list.stream()
                            .map(element -> convert(element, type.element()))
                            .toArray());
        }
        if (type == Types.TIMESTAMPTZ) {
            return value;
        }
        if (type == Types.BOOL) {
            return value.equals(true) || value.equals("t");
        }
        if (type.category() != 'N' && type != Types.XID) {
            return value.toString();
        }
        Number number = value instanceof Number given ? given : Long.valueOf(value.toString());
        return switch (type.name()) {
            case "int2" -> number.shortValue();
            case "int4" -> number.intValue();
            case "float4" -> number.floatValue();
            default -> number.longValue();
        };
    }
}
