package io.headgate.importer.haproxy;

import io.headgate.importer.haproxy.AclCondition.Subject;
import io.headgate.importer.haproxy.AclCondition.ValueTest;
import io.headgate.importer.output.OutputMap;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * Expresses routes that differ only in the client's address as one pool and the key {@code access}.
 *
 * <p>The networks in the conditions nest, so all addresses with the same longest matching network take the same route.
 * Each network is therefore evaluated once, and is listed if its result differs from that of the network around it.
 * Used once.
 */
final class TcpAccess {
    /** @param access empty if every client is allowed */
    record Outcome(Optional<String> pool, OutputMap access) {}

    private final List<PlannedRoute> routes;
    private final IdentityHashMap<AclCondition, Set<String>> prefixesOfTests = new IdentityHashMap<>();

    /** By the family and the bits of their prefixes, so that a network precedes those within it. */
    private final Map<String, String> networks = new TreeMap<>();

    private TcpAccess(List<PlannedRoute> routes) {
        this.routes = routes;
    }

    /** Returns nothing if the routes test anything else, or have several pools. */
    static Optional<Outcome> of(List<PlannedRoute> routes) {
        List<String> pools = routes.stream()
                .flatMap(route -> Stream.ofNullable(route.settings().get("pool")))
                .map(String::valueOf)
                .distinct()
                .toList();
        var access = new TcpAccess(routes);
        for (PlannedRoute route : routes) {
            for (AclCondition leaf :
                    route.guard().stream().flatMap(AclCondition::leaves).toList()) {
                if (!(leaf instanceof ValueTest test) || test.subject() != Subject.CLIENT) {
                    return Optional.empty();
                }
                access.add(test);
            }
        }
        return pools.size() > 1
                ? Optional.empty()
                : Optional.of(new Outcome(pools.stream().findFirst(), access.lists()));
    }

    private void add(ValueTest test) {
        Set<String> prefixes = new HashSet<>();
        for (AclPattern network : test.patterns()) {
            String[] parts = network.text().split("/", -1);
            byte[] address = InetAddress.ofLiteral(parts[0]).getAddress();
            var bits = new StringBuilder(address.length == 4 ? "4" : "6");
            for (int bit = 0; bit < Integer.parseInt(parts[1]); bit++) {
                bits.append((address[bit / Byte.SIZE] >> (7 - bit % Byte.SIZE)) & 1);
            }
            prefixes.add(bits.toString());
            networks.put(bits.toString(), network.text());
        }
        prefixesOfTests.put(test, prefixes);
    }

    private OutputMap lists() {
        var access = new OutputMap();
        boolean allowsOthers = isAllowed(List.of());
        List<String> enclosing = new ArrayList<>();
        networks.forEach((bits, network) -> {
            enclosing.removeIf(outer -> !bits.startsWith(outer));
            boolean around = isAllowed(enclosing);
            enclosing.add(bits);
            if (isAllowed(enclosing) != around) {
                access.add(around ? "deny" : "allow", network);
            }
        });
        if (allowsOthers && access.has("allow")) {
            access.add("allow", "all");
        }
        return allowsOthers || access.has("allow") ? access : access.add("deny", "all");
    }

    /** Whether a client reaches the pool if it is in exactly these networks. */
    private boolean isAllowed(List<String> enclosing) {
        UnaryOperator<AclCondition> decide = test ->
                AclCondition.of(enclosing.stream().anyMatch(prefixesOfTests.getOrDefault(test, Set.of())::contains));
        return routes.stream()
                .filter(route -> route.guard().stream()
                        .allMatch(each -> each.mapLeaves(decide).equals(AclCondition.always())))
                .findFirst()
                .filter(route -> route.settings().has("pool"))
                .isPresent();
    }
}
