package io.headgate.ratelimit;

import io.headgate.configuration.model.RateLimitConfig.Scope;
import io.headgate.fleet.quota.GlobalLimits;
import io.headgate.limit.SecretHash;
import io.headgate.limit.TokenBuckets;
import io.headgate.limit.TokenClaims;
import io.headgate.proxy.filter.FilterResult;
import io.headgate.proxy.filter.RequestQueue;
import io.headgate.proxy.message.LocalResponse;
import io.headgate.proxy.message.RequestHeaderLookup;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Evaluates the rate limits of one event loop's requests, one at a time. Confined to that loop. An admitted request
 * allocates nothing, unless it is delayed or its end must be observed.
 */
final class WorkerLimitContext {
    /**
     * A limit that a request has to be within.
     *
     * @param isPools whether it stands for what a pool can take, and not for what a client may ask
     * @param countsRetries whether the pool names it, so that every attempt takes a token
     */
    record Applied(RunningRateLimit limit, boolean isPools, boolean countsRetries) {
        /** What requests of a rank leave to more important ones; a client's quota is its own. */
        private double leftFree(int rank) {
            return isPools ? limit.leastShares().leftFree(rank) : 0;
        }
    }

    /** A claim of the present request, with what it was made by. */
    private static final class Entry {
        private @Nullable Applied applied;
        private @Nullable CompiledRateLimit plan;
        private long key;
        /** Which of the request's keys of this limit it is. */
        private int variant;

        private Applied applied() {
            return there(applied);
        }

        private CompiledRateLimit plan() {
            return there(plan);
        }

        private static <T> T there(@Nullable T value) {
            if (value == null) {
                throw new IllegalStateException("no claim has been made");
            }
            return value;
        }
    }

    private static final FilterResult TOO_MANY_KEYS = new FilterResult.Respond(LocalResponse.error(400, "limited"));

    private final LimitRequest request = new LimitRequest();
    private final LimitKeySink.Hashing sink;
    private final GlobalLimits shares;
    /**
     * By which all nodes hash keys of limits that they keep together, and what was made of it; null before it is known.
     */
    private byte @Nullable [] sharedSecret;

    private LimitKeySink.Hashing sharedSink;
    private final TokenClaims claims = new TokenClaims();
    private Entry[] entries = {};
    private int count;

    /** How long the client of the last rejected request should wait. */
    private long retryNanos;

    WorkerLimitContext(byte[] secret, GlobalLimits shares) {
        this.shares = shares;
        sink = new LimitKeySink.Hashing(new SecretHash(secret));
        sharedSink = sink;
    }

    /** The secret is the same array as long as it is the same secret, and every request comes here. */
    @SuppressWarnings("ReferenceEquality")
    LimitKeySink.Hashing sink(CompiledRateLimit plan) {
        if (plan.config().scope() == Scope.NODE) {
            return sink;
        }
        byte[] now = shares.secret();
        if (now != null && now != sharedSecret) {
            sharedSecret = now;
            sharedSink = new LimitKeySink.Hashing(new SecretHash(now));
        }
        return sharedSink;
    }

    /** By which limits are counted that this node keeps alone. */
    LimitKeySink.Hashing sink() {
        return sink;
    }

    LimitRequest request() {
        return request;
    }

    /**
     * Decides about the {@linkplain #request request}.
     *
     * @param rank how important it is, which matters where a limit stands for what a pool can take
     * @param isHeld whether it has to wait for something else, so that it may never be sent
     */
    FilterResult decide(Applied[] limits, int rank, boolean isHeld, long nowNanos) {
        begin();
        boolean hasShadow = false;
        for (Applied each : limits) {
            CompiledRateLimit plan = each.limit().plan();
            hasShadow |= plan.config().isShadow();
            if (!plan.config().isShadow() && !claim(each, plan, rank)) {
                each.limit().countRefused();
                return TOO_MANY_KEYS;
            }
        }
        Entry rejected = take(rank, nowNanos);
        if (rejected != null) {
            return new FilterResult.Respond(refusals(rejected)
                    .of(
                            RequestHeaderLookup.isCall(request.head()),
                            rejected.applied().isPools(),
                            retryNanos));
        }
        long waitNanos = claims.waitNanos();
        RequestQueue queue = waitNanos > 0 ? entries[claims.slowest()].plan().queue() : null;
        TokenCharge charges = admit(isHeld || queue != null, /* others= */ null, nowNanos);
        if (hasShadow) {
            charges = followShadows(limits, rank, charges, nowNanos);
        }
        if (queue != null) {
            return new FilterResult.Hold(queue, nowNanos + waitNanos, /* rejection= */ null, charges);
        }
        return charges == null ? FilterResult.CONTINUE : new FilterResult.Continue(charges);
    }

