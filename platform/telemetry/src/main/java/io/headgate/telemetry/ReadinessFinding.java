package io.headgate.telemetry;

import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.SequencedMap;

/**
 * A problem that an operator should fix before it causes an outage, such as a lagging standby.
 *
 * @param id what is wrong, in a word or two with hyphens; the same for ever, so that it is known again: {@code
 *     replication-stopped}
 * @param subject the object that it is about, such as {@code stores.orders}
 * @param message with the value that was seen
 * @param expected what would be well, or what to do
 * @param evidence what was looked at, by name; for programs and for who doubts it
 */
public record ReadinessFinding(
        String id,
        Severity severity,
        String subject,
        String message,
        String expected,
        SequencedMap<String, String> evidence) {
    /** How much it matters, the least first. */
    public enum Severity {
        /** Good to know. */
        NOTE,
        /** A failover works, and somebody will notice. */
        WARNING,
        /** A failover would fail, or lose something. */
        CRITICAL
    }

    public ReadinessFinding {
        evidence = Collections.unmodifiableSequencedMap(new LinkedHashMap<>(evidence));
    }
}
