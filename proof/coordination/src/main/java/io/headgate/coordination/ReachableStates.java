package io.headgate.coordination;

import java.util.LinkedHashSet;
import java.util.Set;
import java.util.function.BiPredicate;

/**
 * The states that an object can reach within the number of operations that a search can examine.
 *
 * @param all those that were found
 * @param areKnown whether there is no other within that many operations; an object can have too many to look at
 * @param areFinal whether there is no other, however many operations there are
 */
record ReachableStates<S, O>(SequentialObject<S, O> object, Set<S> all, boolean areKnown, boolean areFinal) {
    /** More than any object has that is worth describing, but for those that hold lists. */
    private static final int MOST = 1000;

    static <S, O> ReachableStates<S, O> of(SequentialObject<S, O> object) {
        var all = new LinkedHashSet<S>();
        Set<S> latest = Set.of(object.start());
        for (int length = 0; length <= SearchBounds.MOST_OPERATIONS && !latest.isEmpty(); length++) {
            all.addAll(latest);
            var next = new LinkedHashSet<S>();
            for (S state : latest) {
                for (O operation : object.operations()) {
                    S after = object.next(state, operation);
                    if (!all.contains(after)) {
                        next.add(after);
                    }
                }
                if (all.size() + next.size() > MOST) {
                    return new ReachableStates<>(object, all, /* areKnown= */ false, /* areFinal= */ false);
                }
            }
            latest = next;
        }
        return new ReachableStates<>(object, all, /* areKnown= */ true, latest.isEmpty());
    }

    /** Whether an operation can make a difference to the state. */
    boolean areChangedBy(O operation) {
        return !areKnown || !isAlways((before, after) -> before.equals(after), Set.of(operation));
    }

    /** Whether this holds of each state and the one after an operation. */
    boolean isAlways(BiPredicate<S, S> holds, Iterable<O> operations) {
        for (S state : all) {
            for (O operation : operations) {
                if (!holds.test(state, object.next(state, operation))) {
                    return false;
                }
            }
        }
        return true;
    }

    /** Whether two operations come to the same in either order, each answered as if the other had not been there. */
    boolean areApart(O one, O other) {
        return areKnown
                && all.stream().allMatch(state -> {
                    S afterOne = object.next(state, one);
                    S afterOther = object.next(state, other);
                    return object.next(afterOne, other).equals(object.next(afterOther, one))
                            && object.answers(state, one) == object.answers(afterOther, one)
                            && object.answers(state, other) == object.answers(afterOne, other);
                });
    }
}
