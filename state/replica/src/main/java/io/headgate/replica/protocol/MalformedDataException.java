package io.headgate.replica.protocol;

import java.io.Serial;

/**
 * Thrown when bytes pass their checksum but cannot be decoded, which indicates a bug or another version of the program.
 */
public final class MalformedDataException extends RuntimeException {
    @Serial
    private static final long serialVersionUID = 1;

    public MalformedDataException(String message) {
        super(message);
    }
}
