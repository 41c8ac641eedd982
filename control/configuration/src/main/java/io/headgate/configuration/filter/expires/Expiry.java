package io.headgate.configuration.filter.expires;

import io.headgate.configuration.yaml.DurationBounds;
import io.headgate.proxy.template.Template;
import java.time.Duration;
import java.time.Instant;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The cache lifetime of one route's responses.
 *
 * @param maxAge whole seconds; null if caches must revalidate
 * @param date the value of {@code Expires}; null for the time of the response plus {@code maxAge}
 * @param template unless null, it gives each response its lifetime, and the other components are null
 */
public record Expiry(
        @Nullable Duration maxAge,
        @Nullable Instant date,
        @Nullable Template template) {
    static final Duration TEN_YEARS = Duration.ofDays(3650);

    // Both dates are those of nginx.
    static final Expiry NO_CACHE = new Expiry(/* maxAge= */ null, Instant.ofEpochSecond(1), /* template= */ null);
    static final Expiry MAX = new Expiry(TEN_YEARS, Instant.ofEpochSecond(2_145_916_555), /* template= */ null);

    /** Parses {@code no-cache}, {@code max} or a duration. Returns null for any other text. */
    static @Nullable Expiry parse(String text) {
        if (text.equals("no-cache") || text.equals("max")) {
            return text.equals("max") ? MAX : NO_CACHE;
        }
        Duration maxAge = DurationBounds.parse(text);
        return maxAge == null || maxAge.toMillisPart() != 0 || maxAge.compareTo(TEN_YEARS) > 0
                ? null
                : new Expiry(maxAge, /* date= */ null, /* template= */ null);
    }

    String cacheControl() {
        return maxAge == null ? "no-cache" : "max-age=" + maxAge.toSeconds();
    }

    /** Returns the value of {@code Expires} for a response at {@code nowSeconds}, both in Unix time. */
    long expiresSeconds(long nowSeconds) {
        return date != null
                ? date.getEpochSecond()
                : nowSeconds + Objects.requireNonNull(maxAge).toSeconds();
    }
}
