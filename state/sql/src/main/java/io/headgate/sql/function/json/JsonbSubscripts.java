package io.headgate.sql.function.json;

import io.headgate.sql.error.SqlException;
import io.headgate.sql.error.SqlState;
import io.headgate.sql.value.json.JsonItem;
import io.headgate.sql.value.json.JsonLimits;
import io.headgate.sql.value.json.JsonText;
import io.headgate.sql.value.json.JsonbValue;
import io.headgate.sql.value.json.JsonbValue.JsonbArray;
import io.headgate.sql.value.json.JsonbValue.JsonbNull;
import io.headgate.sql.value.json.JsonbValue.JsonbObject;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Reads and assigns parts of {@code jsonb} values through subscripts, each an {@code Integer} or a {@code String}. */
public final class JsonbSubscripts {
    private JsonbSubscripts() {}

    /** Returns null if there is no such part. */
    public static @Nullable JsonbValue get(JsonbValue value, List<Object> subscripts) {
        return (JsonbValue) follow(value, subscripts);
    }

    /** Returns a copy with one part replaced. Missing containers are created, and arrays are padded with nulls. */
    public static JsonbValue assign(@Nullable JsonbValue target, List<Object> subscripts, @Nullable JsonbValue value) {
        JsonLimits.checkDepth(subscripts.size());
        JsonbValue root = target != null ? target : emptyContainer(subscripts.getFirst() instanceof Integer);
        return assignWithin(root, subscripts, 0, value == null ? JsonbNull.INSTANCE : value);
    }

    /** Returns the part at a path, or null if there is none or a step is null. */
    static @Nullable JsonItem follow(JsonItem root, List<? extends @Nullable Object> path) {
        if (path.isEmpty()) {
            return root;
        }
        if (path.getFirst() == null) {
            return null;
        }
        for (JsonItem child : children(root, path.getFirst().toString()).reversed()) {
            JsonItem found = follow(child, path.subList(1, path.size()));
            if (found != null) {
                return found;
            }
        }
        return null;
    }

    /** A step can select several values, because {@code json} keeps duplicate keys. */
    private static List<JsonItem> children(JsonItem item, String step) {
        if (item instanceof JsonText && item.kind() == JsonItem.Kind.OBJECT) {
            return item.members().stream()
                    .filter(member -> member.key().equals(step))
                    .<JsonItem>map(JsonItem.Member::value)
                    .toList();
        }
        Integer index = item.kind() == JsonItem.Kind.ARRAY ? parseIndex(step) : null;
        JsonItem child = index == null ? item.member(step) : item.element(index);
        return child == null ? List.of() : List.of(child);
    }

    /** Returns the array index that a step of a path must be. */
    static int requireIndex(String step, int level) {
        Integer index = parseIndex(step);
        if (index == null) {
            throw new SqlException(
                    SqlState.INVALID_TEXT_REPRESENTATION,
                    "path element at position " + (level + 1) + " is not an integer: \"" + step + "\"");
        }
        return index;
    }

    private static @Nullable Integer parseIndex(String step) {
        try {
            // Java also accepts other digits and white space than C does.
            boolean isPlain = step.chars().allMatch(c -> c < 0x80 && (c >= ' ' || c <= '\r'));
            return isPlain ? Integer.valueOf(step.stripLeading()) : null;
        } catch (NumberFormatException e) {
            return null;
        }
    }

    private static JsonbValue assignWithin(@Nullable JsonbValue old, List<Object> path, int level, JsonbValue value) {
        if (level == path.size()) {
            return value;
        }
        String step = path.get(level).toString();
        JsonbValue container = old != null ? old : emptyContainer(parseIndex(step) != null);
        if (container instanceof JsonbObject object) {
            return object.with(step, assignWithin(object.member(step), path, level + 1, value));
        }
        if (container.kind().isScalar()) {
            throw new SqlException(SqlState.INVALID_PARAMETER_VALUE, "cannot replace existing key")
                    .withDetail("The path leads through a scalar.");
        }
        var elements = new ArrayList<>(container.elements());
        int index = requireIndex(step, level);
        if (index < 0 && old == null) {
            index = 0;
        } else if (index < -elements.size()) {
            throw new SqlException(
                    SqlState.INVALID_PARAMETER_VALUE,
                    "path element at position " + (level + 1) + " is out of range: " + index);
        } else if (index < 0) {
            index += elements.size();
        }
        if (index < elements.size()) {
            elements.set(index, assignWithin(elements.get(index), path, level + 1, value));
        } else {
            JsonLimits.checkHeap(index * JsonbNull.INSTANCE.heapBytes());
            elements.addAll(Collections.nCopies(index - elements.size(), JsonbNull.INSTANCE));
            elements.add(assignWithin(null, path, level + 1, value));
        }
        return new JsonbArray(elements);
    }

    private static JsonbValue emptyContainer(boolean isArray) {
        return isArray ? new JsonbArray(List.of()) : new JsonbObject(List.of());
    }
}
