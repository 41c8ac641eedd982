package io.headgate.ratelimit;

import io.headgate.configuration.model.RateLimitConfig;
import io.headgate.configuration.model.RateLimitConfig.KeyPart;
import io.headgate.configuration.model.RateLimitConfig.Quota;
import io.headgate.configuration.model.RateLimitConfig.Scope;
import io.headgate.configuration.yaml.DurationBounds;
import io.headgate.limit.KeyBans;
import io.headgate.limit.SecretHash;
import io.headgate.limit.TokenClaim;
import io.headgate.limit.TokenReservations;
import io.headgate.proxy.filter.RequestQueue;
import io.headgate.ratelimit.share.GlobalLimit;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/**
 * A rate limit compiled from one configuration, ready to evaluate requests. Immutable except for its buckets, which the
 * next version of the limit inherits if its keys mean the same.
 */
final class CompiledRateLimit {
    /** What delayed requests may bring with them, all together. */
    private static final long MOST_WAITING_BYTES = 64L << 20;

    private final RateLimitConfig config;
    private final LimitKey key;
    private final LimitResponses responses;
    private final boolean isPlain;
    private final RateLimitState quotas;
    private final RejectionResponses refusals;
    private final String banDetail;
    private final String manualBanDetail;
    /** The keys with a quota of their own, sorted by this node's hash, and the responses for them. */
    private final long[] overridden;

    private final RejectionResponses[] overrides;
    private final RequestQueue queue;
    private final TokenReservations reservations = new TokenReservations();

    /**
     * Creates a plan that continues with the buckets and bans of {@code before}, if there was one.
     *
     * @param hash this node's own
     */
    CompiledRateLimit(RateLimitConfig config, @Nullable CompiledRateLimit before, SecretHash hash, long nowNanos) {
        this.config = config;
        // A global limit keeps its share when its key changes. The new keys are simply unused.
        boolean continues = before != null
                && (config.scope() == Scope.GLOBAL
                        || KeyPart.written(before.config.key()).equals(KeyPart.written(config.key())));
        quotas = RateLimitState.of(config, before != null && continues ? before.quotas : null, hash, nowNanos);
        key = new LimitKey(config.key(), config.missing(), config.exempt(), config.plans());
        responses = new LimitResponses(config.declaredName(), config.feedback());
        isPlain = config.plans() == null
                && config.quota().isMetered()
                && config.overrides().values().stream().allMatch(Quota::isMetered);
        refusals = new RejectionResponses(responses, config.quota(), exceeded(subject(config), config.quota()));
        banDetail = "rate limit " + config.declaredName() + " has banned the key for exceeding it";
        manualBanDetail = "an operator has banned the key from rate limit " + config.declaredName();
        SortedMap<Long, Quota> own = RateLimitState.overridden(config, hash);
        overridden = own.keySet().stream().mapToLong(Long::longValue).toArray();
        overrides = own.values().stream()
                .map(quota -> new RejectionResponses(
                        responses, quota, exceeded("the key's override of " + subject(config), quota)))
                .toArray(RejectionResponses[]::new);
        queue = new RequestQueue("limits." + config.name(), config.maxWaiting(), MOST_WAITING_BYTES);
    }

    private static String subject(RateLimitConfig config) {
        String name = config.declaredName();
        String limit = "rate limit " + name;
        return name.equals(config.name())
                ? limit
                : "plan " + config.name().substring(name.length() + 1) + " of " + limit;
    }

    private static String exceeded(String subject, Quota quota) {
        return quota.isMetered()
                ? subject + " is exceeded: " + quota.requests() + " per "
                        + DurationBounds.format(Duration.ofSeconds(quota.periodSeconds())) + ", burst " + quota.burst()
                : subject + " admits no requests";
    }

    /** Returns the cause of a rejection by a ban, for operators. */
    String banDetail() {
        return banDetail;
    }

    String manualBanDetail() {
        return manualBanDetail;
    }

    RateLimitConfig config() {
        return config;
    }

    RateLimitState quotas() {
        return quotas;
    }

    /** Returns null if this node enforces the limit alone. */
    @Nullable
    GlobalLimit shared() {
        return quotas instanceof RateLimitState.Global(var limit) ? limit : null;
    }

    LimitKey key() {
        return key;
    }

    LimitResponses responses() {
        return responses;
    }

    /** Returns whether its own buckets decide about every key: it has no plans, and no rate of 0 or unlimited. */
    boolean isPlain() {
        return isPlain;
    }

    /** Returns whether a key, which is given by this node's own hash, has an override. */
    boolean isOverridden(long key) {
        return Arrays.binarySearch(overridden, key) >= 0;
    }

    /** Returns the responses for a key, which is given by this node's own hash even if the limit is global. */
    RejectionResponses refusals(long key) {
        int index = Arrays.binarySearch(overridden, key);
        return index < 0 ? refusals : overrides[index];
    }

    /** Returns whether {@link #refusals} needs another hash of a key than the one it is counted by. */
    boolean sharesOverrides() {
        return quotas instanceof RateLimitState.Global && overridden.length > 0;
    }

    /**
     * Returns whether a request that an external proxy handles is counted, that is, its client is not exempt. Writes
     * its key to {@code sink} from the values of the key's parts, in order; {@code all} has no value.
     */
    boolean counts(List<String> values, LimitKeySink sink) {
        return key.write(values, sink);
    }

    long patienceNanos() {
        return config.maxWait().toNanos();
    }

    /** Where requests wait that are delayed. */
    RequestQueue queue() {
        return queue;
    }

    /** Cancels the claims of delayed requests that are never sent. */
    TokenReservations reservations() {
        return reservations;
    }

    /** Returns the remaining time of a key's ban, or 0. */
    long banNanos(long key, long nowNanos) {
        KeyBans bans = quotas.bans();
        return bans == null ? 0 : bans.leftNanos(key, nowNanos);
    }

    /** Records, as evidence for a ban, that a key has used some of its quota. */
    void used(long key, int tokens, long nowNanos) {
        KeyBans bans = quotas.bans();
        if (bans != null) {
            bans.count(key, tokens, nowNanos);
        }
    }

    /** Reverses {@link #used}. */
    void refunded(long key, int tokens, long nowNanos) {
        KeyBans bans = quotas.bans();
        if (bans != null) {
            bans.refund(key, tokens, nowNanos);
        }
    }

    /** Records a rejection, which may ban the key. Returns how long the client should wait. */
    long rejected(long key, int tokens, long refillNanos, long nowNanos) {
        KeyBans bans = quotas.bans();
        long banNanos = bans == null ? 0 : bans.rejected(key, tokens, nowNanos);
        return banNanos > 0 ? bannedNanos(key, banNanos, nowNanos) : quotas.retryNanos(key, refillNanos, nowNanos);
    }

    /** Returns how long a banned client should wait: a limit of this node alone may have no token yet after the ban. */
    long bannedNanos(long key, long banNanos, long nowNanos) {
        if (quotas instanceof RateLimitState.Global) {
            return banNanos;
        }
        var claim = new TokenClaim();
        claim.want(quotas.buckets(key), key, 1);
        return Math.max(banNanos, claim.look(nowNanos));
    }

    /** Whether only some responses count, so that the end of a request decides. */
    boolean waitsForStatus() {
        return !config.count().isEmpty();
    }

    boolean counts(int status) {
        return config.count().contains(status);
    }
}
