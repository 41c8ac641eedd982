package io.headgate.replica;

import java.io.Serial;

/**
 * Thrown when the cluster uses a format that only newer releases support. Nothing was changed; the process must exit.
 */
final class ReleaseTooOldException extends RuntimeException {
    @Serial
    private static final long serialVersionUID = 1;

    ReleaseTooOldException(String message) {
        super(message);
    }
}
