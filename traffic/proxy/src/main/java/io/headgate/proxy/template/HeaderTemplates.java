package io.headgate.proxy.template;

import io.headgate.proxy.filter.FilterContext;
import io.headgate.proxy.message.HeaderEdits;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Headers that are set and added with values from the request. Immutable. */
public final class HeaderTemplates {
    private final HeaderEdits removals;
    private final List<Map.Entry<String, Template>> lines;
    /** The edits for every request; null if a value has variables. */
    private final @Nullable HeaderEdits constant;

    /** Like {@link HeaderEdits}, applies the removals, {@code set} and {@code add} in that order. */
    public HeaderTemplates(
            List<Map.Entry<String, Template>> set,
            List<Map.Entry<String, Template>> add,
            List<String> remove,
            List<String> removePrefixes) {
        removals = HeaderEdits.dropping(set.stream().map(Map.Entry::getKey).toList(), remove)
                .withoutPrefixes(removePrefixes);
        lines = new ArrayList<>(set);
        lines.addAll(add);
        constant = lines.stream().allMatch(line -> line.getValue().constant() != null)
                ? removals.add(lines.stream()
                        .map(line -> new HeaderEdits.Field(
                                line.getKey(), line.getValue().text()))
                        .toList())
                : null;
    }

    /** Returns the edits for every request, or null if a value has variables. */
    public @Nullable HeaderEdits constant() {
        return constant;
    }

    List<Template> values() {
        return lines.stream().map(Map.Entry::getValue).toList();
    }

    /** Returns the edits for a request, or null if a value is unsafe. An empty expansion adds no line. */
    public @Nullable HeaderEdits expand(FilterContext request) {
        return constant != null ? constant : expand(Expansion.of(request));
    }

    /** Like {@link #expand(FilterContext)}, with values that other templates share. */
    @Nullable
    HeaderEdits expand(Expansion values) {
        if (constant != null) {
            return constant;
        }
        List<HeaderEdits.Field> headers = new ArrayList<>(lines.size());
        for (Map.Entry<String, Template> line : lines) {
            String literal = line.getValue().constant();
            String value = line.getValue().expand(values);
            if (value == null) {
                return null;
            }
            if (!value.isEmpty() || literal != null) {
                headers.add(new HeaderEdits.Field(line.getKey(), value));
            }
        }
        return removals.add(headers);
    }
}
