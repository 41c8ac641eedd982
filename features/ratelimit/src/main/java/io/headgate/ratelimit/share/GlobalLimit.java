package io.headgate.ratelimit.share;

import io.headgate.limit.BucketBalances;
import io.headgate.limit.KeyBans;
import io.headgate.limit.RateShare;
import io.headgate.limit.SecretHash;
import io.headgate.limit.TokenAmounts;
import io.headgate.limit.TokenBuckets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/**
 * A global rate limit as one node enforces it: its share of every key, and its shares of the negotiated keys. Any
 * thread may look up buckets and count requests. Everything else is called by {@link GlobalLimits}, under its monitor.
 *
 * <pre>{@code
 * claims.add(limit.buckets(key), key, 1);
 * boolean isAdmitted = claims.take(nowNanos) < 0;
 * limit.count(key, isAdmitted, nowNanos);
 * }</pre>
 *
 * <p>Only time creates tokens. When a share shrinks, the node releases tokens to the divider, which delivers them with
 * the share that grows; see {@link TokenPool}. Tokens that cannot be released go to the {@link SavedTokens}.
 */
public final class GlobalLimit {
    /** The number of rejected keys whose demand is measured, in addition to the negotiated ones. */
    private static final int MAX_DEMANDS = 1_000;

    /** Tokens that the end of the lease would destroy are saved this long before it. Two renewals have failed then. */
    private static final long SAVE_AHEAD_NANOS = TimeUnit.SECONDS.toNanos(2);

    /** The time in which a share follows its load, and so the initial retry delay for a rejected client. */
    private static final long FOLLOW_NANOS = TimeUnit.SECONDS.toNanos(3);

    private static final RateShare UNLIMITED = new RateShare(RateShare.MOST_PER_SECOND, RateShare.MOST_BURST);

    /** The policy of a node whose lease has ended because it cannot reach the store. */
    public enum Away {
        /** It keeps its last share. The bound holds as long as that share cannot be given to another node. */
        LAST,
        /** It has its floor. */
        HOLD,
        /** It admits everything. */
        OPEN,
        /** It admits nothing. */
        CLOSED;

        /** Returns whether a node without a lease admits more than its floor. */
        boolean outlastsLease() {
            return this == LAST || this == OPEN;
        }
    }

    /** The keys with a quota of their own. */
    @FunctionalInterface
    public interface Overrides {
        Overrides NONE = _ -> Collections.emptySortedMap();

        /** Returns the quota of each key by its hash. */
        SortedMap<Long, RateShare> by(SecretHash hash);
    }

    /**
     * The configuration of a limit.
     *
     * @param whole what all nodes together admit of a key
     * @param keys the size of the table, as in {@link TokenBuckets}
     * @param ban null if keys are not banned
     */
    public record Settings(RateShare whole, Overrides overrides, Away away, int keys, KeyBans.@Nullable Policy ban) {}

    /**
     * This node's share of a key and its clients' demand, as fractions of the key's rate.
     *
     * @param has {@code 0..1}
     * @param wants {@code 0..2}; more is not reported
     */
    public record Part(long key, double has, double wants) {}

    private final ShareBuckets buckets;
    private final SavedTokens savings = new SavedTokens();
    private final Map<Long, KeyDemand> demands = new ConcurrentHashMap<>();

    /** When a node that has never had a share stops waiting for one, and applies its {@link Away} policy. */
    private final long giveUpNanos;

    private volatile Settings settings;
    private volatile @Nullable KeyBans bans;

    /** Null until the node is first given a share. */
    private volatile @Nullable LimitShare share;

    private volatile long leaseEndNanos;

    /** Sorted. */
    private volatile long[] negotiated = {};

    private volatile SortedMap<String, Long> lastWanted = Collections.emptySortedMap();

    /** Creates a limit without overrides or bans, of which this node has no share yet. */
    public GlobalLimit(RateShare whole, Away away, int keys, long nowNanos) {
        this(new Settings(whole, Overrides.NONE, away, keys, /* ban= */ null), nowNanos);
    }

