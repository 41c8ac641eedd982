package io.headgate.store;

import java.io.Serial;

/** Thrown when a file is a damaged backup, or not a backup at all. */
public final class BackupException extends RuntimeException {
    @Serial
    private static final long serialVersionUID = 1;

    private final long offset;

    BackupException(long offset, String message) {
        super(message);
        this.offset = offset;
    }

    /** Where in the file, in bytes. */
    public long offset() {
        return offset;
    }
}
