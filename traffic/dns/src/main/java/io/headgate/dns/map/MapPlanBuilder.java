package io.headgate.dns.map;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/**
 * Turns the numeric result of {@link MapSolver} into a {@link MapPlan} with site names and the reason for each choice.
 * Site indexes refer to {@code usable}.
 */
final class MapPlanBuilder {
    private final MapProblem problem;
    private final List<MapProblem.Network> networks;
    private final int[] usable;
    private final int[] before;
    private final int[] next;
    private final int[] homes;

    /** By index of the site: now, and when all moves are made. */
    private final double[] loads;

    private final double[] nextLoads;

    MapPlanBuilder(
            MapProblem problem,
            List<MapProblem.Network> networks,
            int[] usable,
            int[] before,
            int[] next,
            int[] homes) {
        this.problem = problem;
        this.networks = networks;
        this.usable = usable;
        this.before = before;
        this.next = next;
        this.homes = homes;
        loads = loads(homes);
        nextLoads = loads(next);
    }

    private double[] loads(int[] places) {
        double[] sums =
                problem.sites().stream().mapToDouble(MapProblem.Site::otherLoad).toArray();
        for (int network = 0; network < places.length; network++) {
            if (places[network] >= 0) {
                sums[usable[places[network]]] += networks.get(network).demand();
            }
        }
        return sums;
    }

    /**
     * The whole plan.
     *
     * @param seconds the site of each network when its first is lost; -1 for none
     * @param unborne by position
     */
    MapPlan plan(int[] seconds, double[] unborne) {
        var entries = new ArrayList<MapPlan.Entry>(networks.size());
        double moved = 0;
        double waiting = 0;
        for (int network = 0; network < homes.length; network++) {
            double demand = networks.get(network).demand();
            String old = problem.before().get(networks.get(network).prefix());
            MapPlan.Entry entry = entry(network, seconds[network]);
            entries.add(entry);
            moved += old == null
                            || entry.sites().isEmpty()
                            || old.equals(entry.sites().getFirst())
                    ? 0
                    : demand;
            waiting += homes[network] == next[network] ? 0 : demand;
        }
        var sites = new ArrayList<MapPlan.SiteLoad>();
        int position = 0;
        for (int site = 0; site < loads.length; site++) {
            boolean used = position < usable.length && usable[position] == site;
            sites.add(new MapPlan.SiteLoad(problem.sites().get(site), loads[site], used ? unborne[position++] : 0));
        }
        return new MapPlan(entries, sites, moved, waiting);
    }

    private MapPlan.Entry entry(int index, int second) {
        MapProblem.Network network = networks.get(index);
        if (homes[index] < 0) {
            return new MapPlan.Entry(network.prefix(), network.demand(), List.of(), Double.NaN, List.of());
        }
        int home = usable[homes[index]];
        List<String> sites = second < 0 ? List.of(name(home)) : List.of(name(home), name(usable[second]));
        return new MapPlan.Entry(
                network.prefix(), network.demand(), sites, network.millis(home), passedOver(index, home));
    }

    private String name(int site) {
        return problem.sites().get(site).name();
    }

    private List<MapPlan.PassedOver> passedOver(int index, int home) {
        MapProblem.Network network = networks.get(index);
        List<MapPlan.PassedOver> nearer = List.of();
        for (int site = 0; site < loads.length; site++) {
            double by = network.millis(home) - network.millis(site);
            if (by > 0) {
                nearer = nearer.isEmpty() ? new ArrayList<>() : nearer;
                nearer.add(new MapPlan.PassedOver(name(site), by, why(index, home, site, by)));
            }
        }
        if (nearer.size() > 1) {
            nearer.sort(Comparator.comparingDouble(passed -> -passed.nearerByMillis()));
        }
        return nearer;
    }

    private MapPlan.Why why(int index, int home, int site, double by) {
        MapProblem.State state = problem.sites().get(site).state();
        if (state != MapProblem.State.UP) {
            return new MapPlan.Why.Unavailable(state);
        }
        if (usable[next[index]] == site) {
            return new MapPlan.Why.Later();
        }
        boolean stays = before[index] >= 0 && usable[before[index]] == home;
        if (stays && by <= problem.goals().movePriceMillis()) {
            return new MapPlan.Why.NotWorthAMove();
        }
        return new MapPlan.Why.Full(nextLoads[site] / problem.sites().get(site).capacity());
    }
}
