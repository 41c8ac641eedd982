package io.headgate.http;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * A configured regular expression for untrusted text in which each character is one byte. The pattern's own text is
 * compared as UTF-8, and a dot matches every byte. Work is limited as in {@link BoundedRegex}: a method that reaches
 * the limit returns null, which the caller must not treat as a mismatch. Thread-safe.
 */
public final class TextRegex {
    /** Without it, a dot would not match a decoded line break, or the byte 0x85 within a UTF-8 sequence. */
    private static final String DOT_MATCHES_ALL = "(?s)";

    /** The longest pattern, in UTF-8. */
    public static final int MAX_BYTES = 4_096 - DOT_MATCHES_ALL.length();

    private final String source;
    private final BoundedRegex whole;
    /** Compiled on first use, because most patterns of a long list never match. A race compiles equal patterns. */
    private volatile @Nullable Pattern capturing;

    /** @throws IllegalArgumentException if the pattern is invalid or longer than {@link #MAX_BYTES} */
    public TextRegex(String pattern) {
        source = overBytes(pattern);
        whole = new BoundedRegex(source);
    }

    /** Returns the pattern for a {@link ValueMatch.Regex} that matches the same texts as this class does. */
    public static String overBytes(String pattern) {
        return DOT_MATCHES_ALL + new String(pattern.getBytes(UTF_8), ISO_8859_1);
    }

    /** Returns the names of a pattern's groups, and their numbers up to 9. */
    public static Set<String> groupsOf(String pattern) {
        Pattern compiled = Pattern.compile(pattern);
        Set<String> groups = new TreeSet<>(compiled.namedGroups().keySet());
        for (int number = Math.min(9, compiled.matcher("").groupCount()); number > 0; number--) {
            groups.add(Integer.toString(number));
        }
        return groups;
    }

    /** Returns whether the whole text matches. */
    public @Nullable Boolean matches(String text) {
        try {
            return matches(text.getBytes(ISO_8859_1));
        } catch (BoundedRegex.GaveUp _) {
            return null;
        }
    }

    boolean matches(byte[] text) {
        return whole.matches(text, 0, text.length);
    }

    /** Returns the groups of a text that {@link #matches}. */
    public @Nullable MatchResult groups(String text) {
        Matcher matcher = matcher(text);
        try {
            return matcher.matches() ? matcher : null;
        } catch (BoundedRegex.GaveUp | StackOverflowError _) {
            return null;
        }
    }

    /** Returns the matches within a text, from left to right and without overlaps. */
    public @Nullable List<MatchResult> findAll(String text) {
        try {
            return matcher(text).results().toList();
        } catch (BoundedRegex.GaveUp | StackOverflowError _) {
            return null;
        }
    }

    private Matcher matcher(String text) {
        Pattern compiled = capturing;
        if (compiled == null) {
            compiled = BoundedRegex.compile(source);
            capturing = compiled;
        }
        return compiled.matcher(new BoundedRegex.CountedText(text.getBytes(ISO_8859_1), 0, text.length()));
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof TextRegex that && source.equals(that.source);
    }

    @Override
    public int hashCode() {
        return source.hashCode();
    }

    /** Returns the pattern {@link #overBytes over bytes}. */
    @Override
    public String toString() {
        return source;
    }
}
