package io.headgate.autoscale.control;

import java.util.List;

/**
 * The request load of one pool on one node: in-flight averages and request counters. Immutable; kept in the store.
 *
 * @param begunMinute when the node began to count, as minutes since 1970
 * @param minutes the last ones that are over, oldest first
 * @param requests in progress of late, those that wait for a replica among them
 * @param lastMillis when a request was last there, as milliseconds since 1970; 0 for never
 * @param admitted requests that went on to an endpoint, since the node began
 * @param refused for lack of capacity
 * @param overQuota refused because their clients want more than they may
 * @param waiting for a replica now
 */
public record PoolLoad(
        long begunMinute,
        List<Minute> minutes,
        double requests,
        long lastMillis,
        long admitted,
        long refused,
        long overQuota,
        long waiting) {
    /** How many are kept: whoever has the turn next finds what the last one had not stored yet. */
    public static final int MINUTES = 10;

    /** What is worth telling at once: a quarter more or less. */
    private static final double NEWS = 0.25;

    /**
     * A minute.
     *
     * @param minute since 1970
     * @param requests in progress, on average
     */
    public record Minute(long minute, double requests) {}

    public PoolLoad {
        minutes = List.copyOf(minutes);
    }

    /**
     * Whether others should hear of it.
     *
     * @param told what they have heard
     * @param restMillis by how much they may be wrong about {@link #lastMillis}
     */
    boolean isNews(PoolLoad told, long restMillis) {
        return !minutes.equals(told.minutes)
                || refused != told.refused
                || waiting > 0 != told.waiting > 0
                || lastMillis - told.lastMillis >= restMillis
                || Math.abs(requests - told.requests) > Math.max(1, NEWS * told.requests);
    }
}
