package io.headgate.proxy.stats;

/** The requests that a route with a backend canary has forwarded to each of its two pools. */
public record CanaryRouteStats(RouteStats oldPool, RouteStats canary) {
    /** Identifies a route, and the pool that is its canary. */
    public record Key(String canary, String host, String route) {}

    /** Creates counters at zero. */
    public CanaryRouteStats() {
        this(new RouteStats(), new RouteStats());
    }

    public void addTo(CanaryRouteStats total) {
        oldPool.addTo(total.oldPool);
        canary.addTo(total.canary);
    }
}
