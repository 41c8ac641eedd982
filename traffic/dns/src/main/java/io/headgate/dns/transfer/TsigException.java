package io.headgate.dns.transfer;

import java.io.IOException;

/** A response that TSIG does not authenticate, or that reports a TSIG error. */
public final class TsigException extends IOException {
    private static final long serialVersionUID = 1L;

    TsigException(String message) {
        super(message);
    }
}
