package io.headgate.coordination;

import io.headgate.coordination.ReplicatedObject.Request;
import io.headgate.coordination.ReplicatedObject.Update;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * An execution in which a {@link ReplicatedObject} fails.
 *
 * @param start the state of every replica before the history
 * @param steps one for each event of the history
 */
public record ReplicaScenario<S>(
        StartState<S> start, CausalHistory<Request<S>> history, List<Step<S>> steps, Violation<S> violation) {
    /**
     * One operation at its origin.
     *
     * @param update null if the evaluation of the request failed
     * @param after null if that or the evaluation of its effect failed
     */
    public record Step<S>(
            S before, @Nullable Update<S> update, @Nullable S after) {}

    /** The state of a replica that has applied all events of the history, in the order of these indexes. */
    public record Merged<S>(List<Integer> order, S state) {}

    /** The failure at the end of a scenario. */
    public sealed interface Violation<S> {
        record BrokenInvariant<S>(Merged<S> merged, String invariant) implements Violation<S> {}

        /**
         * A single copy of the object returns other results in every order that the promise allows.
         *
         * @param event the first that differs if the copy runs the requests in the order of the history
         * @param instead the copy's decision on that request; null if it rejects it
         */
        record UnexplainedResult<S>(
                Merged<S> merged, int event, @Nullable Update<S> instead) implements Violation<S> {}

        record Divergence<S>(Merged<S> one, Merged<S> other) implements Violation<S> {}

        /**
         * The design is undefined in a state that a replica reaches.
         *
         * @param problem from the {@link ReplicatedObject.EvaluationFailure}
         */
        record Undefined<S>(String problem) implements Violation<S> {}
    }

    /** Returns the operations that ran without knowing another one or being known to it. Empty for a serial run. */
    public List<String> conflictingActions() {
        return IntStream.range(0, history.size())
                .filter(one -> IntStream.range(0, history.size()).anyMatch(other -> areConcurrent(one, other)))
                .mapToObj(event -> history.event(event).operation().action())
                .distinct()
                .sorted()
                .toList();
    }

    private boolean areConcurrent(int one, int other) {
        return one != other && (history.event(Math.max(one, other)).known() >> Math.min(one, other) & 1) == 0;
    }
}
