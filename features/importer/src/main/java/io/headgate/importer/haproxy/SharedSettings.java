package io.headgate.importer.haproxy;

import io.headgate.importer.header.HeaderEdit;
import io.headgate.importer.header.HeaderEditWriter;
import io.headgate.importer.output.OutputMap;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The settings that the routes of a frontend repeat, and that their host can have once. Without this, the output would
 * grow with the product of a frontend's rules and its backends. Confined to one import.
 */
final class SharedSettings {
    /** With fewer routes, repeating a setting is as short, and easier to read. */
    private static final int MIN_ROUTES = 3;

    /** Responses of Headgate's own have these headers, so a route cannot simply remove the host's. */
    private static final Set<String> OWN_HEADERS =
            Set.of("content-type", "location", "cache-control", "retry-after", "www-authenticate");

    private final OutputMap defaults = new OutputMap();
    private final List<HeaderEditWriter.Step> edits = new ArrayList<>();

    /** Makes keys the host's if all routes that forward have the same value. */
    SharedSettings(List<PlannedRoute> all) {
        List<PlannedRoute> forwarding =
                all.stream().filter(PlannedRoute::forwards).toList();
        for (String key :
                forwarding.size() < MIN_ROUTES ? List.<String>of() : List.of("compress", "error-pages", "buffer")) {
            Object value = forwarding.getFirst().settings().get(key);
            if (value != null
                    && forwarding.stream()
                            .allMatch(route -> value.equals(route.settings().get(key)))) {
                defaults.put(key, value);
            }
        }
    }

    /**
     * Moves the edits that all forwarding routes of some listeners make to the host.
     *
     * @param onListeners the {@code match} that holds only on those listeners; empty if there are no others
     * @param reserved the headers of error pages
     * @return the headers, as {@link #key} names them
     */
    Set<String> moveEdits(List<PlannedRoute> routes, OutputMap onListeners, Set<String> reserved) {
        List<Map<String, List<HeaderEditWriter.Step>>> forwarding = routes.stream()
                .filter(PlannedRoute::forwards)
                .map(SharedSettings::byHeader)
                .toList();
        if (forwarding.size() < MIN_ROUTES) {
            return Set.of();
        }
        Map<String, List<HeaderEditWriter.Step>> common = new LinkedHashMap<>(forwarding.getFirst());
        forwarding.forEach(own ->
                common.entrySet().removeIf(header -> !header.getValue().equals(own.get(header.getKey()))));
        for (PlannedRoute route : routes) {
            for (HeaderEditWriter.Step step : route.headers()) {
                if (step.edit().kind() == HeaderEdit.Kind.REMOVE_PREFIX) {
                    common.keySet().removeIf(header -> header.startsWith(key(step)));
                } else if (!route.forwards() || step.edit().value().toString().matches("(?s).*\\$\\{[1-9]}.*")) {
                    common.remove(key(step));
                }
            }
        }
        Stream.concat(OWN_HEADERS.stream(), reserved.stream()).forEach(name -> common.remove("response " + name));
        routes.stream().filter(PlannedRoute::forwards).findFirst().orElseThrow().headers().stream()
                .filter(step -> common.containsKey(key(step)))
                .forEach(step -> edits.add(
                        new HeaderEditWriter.Step(step.section(), both(onListeners, step.match()), step.edit())));
        return common.keySet();
    }

    private static OutputMap both(OutputMap first, OutputMap second) {
        return first.isEmpty()
                ? second
                : second.has("text")
                        ? second.copy().add("all", first)
                        : second.copy().putAll(first);
    }

    private static Map<String, List<HeaderEditWriter.Step>> byHeader(PlannedRoute route) {
        return route.headers().stream()
                .collect(Collectors.groupingBy(SharedSettings::key, LinkedHashMap::new, Collectors.toList()));
    }

    private static String key(HeaderEditWriter.Step step) {
        return step.section() + " " + step.edit().name();
    }

    /** Writes the settings of a route, except for the host's and the edits of the {@code moved} headers. */
    void write(PlannedRoute planned, Set<String> moved, OutputMap route) {
        route.putAll(planned.settings());
        new HeaderEditWriter()
                .add(planned.headers().stream()
                        .filter(step -> !moved.contains(key(step)))
                        .toList())
                .writeTo(route);
        if (planned.forwards()) {
            defaults.entries().keySet().forEach(route::remove);
        } else {
            exempt(route, moved);
        }
    }

    /** Undoes the host's settings in a route that responds by itself, to which HAProxy does not apply them. */
    void exempt(OutputMap route, Set<String> moved) {
        List<String> added = edits.stream()
                .filter(step -> !step.isForRequest() && step.edit().hasValue() && moved.contains(key(step)))
                .map(step -> step.edit().name())
                .distinct()
                .toList();
        if (!added.isEmpty() && !route.has("drop")) {
            route.map("headers").add("rules", OutputMap.of("response", OutputMap.of("remove", added)));
        }
        if (defaults.has("compress") && route.map("respond").has("body")) {
            route.put("compress", false);
        }
        if (defaults.has("error-pages")
                && route.map("respond").get("status") instanceof Long status
                && (status >= 500
                        || status == LocalReplies.TOO_MANY_REQUESTS
                        || (status >= 300
                                && String.valueOf(defaults.get("error-pages")).contains("from-endpoints")))
                && !route.has("error-pages")) {
            route.put("error-pages", false);
        }
    }

    void writeTo(OutputMap host) {
        host.putAll(defaults.copy());
        new HeaderEditWriter().add(edits).writeTo(host);
    }
}
