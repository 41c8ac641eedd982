package io.headgate.limit;

import org.jspecify.annotations.Nullable;

/**
 * The refill rate and burst of every token bucket of one limit: a {@link RateShare} that can change at any time,
 * permanently or until a lease expires. Thread-safe; reads take no lock and allocate nothing.
 *
 * <p><b>The promise.</b> What a bucket holds grows by the rate only, never by a change of the share. So over any window
 *
 * <pre>admitted &lt;= what the bucket held at its start + the refill of the window,</pre>
 *
 * and as long as the shares of several nodes add up to no more than a limit, so does what they admit. A share that
 * grows, moves here or begins again after a restart therefore begins its new part empty: {@link #empty}, then {@link
 * #set}. One that shrinks keeps what it holds, up to its new burst. {@link BucketBalances} moves existing tokens
 * between shares.
 *
 * <h2>How</h2>
 *
 * <p>The generic cell rate algorithm (ITU-T I.371) keeps one time for each bucket: when it will be full. A time means
 * another number of tokens as soon as the rate changes, and a million buckets cannot be rescaled at once. So a bucket
 * keeps its <em>mark</em> instead: a point on a line on which this allowance moves on by each token that it refills.
 *
 * <pre>
 *   full = refilled - burst            mark                         refilled
 *   ───────┼─────────────────────────────┼──────────────────────────────┼──────►  tokens refilled since the beginning
 *          └── used, and not back yet ───┘└─── what the bucket holds ────┘
 * </pre>
 *
 * <p>To take a token is to move the mark on by one; a mark left of {@code full} counts as {@code full}. A change of the
 * rate changes how fast {@code refilled} moves, and touches no bucket. A greater burst would move {@code full} back to
 * the left, and so fill all buckets: {@code floor} remembers how far it had come.
 *
 * <p>Worked number: 10 a second and a burst of 3. After 100 s, {@code refilled} is 1000 and {@code full} 997. Three
 * tokens taken at once move the mark from 997 to 1000; the next one is there when {@code refilled} is 1001, 100 ms
 * later. If the burst becomes 5 at that moment, {@code full} would be 995, but {@code floor} is 997: a bucket that
 * nobody has used holds 3 tokens still, and 5 after another 200 ms.
 */
public final class BucketAllowance {
    /** Parts of a token on the line: what a refill is rounded down to. */
    static final long UNITS = 1024;

    /** What {@link TokenBuckets} say of a request that no waiting would help. */
    public static final long NEVER = Long.MAX_VALUE;

    private static final double NANOS_PER_SECOND = 1e9;

    /** Written under this object's monitor, read by everybody. */
    private volatile Terms terms;

    private BucketAllowance(Terms terms) {
        this.terms = terms;
    }

    /** One whose buckets begin full, as those of a limit that is all this node's. */
    public static BucketAllowance full(RateShare share, long nowNanos) {
        return new BucketAllowance(new Terms(share, nowNanos, 0, 0, -units(share.burst()), 0, null));
    }

    /** One that has nothing yet, and whose buckets begin empty when it gets something. */
    public static BucketAllowance empty(long nowNanos) {
        return new BucketAllowance(new Terms(RateShare.NOTHING, nowNanos, 0, 0, 0, 0, null));
    }

    /**
     * Gives each bucket another share, for good.
     *
     * @param nowNanos monotonic nanoseconds, as in {@link TokenBuckets}
     */
    public synchronized void set(RateShare share, long nowNanos) {
        terms = terms.at(nowNanos).followedBy(share, nowNanos);
    }

    /**
     * Gives each bucket another share for a time. Nobody has to be there when that is over.
     *
     * @param untilNanos when the lease ends; {@code afterwards} holds from then on
     */
    public synchronized void lease(RateShare share, long untilNanos, RateShare afterwards, long nowNanos) {
        Terms leased = terms.at(nowNanos).followedBy(share, nowNanos);
        terms = untilNanos - nowNanos <= 0
                ? leased.followedBy(afterwards, nowNanos)
                : leased.until(untilNanos, leased.followedBy(afterwards, untilNanos));
    }

