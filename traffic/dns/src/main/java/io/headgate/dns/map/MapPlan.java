package io.headgate.dns.map;

import io.headgate.dns.steering.SiteMap;
import io.headgate.dns.wire.IpPrefix;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * The result of {@link MapSolver}: the sites assigned to each client network, with the reasons and the resulting load
 * of each site.
 *
 * @param entries one for each network, in ascending order
 * @param sites what the map does to each site, in the order of the problem
 * @param movedDemand demand that another site gets than before
 * @param waitingDemand demand that later maps will move, because this one has moved enough
 */
public record MapPlan(List<Entry> entries, List<SiteLoad> sites, double movedDemand, double waitingDemand) {

    /**
     * The sites of a network.
     *
     * @param sites the one that serves it, and the one that will when the first is lost; none if no site is up
     * @param millis the round trip to the first; NaN if it is not known
     * @param passedOver the sites that are nearer, the nearest first
     */
    public record Entry(
            IpPrefix network, double demand, List<String> sites, double millis, List<PassedOver> passedOver) {
        /** Copies. */
        public Entry {
            sites = List.copyOf(sites);
            passedOver = List.copyOf(passedOver);
        }

        /** Why the first site, for people. */
        public String reason() {
            if (sites.isEmpty()) {
                return "no site is up";
            }
            if (!passedOver.isEmpty()) {
                return passedOver.stream().map(PassedOver::toString).collect(Collectors.joining("; "));
            }
            return Double.isNaN(millis) ? "round trip unknown" : "nearest, " + MapPlan.millis(millis);
        }
    }

    /** A site that is nearer than the one that was chosen. */
    public record PassedOver(String site, double nearerByMillis, Why why) {
        @Override
        public String toString() {
            return site + " is nearer by " + millis(nearerByMillis) + " but " + why;
        }
    }

    /** Why a nearer site was not chosen. */
    public sealed interface Why {
        /** It takes no clients. */
        record Unavailable(MapProblem.State state) implements Why {
            @Override
            public String toString() {
                return state.name().toLowerCase(Locale.ROOT);
            }
        }

        /** Others gain more by what room there is; {@code load} is the share of its capacity. */
        record Full(double load) implements Why {
            @Override
            public String toString() {
                return "at " + Math.round(100 * load) + "%";
            }
        }

        /** So little nearer that it is not worth a move. */
        record NotWorthAMove() implements Why {
            @Override
            public String toString() {
                return "the gain is too small";
            }
        }

        /** A later map goes there. */
        record Later() implements Why {
            @Override
            public String toString() {
                return "the move limit is reached";
            }
        }
    }

    /**
     * What a site gets.
     *
     * @param load with what does not come from the networks
     * @param unborneIfLost demand that would stand above the capacity of the others if this site were lost; 0 if they
     *     can bear it
     */
    public record SiteLoad(MapProblem.Site site, double load, double unborneIfLost) {
        /** The share of its capacity. */
        public double share() {
            return load / site.capacity();
        }
    }

    /** Copies. */
    public MapPlan {
        entries = List.copyOf(entries);
        sites = List.copyOf(sites);
    }

    /** The site of each network: what the next problem has as its map before. */
    public Map<IpPrefix, String> homes() {
        var homes = new HashMap<IpPrefix, String>();
        for (Entry entry : entries) {
            if (!entry.sites().isEmpty()) {
                homes.put(entry.network(), entry.sites().getFirst());
            }
        }
        return homes;
    }

    /**
     * What DNS answers by.
     *
     * @param otherwise the sites for clients in none of the networks
     */
    public SiteMap siteMap(List<String> otherwise) {
        return SiteMap.of(entries.stream().collect(Collectors.toMap(Entry::network, Entry::sites)), otherwise);
    }

    /** The mean round trip of a unit of demand whose way is known; NaN if there is none. */
    public double meanMillis() {
        double sum = 0;
        double demand = 0;
        for (Entry entry : entries) {
            if (!Double.isNaN(entry.millis())) {
                sum += entry.demand() * entry.millis();
                demand += entry.demand();
            }
        }
        return sum / demand;
    }

    private static String millis(double millis) {
        return millis < 10
                ? String.format(Locale.ROOT, "%.1f ms", millis)
                : String.format(Locale.ROOT, "%.0f ms", millis);
    }
}
