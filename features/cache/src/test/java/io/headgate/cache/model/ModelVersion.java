package io.headgate.cache.model;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * A body that the origin has generated. Each fetch that is not answered with 304 gets a new one.
 *
 * @param fetchedAt the logical time at which the fetch arrived, which is also the entity tag
 * @param language the request's {@code X-Language}, or null if the response does not vary by it
 * @param user empty if the fetch had no credentials
 * @param onlyFor the one request that may receive it, or 0 if it may be shared
 * @param mayBeCut whether the origin ends it early in a way that no recipient can detect
 */
record ModelVersion(
        long fetchedAt,
        String host,
        String target,
        String pool,
        @Nullable String language,
        String user,
        int length,
        long onlyFor,
        boolean mayBeCut) {
    private static final Pattern ETAG = Pattern.compile("(?:W/)?\"(\\d+)\"");

    /** Returns the {@link #fetchedAt} of an entity tag, or 0 if it is none of the origin's. */
    static long parseEtag(String etag) {
        Matcher match = ETAG.matcher(etag);
        return match.matches() ? Long.parseLong(match.group(1)) : 0;
    }

    String etag() {
        return "\"" + fetchedAt + "\"";
    }

    /** Returns numbered lines that describe this version, so that any misplaced part differs and names its source. */
    byte[] body() {
        byte[] line = ("0000 " + this + "\n").getBytes(ISO_8859_1);
        var body = new byte[length];
        for (int at = 0; at < length; at += line.length) {
            System.arraycopy(line, 0, body, at, Math.min(line.length, length - at));
            for (int digit = 3; digit >= 0 && ++line[digit] > '9'; digit--) {
                line[digit] = '0';
            }
        }
        return body;
    }
}
