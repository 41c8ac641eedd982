package io.headgate.configuration.read;

import io.headgate.configuration.yaml.ConfigProblem.Kind;
import io.headgate.configuration.yaml.TextRule;
import io.headgate.configuration.yaml.YamlValue;
import io.headgate.http.TextRegex;
import java.nio.charset.StandardCharsets;
import java.util.regex.Pattern;
import java.util.regex.PatternSyntaxException;
import org.jspecify.annotations.Nullable;

/** Reads a regular expression in the syntax of {@link Pattern} from the configuration. */
final class RegexReader {

    /** The limit of the route table. */
    static final int MAX_BYTES = 4_096;

    private RegexReader() {}

    /** Reads an expression for text that may have any bytes. */
    static @Nullable TextRegex textRegex(YamlValue value) {
        String pattern = textPattern(value);
        return pattern == null ? null : new TextRegex(pattern);
    }

    /** Reads a pattern that {@link TextRegex} accepts. */
    static @Nullable String textPattern(YamlValue value) {
        String pattern = regex(value, TextRegex.MAX_BYTES);
        try {
            if (pattern != null && !pattern.chars().allMatch(c -> c < 0x80)) {
                Pattern.compile(TextRegex.overBytes(pattern));
            }
            return pattern;
        } catch (PatternSyntaxException _) {
            return value.wrong("a regular expression that is valid for the bytes of UTF-8");
        }
    }

    static @Nullable String regex(YamlValue value) {
        return regex(value, MAX_BYTES);
    }

    private static @Nullable String regex(YamlValue value, int maxBytes) {
        String pattern = value.text(TextRule.ANY);
        if (pattern == null) {
            return null;
        }
        int bytes = pattern.getBytes(StandardCharsets.UTF_8).length;
        if (bytes > maxBytes || bytes == 0) {
            return value.wrong("a regular expression of 1.." + maxBytes + " bytes, not " + bytes);
        }
        try {
            Pattern.compile(pattern);
            return pattern;
        } catch (PatternSyntaxException e) {
            int index = Math.clamp(e.getIndex(), 0, pattern.length());
            return value.errorAtCharacter(
                    pattern.codePointCount(0, index),
                    Kind.VALUE,
                    value.shown() + ": " + e.getDescription() + " at character " + (index + 1)
                            + " (expected: a regular expression)");
        }
    }
}
