package io.headgate.dns.map;

import io.headgate.dns.wire.IpPrefix;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Map;

/**
 * The input of {@link MapSolver}: sites with their capacity, client networks with their demand and latencies, and the
 * previous map. Demand, load and capacity share one additive unit, such as requests or new connections per second.
 *
 * @param sites {@code 1..64}, in the order in which they are taken when there is nothing to choose by
 * @param networks the clients, {@code 0..131072} networks, each once
 * @param before the site of each network in the map that is in force; empty if there is none
 */
public record MapProblem(List<Site> sites, List<Network> networks, Map<IpPrefix, String> before, MapGoals goals) {
    /** The search for a way between sites is quadratic in them. */
    public static final int MAX_SITES = 64;

    /** A table of costs with {@link #MAX_SITES} takes 64 MiB then. */
    public static final int MAX_NETWORKS = 1 << 17;

    /** Whether clients may be sent to a site. */
    public enum State {
        /** Takes clients. */
        UP,
        /** Serves nobody. */
        DOWN,
        /** Serves who is there, and is being emptied. */
        DRAINED
    }

    /**
     * A site.
     *
     * @param capacity all the load it can bear, above 0
     * @param otherLoad load that does not come from the networks of the map, 0 or more
     */
    public record Site(String name, double capacity, double otherLoad, State state) {
        /** Checks ranges. */
        public Site {
            if (!(capacity > 0) || Double.isInfinite(capacity)) {
                throw new IllegalArgumentException("capacity of " + name + ": " + capacity + " (expected: above 0)");
            }
            if (!(otherLoad >= 0) || Double.isInfinite(otherLoad)) {
                throw new IllegalArgumentException(
                        "other load of " + name + ": " + otherLoad + " (expected: 0 or more)");
            }
        }
    }

    /** Clients whose addresses begin alike. Immutable. */
    public static final class Network {
        private final IpPrefix prefix;
        private final double demand;
        private final float[] millis;

        /**
         * A network.
         *
         * @param demand above 0
         * @param millis the round trip to each site, in the order of {@link MapProblem#sites}, 0 or more; NaN where it
         *     is not known
         */
        public Network(IpPrefix prefix, double demand, double... millis) {
            if (!(demand > 0) || Double.isInfinite(demand)) {
                throw new IllegalArgumentException("demand of " + prefix + ": " + demand + " (expected: above 0)");
            }
            this.prefix = prefix;
            this.demand = demand;
            this.millis = new float[millis.length];
            for (int site = 0; site < millis.length; site++) {
                if (millis[site] < 0 || Double.isInfinite(millis[site])) {
                    throw new IllegalArgumentException(
                            "round trip of " + prefix + ": " + millis[site] + " ms (expected: 0 or more, or NaN)");
                }
                this.millis[site] = (float) millis[site];
            }
        }

        /** The clients' addresses. */
        public IpPrefix prefix() {
            return prefix;
        }

        /** The load that they cause, wherever they are sent. */
        public double demand() {
            return demand;
        }

        /** The round trip to the site of that index; NaN if it is not known. */
        public double millis(int site) {
            return millis[site];
        }

        @Override
        public String toString() {
            return prefix + " demand " + demand + " ms " + Arrays.toString(millis);
        }
    }

    /** Checks sizes, and that names and networks are there once. */
    public MapProblem {
        sites = List.copyOf(sites);
        networks = List.copyOf(networks);
        before = Map.copyOf(before);
        if (sites.isEmpty() || sites.size() > MAX_SITES) {
            throw new IllegalArgumentException("sites: " + sites.size() + " (expected: 1.." + MAX_SITES + ")");
        }
        if (networks.size() > MAX_NETWORKS) {
            throw new IllegalArgumentException("networks: " + networks.size() + " (expected: 0.." + MAX_NETWORKS + ")");
        }
        var names = new HashSet<String>();
        for (Site site : sites) {
            if (!names.add(site.name())) {
                throw new IllegalArgumentException("sites: " + site.name() + " twice (expected: each once)");
            }
        }
        var prefixes = new HashSet<IpPrefix>();
        for (Network network : networks) {
            if (!prefixes.add(network.prefix())) {
                throw new IllegalArgumentException("networks: " + network.prefix() + " twice (expected: each once)");
            }
            if (network.millis.length != sites.size()) {
                throw new IllegalArgumentException("round trips of " + network.prefix() + ": " + network.millis.length
                        + " (expected: one for each of " + sites.size() + " sites)");
            }
        }
    }
}
