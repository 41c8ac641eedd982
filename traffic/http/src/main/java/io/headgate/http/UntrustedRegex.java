package io.headgate.http;

import io.headgate.http.RegexNode.Choice;
import io.headgate.http.RegexNode.One;
import io.headgate.http.RegexNode.Position;
import io.headgate.http.RegexNode.Repeat;
import io.headgate.http.RegexNode.Sequence;
import java.util.List;
import java.util.regex.Pattern;

/**
 * Decides whether a regular expression is safe to run although its author is not trusted. Stateless.
 *
 * <p>Such a pattern must run on {@link LinearRegex}. Its groups are still captured by {@link Pattern}, whose work
 * {@link BoundedRegex} limits by counting reads. So the pattern must also leave little to try between two reads: {@code
 * (|)(|)(|)} matches the empty text in eight ways, and each further group doubles them.
 */
public final class UntrustedRegex {
    /** The states of a pattern and all its look-arounds together. Each byte of input can cost their square. */
    private static final int MAX_STATES = 1_024;

    /** Leaves room for a few redundant forms such as {@code (.*)?}. */
    private static final int MAX_AMBIGUITY = 8;

    private static final Pattern LOOK_AROUND = Pattern.compile("\\(\\?<?[=!]");

    private UntrustedRegex() {}

    /** Returns whether matching has a bounded cost. {@code pattern} must be one that {@link Pattern} accepts. */
    public static boolean isBounded(String pattern) {
        // The syntax tree hides the bodies of look-arounds. As optional groups, they are measured with the rest.
        String flattened = LOOK_AROUND.matcher(pattern).replaceAll("(?:|");
        return RegexParser.parse(flattened)
                        .filter(tree -> ambiguity(tree) <= MAX_AMBIGUITY)
                        .flatMap(tree -> LinearRegex.of(tree, Math.min(pattern.length(), MAX_STATES)))
                        .isPresent()
                && LinearRegex.of(pattern).isPresent();
    }

    /** Returns the product of the numbers of ways in which the parts of {@code node} match the empty text. */
    private static double ambiguity(RegexNode node) {
        return switch (node) {
            case One _, Position _ -> 1;
            case Sequence(var parts) -> ambiguity(parts);
            case Choice(var parts) ->
                ambiguity(parts)
                        * Math.max(
                                1,
                                parts.stream()
                                        .filter(UntrustedRegex::matchesEmpty)
                                        .count());
            case Repeat(var part, var min, var _) ->
                matchesEmpty(part) ? Math.pow(2 * ambiguity(part), Math.max(1, min)) : ambiguity(part);
        };
    }

    private static double ambiguity(List<RegexNode> parts) {
        return parts.stream().mapToDouble(UntrustedRegex::ambiguity).reduce(1, (left, right) -> left * right);
    }

    private static boolean matchesEmpty(RegexNode node) {
        return switch (node) {
            case One _ -> false;
            case Position _ -> true;
            case Sequence(var parts) -> parts.stream().allMatch(UntrustedRegex::matchesEmpty);
            case Choice(var parts) -> parts.stream().anyMatch(UntrustedRegex::matchesEmpty);
            case Repeat(var part, var min, var _) -> min == 0 || matchesEmpty(part);
        };
    }
}
