package io.headgate.ratelimit;

import io.headgate.configuration.model.CidrBlock;
import io.headgate.configuration.model.RateLimitConfig;
import io.headgate.configuration.model.RateLimitConfig.KeyPart;
import io.headgate.configuration.model.RateLimitConfig.Missing;
import io.headgate.configuration.model.RateLimitConfig.Quota;
import io.headgate.configuration.model.RateLimitConfig.Scope;
import io.headgate.configuration.read.AddressReader;
import io.headgate.fleet.quota.GlobalLimit;
import io.headgate.limit.KeyBans;
import io.headgate.limit.SecretHash;
import io.headgate.limit.TokenClaim;
import io.headgate.limit.TokenReservations;
import io.headgate.proxy.filter.RequestQueue;
import io.headgate.proxy.message.CidrSet;
import java.net.InetAddress;
import java.util.Arrays;
import java.util.List;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/**
 * A rate limit compiled from one configuration, ready to evaluate requests. Immutable except for its buckets, which the
 * next version of the limit inherits if its keys mean the same.
 */
final class CompiledRateLimit {
    /** The keys of one request. Clients repeat a header or cookie by accident, but not more often than this. */
    static final int MAX_KEYS = 8;

    /** What delayed requests may bring with them, all together. */
    private static final long MOST_WAITING_BYTES = 64L << 20;

    private final RateLimitConfig config;
    private final LimitKeyExtractor[] parts;
    private final CidrSet exempt;
    private final RateLimitState quotas;
    private final RejectionResponses refusals;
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
                && (config.scope() == Scope.GLOBAL || before.config.key().equals(config.key()));
        quotas = RateLimitState.of(config, before != null && continues ? before.quotas : null, hash, nowNanos);
        parts = config.key().stream().map(LimitKeyExtractor::of).toArray(LimitKeyExtractor[]::new);
        exempt = CidrBlock.networks(config.exempt());
        refusals = new RejectionResponses(config.name(), config.quota(), config.fields());
        SortedMap<Long, Quota> own = RateLimitState.overridden(config, hash);
        overridden = own.keySet().stream().mapToLong(key -> key).toArray();
        overrides = own.values().stream()
                .map(quota -> new RejectionResponses(config.name(), quota, config.fields()))
                .toArray(RejectionResponses[]::new);
        queue = new RequestQueue("limits." + config.name(), config.maxWaiting(), MOST_WAITING_BYTES);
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

    /**
     * Writes one key of a request to {@code sink}. A request that repeats a header or cookie has a key for each
     * combination of their values, because an endpoint may read any of them.
     *
     * @param variant which of its keys, from 0
     * @return the number of its keys, at most {@code MAX_KEYS + 1}; 0 if the limit does not apply to it
     */
    int key(LimitRequest request, int variant, LimitKeySink.Hashing sink) {
        if (exempt.contains(request.clientAddress())) {
            return 0;
        }
        sink.hash().begin();
        int keys = read(request, variant, sink);
        if (keys > 0) {
            return keys;
        }
        sink.hash().begin();
        return config.missing() == Missing.SHARED ? 1 : 0;
    }

    private int read(LimitRequest request, int variant, LimitKeySink sink) {
        int keys = 1;
        for (LimitKeyExtractor part : parts) {
            int index = variant == 0 ? 0 : variant / keys % part.read(request, LimitKeyExtractor.NO_VALUE, sink);
            keys = Math.min(MAX_KEYS + 1, keys * part.read(request, index, sink));
            if (keys == 0) {
                break;
            }
        }
        return keys;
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
     * Whether something is counted that somebody else has: its client is not exempt. Makes its key of the values that
     * it has for the parts of the key, in their order; {@code all} has none.
     */
    boolean counts(List<String> values, LimitKeySink sink) {
        int next = 0;
        for (KeyPart part : config.key()) {
            if (part instanceof KeyPart.All) {
                continue;
            }
            String value = values.get(next++);
            InetAddress client = part instanceof KeyPart.Client ? AddressReader.unbracketed(value) : null;
            if (client != null && exempt.contains(client.getAddress())) {
                return false;
            }
            LimitKeyExtractor.written(part, value, sink);
        }
        return true;
    }

    /** The key for operators. */
    String keyText(LimitRequest request, int variant) {
        var text = new LimitKeyFormatter();
        return read(request, variant, text) == 0 ? "without a key" : text.toString();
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
