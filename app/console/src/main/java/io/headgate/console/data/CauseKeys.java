package io.headgate.console.data;

import io.headgate.configuration.filter.auth.AuthRule;
import io.headgate.systables.TrafficCount;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The keys that link a symptom to the {@link AttentionItem} of its cause. Stateless. */
final class CauseKeys {
    private static final Pattern CONCURRENCY_LIMIT = Pattern.compile("concurrency limit (\\S+) ");

    private CauseKeys() {}

    /** Returns the key of a problem that reports the server errors of a route. */
    static String failingRoute(String host, String route) {
        return "route " + host + " " + route;
    }

    /** Returns the key of a revision with which one kind of error of a route began. */
    static String revision(String host, String route, TrafficCount errors) {
        return "revision " + errors + " " + host + " " + route;
    }

    static String authenticator(String name) {
        return "authenticator " + name;
    }

    static String limit(String name) {
        return "limit " + name;
    }

    /** Returns the possible causes of a route's errors: a revision, and the source of most of the recent ones. */
    static List<String> ofErrors(RouteSummary route, TrafficCount kind, List<DataRow> recent) {
        List<String> keys =
                new ArrayList<>(List.of(revision(route.host(), route.config().name(), kind)));
        if (2 * new RowGroup(recent).count(row -> row.text("reason").startsWith("auth-")) > recent.size()) {
            route.config()
                    .filter(AuthRule.class)
                    .ifPresent(
                            rule -> rule.condition().authenticators().forEach(name -> keys.add(authenticator(name))));
        }
        for (RowGroup same : RowGroup.of(recent, "detail")) {
            Matcher limit = CONCURRENCY_LIMIT.matcher(same.text("detail"));
            if (2 * same.rows().size() > recent.size() && limit.lookingAt()) {
                keys.add(limit(limit.group(1)));
            }
        }
        return keys;
    }

    /**
     * Returns the routes whose own timeout fails requests at every endpoint that is in use. If it expires at only some,
     * these are the cause.
     *
     * @param errors the current server errors of a pool
     * @param inUse the ids of its endpoints that have traffic
     */
    static List<String> ofTimeouts(List<DataRow> errors, Stream<String> inUse) {
        List<DataRow> timeouts = errors.stream().filter(CauseKeys::isTimeout).toList();
        Set<String> affected = timeouts.stream().map(RecentErrors::endpoint).collect(Collectors.toSet());
        return inUse.allMatch(affected::contains)
                ? timeouts.stream()
                        .map(row -> failingRoute(row.text("host"), row.text("route")))
                        .distinct()
                        .toList()
                : List.of();
    }

    static boolean isTimeout(DataRow error) {
        return error.text("reason").equals("timeout");
    }
}
