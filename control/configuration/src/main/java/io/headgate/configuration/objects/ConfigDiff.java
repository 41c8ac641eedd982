package io.headgate.configuration.objects;

import io.headgate.base.Json;
import io.headgate.telemetry.DisplayText;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The difference in one object between two configurations.
 *
 * @param fields what is different within it, in the order of the file; none if it is only there or gone
 */
public record ConfigDiff(String object, Kind kind, List<Field> fields) {
    /** What became of the object. */
    public enum Kind {
        ADDED,
        CHANGED,
        REMOVED
    }

    /**
     * A field that differs.
     *
     * @param path keys joined by dots, list positions in brackets
     * @param before as JSON; null if it was not there
     * @param after as JSON; null if it is not there any more
     */
    record Field(
            String path, @Nullable String before, @Nullable String after) {
        private String change() {
            if (before == null) {
                return "+ " + after;
            }
            return after == null ? "- " + before : before + " -> " + after;
        }
    }

    public ConfigDiff {
        fields = List.copyOf(fields);
    }

    /** Returns whether the object exists before and after, and differs only within this key. */
    public boolean changesOnly(String key) {
        return kind == Kind.CHANGED
                && fields.stream().allMatch(field -> field.path.equals(key) || field.path.startsWith(key + "."));
    }

    /** Compares two plain values of an object: maps, lists and scalars. */
    public static ConfigDiff changed(ConfigObjectId id, @Nullable Object before, @Nullable Object after) {
        List<Field> fields = new ArrayList<>();
        compare("", before, after, fields);
        return new ConfigDiff(id.toString(), Kind.CHANGED, fields);
    }

    private static void compare(String path, @Nullable Object before, @Nullable Object after, List<Field> fields) {
        if (Objects.equals(before, after)) {
            return;
        }
        if (before instanceof Map<?, ?> was && after instanceof Map<?, ?> is) {
            Set<Object> keys = new LinkedHashSet<>(was.keySet());
            keys.addAll(is.keySet());
            for (Object key : keys) {
                String below = path.isEmpty() ? key.toString() : path + "." + key;
                if (was.containsKey(key) && is.containsKey(key)) {
                    compare(below, was.get(key), is.get(key), fields);
                } else {
                    fields.add(new Field(
                            below,
                            was.containsKey(key) ? Json.line(was.get(key)) : null,
                            is.containsKey(key) ? Json.line(is.get(key)) : null));
                }
            }
        } else if (before instanceof List<?> was && after instanceof List<?> is) {
            compareLists(path, was, is, fields);
        } else {
            fields.add(new Field(path, Json.line(before), Json.line(after)));
        }
    }

    /** What both begin and end with is the same; between, items are compared in pairs as far as there are two. */
    private static void compareLists(String path, List<?> was, List<?> is, List<Field> fields) {
        int from = 0;
        int shorter = Math.min(was.size(), is.size());
        while (from < shorter && Objects.equals(was.get(from), is.get(from))) {
            from++;
        }
        int end = 0;
        while (end < shorter - from && Objects.equals(was.get(was.size() - 1 - end), is.get(is.size() - 1 - end))) {
            end++;
        }
        int wasLeft = was.size() - end;
        int isLeft = is.size() - end;
        for (int i = from; i < Math.max(wasLeft, isLeft); i++) {
            String item = path + "[" + i + "]";
            if (i < wasLeft && i < isLeft) {
                compare(item, was.get(i), is.get(i), fields);
            } else {
                fields.add(new Field(
                        item, i < wasLeft ? Json.line(was.get(i)) : null, i < isLeft ? Json.line(is.get(i)) : null));
            }
        }
    }

    /** For people: a line for the object, and one for each field. */
    public static String text(List<ConfigDiff> diffs) {
        var text = new StringBuilder();
        for (ConfigDiff diff : diffs) {
            text.append(
                            switch (diff.kind) {
                                case ADDED -> "+ ";
                                case CHANGED -> "~ ";
                                case REMOVED -> "- ";
                            })
                    .append(DisplayText.text(diff.object))
                    .append('\n');
            diff.fields.forEach(field -> text.append("    ")
                    .append(DisplayText.text(field.path + ": " + field.change()))
                    .append('\n'));
        }
        return text.toString();
    }
}
