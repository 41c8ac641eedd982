package io.headgate.store;

import java.io.Serial;

/** Thrown when bytes cannot be decoded because they are damaged or have a newer format version. */
public final class CodecException extends RuntimeException {
    @Serial
    private static final long serialVersionUID = 1;

    CodecException(String message) {
        super(message);
    }
}
