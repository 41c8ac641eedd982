package io.headgate.admin;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Decides when to warn that a certificate is about to expire. Sans-I/O; confined to one thread.
 *
 * <p>It warns when renewal is due, again each time half of the remaining validity has passed, and on expiry. A timely
 * renewal therefore causes few warnings, and they become more frequent as expiry approaches.
 */
final class CertificateReminders {
    /** No repeat warning is scheduled within this time before expiry. */
    private static final Duration LAST = Duration.ofHours(12);

    /** A file has another certificate when it is renewed. */
    private record Told(String file, Instant end) {}

    /** When to tell of a certificate again. */
    private Map<Told, Instant> next = new HashMap<>();

    /**
     * Looks at the certificates that are in use.
     *
     * @return those to be told of now
     */
    List<CertificateExpiry> step(List<CertificateExpiry> ends, Instant now) {
        List<CertificateExpiry> due = new ArrayList<>();
        Map<Told, Instant> planned = new HashMap<>();
        for (CertificateExpiry each : ends) {
            var key = new Told(each.file(), each.end());
            Instant when = next.getOrDefault(key, each.due());
            if (!now.isBefore(when)) {
                due.add(each);
                when = after(each.end(), now);
            }
            planned.put(key, when);
        }
        next = planned;
        return due;
    }

    private static Instant after(Instant end, Instant now) {
        if (!now.isBefore(end)) {
            return Instant.MAX;
        }
        Duration half = Duration.between(now, end).dividedBy(2);
        return half.compareTo(LAST) < 0 ? end : now.plus(half);
    }
}
