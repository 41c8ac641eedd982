package io.headgate.cache.filter;

import io.headgate.proxy.message.ByteSink;
import io.headgate.proxy.message.HeaderEdits;
import org.jspecify.annotations.Nullable;

/** This cache's member of {@code Cache-Status} (RFC 9211), for a response that it sends from an entry. Immutable. */
final class CacheStatusHeader {
    static final CacheStatusHeader HIT = new CacheStatusHeader("hit", /* isValidated= */ false);
    static final CacheStatusHeader UPDATING = new CacheStatusHeader("hit; detail=updating", /* isValidated= */ false);
    static final CacheStatusHeader STALE =
            new CacheStatusHeader("hit; detail=stale-if-error", /* isValidated= */ false);

    private static final String NAME = "cache-status";
    private static final String CACHE = "headgate; ";
    private static final byte[] AGE = ByteSink.ascii("age: ");

    private final byte[] start;
    private final boolean isValidated;

    /** @param isValidated whether the endpoint has sent or confirmed the response for this request */
    CacheStatusHeader(String parameters, boolean isValidated) {
        start = ByteSink.ascii(NAME + ": " + CACHE + parameters + "; ttl=");
        this.isValidated = isValidated;
    }

    /** Returns the edit for a response that passes the cache. */
    static HeaderEdits forwarded(String why, @Nullable String detail) {
        return HeaderEdits.NONE.add(NAME, CACHE + "fwd=" + why + (detail == null ? "" : "; detail=" + detail));
    }

    /** Writes the lines of {@code Age} and {@code Cache-Status}. */
    void write(ByteSink out, long ageSeconds, long ttlSeconds) {
        if (!isValidated || ageSeconds > 0) {
            out.put(AGE);
            out.putDecimal(ageSeconds);
            out.putCrlf();
        }
        out.put(start);
        if (ttlSeconds < 0) {
            out.put('-');
        }
        out.putDecimal(Math.abs(ttlSeconds));
        out.putCrlf();
    }
}
