package io.headgate.coordination;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/**
 * A specification that is a predicate on histories.
 *
 * @param holds whether the answers of a history may be given together
 * @param freeByConstruction why it needs no coordination, if that is known
 */
public record PredicateSpecification<O>(
        String name, List<O> operations, Predicate<CausalHistory<O>> holds, Optional<String> freeByConstruction)
        implements Specification<O, TrivialOutcome> {
    @Override
    public Set<TrivialOutcome> outcomes(CausalHistory<O> history) {
        return TrivialOutcome.when(holds.test(history));
    }

    @Override
    public boolean keeps(TrivialOutcome earlier, TrivialOutcome later) {
        return true;
    }
}
