package io.headgate.limit;

import java.util.Arrays;
import java.util.Map;
import java.util.function.DoubleBinaryOperator;
import java.util.function.DoubleUnaryOperator;
import java.util.function.LongToDoubleFunction;
import java.util.stream.LongStream;

/**
 * A number of tokens for every key: one default, and the keys whose amount differs from it. Immutable.
 *
 * <p>Most keys of a limit have never been seen, so this is how the contents of all its buckets are saved or sent.
 */
public final class TokenAmounts {
    public static final TokenAmounts NONE = of(0);

    private final double others;
    /** Sorted. */
    private final long[] keys;

    private final double[] amounts;

    private TokenAmounts(double others, long[] keys, double[] amounts) {
        this.others = others;
        this.keys = keys;
        this.amounts = amounts;
    }

    /** Returns the same amount for every key. */
    public static TokenAmounts of(double amount) {
        return new TokenAmounts(amount, new long[0], new double[0]);
    }

    /** Returns amounts for these keys, which may be unsorted and repeated, and {@code others} for all other keys. */
    public static TokenAmounts of(double others, LongStream keys, LongToDoubleFunction amountOf) {
        long[] sorted = keys.sorted().toArray();
        var kept = new long[sorted.length];
        var amounts = new double[sorted.length];
        int count = 0;
        for (int i = 0; i < sorted.length; i++) {
            double amount = i > 0 && sorted[i] == sorted[i - 1] ? others : amountOf.applyAsDouble(sorted[i]);
            if (amount != others) {
                kept[count] = sorted[i];
                amounts[count++] = amount;
            }
        }
        return new TokenAmounts(others, Arrays.copyOf(kept, count), Arrays.copyOf(amounts, count));
    }

    public static TokenAmounts of(double others, Map<Long, Double> amounts) {
        return of(
                others, amounts.keySet().stream().mapToLong(Long::longValue), key -> amounts.getOrDefault(key, others));
    }

    /** Returns the amount of every key that is not among {@link #keys}. */
    public double others() {
        return others;
    }

    /** Returns the keys whose amount is not the default, in ascending order. */
    public LongStream keys() {
        return Arrays.stream(keys);
    }

    public int size() {
        return keys.length;
    }

    public double get(long key) {
        int index = Arrays.binarySearch(keys, key);
        return index < 0 ? others : amounts[index];
    }

    /** Returns whether no key has a positive amount. */
    public boolean isEmpty() {
        return others <= 0 && Arrays.stream(amounts).allMatch(amount -> amount <= 0);
    }

    public TokenAmounts map(DoubleUnaryOperator function) {
        return of(function.applyAsDouble(others), keys(), key -> function.applyAsDouble(get(key)));
    }

    /** Applies a function to the two amounts of each key. */
    public TokenAmounts combine(TokenAmounts other, DoubleBinaryOperator function) {
        double usual = function.applyAsDouble(others, other.others);
        var merged = new long[keys.length + other.keys.length];
        var results = new double[merged.length];
        int count = 0;
        int mine = 0;
        int theirs = 0;
        while (mine < keys.length || theirs < other.keys.length) {
            boolean isMine = theirs == other.keys.length || (mine < keys.length && keys[mine] <= other.keys[theirs]);
            merged[count] = isMine ? keys[mine] : other.keys[theirs];
            boolean isTheirs = theirs < other.keys.length && other.keys[theirs] == merged[count];
            results[count] = function.applyAsDouble(
                    isMine ? amounts[mine++] : others, isTheirs ? other.amounts[theirs++] : other.others);
            if (results[count] != usual) {
                count++;
            }
        }
        return new TokenAmounts(usual, Arrays.copyOf(merged, count), Arrays.copyOf(results, count));
    }

    public TokenAmounts plus(TokenAmounts other) {
        return combine(other, Double::sum);
    }

    /** Subtracts, down to 0. */
    public TokenAmounts minus(TokenAmounts other) {
        return combine(other, (mine, theirs) -> Math.max(0, mine - theirs));
    }

    public TokenAmounts min(TokenAmounts other) {
        return combine(other, Math::min);
    }

    /** Lowers the default until at most {@code count} keys are below it. No key gains. */
    public TokenAmounts limitedTo(int count) {
        double[] lower = Arrays.stream(amounts)
                .filter(amount -> amount < others)
                .sorted()
                .toArray();
        if (lower.length <= count) {
            return this;
        }
        double lowered = lower[count];
        return of(lowered, keys(), key -> get(key) > others ? get(key) : Math.min(get(key), lowered));
    }

    @Override
    public String toString() {
        return others + " for all but " + keys.length + " keys";
    }
}
