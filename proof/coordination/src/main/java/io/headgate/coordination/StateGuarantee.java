package io.headgate.coordination;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiPredicate;

/**
 * The specification that an object's state, once observed, relates to all later states in a given way: it stays the
 * same, it only grows, and so on.
 *
 * @param promise for people: "is exact", "is at least that"
 * @param kept whether a later state keeps the promise that an earlier one has made; transitive
 */
public record StateGuarantee<S, O>(SequentialObject<S, O> object, String promise, BiPredicate<S, S> kept)
        implements Specification<O, S> {
    @Override
    public String name() {
        return "a " + object.name() + " whose state, once told, " + promise;
    }

    @Override
    public List<O> operations() {
        return object.operations();
    }

    /** The states of all orders in which an operation comes after those that it knew. */
    @Override
    public Set<S> outcomes(CausalHistory<O> history) {
        return Linearizations.states(object, history, history.all());
    }

    @Override
    public boolean keeps(S earlier, S later) {
        return kept.test(earlier, later);
    }

    /**
     * If no operation breaks the promise in any state: whatever order there was before, it goes on with the new
     * operation.
     */
    @Override
    public Optional<String> freeByConstruction() {
        ReachableStates<S, O> states = ReachableStates.of(object);
        return states.areFinal() && states.isAlways(kept, operations())
                ? Optional.of("in none of its " + states.all().size()
                        + " states does an operation invalidate a returned value")
                : Optional.empty();
    }
}
