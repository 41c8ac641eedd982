package io.headgate.balance;

/**
 * A peak-EWMA estimate of an endpoint's latency, which rises immediately and decays slowly. Thread-safe without
 * a lock: of two simultaneous samples one may be lost.
 *
 * <p>Source: the peak EWMA of Finagle's {@code p2c} balancers (Twitter, 2015), where the cost of an endpoint is this
 * estimate times its load. A latency above the estimate replaces it, one below is averaged in with the weight of the
 * time since the last one: after one half-life the past counts half. So an endpoint that stalls is left alone after the
 * first slow answer and not after ten of them. Between answers the estimate itself decays, so that an endpoint nobody
 * chooses any more is tried again.
 *
 * <p>Where we differ: the decay is {@code 2^-x} with straight lines between whole {@code x}. It is exact at whole
 * half-lives and at most 6.2% too high between them, needs no {@code exp}, and gives the same bits on every machine.
 * Worked number: 80 ms, half-life 10 s: 60 ms after 5 s (exactly 56.6), 40 ms after 10 s, 20 ms after 20 s.
 */
final class PeakLatency {
    private static final int EXPONENT_BIAS = 1023;

    /** Estimate as of {@link #updatedNanos}; 0 until the first latency. */
    private volatile double nanos;

    private volatile long updatedNanos;

    void observe(long latencyNanos, long nowNanos, double halfLivesPerNano) {
        double latency = Math.max(1, latencyNanos);
        double before = nanos;
        if (latency >= before) {
            nanos = latency;
        } else {
            double past = decayUntil(nowNanos, halfLivesPerNano);
            nanos = before * past + latency * (1 - past);
        }
        updatedNanos = nowNanos;
    }

    /** A failure's latency counts only upwards: an endpoint that refuses quickly is not a fast one. */
    void observeFailure(long latencyNanos, long nowNanos, double halfLivesPerNano) {
        if (latencyNanos > at(nowNanos, halfLivesPerNano)) {
            observe(latencyNanos, nowNanos, halfLivesPerNano);
        }
    }

    /** The estimate in nanoseconds; 0 if nothing was observed yet, or so long ago that it says nothing. */
    double at(long nowNanos, double halfLivesPerNano) {
        return nanos * decayUntil(nowNanos, halfLivesPerNano);
    }

    /** Another thread may have added a sample after this one read the clock. */
    private double decayUntil(long nowNanos, double halfLivesPerNano) {
        return decay(Math.max(0, nowNanos - updatedNanos) * halfLivesPerNano);
    }

    static double decay(double halfLives) {
        int whole = (int) halfLives;
        if (whole >= EXPONENT_BIAS) {
            return 0;
        }
        double halved = Double.longBitsToDouble((long) (EXPONENT_BIAS - whole) << 52);
        return halved * (1 - (halfLives - whole) / 2);
    }
}
