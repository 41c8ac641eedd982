package io.headgate.pgwire;

import java.io.IOException;
import java.io.Serial;

/** Thrown when a client's bytes violate the PostgreSQL protocol, so that the rest of the stream cannot be decoded. */
final class PgProtocolViolation extends IOException {
    @Serial
    private static final long serialVersionUID = 1;

    PgProtocolViolation(String message) {
        super(message);
    }
}
