package io.headgate.configuration.yaml;

import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** The result of substituting the environment variables in the text of an {@link EnvironmentTag}. */
sealed interface EnvironmentExpansion {
    /** {@code $$}, {@code ${NAME}}, {@code ${NAME:-DEFAULT}}, or a dollar sign that is none of them. */
    Pattern REFERENCE = Pattern.compile("\\$(?:\\$|\\{([A-Za-z_][A-Za-z0-9_]*+)(?::-([^{}]*+))?})?");

    record Expanded(String text) implements EnvironmentExpansion {}

    /** The message contains no variable's value. */
    record Failed(String message) implements EnvironmentExpansion {}

    /** Substitutes each variable once. As in a shell, a default also replaces an empty value. */
    static EnvironmentExpansion of(String written, Function<String, @Nullable String> environment) {
        var text = new StringBuilder();
        boolean hasVariable = false;
        Matcher reference = REFERENCE.matcher(written);
        while (reference.find()) {
            String name = reference.group(1);
            String value = name == null ? "$" : environment.apply(name);
            String otherwise = reference.group(2);
            if (name == null && !reference.group().equals("$$")) {
                return malformed(written);
            }
            if (otherwise != null && (value == null || value.isEmpty())) {
                value = otherwise.replace("$$", "$");
            }
            if (value == null) {
                return new Failed("the environment variable " + name + " is not set. Set it, or give a default: ${"
                        + name + ":-VALUE}");
            }
            hasVariable |= name != null;
            reference.appendReplacement(text, Matcher.quoteReplacement(value));
        }
        return hasVariable ? new Expanded(reference.appendTail(text).toString()) : malformed(written);
    }

    private static Failed malformed(String written) {
        return new Failed(EnvironmentTag.NAME + " " + YamlValue.shown(written)
                + " (expected: text with ${NAME} or ${NAME:-DEFAULT}, and $$ for a dollar sign)");
    }
}