    /** Adds units to every bucket, up to its burst, or removes them. Touches no bucket. */
    synchronized void shift(long units, long nowNanos) {
        Terms now = terms.at(nowNanos);
        Terms shifted = now.followedBy(now.share, nowNanos).shiftedBy(units);
        terms = now.next == null
                ? shifted
                : shifted.until(now.untilNanos, shifted.followedBy(now.next.share, now.untilNanos));
    }

    /**
     * The state of the buckets at the end of a lease.
     *
     * @param full the mark of a bucket that was full under the lease
     * @param fitting the mark of a bucket that held exactly the burst that followed it
     */
    record Expiry(long full, long fitting) {}

    /** Makes the end of an expired lease final, even for threads that have an earlier time. Null if there is none. */
    synchronized @Nullable Expiry expire(long nowNanos) {
        Terms leased = terms;
        terms = leased.at(nowNanos);
        return terms.equals(leased) ? null : new Expiry(terms.floor, terms.refilled - terms.burst);
    }

    /** What each bucket gets at a time. */
    public RateShare share(long nowNanos) {
        return at(nowNanos).share;
    }

    Terms at(long nowNanos) {
        return terms.at(nowNanos);
    }

    private static long units(double tokens) {
        return (long) (tokens * UNITS);
    }

    /** A share and where the line stood when it began. Immutable. */
    static final class Terms {
        private final RateShare share;
        private final long sinceNanos;
        /** Units that had been refilled by then. */
        private final long refilled;
        /** What was refilled beyond whole units; without it, a slow rate that changes often would refill nothing. */
        private final double rest;

        private final double unitsPerNano;
        private final long burst;
        /** How far {@code full} had come at the most. */
        private final long floor;

        private final long untilNanos;
        /** What holds when the lease is over; null if there is none. */
        private final @Nullable Terms next;

        private Terms(
                RateShare share,
                long sinceNanos,
                long refilled,
                double rest,
                long floor,
                long untilNanos,
                @Nullable Terms next) {
            this.share = share;
            this.sinceNanos = sinceNanos;
            this.refilled = refilled;
            this.rest = rest;
            this.floor = floor;
            this.untilNanos = untilNanos;
            this.next = next;
            unitsPerNano = share.perSecond() * UNITS / NANOS_PER_SECOND;
            burst = units(share.burst());
        }

        private Terms at(long nowNanos) {
            return next == null || untilNanos - nowNanos > 0 ? this : next;
        }

        private Terms until(long endNanos, Terms afterwards) {
            return new Terms(share, sinceNanos, refilled, rest, floor, endNanos, afterwards);
        }

        private Terms shiftedBy(long units) {
            return new Terms(share, sinceNanos, refilled + units, rest, floor, 0, null);
        }

        private Terms followedBy(RateShare other, long nowNanos) {
            long at = nowNanos - sinceNanos < 0 ? sinceNanos : nowNanos;
            double exact = rest + (at - sinceNanos) * unitsPerNano;
            long whole = (long) exact;
            return new Terms(other, at, refilled + whole, exact - whole, full(refilled + whole), 0, null);
        }

        /** Units refilled since the beginning. */
        long refilled(long nowNanos) {
            long elapsed = nowNanos - sinceNanos;
            return elapsed <= 0 ? refilled : refilled + (long) (rest + elapsed * unitsPerNano);
        }

        /** Units that a full bucket holds. */
        long burst() {
            return burst;
        }

        /** The mark of a full bucket. */
        long full(long refilledByNow) {
            return Math.max(floor, refilledByNow - burst);
        }

        /** Whether a full bucket could ever hold so many units. */
        boolean reaches(long units) {
            return units <= burst;
        }

        /** How long it takes to refill some units, rounded up; {@link #NEVER} if nothing is refilled. */
        long nanosFor(long units) {
            double nanos = Math.ceil(units / unitsPerNano);
            return nanos < NEVER ? Math.max(1, (long) nanos) : NEVER;
        }

        /** How many units are refilled in a time. */
        long unitsIn(long nanos) {
            return (long) (nanos * unitsPerNano);
        }
    }
}
