package io.headgate.coordination;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.function.Function;

/**
 * A {@link Specification} defined by functions: the outcomes allowed after a history, and whether a later outcome is
 * consistent with an earlier one.
 *
 * @param right what may be told after a history
 * @param kept whether the later one keeps to the earlier one; transitive
 * @param isAlikeForAll as {@link Specification#isAlikeForAll()}
 * @param freeByConstruction why it needs no coordination, if that is known
 */
public record FunctionalSpecification<O, A>(
        String name,
        List<O> operations,
        Function<CausalHistory<O>, Set<A>> right,
        BiPredicate<A, A> kept,
        boolean isAlikeForAll,
        Optional<String> freeByConstruction)
        implements Specification<O, A> {
    @Override
    public Set<A> outcomes(CausalHistory<O> history) {
        return right.apply(history);
    }

    @Override
    public boolean keeps(A earlier, A later) {
        return kept.test(earlier, later);
    }
}