    /** Creates a limit of which this node has no share yet. */
    public GlobalLimit(Settings settings, long nowNanos) {
        this.settings = settings;
        giveUpNanos = nowNanos + ShareSync.TTL.toNanos();
        buckets = new ShareBuckets(
                new GlobalQuotas(settings.whole, Collections.emptySortedMap()), settings.keys, nowNanos);
    }

    /** Changes the configuration with the next {@link GlobalLimits#set}. Used tokens stay used. */
    public void become(Settings next) {
        settings = next;
    }

    /** Applies the configuration, with keys hashed by {@code hash}. {@link #use} must follow. */
    void configure(SecretHash hash, long nowNanos) {
        saveExpired(nowNanos);
        Settings now = settings;
        var quotas = new GlobalQuotas(now.whole, Collections.unmodifiableSortedMap(now.overrides.by(hash)));
        buckets.configure(quotas, now.keys, nowNanos);
        KeyBans before = bans;
        if (now.ban == null) {
            bans = null;
        } else if (before == null) {
            bans = new KeyBans(now.ban, now.whole, quotas.overrides(), now.keys, nowNanos);
        } else {
            before.configure(now.ban, now.whole, quotas.overrides(), now.keys, nowNanos);
        }
    }

    ShareDivider.Limit toDivide(String name) {
        KeyBans its = bans;
        return new ShareDivider.Limit(name, buckets.quotas(), its == null ? null : its.policy(), settings.away);
    }

    /** Returns the table of the keys that have no separate bucket. */
    public TokenBuckets buckets() {
        return buckets.common();
    }

    /** Returns the table with a key's bucket. Takes no lock and allocates nothing. */
    public TokenBuckets buckets(long key) {
        return buckets.of(key);
    }

    /** Returns null if the limit bans no keys. */
    public @Nullable KeyBans bans() {
        return bans;
    }

    /** Counts the demand of one request. */
    public void count(long key, boolean isAdmitted, long nowNanos) {
        count(key, /* requests= */ 1, isAdmitted, nowNanos);
    }

    /** Counts the demand of requests that were all admitted or all rejected. */
    public void count(long key, long requests, boolean isAdmitted, long nowNanos) {
        if (isAdmitted && !isNegotiated(key)) {
            return;
        }
        KeyDemand demand = demands.get(key);
        if (demand == null && (demands.size() < MAX_DEMANDS + negotiated.length || isNegotiated(key))) {
            demand = demands.computeIfAbsent(
                    key, _ -> new KeyDemand(buckets.quotas().of(key), nowNanos));
        }
        if (demand != null) {
            demand.count(requests);
        }
    }

    private boolean isNegotiated(long key) {
        return Arrays.binarySearch(negotiated, key) >= 0;
    }

    /**
     * Returns when a rejected client should retry. Other nodes may hold tokens of its key, which get here sooner than
     * the local bucket refills, unless the key's demand has been known for a while.
     */
    public long retryNanos(long key, long refillNanos, long nowNanos) {
        return mayGetMore(key, nowNanos) ? Math.min(refillNanos, FOLLOW_NANOS) : refillNanos;
    }

    private boolean mayGetMore(long key, long nowNanos) {
        LimitShare now = share;
        if (now == null || leaseEndNanos - nowNanos <= 0) {
            return true;
        }
        double part = (double) buckets.quotas().part(now, key).burst() / ShareFraction.WHOLE;
        KeyDemand demand = demands.get(key);
        return part * buckets.quotas().of(key).burst() < 1
                || (part < 1 && demand != null && demand.ageNanos(nowNanos) < 2 * FOLLOW_NANOS);
    }

    /** Returns the text of a key's hash, as nodes exchange it. */
    public static String text(long key) {
        return Long.toHexString(key);
    }

