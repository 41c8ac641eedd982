package io.headgate.bench.harness;

/** The command line is wrong; the message says which option, its value and what was expected. */
public final class BenchUsageException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    public BenchUsageException(String message) {
        super(message);
    }
}
