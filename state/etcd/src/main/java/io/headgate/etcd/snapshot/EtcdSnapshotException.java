package io.headgate.etcd.snapshot;

import java.io.Serial;
import java.nio.file.Path;

/**
 * Thrown when a file cannot be imported as an etcd snapshot: it is damaged, belongs to another program, or contains
 * data that this store does not support.
 */
public final class EtcdSnapshotException extends RuntimeException {
    @Serial
    private static final long serialVersionUID = 1;

    private static final long WHOLE = -1;

    private final long offset;

    /** For a problem of the whole file. */
    EtcdSnapshotException(String message) {
        this(WHOLE, message);
    }

    /** @param offset the position of the problem in the file, in bytes */
    EtcdSnapshotException(long offset, String message) {
        super(message);
        this.offset = offset;
    }

    /** Returns the message, prefixed with the file and the offset. */
    public String in(Path file) {
        return file + (offset == WHOLE ? ": " : ":" + offset + ": ") + getMessage();
    }
}
