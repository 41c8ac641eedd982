package io.headgate.dns.rollover;

/** An operator's request or key file was rejected, and nothing has changed. The message is for the operator. */
public final class KeyRequestException extends Exception {
    private static final long serialVersionUID = 1;

    KeyRequestException(String message) {
        super(message);
    }
}
