package io.headgate.autoscale.control;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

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
    /** The number of minutes kept, so that a new leader can recover those that the previous one had not stored yet. */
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

    /** Returns the name of a pool's tied load while {@code site} is the writer. Untied load has the pool's name. */
    public static String tiedName(String pool, String site) {
        return pool + "@" + site;
    }

    /** Returns the sum of two loads of one node; null if both are null. It has the minutes that both cover. */
    public static @Nullable PoolLoad sum(@Nullable PoolLoad one, @Nullable PoolLoad other) {
        if (one == null || other == null) {
            return one == null ? other : one;
        }
        Map<Long, Double> byMinute = new TreeMap<>();
        Stream.concat(one.minutes.stream(), other.minutes.stream())
                .filter(each -> one.covers(each.minute) && other.covers(each.minute))
                .forEach(each -> byMinute.merge(each.minute, each.requests, Double::sum));
        return new PoolLoad(
                Math.min(one.begunMinute, other.begunMinute),
                byMinute.entrySet().stream()
                        .map(each -> new Minute(each.getKey(), each.getValue()))
                        .toList(),
                one.requests + other.requests,
                Math.max(one.lastMillis, other.lastMillis),
                one.admitted + other.admitted,
                one.refused + other.refused,
                one.overQuota + other.overQuota,
                one.waiting + other.waiting);
    }

    private boolean covers(long minute) {
        return minute < begunMinute || minutes.stream().anyMatch(each -> each.minute == minute);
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
