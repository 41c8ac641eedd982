package io.headgate.sql.function.datetime;

import io.headgate.sql.error.SqlException;
import io.headgate.sql.error.SqlState;
import io.headgate.sql.function.FunctionArguments;
import io.headgate.sql.type.DataType;
import io.headgate.sql.type.Types;
import io.headgate.sql.value.datetime.DateTimeUnit;
import java.util.Locale;
import java.util.Set;

/** The name of a field or unit that a call gave for a value of a type, and the errors that report it. */
record FieldName(String word, DataType type) {
    /** The special values of date input, which PostgreSQL finds in the same table as {@code epoch}. */
    private static final Set<String> SPECIAL_VALUES =
            Set.of("now", "today", "tomorrow", "yesterday", "allballs", "infinity", "-infinity");

    /** Takes the name from the first argument, and the type from the second. */
    static FieldName of(FunctionArguments call) {
        return new FieldName(call.text(0), call.type(1));
    }

    /** Returns the unit of {@code date_trunc}. */
    DateTimeUnit unit() {
        return DateTimeUnit.unit(word).orElseThrow(this::unknown);
    }

    /** Returns the field of {@code extract}. */
    DateTimeUnit field() {
        return DateTimeUnit.field(word).orElseThrow(() -> {
            boolean hasDate = type == Types.DATE || type == Types.TIMESTAMP || type == Types.TIMESTAMPTZ;
            return hasDate && SPECIAL_VALUES.contains(word.toLowerCase(Locale.ROOT)) ? unsupported() : unknown();
        });
    }

    SqlException unsupported() {
        return new SqlException(SqlState.FEATURE_NOT_SUPPORTED, "unit \"" + word + "\" not supported for type " + type);
    }

    private SqlException unknown() {
        return new SqlException(
                SqlState.INVALID_PARAMETER_VALUE, "unit \"" + word + "\" not recognized for type " + type);
    }
}
