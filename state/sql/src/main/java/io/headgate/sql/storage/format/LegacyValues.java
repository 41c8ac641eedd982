package io.headgate.sql.storage.format;

import io.headgate.sql.catalog.ColumnDefinition;
import io.headgate.sql.error.SqlException;
import io.headgate.sql.value.ValueCodec;
import io.headgate.sql.value.datetime.Dates;
import io.headgate.sql.value.datetime.Micros;
import io.headgate.sql.value.datetime.Timestamps;
import io.headgate.sql.value.json.JsonbValue;
import io.headgate.sql.value.number.NumericValue;
import io.headgate.sql.value.text.CodePoints;

/** Recognizes the values that the columns of format 1 can hold, but that older releases fail on or misread. */
public final class LegacyValues {
    private LegacyValues() {}

    /** Returns the error for a value that is not {@linkplain #isReadable readable}. */
    public static SqlException unsupported(ColumnDefinition column) {
        return LegacyCatalogWriter.unsupported("the value for column \"" + column.name() + "\"");
    }

    /** Returns whether a node of an older release can read a value and write it back. */
    public static boolean isReadable(ColumnDefinition column, Object value) {
        return switch (LegacyType.of(column.type())) {
            case DATE -> (int) value != Dates.INFINITY && (int) value != Dates.NEGATIVE_INFINITY;
            case TIME -> (long) value < Micros.DAY;
            case TIMESTAMP, TIMESTAMPTZ ->
                (long) value != Timestamps.INFINITY && (long) value != Timestamps.NEGATIVE_INFINITY;
            case NUMERIC -> ((NumericValue) value).isFinite();
            case VARCHAR -> fits((String) value, column.modifier());
            case CHAR -> fits(CodePoints.withoutPadding((String) value), column.modifier());
            case JSON -> isJsonb((String) value);
            case null, default -> true;
        };
    }

    /** Older releases count UTF-16 units. */
    private static boolean fits(String text, int modifier) {
        return modifier == ValueCodec.NO_MODIFIER || text.length() <= modifier - LegacyType.HEADER;
    }

    /** Older releases convert the strings and numbers in JSON when they read it, and fail where jsonb does. */
    private static boolean isJsonb(String json) {
        try {
            JsonbValue _ = JsonbValue.parse(json);
            return true;
        } catch (SqlException _) {
            return false;
        }
    }
}
