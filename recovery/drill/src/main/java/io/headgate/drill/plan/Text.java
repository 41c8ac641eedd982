package io.headgate.drill.plan;

import io.headgate.configuration.yaml.DurationRange;
import io.headgate.configuration.yaml.Problem.Kind;
import io.headgate.configuration.yaml.TextRule;
import io.headgate.configuration.yaml.Value;
import io.headgate.configuration.yaml.Value.Named;
import io.headgate.configuration.yaml.YamlNode.Scalar;
import io.headgate.configuration.yaml.YamlNode.ScalarKind;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Readings that several parts of a plan share. Stateless. */
final class Text {
    static final DurationRange TIME = new DurationRange(Duration.ofSeconds(1), Duration.ofDays(3));

    private static final String PROGRAM = "a program and its arguments: [ssh, west, date]";

    private Text() {}

    static @Nullable String name(Value value) {
        return value.text(TextRule.NAME);
    }

    static @Nullable String any(Value value) {
        return value.text(TextRule.ANY);
    }

    static @Nullable Duration time(Value value) {
        return value.duration(TIME);
    }

    /** A program and its arguments; no shell reads them. */
    static @Nullable List<String> command(Value value) {
        if (value.isScalar() || value.isEmptyList()) {
            return value.wrong(PROGRAM);
        }
        return value.list(Text::scalar);
    }

    /** One name, or a list of them. */
    static List<Value> some(Value value) {
        return value.isScalar() ? List.of(value) : value.items();
    }

    /** As it stands there, be it text or a number. */
    static @Nullable String scalar(Value value) {
        return value.node() instanceof Scalar(var _, var kind, var text, var _) && kind != ScalarKind.NULL
                ? text
                : value.wrong("text, a number, true or false");
    }

    /** Entries whose keys the author chooses; those that could not be read are left out. */
    static <T> SequencedMap<String, T> map(@Nullable Value value, Value.Reader<Named, T> reader) {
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
    static <T> @Nullable T made(Value at, Supplier<T> maker) {
        try {
            return maker.get();
        } catch (IllegalArgumentException e) {
            return at.error(Kind.VALUE, String.valueOf(e.getMessage()));
        }
    }

    /** A file or folder, from the plan's folder. */
    static @Nullable Path path(Value value, Path folder) {
        String text = value.text(TextRule.FILE);
        return text == null ? null : folder.resolve(text).normalize();
    }
}
