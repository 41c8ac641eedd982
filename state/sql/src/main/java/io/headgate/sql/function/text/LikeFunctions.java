package io.headgate.sql.function.text;

import static io.headgate.sql.type.Types.BPCHAR;
import static io.headgate.sql.type.Types.BYTEA;
import static io.headgate.sql.type.Types.NAME;
import static io.headgate.sql.type.Types.TEXT;

import io.headgate.sql.error.SqlException;
import io.headgate.sql.error.SqlState;
import io.headgate.sql.function.FunctionArguments;
import io.headgate.sql.function.FunctionTableBuilder;
import io.headgate.sql.type.DataType;
import io.headgate.sql.value.text.CodePoints;
import java.util.List;

/** The operators and functions behind {@code LIKE}, {@code ILIKE} and their {@code ESCAPE} clause. */
final class LikeFunctions {
    /** The escape character of a pattern that has none. */
    static final int NO_ESCAPE = -1;

    private LikeFunctions() {}

    static void register(FunctionTableBuilder table) {
        for (DataType type : List.of(TEXT, NAME, BPCHAR, BYTEA)) {
            StringKind kind = type == BYTEA ? StringKind.BYTES : StringKind.CHARACTERS;
            table.operator("~~", type, kind.type()).general(call -> like(call, kind));
            table.operator("!~~", type, kind.type()).general(call -> !like(call, kind));
            if (type != BPCHAR) {
                table.function("like", type, kind.type()).general(call -> like(call, kind));
                table.function("notlike", type, kind.type()).general(call -> !like(call, kind));
            }
            if (type != BYTEA) {
                table.operator("~~*", type, TEXT).collated().general(LikeFunctions::ilike);
                table.operator("!~~*", type, TEXT).collated().general(call -> !ilike(call));
            }
        }
        for (StringKind kind : StringKind.values()) {
            table.function("like_escape", kind.type(), kind.type())
                    .general(call ->
                            kind.value(withBackslashes(kind.read(call, 0), escapeCharacter(kind.read(call, 1)))));
        }
    }

    static int escapeCharacter(String escape) {
        if (CodePoints.length(escape) > 1) {
            throw new SqlException(SqlState.INVALID_ESCAPE_SEQUENCE, "invalid escape string")
                    .withHint("Use one character, or an empty string for none.");
        }
        return escape.isEmpty() ? NO_ESCAPE : escape.codePointAt(0);
    }

    private static boolean like(FunctionArguments call, StringKind kind) {
        return LikeMatcher.matches(kind.read(call, 0), kind.read(call, 1), call.context());
    }

    private static boolean ilike(FunctionArguments call) {
        return LikeMatcher.matches(TextEditFunctions.lower(call, 0), TextEditFunctions.lower(call, 1), call.context());
    }

    /** Rewrites a pattern so that its escape character is the backslash. */
    private static String withBackslashes(String pattern, int escape) {
        var result = new StringBuilder();
        boolean isEscaped = false;
        for (int i = 0; i < pattern.length(); i = pattern.offsetByCodePoints(i, 1)) {
            int character = pattern.codePointAt(i);
            if (isEscaped) {
                result.appendCodePoint(character);
                isEscaped = false;
            } else if (character == escape) {
                result.append('\\');
                isEscaped = true;
            } else {
                result.append(character == '\\' ? "\\" : "").appendCodePoint(character);
            }
        }
        return TextLimit.checked(result.toString());
    }
}
