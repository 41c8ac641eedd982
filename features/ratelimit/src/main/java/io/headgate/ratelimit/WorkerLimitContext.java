package io.headgate.ratelimit;

import io.headgate.configuration.model.RateLimitConfig.Scope;
import io.headgate.limit.BucketAllowance;
import io.headgate.limit.SecretHash;
import io.headgate.limit.TokenBuckets;
import io.headgate.limit.TokenClaim;
import io.headgate.limit.TokenClaims;
import io.headgate.proxy.filter.ExchangeListener;
import io.headgate.proxy.filter.FilterResult;
import io.headgate.proxy.filter.RequestQueue;
import io.headgate.proxy.message.LocalResponse;
import io.headgate.proxy.message.RequestHeaderLookup;
import io.headgate.ratelimit.share.GlobalLimits;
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
     * @param cost the tokens that a request takes, {@code 0..}
     */
    record Applied(RunningRateLimit limit, boolean isPools, boolean countsRetries, int cost) {
        private Applied to(RunningRateLimit planLimit) {
            return new Applied(planLimit, isPools, countsRetries, cost);
        }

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
        /** Whether the response says what is left of this key. */
        private boolean isReported;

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

    private final LimitRequest request = new LimitRequest();
    private final LimitKeySink.Hashing sink;
    private final GlobalLimits shares;
    private final ManualBans manualBans;
    /**
     * By which all nodes hash keys of limits that they keep together, and what was made of it; null before it is known.
     */
    private byte @Nullable [] sharedSecret;

    private LimitKeySink.Hashing sharedSink;
    private final TokenClaims claims = new TokenClaims();
    private Entry[] entries = {};
    private int count;

    /** The time to which the waits of {@link #claims} refer. */
    private long takenNanos;

    /** How long the client of the last rejected request should wait. */
    private long retryNanos;

    /** Whether the key of the last rejected request was banned already. */
    private boolean isBanned;

    /** Adds the headers of {@code send-fields: always} to the present request's response; null if it gets none. */
    private @Nullable ExchangeListener headers;

    WorkerLimitContext(byte[] secret, GlobalLimits shares, ManualBans manualBans) {
        this.shares = shares;
        this.manualBans = manualBans;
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

    ManualBans manualBans() {
        return manualBans;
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
            FilterResult rejection = plan.config().isShadow() ? null : claim(each, plan, rank, nowNanos);
            if (rejection != null) {
                return rejection;
            }
        }
        Entry rejected = take(rank, nowNanos);
        if (rejected != null) {
            return rejection(
                    rejected.applied(),
                    refusals(rejected.plan(), rejected.key, rejected.variant),
                    retryNanos,
                    isBanned ? rejected.plan().banDetail() : null);
        }
        return admitTaken(limits, rank, isHeld, hasShadow, takenNanos);
    }

    private FilterResult admitTaken(Applied[] limits, int rank, boolean isHeld, boolean hasShadow, long nowNanos) {
        long waitNanos = claims.waitNanos();
        RequestQueue queue = waitNanos > 0 ? entries[claims.slowest()].plan().queue() : null;
        ExchangeListener listener = reportUsage(nowNanos);
        TokenCharge charges = admit(isHeld || queue != null, /* others= */ null, nowNanos);
        if (hasShadow) {
            charges = followShadows(limits, rank, charges, nowNanos);
        }
        if (charges != null) {
            listener = ExchangeListener.both(charges, listener);
        }
        if (queue != null) {
            return new FilterResult.Hold(queue, nowNanos + waitNanos, /* rejection= */ null, listener);
        }
        return listener == null ? FilterResult.CONTINUE : new FilterResult.Continue(listener);
    }

    /** @param ban the cause if the key is banned; null if it is over its rate */
    private FilterResult rejection(
            Applied applied, RejectionResponses responses, long waitNanos, @Nullable String ban) {
        LocalResponse response = responses.of(RequestHeaderLookup.isGrpc(request.head()), applied.isPools(), waitNanos);
        return new FilterResult.Respond(ban == null ? response : response.withDetail(ban));
    }

    /** Returns the listener that tells the client what the taken claims have left; null if no limit does that. */
    private @Nullable ExchangeListener reportUsage(long nowNanos) {
        for (int i = 0; i < count; i++) {
            Entry entry = entries[i];
            if (entry.isReported) {
                report(
                        entry.plan(),
                        entry.key,
                        entry.variant,
                        claims.claim(i).left(),
                        claims.claim(i).fullNanos(nowNanos));
            }
        }
        return headers;
    }

    private void report(CompiledRateLimit plan, long key, int variant, long remaining, long fullNanos) {
        ExchangeListener added =
                plan.responses().headers(refusals(plan, key, variant).usage(remaining, fullNanos));
        if (added != null) {
            headers = ExchangeListener.both(added, headers);
        }
    }

    /** Takes all claims or none. Returns the entry that rejects the request, or null. */
    private @Nullable Entry take(int rank, long nowNanos) {
        for (int i = 0; i < count; i++) {
            Entry entry = entries[i];
            long banNanos = entry.plan().banNanos(entry.key, nowNanos);
            isBanned = banNanos > 0;
            if (isBanned) {
                return reject(entry, entry.plan().bannedNanos(entry.key, banNanos, nowNanos));
            }
        }
        takenNanos = nowNanos;
        int refused = claims.take(takenNanos);
        if (refused >= 0) {
            // After a pause of this worker, what others have taken at later times makes even a full bucket look empty.
            takenNanos = System.nanoTime();
            refused = claims.take(takenNanos);
        }
        if (refused >= 0 && claims.leaveNothing()) {
            refused = takeLeastShares(rank, refused, takenNanos);
        }
        for (int i = 0; i < count; i++) {
            Entry entry = entries[i];
            entry.plan().quotas().count(entry.key, entry.applied().cost(), i != refused, takenNanos);
        }
        if (refused < 0) {
            return null;
        }
        Entry entry = entries[refused];
        return reject(entry, entry.plan().rejected(entry.key, entry.applied().cost(), claims.waitNanos(), takenNanos));
    }

    private Entry reject(Entry entry, long waitNanos) {
        entry.applied().limit().countRefused(entry.key, () -> manualBans.label(entry.plan(), request, entry.variant));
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
        headers = null;
    }

    /** Claims tokens for each distinct key of the request. Returns its rejection if that is certain, or null. */
    private @Nullable FilterResult claim(Applied applied, CompiledRateLimit plan, int rank, long nowNanos) {
        LimitKeySink.Hashing by = sink(plan);
        int keys = plan.key().hash(request, /* variant= */ 0, by);
        if (keys > LimitKey.MAX_KEYS) {
            applied.limit().countRefused();
            return LimitKey.TOO_MANY;
        }
        long banNanos = manualBans.leftNanos(plan, request, nowNanos);
        if (banNanos > 0) {
            return rejectBanned(applied, plan, by.hash().end(), banNanos);
        }
        int first = count;
        for (int variant = 0; variant < keys; variant++) {
            if (variant > 0) {
                plan.key().hash(request, variant, by);
            }
            long key = by.hash().end();
            if (isClaimed(key, first)) {
                continue;
            }
            if (plan.isPlain() && applied.cost() > 0) {
                add(applied, plan, key, variant, rank);
            } else {
                FilterResult rejection = claimByPlan(applied, plan, key, variant, rank, nowNanos);
                if (rejection != null) {
                    return rejection;
                }
            }
        }
        return null;
    }

    /** Rejects a request with a manual ban. Its first key stands for it. */
    private FilterResult rejectBanned(Applied applied, CompiledRateLimit own, long key, long banNanos) {
        RunningRateLimit limit = select(applied, own, key, /* variant= */ 0);
        limit.countBanned(key, () -> manualBans.label(own, request, /* variant= */ 0));
        return rejection(applied, refusals(limit.plan(), key, /* variant= */ 0), banNanos, own.manualBanDetail());
    }

    /** Returns the plan that counts a key, or the limit itself. */
    private RunningRateLimit select(Applied applied, CompiledRateLimit own, long key, int variant) {
        boolean isOverridden = own.isOverridden(localKey(own, key, variant));
        return isOverridden ? applied.limit() : applied.limit().select(request);
    }

    /** Like {@link #claim}, for a key that may be counted by a plan, or may need no tokens. */
    private @Nullable FilterResult claimByPlan(
            Applied applied, CompiledRateLimit own, long key, int variant, int rank, long nowNanos) {
        RunningRateLimit limit = select(applied, own, key, variant);
        CompiledRateLimit plan = limit.plan();
        RejectionResponses responses = refusals(plan, key, variant);
        long waitNanos = responses.quota().isBlocked()
                ? BucketAllowance.NEVER
                : applied.limit().banNanos(key, nowNanos);
        if (waitNanos > 0) {
            limit.countRefused(key, () -> manualBans.label(own, request, variant));
            return rejection(applied, responses, waitNanos, responses.quota().isBlocked() ? null : own.banDetail());
        }
        boolean isMetered = responses.quota().isMetered();
        if (isMetered && applied.cost() > 0) {
            add(applied.to(limit), plan, key, variant, rank);
            return null;
        }
        if (variant == 0) {
            limit.countAdmitted();
        }
        if (isMetered && isReported(applied, plan, variant)) {
            var unused = new TokenClaim();
            unused.want(plan.quotas().buckets(key), key, /* tokens= */ 1);
            long remaining = unused.look(nowNanos) == 0 ? unused.left() + 1 : 0;
            report(plan, key, variant, remaining, unused.fullNanos(nowNanos));
        }
        return null;
    }

    /** A pool's limit is not the client's business, and of several keys the first one stands for the request. */
    private static boolean isReported(Applied applied, CompiledRateLimit plan, int variant) {
        return plan.responses().sendsAlways() && !applied.isPools() && variant == 0;
    }

    private boolean isClaimed(long key, int from) {
        for (int i = from; i < count; i++) {
            if (entries[i].key == key) {
                return true;
            }
        }
        return false;
    }

    private void add(Applied applied, CompiledRateLimit plan, long key, int variant, int rank) {
        if (count == entries.length) {
            entries = Arrays.copyOf(entries, count + 1);
            entries[count] = new Entry();
        }
        Entry entry = entries[count++];
        entry.applied = applied;
        entry.plan = plan;
        entry.key = key;
        entry.variant = variant;
        entry.isReported = isReported(applied, plan, variant);
        claims.add(plan.quotas().buckets(key), key, applied.cost(), plan.patienceNanos());
        claims.leave(applied.leftFree(rank));
    }

    private RejectionResponses refusals(CompiledRateLimit plan, long key, int variant) {
        return plan.refusals(localKey(plan, key, variant));
    }

    /** Returns the hash by which the override of a key is found, given the one by which it is counted. */
    private long localKey(CompiledRateLimit plan, long key, int variant) {
        if (!plan.sharesOverrides()) {
            return key;
        }
        plan.key().hash(request, variant, sink);
        return sink.hash().end();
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
                plan.used(entry.key, applied.cost(), nowNanos);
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
                if (claim(each, plan, rank, nowNanos) == null && take(rank, nowNanos) == null) {
                    charges = admit(/* isHeld= */ false, charges, nowNanos);
                }
            }
        }
        return charges;
    }
}
