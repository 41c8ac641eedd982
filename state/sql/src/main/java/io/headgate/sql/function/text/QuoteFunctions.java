package io.headgate.sql.function.text;

import static io.headgate.sql.type.Types.ANYELEMENT;
import static io.headgate.sql.type.Types.BOOL;
import static io.headgate.sql.type.Types.TEXT;

import io.headgate.sql.error.SqlException;
import io.headgate.sql.error.SqlState;
import io.headgate.sql.function.FunctionBody;
import io.headgate.sql.function.FunctionTableBuilder;
import io.headgate.sql.syntax.Identifiers;
import io.headgate.sql.type.ArrayValue;
import io.headgate.sql.type.DataType;
import io.headgate.sql.value.text.LocaleCharacters;
import java.util.ArrayList;
import java.util.List;

/** The functions that write and read SQL identifiers and literals. */
final class QuoteFunctions {
    private QuoteFunctions() {}

    static void register(FunctionTableBuilder table) {
        table.function("quote_ident", TEXT).unary((String name) -> TextLimit.checked(Identifiers.quote(name)));
        FunctionBody.General quote = call -> call.isNull(0)
                ? "NULL"
                : TextLimit.checked(
                        Identifiers.quoteLiteral(TextArgument.of(call, 0).cast()));
        for (DataType type : List.of(TEXT, ANYELEMENT)) {
            table.function("quote_literal", type).general(quote);
            table.function("quote_nullable", type).general(quote);
        }
        table.function("parse_ident", TEXT, BOOL).binary(QuoteFunctions::parseIdent);
    }

    /** Splits a qualified name without truncating its parts. Unless strict, ignores what follows the name. */
    private static ArrayValue parseIdent(String text, boolean isStrict) {
        var parts = new ArrayList<String>();
        int index = -1;
        do {
            int start = skipSpace(text, index + 1);
            boolean isQuoted = text.startsWith("\"", start);
            int end = isQuoted ? quotedEnd(text, start) : unquotedEnd(text, start);
            String part = isQuoted
                    ? text.substring(start + 1, end - 1).replace("\"\"", "\"")
                    : LocaleCharacters.C.lower().apply(text.substring(start, end));
            if (part.isEmpty()) {
                throw invalid(text);
            }
            ArrayValue.checkSize(parts.size() + 1);
            parts.add(part);
            index = skipSpace(text, end);
        } while (text.startsWith(".", index));
        if (isStrict && index < text.length()) {
            throw invalid(text);
        }
        return ArrayValue.of(parts);
    }

    private static int quotedEnd(String text, int start) {
        int end = start;
        do {
            end = text.indexOf('"', end + 1) + 1;
            if (end == 0) {
                throw invalid(text);
            }
        } while (text.startsWith("\"", end));
        return end;
    }

    private static int unquotedEnd(String text, int start) {
        int end = start;
        for (; end < text.length(); end++) {
            char next = text.charAt(end);
            boolean mayStart = next >= 128 || next == '_' || Character.isLetter(next);
            if (!mayStart && (end == start || (next != '$' && !Character.isDigit(next)))) {
                break;
            }
        }
        return end;
    }

    private static int skipSpace(String text, int from) {
        int index = from;
        while (index < text.length() && " \t\n\r\f".indexOf(text.charAt(index)) >= 0) {
            index++;
        }
        return index;
    }

    private static SqlException invalid(String text) {
        return new SqlException(SqlState.INVALID_PARAMETER_VALUE, "string is not a valid identifier: \"" + text + "\"");
    }
}
