package io.headgate.property;

/**
 * Thrown when a test case failed but did not fail in the same way on replay. The body depends on more than what it
 * draws: a clock, threads, hash codes, or state left by an earlier test case. The cause is the original failure.
 */
public final class FlakyFailure extends AssertionError {
    private static final long serialVersionUID = 1;

    FlakyFailure(Failure failure) {
        super(
                "flaky: " + failure.origin() + "; when the same test case was run again " + failure.replayed()
                        + ". The test must depend only on the values that it draws.",
                failure.thrown());
    }
}
