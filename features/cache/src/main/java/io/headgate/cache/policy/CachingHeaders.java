package io.headgate.cache.policy;

import io.headgate.configuration.filter.cache.CachePolicy.IgnoredHeader;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The caching instructions of one response, without those that its route ignores.
 *
 * @param accelExpires the value of {@code X-Accel-Expires} if it is valid: seconds, or {@code @} and a Unix time
 */
record CachingHeaders(
        CacheDirectives surrogate,
        CacheDirectives cdn,
        CacheDirectives general,
        @Nullable String accelExpires,
        @Nullable String expires) {
    static final String ACCEL_EXPIRES = "x-accel-expires";

    /** Covers a Unix time for some thousand years. */
    static final int MAX_ACCEL_EXPIRES_LENGTH = 12;

    static CachingHeaders of(EndpointLines headers, Set<IgnoredHeader> ignored) {
        return new CachingHeaders(
                ignored.contains(IgnoredHeader.SURROGATE_CONTROL)
                        ? CacheDirectives.NONE
                        : CacheDirectives.ofSurrogateControl(headers.elements("surrogate-control")),
                ignored.contains(IgnoredHeader.CDN_CACHE_CONTROL)
                        ? CacheDirectives.NONE
                        : CacheDirectives.ofCdnCacheControl(headers.elements("cdn-cache-control")),
                ignored.contains(IgnoredHeader.CACHE_CONTROL)
                        ? CacheDirectives.NONE
                        : CacheDirectives.ofCacheControl(headers.elements("cache-control")),
                ignored.contains(IgnoredHeader.X_ACCEL_EXPIRES) ? null : accelExpires(headers.first(ACCEL_EXPIRES)),
                ignored.contains(IgnoredHeader.EXPIRES) ? null : headers.joined("expires"));
    }

    private static @Nullable String accelExpires(@Nullable String value) {
        if (value == null || value.equalsIgnoreCase("off")) {
            return value == null ? null : "0";
        }
        String prefix = value.startsWith("@") ? "@" : "";
        long number = EndpointLines.number(value.substring(prefix.length()), 99_999_999_999L);
        return number < 0 ? null : prefix + number;
    }

    /** Returns the targeted field that replaces {@code Cache-Control} and {@code Expires}, or null. */
    @Nullable
    CacheDirectives targeted() {
        return surrogate.decidesFreshness() ? surrogate : cdn.decidesFreshness() ? cdn : null;
    }

    boolean isPrivate() {
        return surrogate.isPrivate || cdn.isPrivate || general.isPrivate;
    }

    boolean forbidsStoring(int status) {
        // With must-understand, no-store is meant for caches that do not know the status (RFC 9111, section 5.2.2.3).
        boolean byGeneral = general.mustUnderstand ? !StatusRules.isUnderstood(status) : general.noStore;
        return byGeneral || surrogate.noStore || cdn.noStore || "0".equals(accelExpires);
    }

    /** RFC 9111, section 3.5. A targeted field does not count: its CDN may check the credentials itself. */
    boolean allowsAuthorization() {
        return general.isPublic || general.mustRevalidate || general.sharedMaxAge != CacheDirectives.ABSENT;
    }

    /** Returns whether {@code private="..."} or {@code no-cache="..."} names this header. */
    boolean excludes(String name) {
        return general.unsharedHeaders.contains(name)
                || cdn.unsharedHeaders.contains(name)
                || surrogate.unsharedHeaders.contains(name);
    }
}
