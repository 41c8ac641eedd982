package io.headgate.cache.policy;

import io.headgate.configuration.filter.cache.CachePolicy;
import io.headgate.proxy.message.HttpDateParser;
import java.time.Duration;
import java.util.List;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/** Calculates the age, lifetime and stale windows of one route's responses (RFC 9111, section 4.2). Immutable. */
final class FreshnessRules {
    private static final long MAX_HEURISTIC_MILLIS = 3_600_000;
    private static final int HEURISTIC_DIVISOR = 10;

    /**
     * A freshness lifetime.
     *
     * @param takesRouteWindows whether the route's stale windows may extend it
     */
    private record Lifetime(long millis, boolean takesRouteWindows) {
        static final Lifetime ZERO = new Lifetime(0, false);
    }

    private final CachePolicy policy;

    FreshnessRules(CachePolicy policy) {
        this.policy = policy;
    }

    /** Returns null if nothing makes a response with this status cacheable. */
    @Nullable
    Freshness of(int status, EndpointLines headers, CachingHeaders caching, long requestMillis, long responseMillis) {
        OptionalLong date = HttpDateParser.parse(headers.first("date"));
        long dateMillis = date.isPresent() ? date.getAsLong() * 1000 : responseMillis;
        long ageMillis = initialAgeMillis(headers, dateMillis, requestMillis, responseMillis);
        CacheDirectives targeted = caching.targeted();
        CacheDirectives directives = targeted != null ? targeted : caching.general();
        String accelExpires = targeted == null ? caching.accelExpires() : null;
        Lifetime lifetime = accelExpires != null
                ? new Lifetime(ageMillis + accelMillis(accelExpires, responseMillis), true)
                : stated(directives, caching.expires(), dateMillis);
        if (lifetime == null) {
            lifetime = unstated(status, directives, headers, dateMillis, ageMillis);
        }
        if (lifetime == null) {
            return null;
        }
        long lifetimeMillis = directives.noCache && accelExpires == null ? 0 : lifetime.millis();
        Duration maxTtl = policy.maxTtl();
        if (maxTtl != null) {
            lifetimeMillis = Math.min(lifetimeMillis, ageMillis + maxTtl.toMillis());
        }
        if (directives.forbidsStale()) {
            return new Freshness(responseMillis - ageMillis, lifetimeMillis, 0, 0);
        }
        boolean byRoute = lifetime.takesRouteWindows() && status < 500;
        return new Freshness(
                responseMillis - ageMillis,
                lifetimeMillis,
                window(directives.staleWhileRevalidate, byRoute ? policy.staleWhileRevalidate() : Duration.ZERO),
                window(directives.staleIfError, byRoute ? policy.staleIfError() : Duration.ZERO));
    }

    /**
     * RFC 9111, section 4.2.3, with two refinements that keep a lifetime of one second usable. {@code Date} is rounded
     * down, so the response may be up to a second younger. And a response without {@code Age} comes from the origin, so
     * the time that it took to generate is not part of its age.
     */
    private static long initialAgeMillis(
            EndpointLines headers, long dateMillis, long requestMillis, long responseMillis) {
        long apparentMillis = Math.max(0, responseMillis - dateMillis - 999);
        List<String> ages = headers.elements("age");
        // Parameters are not valid in Age, but ignoring the number before them would extend the lifetime.
        String age = ages.isEmpty() ? "" : ages.getFirst().split(";", 2)[0];
        long ageSeconds = EndpointLines.number(age, CacheDirectives.MAX_SECONDS);
        return ageSeconds < 0
                ? apparentMillis
                : Math.max(apparentMillis, ageSeconds * 1000 + Math.max(0, responseMillis - requestMillis));
    }

    private static long accelMillis(String value, long responseMillis) {
        return value.startsWith("@")
                ? Math.max(0, Long.parseLong(value.substring(1)) * 1000 - responseMillis)
                : Long.parseLong(value) * 1000;
    }

    private static @Nullable Lifetime stated(CacheDirectives directives, @Nullable String expires, long dateMillis) {
        if (directives.lifetimeSeconds() != CacheDirectives.ABSENT) {
            return new Lifetime(directives.lifetimeSeconds() * 1000, true);
        }
        if (expires == null) {
            return null;
        }
        // A past or invalid date is how HTTP/1.0 applications write no-cache.
        long millis = HttpDateParser.parse(expires).orElse(0) * 1000 - dateMillis;
        return millis > 0 ? new Lifetime(millis, true) : Lifetime.ZERO;
    }

    private @Nullable Lifetime unstated(
            int status, CacheDirectives directives, EndpointLines headers, long dateMillis, long ageMillis) {
        Duration ttl = policy.ttl(status);
        if (ttl != null && ttl.isPositive()) {
            return new Lifetime(ageMillis + ttl.toMillis(), true);
        }
        if (status >= 500 || !(directives.isPublic || StatusRules.isHeuristicallyCacheable(status))) {
            return null;
        }
        OptionalLong modified = HttpDateParser.parse(headers.first("last-modified"));
        if (modified.isEmpty() || !policy.ttls().isEmpty()) {
            return Lifetime.ZERO;
        }
        long unchangedSeconds = dateMillis / 1000 - modified.getAsLong();
        long millis = Math.min(unchangedSeconds / HEURISTIC_DIVISOR * 1000, MAX_HEURISTIC_MILLIS);
        return millis > 0 ? new Lifetime(millis, true) : Lifetime.ZERO;
    }

    private static long window(long statedSeconds, Duration otherwise) {
        return statedSeconds == CacheDirectives.ABSENT ? otherwise.toMillis() : statedSeconds * 1000;
    }
}