    /** Parses {@link #text}. */
    static long key(String text) {
        return HexFormat.fromHexDigitsToLong(text);
    }

    /**
     * Applies a share without exchanging tokens with other nodes. May be repeated.
     *
     * @param given null if the node has none
     * @param untilNanos when its lease ends
     */
    void use(@Nullable LimitShare given, long untilNanos, long nowNanos) {
        saveExpired(nowNanos);
        LimitShare next = given == null && share != null ? LimitShare.NOTHING : given;
        if (next == null) {
            buckets.separate(LongStream.empty(), nowNanos);
            lease(null, giveUpNanos, nowNanos);
            savings.fill(buckets, buckets.capacity(nowNanos), nowNanos);
            return;
        }
        separateAlso(next, nowNanos);
        TokenAmounts lasting = lastingCapacity(next, untilNanos, nowNanos);
        saveExcess(lasting, nowNanos);
        lease(next, untilNanos, nowNanos);
        buckets.separate(next.negotiatedKeys(), nowNanos);
        savings.fill(buckets, lasting, nowNanos);
    }

    /**
     * Adopts a new version of the share under a valid lease.
     *
     * @param mayRelease whether the divider has been counting the current share as this node's
     * @return the tokens that the node gives up, together with the part by which its buckets shrink
     */
    TokenTransfer adopt(LimitShare next, ShareDelivery delivery, boolean mayRelease, long untilNanos, long nowNanos) {
        saveExpired(nowNanos);
        separateAlso(next, nowNanos);
        TokenAmounts before = buckets.capacity(nowNanos);
        TokenAmounts after = buckets.quotas().capacity(next);
        TokenTransfer released = TokenTransfer.EMPTY;
        if (mayRelease && !isBorrowing(nowNanos)) {
            TokenAmounts taken = buckets.withdraw(toRelease(next, before, after, delivery, nowNanos), nowNanos);
            released = TokenTransfer.of(taken.min(before.minus(after)), next);
            save(taken.minus(released.tokens()), nowNanos);
        } else {
            saveExcess(after, nowNanos);
        }
        lease(next, untilNanos, nowNanos);
        buckets.deposit(delivery.tokens().tokens().min(after.minus(before)), nowNanos);
        use(next, untilNanos, nowNanos);
        KeyBans its = bans;
        if (its != null) {
            Map<Long, Long> audits = new TreeMap<>();
            delivery.audits().forEach((key, id) -> audits.put(key(key), id));
            its.audit(audits, nowNanos);
        }
        return released;
    }

    /** A bucket that shrinks gives up a proportional part of its tokens, or else those that no longer fit. */
    private TokenAmounts toRelease(
            LimitShare next, TokenAmounts before, TokenAmounts after, ShareDelivery delivery, long nowNanos) {
        TokenAmounts level = buckets.level(nowNanos);
        TokenAmounts lostPart = before.combine(after, (old, now) -> old > now ? 1 - now / old : 0);
        TokenAmounts proportional = level.combine(lostPart, (tokens, part) -> tokens * part);
        if (delivery.isLevelling()) {
            return proportional;
        }
        TokenAmounts excess = level.minus(after);
        return TokenAmounts.of(
                excess.others(),
                buckets.separateKeys(),
                key -> (next.keys().containsKey(text(key)) ? proportional : excess).get(key));
    }

    /** A key whose negotiation ends keeps its bucket until that has the same size as the common ones. */
    private void separateAlso(LimitShare next, long nowNanos) {
        buckets.separate(LongStream.concat(Arrays.stream(negotiated), next.negotiatedKeys()), nowNanos);
    }

    /** Returns the size of the buckets, or the size after the lease if that is about to end and they shrink then. */
    private TokenAmounts lastingCapacity(LimitShare next, long untilNanos, long nowNanos) {
        return buckets.quotas()
                .capacity(
                        untilNanos - nowNanos > SAVE_AHEAD_NANOS
                                ? next
                                : switch (settings.away) {
                                    case LAST, OPEN -> next;
                                    case HOLD -> next.withoutLease();
                                    case CLOSED -> LimitShare.NOTHING;
                                });
    }

