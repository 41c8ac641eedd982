package io.headgate.limit;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/**
 * Divides a total among claims by exact weighted max-min fairness.
 *
 * <p>Source: D. Bertsekas, R. Gallager, "Data Networks", 2nd edition, 6.5.2. The picture is water that is filled into
 * vessels side by side: it rises in all of them alike, and a vessel that is full takes no more. So a claim below the
 * level gets all that it wants, and all others get the same for each unit of weight. Nobody can get more without taking
 * it from somebody who has no more than he.
 *
 * <p>Claims are looked at in the order of what they want for a unit of weight. As long as the next one wants no more
 * than its part of what is left, it gets that; from the first one on that wants more, all get their parts. Sorting
 * makes it O(n log n).
 *
 * <p>Worked number: of 400, claims of 300, 120, 40 and 5 get 235, 120, 40 and 5. If 5 was divided among 3 that want
 * more, each would get 1: parts are rounded down, so at most as many units are left over as there are claims.
 *
 * <p>Stateless.
 */
public final class MaxMinFairness {
    /** So that a whole times the sum of all weights fits into a long. */
    static final int MOST_WEIGHT = 1_000;

    private MaxMinFairness() {}

    /**
     * Who wants a part.
     *
     * @param wanted 0 or more
     * @param weight {@code 1..MOST_WEIGHT}: of two that want more than there is, who has twice the weight gets twice as
     *     much
     */
    public record Claim(long wanted, int weight) {
        public Claim {
            if (wanted < 0) {
                throw new IllegalArgumentException("wanted: " + wanted + " (expected: 0 or more)");
            }
            if (weight < 1 || weight > MOST_WEIGHT) {
                throw new IllegalArgumentException("weight: " + weight + " (expected: 1.." + MOST_WEIGHT + ")");
            }
        }

        /** By what is wanted for a unit of weight, without a division that would round. */
        private int compareByWeight(Claim other) {
            return Long.compare(wanted * other.weight, other.wanted * weight);
        }

        private Claim atMost(long most) {
            return wanted <= most ? this : new Claim(most, weight);
        }
    }

    /**
     * Divides.
     *
     * @param whole {@code 0..}; times the sum of all weights it has to fit into a long
     * @return what each claim gets, in their order; together no more than {@code whole}
     * @throws ArithmeticException if {@code whole} is too large for so many claims
     */
    public static long[] divide(long whole, List<Claim> claims) {
        if (whole < 0) {
            throw new IllegalArgumentException("whole: " + whole + " (expected: 0 or more)");
        }
        long weights = claims.stream().mapToLong(Claim::weight).sum();
        Math.multiplyExact(whole, Math.max(weights, MOST_WEIGHT));

        var claimed = new ArrayList<Claim>();
        var order = new ArrayList<Integer>();
        for (Claim claim : claims) {
            order.add(claimed.size());
            claimed.add(claim.atMost(whole));
        }
        order.sort(Comparator.comparing(claimed::get, Claim::compareByWeight));

        var parts = new long[claims.size()];
        long left = whole;
        boolean isFull = true;
        for (int index : order) {
            Claim claim = claimed.get(index);
            isFull = isFull && claim.wanted * weights <= left * claim.weight;
            if (isFull) {
                parts[index] = claim.wanted;
                left -= claim.wanted;
                weights -= claim.weight;
            } else {
                parts[index] = left * claim.weight / weights;
            }
        }
        return parts;
    }
}
