package io.headgate.coordination;

import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.function.IntConsumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Finds the smallest sets of actions that must be ordered against all others so that the remaining actions need no
 * coordination among themselves.
 */
public final class CoordinationPlacement {
    /** The most actions for which all subsets are tried. */
    public static final int MOST_ACTIONS = 6;

    private CoordinationPlacement() {}

    /**
     * The smallest sets, all of one size; where there is a choice, first what leaves the earlier ones of the
     * specification's operations free. The empty one alone: nothing has to be ordered. None at all: it is not enough to
     * order all but one, or there are too many actions to tell.
     *
     * @param action of an operation: operations with the same are ordered together
     */
    public static <O> List<Set<String>> of(
            Specification<O, ?> specification, Function<O, String> action, SearchBounds bounds) {
        return of(specification, action, bounds, _ -> {});
    }

    /** As above, with {@linkplain CoordinationSearch#reportingTo progress}. */
    public static <O> List<Set<String>> of(
            Specification<O, ?> specification, Function<O, String> action, SearchBounds bounds, IntConsumer progress) {
        return of(
                specification.operations().stream().map(action).distinct().toList(),
                ordered -> isEnough(specification, action, ordered, bounds, progress));
    }

    /** As above, for any search that decides whether it is enough to order a set of actions. */
    public static List<Set<String>> of(List<String> actions, Predicate<Set<String>> isEnough) {
        if (actions.size() > MOST_ACTIONS) {
            return List.of();
        }
        for (int size = 0; size < actions.size(); size++) {
            int wanted = size;
            List<Set<String>> enough = IntStream.iterate((1 << actions.size()) - 1, set -> set >= 0, set -> set - 1)
                    .filter(set -> Integer.bitCount(set) == wanted)
                    .mapToObj(set -> IntStream.range(0, actions.size())
                            .filter(i -> (set >> i & 1) != 0)
                            .mapToObj(actions::get)
                            .collect(Collectors.toUnmodifiableSet()))
                    .filter(isEnough)
                    .toList();
            if (!enough.isEmpty()) {
                return enough;
            }
        }
        return List.of();
    }

    private static <O, A> boolean isEnough(
            Specification<O, A> specification,
            Function<O, String> action,
            Set<String> ordered,
            SearchBounds bounds,
            IntConsumer progress) {
        CoordinationMechanism<? super O> mechanism = ordered.isEmpty()
                ? CoordinationMechanism.none()
                : CoordinationMechanism.ordering(operation -> ordered.contains(action.apply(operation)));
        return !(new CoordinationSearch<>(specification, mechanism, CoordinationSearch.Question.COORDINATION, bounds)
                        .reportingTo(progress)
                        .run()
                instanceof CoordinationVerdict.Needed);
    }
}
