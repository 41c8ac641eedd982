package io.headgate.limit;

import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/**
 * The banned keys of one rate limit, and the evidence for banning a key. Thread-safe.
 *
 * <p>A rejection alone is no evidence: the node may hold only a share of the quota, or the tokens may belong to
 * requests in flight. So a ledger of buckets with the whole quota counts what each key has done, and a key is banned
 * only if a request is rejected and the ledger is exhausted too.
 *
 * <p>For a global limit, the ledger sees the requests of one node. An audit adds up the ledgers of all nodes.
 */
public final class KeyBans {
    /**
     * The configuration of bans.
     *
     * @param nanos the duration of a ban
     * @param countsFailures whether only failed requests use the quota, rather than all requests
     * @param isShared whether other nodes are told of bans
     */
    public record Policy(long nanos, boolean countsFailures, boolean isShared) {}

    /**
     * One node's contribution to an audit.
     *
     * @param audit the audit's ID
     * @param used the tokens that were used when the audit began here, plus all that were counted since
     * @param isRejected whether the key's last request here was rejected
     */
    public record Tally(long audit, double used, boolean isRejected) {}

    /**
     * The state that outlives a process.
     *
     * @param leftNanos the remaining time of each ban
     * @param used the used tokens of the ledger
     */
    public record Saved(TokenAmounts leftNanos, TokenAmounts used) {
        public static final Saved NONE = new Saved(TokenAmounts.NONE, TokenAmounts.NONE);
    }

    private static final class Audit {
        private final long id;
        private final double usedBefore;
        private final LongAdder counted = new LongAdder();
        private volatile boolean isRejected;

        Audit(long id, double usedBefore) {
            this.id = id;
            this.usedBefore = usedBefore;
        }
    }

    private record Terms(Policy policy, QuotaBuckets ledger, int maxBans) {}

    private final Map<Long, Long> untilNanos = new ConcurrentHashMap<>();
    private final Set<Long> unannounced = ConcurrentHashMap.newKeySet();
    private final Map<Long, Audit> audits = new ConcurrentHashMap<>();
    private final LongAdder imposed = new LongAdder();
    private volatile Terms terms;

    /** Starts without bans; {@code keys} is the size of the ledger, and the maximum number of bans. */
    public KeyBans(Policy policy, RateShare quota, Map<Long, RateShare> overrides, int keys, long nowNanos) {
        terms = new Terms(policy, QuotaBuckets.full(quota, overrides, keys, nowNanos), Math.max(1, keys));
    }

    /** Applies another configuration. Active bans keep their end. */
    public void configure(Policy policy, RateShare quota, Map<Long, RateShare> overrides, int keys, long nowNanos) {
        terms = new Terms(policy, terms.ledger.with(quota, overrides, keys, nowNanos), Math.max(1, keys));
    }

    public Policy policy() {
        return terms.policy;
    }

    /** Returns the remaining time of a key's ban, or 0. */
    public long leftNanos(long key, long nowNanos) {
        Long until = untilNanos.isEmpty() ? null : untilNanos.get(key);
        return until == null ? 0 : Math.max(0, until - nowNanos);
    }

    /** Counts admitted requests, or failed ones if the policy counts failures. */
    public void count(long key, int tokens, long nowNanos) {
        // The audit is looked up first. One that begins later finds the tokens in the ledger, and not here as well.
        Audit audit = audit(key);
        var claim = new TokenClaim();
        claim.want(terms.ledger.of(key), key, tokens);
        claim.charge(/* mostNanos= */ 0, nowNanos);
        if (audit != null) {
            audit.counted.add(tokens);
            audit.isRejected = false;
        }
    }

    /** Reverses {@link #count}. */
    public void refund(long key, int tokens, long nowNanos) {
        new BucketBalances(terms.ledger.of(key), nowNanos).add(key, tokens);
        Audit audit = audit(key);
        if (audit != null) {
            audit.counted.add(-tokens);
        }
    }

