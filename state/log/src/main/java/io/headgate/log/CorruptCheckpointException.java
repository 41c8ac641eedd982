package io.headgate.log;

import java.io.Serial;

/**
 * Thrown when a checkpoint does not contain what was written. It must be fetched from another member or restored from a
 * backup.
 */
public final class CorruptCheckpointException extends RuntimeException {
    @Serial
    private static final long serialVersionUID = 1;

    CorruptCheckpointException(LogProblem finding) {
        super(finding.toString());
    }
}
