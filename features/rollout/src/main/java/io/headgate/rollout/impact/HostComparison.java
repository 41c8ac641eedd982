package io.headgate.rollout.impact;

import io.headgate.configuration.explain.MatchSummary;
import io.headgate.configuration.model.Configuration;
import io.headgate.configuration.model.HostConfig;
import io.headgate.configuration.model.HostPattern;
import io.headgate.configuration.model.ListenerConfig;
import io.headgate.configuration.model.MatchConfig;
import io.headgate.configuration.model.RouteConfig;
import io.headgate.rollout.analysis.BoundAddress;
import io.headgate.rollout.impact.Removal.Measure;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Finds the listener ports, hosts and routes that a change removes, and those that it points at other pools.
 *
 * <p>A route or host that existed before does not replace a removed one, although it may now get its requests: a
 * catch-all would otherwise hide every removal.
 */
final class HostComparison {
    /** A route or listener whose clients go to the pool {@code to}, which they did not before. */
    record Move(String subject, List<String> from, String to) {}

    private final List<Removal> removals = new ArrayList<>();
    private final List<Move> moves = new ArrayList<>();

    // The ports of the listeners, by name.
    private final Map<String, String> stablePorts = new HashMap<>();
    private final Map<String, String> nextPorts = new HashMap<>();

    private final Map<String, ListenerConfig> nextListenersByPort = new HashMap<>();
    private final Set<BoundAddress> nextAddresses = new HashSet<>();
    private final Set<HostPattern> stableNames = new HashSet<>();
    private final Map<HostPattern, List<HostConfig>> nextHosts = new HashMap<>();

    HostComparison(Configuration stable, Configuration next) {
        stable.listeners().forEach(listener -> stablePorts.put(listener.name(), port(listener)));
        for (ListenerConfig listener : next.listeners()) {
            nextPorts.put(listener.name(), port(listener));
            nextAddresses.add(BoundAddress.of(listener));
            nextListenersByPort.put(port(listener), listener);
        }
        for (HostConfig host : withRoutes(next)) {
            host.names()
                    .forEach(name -> nextHosts
                            .computeIfAbsent(name, _ -> new ArrayList<>())
                            .add(host));
        }
        withRoutes(stable).forEach(host -> stableNames.addAll(host.names()));
        stable.listeners().forEach(this::compare);
        withRoutes(stable).forEach(this::compare);
    }

    List<Removal> removals() {
        return removals;
    }

    List<Move> moves() {
        return moves;
    }

    private static List<HostConfig> withRoutes(Configuration configuration) {
        return configuration.hosts().stream()
                .filter(host -> !host.routes().isEmpty())
                .toList();
    }

    private static String port(ListenerConfig listener) {
        return BoundAddress.of(listener).port();
    }

    private void compare(ListenerConfig listener) {
        ListenerConfig successor = nextListenersByPort.get(port(listener));
        String lost = BoundAddress.of(listener).lostIn(nextAddresses);
        if (lost != null) {
            Measure measure = switch (listener) {
                case ListenerConfig.Http _ -> Measure.REQUESTS;
                case ListenerConfig.Tcp _, ListenerConfig.Udp _ -> Measure.CONNECTIONS;
                case ListenerConfig.Kernel _, ListenerConfig.RateLimit _ -> Measure.NONE;
            };
            removals.add(new Removal(
                    lost + " of listener " + listener.name(),
                    List.of("listeners/" + listener.name()),
                    measure,
                    measure == Measure.NONE ? List.of() : List.of(RecentTraffic.listenerKey(listener.name()))));
        }
        if (listener instanceof ListenerConfig.Layer4 before
                && successor instanceof ListenerConfig.Layer4 after
                && before.name().equals(after.name())) {
            noteMoves("listener " + after.name(), List.copyOf(before.pools()), List.copyOf(after.pools()));
        }
    }

    private void noteMoves(String subject, List<String> from, List<String> to) {
        to.stream().filter(pool -> !from.contains(pool)).forEach(pool -> moves.add(new Move(subject, from, pool)));
    }

    private void compare(HostConfig host) {
        List<String> traffic = List.of(RecentTraffic.hostKey(host.id()));
        List<HostPattern> lost = host.names().stream()
                .filter(name -> successor(host, name) == null)
                .toList();
        if (lost.size() == host.names().size()) {
            removals.add(new Removal("host " + host.id(), List.of(host.id()), Measure.REQUESTS, traffic));
            return;
        }
        for (HostPattern name : lost) {
            removals.add(new Removal(
                    "the name " + name + " of host " + host.id(),
                    List.of(name.toString(), host.id()),
                    Measure.REQUESTS_OF_HOST,
                    traffic));
        }
        // The names of a host may have gone to several, of which the first stands for all.
        HostConfig successor = host.names().stream()
                .flatMap(name -> Stream.ofNullable(successor(host, name)))
                .findFirst()
                .orElseThrow();
        Set<String> kept = ports(successor.listeners(), nextPorts);
        for (String port : ports(host.listeners(), stablePorts)) {
            if (!kept.contains(port) && nextListenersByPort.containsKey(port)) {
                removals.add(new Removal(
                        "host " + host.id() + " on " + port, List.of(host.id()), Measure.REQUESTS_OF_HOST, traffic));
            }
        }
        if (!host.routes().equals(successor.routes())) {
            compareRoutes(host, successor, kept);
        }
    }

