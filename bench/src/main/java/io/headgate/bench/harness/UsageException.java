package io.headgate.bench.harness;

/** The command line is wrong; the message says which option, its value and what was expected. */
public final class UsageException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    public UsageException(String message) {
        super(message);
    }
}
