package io.headgate.replica;

import java.io.Serial;

/** The cluster has gone on to what only newer releases know. Nothing was changed; the process must end. */
final class ReleaseTooOldException extends RuntimeException {
    @Serial
    private static final long serialVersionUID = 1;

    ReleaseTooOldException(String message) {
        super(message);
    }
}
