package io.headgate.importer.output;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Moves what most routes of a host repeat to the host, without changing any response. Confined to one import. */
public final class HostDefaults {
    private static final List<String> FILTERS =
            List.of("compress", "max-body", "error-pages", "charset", "buffer", "locations");

    /** Headers that a response may have even if no endpoint generates it. */
    private static final Pattern GENERATED =
            Pattern.compile("accept-ranges|allow|cache-control|content-(?!security).*|etag|expires|last-modified"
                    + "|location|retry-after|set-cookie|vary|www-authenticate|server|date|via|x-request-id");

    private static final Pattern CAPTURE = Pattern.compile("\\$\\{([1-9]|capture\\.|rest})");

    private final OutputMap host;
    private final List<OutputMap> routes;

    private HostDefaults(OutputMap host, List<OutputMap> routes) {
        this.host = host;
        this.routes = routes;
    }

    /** Edits the host and its routes. */
    public static void hoist(OutputMap host, List<OutputMap> routes) {
        var defaults = new HostDefaults(host, routes);
        routes.stream()
                .filter(route -> alwaysFails(route) && route.has("headers"))
                .forEach(route -> route.map("headers").remove("success"));
        List.of("request", "response", "success").forEach(defaults::hoistHeaders);
        FILTERS.forEach(defaults::hoistFilter);
    }

    private void hoistHeaders(String section) {
        List<OutputMap> affected =
                routes.stream().filter(route -> isAffected(route, section)).toList();
        for (String operation : List.of("set", "add")) {
            Set<String> names = new LinkedHashSet<>();
            affected.forEach(route ->
                    names.addAll(edits(route, section).map(operation).entries().keySet()));
            names.forEach(name -> hoistHeader(affected, section, operation, name));
        }
    }

    private static boolean isAffected(OutputMap route, String section) {
        if (section.equals("request")) {
            return route.has("pool");
        }
        return !onlyRedirectsInternally(route)
                && !route.has("drop")
                && !(alwaysFails(route) && section.equals("success"));
    }

    private static boolean alwaysFails(OutputMap route) {
        return route.get("respond") instanceof OutputMap respond
                && respond.get("status") instanceof Long status
                && status >= 400;
    }

    private static boolean onlyRedirectsInternally(OutputMap route) {
        return route.has("internal-redirect") || isFileTest(route);
    }

    /** Whether a route only selects one of two targets by the existence of a file. */
    private static boolean isFileTest(OutputMap route) {
        return route.get("files") instanceof OutputMap files
                && Stream.of("found", "fallback").allMatch(key -> files.has(key) && !(files.get(key) instanceof Long));
    }

    /** A route that must not get the host's header removes it, which is exact only if it has no other source. */
    private void hoistHeader(List<OutputMap> affected, String section, String operation, String name) {
        Object value = mostCommon(affected.stream()
                        .flatMap(route -> Stream.ofNullable(
                                edits(route, section).map(operation).get(name))))
                .orElse(null);
        if (value == null) {
            return;
        }
        List<OutputMap> sharing = new ArrayList<>();
        List<OutputMap> exceptions = new ArrayList<>();
        for (OutputMap route : affected) {
            OutputMap edits = edits(route, section);
            boolean isReplaced = section.equals("success") && replaces(edits(route, "response"), name);
            if (value.equals(edits.map(operation).get(name)) && !removes(edits, name) && !isReplaced) {
                sharing.add(route);
            } else if (!replaces(edits, name) && !isReplaced) {
                exceptions.add(route);
            }
        }
        boolean hasOtherSource = GENERATED.matcher(name).matches()
                || edits(host, "response").map("add").has(name)
                || exceptions.stream().anyMatch(route -> route.has("pool"));
        if (sharing.size() > exceptions.size() + 1 && (exceptions.isEmpty() || !hasOtherSource)) {
            edits(host, section).map(operation).put(name, value);
            sharing.forEach(route -> edits(route, section).map(operation).remove(name));
            exceptions.forEach(route -> edits(route, "response").add("remove", name));
        }
    }

    private static OutputMap edits(OutputMap hostOrRoute, String section) {
        return hostOrRoute.map("headers").map(section);
    }

    private static boolean replaces(OutputMap edits, String header) {
        return removes(edits, header) || edits.map("set").has(header);
    }

    private static boolean removes(OutputMap edits, String header) {
        return (edits.get("remove") instanceof List<?> names && names.contains(header))
                || (edits.get("remove-prefixes") instanceof List<?> prefixes
                        && prefixes.stream().anyMatch(prefix -> header.startsWith(prefix.toString())));
    }

    private void hoistFilter(String filter) {
        mostCommon(routes, filter).ifPresent(value -> {
            List<OutputMap> sharing = routes.stream()
                    .filter(route -> value.equals(route.get(filter)))
                    .toList();
            List<OutputMap> exceptions = routes.stream()
                    .filter(route -> !route.has(filter) && !isIndifferent(route, filter))
                    .toList();
            if (sharing.size() > exceptions.size() + 1) {
                host.put(filter, value);
                sharing.forEach(route -> route.remove(filter));
                exceptions.forEach(route -> route.put(filter, false));
            }
        });
    }

    private static boolean isIndifferent(OutputMap route, String filter) {
        boolean hasNoResponseBody = route.has("redirect") || route.has("drop") || onlyRedirectsInternally(route);
        return (filter.equals("compress") && hasNoResponseBody)
                || (filter.equals("error-pages") && isFileTest(route))
                || (filter.matches("charset|buffer|locations") && !route.has("pool"));
    }

    /** Returns the value that most of the routes have for a key. */
    public static Optional<Object> mostCommon(List<OutputMap> routes, String key) {
        return mostCommon(routes.stream().flatMap(route -> Stream.ofNullable(route.get(key))));
    }

    /** Leaves out values with captures, which only a route has. */
    private static Optional<Object> mostCommon(Stream<Object> values) {
        Map<Object, Integer> counts = new LinkedHashMap<>();
        values.filter(value -> !CAPTURE.matcher(value.toString()).find())
                .forEach(value -> counts.merge(value, 1, Integer::sum));
        return counts.entrySet().stream().max(Map.Entry.comparingByValue()).map(Map.Entry::getKey);
    }
}
