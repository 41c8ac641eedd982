package io.headgate.limit;

/**
 * A rate and a burst: a whole limit, or one node's share of it. Both may be fractional.
 *
 * @param perSecond tokens that come back each second, {@code 0..MOST_PER_SECOND}
 * @param burst tokens that a full bucket holds, {@code 0..MOST_BURST}. With less than one a bucket admits nothing.
 */
public record RateShare(double perSecond, double burst) {
    /** With more, the refill of a year would not fit into the 64 bits that a bucket is counted in. */
    public static final double MOST_PER_SECOND = 1e7;

    /** A second's worth of the highest rate, a hundred times. */
    public static final double MOST_BURST = 1e9;

    /** Admits nothing. */
    public static final RateShare NOTHING = new RateShare(0, 0);

    public RateShare {
        if (!(perSecond >= 0 && perSecond <= MOST_PER_SECOND)) {
            throw new IllegalArgumentException("perSecond: " + perSecond + " (expected: 0.." + MOST_PER_SECOND + ")");
        }
        if (!(burst >= 0 && burst <= MOST_BURST)) {
            throw new IllegalArgumentException("burst: " + burst + " (expected: 0.." + MOST_BURST + ")");
        }
    }
}
