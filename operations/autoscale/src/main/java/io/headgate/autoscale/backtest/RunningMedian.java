package io.headgate.autoscale.backtest;

import java.util.Arrays;

/**
 * The median of the known values of the last few minutes. It matches what {@code ResourceDemand} computes for one
 * replica whose samples arrive in order, and updates a sorted list incrementally. Confined to its owner.
 */
final class RunningMedian {
    /** In the order of time, round and round. */
    private final double[] latest;

    private int next;

    private final double[] sorted;
    private int known;

    /** @param minutes that it is of */
    RunningMedian(int minutes) {
        latest = new double[minutes];
        Arrays.fill(latest, Double.NaN);
        sorted = new double[minutes];
    }

    /**
     * Adds a minute.
     *
     * @param amount NaN if it is not known
     * @return the median, of two the upper one; NaN if nothing is known
     */
    double add(double amount) {
        double leaving = latest[next];
        latest[next] = amount;
        next = next + 1 == latest.length ? 0 : next + 1;
        if (leaving >= 0) {
            remove(leaving);
        }
        if (amount >= 0) {
            insert(amount);
        }
        return known == 0 ? Double.NaN : sorted[known / 2];
    }

    private void remove(double amount) {
        int at = --known;
        double moved = sorted[at];
        while (moved != amount) {
            at--;
            double here = sorted[at];
            sorted[at] = moved;
            moved = here;
        }
    }

    private void insert(double amount) {
        int at = known++;
        while (at > 0 && sorted[at - 1] > amount) {
            sorted[at] = sorted[at - 1];
            at--;
        }
        sorted[at] = amount;
    }
}
