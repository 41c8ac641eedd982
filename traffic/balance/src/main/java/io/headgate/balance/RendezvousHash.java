package io.headgate.balance;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.List;
import java.util.function.IntPredicate;

/**
 * Assigns keys to a few named, weighted choices by weighted rendezvous hashing. Immutable; linear in the choices.
 *
 * <p>Source: Schindelhauer and Schomaker, "Weighted Distributed Hash Tables" (2005), the logarithmic method. A key and
 * a name hash to a number <i>u</i> between 0 and 1, and the choice with the lowest {@code -ln(u) / weight} wins. With
 * <i>u</i> = 0.2 for {@code stable} and 0.9 for {@code canary}, the weights 95 and 5 give 0.017 and 0.021, so {@code
 * stable} wins; 90 and 10 give 0.018 and 0.011. A key thus moves only to a choice whose weight has grown relative to
 * that of its current one. Ranges of one hash would also move keys between the choices that follow a changed one.
 *
 * <p>The result must be the same on every machine and in every release, because nodes agree only through it.
 */
public final class RendezvousHash {
    private static final int DOUBLE_BITS = 52;

    private final long[] seeds;
    private final int[] weights;

    /** @param weights one for each name, {@code 0..}, not all 0 */
    public RendezvousHash(List<String> names, List<Integer> weights) {
        seeds = names.stream()
                .map(name -> name.getBytes(UTF_8))
                .mapToLong(name -> KeyHash.of(name, 0, name.length))
                .toArray();
        this.weights = weights.stream().mapToInt(Integer::intValue).toArray();
    }

    /** Returns the index of the choice for a key's hash. It is never one of weight 0. */
    public int choose(long keyHash) {
        return choose(keyHash, _ -> true);
    }

    /** Like {@link #choose(long)}, as if the ineligible indexes had weight 0. Returns -1 if no choice is left. */
    public int choose(long keyHash, IntPredicate isEligible) {
        int best = -1;
        double lowest = Double.POSITIVE_INFINITY;
        for (int i = 0; i < seeds.length; i++) {
            if (weights[i] > 0 && isEligible.test(i)) {
                long bits = KeyHash.mix(keyHash ^ seeds[i]) >>> (Long.SIZE - DOUBLE_BITS);
                double score = -StrictMath.log((bits + 0.5) / (1L << DOUBLE_BITS)) / weights[i];
                if (score < lowest) {
                    lowest = score;
                    best = i;
                }
            }
        }
        return best;
    }
}
