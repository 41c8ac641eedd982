package io.headgate.configuration.filter.auth;

import io.headgate.configuration.model.AuthenticatorConfig;
import io.headgate.configuration.model.Configuration;
import io.headgate.configuration.model.HeaderEditsConfig;
import io.headgate.configuration.model.HostConfig;
import io.headgate.configuration.model.ObjectKind;
import io.headgate.configuration.model.RouteConfig;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The identity headers that each pool's endpoints may trust, because a host that forwards to the pool sets them from
 * its authenticated users. No client may send them to that pool, by any host or route. Not modified after construction.
 */
public record IdentityHeaderScope(Map<String, Set<String>> byPool) {
    public static IdentityHeaderScope of(Configuration configuration) {
        return of(configuration.all(ObjectKind.AUTHENTICATORS), configuration.hosts());
    }

    public static IdentityHeaderScope of(List<AuthenticatorConfig> authenticators, List<HostConfig> hosts) {
        Map<String, List<String>> byAuthenticator = authenticators.stream()
                .collect(Collectors.toMap(AuthenticatorConfig::name, AuthenticatorConfig::identityHeaders));
        Map<String, Set<String>> byPool = new HashMap<>();
        for (HostConfig host : authenticators.isEmpty() ? List.<HostConfig>of() : hosts) {
            List<String> headers = new ArrayList<>(0);
            for (String name : AuthRule.authenticatorsOf(host)) {
                headers.addAll(byAuthenticator.getOrDefault(name, List.of()));
            }
            for (RouteConfig route : host.routes()) {
                if (!route.headers().request().isEmpty()
                        || !route.headers().rules().isEmpty()) {
                    setFromUser(route).forEach(headers::add);
                }
            }
            if (!headers.isEmpty()) {
                Set<String> distinct = Set.copyOf(headers);
                host.routes().stream()
                        .flatMap(IdentityHeaderScope::pools)
                        .forEach(pool -> byPool.computeIfAbsent(pool, _ -> new TreeSet<>())
                                .addAll(distinct));
            }
        }
        return new IdentityHeaderScope(byPool);
    }

    private static Stream<String> setFromUser(RouteConfig route) {
        return route.headers()
                .requestFields()
                .filter(field -> field.value().usesUser())
                .map(HeaderEditsConfig.Field::name);
    }

    /** Returns the headers that are removed from the requests of a route, in lower case. */
    public SortedSet<String> headersOf(RouteConfig route) {
        return pools(route)
                .flatMap(pool -> byPool.getOrDefault(pool, Set.of()).stream())
                .collect(Collectors.toCollection(TreeSet::new));
    }

    private static Stream<String> pools(RouteConfig route) {
        return Stream.concat(route.pools().stream(), route.filterReferences().pools().stream());
    }
}
