package io.headgate.probe;

import java.util.List;

/**
 * The human-readable result of one step of a synthetic check. The values passed to the journey, cookies and the
 * Authorization header are redacted.
 *
 * @param name the step's
 * @param outcome whether it went as expected
 * @param address who was asked; empty if nobody was
 * @param sent the request's line, its fields and the begin of its body
 * @param came the same of the answer; empty if there was none
 * @param problems what was not as expected: the value, and what was expected
 * @param tookMillis until the whole answer was there
 */
public record HttpStepResult(
        String name,
        Outcome outcome,
        String address,
        String sent,
        String came,
        List<String> problems,
        long tookMillis) {
    /** How a step went. */
    public enum Outcome {
        PASSED,
        FAILED,
        /** A step before it failed. */
        NOT_RUN
    }

    public HttpStepResult {
        problems = List.copyOf(problems);
    }

    static HttpStepResult notRun(String name) {
        return new HttpStepResult(name, Outcome.NOT_RUN, "", "", "", List.of(), 0);
    }
}
