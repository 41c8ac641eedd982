package io.headgate.ratelimit;

import io.headgate.configuration.model.RateLimitConfig;
import io.headgate.configuration.model.RateLimitConfig.KeyPart;
import io.headgate.configuration.model.RateLimitConfig.Quota;
import io.headgate.limit.BucketBalances;
import io.headgate.limit.SecretHash;
import io.headgate.limit.TokenBuckets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;

/**
 * Keeps a reload from refilling the keys that it moves between a plan and an override, or out of an override. A plan
 * has buckets of its own, and a key's plan is unknown outside a request. So all of such a key's buckets are left no
 * fuller than the emptiest one that it was using. Used for one reload, by the configuration's thread.
 */
final class OverrideMoves {
    /** @param level the key's tokens on this node, as a fraction of its whole burst */
    private record Move(String limit, String key, double level) {}

    private final List<Move> moves = new ArrayList<>();
    private final SecretHash ownHash;
    private final SecretHash sharedHash;
    private final long nowNanos;

    /** @param sharedHash that of the keys of global limits */
    OverrideMoves(SecretHash ownHash, SecretHash sharedHash, long nowNanos) {
        this.ownHash = ownHash;
        this.sharedHash = sharedHash;
        this.nowNanos = nowNanos;
    }

    /** Records the tokens of the keys that gain or lose an override. To be called before the limit changes. */
    void record(RunningRateLimit limit, RateLimitConfig next) {
        RateLimitConfig before = limit.plan().config();
        if (!KeyPart.written(before.key()).equals(KeyPart.written(next.key())) || before.scope() != next.scope()) {
            return;
        }
        for (String key : next.overrides().keySet()) {
            if (!before.overrides().containsKey(key)) {
                record(limit.name(), key, withPlans(limit));
            }
        }
        for (String key : before.overrides().keySet()) {
            if (!next.overrides().containsKey(key)) {
                record(limit.name(), key, List.of(limit.plan()));
            }
        }
    }

    private void record(String limit, String key, List<CompiledRateLimit> sources) {
        for (CompiledRateLimit source : sources) {
            long hash = hash(source, key);
            TokenBuckets buckets = source.quotas().buckets(hash);
            var balances = new BucketBalances(buckets, nowNanos);
            boolean isInUse = !buckets.equals(source.quotas().common()) || balances.of(hash) < balances.unused();
            Quota quota = quota(source, key);
            if (isInUse && quota.isMetered()) {
                moves.add(new Move(limit, key, Math.max(0, balances.of(hash)) / quota.burst()));
            }
        }
    }

    /** Lowers the buckets of the recorded keys, once the limits have changed. */
    void apply(Map<String, RunningRateLimit> limits) {
        for (Move move : moves) {
            RunningRateLimit limit = Objects.requireNonNull(limits.get(move.limit()));
            boolean isOverridden = limit.plan().config().overrides().containsKey(move.key());
            for (CompiledRateLimit target : isOverridden ? List.of(limit.plan()) : withPlans(limit)) {
                Quota quota = quota(target, move.key());
                if (quota.isMetered()) {
                    long hash = hash(target, move.key());
                    var balances = new BucketBalances(target.quotas().buckets(hash), nowNanos);
                    balances.add(hash, Math.min(0, move.level() * quota.burst() - balances.of(hash)));
                }
            }
        }
    }

    private static List<CompiledRateLimit> withPlans(RunningRateLimit limit) {
        return Stream.concat(Stream.of(limit), limit.planLimits().stream())
                .map(RunningRateLimit::plan)
                .toList();
    }

    private static Quota quota(CompiledRateLimit limit, String key) {
        return limit.config().overrides().getOrDefault(key, limit.config().quota());
    }

    private long hash(CompiledRateLimit limit, String key) {
        return limit.key().hashOf(key, limit.shared() == null ? ownHash : sharedHash);
    }
}
