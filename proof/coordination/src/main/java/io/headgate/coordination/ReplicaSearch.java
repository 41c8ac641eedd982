package io.headgate.coordination;

import io.headgate.coordination.ReplicatedObject.Request;
import java.io.Serial;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.IntConsumer;

/**
 * Decides, within bounds, whether a {@link ReplicatedObject} needs coordination. Confined to one thread; used once.
 *
 * <p>A few operations from the initial state rarely reach a limit: a stock of 100 survives any four orders. The search
 * therefore has three phases.
 *
 * <ol>
 *   <li>It collects {@link StartStates}, which serial runs reach. A failure here is a defect of the design that no
 *       coordination would repair.
 *   <li>It runs a {@link CoordinationSearch} from the initial state.
 *   <li>It runs one from each of the other states, all at one length before any at the next. When the budget
 *       is spent, only the states nearest to a limit get the remaining lengths.
 * </ol>
 */
public final class ReplicaSearch<S> {
    /** The most elements by which one of the nearest states may have grown: large collections are slow to evaluate. */
    public static final int MAX_NEAR_GROWTH = 32;

    /** The most elements by which a state of a long run may have grown. */
    public static final int MAX_FAR_GROWTH = 128;

    /**
     * The bounds on start states and on work.
     *
     * @param states the most of the nearest states, besides the initial one
     * @param histories the budget of each phase, for histories of more than two operations
     */
    public record StartBounds(int states, long histories) {
        public static final long UNLIMITED = Long.MAX_VALUE;

        public boolean hasBudget() {
            return histories != UNLIMITED;
        }
    }

    /** A reason why a state that serial runs reach was no start state. */
    public enum Gap {
        TOO_MANY,
        TOO_LARGE
    }

    /** Ends an enumeration. */
    private static final class BudgetSpent extends RuntimeException {
        @Serial
        private static final long serialVersionUID = 1;

        BudgetSpent() {
            super(null, null, false, false);
        }
    }

    /** The result of a search. */
    public sealed interface Verdict<S> {
        /** The object fails although its operations run one at a time. */
        record Defective<S>(ReplicaScenario<S> scenario) implements Verdict<S> {}

        record Needed<S>(ReplicaScenario<S> scenario, long histories) implements Verdict<S> {}

        /**
         * No history within the bounds fails.
         *
         * @param initialOperations the length up to which all histories from the initial state were examined
         * @param laterStates the number of start states besides the initial one
         * @param farStates how many of those come from long runs
         * @param laterOperations the length up to which all histories from all later states were examined
         */
        record NotFound<S>(
                long histories,
                int initialOperations,
                int laterStates,
                int farStates,
                int laterOperations,
                Set<Gap> gaps)
                implements Verdict<S> {
            /** Returns the length that every start state got. */
            public int operations() {
                return Math.min(initialOperations, laterOperations);
            }

            /** Returns whether serial runs reach no other state. */
            public boolean hasAllStates() {
                return gaps.isEmpty();
            }
        }
    }

    private final ReplicatedObject<S> object;
    private final ConsistencyModel promise;
    private final CoordinationMechanism<? super Request<S>> mechanism;
    private final SearchBounds bounds;
    private final StartBounds startBounds;
    private final IntConsumer progress;

    private long histories;
    private Optional<ReplicaScenario<S>> failure = Optional.empty();

    /**
     * @param promise for the results; {@code CAUSAL} holds for every object, so it checks only the states
     * @param progress gets the length of each history that is examined, and 0 for each start state that is collected
     */
    public ReplicaSearch(
            ReplicatedObject<S> object,
            ConsistencyModel promise,
            CoordinationMechanism<? super Request<S>> mechanism,
            SearchBounds bounds,
            StartBounds startBounds,
            IntConsumer progress) {
        this.object = object;
        this.promise = promise;
        this.mechanism = mechanism;
        this.bounds = bounds;
        this.startBounds = startBounds;
        this.progress = progress;
    }

    public Verdict<S> run() {
        var starts = new StartStates<>(object, promise, bounds.processes(), startBounds, () -> progress.accept(0));
        failure = starts.collect();
        List<StartState<S>> initial = List.of(starts.initial());
        int initialOperations = deepen(1, initial, initial);
        // Collecting the states has examined all histories of one operation.
        int laterOperations = deepen(2, starts.later(), starts.laterByUrgency());
        return failure.map(this::verdict)
                .orElseGet(() -> new Verdict.NotFound<>(
                        histories,
                        initialOperations,
                        starts.later().size(),
                        starts.far(),
                        laterOperations,
                        starts.gaps()));
    }

    /** Searches one length after the other, until a failure. Returns the length that all these states got. */
    private int deepen(int shortest, List<StartState<S>> all, List<StartState<S>> byUrgency) {
        for (int length = shortest; length <= Math.min(2, bounds.operations()); length++) {
            searchEach(all, length, StartBounds.UNLIMITED);
        }
        int complete = Math.min(2, bounds.operations());
        long before = histories;
        List<StartState<S>> remaining = byUrgency;
        for (int length = 3; length <= bounds.operations(); length++) {
            long budget = Math.max(startBounds.histories() - (histories - before), startBounds.histories() / 8);
            remaining = remaining.subList(0, searchEach(remaining, length, budget));
            complete = remaining.size() == all.size() ? length : complete;
        }
        return complete;
    }

    /** Returns the number of states from which all histories of this length were examined. */
    private int searchEach(List<StartState<S>> starts, int length, long budget) {
        long before = histories;
        int done = 0;
        for (; done < starts.size() && failure.isEmpty(); done++) {
            var specification = new ReplicatedSpecification<>(object, promise, starts.get(done));
            // A history that fails also fails if the network is cut before its last event, so one question covers both.
            var search = new CoordinationSearch<>(
                            specification, mechanism, CoordinationSearch.Question.COORDINATION, bounds)
                    .reportingTo(examined -> {
                        if (histories - before >= budget) {
                            throw new BudgetSpent();
                        }
                        histories++;
                        progress.accept(examined);
                    });
            try {
                failure = search.witnessOf(length).flatMap(witness -> specification.failure(witness.history()));
            } catch (BudgetSpent _) {
                failure = search.witnessSoFar().flatMap(witness -> specification.failure(witness.history()));
                break;
            }
        }
        return done;
    }

    private Verdict<S> verdict(ReplicaScenario<S> scenario) {
        return scenario.conflictingActions().isEmpty()
                ? new Verdict.Defective<>(scenario)
                : new Verdict.Needed<>(scenario, histories);
    }
}
