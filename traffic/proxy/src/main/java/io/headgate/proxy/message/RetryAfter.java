package io.headgate.proxy.message;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.headgate.http.HeaderId;
import io.headgate.http.ResponseHead;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.format.DateTimeFormatter;

/** Parses the {@code Retry-After} header (RFC 9110, section 10.2.3): seconds or a date. Stateless. */
public final class RetryAfter {
    private static final long NANOS_PER_SECOND = 1_000_000_000L;
    /** One day. A longer delay is not a credible estimate, and is clamped. */
    private static final long MAX_SECONDS = 86_400;

    private static final int MAX_DIGITS = 18;

    private RetryAfter() {}

    /** Returns the requested delay in nanoseconds; 0 if the header is absent, malformed or in the past. */
    public static long nanos(ResponseHead head) {
        int header = head.find(HeaderId.RETRY_AFTER);
        if (header < 0) {
            return 0;
        }
        int from = head.valueStart(header);
        return nanos(new String(head.bytes(), from, head.valueEnd(header) - from, ISO_8859_1));
    }

    /** Like {@link #nanos(ResponseHead)}, for the header's value. */
    public static long nanos(String value) {
        return Math.clamp(seconds(value), 0, MAX_SECONDS) * NANOS_PER_SECOND;
    }

    private static long seconds(String value) {
        if (!value.isEmpty() && value.chars().allMatch(c -> c >= '0' && c <= '9')) {
            return value.length() > MAX_DIGITS ? MAX_SECONDS : Long.parseLong(value);
        }
        try {
            Instant until = Instant.from(DateTimeFormatter.RFC_1123_DATE_TIME.parse(value));
            return until.getEpochSecond() - Instant.now().getEpochSecond();
        } catch (DateTimeException _) {
            return 0;
        }
    }
}
