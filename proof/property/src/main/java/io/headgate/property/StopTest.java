package io.headgate.property;

/**
 * Aborts the body of a test case that was rejected or has run out of choices. It is an {@link Error} so that a body
 * which catches exceptions does not catch it, and has no stack trace because it is thrown often.
 */
final class StopTest extends Error {
    private static final long serialVersionUID = 1;

    /** {@link TrialOutcome.Invalid} or {@link TrialOutcome.Overrun}. */
    private final transient TrialOutcome outcome;

    StopTest(TrialOutcome outcome) {
        super("the test case is over: " + outcome, null, false, false);
        this.outcome = outcome;
    }

    TrialOutcome outcome() {
        return outcome;
    }
}
