package io.headgate.importer.caddy.handler;

import io.headgate.importer.caddy.request.PathFacts;
import io.headgate.importer.output.OutputMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Moves the settings that the routes of a host repeat to the host. Stateless. */
final class SiteDefaults {
    /** Fewer headers, or headers in fewer routes, are shorter where they are. */
    private static final int MIN_REPEATED = 3;

    /** Headgate's own responses have these, so a route cannot simply remove the host's. */
    private static final String OWN_HEADERS =
            "content-.*(?<!policy)|location|etag|last-modified|vary|accept-ranges|cache-control";

    private SiteDefaults() {}

    static void extract(List<OutputMap> routes, OutputMap host) {
        List<OutputMap> forwarding =
                routes.stream().filter(route -> route.has("pool")).toList();
        moveHeaders(forwarding, "request", "set", host);
        moveHeaders(routes, "response", "add", host);
        moveRules(routes, host);
        moveDeferredHeaders(routes, host);
        moveLogs(routes, host);
        moveCgi(forwarding, host);
        moveDefault("compress", routes, SiteDefaults::mayHaveBody, host);
        moveDefault(
                "max-body",
                routes,
                route -> !isErrorPage(route) && !route.map("files").has("found"),
                host);
        if (routes.stream().allMatch(SiteDefaults::replacesOnly502)) {
            moveDefault("error-pages", routes, route -> route.has("pool") || respondsWith(502, route), host);
        }
    }

    /**
     * Moves the fixed headers that a deferred {@code header} sets for every endpoint's response and every file. Errors
     * do not have them in Caddy, so their routes remove them again.
     */
    private static void moveDeferredHeaders(List<OutputMap> routes, OutputMap host) {
        List<OutputMap> responding = routes.stream()
                .filter(route -> !route.has("drop") && !route.map("files").has("found"))
                .toList();
        List<OutputMap> having = responding.stream()
                .filter(route ->
                        route.has("pool") || !deferred(route).map("set").isEmpty())
                .toList();
        if (having.size() < MIN_REPEATED) {
            return;
        }
        Map<String, Object> common = deferred(having.getFirst()).map("set").entries();
        common.entrySet()
                .removeIf(header -> !(header.getValue() instanceof String)
                        || header.getKey().matches(OWN_HEADERS)
                        || having.stream()
                                .anyMatch(route -> !header.getValue()
                                        .equals(deferred(route).map("set").get(header.getKey()))));
        for (OutputMap owner :
                Stream.concat(Stream.of(host), responding.stream()).toList()) {
            OutputMap others = owner.map("headers").copy();
            if (owner.has("pool") || !deferred(owner).map("set").isEmpty()) {
                others.map(owner.has("files") ? "success" : "response").remove("set");
            }
            String text = others.toString();
            common.keySet().removeIf(name -> text.contains(name) || text.contains("remove-prefixes"));
        }
        if (common.size() < MIN_REPEATED) {
            return;
        }
        common.forEach(host.map("headers").map("response").map("set")::put);
        OutputMap removal = OutputMap.of("remove", common.keySet());
        OutputMap onErrors =
                OutputMap.of("text", OutputMap.of("template", "${status}").put("regex", "[45].."));
        for (OutputMap route : responding) {
            if (!route.has("pool") && deferred(route).map("set").isEmpty()) {
                common.keySet()
                        .forEach(name -> route.map("headers").map("response").add("remove", name));
            } else if (route.has("files")) {
                route.map("headers")
                        .add("rules", OutputMap.of("match", onErrors).put("response", removal));
            }
            common.keySet().forEach(deferred(route).map("set")::remove);
        }
    }

    /** Gives a host whose pools all run scripts the settings of its first such route. The others keep theirs. */
    private static void moveCgi(List<OutputMap> forwarding, OutputMap host) {
        Object cgi = forwarding.size() < 2 ? null : forwarding.getFirst().get("cgi");
        if (cgi != null && !usesGroups(cgi) && forwarding.stream().allMatch(route -> route.has("cgi"))) {
            host.put("cgi", cgi);
            forwarding.stream().filter(route -> cgi.equals(route.get("cgi"))).forEach(route -> route.remove("cgi"));
        }
    }

