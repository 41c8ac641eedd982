package io.headgate.sql.type;

import io.headgate.sql.error.SqlException;
import io.headgate.sql.error.SqlLimits;
import io.headgate.sql.error.SqlState;
import io.headgate.sql.type.ArrayValue.Dimension;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Splits the text format of an array, such as {@code [0:1]={a,"b c"}}, into an array of strings. Single use. */
final class ArrayLiteralParser {
    private final String text;
    private final List<@Nullable String> items = new ArrayList<>();

    /** The length of each level, from the first sub-array that ended there; 0 before that. */
    private final int[] lengths = new int[SqlLimits.MAX_ARRAY_DIMENSIONS];

    /** The level of the elements, counted from 1; 0 before the first one. */
    private int rank;

    private boolean hasUnevenDepth;
    private int position;

    ArrayLiteralParser(String text) {
        this.text = text;
    }

    ArrayValue parse() {
        List<Dimension> declared = bounds();
        expect('{');
        if (!accept('}')) {
            level(0);
        }
        skipSpace();
        if (position < text.length()) {
            throw malformed("There is text after the closing brace.");
        }
        if (hasUnevenDepth) {
            // PostgreSQL 15 accepts these and loses or invents elements. Later versions reject them.
            throw SqlException.unsupported("an array literal with elements at different depths");
        }
        var shape = new ArrayList<Dimension>();
        for (int i = 0; i < rank; i++) {
            shape.add(new Dimension(i < declared.size() ? declared.get(i).lowerBound() : 1, lengths[i]));
        }
        if (!declared.isEmpty() && !declared.equals(shape)) {
            throw malformed("The bounds do not match the elements.");
        }
        ArrayValue.checkedSize(shape);
        return ArrayValue.of(shape, items.toArray());
    }

    private List<Dimension> bounds() {
        var bounds = new ArrayList<Dimension>();
        while (accept('[')) {
            ArrayValue.checkRank(bounds.size() + 1);
            int lower = 1;
            int upper = bound();
            if (text.startsWith(":", position)) {
                position++;
                lower = upper;
                upper = bound();
            }
            if (!text.startsWith("]", position++)) {
                throw malformed("Expected \"]\".");
            }
            if (upper < lower) {
                throw new SqlException(SqlState.ARRAY_SUBSCRIPT_ERROR, "upper bound cannot be less than lower bound");
            }
            bounds.add(new Dimension(lower, upper - lower + 1));
        }
        if (!bounds.isEmpty()) {
            expect('=');
        }
        return bounds;
    }

    private int bound() {
        int start = position;
        while (position < text.length() && "+-0123456789".indexOf(text.charAt(position)) >= 0) {
            position++;
        }
        try {
            return Integer.parseInt(text, start, position, 10);
        } catch (NumberFormatException e) {
            // PostgreSQL 15 ignores what follows a misplaced sign, and lets the number overflow.
            throw start == position
                    ? malformed("Expected a bound.")
                    : SqlException.unsupported("an array bound that is not a valid integer");
        }
    }

    /** Reads what follows an opening brace: either elements or sub-arrays. */
    private void level(int level) {
        ArrayValue.checkRank(level + 1);
        skipSpace();
        boolean isNested = text.startsWith("{", position);
        if (!isNested) {
            hasUnevenDepth |= rank != 0 && rank != level + 1;
            rank = level + 1;
        }
        int length = 0;
        do {
            if (isNested) {
                expect('{');
                level(level + 1);
            } else {
                items.add(accept('"') ? quoted() : unquoted());
                ArrayValue.checkSize(items.size());
            }
            length++;
        } while (accept(','));
        expect('}');
        if (lengths[level] != 0 && lengths[level] != length) {
            throw malformed("The sub-arrays differ in length.");
        }
        lengths[level] = length;
    }

    private String quoted() {
        var item = new StringBuilder();
        for (char c = next(); c != '"'; c = next()) {
            item.append(c == '\\' ? next() : c);
        }
        return item.toString();
    }

    private @Nullable String unquoted() {
        var item = new StringBuilder();
        int significant = 0;
        boolean hasEscape = false;
        for (char c = next(); "{},\"".indexOf(c) < 0; c = next()) {
            hasEscape |= c == '\\';
            item.append(c == '\\' ? next() : c);
            if (!ContainerCodecs.isSpace(c)) {
                significant = item.length();
            }
        }
        position--;
        if (significant == 0) {
            throw malformed("Expected an element.");
        }
        String trimmed = item.substring(0, significant);
        return !hasEscape && trimmed.equalsIgnoreCase("NULL") ? null : trimmed;
    }

    private char next() {
        if (position == text.length()) {
            throw malformed("The text ends too early.");
        }
        return text.charAt(position++);
    }

    private void expect(char c) {
        if (!accept(c)) {
            throw malformed("Expected \"" + c + "\".");
        }
    }

    private boolean accept(char c) {
        skipSpace();
        boolean isThere = position < text.length() && text.charAt(position) == c;
        position += isThere ? 1 : 0;
        return isThere;
    }

    private void skipSpace() {
        while (position < text.length() && ContainerCodecs.isSpace(text.charAt(position))) {
            position++;
        }
    }

    private SqlException malformed(String detail) {
        return new SqlException(SqlState.INVALID_TEXT_REPRESENTATION, "malformed array literal: \"" + text + "\"")
                .withDetail(detail);
    }
}
