package io.headgate.console.data;

import io.headgate.configuration.filter.auth.AuthRule;
import io.headgate.configuration.model.RateLimitConfig;
import io.headgate.systables.TrafficKey;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;

/** Relates configuration changes to the hosts, routes, pools and limits that they concern. Stateless. */
public final class ChangeScope {
    private ChangeScope() {}

    /** Selects the changes of an object and of those that it uses, and the changes whose objects are unknown. */
    public static Predicate<ChangeMark> of(FleetSnapshot fleet, TrafficKey key) {
        if (key.equals(TrafficKey.TOTAL)) {
            return _ -> true;
        }
        Set<String> objects = switch (key.kind()) {
            case "host" ->
                objectsOf(
                        key.name(),
                        fleet.host(key.name()).map(HostSummary::routes).orElse(List.of()));
            case "route" ->
                objectsOf(
                        key.parent(),
                        fleet.route(key.parent(), key.name()).stream().toList());
            case "pool" -> Set.of("pools/" + key.name());
            case "endpoint" -> Set.of("pools/" + key.parent());
            default -> Set.of("limits/" + key.name().split(String.valueOf(RateLimitConfig.PLAN_SEPARATOR), 2)[0]);
        };
        return change -> change.objects().isEmpty() || change.objects().stream().anyMatch(objects::contains);
    }

    /** Returns the ids of a host and of the objects that some of its routes use. */
    static Set<String> objectsOf(String host, List<RouteSummary> routes) {
        Set<String> objects = new HashSet<>(Set.of("hosts/" + host));
        for (RouteSummary route : routes) {
            route.config().pools().forEach(pool -> objects.add("pools/" + pool));
            route.config().limits().forEach(limit -> objects.add("limits/" + limit));
            route.config()
                    .filter(AuthRule.class)
                    .ifPresent(rule ->
                            rule.condition().authenticators().forEach(name -> objects.add("authenticators/" + name)));
        }
        return objects;
    }
}
