package io.headgate.cli.cluster.seed;

import io.headgate.base.Json;
import io.headgate.configuration.yaml.YamlNode;
import java.nio.file.Path;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.stream.Collectors;

/** The entries of a node file, with values in YAML. A later entry replaces an earlier one. Confined to one thread. */
public final class NodeFileEntries {
    private static final String ENVIRONMENT = "!env ";

    /** The sections with one line for each key. */
    private final Map<String, Map<String, String>> sections = new LinkedHashMap<>();

    /** The other top-level keys. */
    private final Map<String, String> others = new LinkedHashMap<>();

    public void put(String section, String key, Object text) {
        section(section).put(key, Json.quoted(text.toString()));
    }

    void put(String section, String key, YamlNode value) {
        section(section).put(key, flow(value));
    }

    void putPaths(String section, String key, Collection<Path> paths) {
        if (!paths.isEmpty()) {
            section(section)
                    .put(
                            key,
                            paths.stream()
                                    .map(path -> "\n    - " + Json.quoted(path.toString()))
                                    .collect(Collectors.joining()));
        }
    }

    /** Adds a top-level key. */
    void put(String key, YamlNode value) {
        if (value instanceof YamlNode.Mapping mapping) {
            addSection(key);
            mapping.members().forEach((name, member) -> put(key, name, member.value()));
        } else {
            others.put(key, flow(value));
        }
    }

    /** Adds a section, which may stay empty. */
    public void addSection(String name) {
        var _ = section(name);
    }

    public void putAll(NodeFileEntries later) {
        later.sections.forEach((name, entries) -> section(name).putAll(entries));
        others.putAll(later.others);
    }

    private Map<String, String> section(String name) {
        return sections.computeIfAbsent(name, _ -> new LinkedHashMap<>());
    }

    public String text() {
        var text = new StringBuilder();
        sections.forEach((name, entries) -> {
            text.append(name).append(entries.isEmpty() ? ": {}\n" : ":\n");
            entries.forEach((key, value) ->
                    text.append("  " + key(key) + (value.startsWith("\n") ? ":" : ": ") + value + "\n"));
        });
        others.forEach((key, value) -> text.append(key + ": " + value + "\n"));
        return text.toString();
    }

    /** Returns whether a value that was read with {@link EnvironmentTag#KEEP} names an environment variable. */
    static boolean isEnvironment(YamlNode.Scalar scalar) {
        return scalar.text().startsWith(ENVIRONMENT) && scalar.contentColumns() < 0;
    }

    private static String key(String key) {
        return key.matches("[a-z][a-z0-9-]*") ? key : Json.quoted(key);
    }

    private static String flow(YamlNode node) {
        return switch (node) {
            case YamlNode.Scalar scalar
            when isEnvironment(scalar) ->
                ENVIRONMENT + Json.quoted(scalar.text().substring(ENVIRONMENT.length()));
            case YamlNode.Scalar scalar ->
                switch (scalar.kind()) {
                    case TEXT -> Json.quoted(scalar.text());
                    case NULL -> "null";
                    case BOOLEAN, INTEGER, DECIMAL -> scalar.text();
                };
            case YamlNode.Sequence sequence ->
                sequence.items().stream().map(NodeFileEntries::flow).collect(Collectors.joining(", ", "[", "]"));
            case YamlNode.Mapping mapping ->
                mapping.members().entrySet().stream()
                        .map(entry -> key(entry.getKey()) + ": "
                                + flow(entry.getValue().value()))
                        .collect(Collectors.joining(", ", "{ ", " }"));
        };
    }
}