    private static Set<String> ports(List<String> listeners, Map<String, String> ports) {
        return listeners.stream()
                .map(name -> ports.getOrDefault(name, name))
                .collect(Collectors.toCollection(LinkedHashSet::new));
    }

    /** Returns the host that has this name after the change, or a new wildcard that matches it; or null. */
    private @Nullable HostConfig successor(HostConfig host, HostPattern name) {
        List<HostConfig> found = nextHosts.get(name);
        for (HostPattern wider = wider(name); found == null && wider != null; wider = wider(wider)) {
            found = nextHosts.get(wider);
            if (found != null && stableNames.contains(wider) && !host.names().contains(wider)) {
                return null;
            }
        }
        return found == null
                ? null
                : found.stream()
                        .filter(each -> each.id().equals(host.id()))
                        .findFirst()
                        .orElse(found.getFirst());
    }

    private static @Nullable HostPattern wider(HostPattern pattern) {
        return switch (pattern) {
            case HostPattern.Exact(var name) -> wildcardAbove(name);
            case HostPattern.Wildcard(var suffix) -> wildcardAbove(suffix);
            case HostPattern.Any _ -> null;
        };
    }

    private static HostPattern wildcardAbove(String name) {
        int dot = name.indexOf('.');
        return dot < 0 ? new HostPattern.Any() : new HostPattern.Wildcard(name.substring(dot + 1));
    }

    /** A route's conditions with one of its paths, on one port. */
    private record Branch(String port, MatchConfig match, RouteConfig route) {
        /** A route that is reached only by its name has no conditions of its own. */
        String identity() {
            return port + " " + route.visibility() + " "
                    + (route.visibility() == RouteConfig.Visibility.BY_NAME ? route.name() : RouteIdentity.of(match));
        }

        boolean covers(Branch other) {
            return port.equals(other.port)
                    && route.visibility() == other.route.visibility()
                    && route.visibility() != RouteConfig.Visibility.BY_NAME
                    && RouteIdentity.covers(match, other.match);
        }
    }

    private static List<Branch> branches(HostConfig host, RouteConfig route, Map<String, String> ports) {
        return ports(route.listeners().isEmpty() ? host.listeners() : route.listeners(), ports).stream()
                .flatMap(port -> route.match().alternatives().stream().map(match -> new Branch(port, match, route)))
                .toList();
    }

    /** @param kept the ports on which the host is still served; the loss of another is not reported for each route */
    private void compareRoutes(HostConfig host, HostConfig successor, Set<String> kept) {
        Set<String> known = new HashSet<>();
        host.routes().forEach(route -> branches(host, route, stablePorts).forEach(each -> known.add(each.identity())));
        Map<String, Branch> same = new HashMap<>();
        List<Branch> added = new ArrayList<>();
        for (RouteConfig route : successor.routes()) {
            for (Branch branch : branches(successor, route, nextPorts)) {
                String identity = branch.identity();
                if (same.putIfAbsent(identity, branch) == null && !known.contains(identity)) {
                    added.add(branch);
                }
            }
        }
        noteTakeovers(host, added);
        for (int index = 0; index < host.routes().size(); index++) {
            RouteConfig route = host.routes().get(index);
            Set<String> pools = new LinkedHashSet<>();
            boolean isRemoved = false;
            for (Branch branch : branches(host, route, stablePorts)) {
                // Of two routes with the same conditions, only the first gets requests.
                if (kept.contains(branch.port) && known.remove(branch.identity())) {
                    Branch next = same.get(branch.identity());
                    if (next == null) {
                        next = added.stream()
                                .filter(each -> each.covers(branch))
                                .findFirst()
                                .orElse(null);
                    }
                    isRemoved |= next == null;
                    pools.addAll(next == null ? List.of() : next.route.reachablePools());
                }
            }
            String label = host.id() + "/" + (route.isNamed() ? route.name() : index);
            String subject = "route " + label + " (" + MatchSummary.of(route.match()) + ")";
            noteMoves(subject, route.reachablePools(), List.copyOf(pools));
            if (isRemoved) {
                removals.add(new Removal(
                        subject,
                        List.of(label, host.id() + "/" + index, host.id()),
                        Measure.REQUESTS,
                        List.of(RecentTraffic.routeKey(host.id(), route))));
            }
        }
    }

    /** Notes the new routes that take a part of an earlier route's requests to another pool. */
    private void noteTakeovers(HostConfig host, List<Branch> added) {
        if (added.isEmpty()) {
            return;
        }
        List<Branch> earlier = host.routes().stream()
                .flatMap(route -> branches(host, route, stablePorts).stream())
                .toList();
        Set<RouteConfig> noted = Collections.newSetFromMap(new IdentityHashMap<>());
        for (Branch branch : added) {
            List<String> from = earlier.stream()
                    .filter(each -> each.covers(branch))
                    .findFirst()
                    .map(each -> each.route.reachablePools())
                    .orElse(List.of());
            if (!from.isEmpty() && noted.add(branch.route)) {
                noteMoves(
                        "the requests of the new route of " + host.id() + " (" + MatchSummary.of(branch.route.match())
                                + ")",
                        from,
                        branch.route.reachablePools());
            }
        }
    }
}
