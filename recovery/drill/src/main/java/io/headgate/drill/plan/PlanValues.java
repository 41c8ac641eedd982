package io.headgate.drill.plan;

import io.headgate.configuration.yaml.ConfigProblem.Kind;
import io.headgate.configuration.yaml.DurationBounds;
import io.headgate.configuration.yaml.TextRule;
import io.headgate.configuration.yaml.YamlNode.Scalar;
import io.headgate.configuration.yaml.YamlNode.ScalarKind;
import io.headgate.configuration.yaml.YamlValue;
import io.headgate.configuration.yaml.YamlValue.Named;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Parses the value types that several sections of a drill plan share, such as names, durations, commands and paths.
 * Stateless.
 */
final class PlanValues {
    static final DurationBounds TIME = new DurationBounds(Duration.ofSeconds(1), Duration.ofDays(3));

    private static final String PROGRAM = "a program and its arguments, such as [ssh, west, date]";

    private PlanValues() {}

    static @Nullable String name(YamlValue value) {
        return value.text(TextRule.NAME);
    }

    static @Nullable String any(YamlValue value) {
        return value.text(TextRule.ANY);
    }

    static @Nullable Duration time(YamlValue value) {
        return value.duration(TIME);
    }

    /** A program and its arguments; no shell reads them. */
    static @Nullable List<String> command(YamlValue value) {
        if (value.isScalar() || value.isEmptyList()) {
            return value.wrong(PROGRAM);
        }
        return value.list(PlanValues::scalar);
    }

    /** One name, or a list of them. */
    static List<YamlValue> some(YamlValue value) {
        return value.isScalar() ? List.of(value) : value.items();
    }

    /** As it stands there, be it text or a number. */
    static @Nullable String scalar(YamlValue value) {
        return value.node() instanceof Scalar(var _, var kind, var text, var _) && kind != ScalarKind.NULL
                ? text
                : value.wrong("text, a number, true or false");
    }

    /** Entries whose keys the author chooses; those that could not be read are left out. */
    static <T> SequencedMap<String, T> map(@Nullable YamlValue value, YamlValue.Reader<Named, T> reader) {
        SequencedMap<String, T> map = new LinkedHashMap<>();
        if (value != null) {
            for (Named entry : value.named()) {
                T read = reader.read(entry);
                if (read != null) {
                    map.put(entry.name(), read);
                }
            }
        }
        return map;
    }

    /** What another module makes of it; that says by an exception what is wrong. */
    static <T> @Nullable T made(YamlValue at, Supplier<T> maker) {
        try {
            return maker.get();
        } catch (IllegalArgumentException e) {
            return at.error(Kind.VALUE, String.valueOf(e.getMessage()));
        }
    }

    /** A file or folder, from the plan's folder. */
    static @Nullable Path path(YamlValue value, Path folder) {
        String text = value.text(TextRule.FILE);
        return text == null ? null : folder.resolve(text).normalize();
    }
}
