package io.headgate.testkit;

/**
 * The number of workers of a proxy whose test must pass with any number. {@code ./verify --all} repeats the tests that
 * use this class, directly or through a fixture, with 1 and with 32.
 */
public final class TestWorkers {
    private TestWorkers() {}

    /** Returns the system property {@code headgate.test.workers}, or {@code usual} if it is not set. */
    public static int orElse(int usual) {
        return Integer.parseInt(System.getProperty("headgate.test.workers", Integer.toString(usual)));
    }
}
