package io.headgate.coordination;

import io.headgate.coordination.ReplicatedObject.EvaluationFailure;
import io.headgate.coordination.ReplicatedObject.Request;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/**
 * The specification that every execution of a replicated object keeps its invariants and its promise.
 *
 * <p>Its histories contain requests without results, because results follow from an execution. A search therefore need
 * not know the possible results in advance. Unlike {@link InvariantSpecification}, which asks whether some
 * implementation could choose a good order, it rejects a history if any order that replicas can use is bad.
 */
record ReplicatedSpecification<S>(ReplicatedObject<S> object, ConsistencyModel promise, StartState<S> start)
        implements Specification<Request<S>, TrivialOutcome> {
    @Override
    public String name() {
        return "a " + promise.word() + " replicated object";
    }

    @Override
    public List<Request<S>> operations() {
        return object.requests();
    }

    Optional<ReplicaScenario<S>> failure(CausalHistory<Request<S>> history) {
        return new ReplicaExecutions<>(object, start, history).failure(promise);
    }

    @Override
    public Set<TrivialOutcome> outcomes(CausalHistory<Request<S>> history) {
        return TrivialOutcome.when(failure(history).isEmpty());
    }

    /** May admit a request that no execution accepts. Such a history has no execution, and so no failure. */
    @Override
    public Predicate<Request<S>> rightAfter(CausalHistory<Request<S>> known, int process) {
        var executions = new ReplicaExecutions<>(object, start, known);
        Set<S> states = executions.mergedStates();
        int serial = executions.nextSerial(process, known.size());
        return request -> {
            try {
                for (S state : states) {
                    if (request.issue(state, process, request.takesSerial() ? serial : 0) != null) {
                        return true;
                    }
                }
                return false;
            } catch (EvaluationFailure _) {
                return true; // The history with this request then reports the failure.
            }
        };
    }

    @Override
    public boolean isRightByOwnView() {
        return false;
    }

    @Override
    public boolean keeps(TrivialOutcome earlier, TrivialOutcome later) {
        return true;
    }

    @Override
    public boolean isTimed() {
        return promise == ConsistencyModel.LINEARIZABLE;
    }

    @Override
    public boolean isAlikeForAll() {
        return object.isAlikeForAll();
    }

    @Override
    public boolean changes(Request<S> request) {
        return request.changes();
    }
}
