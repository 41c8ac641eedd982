package io.headgate.sql;

import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * PostgreSQL's words, said so that the library understands them. It goes by tokens, never by text, and knows no
 * grammar: what stands at the top of a statement it tells by counting parentheses.
 */
final class Dialect {
    private final Map<String, SqlFunction> functions;

    /** @param functions by name, beside those that the library has */
    Dialect(Map<String, SqlFunction> functions) {
        this.functions = Map.copyOf(functions);
    }

    Translated translate(OperandTypes.Typed typed) {
        return new Translation(RecursiveUnion.rewrite(typed.tokens()), functions, typed.types()).read();
    }

    /** What begins at an offset of the translation was at a position of the statement. */
    record Place(int offset, int position) {}

    /**
     * A statement in the library's words.
     *
     * @param target the table that it inserts into; empty for another statement
     * @param onConflict null if there is no such clause
     * @param isForUpdate whether it has {@code FOR UPDATE} or {@code FOR NO KEY UPDATE}
     * @param parameterTypes by parameter number, those that the translation has found
     */
    record Translated(
            String sql,
            List<Place> places,
            String target,
            OnConflict.@Nullable Clause onConflict,
            boolean isForUpdate,
            Map<Integer, SqlType> parameterTypes) {
        /** Where in the statement stood what is at an offset of the translation; counted from 1. */
        int position(int offset) {
            int position = 0;
            for (Place place : places) {
                if (place.offset() > offset) {
                    break;
                }
                position = place.position();
            }
            return position;
        }
    }
}
