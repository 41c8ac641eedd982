package io.headgate.cli.dns;

import io.headgate.dns.map.MapProblem;
import io.headgate.dns.steering.SiteMap;
import io.headgate.dns.steering.SiteStates;
import io.headgate.dns.steering.SteeredHost;
import io.headgate.dns.steering.SteeringPolicy;
import io.headgate.dns.wire.IpAddress;
import io.headgate.dns.wire.IpPrefix;
import io.headgate.node.dns.DnsExplainer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The difference that another configuration would make to the DNS responses for one host.
 *
 * @param moves the networks that would be sent to another site, sorted by demand if it is known, otherwise by network
 * @param movedPercent the share of the demand that would move; null if the demand is unknown
 * @param nowMillis the mean round-trip time to the sites in the current responses; null if unknown
 * @param thenMillis the same mean under the other configuration
 */
public record DnsMapChange(
        String host,
        List<Move> moves,
        @Nullable Double movedPercent,
        @Nullable Double nowMillis,
        @Nullable Double thenMillis) {

    private static final List<IpPrefix> EVERYBODY = List.of(IpPrefix.parse("0.0.0.0/0"), IpPrefix.parse("::/0"));

    /**
     * A network that would be answered another site.
     *
     * @param from sites, separated by spaces where there are several
     * @param demandPercent of the host's demand; null if it is not known
     * @param fromMillis the round trip; null if it is not known
     */
    public record Move(
            String network,
            String from,
            String to,
            @Nullable Double demandPercent,
            @Nullable Double fromMillis,
            @Nullable Double toMillis) {}

    /** A host's answers by the order of sites that the map has for a client. */
    private static final class Answers {
        private final SteeredHost host;
        private final SiteStates states;
        private final Map<IpPrefix, List<String>> networks;
        private final Map<List<String>, String> byOrder = new HashMap<>();

        Answers(SteeredHost host, SiteStates states) {
            this.host = host;
            this.states = states;
            networks = host.policy() instanceof SteeringPolicy.Nearest(var map, var _) ? map.networks() : Map.of();
        }

        /**
         * Returns the sites that DNS selects for clients in this network, excluding any narrower network in either map.
         */
        String of(IpPrefix network) {
            for (int length = network.length(); length >= 0; length--) {
                List<String> order = networks.get(IpPrefix.around(network.address(), length));
                if (order != null) {
                    return of(order);
                }
            }
            return of(List.of());
        }

        private String of(List<String> order) {
            return byOrder.computeIfAbsent(order, this::answered);
        }

        private String answered(List<String> order) {
            SteeringPolicy policy = host.policy() instanceof SteeringPolicy.Nearest(var _, var sites)
                    ? new SteeringPolicy.Nearest(SiteMap.of(Map.of(), order), sites)
                    : host.policy();
            var alike = new SteeredHost(host.name(), host.ttlSeconds(), policy, host.whenAllDown(), host.addresses());
            return DnsExplainer.shown(DnsExplainer.answered(alike, states, new IpAddress.V4(0)));
        }
    }

    /**
     * Compares the answers.
     *
     * @param sites whose round trips the measured networks have, in their order
     * @param measured clients; none if nothing is known of them, and then the networks of the maps are compared
     */
    public static DnsMapChange of(
            SteeredHost now,
            SiteStates statesNow,
            SteeredHost then,
            SiteStates statesThen,
            List<String> sites,
            List<MapProblem.Network> measured) {
        var answersNow = new Answers(now, statesNow);
        var answersThen = new Answers(then, statesThen);
        Set<IpPrefix> networks = new HashSet<>(EVERYBODY);
        networks.addAll(answersNow.networks.keySet());
        networks.addAll(answersThen.networks.keySet());
        var pairs = new HashMap<IpPrefix, List<String>>();
        networks.forEach(network -> pairs.put(network, List.of(answersNow.of(network), answersThen.of(network))));
        SiteMap changes = SiteMap.of(pairs, List.of());
        String host = now.name().withoutDot();
        return measured.isEmpty() ? ofMaps(host, changes) : ofClients(host, changes, sites, measured);
    }

    private static DnsMapChange ofMaps(String host, SiteMap changes) {
        var moves = new ArrayList<Move>();
        changes.networks().forEach((network, pair) -> {
            if (!pair.getFirst().equals(pair.getLast())) {
                moves.add(new Move(network.toString(), pair.getFirst(), pair.getLast(), null, null, null));
            }
        });
        return new DnsMapChange(host, moves, null, null, null);
    }

    private static DnsMapChange ofClients(
            String host, SiteMap changes, List<String> sites, List<MapProblem.Network> measured) {
        double demand =
                measured.stream().mapToDouble(MapProblem.Network::demand).sum();
        double moved = 0;
        double known = 0;
        double now = 0;
        double then = 0;
        var moves = new ArrayList<Move>();
        for (MapProblem.Network network : measured) {
            List<String> pair = changes.orderOf(network.prefix().address());
            Double from = millis(network, sites, pair.getFirst());
            Double to = millis(network, sites, pair.getLast());
            if (from != null && to != null) {
                known += network.demand();
                now += network.demand() * from;
                then += network.demand() * to;
            }
            if (!pair.getFirst().equals(pair.getLast())) {
                moved += network.demand();
                double percent = 100 * network.demand() / demand;
                moves.add(new Move(network.prefix().toString(), pair.getFirst(), pair.getLast(), percent, from, to));
            }
        }
        moves.sort(Comparator.comparing(Move::demandPercent, Comparator.nullsLast(Comparator.reverseOrder()))
                .thenComparing(Move::network));
        return new DnsMapChange(
                host, moves, 100 * moved / demand, known == 0 ? null : now / known, known == 0 ? null : then / known);
    }

    /** Null if it is not known, or several sites are answered. */
    private static @Nullable Double millis(MapProblem.Network network, List<String> sites, String site) {
        int index = sites.indexOf(site);
        return index < 0 || Double.isNaN(network.millis(index)) ? null : network.millis(index);
    }
}
