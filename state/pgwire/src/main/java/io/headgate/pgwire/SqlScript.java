package io.headgate.pgwire;

import io.headgate.sql.SqlSession;
import java.util.ArrayList;
import java.util.List;

/** A SQL text split into its statements, in order. Immutable. */
record SqlScript(List<Piece> pieces) {
    /**
     * One statement.
     *
     * @param offset characters of the text before it
     */
    record Piece(String sql, int offset) {}

    SqlScript {
        pieces = List.copyOf(pieces);
    }

    /** @throws io.headgate.sql.SqlRefused if a quoted part does not end */
    static SqlScript of(SqlSession session, String text) {
        List<Piece> pieces = new ArrayList<>();
        int from = 0;
        int characters = 0;
        for (String sql : session.split(text)) {
            int at = Math.max(from, text.indexOf(sql, from));
            characters += text.codePointCount(from, at);
            pieces.add(new Piece(sql, characters));
            from = at;
        }
        return new SqlScript(pieces);
    }
}
