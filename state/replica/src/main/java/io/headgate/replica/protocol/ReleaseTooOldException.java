package io.headgate.replica.protocol;

import java.io.Serial;

/**
 * Thrown when the cluster uses a format that only newer releases support. Nothing was changed; the process must exit.
 */
public final class ReleaseTooOldException extends RuntimeException {
    @Serial
    private static final long serialVersionUID = 1;

    public ReleaseTooOldException(String message) {
        super(message);
    }
}
