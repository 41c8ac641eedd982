package io.headgate.importer.haproxy;

import io.headgate.importer.haproxy.AclCondition.Subject;
import io.headgate.importer.haproxy.syntax.HaproxySection;
import io.headgate.importer.output.OutputConfig;
import io.headgate.importer.output.OutputMap;
import io.headgate.importer.output.OutputTable;
import io.headgate.importer.output.ValueTemplate;
import io.headgate.importer.source.Ledger;
import io.headgate.importer.source.UnsetVariables;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The limits that the counters of stick tables become. HAProxy has one counter for all frontends that track a table.
 * If their rules differ in the key or the threshold, the limit with the highest threshold therefore applies to all
 * of them, with a map that selects each listener's key. A lower threshold stays as a second limit. Used for one import.
 */
final class TableLimits {
    /** A value that a table stores, such as {@code http_req_rate}. */
    record Counter(String table, String type) {}

    /** Routes, and the addresses that have them. */
    record Scope(List<PlannedRoute> routes, List<BindAddress> addresses) {}

    /** @param key the limit's key before the conditions of the rule have narrowed it */
    record LimitUse(HaproxySection frontend, String key, String limit, Ledger.Entry rule) {}

    private final HaproxyFile file;
    private final OutputConfig output;
    private final Map<List<Object>, String> names = new HashMap<>();
    private final Map<Counter, Set<LimitUse>> uses = new LinkedHashMap<>();

    TableLimits(HaproxyFile file, OutputConfig output) {
        this.file = file;
        this.output = output;
    }

    /** Returns the name of the limit with these settings. Limits that differ only in a ban are one, with the ban. */
    String declare(String preferredName, OutputMap settings) {
        String name = names.computeIfAbsent(
                List.of(preferredName, settings.copy().remove("ban")), _ -> output.addLimit(preferredName, settings));
        if (settings.get("ban") instanceof String ban) {
            settings(name).put("ban", ban);
        }
        return name;
    }

    void add(Counter counter, LimitUse use) {
        uses.computeIfAbsent(counter, _ -> new LinkedHashSet<>()).add(use);
    }

    /** Joins the limits of each counter, and reports the requests that still count separately or not at all. */
    void join(List<Scope> scopes) {
        Set<String> joined = new HashSet<>();
        uses.forEach((counter, all) -> {
            Set<String> limits = all.stream().map(LimitUse::limit).collect(Collectors.toCollection(LinkedHashSet::new));
            // Two counters have one limit if their periods and thresholds are equal.
            boolean isNew = Collections.disjoint(joined, limits);
            joined.addAll(limits);
            if (limits.size() > 1) {
                join(counter, all, limits, scopes, isNew);
            }
        });
        reportUncounted();
    }

    private void join(Counter counter, Set<LimitUse> all, Set<String> limits, List<Scope> scopes, boolean isNew) {
        boolean hasSeveralKeys = all.stream().collect(Collectors.groupingBy(LimitUse::frontend)).values().stream()
                .anyMatch(own -> own.stream().map(LimitUse::key).distinct().count() > 1);
        List<Scope> limited = scopes.stream()
                .filter(scope -> !limitsOf(scope, limits).isEmpty())
                .toList();
        if (!hasSeveralKeys
                && limited.stream()
                                .map(scope -> limitsOf(scope, limits))
                                .distinct()
                                .count()
                        <= 1) {
            return;
        }
        if (hasSeveralKeys || !isNew || !share(limited, limits, all)) {
            all.forEach(use -> use.rule()
                    .differs("The table " + counter.table() + " becomes limits that count separately ("
                            + String.join(", ", limits) + "), so a client that reaches several of them can send more"
                            + " requests."));
        }
    }

    /** Gives all scopes one limit, and returns whether it could. */
    private boolean share(List<Scope> scopes, Set<String> limits, Set<LimitUse> all) {
        Comparator<String> byThreshold = Comparator.comparingLong(this::threshold);
        List<String> widest = new ArrayList<>();
        for (Scope scope : scopes) {
            Set<String> own = limitsOf(scope, limits);
            String highest = Collections.max(own, byThreshold);
            if (own.stream()
                            .filter(name -> threshold(name) == threshold(highest))
                            .count()
                    > 1) {
                return false;
            }
            widest.add(highest);
        }
        String shared = Collections.max(widest, byThreshold);
        if (widest.stream().map(this::key).distinct().count() > 1) {
            Optional<ValueTemplate> key =
                    keyByListener(scopes, widest.stream().map(this::key).toList());
            if (key.isEmpty()) {
                return false;
            }
            settings(shared)
                    .remove("exempt")
                    .put("key", StickCounters.mapKey(key.get(), file.maps()))
                    .put("missing", "skip");
        }
        Set<String> replaced = new HashSet<>();
        for (int i = 0; i < scopes.size(); i++) {
            String own = widest.get(i);
            boolean isEqual = threshold(own) == threshold(shared);
            scopes.get(i).routes().forEach(route -> extend(route, own, shared, /* replaces= */ isEqual));
            if (!isEqual) {
                all.stream()
                        .filter(use -> use.limit().equals(own))
                        .forEach(use -> use.rule()
                                .differs("The limit " + shared
                                        + " counts the requests of all frontends. This rule's lower"
                                        + " threshold counts only its own."));
            } else if (!own.equals(shared)) {
                Optional.ofNullable(settings(own).get("ban"))
                        .ifPresent(ban -> settings(shared).put("ban", ban));
                replaced.add(own);
            }
        }
        replaced.stream()
                .filter(name -> uses.values().stream()
                        .allMatch(other -> other.equals(all)
                                || other.stream().noneMatch(use -> use.limit().equals(name))))
                .forEach(output.document().map("limits")::remove);
        return true;
    }

