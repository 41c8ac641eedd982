package io.headgate.dns.rollover;

/**
 * The keys that one node serves for a zone. The leader lists every registered node that serves DNS, including itself.
 * The state remembers nodes that have left.
 *
 * @param generation of the ring that the node serves and has in its local copy; {@link #UNSIGNED} or {@link #UNKNOWN}
 * @param longestTtlSeconds the longest TTL, including that of denials, that the node has served in the zone since it
 *     started, or at least in the last 14 days
 */
public record NodeKeyReport(String node, long generation, int longestTtlSeconds) {
    /** The node serves the zone without a ring. */
    public static final long UNSIGNED = 0;

    /** The node has not reported yet, or serves {@code ZoneKeys.unavailable}. */
    public static final long UNKNOWN = -1;
}
