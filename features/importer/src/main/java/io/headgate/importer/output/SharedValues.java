package io.headgate.importer.output;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Gives a value that a document repeats a YAML anchor, and replaces its repetitions with aliases. Such values come from
 * the defaults of a source, and from the snippets that it includes in many places. Confined to one document.
 */
final class SharedValues {
    /** A value of this length is shared if it occurs twice. */
    private static final int LONG = 100;

    /** A shorter value is easier to read than an alias. One between the two lengths has to occur {@link #OFTEN}. */
    private static final int SHORT = 50;

    private static final int OFTEN = 3;
    private static final int MIN_ROUTES = 3;
    private static final Set<String> SECTIONS = Set.of("listeners", "hosts", "pools");

    /** Keys whose values tell one route or pool from another, and stay in view. */
    private static final Set<String> NEVER_SHARED =
            Set.of("match", "all", "template", "redirect", "respond", "endpoints");

    /** Keys that do so too, but whose values can be too long to repeat. */
    private static final Set<String> SHARED_IF_LONG =
            Set.of("path", "not", "text", "query", "rewrite", "internal-redirect", "found", "fallback", "location");

    /** The first occurrence of a value. */
    record Anchor(String name, Object value) {}

    /** @param comments has no keys */
    record Alias(String name, OutputMap comments) {}

    /**
     * A value that may be shared. Routes are equal only if they come from the same lines of the source.
     *
     * @param text the value in flow style
     */
    private record Candidate(String text, List<?> sources, int minUses) {}

    private static final Candidate NONE = new Candidate("", List.of(), Integer.MAX_VALUE);

    private final Map<Candidate, Integer> uses = new HashMap<>();
    private final Map<Candidate, String> anchors = new HashMap<>();
    private final UniqueNames names = new UniqueNames();

    private SharedValues() {}

    /** Returns a copy of a document with anchors and aliases. */
    static OutputMap in(OutputMap document) {
        var shared = new SharedValues();
        var copy = new OutputMap().putAll(document);
        document.entries().forEach((section, value) -> {
            if (SECTIONS.contains(section) && value instanceof OutputMap named) {
                named.entries().values().forEach(entry -> shared.countWithin("", entry));
                OutputMap replaced = new OutputMap().commentsOf(named);
                named.entries().forEach((name, entry) -> replaced.put(name, shared.replaceWithin("", entry)));
                copy.put(section, replaced);
                shared.uses.clear();
            }
        });
        return copy;
    }

    /** Returns the key under which the items of a list are considered, which is empty if they are not shared. */
    private static String itemKey(String listKey) {
        return listKey.equals("routes") ? "route" : "";
    }

    private static Candidate candidate(String key, Object value) {
        if (key.isEmpty() || NEVER_SHARED.contains(key) || value instanceof String) {
            return NONE;
        }
        String text = YamlWriter.flow(value);
        if (key.equals("routes") && value instanceof List<?> routes) {
            List<?> sources = routes.stream().map(SharedValues::sources).toList();
            return routes.size() < MIN_ROUTES ? NONE : new Candidate(text, sources, 2);
        } else if (key.equals("route")) {
            return text.length() < LONG ? NONE : new Candidate(text, sources(value), 2);
        } else if (text.length() < (SHARED_IF_LONG.contains(key) ? LONG : SHORT) || YamlWriter.hasComments(value)) {
            return NONE;
        }
        return new Candidate(text, List.of(), text.length() < LONG && !key.equals("variables") ? OFTEN : 2);
    }

    private static List<?> sources(Object route) {
        return route instanceof OutputMap map ? List.of(map.sources(), map.comments()) : List.of();
    }

    private void count(String key, Object value) {
        Candidate candidate = candidate(key, value);
        if (candidate.equals(NONE) || uses.merge(candidate, 1, Integer::sum) == 1) {
            countWithin(key, value);
        }
    }

    private void countWithin(String key, Object value) {
        if (value instanceof List<?> items) {
            items.forEach(item -> count(itemKey(key), item));
        } else if (value instanceof OutputMap map) {
            map.entries().forEach(this::count);
        }
    }

    private Object replaceWithin(String key, Object value) {
        if (value instanceof List<?> items) {
            return items.stream().map(item -> replace(itemKey(key), item)).toList();
        } else if (value instanceof OutputMap map) {
            OutputMap copy = new OutputMap().commentsOf(map);
            map.entries().forEach((name, child) -> copy.put(name, replace(name, child)));
            return copy;
        }
        return value;
    }

    private Object replace(String key, Object value) {
        Candidate candidate = candidate(key, value);
        String anchor = anchors.get(candidate);
        if (anchor != null) {
            return new Alias(
                    anchor, value instanceof OutputMap map ? new OutputMap().commentsOf(map) : new OutputMap());
        } else if (uses.getOrDefault(candidate, 0) < candidate.minUses()) {
            return replaceWithin(key, value);
        }
        String name = names.claim(key.replace('.', '-'));
        anchors.put(candidate, name);
        return new Anchor(name, replaceWithin(key, value));
    }
}
