package io.headgate.dns.map;

import io.headgate.dns.steering.NetworkKey;
import io.headgate.dns.wire.IpPrefix;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The merged round-trip time reports of all nodes. Reports may arrive in any order, by any path and more than once: the
 * latest of each node counts, so {@link #merge} is commutative, associative and idempotent. Immutable.
 *
 * <h2>From samples to a table</h2>
 *
 * A network stands in the map when at least {@value #ENOUGH} round trips are known of it. Those with fewer stand in it
 * together, as the wider network around them: a map's longest prefix counts. Where a network has not been seen at a
 * site often enough, what is known of the wider one is taken; where that is not known either, the way is unknown.
 * Nothing wider still is asked: a site is mostly reached by clients who are near, so what all of its clients have in
 * common would make it look near to everybody.
 *
 * <p>So clients of every network have to be seen at more than their own site now and then. A page that loads a small
 * file from two sites at random does that.
 */
public record FleetRoundTrips(Map<String, RoundTripReport> latest) {
    /** Nothing is known. */
    public static final FleetRoundTrips NONE = new FleetRoundTrips(Map.of());

    /** Round trips that have to be known of a network. */
    public static final int ENOUGH = 8;

    /** A node serves as many clients as it last said, until it has been silent for so long: then it serves none. */
    static final int SILENCE_SECONDS = 15 * 60;

    /** Copies. */
    public FleetRoundTrips {
        latest = Map.copyOf(latest);
    }

    /** Knows one report. */
    public static FleetRoundTrips of(RoundTripReport report) {
        return new FleetRoundTrips(Map.of(report.node(), report));
    }

    /** What both know. */
    public FleetRoundTrips merge(FleetRoundTrips other) {
        var merged = new HashMap<>(latest);
        other.latest.forEach((node, report) ->
                merged.merge(node, report, (mine, theirs) -> theirs.atSeconds() > mine.atSeconds() ? theirs : mine));
        return new FleetRoundTrips(merged);
    }

    /**
     * The clients as a {@link MapProblem} has them. Demand is in new connections a second.
     *
     * @param sites in the order of the problem
     */
    public List<MapProblem.Network> networks(List<String> sites, long nowSeconds) {
        Map<IpPrefix, Seen> all = seen(sites, nowSeconds);
        all.forEach((network, seen) -> {
            // What stands in the map for itself is not counted again around it.
            Seen wider = all.get(NetworkKey.wider(network));
            if (seen.isEnough() && wider != null && wider != seen) {
                wider.demandWithin += seen.demand();
            }
        });
        var networks = new ArrayList<MapProblem.Network>();
        all.forEach((network, seen) -> {
            double demand = seen.demand() - seen.demandWithin;
            if (seen.isEnough() && demand > 0) {
                networks.add(new MapProblem.Network(
                        network, demand, seen.millis(all.getOrDefault(NetworkKey.wider(network), seen))));
            }
        });
        return networks;
    }

    /** Whether clients came to these sites of late, enough from one network or not. */
    public boolean hasClients(List<String> sites, long nowSeconds) {
        return seen(sites, nowSeconds).values().stream().anyMatch(seen -> seen.demand() > 0);
    }

    private Map<IpPrefix, Seen> seen(List<String> sites, long nowSeconds) {
        var all = new HashMap<IpPrefix, Seen>();
        // In the order of their names: sums of fractions depend on the order.
        for (RoundTripReport report : new TreeMap<>(latest).values()) {
            int site = sites.indexOf(report.site());
            if (site >= 0) {
                long age = nowSeconds - report.atSeconds();
                report.samples()
                        .forEach((network, sample) -> all.computeIfAbsent(network, _ -> new Seen(sites.size()))
                                .add(site, aged(sample, age)));
            }
        }
        return all;
    }

    private static NetworkSample aged(NetworkSample sample, long seconds) {
        return new NetworkSample(
                sample.after(seconds).weight(), sample.micros(), seconds <= SILENCE_SECONDS ? sample.recent() : 0);
    }

    /** A network as all nodes together see it. */
    private static final class Seen {
        /** Null where nobody was seen. */
        private final @Nullable NetworkSample[] bySite;

        /** The demand of narrower networks that stand in the map for themselves. */
        private double demandWithin;

        Seen(int sites) {
            bySite = new @Nullable NetworkSample[sites];
        }

        void add(int site, NetworkSample sample) {
            NetworkSample others = bySite[site];
            bySite[site] = others == null ? sample : others.plus(sample);
        }

        double demand() {
            double demand = 0;
            for (NetworkSample sample : bySite) {
                demand += sample == null ? 0 : sample.connectionsPerSecond();
            }
            return demand;
        }

        boolean isEnough() {
            double weight = 0;
            for (NetworkSample sample : bySite) {
                weight += sample == null ? 0 : sample.weight();
            }
            return weight >= ENOUGH;
        }

        double[] millis(Seen wider) {
            double[] millis = new double[bySite.length];
            for (int site = 0; site < millis.length; site++) {
                double own = millis(site);
                millis[site] = Double.isNaN(own) ? wider.millis(site) : own;
            }
            return millis;
        }

        private double millis(int site) {
            NetworkSample sample = bySite[site];
            return sample == null || sample.weight() < ENOUGH ? Double.NaN : sample.micros() / 1_000;
        }
    }
}
