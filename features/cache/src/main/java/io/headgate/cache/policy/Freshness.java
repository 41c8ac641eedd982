package io.headgate.cache.policy;

/**
 * The periods in which a stored response may be served without validation. All times are wall-clock milliseconds.
 *
 * @param bornAtMillis the time at which the response's age was zero (RFC 9111, section 4.2.3)
 * @param lifetimeMillis the age at which it becomes stale
 * @param staleWhileRevalidateMillis how long after that it may be served during a background fetch (RFC 5861)
 * @param staleIfErrorMillis how long after that it may be served in place of an error
 */
public record Freshness(
        long bornAtMillis, long lifetimeMillis, long staleWhileRevalidateMillis, long staleIfErrorMillis) {
    /** Returns the value of the {@code Age} header. */
    public long ageSeconds(long nowMillis) {
        return ageMillis(nowMillis) / 1000;
    }

    /** Returns the remaining lifetime, which is negative if the response is stale. */
    public long ttlSeconds(long nowMillis) {
        long remainingMillis = lifetimeMillis - ageMillis(nowMillis);
        return remainingMillis > 0 ? Math.ceilDiv(remainingMillis, 1000) : Math.min(-1, remainingMillis / 1000);
    }

    public boolean isFresh(long nowMillis) {
        return ageMillis(nowMillis) < lifetimeMillis;
    }

    /** Returns whether the response is fresh or within its {@code stale-while-revalidate} window. */
    public boolean mayServeWhileRevalidating(long nowMillis) {
        return ageMillis(nowMillis) - lifetimeMillis < staleWhileRevalidateMillis;
    }

    /** Returns whether the response is fresh or within its {@code stale-if-error} window. */
    public boolean mayServeOnError(long nowMillis) {
        return ageMillis(nowMillis) - lifetimeMillis < staleIfErrorMillis;
    }

    /** Returns whether the response may still be served without validation in any situation. */
    public boolean isUsable(long nowMillis) {
        return mayServeWhileRevalidating(nowMillis) || mayServeOnError(nowMillis);
    }

    /** The clock may have been set back. */
    private long ageMillis(long nowMillis) {
        return Math.max(0, nowMillis - bornAtMillis);
    }
}
