package io.headgate.sql.function.number;

import io.headgate.sql.error.SqlException;
import io.headgate.sql.error.SqlLimits;
import io.headgate.sql.error.SqlState;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A parsed template of {@code to_char} and {@code to_number}. Not changed after construction. */
final class NumberTemplate {
    /** The patterns of a template. Those that the locale defines are the same as their fixed forms in locale C. */
    enum Symbol {
        DIGIT("9"),
        ZERO("0"),
        POINT(".", "d"),
        SEPARATOR(",", "g"),
        CURRENCY("l"),
        MINUS("mi"),
        PLUS("pl"),
        BRACKETS("pr"),
        SIGN("sg"),
        /** Accepted and without effect, as in PostgreSQL. */
        IGNORED("sp", "c"),
        ANCHORED_SIGN("s"),
        BLANK("b"),
        FILL_MODE("fm"),
        ROMAN("rn"),
        ORDINAL("th"),
        SHIFT("v"),
        EXPONENT("eeee"),
        LITERAL;

        @SuppressWarnings("ImmutableEnumChecker") // List.of is immutable.
        private final List<String> spellings;

        Symbol(String... spellings) {
            this.spellings = List.of(spellings);
        }
    }

    /** A pattern as it was written, or one literal character. */
    record Item(Symbol symbol, String text) {
        boolean isLowerCase() {
            return Character.isLowerCase(text.charAt(0));
        }
    }

    /** The items of all patterns, in the order in which they are tried. */
    private static final List<Item> PATTERNS = Arrays.stream(Symbol.values())
            .flatMap(symbol -> symbol.spellings.stream()
                    .flatMap(text -> Stream.of(text, text.toUpperCase(Locale.ROOT)))
                    .map(text -> new Item(symbol, text)))
            .toList();

    private final List<Item> items = new ArrayList<>();
    private final Set<Symbol> used = EnumSet.noneOf(Symbol.class);
    private int integerDigits;
    private int fractionDigits;
    private int shiftDigits;
    private int firstZero = -1;
    private int digitsToLastZero;

    /** The integer digits before the anchored sign; -1 if it follows the decimal point. */
    private int digitsBeforeSign = -1;

    NumberTemplate(String template) {
        if (template.length() > SqlLimits.MAX_NUMBER_TEMPLATE_LENGTH) {
            throw new SqlException(
                    SqlState.PROGRAM_LIMIT_EXCEEDED,
                    "number format is longer than " + SqlLimits.MAX_NUMBER_TEMPLATE_LENGTH + " characters");
        }
        boolean isQuoted = false;
        int at = 0;
        while (at < template.length()) {
            Item pattern = isQuoted ? null : patternAt(template, at);
            if (pattern != null) {
                check(pattern);
                count(pattern.symbol());
                items.add(pattern);
                at += pattern.text().length();
            } else if (template.charAt(at) == '"') {
                isQuoted = !isQuoted;
                at++;
            } else {
                boolean isEscape = template.startsWith(isQuoted ? "\\" : "\\\"", at) && at + 1 < template.length();
                int start = isEscape ? at + 1 : at;
                at = template.offsetByCodePoints(start, 1);
                items.add(new Item(Symbol.LITERAL, template.substring(start, at)));
            }
        }
    }

    private static @Nullable Item patternAt(String template, int at) {
        for (Item pattern : PATTERNS) {
            if (template.startsWith(pattern.text(), at)) {
                return pattern;
            }
        }
        return null;
    }

    private void check(Item item) {
        Set<Symbol> conflicts = switch (item.symbol()) {
            case DIGIT, ZERO -> Set.of(Symbol.BRACKETS);
            case POINT -> Set.of(Symbol.POINT, Symbol.SHIFT);
            case SHIFT -> Set.of(Symbol.POINT);
            case MINUS, PLUS, SIGN -> Set.of(Symbol.ANCHORED_SIGN);
            case BRACKETS -> Set.of(Symbol.ANCHORED_SIGN, Symbol.MINUS, Symbol.PLUS);
            case ANCHORED_SIGN -> Set.of(Symbol.ANCHORED_SIGN, Symbol.MINUS, Symbol.PLUS, Symbol.BRACKETS);
            case EXPONENT ->
                Set.of(
                        Symbol.BLANK,
                        Symbol.FILL_MODE,
                        Symbol.ANCHORED_SIGN,
                        Symbol.BRACKETS,
                        Symbol.MINUS,
                        Symbol.PLUS,
                        Symbol.ROMAN,
                        Symbol.SHIFT);
            case SEPARATOR, CURRENCY, IGNORED, BLANK, FILL_MODE, ROMAN, ORDINAL, LITERAL -> Set.of();
        };
        if (has(Symbol.EXPONENT) || !Collections.disjoint(used, conflicts)) {
            throw new SqlException(
                    SqlState.SYNTAX_ERROR,
                    "\"" + item.text() + "\" conflicts with an earlier pattern in the number format");
        }
    }

    private void count(Symbol symbol) {
        if (symbol == Symbol.DIGIT && has(Symbol.SHIFT)) {
            shiftDigits++;
        } else if (symbol == Symbol.DIGIT || symbol == Symbol.ZERO) {
            countDigit(symbol);
        } else if (symbol == Symbol.ANCHORED_SIGN && !has(Symbol.POINT)) {
            digitsBeforeSign = integerDigits;
        } else if (symbol == Symbol.SIGN) {
            used.addAll(List.of(Symbol.MINUS, Symbol.PLUS));
        }
        if (symbol != Symbol.BLANK || integerDigits + fractionDigits == 0) {
            used.add(symbol);
        }
    }

    private void countDigit(Symbol symbol) {
        if (has(Symbol.POINT)) {
            fractionDigits++;
        } else {
            if (symbol == Symbol.ZERO && firstZero < 0) {
                firstZero = integerDigits;
            }
            integerDigits++;
        }
        if (symbol == Symbol.ZERO) {
            digitsToLastZero = integerDigits + fractionDigits;
        }
    }

    List<Item> items() {
        return items;
    }

    /** Returns whether a pattern occurs. {@code SG} counts as both {@code MI} and {@code PL}. */
    boolean has(Symbol symbol) {
        return used.contains(symbol);
    }

    int integerDigits() {
        return integerDigits;
    }

    int fractionDigits() {
        return fractionDigits;
    }

    /** Returns the digits after {@code V}, which is the power of ten that the number is multiplied by. */
    int shiftDigits() {
        return shiftDigits;
    }

    /** Returns the index of the integer digit from which leading zeros are shown; -1 if they are not. */
    int firstZero() {
        return firstZero;
    }

    int digitsToLastZero() {
        return digitsToLastZero;
    }

    /** Returns the integer digits before {@code S}; -1 if there is none before the decimal point. */
    int digitsBeforeSign() {
        return digitsBeforeSign;
    }
}
