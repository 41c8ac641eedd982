package io.headgate.bench.process;

/**
 * Thrown when the environment fails a benchmark: a program is missing, a server does not start or a response is wrong.
 */
public final class BenchFailure extends RuntimeException {
    private static final long serialVersionUID = 1L;

    public BenchFailure(String message) {
        super(message);
    }
}
