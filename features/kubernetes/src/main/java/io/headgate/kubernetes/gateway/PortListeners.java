package io.headgate.kubernetes.gateway;

import io.headgate.configuration.model.ActionConfig;
import io.headgate.configuration.model.HostConfig;
import io.headgate.configuration.model.HostPattern;
import io.headgate.configuration.model.ListenerConfig;
import io.headgate.configuration.model.ListenerConfig.NamedCertificate;
import io.headgate.configuration.model.ListenerConfig.ServerName;
import io.headgate.configuration.model.ListenerConfig.Share;
import io.headgate.configuration.model.ListenerConfig.Target;
import io.headgate.configuration.model.ListenerConfig.TlsNames;
import io.headgate.configuration.model.MatchConfig;
import io.headgate.configuration.model.PathStrictness;
import io.headgate.configuration.model.RouteConfig;
import io.headgate.configuration.yaml.SourcePosition;
import io.headgate.kubernetes.backend.BackendPool;
import io.headgate.kubernetes.gateway.routes.RankedRoute;
import io.headgate.kubernetes.settings.ControllerSettings;
import io.headgate.kubernetes.values.ListenerBuilder;
import io.headgate.kubernetes.values.RouteBuilder;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * The listeners of one port of a Gateway, which become one Headgate listener and its hosts.
 *
 * <p>A name belongs to the listener with the most specific hostname, and only that listener's routes can match it. A
 * listener that is not valid keeps its names too, so that its requests never reach the routes of another.
 */
final class PortListeners {
    private static final MatchConfig EVERY_REQUEST =
            new MatchConfig(MatchConfig.PathMatch.Prefix.ROOT, Set.of(), List.of(), List.of());

    private final ParsedGateway gateway;
    private final GatewayPort port;
    private final Map<HostPattern, GatewayListener> listeners = new LinkedHashMap<>();
    private final List<BackendPool> pools = new ArrayList<>();

    /** The rules by the hostnames of the routes and listeners, oldest route first. */
    private final Map<HostPattern, List<RouteRules>> byHostname = new LinkedHashMap<>();

    /** A host with only the routes of its own hostname, and the rules that it was built from. */
    record OwnRoutes(List<RouteRules> rules, List<RouteConfig> routes, HostConfig host) {}

    /**
     * Distributes the routes among the hostnames.
     *
     * @param listeners at least one is valid, so their protocols do not conflict
     * @param attachments returns the routes of a listener, oldest first within each kind
     */
    PortListeners(
            ParsedGateway gateway,
            List<GatewayListener> listeners,
            Function<GatewayListener, List<RouteAttachment>> attachments) {
        this.gateway = gateway;
        this.port = listeners.getFirst().port();
        for (GatewayListener listener : listeners) {
            this.listeners.put(listener.hostname(), listener);
            byHostname.put(listener.hostname(), new ArrayList<>());
        }
        for (GatewayListener listener : listeners) {
            if (listener.isValid()) {
                attachments.apply(listener).forEach(attachment -> add(listener, attachment));
            }
        }
    }

    private void add(GatewayListener listener, RouteAttachment attachment) {
        for (HostPattern hostname : attachment.hostnames()) {
            if (owner(hostname).name().equals(listener.name())) {
                byHostname.computeIfAbsent(hostname, _ -> new ArrayList<>()).add(attachment.rules());
            }
        }
        pools.addAll(attachment.rules().pools());
    }

    /** Returns the listener with the most specific hostname among those that cover {@code hostname}. */
    private GatewayListener owner(HostPattern hostname) {
        if (listeners.size() == 1) {
            return listeners.values().iterator().next();
        }
        for (HostPattern covering : Hostnames.covering(hostname)) {
            GatewayListener listener = listeners.get(covering);
            if (listener != null) {
                return listener;
            }
        }
        throw new IllegalArgumentException("hostname: " + hostname + " (expected: one that a listener covers)");
    }

    private boolean has(ListenerProtocol protocol) {
        return listeners.values().stream().anyMatch(listener -> listener.protocol() == protocol);
    }

    /** Returns the pools of the routes, with repetitions. */
    List<BackendPool> pools() {
        return pools;
    }

    ListenerConfig listener(ControllerSettings settings, int podPort) {
        var builder = new ListenerBuilder(settings, position(), port.listenerName(), podPort);
        if (has(ListenerProtocol.HTTP)) {
            return builder.http().withExternalPort(port.number());
        }
        if (has(ListenerProtocol.HTTPS)) {
            var names = new TlsNames(certificates(), passthrough(), /* isolated= */ true);
            return builder.http3(gateway.http3().contains(port))
                    .https(List.of(), gateway.clientAuth().get(port.number()), names)
                    .withExternalPort(port.number());
        }
        if (has(ListenerProtocol.TLS)) {
            return builder.tcp(new Target.ByServerName(passthrough(), /* otherwise= */ null));
        }
        List<Share> shares = shares(Hostnames.ANY);
        return port.isUdp() ? builder.udp(shares) : builder.tcp(new Target.Split(shares));
    }

