package io.headgate.property;

import java.util.function.BooleanSupplier;

/**
 * Draws the elements of a collection, preceding each with a choice of whether to continue, so that any element can be
 * removed from the choice sequence on its own. Each element forms a span together with that choice.
 *
 * @param minSize elements at least
 * @param maxSize elements at most
 * @param averageSize elements on average, but for the cut at {@code maxSize}
 */
record Repetition(int minSize, int maxSize, double averageSize) {
    /** Marks the spans of elements. The first choice of each is the answer that there is one more. */
    static final int ELEMENT = "element".hashCode();

    /**
     * How often, beyond once per element that is there, one is refused, a set's for being there already, before the
     * collection stays as it is.
     */
    private static final int REFUSALS = 10;

    /** Spans around a collection from which on it gets the smaller the deeper it is, or trees would have no end. */
    private static final int NESTED = 8;

    Repetition {
        SizeBounds.check(minSize, maxSize);
        if (!(averageSize >= minSize && averageSize <= maxSize)) {
            throw new IllegalArgumentException(
                    "averageSize: " + averageSize + " (expected: " + minSize + ".." + maxSize + ")");
        }
    }

    /** Of the usual average. */
    Repetition(int minSize, int maxSize) {
        SizeBounds.check(minSize, maxSize);
        this(minSize, maxSize, SizeBounds.average(minSize, maxSize));
    }

    /**
     * Draws elements until enough are there.
     *
     * @param element draws one; false if it was refused and does not count
     * @throws StopTest if fewer than {@code minSize} were accepted
     */
    void run(TestCase testCase, BooleanSupplier element) {
        ChoiceRecorder recording = testCase.recording();
        var more = new BooleanChoice.Bounds(SizeBounds.chanceOfMore(averageSize - minSize));
        int accepted = 0;
        int refused = 0;
        while (true) {
            BooleanChoice.Bounds question = accepted < minSize
                    ? BooleanChoice.Bounds.ALWAYS
                    : accepted >= maxSize || refused >= REFUSALS + accepted ? BooleanChoice.Bounds.NEVER : more;
            BooleanChoice answer =
                    recording.depth() < NESTED ? recording.choose(question) : recording.chooseTapering(question);
            if (!answer.value()) {
                return;
            }
            recording.startSpanWithLastChoice(ELEMENT);
            boolean counted = element.getAsBoolean();
            recording.endSpan(!counted);
            if (counted) {
                accepted++;
            } else if (++refused >= REFUSALS + accepted && accepted < minSize) {
                throw new StopTest(new TrialOutcome.Invalid(
                        "only " + accepted + " of at least " + minSize + " elements were new"));
            }
        }
    }
}
