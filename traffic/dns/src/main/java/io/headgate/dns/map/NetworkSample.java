package io.headgate.dns.map;

/**
 * The measured round-trip time and connection count of one client network at one site, as averages that decay with
 * time.
 *
 * @param weight measured round trips, each of which halves in a day
 * @param micros the geometric mean of the round trips
 * @param recent connections, each of which halves in ten minutes
 */
public record NetworkSample(double weight, double micros, double recent) {
    /** Ways change by days, not by minutes. */
    static final int HALF_LIFE_SECONDS = 24 * 60 * 60;

    /** Demand follows the hour. */
    static final int RECENT_HALF_LIFE_SECONDS = 10 * 60;

    /** Checks ranges. */
    public NetworkSample {
        if (!(weight > 0 && micros > 0 && recent >= 0) || Double.isInfinite(weight + micros + recent)) {
            throw new IllegalArgumentException("sample: weight " + weight + ", " + micros + " us, recent " + recent
                    + " (expected: above 0, above 0, 0 or more)");
        }
    }

    /** What is left of a weight after some time. */
    static double left(long seconds, int halfLifeSeconds) {
        return Math.exp(-Math.log(2) * Math.max(0, seconds) / halfLifeSeconds);
    }

    /** Connections a second: so many make up {@link #recent} when as many come as are forgotten. */
    double connectionsPerSecond() {
        return recent * Math.log(2) / RECENT_HALF_LIFE_SECONDS;
    }

    NetworkSample after(long seconds) {
        return new NetworkSample(
                Math.max(Double.MIN_NORMAL, weight * left(seconds, HALF_LIFE_SECONDS)),
                micros,
                recent * left(seconds, RECENT_HALF_LIFE_SECONDS));
    }

    /** Both together, at the same time. */
    NetworkSample plus(NetworkSample other) {
        double both = weight + other.weight;
        double logarithm = (weight * Math.log(micros) + other.weight * Math.log(other.micros)) / both;
        return new NetworkSample(both, Math.exp(logarithm), recent + other.recent);
    }
}
