package io.headgate.coordination;

import java.util.function.BiPredicate;
import java.util.function.Predicate;

/**
 * An existing coordination mechanism, such as a leader or a lease, modelled by the histories that it rules out. A
 * search then determines whether the remaining histories need more coordination.
 *
 * <p>What is possible has to stay possible if later operations had not happened.
 *
 * @param <O> operations that it knows
 */
public interface CoordinationMechanism<O> {
    /** Whether the last event of a history may have happened so, if all before may. */
    boolean allows(CausalHistory<? extends O> history);

    /** Whether it treats all processes and all values alike. */
    default boolean isAlikeForAll() {
        return true;
    }

    /** Nothing is coordinated. */
    static CoordinationMechanism<Object> none() {
        return new None();
    }

    /** Everything may happen at once. */
    record None() implements CoordinationMechanism<Object> {
        @Override
        public boolean allows(CausalHistory<?> history) {
            return true;
        }
    }

    /** Whoever does something knows all that was done before: a leader orders everything. */
    static CoordinationMechanism<Object> leader() {
        return of((_, _) -> false);
    }

    /** An operation knows of all that had ended before it began: it asks a majority, which each write has reached. */
    static CoordinationMechanism<Object> quorumReads() {
        return history -> {
            CausalEvent<?> last = history.events().getLast();
            return (last.ended() & ~last.known()) == 0;
        };
    }

    /** Who changes something holds a lease, and was told by the holder before what that had done. Anybody reads. */
    static <O> CoordinationMechanism<O> lease(Specification<O, ?> specification) {
        return lease(specification::changes);
    }

    /** A lease that the operations of this kind must hold. */
    static <O> CoordinationMechanism<O> lease(Predicate<O> changes) {
        return of((one, other) -> !changes.test(one) || !changes.test(other));
    }

    /** Operations that could notice one another are prepared at all processes before they are done. */
    static <O> CoordinationMechanism<O> twoPhaseCommit(Specification<O, ?> specification) {
        return of(specification::areApart);
    }

    /** Operations of this kind know all that was done before, and are known to all that comes later. */
    static <O> CoordinationMechanism<O> ordering(Predicate<O> kind) {
        return of((one, other) -> !kind.test(one) && !kind.test(other));
    }

    /**
     * Each process has a part of something, and takes no more than that.
     *
     * @param places how many there are for all
     * @param takes whether an operation takes one
     */
    static <O> CoordinationMechanism<O> shares(int places, int processes, Predicate<O> takes) {
        return new CoordinationMechanism<>() {
            @Override
            public boolean isAlikeForAll() {
                return places % processes == 0;
            }

            @Override
            public boolean allows(CausalHistory<? extends O> history) {
                int process = history.events().getLast().process();
                int share = places / processes + (process < places % processes ? 1 : 0);
                return history.events().stream()
                                .filter(event -> event.process() == process && takes.test(event.operation()))
                                .count()
                        <= share;
            }
        };
    }

    /**
     * Of two operations that may not be done at once, one knows the other: they share a lock, or a commit in two phases
     * goes through both.
     *
     * @param mayBeAtOnce asked of each two; symmetric
     */
    static <O> CoordinationMechanism<O> of(BiPredicate<O, O> mayBeAtOnce) {
        return history -> {
            CausalEvent<? extends O> last = history.events().getLast();
            for (int i = 0; i < history.size() - 1; i++) {
                boolean isKnown = (last.known() >> i & 1) != 0;
                if (!isKnown && !mayBeAtOnce.test(history.event(i).operation(), last.operation())) {
                    return false;
                }
            }
            return true;
        };
    }
}
