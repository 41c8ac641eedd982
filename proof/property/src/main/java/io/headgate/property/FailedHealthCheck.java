package io.headgate.property;

/** Thrown when a property tests less than it appears to; see {@link HealthCheck}. */
public final class FailedHealthCheck extends AssertionError {
    private static final long serialVersionUID = 1;

    FailedHealthCheck(HealthCheck check, String message) {
        super(check + ": " + message + " (suppressHealthCheck = " + check + " disables this check)");
    }
}
