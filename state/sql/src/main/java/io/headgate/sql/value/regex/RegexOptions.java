package io.headgate.sql.value.regex;

import java.util.Optional;

/**
 * The flags of a regular expression.
 *
 * @param isExpanded whether white space and comments in the pattern are ignored
 * @param stopsAtNewline whether a dot and a negated bracket expression exclude newline
 * @param anchorsAtNewline whether {@code ^} and {@code $} also match next to a newline
 */
public record RegexOptions(
        Flavor flavor, boolean ignoresCase, boolean isExpanded, boolean stopsAtNewline, boolean anchorsAtNewline) {
    public static final RegexOptions DEFAULT = new RegexOptions(Flavor.ADVANCED, false, false, false, false);
    public static final RegexOptions IGNORE_CASE = new RegexOptions(Flavor.ADVANCED, true, false, false, false);

    /** The syntaxes of a pattern. */
    public enum Flavor {
        ADVANCED,
        EXTENDED,
        BASIC,
        LITERAL
    }

    /** Applies one of PostgreSQL's option letters. Empty if the letter is none. */
    public Optional<RegexOptions> with(int letter) {
        return Optional.ofNullable(
                switch (letter) {
                    case 'b' -> withFlavor(Flavor.BASIC);
                    case 'e' -> withFlavor(Flavor.EXTENDED);
                    case 'q' -> withFlavor(Flavor.LITERAL);
                    case 'c', 'i' ->
                        new RegexOptions(flavor, letter == 'i', isExpanded, stopsAtNewline, anchorsAtNewline);
                    case 't', 'x' ->
                        new RegexOptions(flavor, ignoresCase, letter == 'x', stopsAtNewline, anchorsAtNewline);
                    case 'm', 'n', 'p', 's', 'w' ->
                        new RegexOptions(
                                flavor,
                                ignoresCase,
                                isExpanded,
                                letter != 's' && letter != 'w',
                                letter != 's' && letter != 'p');
                    default -> null;
                });
    }

    RegexOptions withFlavor(Flavor other) {
        return new RegexOptions(other, ignoresCase, isExpanded, stopsAtNewline, anchorsAtNewline);
    }
}
