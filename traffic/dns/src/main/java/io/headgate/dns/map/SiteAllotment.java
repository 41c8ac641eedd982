package io.headgate.dns.map;

import java.util.Arrays;
import java.util.BitSet;

/** Computes how much client demand each site should take, from its capacity and existing load. Stateless. */
final class SiteAllotment {
    private SiteAllotment() {}

    /**
     * Fills sites to a share of their capacity; if that is too little for all demand, to the same higher share each.
     *
     * @param capacities above 0; at least one
     * @param loads what stands there already
     * @param share of the capacity
     * @return for each site what it has room for, together at least the demand
     */
    static double[] of(double[] capacities, double[] loads, double demand, double share) {
        double level = Math.max(share, level(capacities, loads, demand));
        double[] room = new double[capacities.length];
        for (int site = 0; site < room.length; site++) {
            room[site] = Math.max(0, level * capacities[site] - loads[site]);
        }
        return room;
    }

    /** The share to which the demand fills the sites when it is poured in like water. */
    private static double level(double[] capacities, double[] loads, double demand) {
        var dry = new BitSet(capacities.length);
        while (true) {
            double load = demand;
            double capacity = 0;
            for (int site = dry.nextClearBit(0); site < capacities.length; site = dry.nextClearBit(site + 1)) {
                load += loads[site];
                capacity += capacities[site];
            }
            double level = load / capacity;
            int before = dry.cardinality();
            for (int site = 0; site < capacities.length; site++) {
                // The lowest site is below the level, so it is never dry.
                if (loads[site] > level * capacities[site]) {
                    dry.set(site);
                }
            }
            if (dry.cardinality() == before) {
                return level;
            }
        }
    }

    /** How much of the demand is above the whole capacity of the sites; 0 if they can bear it. */
    static double unborne(double[] capacities, double[] loads, double demand) {
        double[] room = new double[capacities.length];
        for (int site = 0; site < room.length; site++) {
            room[site] = Math.max(0, capacities[site] - loads[site]);
        }
        return Math.max(0, demand - Arrays.stream(room).sum());
    }
}
