package io.headgate.autoscale.recommend;

/**
 * A storable snapshot of what a {@link Recommender}'s forecast has learned.
 *
 * @param lastMinute the last minute that it includes, counted from 1970
 * @param base64 the forecast's own versioned encoding, 11 to 15 KiB before it is converted to Base64
 */
public record ForecastSnapshot(long lastMinute, String base64) {
    /** The minutes of load between two snapshots. */
    static final int INTERVAL_MINUTES = 60;
}
