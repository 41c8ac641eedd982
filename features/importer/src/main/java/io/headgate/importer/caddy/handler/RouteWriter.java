package io.headgate.importer.caddy.handler;

import io.headgate.importer.caddy.request.PathFacts;
import io.headgate.importer.match.ConditionalRoute;
import io.headgate.importer.match.RequestCondition;
import io.headgate.importer.output.OutputMap;
import io.headgate.importer.output.UniqueNames;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Writes the routes of one host, and names the internal routes that they redirect to. Used for one host. */
public final class RouteWriter {
    /** Keeps a route readable, and the cost of joining linear. */
    private static final int MAX_JOINED_PATHS = 16;

    private final List<OutputMap> routes = new ArrayList<>();
    private final List<OutputMap> internalRoutes = new ArrayList<>();
    private final Map<OutputMap, String> internalNames = new HashMap<>();
    private final UniqueNames names = new UniqueNames();

    /** Adds routes that exist on some listeners, or on all of the host's if the list is empty. */
    public void add(List<ConditionalRoute> added, List<String> listeners) {
        for (ConditionalRoute each : added) {
            var route = new OutputMap();
            if (!listeners.isEmpty()) {
                route.put("listeners", listeners);
            }
            if (!each.match().isEmpty()) {
                route.put("match", flattened(each.match()));
            }
            route.putAll(each.body().copy());
            nameTargets(route, each);
            if (routes.isEmpty() || PathFacts.usesGroups(each.body()) || !join(routes.getLast(), route)) {
                routes.add(route);
            }
        }
    }

    /** Moves the conditions of {@code all} up where their keys are free, except paths, which would define groups. */
    private static OutputMap flattened(OutputMap match) {
        if (!(match.get("all") instanceof List<?> all)) {
            return match;
        }
        OutputMap flat = match.copy().remove("all");
        for (Object each : all) {
            if (each instanceof OutputMap part
                    && part.entries().keySet().stream().noneMatch(key -> key.matches("path|all") || flat.has(key))) {
                flat.putAll(part);
            } else {
                flat.add("all", each);
            }
        }
        return flat;
    }

    /** Adds a route's path to the route before it, if they differ in nothing else. */
    private static boolean join(OutputMap previous, OutputMap route) {
        if (!(route.get("match") instanceof OutputMap match && match.get("path") instanceof OutputMap path)
                || !(previous.get("match") instanceof OutputMap earlier && earlier.has("path"))
                || (earlier.get("path") instanceof List<?> paths && paths.size() >= MAX_JOINED_PATHS)
                || !earlier.copy().remove("path").equals(match.copy().remove("path"))
                || !previous.copy().remove("match").equals(route.copy().remove("match"))) {
            return false;
        }
        if (earlier.get("path") instanceof OutputMap first) {
            earlier.put("path", List.of(first));
        }
        earlier.add("path", path);
        return true;
    }

    /** Writes the routes, and moves what they all have in common to the host. */
    public void writeTo(OutputMap host) {
        if (routes.size() > 1 && !isOneExpressionAndRest()) {
            host.put("route-order", "file");
        }
        if (routes.stream().anyMatch(route -> route.has("match"))) {
            host.put("strict-paths", true);
        }
        List<OutputMap> all = new ArrayList<>(routes);
        all.addAll(internalRoutes);
        SiteDefaults.extract(all, host);
        host.put("routes", all);
    }

    /** Whether the routes have the same precedence by default, which prefers a regular expression to no path. */
    private boolean isOneExpressionAndRest() {
        return routes.size() == 2
                && !routes.getLast().has("match")
                && routes.getFirst().get("match") instanceof OutputMap match
                && match.get("path") instanceof OutputMap path
                && path.has("regex")
                && internalRoutes.stream().noneMatch(route -> route.has("match"));
    }

    private void nameTargets(Object value, ConditionalRoute owner) {
        if (value instanceof List<?> items) {
            items.forEach(item -> nameTargets(item, owner));
        } else if (value instanceof OutputMap map) {
            if (map.get("route") instanceof OutputMap target && map.entries().size() == 1 && isRoute(target)) {
                map.put("route", name(target, owner));
            } else {
                map.entries().values().forEach(child -> nameTargets(child, owner));
            }
        }
    }

    /** Tells a route from the value of a header or parameter that happens to be named {@code route}. */
    private static boolean isRoute(OutputMap map) {
        return !map.has("template") && !map.has("regex");
    }

    private String name(OutputMap target, ConditionalRoute owner) {
        OutputMap route = OutputMap.of("internal", true);
        RequestCondition capturing = owner.capturing();
        if (capturing != null && PathFacts.usesGroups(target)) {
            // The match only defines the groups. It follows a route that takes every client's request.
            route.put("match", new ConditionalRoute(List.of(), capturing, target).match());
        }
        route.putAll(target);
        nameTargets(route, owner);
        return internalNames.computeIfAbsent(route, _ -> {
            String name = names.claim(purpose(route));
            internalRoutes.add(OutputMap.of("name", name).putAll(route.copy()));
            return name;
        });
    }

    private static String purpose(OutputMap route) {
        if (route.has("respond")) {
            return "status-" + route.map("respond").get("status");
        }
        if (route.map("cgi").get("script") instanceof String script) {
            return script.substring(script.lastIndexOf('/') + 1).replace('.', '-');
        }
        if (route.get("pool") instanceof String pool) {
            return "to-" + pool;
        }
        return route.map("files").has("found") ? "file-test" : route.has("files") ? "files" : "fallback";
    }
}
