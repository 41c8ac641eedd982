package io.headgate.sql.value.regex;

import io.headgate.sql.value.text.CodePointSet;
import io.headgate.sql.value.text.LocaleCharacters;

/**
 * Builds the character sets of one pattern. A class of Unicode has hundreds of ranges, so they count towards the size
 * of the pattern. Confined to the parsing thread.
 */
final class PatternCharacters {
    /** The ranges that take as much heap as a state or an edge. */
    private static final int RANGES_PER_UNIT = 8;

    private final LocaleCharacters locale;
    private final boolean ignoresCase;
    private int size;

    PatternCharacters(LocaleCharacters locale, boolean ignoresCase) {
        this.locale = locale;
        this.ignoresCase = ignoresCase;
    }

    /** Returns the size of the sets so far, in the unit of {@link SqlRegex#size}. */
    int size() {
        return size;
    }

    boolean isSpace(int character) {
        return locale.space().contains(character);
    }

    CodePointSet named(String name) {
        boolean isAnyLetter = ignoresCase && (name.equals("lower") || name.equals("upper"));
        CodePointSet set = locale.characterClass(isAnyLetter ? "alpha" : name)
                .orElseThrow(() -> PatternScanner.invalid("invalid character class"));
        count(set.rangeCount());
        return set;
    }

    /** As in PostgreSQL, a title-case letter whose case is ignored matches only its other two forms. */
    CodePointSet single(int character) {
        int lower = ignoresCase ? locale.lower().apply(character) : character;
        int upper = ignoresCase ? locale.upper().apply(character) : character;
        return new CodePointSet.Builder().add(lower, lower).add(upper, upper).build();
    }

    void addRange(int first, int last, CodePointSet.Builder set) {
        set.add(first, last);
        if (ignoresCase) {
            count(locale.lower().addImages(first, last, set) + locale.upper().addImages(first, last, set));
        }
    }

    private void count(int ranges) {
        size += ranges / RANGES_PER_UNIT;
        SqlRegex.checkSize(size);
    }
}