    private List<NamedCertificate> certificates() {
        return listeners.values().stream()
                .filter(listener -> listener.protocol() == ListenerProtocol.HTTPS)
                .map(listener ->
                        new NamedCertificate(listener.hostname(), listener.isValid() ? listener.keys() : List.of()))
                .toList();
    }

    private List<ServerName> passthrough() {
        if (!has(ListenerProtocol.TLS)) {
            return List.of();
        }
        return byHostname.keySet().stream()
                .filter(hostname -> owner(hostname).protocol() == ListenerProtocol.TLS)
                .map(hostname -> new ServerName(hostname, shares(hostname)))
                .toList();
    }

    /** Returns the backends of the oldest route, which gets all clients of a hostname or a port at layer 4. */
    private List<Share> shares(HostPattern hostname) {
        List<RouteRules> routes = byHostname.getOrDefault(hostname, List.of());
        return routes.isEmpty() ? List.of() : routes.getFirst().shares();
    }

    /**
     * Returns a host for each hostname, and one that responds with 404 to all other names. None at layer 4.
     *
     * @param cache what the previous translation has built for this port; updated
     */
    List<HostConfig> hosts(Map<HostPattern, OwnRoutes> cache) {
        cache.keySet().retainAll(byHostname.keySet());
        if (!has(ListenerProtocol.HTTP) && !has(ListenerProtocol.HTTPS)) {
            return List.of();
        }
        String listenerName = port.listenerName();
        SourcePosition position = position();
        boolean hasFallbacks = byHostname.entrySet().stream()
                .anyMatch(each -> !(each.getKey() instanceof HostPattern.Exact)
                        && !each.getValue().isEmpty());
        Map<HostPattern, List<RouteConfig>> sorted = new HashMap<>();
        List<HostConfig> hosts = new ArrayList<>(byHostname.size() + 1);
        byHostname.forEach((hostname, rules) -> {
            OwnRoutes own = cache.get(hostname);
            if (own == null || !own.rules.equals(rules)) {
                List<RouteConfig> ordered = inOrder(rules);
                own = new OwnRoutes(List.copyOf(rules), ordered, host(position, listenerName, hostname, ordered));
                cache.put(hostname, own);
            }
            List<RouteConfig> routes = hasFallbacks ? withFallbacks(hostname, own.routes, sorted) : own.routes;
            hosts.add(routes.equals(own.routes) ? own.host : host(position, listenerName, hostname, routes));
        });
        if (!byHostname.containsKey(Hostnames.ANY)) {
            hosts.add(host(position, listenerName, Hostnames.ANY, List.of()));
        }
        return Collections.unmodifiableList(hosts);
    }

    private static List<RouteConfig> inOrder(List<RouteRules> rules) {
        List<RankedRoute> ranked = new ArrayList<>();
        rules.forEach(each -> ranked.addAll(each.routes()));
        ranked.sort(RankedRoute.ORDER);
        return ranked.stream().map(RankedRoute::config).toList();
    }

    /**
     * Returns a hostname's own routes, followed by those of the less specific hostnames of the same listener.
     *
     * @param sorted a cache of the routes of less specific hostnames
     */
    private List<RouteConfig> withFallbacks(
            HostPattern hostname, List<RouteConfig> own, Map<HostPattern, List<RouteConfig>> sorted) {
        List<RouteConfig> routes = own;
        List<HostPattern> covering = Hostnames.covering(hostname);
        for (int i = 1; i < covering.size() && !listeners.containsKey(covering.get(i - 1)); i++) {
            List<RouteRules> wider = byHostname.getOrDefault(covering.get(i), List.of());
            if (!wider.isEmpty() && !matchesEveryRequest(routes)) {
                routes = union(routes, sorted.computeIfAbsent(covering.get(i), _ -> inOrder(wider)));
            }
        }
        return routes;
    }

    private static boolean matchesEveryRequest(List<RouteConfig> routes) {
        return !routes.isEmpty() && routes.getLast().match().equals(EVERY_REQUEST);
    }

    /** Concatenates routes. One that has both hostnames keeps its first place. */
    private static List<RouteConfig> union(List<RouteConfig> first, List<RouteConfig> second) {
        Map<String, RouteConfig> byName = new LinkedHashMap<>();
        Stream.concat(first.stream(), second.stream()).forEach(route -> byName.putIfAbsent(route.name(), route));
        return List.copyOf(byName.values());
    }

    private static HostConfig host(
            SourcePosition position, String listenerName, HostPattern hostname, List<RouteConfig> routes) {
        return HostConfig.builder(position, hostname, PathStrictness.FULL)
                .listeners(List.of(listenerName))
                .routeOrder(HostConfig.RouteOrder.FILE)
                .routes(routes.isEmpty() ? List.of(notFound(position)) : routes)
                .qualifier(listenerName)
                .build();
    }

    private static RouteConfig notFound(SourcePosition position) {
        return new RouteBuilder(position, "not-found")
                .match(EVERY_REQUEST)
                .action(ActionConfig.Respond.error(404, "no-route"))
                .build();
    }

    private SourcePosition position() {
        return gateway.object().id().position();
    }
}
