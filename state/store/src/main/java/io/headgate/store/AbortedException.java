package io.headgate.store;

import java.io.Serial;

/**
 * Thrown when every attempt of a transaction was aborted by conflicting writes. The transaction definitely had no
 * effect.
 */
public final class AbortedException extends RuntimeException {
    @Serial
    private static final long serialVersionUID = 1;

    private final int attempts;

    public AbortedException(int attempts, String lastOutcome) {
        super("aborted after " + attempts + " attempts; last outcome: " + lastOutcome);
        this.attempts = attempts;
    }

    /** How often it was tried. */
    public int attempts() {
        return attempts;
    }
}
