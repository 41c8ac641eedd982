package io.headgate.bench.harness;

/** Thrown for an invalid benchmark command line. The message names the option, its value and what was expected. */
public final class BenchUsageException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    public BenchUsageException(String message) {
        super(message);
    }
}