    /**
     * Counts a rejected request, and bans its key if it has exceeded the whole quota.
     *
     * @return the remaining time of the ban, or 0
     */
    public long rejected(long key, int tokens, long nowNanos) {
        Terms now = terms;
        var claim = new TokenClaim();
        claim.want(now.ledger.of(key), key, tokens);
        if (claim.look(nowNanos) > 0 && !claim.isCrowdedOut()) {
            impose(key, nowNanos);
            return leftNanos(key, nowNanos);
        }
        if (!now.policy.countsFailures) {
            count(key, tokens, nowNanos);
        }
        Audit audit = audit(key);
        if (audit != null) {
            audit.isRejected = true;
        }
        return 0;
    }

    /** Bans a key, unless it is banned already. */
    public void impose(long key, long nowNanos) {
        if (leftNanos(key, nowNanos) == 0 && adopt(key, terms.policy.nanos, nowNanos)) {
            imposed.increment();
            if (terms.policy.isShared) {
                unannounced.add(key);
            }
        }
    }

    /** Takes over a ban from another node or process. Returns false if it has ended or there are too many. */
    public boolean adopt(long key, long leftNanos, long nowNanos) {
        Terms now = terms;
        if (leftNanos <= 0 || (untilNanos.size() >= now.maxBans && !untilNanos.containsKey(key))) {
            return false;
        }
        untilNanos.merge(key, nowNanos + leftNanos, (one, other) -> one - other > 0 ? one : other);
        if (now.policy.isShared) {
            // Otherwise the next audit would ban the key again for the same requests.
            audits.remove(key);
            new BucketBalances(now.ledger.of(key), nowNanos).add(key, now.ledger.used(key, nowNanos));
        }
        return true;
    }

    /** Forgets the bans that have ended. */
    public void expire(long nowNanos) {
        untilNanos.values().removeIf(until -> until - nowNanos <= 0);
        unannounced.removeIf(key -> !untilNanos.containsKey(key));
    }

    /** Returns the number of banned keys. */
    public long active(long nowNanos) {
        return untilNanos.values().stream()
                .filter(until -> until - nowNanos > 0)
                .count();
    }

    /** Returns the number of bans that this node has imposed. */
    public long imposed() {
        return imposed.sum();
    }

    /** Returns up to {@code max} bans that the other nodes have not been told of, with their remaining time. */
    public SortedMap<Long, Long> unannounced(int max, long nowNanos) {
        SortedMap<Long, Long> bans = new TreeMap<>();
        unannounced.stream().limit(max).forEach(key -> bans.put(key, leftNanos(key, nowNanos)));
        return bans;
    }

    public void announced(Set<Long> keys) {
        keys.forEach(unannounced::remove);
    }

    /** Takes part in these audits, given by key, and in no others. */
    public void audit(Map<Long, Long> ids, long nowNanos) {
        audits.entrySet().removeIf(entry -> !Long.valueOf(entry.getValue().id).equals(ids.get(entry.getKey())));
        ids.forEach((key, id) -> audits.computeIfAbsent(key, _ -> new Audit(id, terms.ledger.used(key, nowNanos))));
    }

    /** Returns this node's contributions to the running audits, by key. */
    public SortedMap<Long, Tally> tallies() {
        SortedMap<Long, Tally> tallies = new TreeMap<>();
        audits.forEach((key, audit) ->
                tallies.put(key, new Tally(audit.id, audit.usedBefore + audit.counted.sum(), audit.isRejected)));
        return tallies;
    }

    private @Nullable Audit audit(long key) {
        return audits.isEmpty() ? null : audits.get(key);
    }

    public Saved save(long nowNanos) {
        LongStream keys = untilNanos.keySet().stream().mapToLong(Long::longValue);
        return new Saved(
                TokenAmounts.of(0, keys, key -> (double) leftNanos(key, nowNanos)), terms.ledger.used(nowNanos));
    }

    /** Merges in what was saved {@code ageNanos} ago. */
    public void restore(Saved saved, long ageNanos, long nowNanos) {
        terms.ledger.restore(saved.used, ageNanos, nowNanos);
        saved.leftNanos.keys().forEach(key -> adopt(key, (long) saved.leftNanos.get(key) - ageNanos, nowNanos));
    }
}
