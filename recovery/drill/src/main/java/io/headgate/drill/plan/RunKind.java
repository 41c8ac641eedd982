package io.headgate.drill.plan;

import java.util.Locale;

/** The kinds of drill run, such as rehearsal, failover, failback and disaster. */
public enum RunKind {
    /** Copies of everything fail over, in a network of their own; production notices nothing. */
    REHEARSAL,
    /** Planned: the old site is there, and nothing is lost. */
    FAILOVER,
    /** The old site is presumed gone, and what it had not passed on with it. */
    DISASTER,
    /** A failover the other way round, once the old site follows the new one. */
    FAILBACK,
    /** A small share of the clients goes to the new site for a while. */
    PRACTICE,
    /** The site that takes no writes follows the one that does again. No clients move. */
    REJOIN;

    /**
     * Parses the stored name of a kind.
     *
     * @throws IllegalArgumentException if a newer release has another one
     */
    public static RunKind of(String word) {
        return valueOf(word.toUpperCase(Locale.ROOT));
    }

    /** As people and programs read it. */
    public String word() {
        return name().toLowerCase(Locale.ROOT);
    }
}
