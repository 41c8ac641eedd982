package io.headgate.sql;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/** The {@link Conversion}s to insert into a statement, around ranges of its tokens. */
final class Conversions {
    private final List<Token> tokens;

    /** H2's SQL to insert before and after the token with an index. */
    private final Map<Integer, String> before = new HashMap<>();

    private final Map<Integer, String> after = new HashMap<>();

    Conversions(List<Token> tokens) {
        this.tokens = tokens;
    }

    /** Converts a range of tokens. Of two ranges that share a token, the inner one must be added first. */
    void add(Conversion conversion, int first, int last) {
        surround(conversion.opening(), first, last, ")");
    }

    /** Makes a literal or parameter fail if H2, which knows the type of a column, converts it to JSON or bytea. */
    void addCheck(int index, List<Token> column) {
        String name = column.stream()
                .map(token -> token.kind() == Token.Kind.QUOTED ? Planner.quoted(token.text()) : token.text())
                .collect(Collectors.joining(" "));
        Token token = tokens.get(index);
        String value = token.kind() == Token.Kind.PARAMETER
                ? "?" + token.text()
                : "'" + token.text().replace("'", "''") + "'";
        String mixed = Conversion.ALTERNATIVE.opening() + " coalesce ( " + name + " , " + value + " ) )";
        surround("case when " + mixed + " is not null then", index, index, "end");
    }

    private void surround(String opening, int first, int last, String closing) {
        before.merge(first, opening, (inner, outer) -> outer + " " + inner);
        after.merge(last, closing, (inner, outer) -> inner + " " + outer);
    }

    /** Returns the tokens with the conversions. */
    List<Token> tokens() {
        var result = new ArrayList<Token>();
        for (int i = 0; i < tokens.size(); i++) {
            Token token = tokens.get(i);
            if (before.containsKey(i)) {
                result.add(new Token(Token.Kind.RAW, before.get(i), token.from(), token.from()));
            }
            result.add(token);
            if (after.containsKey(i)) {
                result.add(new Token(Token.Kind.RAW, after.get(i), token.from(), token.from()));
            }
        }
        return result;
    }
}