    private static OutputMap deferred(OutputMap route) {
        return route.map("headers").map(route.has("files") ? "success" : "response");
    }

    private static void moveRules(List<OutputMap> routes, OutputMap host) {
        Object rules =
                routes.isEmpty() ? null : routes.getFirst().map("headers").get("rules");
        if (rules != null
                && routes.size() > 1
                && !usesGroups(rules)
                && routes.stream()
                        .allMatch(route -> rules.equals(route.map("headers").get("rules")))) {
            host.map("headers").put("rules", rules);
            routes.forEach(route -> route.map("headers").remove("rules"));
        }
    }

    /**
     * Gives the host the log of its site.
     * It also applies to the routes without the key, such as the redirect to HTTPS.
     */
    private static void moveLogs(List<OutputMap> routes, OutputMap host) {
        List<Object> logs = routes.stream()
                .flatMap(route -> Stream.ofNullable(route.get(SiteLogs.KEY)))
                .filter(log -> !log.equals("off"))
                .distinct()
                .toList();
        if (logs.size() == 1) {
            host.put(SiteLogs.KEY, logs.getFirst());
            routes.stream()
                    .filter(route -> logs.getFirst().equals(route.get(SiteLogs.KEY)))
                    .forEach(route -> route.remove(SiteLogs.KEY));
        }
    }

    /** Moves the headers that all of the routes set or add, unless a route's removals would then undo that. */
    private static void moveHeaders(List<OutputMap> routes, String section, String change, OutputMap host) {
        Function<OutputMap, OutputMap> sectionOf = owner -> owner.map("headers").map(section);
        if (routes.size() < 2 || routes.stream().map(sectionOf).anyMatch(each -> each.has("remove-prefixes"))) {
            return;
        }
        List<OutputMap> changes =
                routes.stream().map(sectionOf).map(each -> each.map(change)).toList();
        changes.getFirst().entries().forEach((name, value) -> {
            if (!usesGroups(value) && changes.stream().allMatch(each -> value.equals(each.get(name)))) {
                sectionOf.apply(host).map(change).put(name, value);
                changes.forEach(each -> each.remove(name));
            }
        });
    }

    /**
     * Makes the most frequent value of a key the default, if that saves lines.
     *
     * @param isAffected whether a route without the key would change with a default, and so has to disable it
     */
    private static void moveDefault(
            String key, List<OutputMap> routes, Predicate<OutputMap> isAffected, OutputMap host) {
        Map<Object, Integer> counts = new LinkedHashMap<>();
        for (OutputMap route : routes.reversed()) {
            Object value = route.get(key);
            if (value != null && !usesGroups(value)) {
                counts.merge(value, 1, Integer::sum);
            }
        }
        List<OutputMap> exceptions = routes.stream()
                .filter(route -> !route.has(key) && isAffected.test(route))
                .toList();
        counts.entrySet().stream()
                .max(Map.Entry.comparingByValue())
                .filter(most -> most.getValue() > exceptions.size() + 1)
                .map(Map.Entry::getKey)
                .ifPresent(value -> {
                    host.put(key, value);
                    routes.stream()
                            .filter(route -> value.equals(route.get(key)))
                            .forEach(route -> route.remove(key));
                    exceptions.forEach(route -> route.put(key, false));
                });
    }

    private static boolean usesGroups(Object value) {
        return PathFacts.usesGroups(OutputMap.of("value", value));
    }

    private static boolean mayHaveBody(OutputMap route) {
        return route.has("pool")
                || route.map("files").has("index")
                || route.map("respond").has("body");
    }

    private static boolean isErrorPage(OutputMap route) {
        return route.has("internal") && route.has("respond");
    }

    private static boolean respondsWith(long status, OutputMap route) {
        return Long.valueOf(status).equals(route.map("respond").get("status"));
    }

    private static boolean replacesOnly502(OutputMap route) {
        return !(route.get("error-pages") instanceof List<?> pages)
                || pages.stream()
                        .allMatch(page -> page instanceof OutputMap map
                                && List.of(502L).equals(map.get("status"))
                                && !map.has("from-endpoints"));
    }
}
