package io.headgate.importer.nginx;

import io.headgate.importer.match.ConditionalRoute;
import io.headgate.importer.match.MarkedRoutes;
import io.headgate.importer.match.RequestCondition;
import io.headgate.importer.match.RequestCondition.PathIs;
import io.headgate.importer.match.RequestCondition.PathMatches;
import io.headgate.importer.match.RequestCondition.PathStartsWith;
import io.headgate.importer.output.HostDefaults;
import io.headgate.importer.output.OutputMap;
import io.headgate.importer.output.UniqueNames;
import io.headgate.importer.output.ValueTemplate;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Collects the routes of one host, and writes them as concisely as their meaning allows. Confined to one import. */
final class HostRoutes {
    /** Headers with which an endpoint controls nginx, and which nginx does not pass on. */
    private static final List<String> CONTROL_HEADERS =
            List.of("x-accel-buffering", "x-accel-charset", "x-accel-expires", "x-accel-limit-rate");

    /** Fewer redirects are easier to read as routes of their own. */
    private static final int MIN_JOINED = 3;

    private record Match(Set<RequestCondition> conditions, List<String> listeners) {}

    private final List<String> listeners;
    private final Set<Match> matches = new HashSet<>();
    private final List<ConditionalRoute> routes = new ArrayList<>();
    private final Map<ConditionalRoute, String> named = new LinkedHashMap<>();
    private final UniqueNames names = new UniqueNames();
    private final List<String> hiddenHeaders = new ArrayList<>(CONTROL_HEADERS);
    private final UniqueNames marks = new UniqueNames();
    private final Map<Object, String> lists = new HashMap<>();

    /** The number of routes at the start that have a mark. */
    private int marked;

    HostRoutes(List<String> listeners) {
        this.listeners = listeners;
    }

    void add(List<ConditionalRoute> more) {
        routes.addAll(unseen(more));
    }

    /** The first match wins, so a route with the conditions of an earlier one is left out. */
    private List<ConditionalRoute> unseen(List<ConditionalRoute> more) {
        List<ConditionalRoute> unseen = new ArrayList<>();
        for (ConditionalRoute route : more) {
            if (matches.add(new Match(Set.copyOf(route.essentials()), route.listeners(listeners)))) {
                unseen.add(route);
            }
        }
        return unseen;
    }

    /** Returns a new name for {@code match.mark}. */
    String mark(String preferredName) {
        return marks.claim(preferredName);
    }

    /** Returns the mark for a list of routes, which are added unless there is an equal list. */
    String mark(String preferredName, RequestCondition onListeners, List<ConditionalRoute> list) {
        return lists.computeIfAbsent(List.of(onListeners, list), _ -> {
            String mark = mark(preferredName);
            List<RequestCondition> conditions = List.of(MarkedRoutes.condition(mark), onListeners);
            addMarked(list.stream().map(route -> route.under(conditions)).toList());
            return mark;
        });
    }

    /** Adds routes that match a mark. They go before the others, which would match the same requests. */
    void addMarked(List<ConditionalRoute> more) {
        List<ConditionalRoute> added = unseen(more);
        routes.addAll(marked, added);
        marked += added.size();
    }

    /** Adds a route that only an internal redirect reaches, unless there is an equal one, and returns its name. */
    String name(String preferredName, ConditionalRoute route) {
        return named.computeIfAbsent(route, _ -> names.claim(preferredName));
    }

    /** Passes on a header of the endpoints that nginx hides by default. */
    void pass(String header) {
        hiddenHeaders.remove(header);
    }

