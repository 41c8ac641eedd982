package io.headgate.coordination;

import io.headgate.coordination.ReplicatedObject.Request;
import io.headgate.coordination.ReplicatedObject.Update;
import java.util.ArrayList;
import java.util.HashSet;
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
 *   <li>It collects the states that serial runs reach, nearest first. A failure here is a defect of the design that no
 *       coordination would repair.
 *   <li>It runs a {@link CoordinationSearch} from the initial state.
 *   <li>It runs one from each of the other states, all at one length before any at the next.
 * </ol>
 */
public final class ReplicaSearch<S> {
    /**
     * The bounds on start states.
     *
     * @param states the most start states, including the initial one
     * @param histories the number after which the third phase stops, once it has examined all pairs of operations
     */
    public record StartBounds(int states, long histories) {}

    /** The result of a search. */
    public sealed interface Verdict<S> {
        /** The object fails although its operations run one at a time. */
        record Defective<S>(ReplicaScenario<S> scenario) implements Verdict<S> {}

        record Needed<S>(ReplicaScenario<S> scenario, long histories) implements Verdict<S> {}

        /**
         * No history within the bounds fails.
         *
         * @param laterStates the number of start states besides the initial one
         * @param laterOperations the length up to which all histories from those states were examined
         * @param hasAllStates whether serial runs reach no other state
         */
        record NotFound<S>(long histories, int laterStates, int laterOperations, boolean hasAllStates)
                implements Verdict<S> {}
    }

    private final ReplicatedObject<S> object;
    private final ConsistencyModel promise;
    private final CoordinationMechanism<? super Request<S>> mechanism;
    private final SearchBounds bounds;
    private final StartBounds startBounds;
    private final IntConsumer progress;

    private final List<StartState<S>> starts = new ArrayList<>();
    private boolean hasAllStates = true;
    private long histories;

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
        Optional<ReplicaScenario<S>> failure = collectStarts();
        for (int length = 1; length <= bounds.operations() && failure.isEmpty(); length++) {
            failure = search(starts.getFirst(), length);
        }
        return failure.map(this::verdict).orElseGet(this::searchLaterStarts);
    }

    private Verdict<S> searchLaterStarts() {
        long before = histories;
        // Collecting the states has examined all histories of one operation.
        for (int length = 2; length <= bounds.operations(); length++) {
            for (StartState<S> start : starts.subList(1, starts.size())) {
                if (length > 2 && histories - before > startBounds.histories()) {
                    return new Verdict.NotFound<>(histories, starts.size() - 1, length - 1, hasAllStates);
                }
                Optional<ReplicaScenario<S>> failure = search(start, length);
                if (failure.isPresent()) {
                    return verdict(failure.get());
                }
            }
        }
        return new Verdict.NotFound<>(histories, starts.size() - 1, bounds.operations(), hasAllStates);
    }

    private Verdict<S> verdict(ReplicaScenario<S> scenario) {
        return scenario.conflictingActions().isEmpty()
                ? new Verdict.Defective<>(scenario)
                : new Verdict.Needed<>(scenario, histories);
    }

    private Optional<ReplicaScenario<S>> search(StartState<S> start, int length) {
        var specification = new ReplicatedSpecification<>(object, promise, start);
        // A history that fails also fails if the network is cut before its last event, so one question covers both.
        return new CoordinationSearch<>(specification, mechanism, CoordinationSearch.Question.COORDINATION, bounds)
                .reportingTo(examined -> {
                    histories++;
                    progress.accept(examined);
                })
                .witnessOf(length)
                .flatMap(witness -> specification.failure(witness.history()));
    }

    /** Returns the first failure of a serial run. */
    private Optional<ReplicaScenario<S>> collectStarts() {
        starts.add(StartState.initial(object.initial()));
        Set<S> seen = new HashSet<>(Set.of(object.initial()));
        Optional<ReplicaScenario<S>> failure = failure(starts.getFirst(), CausalHistory.empty());
        int processes = object.isAlikeForAll() ? 1 : bounds.processes();
        for (int i = 0; i < starts.size() && failure.isEmpty(); i++) {
            progress.accept(0);
            for (int process = 0; process < processes && failure.isEmpty(); process++) {
                failure = addSuccessors(starts.get(i), process, seen);
            }
        }
        return failure;
    }

    private Optional<ReplicaScenario<S>> addSuccessors(StartState<S> start, int process, Set<S> seen) {
        for (Request<S> request : object.requests()) {
            Optional<ReplicaScenario<S>> failure =
                    failure(start, new CausalHistory<>(List.of(new CausalEvent<>(process, request, 0, 0))));
            if (failure.isPresent()) {
                return failure;
            }
            int serial = request.takesSerial() ? start.lastSerial(process) + 1 : 0;
            Update<S> update = request.issue(start.state(), process, serial);
            S next = update == null ? start.state() : update.apply(start.state());
            if (starts.size() == startBounds.states() || !object.isWorthStartingFrom(next)) {
                hasAllStates &= seen.contains(next);
            } else if (seen.add(next)) {
                starts.add(start.then(process, request, next));
            }
        }
        return Optional.empty();
    }

    private Optional<ReplicaScenario<S>> failure(StartState<S> start, CausalHistory<Request<S>> history) {
        return new ReplicatedSpecification<>(object, promise, start).failure(history);
    }
}
