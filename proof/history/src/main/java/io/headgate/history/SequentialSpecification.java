package io.headgate.history;

import java.util.List;

/**
 * The behaviour of an object when it handles one call at a time, against which its concurrent histories are checked.
 *
 * @param <S> a state; immutable, with {@code equals} and {@code hashCode}, and a {@code toString} for witnesses
 * @param <I> what can be asked
 * @param <R> what can be answered, compared by {@code equals}
 */
public interface SequentialSpecification<S, I, R> {
    /** The state before anything was asked. */
    S initial();

    /**
     * What may happen if {@code input} is asked in {@code state}. One step if the object leaves no choice; several if
     * it does, such as "any element of the set"; none if it cannot be asked here. A pure function.
     */
    List<Step<S, R>> steps(S state, I input);

    /**
     * Whether {@code input} changes nothing, whatever the state is. That it does need not be known: it makes checks
     * quicker.
     */
    default boolean isReadOnly(I input) {
        return false;
    }

    /**
     * Whether {@code input} may be answered so in {@code state} or in any that can follow. That it cannot need not be
     * known: it makes checks quicker of objects that count what was done.
     */
    default boolean isStillPossible(S state, I input, R result) {
        return true;
    }

    /**
     * One thing that may happen.
     *
     * @param result what is answered
     * @param next the state thereafter
     */
    record Step<S, R>(R result, S next) {}
}
