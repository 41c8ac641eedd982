package io.headgate.console.data;

import io.headgate.systables.TrafficKey;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalDouble;

/**
 * The traffic of the last 10 to 20 seconds, from the table {@code current_traffic}, summed over the nodes. An object
 * without traffic is {@link TrafficRates#IDLE}. Immutable.
 */
public final class CurrentTraffic {
    /** An endpoint is slow if its median latency is this multiple of that of its pool's other endpoints. */
    private static final double SLOW_FACTOR = 3;

    /** It must also be this much higher, because a few milliseconds are no incident. */
    private static final double SLOW_MARGIN_MILLIS = 50;

    /** Both medians must be of this many attempts. */
    private static final int MIN_ATTEMPTS = 3;

    private final Map<TrafficKey, List<DataRow>> rows = new HashMap<>();
    private final Map<TrafficKey, TrafficRates> sums = new HashMap<>();

    CurrentTraffic(List<DataRow> all) {
        for (DataRow row : all) {
            var key = new TrafficKey(row.text("kind"), row.text("parent"), row.text("name"));
            rows.computeIfAbsent(key, _ -> new ArrayList<>(3)).add(row);
            sums.merge(key, TrafficRates.of(row), TrafficRates::plus);
        }
    }

    public TrafficRates of(TrafficKey key) {
        return sums.getOrDefault(key, TrafficRates.IDLE);
    }

    /** Returns one node's part of an object's traffic. */
    public TrafficRates on(String node, TrafficKey key) {
        return rows.getOrDefault(key, List.of()).stream()
                .filter(row -> row.text("node").equals(node))
                .map(TrafficRates::of)
                .findAny()
                .orElse(TrafficRates.IDLE);
    }

    /** Returns the responses of all routes. */
    public TrafficRates total() {
        return of(TrafficKey.TOTAL);
    }

    public TrafficRates host(String host) {
        return of(TrafficKey.host(host));
    }

    public TrafficRates route(String host, String route) {
        return of(TrafficKey.route(host, route));
    }

    public TrafficRates pool(String pool) {
        return of(TrafficKey.pool(pool));
    }

    public TrafficRates endpoint(String pool, String id) {
        return of(TrafficKey.endpoint(pool, id));
    }

    /** Returns the traffic of a rate limit, a concurrency limit or a quota. */
    public TrafficRates limit(String limit) {
        return of(TrafficKey.limit(limit));
    }

    /** Returns the median latency of a pool's other endpoints if this one is much slower than they are. */
    OptionalDouble fasterPeersMillis(String pool, String id) {
        TrafficRates own = endpoint(pool, id);
        if (own.requests() < MIN_ATTEMPTS || !(own.p50Millis() > SLOW_MARGIN_MILLIS)) {
            return OptionalDouble.empty();
        }
        TrafficRates others = pool(pool).plus(own, -1);
        double usual = others.p50Millis();
        // Endpoints that fail at once are no yardstick.
        boolean isSlow = others.requests() >= MIN_ATTEMPTS
                && others.errorPercent() < 50
                && own.p50Millis() >= Math.max(SLOW_FACTOR * usual, usual + SLOW_MARGIN_MILLIS);
        return isSlow ? OptionalDouble.of(usual) : OptionalDouble.empty();
    }
}
