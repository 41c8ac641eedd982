package io.headgate.systables;

import java.util.Comparator;
import java.util.List;

/**
 * Identifies an object whose traffic is counted, by the columns of the same names.
 *
 * @param parent the host of a route, or the pool of an endpoint; otherwise empty
 */
public record TrafficKey(String kind, String parent, String name) implements Comparable<TrafficKey> {
    /** All routes of a node. */
    public static final TrafficKey TOTAL = new TrafficKey("total", "", "");

    private static final Comparator<TrafficKey> ORDER = Comparator.comparing(TrafficKey::kind)
            .thenComparing(TrafficKey::parent)
            .thenComparing(TrafficKey::name);

    public static TrafficKey host(String host) {
        return new TrafficKey("host", "", host);
    }

    public static TrafficKey route(String host, String route) {
        return new TrafficKey("route", host, route);
    }

    public static TrafficKey pool(String pool) {
        return new TrafficKey("pool", "", pool);
    }

    public static TrafficKey endpoint(String pool, String id) {
        return new TrafficKey("endpoint", pool, id);
    }

    /** Returns the key of a rate limit, a concurrency limit or a quota. */
    public static TrafficKey limit(String limit) {
        return new TrafficKey("limit", "", limit);
    }

    /** Returns the keys of the sums to which this object's counts are added. */
    List<TrafficKey> sums() {
        return switch (kind) {
            case "route" -> List.of(host(parent), TOTAL);
            case "endpoint" -> List.of(pool(parent));
            default -> List.of();
        };
    }

    @Override
    public int compareTo(TrafficKey other) {
        return ORDER.compare(this, other);
    }
}
