package io.headgate.dns.wire;

import java.io.IOException;

/** A DNS message that cannot be parsed. */
public final class MalformedMessageException extends IOException {
    private static final long serialVersionUID = 1L;

    public MalformedMessageException(String message) {
        super(message);
    }
}
