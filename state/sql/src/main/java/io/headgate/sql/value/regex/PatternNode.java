package io.headgate.sql.value.regex;

import io.headgate.sql.value.text.CodePointSet;
import java.util.List;

/** The syntax tree of a regular expression. */
sealed interface PatternNode {
    /** The maximum of a repetition that has none. */
    int UNBOUNDED = Integer.MAX_VALUE;

    PatternNode EMPTY = new Sequence(List.of());

    /** The length of match that a piece of a pattern prefers. */
    enum Greediness {
        NONE,
        LONGEST,
        SHORTEST
    }

    /** Any one character of a set. */
    record OneOf(CodePointSet characters) implements PatternNode {}

    record Sequence(List<PatternNode> items) implements PatternNode {}

    record Alternation(List<PatternNode> branches) implements PatternNode {}

    /** Capturing parentheses. */
    record Group(int number, PatternNode body) implements PatternNode {}

    record Repetition(PatternNode body, int min, int max, Greediness greediness) implements PatternNode {}

    /** A back reference with its own quantifier. Unlike a repetition, it never matches if the group has not matched. */
    record BackReference(Group group, int min, int max, Greediness greediness) implements PatternNode {}

    /** A condition on a position, which consumes nothing. */
    sealed interface Constraint extends PatternNode {}

    /** A lookahead or lookbehind constraint. They are numbered from 0, inner ones before outer ones. */
    record Lookaround(int number, PatternNode body, boolean isAhead, boolean isNegated) implements Constraint {}

    /** The constraints that depend only on the adjacent characters. */
    enum Anchor implements Constraint {
        TEXT_START,
        TEXT_END,
        LINE_START,
        LINE_END,
        WORD_START,
        WORD_END,
        WORD_BOUNDARY,
        NO_WORD_BOUNDARY;

        boolean holds(String text, int index, CodePointSet word) {
            return switch (this) {
                case TEXT_START -> index == 0;
                case TEXT_END -> index == text.length();
                case LINE_START -> index == 0 || text.charAt(index - 1) == '\n';
                case LINE_END -> index == text.length() || text.charAt(index) == '\n';
                case WORD_START -> !isBefore(word, text, index) && isAt(word, text, index);
                case WORD_END -> isBefore(word, text, index) && !isAt(word, text, index);
                case WORD_BOUNDARY -> isBefore(word, text, index) != isAt(word, text, index);
                case NO_WORD_BOUNDARY -> isBefore(word, text, index) == isAt(word, text, index);
            };
        }

        private static boolean isBefore(CodePointSet set, String text, int index) {
            return index > 0 && set.contains(text.codePointBefore(index));
        }

        private static boolean isAt(CodePointSet set, String text, int index) {
            return index < text.length() && set.contains(text.codePointAt(index));
        }
    }
}
