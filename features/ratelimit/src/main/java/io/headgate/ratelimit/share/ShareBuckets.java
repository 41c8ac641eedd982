package io.headgate.ratelimit.share;

import io.headgate.limit.BucketAllowance;
import io.headgate.limit.BucketBalances;
import io.headgate.limit.RateShare;
import io.headgate.limit.TokenAmounts;
import io.headgate.limit.TokenBuckets;
import java.util.Arrays;
import java.util.Collections;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.LongToDoubleFunction;
import java.util.function.ToDoubleBiFunction;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/**
 * One node's token buckets of a global rate limit. Any thread may look up a key's bucket; one thread at a time does the
 * rest.
 *
 * <p>A key has a separate bucket if it is negotiated or has a quota of its own. Its tokens move with it between that
 * bucket and the common table, so a key never has two bursts. All amounts are fractions of the key's whole burst.
 */
final class ShareBuckets {
    /** The separate buckets, sorted by key. Immutable. */
    private static final class Separate {
        private final long[] keys;
        private final TokenBuckets[] buckets;

        Separate(SortedMap<Long, TokenBuckets> byKey) {
            keys = byKey.keySet().stream().mapToLong(Long::longValue).toArray();
            buckets = byKey.values().toArray(TokenBuckets[]::new);
        }

        @Nullable
        TokenBuckets of(long key) {
            int index = Arrays.binarySearch(keys, key);
            return index < 0 ? null : buckets[index];
        }
    }

    private volatile GlobalQuotas quotas;
    private volatile TokenBuckets common;
    private volatile Separate separate = new Separate(Collections.emptySortedMap());

    /** Creates empty buckets of size 0. */
    ShareBuckets(GlobalQuotas quotas, int keys, long nowNanos) {
        this.quotas = quotas;
        // A table for 0 keys cannot tell which key has used it.
        common = new TokenBuckets(BucketAllowance.empty(nowNanos), Math.max(1, keys));
    }

    GlobalQuotas quotas() {
        return quotas;
    }

    TokenBuckets common() {
        return common;
    }

    /** Returns the table with a key's bucket. Takes no lock and allocates nothing. */
    TokenBuckets of(long key) {
        TokenBuckets own = separate.of(key);
        return own == null ? common : own;
    }

    /** Returns the keys that have a separate bucket. */
    LongStream separateKeys() {
        return Arrays.stream(separate.keys);
    }

    /** Changes the quotas and the size of the table. Buckets keep their tokens. */
    void configure(GlobalQuotas next, int keys, long nowNanos) {
        quotas = next;
        common = common.resized(Math.max(1, keys), nowNanos);
    }

    /** Gives separate buckets to these keys and to those with an override, and to no others. */
    void separate(LongStream negotiated, long nowNanos) {
        Separate before = separate;
        long[] all =
                LongStream.concat(negotiated, quotas.overriddenKeys()).sorted().toArray();
        // LongStream.distinct would box each key, at every renewal of the lease.
        long[] keys = IntStream.range(0, all.length)
                .filter(i -> i == 0 || all[i] != all[i - 1])
                .mapToLong(i -> all[i])
                .toArray();
        if (Arrays.equals(keys, before.keys)) {
            return;
        }
        SortedMap<Long, TokenBuckets> after = new TreeMap<>();
        for (long key : keys) {
            TokenBuckets own = before.of(key);
            after.put(key, own == null ? split(key, nowNanos) : own);
        }
        var shared = new BucketBalances(common, nowNanos);
        for (int i = 0; i < before.keys.length; i++) {
            long key = before.keys[i];
            if (!after.containsKey(key)) {
                shared.add(key, drain(new BucketBalances(before.buckets[i], nowNanos), key) - shared.of(key));
            }
        }
        separate = new Separate(after);
    }

    /** Moves a key's tokens from the common table into a new bucket for the same share of its own quota. */
    private TokenBuckets split(long key, long nowNanos) {
        RateShare share = common.allowance().share(nowNanos);
        double scale = quotas.of(key).burst() / quotas.whole().burst();
        BucketAllowance allowance = BucketAllowance.empty(nowNanos);
        allowance.set(new RateShare(0, Math.min(RateShare.MOST_BURST, share.burst() * scale)), nowNanos);
        var own = new TokenBuckets(allowance, 0);
        double tokens = drain(new BucketBalances(common, nowNanos), key) * scale;
        var balances = new BucketBalances(own, nowNanos);
        balances.deposit(TokenAmounts.of(Math.max(0, tokens)));
        balances.add(key, Math.min(0, tokens));
        return own;
    }

