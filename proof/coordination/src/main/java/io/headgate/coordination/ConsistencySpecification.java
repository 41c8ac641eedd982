package io.headgate.coordination;

import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;
import java.util.function.UnaryOperator;

/** The specification that an object's responses satisfy a given consistency model, with no further guarantee. */
final class ConsistencySpecification<S, O> implements Specification<O, TrivialOutcome> {
    private final ConsistencyModel consistency;
    private final SequentialObject<S, O> object;

    private final ReachableStates<S, O> states;

    /** Operations that can make a difference to what others are answered. */
    private final Set<O> changes = new HashSet<>();

    ConsistencySpecification(ConsistencyModel consistency, SequentialObject<S, O> object) {
        this.consistency = consistency;
        this.object = object;
        states = ReachableStates.of(object);
        object.operations().stream().filter(states::areChangedBy).forEach(changes::add);
    }

    @Override
    public String name() {
        return "a " + consistency.word() + " " + object.name();
    }

    @Override
    public List<O> operations() {
        return object.operations();
    }

    @Override
    public Set<TrivialOutcome> outcomes(CausalHistory<O> history) {
        return TrivialOutcome.when(
                switch (consistency) {
                    case LINEARIZABLE -> !ends(history, CausalEvent::ended).isEmpty();
                    case SEQUENTIAL ->
                        !ends(history, event -> history.by(event.process()) & event.known())
                                .isEmpty();
                    case CAUSAL, SESSION, EVENTUAL -> areExplainedAlone(history);
                });
    }

    /** The states after orders in which every answer is right. */
    private Set<S> ends(CausalHistory<O> history, ToLongFunction<CausalEvent<O>> before) {
        return Linearizations.ends(
                history,
                history.all(),
                before,
                object.start(),
                (state, event) ->
                        object.answers(state, event.operation()) ? object.next(state, event.operation()) : null);
    }

    private boolean areExplainedAlone(CausalHistory<O> history) {
        for (CausalEvent<O> event : history.events()) {
            if (!isRightIn(statesAfter(history, event.known(), event.process()), event.operation())) {
                return false;
            }
        }
        return true;
    }

    @Override
    public Predicate<O> rightAfter(CausalHistory<O> known, int process) {
        if (freeByConstruction().isEmpty()) {
            return Specification.super.rightAfter(known, process);
        }
        Set<S> possible = statesAfter(known, known.all(), process);
        return operation -> isRightIn(possible, operation);
    }

    @Override
    public Predicate<O> rightInOrder(CausalHistory<O> known, int process) {
        Set<S> possible = Linearizations.states(object, known, known.all());
        Predicate<O> isRight = rightAfter(known, process);
        return operation -> isRightIn(possible, operation) && isRight.test(operation);
    }

    private boolean isRightIn(Set<S> possible, O operation) {
        for (S state : possible) {
            if (object.answers(state, operation)) {
                return true;
            }
        }
        return false;
    }

    /** In which states the object can be for a process that knows this. */
    private Set<S> statesAfter(CausalHistory<O> history, long known, int process) {
        long changing = 0;
        for (long left = known; left != 0; left &= left - 1) {
            int number = Long.numberOfTrailingZeros(left);
            changing |= changes.contains(history.event(number).operation()) ? 1L << number : 0;
        }
        if (consistency == ConsistencyModel.CAUSAL) {
            return Linearizations.states(object, history, changing);
        }
        long certain = consistency == ConsistencyModel.SESSION ? changing & history.by(process) : 0;
        long doubtful = changing & ~certain;
        var possible = new HashSet<>(Linearizations.states(object, history, changing));
        for (long some = doubtful; some != 0; ) {
            some = (some - 1) & doubtful;
            possible.addAll(Linearizations.states(object, history, some | certain));
        }
        return possible;
    }

    @Override
    public boolean keeps(TrivialOutcome earlier, TrivialOutcome later) {
        return true;
    }

    @Override
    public boolean isTimed() {
        return consistency == ConsistencyModel.LINEARIZABLE;
    }

    @Override
    public List<UnaryOperator<O>> renamings() {
        return object.renamings();
    }

    @Override
    public boolean changes(O operation) {
        return changes.contains(operation);
    }

    @Override
    public boolean areApart(O one, O other) {
        return states.areApart(one, other);
    }

    @Override
    public Optional<String> freeByConstruction() {
        return consistency.compareTo(ConsistencyModel.CAUSAL) < 0
                ? Optional.empty()
                : Optional.of(TrivialOutcome.BY_OWN_VIEW);
    }
}
