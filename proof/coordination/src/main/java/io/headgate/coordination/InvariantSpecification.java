package io.headgate.coordination;

import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The specification that a predicate always holds for an object's state. Each process checks it against the state that
 * it knows, and concurrent changes are merged.
 *
 * <p>After P. Bailis et al., "Coordination Avoidance in Database Systems" (VLDB 2015): no coordination is needed
 * exactly if putting together never breaks the invariant.
 */
public record InvariantSpecification<S, O>(String name, SequentialObject<S, O> object, Predicate<S> holds)
        implements Specification<O, TrivialOutcome> {
    @Override
    public List<O> operations() {
        return object.operations();
    }

    @Override
    public Set<TrivialOutcome> outcomes(CausalHistory<O> history) {
        Set<S> ends = Linearizations.states(object, history, history.all());
        return TrivialOutcome.when(ends.stream().anyMatch(holds));
    }

    @Override
    public boolean keeps(TrivialOutcome earlier, TrivialOutcome later) {
        return true;
    }

    /** An account that is never overdrawn; it begins with 1. */
    public static InvariantSpecification<Integer, ObjectCall> account() {
        return new InvariantSpecification<>(
                "an account that is never overdrawn",
                new FunctionalObject<>(
                        "account",
                        List.of(ObjectCall.of("pay in"), ObjectCall.of("withdraw")),
                        1,
                        (state, call) -> call.action().equals("pay in") ? state + 1 : state - 1,
                        (_, _) -> true),
                state -> state >= 0);
    }

    /** References only to what is there. It begins with one target and no reference. */
    public static InvariantSpecification<Set<String>, ObjectCall> references() {
        return new InvariantSpecification<>(
                "references that lead to something",
                new FunctionalObject<>(
                        "table with references",
                        List.of(
                                ObjectCall.of("add reference"),
                                ObjectCall.of("remove reference"),
                                ObjectCall.of("delete target")),
                        Set.of("target"),
                        InvariantSpecification::changed,
                        (_, _) -> true),
                state -> !state.contains("reference") || state.contains("target"));
    }

    private static Set<String> changed(Set<String> state, ObjectCall call) {
        return switch (call.action()) {
            case "add reference" -> with(state, "reference");
            case "remove reference" -> without(state, "reference");
            default -> without(state, "target");
        };
    }

    /** Two who may sign off as long as one of them stays. Both are there in the beginning. */
    public static InvariantSpecification<Set<String>, ObjectCall> onCall() {
        return new InvariantSpecification<>(
                "somebody is always on call",
                new FunctionalObject<>(
                        "list of who is on call",
                        List.of(ObjectCall.of("sign off", "a"), ObjectCall.of("sign off", "b")),
                        Set.of("a", "b"),
                        (state, call) -> without(state, call.argument()),
                        (_, _) -> true),
                state -> !state.isEmpty());
    }

    private static Set<String> with(Set<String> state, String element) {
        return state.contains(element)
                ? state
                : Stream.concat(state.stream(), Stream.of(element)).collect(Collectors.toUnmodifiableSet());
    }

    private static Set<String> without(Set<String> state, String element) {
        return state.stream().filter(each -> !each.equals(element)).collect(Collectors.toUnmodifiableSet());
    }
}
