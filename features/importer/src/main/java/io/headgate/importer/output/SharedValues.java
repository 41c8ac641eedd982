package io.headgate.importer.output;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Gives a long value that hosts or routes repeat a YAML anchor, and replaces its repetitions with aliases. Such values
 * come from the snippets that a source includes in many places. Confined to one document.
 */
final class SharedValues {
    /** A shorter value fits on the line of its key, where it is easier to read than an alias. */
    private static final int MIN_LENGTH = 100;

    private static final int MIN_ROUTES = 3;

    /** Keys whose values tell one route from another, and stay in view. */
    private static final Set<String> NEVER_SHARED = Set.of("match", "not", "all", "template", "redirect", "respond");

    /** The first occurrence of a value. */
    record Anchor(String name, Object value) {}

    record Alias(String name) {}

    private final Map<String, Integer> uses = new HashMap<>();
    private final Map<String, String> anchors = new HashMap<>();
    private final UniqueNames names = new UniqueNames();

    private SharedValues() {}

    /** Returns a copy of {@code hosts} with anchors and aliases. */
    static OutputMap in(OutputMap hosts) {
        var shared = new SharedValues();
        hosts.entries().values().forEach(shared::count);
        OutputMap copy = withComments(hosts);
        hosts.entries().forEach((name, host) -> copy.put(name, shared.replace(host)));
        return copy;
    }

    /** Returns the text by which equal values are found, or the empty string for a value that is not shared. */
    private static String text(String key, Object value) {
        if (NEVER_SHARED.contains(key)
                || value instanceof String
                || (!key.equals("routes") && YamlWriter.hasComments(value))) {
            return "";
        }
        String text = YamlWriter.flow(value);
        if (key.equals("routes") && value instanceof List<?> routes) {
            // Hosts share their routes only if those come from the same lines of the source.
            List<Object> sources = routes.stream()
                    .map(route -> route instanceof OutputMap map ? map.comments() : route)
                    .toList();
            return routes.size() < MIN_ROUTES ? "" : text + sources;
        }
        return text.length() < MIN_LENGTH ? "" : text;
    }

    private void count(Object value) {
        if (value instanceof List<?> items) {
            items.forEach(this::count);
        } else if (value instanceof OutputMap map) {
            map.entries().forEach((key, child) -> {
                String text = text(key, child);
                if (text.isEmpty() || uses.merge(text, 1, Integer::sum) == 1) {
                    count(child);
                }
            });
        }
    }

    private Object replace(Object value) {
        if (value instanceof List<?> items) {
            return items.stream().map(this::replace).toList();
        } else if (value instanceof OutputMap map) {
            OutputMap copy = withComments(map);
            map.entries().forEach((key, child) -> copy.put(key, replace(key, child)));
            return copy;
        }
        return value;
    }

    private Object replace(String key, Object value) {
        String text = text(key, value);
        String anchor = anchors.get(text);
        if (anchor != null) {
            return new Alias(anchor);
        } else if (uses.getOrDefault(text, 0) < 2) {
            return replace(value);
        }
        String name = names.claim(key.replace('.', '-'));
        anchors.put(text, name);
        return new Anchor(name, replace(value));
    }

    private static OutputMap withComments(OutputMap map) {
        var copy = new OutputMap();
        map.comments().forEach(copy::comment);
        return copy;
    }
}
