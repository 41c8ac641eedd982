package io.headgate.importer.match;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.headgate.importer.match.RequestCondition.AllOf;
import io.headgate.importer.match.RequestCondition.ClientIn;
import io.headgate.importer.match.RequestCondition.FieldIs;
import io.headgate.importer.match.RequestCondition.KeyIs;
import io.headgate.importer.match.RequestCondition.ListenerIn;
import io.headgate.importer.match.RequestCondition.MethodIn;
import io.headgate.importer.match.RequestCondition.PathIs;
import io.headgate.importer.match.RequestCondition.PathMatches;
import io.headgate.importer.match.RequestCondition.PathStartsWith;
import io.headgate.importer.match.RequestCondition.Unless;
import io.headgate.importer.output.OutputMap;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A route in a list of which the first match wins.
 *
 * @param conditions all must hold
 * @param capturing the path condition whose captures or {@code ${rest}} the body uses, if it uses any
 * @param body the action and the filters
 */
public record ConditionalRoute(
        List<RequestCondition> conditions, @Nullable RequestCondition capturing, OutputMap body) {

    public ConditionalRoute {
        conditions = List.copyOf(conditions);
    }

    /** Returns this route with further conditions. */
    public ConditionalRoute under(List<RequestCondition> outer) {
        List<RequestCondition> all = new ArrayList<>(outer);
        all.addAll(conditions);
        return new ConditionalRoute(all, capturing, body);
    }

    public ConditionalRoute withoutFirstCondition() {
        return new ConditionalRoute(conditions.subList(1, conditions.size()), capturing, body);
    }

    /** Returns those of the listeners on which the route applies. */
    public List<String> listeners(List<String> candidates) {
        List<String> listeners = new ArrayList<>(candidates);
        for (RequestCondition condition : conditions) {
            if (condition instanceof ListenerIn(var names)) {
                listeners.retainAll(names);
            }
        }
        return listeners;
    }

    /** Returns the conditions for {@code match}, without those that others imply. The capturing one comes first. */
    public List<RequestCondition> essentials() {
        var distinct = new LinkedHashSet<RequestCondition>();
        if (capturing != null) {
            distinct.add(capturing);
        }
        distinct.addAll(conditions);
        distinct.removeIf(ListenerIn.class::isInstance);
        List<RequestCondition> kept = new ArrayList<>(distinct);
        for (RequestCondition condition : distinct) {
            List<RequestCondition> others =
                    kept.stream().filter(other -> !other.equals(condition)).toList();
            if (!condition.equals(capturing) && condition.onPath(RequestCondition.knownPath(others)) == Truth.ALWAYS) {
                kept.remove(condition);
            }
        }
        return kept;
    }

    /** Returns the route's {@code match}, which is empty if every request matches. */
    public OutputMap match() {
        return match(essentials());
    }

    private static OutputMap match(List<RequestCondition> conditions) {
        var match = new OutputMap();
        for (RequestCondition condition : conditions) {
            if (!add(match, condition)) {
                match.add("all", match(List.of(condition)));
            }
        }
        return match;
    }

    /** Adds a condition, unless its key is taken. */
    private static boolean add(OutputMap match, RequestCondition condition) {
        return switch (condition) {
            case PathIs(var path) -> put(match, "path", OutputMap.of("exact", encoded(path)));
            case PathStartsWith(var prefix) -> put(match, "path", OutputMap.of("starts-with", encoded(prefix)));
            case PathMatches(var regex) ->
                put(match, "path", OutputMap.of("regex", regex.whole().regex()));
            case MethodIn(var methods) -> put(match, "method", methods);
            case ClientIn(var networks) -> put(match, "client", networks);
            case FieldIs(var section, var name, var value, var isRegex) ->
                put(match.map(section), name, isRegex ? OutputMap.of("regex", value) : value);
            case KeyIs(var key, var value) -> put(match, key, value instanceof OutputMap map ? map.copy() : value);
            case AllOf(var conditions) -> {
                match.add("all", match(conditions));
                yield true;
            }
            case Unless(var excluded) -> {
                match.add("not", match(excluded instanceof AllOf(var conditions) ? conditions : List.of(excluded)));
                yield true;
            }
            case ListenerIn _ -> throw new IllegalArgumentException("listeners are not part of match");
        };
    }

    private static boolean put(OutputMap map, String key, Object value) {
        boolean isFree = !map.has(key);
        if (isFree) {
            map.put(key, value);
        }
        return isFree;
    }

    /** Percent-encodes a decoded path. */
    public static String encoded(String path) {
        var out = new StringBuilder();
        for (byte b : path.getBytes(UTF_8)) {
            boolean isPlain = b > 0 && (Character.isLetterOrDigit(b) || "._~!$&'()*+,;=:@/-".indexOf(b) >= 0);
            out.append(isPlain ? String.valueOf((char) b) : String.format("%%%02X", b));
        }
        return out.toString();
    }
}
