package io.headgate.proxy.template;

import io.headgate.proxy.filter.FilterContext;
import io.headgate.proxy.template.TemplatePart.Literal;
import io.headgate.proxy.template.TemplatePart.Reference;
import io.headgate.proxy.template.TemplatePart.Value;
import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The values of one request's variables and maps. Templates that share an instance extract the groups of the path once,
 * and look up each map once; therefore a chain of maps costs the sum of its lookups. Confined to one call of a filter
 * or listener.
 */
public final class Expansion {
    /** Bounds a template that repeats long values. Few servers accept a request head of this size. */
    static final int MAX_LENGTH = 64 << 10;

    /** The parts that maps may add to a template. Each map of a chain could multiply them, even if all are empty. */
    private static final int MAX_ADDED_PARTS = 1_024;

    private final Function<Reference, @Nullable String> values;
    /** Null until a map is needed. */
    private @Nullable IdentityHashMap<LookupMap, List<TemplatePart>> lookedUp;

    Expansion(Function<Reference, @Nullable String> values) {
        this.values = values;
    }

    public static Expansion of(FilterContext request) {
        return new Expansion(new VariableValues(request)::value);
    }

    /** Returns the text of a literal, a value, or a variable that is not a map; null if it has reached a limit. */
    @Nullable
    String value(TemplatePart part) {
        return part instanceof Reference reference ? values.apply(reference) : text(part);
    }

    /**
     * Replaces variables by their values, and maps by the parts of theirs. Returns null if a limit was reached.
     *
     * @param groups those of the pattern whose value {@code parts} are; null for those of the route
     */
    @Nullable
    List<TemplatePart> resolve(List<TemplatePart> parts, @Nullable MatchedGroups groups) {
        List<TemplatePart> resolved = new ArrayList<>(parts.size());
        int addedLength = 0;
        for (TemplatePart part : parts) {
            if (!(part instanceof Reference reference)) {
                resolved.add(part);
                continue;
            }
            List<TemplatePart> value = resolve(reference, groups);
            if (value == null) {
                return null;
            }
            for (TemplatePart each : value) {
                addedLength += text(each).length();
                resolved.add(each);
            }
            if (addedLength > MAX_LENGTH || resolved.size() > parts.size() + MAX_ADDED_PARTS) {
                return null;
            }
        }
        return resolved;
    }

    private @Nullable List<TemplatePart> resolve(Reference reference, @Nullable MatchedGroups groups) {
        Variable variable = reference.variable();
        LookupMap map = reference.map();
        if (map != null) {
            return lookUp(map);
        }
        if (groups != null && variable.isGroup()) {
            return groups.group(reference);
        }
        String text = values.apply(reference);
        return text == null ? null : List.of(new Value(text, variable.content(), variable));
    }

    private @Nullable List<TemplatePart> lookUp(LookupMap map) {
        IdentityHashMap<LookupMap, List<TemplatePart>> known = lookedUp == null ? new IdentityHashMap<>(4) : lookedUp;
        lookedUp = known;
        List<TemplatePart> value = known.get(map);
        if (value == null) {
            value = map.lookUp(this);
            if (value != null) {
                known.put(map, value);
            }
        }
        return value;
    }

    /** Returns the unescaped text of {@linkplain #resolve resolved} parts. */
    static String join(List<TemplatePart> resolved) {
        if (resolved.size() == 1) {
            return text(resolved.getFirst());
        }
        var out = new StringBuilder();
        resolved.forEach(part -> out.append(text(part)));
        return out.toString();
    }

    static String text(TemplatePart resolved) {
        return switch (resolved) {
            case Literal literal -> literal.text();
            case Value value -> value.text();
            case Reference reference -> throw new IllegalArgumentException(reference + " is not resolved");
        };
    }
}