    void writeTo(OutputMap host) {
        if (!followPrecedence()) {
            host.put("route-order", "file");
        }
        if (routes.stream().anyMatch(route -> !route.essentials().isEmpty())) {
            // To nginx, /public;x/y is not below /public/, so it must not pass as an exception to a restriction.
            host.put("strict-paths", true);
        }
        List<OutputMap> written = new ArrayList<>();
        for (ConditionalRoute route : routes) {
            List<String> its = route.listeners(listeners);
            written.add(
                    written(its.size() < listeners.size() ? OutputMap.of("listeners", its) : new OutputMap(), route));
        }
        named.forEach(
                (route, name) -> written.add(written(OutputMap.of("name", name).put("internal", true), route)));
        HostDefaults.hoist(host, written);
        if (written.stream().anyMatch(route -> route.has("pool"))) {
            hiddenHeaders.forEach(header -> host.map("headers").map("response").add("remove", header));
        }
        written.stream().filter(route -> route.has("split")).forEach(route -> route.remove("pool"));
        host.put("routes", withJoinedSlashRedirects(written));
    }

    /** Replaces each run of routes that only append a slash to their path with one route for all those paths. */
    private static List<OutputMap> withJoinedSlashRedirects(List<OutputMap> routes) {
        List<OutputMap> joined = new ArrayList<>();
        int start = 0;
        while (start < routes.size()) {
            Optional<OutputMap> common = asSlashRedirect(routes.get(start));
            int end = start + 1;
            while (common.isPresent() && end < routes.size() && common.equals(asSlashRedirect(routes.get(end)))) {
                end++;
            }
            List<OutputMap> run = routes.subList(start, end);
            if (run.size() < MIN_JOINED) {
                joined.addAll(run);
            } else {
                OutputMap route = common.orElseThrow();
                run.forEach(route::commentsOf);
                route.map("match")
                        .put(
                                "path",
                                run.stream()
                                        .map(each -> each.map("match").map("path"))
                                        .toList());
                joined.add(route);
            }
            start = end;
        }
        return joined;
    }

    /** Returns a redirect from an exact path to that path with a slash, in a form that is equal for all such paths. */
    private static Optional<OutputMap> asSlashRedirect(OutputMap route) {
        if (route.get("match") instanceof OutputMap match
                && match.get("path") instanceof OutputMap path
                && path.get("exact") instanceof String exact
                && exact.matches("[\\w/.~-]+")
                && route.get("redirect") instanceof OutputMap redirect
                && (exact + "/").equals(redirect.get("path"))) {
            OutputMap general = route.copy();
            general.map("match").put("path", List.of());
            general.map("redirect")
                    .put("path", ValueTemplate.variable("decoded-path").plus("/"));
            return Optional.of(general);
        }
        return Optional.empty();
    }

    private static OutputMap written(OutputMap start, ConditionalRoute route) {
        OutputMap match = route.match();
        if (!match.isEmpty()) {
            start.put("match", match);
        } else if (route.body().has("internal")) {
            // Without a match, an internal route could be reached only by its name.
            start.map("match").put("path", "/");
        }
        return start.putAll(route.body().copy());
    }

    /** Whether Headgate's default precedence selects the same routes as their order does. */
    private boolean followPrecedence() {
        if (named.keySet().stream().anyMatch(route -> route.capturing() != null)) {
            return false;
        }
        for (String listener : listeners) {
            int previous = Integer.MAX_VALUE;
            Set<RequestCondition> seen = new HashSet<>();
            for (ConditionalRoute route : routes) {
                if (route.listeners(List.of(listener)).isEmpty()) {
                    continue;
                }
                List<RequestCondition> conditions = route.essentials();
                RequestCondition path = conditions.isEmpty() ? new PathStartsWith("/") : conditions.getFirst();
                int rank = switch (path) {
                    case PathIs _ -> Integer.MAX_VALUE;
                    case PathMatches _ -> Integer.MAX_VALUE - 1;
                    case PathStartsWith(var prefix) ->
                        ConditionalRoute.encoded(prefix).length();
                    default -> -1;
                };
                if (conditions.size() > 1 || rank < 0 || rank > previous || !seen.add(path)) {
                    return false;
                }
                previous = rank;
            }
        }
        return true;
    }
}
