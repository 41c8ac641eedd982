package io.headgate.sql.value.regex;

import io.headgate.sql.error.SqlException;
import io.headgate.sql.value.text.CodePointSet;
import java.util.Optional;

/** Parses one bracket expression, such as {@code [^a-z[:digit:]]}. */
final class BracketParser {
    private final PatternScanner in;
    private final RegexOptions options;
    private final PatternCharacters characters;
    private final int groupCount;
    private final CodePointSet.Builder members = new CodePointSet.Builder();

    BracketParser(PatternScanner in, RegexOptions options, PatternCharacters characters, int groupCount) {
        this.in = in;
        this.options = options;
        this.characters = characters;
        this.groupCount = groupCount;
    }

    /** Parses what follows the opening bracket. */
    CodePointSet parse() {
        boolean isNegated = in.accept("^");
        item();
        while (!in.accept("]")) {
            if (seesRangeOperator()) {
                throw invalidRange();
            }
            item();
        }
        if (isNegated && options.stopsAtNewline()) {
            members.add('\n', '\n');
        }
        CodePointSet set = members.build();
        return isNegated ? set.complement() : set;
    }

    private void item() {
        Optional<CodePointSet> named = characterClass();
        if (named.isPresent()) {
            members.add(named.get());
            return;
        }
        boolean isNamed = in.sees("[.");
        int first = character();
        if (!isNamed && !seesRangeOperator()) {
            members.add(characters.single(first));
            return;
        }
        int last = first;
        if (seesRangeOperator()) {
            in.next();
            if (characterClass().isPresent()) {
                throw invalidRange();
            }
            last = character();
        }
        if (first > last) {
            throw invalidRange();
        }
        characters.addRange(first, last, members);
    }

    private boolean seesRangeOperator() {
        return in.sees("-") && !in.sees("-]");
    }

    private Optional<CodePointSet> characterClass() {
        if (in.accept("[:")) {
            return Optional.of(characters.named(name(":]")));
        }
        if (in.accept("[=")) {
            return Optional.of(characters.single(PosixNames.character(name("=]"))));
        }
        int start = in.index();
        Optional<CodePointSet> shorthand = acceptBackslash() ? in.classEscape(characters) : Optional.empty();
        if (shorthand.isEmpty()) {
            in.moveTo(start);
        }
        return shorthand;
    }

    private int character() {
        if (in.accept("[.")) {
            return PosixNames.character(name(".]"));
        }
        if (acceptBackslash()) {
            if (in.backReference(groupCount).isPresent()) {
                throw PatternScanner.invalidEscape();
            }
            return in.characterEscape();
        }
        requireMore();
        return in.next();
    }

    private boolean acceptBackslash() {
        return options.flavor() == RegexOptions.Flavor.ADVANCED && in.accept("\\");
    }

    private String name(String terminator) {
        String name = in.until(terminator);
        requireMore();
        return name;
    }

    private void requireMore() {
        if (in.peek() == PatternScanner.END) {
            throw PatternScanner.invalid("brackets [] not balanced");
        }
    }

    private static SqlException invalidRange() {
        return PatternScanner.invalid("invalid character range");
    }
}