    /** Empties a bucket, and returns its tokens or its debt. */
    private static double drain(BucketBalances balances, long key) {
        double tokens = balances.of(key);
        balances.add(key, -Math.max(0, tokens));
        // Concurrent requests may have taken some since the first read.
        return Math.max(0, tokens) + Math.min(0, balances.of(key));
    }

    /** Returns the size of each bucket. */
    TokenAmounts capacity(long nowNanos) {
        return perTable(nowNanos, (balances, _) -> balances.capacity());
    }

    /** Returns the tokens of each separate bucket, and those of an unused key as the default. */
    TokenAmounts level(long nowNanos) {
        return perTable(nowNanos, (balances, key) -> key == null ? balances.unused() : Math.max(0, balances.of(key)));
    }

    private TokenAmounts perTable(long nowNanos, ToDoubleBiFunction<BucketBalances, @Nullable Long> tokens) {
        return TokenAmounts.of(
                tokens.applyAsDouble(new BucketBalances(common, nowNanos), null)
                        / quotas.whole().burst(),
                separateKeys(),
                key -> tokens.applyAsDouble(new BucketBalances(of(key), nowNanos), key)
                        / quotas.of(key).burst());
    }

    /** Returns the tokens of every key. Scans the whole table. */
    TokenAmounts tokens(long nowNanos) {
        TokenAmounts level = level(nowNanos);
        return merged(new BucketBalances(common, nowNanos).all(), level::get).map(amount -> Math.max(0, amount));
    }

    /** Removes up to the default amount from each common bucket, and its own amount from each separate one. */
    TokenAmounts withdraw(TokenAmounts amounts, long nowNanos) {
        TokenAmounts taken = new BucketBalances(common, nowNanos)
                .withdraw(amounts.others() * quotas.whole().burst());
        return merged(taken, key -> {
            double burst = quotas.of(key).burst();
            TokenAmounts its = new BucketBalances(of(key), nowNanos).withdraw(amounts.get(key) * burst);
            return its.get(BucketBalances.OVERFLOW) / burst;
        });
    }

    /** Returns the tokens that no longer fitted when the lease expired; see {@link BucketBalances#recoverExpired}. */
    TokenAmounts recoverExpired(long nowNanos) {
        return merged(
                new BucketBalances(common, nowNanos).recoverExpired(),
                key -> new BucketBalances(of(key), nowNanos).recoverExpired().get(BucketBalances.OVERFLOW)
                        / quotas.of(key).burst());
    }

    /** Combines token counts of the common table with the fractions of the separate buckets. */
    private TokenAmounts merged(TokenAmounts inCommon, LongToDoubleFunction ofSeparate) {
        double burst = quotas.whole().burst();
        return TokenAmounts.of(
                // A key that found no place in the table looks unused, but has only what the overflow bucket has.
                Math.min(inCommon.others(), inCommon.get(BucketBalances.OVERFLOW)) / burst,
                LongStream.concat(inCommon.keys(), separateKeys()),
                key -> separate.of(key) == null ? inCommon.get(key) / burst : ofSeparate.applyAsDouble(key));
    }

    /** Fills a key's bucket. In the common table, it gets as many tokens as an unused key has. */
    void refill(long key, long nowNanos) {
        var balances = new BucketBalances(of(key), nowNanos);
        if (separate.of(key) != null) {
            balances.deposit(TokenAmounts.of(Math.max(0, balances.capacity() - balances.unused())));
        }
        balances.add(key, balances.unused() - balances.of(key));
    }

    /** Adds tokens. Those that do not fit are lost. */
    void deposit(TokenAmounts amounts, long nowNanos) {
        double burst = quotas.whole().burst();
        new BucketBalances(common, nowNanos)
                .deposit(TokenAmounts.of(
                        amounts.others() * burst,
                        amounts.keys().filter(key -> separate.of(key) == null),
                        key -> amounts.get(key) * burst));
        separateKeys()
                .filter(key -> amounts.get(key) > 0)
                .forEach(key -> new BucketBalances(of(key), nowNanos)
                        .deposit(TokenAmounts.of(
                                amounts.get(key) * quotas.of(key).burst())));
    }
}