    /** Moves the tokens above a level to the savings, if they are this node's own. */
    private void saveExcess(TokenAmounts level, long nowNanos) {
        TokenAmounts excess = buckets.level(nowNanos).minus(level);
        if (!excess.isEmpty() && !isBorrowing(nowNanos)) {
            save(buckets.withdraw(excess, nowNanos), nowNanos);
        }
    }

    /** Saves the tokens that a paused process could not save ahead. Must precede any change of the buckets. */
    private void saveExpired(long nowNanos) {
        if (share != null && leaseEndNanos - nowNanos <= 0) {
            restore(buckets.recoverExpired(nowNanos), nowNanos - leaseEndNanos, nowNanos);
        }
    }

    /** Returns whether the buckets may hold tokens that the {@link Away} policy has lent, outside the bound. */
    private boolean isBorrowing(long nowNanos) {
        return share == null || (settings.away == Away.OPEN && leaseEndNanos - nowNanos <= 0);
    }

    private void save(TokenAmounts tokens, long nowNanos) {
        if (!tokens.isEmpty()) {
            savings.add(tokens, buckets.quotas(), nowNanos);
        }
    }

    /** @param next null if the node waits for its first share */
    private void lease(@Nullable LimitShare next, long untilNanos, long nowNanos) {
        GlobalQuotas quotas = buckets.quotas();
        LimitShare its = next == null ? LimitShare.NOTHING : next;
        if (next != null) {
            share = next;
            leaseEndNanos = untilNanos;
            negotiated = next.negotiatedKeys().sorted().toArray();
        }
        lease(buckets.common(), quotas.whole(), its.floor().plus(its.rest()), its.floor(), untilNanos, nowNanos);
        buckets.separateKeys()
                .forEach(key -> lease(
                        buckets.of(key),
                        quotas.of(key),
                        quotas.part(its, key),
                        quotas.withFloor(its, key, ShareFraction.NONE),
                        untilNanos,
                        nowNanos));
    }

    private void lease(
            TokenBuckets table,
            RateShare quota,
            ShareFraction part,
            ShareFraction floor,
            long untilNanos,
            long nowNanos) {
        RateShare held = part(quota, part);
        RateShare afterwards = switch (settings.away) {
            case LAST -> share == null ? quota : held;
            case HOLD -> part(quota, floor);
            case OPEN -> UNLIMITED;
            case CLOSED -> RateShare.NOTHING;
        };
        table.allowance().lease(held, untilNanos, afterwards, nowNanos);
    }

    /** The rate is reduced by the amount by which this node's clock may be fast. */
    private static RateShare part(RateShare its, ShareFraction part) {
        double perSecond = its.perSecond() * part.rate() / ShareFraction.WHOLE;
        return new RateShare(
                perSecond * (1 - ShareHolder.DRIFT_PPM / 1e6), its.burst() * part.burst() / ShareFraction.WHOLE);
    }

    /** Returns whether applying the same share again could move tokens between the buckets and the savings. */
    boolean hasTokensToMove(long nowNanos) {
        return share == null
                || leaseEndNanos - nowNanos <= SAVE_AHEAD_NANOS
                || !savings.at(buckets.quotas(), nowNanos).isEmpty();
    }

    /** Returns whether the node has been given its default part, or at least some of it. */
    boolean hasShare() {
        LimitShare now = share;
        return now != null && !now.rest().equals(ShareFraction.NONE);
    }

    /** Returns all tokens that this node owns, as fractions of each key's burst. */
    TokenAmounts tokens(long nowNanos) {
        LimitShare now = share;
        // Without a share, the buckets hold only what the away policy lends.
        TokenAmounts held =
                buckets.tokens(nowNanos).min(buckets.quotas().capacity(now == null ? LimitShare.NOTHING : now));
        return held.plus(savings.at(buckets.quotas(), nowNanos));
    }

