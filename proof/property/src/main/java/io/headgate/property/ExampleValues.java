package io.headgate.property;

import java.util.List;
import org.jspecify.annotations.Nullable;

/** Supplies the values of an explicit example, one per draw. Confined to one thread. */
final class ExampleValues {
    private final List<@Nullable Object> values;
    private int used;

    ExampleValues(List<@Nullable Object> values) {
        this.values = values;
    }

    /**
     * The value of the next draw, of whatever type: only the body knows which it needs.
     *
     * @throws StopTest if there is none left
     */
    @SuppressWarnings({"unchecked", "TypeParameterUnusedInFormals"}) // A wrong type shows where the body uses it.
    <T> T next(String label) {
        if (used == values.size()) {
            throw new StopTest(new TrialOutcome.Invalid("it has " + values.size()
                    + " values, and the body draws one more" + (label.isEmpty() ? "" : ", " + label)));
        }
        return (T) values.get(used++);
    }

    /**
     * Checks that these were the body's draws, no more and no less.
     *
     * @throws IllegalArgumentException if they were not, or the body rejected them
     */
    void checkFit(TrialOutcome outcome) {
        String problem = switch (outcome) {
            case TrialOutcome.Invalid(String why) -> "rejected: " + why;
            case TrialOutcome.Overrun _ -> "the test makes choices outside its own draws, as a state machine does";
            case TrialOutcome.Valid() ->
                used < values.size() ? "the body draws only " + used + " of " + values.size() + " values" : "";
            case TrialOutcome.Interesting _ -> "";
        };
        if (!problem.isEmpty()) {
            throw new IllegalArgumentException(
                    "example " + values + ": " + problem + " (expected: one value for each draw of the body)");
        }
    }
}
