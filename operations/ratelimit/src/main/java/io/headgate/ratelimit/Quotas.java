package io.headgate.ratelimit;

import io.headgate.configuration.model.LimitConfig;
import io.headgate.configuration.model.LimitConfig.KeyPart;
import io.headgate.configuration.model.LimitConfig.Quota;
import io.headgate.configuration.model.LimitConfig.Scope;
import io.headgate.fleet.quota.ShareLimit;
import io.headgate.limit.Bans;
import io.headgate.limit.Buckets;
import io.headgate.limit.QuotaBuckets;
import io.headgate.limit.SecretHash;
import io.headgate.limit.Share;
import java.time.Duration;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The buckets and bans of a limit, which outlive its configurations. Any thread. */
sealed interface Quotas {
    /** Returns the table with a key's bucket. */
    Buckets buckets(long key);

    /** Returns the table of the keys that have no bucket of their own. */
    Buckets common();

    /** Returns null if the limit bans no keys. */
    @Nullable
    Bans bans();

    /** Returns the number of buckets that are not full. */
    long inUse(long nowNanos);

    /** Counts the demand of requests that were all admitted or all rejected. */
    default void count(long key, long requests, boolean isAdmitted, long nowNanos) {}

    /** Returns when a rejected client should retry, given the time that its bucket needs to refill. */
    default long retryNanos(long key, long refillNanos, long nowNanos) {
        return refillNanos;
    }

    /** A limit that this node enforces alone. */
    record Local(QuotaBuckets tables, @Nullable Bans bans) implements Quotas {
        @Override
        public Buckets buckets(long key) {
            return tables.of(key);
        }

        @Override
        public Buckets common() {
            return tables.common();
        }

        @Override
        public long inUse(long nowNanos) {
            return tables.inUse(nowNanos);
        }
    }

    /** A limit of which this node has a share. */
    record Global(ShareLimit limit) implements Quotas {
        @Override
        public Buckets buckets(long key) {
            return limit.buckets(key);
        }

        @Override
        public Buckets common() {
            return limit.buckets();
        }

        @Override
        public @Nullable Bans bans() {
            return limit.bans();
        }

        @Override
        public long inUse(long nowNanos) {
            return common().inUse(nowNanos);
        }

        @Override
        public void count(long key, long requests, boolean isAdmitted, long nowNanos) {
            limit.count(key, requests, isAdmitted, nowNanos);
        }

        @Override
        public long retryNanos(long key, long refillNanos, long nowNanos) {
            return limit.retryNanos(key, refillNanos, nowNanos);
        }
    }

    /**
     * Returns the quotas for a configuration.
     *
     * @param before the previous ones to continue with, or null to start again
     * @param hash that of the keys of limits that this node enforces alone
     */
    static Quotas of(LimitConfig config, @Nullable Quotas before, SecretHash hash, long nowNanos) {
        Share quota = share(config.quota());
        int keys = config.key().stream().allMatch(KeyPart.All.class::isInstance) ? 0 : config.keys();
        Duration ban = config.ban();
        Bans.Policy policy = ban == null
                ? null
                : new Bans.Policy(ban.toNanos(), !config.count().isEmpty(), config.scope() == Scope.GLOBAL);
        if (config.scope() == Scope.GLOBAL) {
            var away = ShareLimit.Away.valueOf(config.away().name());
            var settings = new ShareLimit.Settings(quota, by -> overrides(config, by), away, keys, policy);
            if (before instanceof Global global) {
                global.limit.become(settings);
                return global;
            }
            return new Global(new ShareLimit(settings, nowNanos));
        }
        SortedMap<Long, Share> overrides = overrides(config, hash);
        Local local = before instanceof Local its ? its : null;
        Bans bans = local == null || policy == null ? null : local.bans;
        if (policy != null && bans != null) {
            bans.configure(policy, quota, overrides, keys, nowNanos);
        } else if (policy != null) {
            bans = new Bans(policy, quota, overrides, keys, nowNanos);
        }
        return new Local(
                local == null
                        ? QuotaBuckets.full(quota, overrides, keys, nowNanos)
                        : local.tables.with(quota, overrides, keys, nowNanos),
                bans);
    }

    /** Returns the configured overrides by the hashes of their keys. */
    static SortedMap<Long, Quota> overridden(LimitConfig config, SecretHash hash) {
        SortedMap<Long, Quota> overridden = new TreeMap<>();
        config.overrides().forEach((key, quota) -> {
            hash.begin();
            KeyReader.written(config.key().getFirst(), key, new KeySink.Hashing(hash));
            overridden.put(hash.end(), quota);
        });
        return overridden;
    }

    private static SortedMap<Long, Share> overrides(LimitConfig config, SecretHash hash) {
        SortedMap<Long, Share> shares = new TreeMap<>();
        overridden(config, hash).forEach((key, quota) -> shares.put(key, share(quota)));
        return shares;
    }

    private static Share share(Quota quota) {
        return new Share(quota.perSecond(), quota.burst());
    }
}
