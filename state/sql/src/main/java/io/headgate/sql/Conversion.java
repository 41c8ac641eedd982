package io.headgate.sql;

import java.util.HexFormat;
import org.h2.value.Value;
import org.h2.value.ValueVarchar;

/**
 * Conversions that replace H2's implicit ones, which decode {@code bytea} as UTF-8 and turn text into a JSON string.
 * {@link Conversions} inserts them into a statement, and H2 calls them through {@link FunctionBridge}.
 */
enum Conversion {
    /** An explicit cast to text. Returns {@code bytea} in the hex format. */
    TO_TEXT,
    /** An explicit cast to {@code bytea}, or a literal or parameter of that type. Parses text. */
    TO_BYTEA,
    /** An operand of {@code ||} on text. Rejects {@code bytea}, JSON and arrays. */
    TEXT_OPERAND,
    /** An operand of {@code ||} on {@code bytea}. Rejects other types. */
    BYTEA_OPERAND,
    /** The result of mixing a literal or parameter with a column of unknown type. Rejects {@code bytea} and JSON. */
    ALTERNATIVE;

    /** H2's names for the methods of {@link FunctionBridge}. */
    static final String TEXT_FUNCTION = "headgate_convert_to_text";

    static final String BYTEA_FUNCTION = "headgate_convert_to_bytea";

    /** Returns H2's SQL for a call, up to the operand. */
    String opening() {
        return (this == TO_BYTEA || this == BYTEA_OPERAND ? BYTEA_FUNCTION : TEXT_FUNCTION) + " ( '" + this + "' ,";
    }

    /** Returns the value to use in place of one that is not null. */
    Value apply(Value value) {
        SqlType type = Values.type(value.getType());
        boolean isJsonOrBytea = type == SqlType.JSON || type == SqlType.BYTEA;
        return switch (this) {
            case TO_TEXT ->
                type == SqlType.BYTEA
                        ? ValueVarchar.get("\\x" + HexFormat.of().formatHex(value.getBytesNoCopy()))
                        : value;
            case TO_BYTEA -> Values.written(value, SqlType.BYTEA);
            case TEXT_OPERAND -> {
                if (isJsonOrBytea || type == SqlType.TEXT_ARRAY) {
                    throw concatenationRejected(type, /* position= */ 0);
                }
                yield value;
            }
            case BYTEA_OPERAND -> {
                if (type != SqlType.BYTEA) {
                    throw concatenationRejected(SqlType.BYTEA, /* position= */ 0);
                }
                yield value;
            }
            case ALTERNATIVE -> {
                if (isJsonOrBytea) {
                    throw new SqlRefused(
                            SqlState.NOT_SUPPORTED,
                            "cannot infer type " + type.postgresName() + " for an alternative of COALESCE or CASE",
                            0,
                            "Cast the literal or parameter, as in $1::" + type.postgresName() + ".");
                }
                yield value;
            }
        };
    }

    static SqlRefused concatenationRejected(SqlType type, int position) {
        return type == SqlType.JSON
                ? new SqlRefused(
                        SqlState.NOT_SUPPORTED,
                        "operator || is not supported for json and jsonb",
                        position,
                        "Merge the documents in the application. To concatenate them as text, cast them with ::text.")
                : new SqlRefused(
                        SqlState.NOT_SUPPORTED,
                        "operator || is not supported for " + type.postgresName()
                                + " and an operand of another or unknown type",
                        position,
                        "Cast all operands with ::" + type.postgresName() + ", or all with ::text.");
    }
}
