package io.headgate.bbolt;

import java.io.Serial;

/** Thrown when a file is a damaged bbolt database, or not one at all. */
public final class BoltException extends RuntimeException {
    @Serial
    private static final long serialVersionUID = 1;

    private final long offset;

    BoltException(long offset, String message) {
        super(message);
        this.offset = offset;
    }

    /** Where in the file, in bytes. */
    public long offset() {
        return offset;
    }
}