    /** Adds what {@link #tokens} returned in an earlier process, {@code ageNanos} ago. */
    void restore(TokenAmounts tokens, long ageNanos, long nowNanos) {
        save(tokens.minus(buckets.quotas().refill(ageNanos)), nowNanos);
    }

    void refill(long key, long nowNanos) {
        saveExpired(nowNanos);
        buckets.refill(key, nowNanos);
    }

    void discardSavings(long nowNanos) {
        saveExpired(nowNanos);
        savings.clear();
    }

    /** Returns this node's fraction of the rate of each key that is not negotiated. */
    public double part(long nowNanos) {
        return part(buckets.common(), buckets.quotas().whole(), nowNanos);
    }

    private static double part(TokenBuckets table, RateShare quota, long nowNanos) {
        double perSecond = table.allowance().share(nowNanos).perSecond();
        return Math.min(1, perSecond / quota.perSecond() / (1 - ShareHolder.DRIFT_PPM / 1e6));
    }

    /** Returns the keys of which this node's clients want more than that, or recently did; highest demand first. */
    public List<Part> parts(long nowNanos) {
        List<Part> parts = new ArrayList<>();
        lastWanted.forEach((text, wanted) -> {
            long key = key(text);
            double has = part(buckets.of(key), buckets.quotas().of(key), nowNanos);
            parts.add(new Part(key, has, (double) wanted / ShareFraction.WHOLE));
        });
        parts.sort(Comparator.comparingDouble(Part::wants).reversed());
        return parts;
    }

    /** Returns the number of negotiated keys. */
    public long negotiated() {
        return negotiated.length;
    }

    /** Measures the demand for the keys that are negotiated or should be, as {@link ShareDemand} reports it. */
    SortedMap<String, Long> wanted(long nowNanos) {
        LimitShare now = share;
        long usualRate = now == null ? 0 : now.floor().plus(now.rest()).rate();
        SortedMap<String, Long> wanted = new TreeMap<>();
        demands.entrySet().removeIf(entry -> {
            long key = entry.getKey();
            double perSecond = entry.getValue().measure(nowNanos);
            double fraction = Math.min(1, perSecond / buckets.quotas().of(key).perSecond());
            if (perSecond > 0) {
                // Of a key that is not negotiated, only rejected requests are counted.
                wanted.put(text(key), (isNegotiated(key) ? 0 : usualRate) + (long) (fraction * ShareFraction.WHOLE));
            }
            return perSecond == 0 && !isNegotiated(key);
        });
        lastWanted = Collections.unmodifiableSortedMap(wanted);
        return lastWanted;
    }

    /** Returns the rest of this node's report, as of the last {@link #wanted}. */
    ShareActivity activity(long nowNanos) {
        saveExpired(nowNanos);
        SortedSet<String> busy = new TreeSet<>();
        SortedSet<String> quiet = new TreeSet<>();
        demands.forEach((key, demand) -> {
            if (demand.isBusy()) {
                busy.add(text(key));
            } else if (demand.isQuiet() && isNegotiated(key) && lastWanted.containsKey(text(key))) {
                quiet.add(text(key));
            }
        });
        SortedMap<String, KeyBans.Tally> tallies = new TreeMap<>();
        KeyBans its = bans;
        if (its != null) {
            its.tallies().forEach((key, tally) -> tallies.put(text(key), tally));
        }
        return new ShareActivity(busy, quiet, savings.hasToken(buckets.quotas()) || hasKeptToken(nowNanos), tallies);
    }

    /** Returns whether the buckets have outlasted the lease with a token, which makes them count as savings. */
    private boolean hasKeptToken(long nowNanos) {
        return settings.away.outlastsLease()
                && share != null
                && leaseEndNanos - nowNanos <= 0
                && new BucketBalances(buckets.common(), nowNanos).unused() >= 1;
    }
}
