package io.headgate.sql.bind.text;

import io.headgate.sql.syntax.SqlLexer;
import io.headgate.sql.syntax.SqlToken;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;

/** Collects replacements of names and literals in SQL text, and applies them. */
public final class TextEdits {
    private record Edit(int end, String replacement) {}

    private final String text;
    private final List<SqlToken> tokens;
    private final Map<Integer, Integer> tokenByPosition = new HashMap<>();

    /** By the offset of their start. */
    private final SortedMap<Integer, Edit> replacements = new TreeMap<>();

    private final SortedMap<Integer, String> insertions = new TreeMap<>();

    public TextEdits(String text) {
        this.text = text;
        tokens = SqlLexer.tokens(text);
        for (int i = 0; i < tokens.size(); i++) {
            tokenByPosition.put(tokens.get(i).position(), i);
        }
    }

    /** Replaces a token, with the tokens that dots join to it. */
    public void replace(int position, String replacement) {
        int end = lastToken(position).end();
        // A star or a quoted name needs no space around it, but its replacement may.
        String before = position > 1 && isPartOfWord(text.charAt(position - 2)) ? " " : "";
        String after = end < text.length() && isPartOfWord(text.charAt(end)) ? " " : "";
        replacements.put(position - 1, new Edit(end, before + replacement + after));
    }

    /** Returns whether the token at a position is a keyword or symbol. */
    public boolean is(int position, String symbol) {
        Integer index = tokenByPosition.get(position);
        return index != null && tokens.get(index).is(symbol);
    }

    /** Returns whether a string literal starts at a position. The parser derives some from keywords. */
    public boolean isString(int position) {
        Integer index = tokenByPosition.get(position);
        return index != null && tokens.get(index).kind() == SqlToken.Kind.STRING;
    }

    /** Returns whether a keyword precedes the token at a position. */
    public boolean follows(int position, String keyword) {
        int index = Objects.requireNonNull(tokenByPosition.get(position));
        return index > 0 && tokens.get(index - 1).is(keyword);
    }

    /** Returns whether a keyword follows the token at a position. */
    public boolean precedes(int position, String keyword) {
        int index = Objects.requireNonNull(tokenByPosition.get(position));
        return index + 1 < tokens.size() && tokens.get(index + 1).is(keyword);
    }

    /** Returns the last part of the name that starts at a position. */
    public String lastPart(int position) {
        return lastToken(position).text();
    }

    public void insert(int offset, String insertion) {
        insertions.put(offset, insertion);
    }

    public String apply() {
        var result = new StringBuilder();
        int offset = 0;
        while (offset <= text.length()) {
            result.append(insertions.getOrDefault(offset, ""));
            Edit edit = replacements.get(offset);
            if (edit != null) {
                result.append(edit.replacement());
                offset = edit.end();
            } else {
                result.append(text, offset, Math.min(offset + 1, text.length()));
                offset++;
            }
        }
        return result.toString();
    }

    private SqlToken lastToken(int position) {
        int last = Objects.requireNonNull(tokenByPosition.get(position));
        while (last + 2 < tokens.size() && tokens.get(last + 1).is(".")) {
            last += 2;
        }
        return tokens.get(last);
    }

    private static boolean isPartOfWord(char c) {
        return Character.isLetterOrDigit(c) || c == '_' || c == '"';
    }
}
