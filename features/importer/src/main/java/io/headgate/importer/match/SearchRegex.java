package io.headgate.importer.match;

import io.headgate.importer.output.WholeRegex;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** A regular expression that searches a text, with what the importer can deduce from it. Immutable. */
public final class SearchRegex {
    private static final String LITERAL = "(?:[\\w/~@=,:%!-]|\\\\[./-])*+";

    /** An expression such as {@code ^/api/} or {@code ^/api(/.*)$}. */
    private static final Pattern PREFIX_ONLY =
            Pattern.compile("(\\^?)(" + LITERAL + ")(?:\\.\\*\\$?|\\((" + LITERAL + ")\\.\\*\\)\\$?)?");

    private static final Pattern LITERAL_START = Pattern.compile("\\^(" + LITERAL + ")([?*{]?)");

    /**
     * An expression that only tests for a prefix of the path.
     *
     * @param captured the end of the prefix that group 1 captures together with the rest; null without a group
     */
    public record Prefix(String text, @Nullable String captured) {}

    private final String source;
    private final boolean ignoresCase;
    private final WholeRegex whole;
    private final Pattern pattern;
    private final String literalStart;

    private SearchRegex(String source, boolean ignoresCase, WholeRegex whole) {
        this.source = source;
        this.ignoresCase = ignoresCase;
        this.whole = whole;
        pattern = Pattern.compile(whole.regex());
        literalStart = literalStart(source, ignoresCase);
    }

    /** Returns the expression, unless Headgate cannot match it. */
    public static Optional<SearchRegex> of(String source, boolean ignoreCase) {
        return WholeRegex.ofSearch(source, ignoreCase).map(whole -> new SearchRegex(source, ignoreCase, whole));
    }

    public String source() {
        return source;
    }

    public boolean ignoresCase() {
        return ignoresCase;
    }

    public WholeRegex whole() {
        return whole;
    }

    /** Returns the equivalent test for a prefix of the path, if there is one. */
    public Optional<Prefix> asPrefix() {
        Matcher form = PREFIX_ONLY.matcher(source);
        if (!form.matches()) {
            return Optional.empty();
        }
        String captured = form.group(3) == null ? null : form.group(3).replace("\\", "");
        String text = form.group(2).replace("\\", "") + Objects.requireNonNullElse(captured, "");
        boolean matchesEveryPath = text.isEmpty() || text.equals("/");
        return matchesEveryPath || (!form.group(1).isEmpty() && !ignoresCase && text.startsWith("/"))
                ? Optional.of(new Prefix(text, captured))
                : Optional.empty();
    }

    /** Returns text with which every match starts. */
    public String literalStart() {
        return literalStart;
    }

    /** Returns text with which every match of an expression starts, even if Headgate cannot match the expression. */
    public static String literalStart(String source, boolean ignoreCase) {
        Matcher start = LITERAL_START.matcher(source);
        if (ignoreCase || !start.lookingAt() || hasAlternatives(source)) {
            return "";
        }
        String text = start.group(1).replace("\\", "");
        return start.group(2).isEmpty() || text.isEmpty() ? text : text.substring(0, text.length() - 1);
    }

    private static boolean hasAlternatives(String source) {
        int depth = 0;
        for (char c : source.replaceAll("\\\\.", "").replaceAll("\\[[^]]*]", "").toCharArray()) {
            depth += c == '(' ? 1 : c == ')' ? -1 : 0;
            if (c == '|' && depth <= 0) {
                return true;
            }
        }
        return false;
    }

    /** Whether the expression matches every text that starts in the known way. */
    @SuppressWarnings("JdkObsolete") // hitEnd and requireEnd report whether more input could change the result.
    public Truth matches(KnownText text) {
        Matcher matcher = pattern.matcher(text.start());
        boolean matches = matcher.matches();
        if (text.isComplete()) {
            return Truth.of(matches);
        }
        if (!matches) {
            return matcher.hitEnd() ? Truth.DEPENDS : Truth.NEVER;
        }
        // The wildcard at the end takes whatever follows, unless the match relied on the end of the text.
        boolean isOpen = whole.regex().endsWith(".*") && !hasAlternatives(source) && !source.contains("(?!");
        return isOpen && !matcher.requireEnd() ? Truth.ALWAYS : Truth.DEPENDS;
    }

    /** Returns groups 1 and up for a text that matches. */
    public List<String> groups(String text) {
        Matcher matcher = pattern.matcher(text);
        if (!matcher.matches()) {
            throw new IllegalArgumentException("text: " + text + " (expected: a match of " + source + ")");
        }
        return IntStream.rangeClosed(1, matcher.groupCount())
                .mapToObj(group -> Objects.requireNonNullElse(matcher.group(group), ""))
                .toList();
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof SearchRegex regex && whole.equals(regex.whole);
    }

    @Override
    public int hashCode() {
        return whole.hashCode();
    }
}
