package io.headgate.coordination;

import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * Enumerates all sequential orders of a set of events in a history. Confined to one caller.
 *
 * <p>Orders that have the same events behind them in the same state go on as one, so it is the number of sets that
 * costs, not that of orders. As long as only one event can come next there is one set, and no book is kept.
 */
final class Linearizations<S, O> {
    /** Does an event in a state. */
    @FunctionalInterface
    interface Step<S, O> {
        /** The state after it; null if it cannot have happened there. */
        @Nullable
        S after(S state, CausalEvent<O> event);
    }

    private final CausalHistory<O> history;
    private final long events;
    private final ToLongFunction<CausalEvent<O>> before;
    private final Step<S, O> step;

    private Linearizations(
            CausalHistory<O> history, long events, ToLongFunction<CausalEvent<O>> before, Step<S, O> step) {
        this.history = history;
        this.events = events;
        this.before = before;
        this.step = step;
    }

    /**
     * The states that orders of some events lead to.
     *
     * @param events a set of events
     * @param before which events come before one, in every order; others than {@code events} do not matter
     */
    static <S, O> Set<S> ends(
            CausalHistory<O> history, long events, ToLongFunction<CausalEvent<O>> before, S start, Step<S, O> step) {
        return new Linearizations<>(history, events, before, step).from(start);
    }

    /** The states that an object can be in after some events, if each comes after all that it knew of. */
    static <S, O> Set<S> states(SequentialObject<S, O> object, CausalHistory<O> history, long events) {
        Step<S, O> step = (state, event) -> object.next(state, event.operation());
        return ends(history, events, CausalEvent::known, object.start(), step);
    }

    private Set<S> from(S start) {
        S state = start;
        long done = 0;
        while (done != events) {
            long next = next(done);
            if (Long.bitCount(next) != 1) {
                return from(done, state);
            }
            int number = Long.numberOfTrailingZeros(next);
            S after = step.after(state, history.event(number));
            if (after == null) {
                return Set.of();
            }
            state = after;
            done |= next;
        }
        return Set.of(state);
    }

    private Set<S> from(long begun, S start) {
        Map<Long, Set<S>> reached = Map.of(begun, Set.of(start));
        for (int length = Long.bitCount(begun); length < Long.bitCount(events); length++) {
            Map<Long, Set<S>> longer = new HashMap<>();
            reached.forEach((done, states) -> {
                for (long left = next(done); left != 0; left &= left - 1) {
                    int number = Long.numberOfTrailingZeros(left);
                    for (S state : states) {
                        S after = step.after(state, history.event(number));
                        if (after != null) {
                            longer.computeIfAbsent(done | 1L << number, _ -> new LinkedHashSet<>())
                                    .add(after);
                        }
                    }
                }
            });
            reached = longer;
        }
        return reached.getOrDefault(events, Set.of());
    }

    /** Events that can come next when these are done. */
    private long next(long done) {
        long next = 0;
        for (long left = events & ~done; left != 0; left &= left - 1) {
            int number = Long.numberOfTrailingZeros(left);
            if ((before.applyAsLong(history.event(number)) & events & ~done) == 0) {
                next |= 1L << number;
            }
        }
        return next;
    }
}
