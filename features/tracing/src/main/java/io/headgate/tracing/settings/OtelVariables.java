package io.headgate.tracing.settings;

import io.headgate.configuration.yaml.YamlValue;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Parses the standard {@code OTEL_*} variables. As the specification requires, an empty one is unset, and an invalid
 * one is ignored with a warning. Used for one evaluation.
 */
final class OtelVariables {
    private static final String OF_EXPORTER = "OTEL_EXPORTER_OTLP_";

    /** The value of a timeout of 0, which stands for none. */
    private static final Duration LONGEST = Duration.ofDays(1);

    private final Map<String, String> environment;
    private final List<String> warnings = new ArrayList<>();

    OtelVariables(Map<String, String> environment) {
        this.environment = environment;
    }

    List<String> warnings() {
        return warnings;
    }

    void warn(String message) {
        warnings.add(message);
    }

    /** Warns of a value that is no secret. */
    void ignore(String name, String expected) {
        warn(name + " is ignored: " + YamlValue.shown(environment.getOrDefault(name, "")) + " (expected: " + expected
                + ")");
    }

    /** Returns the variable of an exporter's option: the one for traces if it is set, or else the general one. */
    String ofExporter(String option) {
        String specific = OF_EXPORTER + "TRACES_" + option;
        return text(specific) == null ? OF_EXPORTER + option : specific;
    }

    @Nullable
    String text(String name) {
        String value = environment.getOrDefault(name, "").strip();
        return value.isEmpty() ? null : value;
    }

    /** Returns one of the accepted words, in lower case, or null. */
    @Nullable
    String word(String name, String... accepted) {
        String value = text(name);
        String word = value == null ? null : value.toLowerCase(Locale.ROOT);
        if (word == null || List.of(accepted).contains(word)) {
            return word;
        }
        ignore(name, "one of " + String.join(", ", accepted));
        return null;
    }

    boolean flag(String name) {
        return "true".equals(word(name, "true", "false"));
    }

    /** Returns the items of a comma-separated list. */
    List<String> list(String name) {
        return Arrays.stream(environment.getOrDefault(name, "").split(",", -1))
                .map(String::strip)
                .filter(item -> !item.isEmpty())
                .toList();
    }

    int integer(String name, int otherwise, int min, int max) {
        String value = text(name);
        if (value == null) {
            return otherwise;
        }
        if (value.matches("[0-9]{1,10}") && Long.parseLong(value) >= min && Long.parseLong(value) <= max) {
            return Integer.parseInt(value);
        }
        ignore(name, "a whole number, " + min + ".." + max);
        return otherwise;
    }

    Duration timeout(String name, int defaultMillis) {
        int millis = integer(name, defaultMillis, 0, Integer.MAX_VALUE);
        return millis == 0 ? LONGEST : Duration.ofMillis(millis);
    }

    /** Returns the pairs of {@code a=1,b=2} with percent-encoding removed, or none if any is invalid. */
    Map<String, String> pairs(String name) {
        Map<String, String> pairs = new LinkedHashMap<>();
        for (String item : list(name)) {
            int equals = item.indexOf('=');
            String key = equals <= 0 ? null : decode(item.substring(0, equals));
            String value = decode(item.substring(equals + 1));
            if (key == null || value == null) {
                // The value may hold credentials.
                warn(name + " is ignored: invalid list (expected: NAME=VALUE,NAME=VALUE with percent-encoding)");
                return Map.of();
            }
            pairs.put(key, value);
        }
        return Collections.unmodifiableMap(pairs);
    }

    private static @Nullable String decode(String text) {
        try {
            // Unlike in a form, a plus sign stands for itself, as in Base64 tokens.
            return URLDecoder.decode(text.strip().replace("+", "%2B"), StandardCharsets.UTF_8);
        } catch (IllegalArgumentException _) {
            return null;
        }
    }
}
