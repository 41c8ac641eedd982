package io.headgate.property;

/**
 * A suppressed exception that attaches the drawn values to a property's failure, so that they are printed with every
 * stack trace. The original exception stays unchanged, so tools can still show an assertion's diff. Never thrown.
 */
final class Counterexample extends Exception {
    private static final long serialVersionUID = 1;

    Counterexample(Failure failure) {
        super(
                "\n" + ReportText.draws(failure, "\t\t")
                        + failure.reproduction()
                                .map(text -> "\t\t" + ReportText.reproduce(text))
                                .orElse(""),
                null,
                false,
                false);
    }
}