    private static void extend(PlannedRoute route, String own, String shared, boolean replaces) {
        Set<String> limits = limitsOf(route);
        if (replaces ? limits.remove(own) : limits.contains(own)) {
            limits.add(shared);
            route.settings().put("limits", limits);
        }
    }

    /** Returns a map to the key of each scope. Only one key can be that of the listeners without a known port. */
    private Optional<ValueTemplate> keyByListener(List<Scope> scopes, List<ValueTemplate> keys) {
        var table = new OutputTable(
                ValueTemplate.variable("local-address").plus(" ").plus(ValueTemplate.variable("port")));
        Set<ValueTemplate> others = new HashSet<>();
        for (int i = 0; i < scopes.size(); i++) {
            for (BindAddress address : scopes.get(i).addresses()) {
                UnsetVariables unset = file.files().unsetVariables();
                if (address.port() == 0
                        || unset.isStandIn(address.port())
                        || !unset.named(address.bind()).equals(address.bind())) {
                    others.add(keys.get(i));
                } else if (address.isWildcard()) {
                    table.pattern(".* " + address.port(), keys.get(i));
                } else {
                    table.entry(address.localAddress() + " " + address.port(), keys.get(i));
                }
            }
        }
        others.forEach(table::otherwise);
        return others.size() > 1 ? Optional.empty() : Optional.of(file.maps().add("table-key", table));
    }

    /** Returns the key of a limit as a text, which is empty for the requests that the limit does not count. */
    private ValueTemplate key(String limit) {
        List<String> parts = texts(settings(limit).get("key"));
        ValueTemplate key = ValueTemplate.variable(parts.getFirst().replaceFirst(":", "."));
        for (String condition : parts.subList(1, parts.size())) {
            key = file.maps()
                    .unlessEmpty(
                            "counted",
                            ValueTemplate.variable(condition.replaceFirst(":", ".")),
                            key,
                            ValueTemplate.EMPTY);
        }
        List<AclPattern> exempt = texts(settings(limit).get("exempt")).stream()
                .map(AclPattern::exactly)
                .toList();
        return file.maps()
                .choice("counted", AclCondition.test(Subject.CLIENT, "", exempt), ValueTemplate.EMPTY, key)
                .orElseThrow();
    }

    private void reportUncounted() {
        Map<String, Set<HaproxySection>> limited = new HashMap<>();
        uses.forEach((counter, all) -> all.forEach(use ->
                limited.computeIfAbsent(counter.table(), _ -> new HashSet<>()).add(use.frontend())));
        for (ProxyRule rule : file.counterRules()) {
            Set<HaproxySection> frontends =
                    StickCounters.isTracker(rule) ? limited.get(StickCounters.tableOf(rule)) : null;
            if (frontends != null && !rule.section().all("bind").isEmpty() && !frontends.contains(rule.section())) {
                rule.line()
                        .entry()
                        .differs("No rule of this frontend rejects by the table, so its requests do not"
                                + " count toward the limit of the others.");
            }
        }
    }

    private long threshold(String limit) {
        OutputMap settings = settings(limit);
        return (Long) Objects.requireNonNull(settings.get(settings.has("burst") ? "burst" : "concurrency"));
    }

    private OutputMap settings(String limit) {
        return output.document().map("limits").map(limit);
    }

    private static Set<String> limitsOf(Scope scope, Set<String> among) {
        return scope.routes().stream()
                .flatMap(route -> limitsOf(route).stream())
                .filter(among::contains)
                .collect(Collectors.toCollection(LinkedHashSet::new));
    }

    private static Set<String> limitsOf(PlannedRoute route) {
        return new LinkedHashSet<>(texts(route.settings().get("limits")));
    }

    private static List<String> texts(@Nullable Object value) {
        return (value instanceof List<?> list ? list.stream() : Stream.ofNullable(value))
                .map(String::valueOf)
                .toList();
    }
}
