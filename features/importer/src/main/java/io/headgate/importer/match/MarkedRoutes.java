package io.headgate.importer.match;

import io.headgate.importer.match.RequestCondition.KeyIs;
import io.headgate.importer.match.RequestCondition.Unless;
import io.headgate.importer.output.OutputMap;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Joins the routes for the marks of internal redirects with those for unmarked requests. A mark often needs the same
 * routes as the end of the unmarked list. Then the routes before that end get {@code not: { mark: M }}, which saves a
 * copy: {@code A, B, C} and {@code M: B, M: C} become {@code not M: A, B, C}. Confined to one import.
 */
public final class MarkedRoutes {
    /** A copy of a route takes about as much room as this many negations. */
    private static final int NEGATIONS_PER_ROUTE = 6;

    /** The keys of a route that has no effect but its internal redirect. */
    private static final Set<String> FORWARDING = Set.of("internal-redirect", "error-pages", "access-log");

    private final List<ConditionalRoute> unmarked;
    private final List<RequestCondition> common;
    private final Map<String, List<ConditionalRoute>> separate = new LinkedHashMap<>();

    /** For each mark that uses the unmarked routes, the index of the first one. */
    private final Map<String, Integer> starts = new LinkedHashMap<>();

    /** The routes for marks that go directly before an unmarked route, by its index. */
    private final Map<Integer, List<ConditionalRoute>> variants = new HashMap<>();

    /** The starts of the marks without variants, by the target of an internal redirect that only sets the mark. */
    private final Map<Object, Integer> plainStarts = new HashMap<>();

    /** @param common the conditions with which every unmarked route starts, and which a mark implies */
    public MarkedRoutes(List<ConditionalRoute> unmarked, List<RequestCondition> common) {
        this.unmarked = List.copyOf(unmarked);
        this.common = List.copyOf(common);
    }

    public static RequestCondition condition(String mark) {
        return new KeyIs("mark", mark);
    }

    /** Adds routes that cover every request with a mark. The mark is the first condition of each. */
    public void add(String mark, List<ConditionalRoute> routes) {
        List<ConditionalRoute> marked = List.copyOf(routes);
        if (!shareEnd(mark, marked)) {
            separate.put(mark, marked);
        }
    }

    /** Returns the routes that go before all others of the host. Call it once, after the last {@link #add}. */
    public List<ConditionalRoute> separate() {
        separate.entrySet().removeIf(marked -> shareMiddle(marked.getKey(), marked.getValue()));
        return separate.values().stream().flatMap(List::stream).toList();
    }

    /** Returns the routes that take the place of the unmarked ones. Call it after {@link #separate}. */
    public List<ConditionalRoute> shared() {
        List<ConditionalRoute> routes = new ArrayList<>();
        for (int i = 0; i < unmarked.size(); i++) {
            int index = i;
            routes.addAll(variants.getOrDefault(i, List.of()));
            routes.add(unmarked.get(i)
                    .under(starts.entrySet().stream()
                            .filter(start -> index < start.getValue())
                            .<RequestCondition>map(start -> new Unless(condition(start.getKey())))
                            .toList()));
        }
        return routes;
    }

    /** Shares the last unmarked routes if they have the same conditions. Those with another body get a variant. */
    private boolean shareEnd(String mark, List<ConditionalRoute> marked) {
        int start = unmarked.size() - marked.size();
        if (start < 0) {
            return false;
        }
        List<Integer> differing = new ArrayList<>();
        for (int i = 0; i < marked.size(); i++) {
            ConditionalRoute route = withoutMark(marked.get(i));
            if (!route.conditions().equals(unmarked.get(start + i).conditions())) {
                return false;
            } else if (!route.equals(unmarked.get(start + i))) {
                differing.add(i);
            }
        }
        int saved = marked.size() - differing.size();
        if (saved == 0 || start > NEGATIONS_PER_ROUTE * saved) {
            return false;
        }
        starts.put(mark, start);
        differing.forEach(
                i -> variants.computeIfAbsent(start + i, _ -> new ArrayList<>()).add(marked.get(i)));
        if (differing.isEmpty()) {
            plainStarts.put(OutputMap.of("mark", mark), start);
        }
        return true;
    }

    /** Shares routes that end by passing on to another mark, if they are the unmarked ones before that mark's start. */
    private boolean shareMiddle(String mark, List<ConditionalRoute> marked) {
        OutputMap last = marked.getLast().body();
        Integer end = plainStarts.get(last.get("internal-redirect"));
        List<ConditionalRoute> steps = marked.subList(0, marked.size() - 1).stream()
                .map(this::withoutMark)
                .toList();
        if (end == null
                || end < steps.size()
                || !FORWARDING.containsAll(last.entries().keySet())
                || !unmarked.subList(end - steps.size(), end).equals(steps)) {
            return false;
        }
        starts.put(mark, end - steps.size());
        return true;
    }

    private ConditionalRoute withoutMark(ConditionalRoute route) {
        return route.withoutFirstCondition().under(common);
    }
}