    /** Takes all claims or none. Returns the entry that rejects the request, or null. */
    private @Nullable Entry take(int rank, long nowNanos) {
        for (int i = 0; i < count; i++) {
            Entry entry = entries[i];
            long banNanos = entry.plan().banNanos(entry.key, nowNanos);
            if (banNanos > 0) {
                return reject(entry, entry.plan().bannedNanos(entry.key, banNanos, nowNanos));
            }
        }
        int refused = claims.take(nowNanos);
        if (refused >= 0 && claims.leaveNothing()) {
            refused = takeLeastShares(rank, refused, nowNanos);
        }
        for (int i = 0; i < count; i++) {
            entries[i].plan().quotas().count(entries[i].key, /* requests= */ 1, i != refused, nowNanos);
        }
        if (refused < 0) {
            return null;
        }
        Entry entry = entries[refused];
        return reject(entry, entry.plan().rejected(entry.key, /* tokens= */ 1, claims.waitNanos(), nowNanos));
    }

    private Entry reject(Entry entry, long waitNanos) {
        entry.applied().limit().countRefused(entry.key, () -> entry.plan().keyText(request, entry.variant));
        retryNanos = waitNanos;
        return entry;
    }

    /**
     * Tries again for a request that others may have kept out because they are more important. So many get what there
     * is like the most important ones; gives which limit refuses it, or -1.
     */
    private int takeLeastShares(int rank, int refusedAtFirst, long nowNanos) {
        for (int i = 0; i < count; i++) {
            Applied applied = entries[i].applied();
            if (applied.leftFree(rank) > 0) {
                TokenBuckets shares = applied.limit().leastShares().of(rank);
                if (shares == null) {
                    return refusedAtFirst;
                }
                claims.add(shares, /* key= */ 0, /* tokens= */ 1);
            }
        }
        int refused = claims.take(nowNanos);
        return refused < count ? refused : refusedAtFirst;
    }

    private void begin() {
        claims.clear();
        count = 0;
    }

    /** Claims a token for each distinct key of the request. Returns false if it has too many. */
    private boolean claim(Applied applied, CompiledRateLimit plan, int rank) {
        LimitKeySink.Hashing by = sink(plan);
        int keys = plan.key(request, /* variant= */ 0, by);
        if (keys > CompiledRateLimit.MAX_KEYS) {
            return false;
        }
        int first = count;
        for (int variant = 0; variant < keys; variant++) {
            if (variant > 0) {
                plan.key(request, variant, by);
            }
            long key = by.hash().end();
            if (!isClaimed(key, first)) {
                add(applied, plan, key, variant);
                claims.leave(applied.leftFree(rank));
            }
        }
        return true;
    }

    private boolean isClaimed(long key, int from) {
        for (int i = from; i < count; i++) {
            if (entries[i].key == key) {
                return true;
            }
        }
        return false;
    }

    private void add(Applied applied, CompiledRateLimit plan, long key, int variant) {
        if (count == entries.length) {
            entries = Arrays.copyOf(entries, count + 1);
            entries[count] = new Entry();
        }
        Entry entry = entries[count++];
        entry.applied = applied;
        entry.plan = plan;
        entry.key = key;
        entry.variant = variant;
        claims.add(plan.quotas().buckets(key), key, /* tokens= */ 1, plan.patienceNanos());
    }

    private RejectionResponses refusals(Entry entry) {
        CompiledRateLimit plan = entry.plan();
        if (!plan.sharesOverrides()) {
            return plan.refusals(entry.key);
        }
        plan.key(request, entry.variant, sink);
        return plan.refusals(sink.hash().end());
    }

    /** Counts the taken claims, and returns {@code others} with those added that depend on how the request goes. */
    private @Nullable TokenCharge admit(boolean isHeld, @Nullable TokenCharge others, long nowNanos) {
        int slowest = claims.waitNanos() > 0 ? claims.slowest() : -1;
        TokenCharge charges = others;
        for (int i = 0; i < count; i++) {
            Entry entry = entries[i];
            Applied applied = entry.applied();
            CompiledRateLimit plan = entry.plan();
            boolean isFirst = entry.variant == 0;
            if (i == slowest) {
                applied.limit().countDelayed();
            }
            if (isFirst && !isHeld) {
                applied.limit().countAdmitted();
            }
            if (!plan.waitsForStatus()) {
                plan.used(entry.key, /* tokens= */ 1, nowNanos);
            }
            if (isHeld || plan.waitsForStatus() || applied.countsRetries()) {
                TokenCharge.Wait wait = isHeld
                        ? (i == slowest ? TokenCharge.Wait.FOR_THIS : TokenCharge.Wait.FOR_OTHER)
                        : TokenCharge.Wait.NONE;
                charges = new TokenCharge(applied, plan, entry.key, claims.keep(i), isFirst, wait, charges);
            }
        }
        return charges;
    }

    /** Evaluates each shadow limit like a real one, but by itself and without effect on the request. */
    private @Nullable TokenCharge followShadows(
            Applied[] limits, int rank, @Nullable TokenCharge others, long nowNanos) {
        TokenCharge charges = others;
        for (Applied each : limits) {
            CompiledRateLimit plan = each.limit().plan();
            if (plan.config().isShadow()) {
                begin();
                if (!claim(each, plan, rank)) {
                    each.limit().countRefused();
                } else if (take(rank, nowNanos) == null) {
                    charges = admit(/* isHeld= */ false, charges, nowNanos);
                }
            }
        }
        return charges;
    }
}
