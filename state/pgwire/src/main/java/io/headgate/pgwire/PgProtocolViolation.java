package io.headgate.pgwire;

import java.io.IOException;
import java.io.Serial;

/** What arrives is not PostgreSQL's protocol, so that nothing after it can be understood. */
final class PgProtocolViolation extends IOException {
    @Serial
    private static final long serialVersionUID = 1;

    PgProtocolViolation(String message) {
        super(message);
    }
}
