package io.headgate.coordination;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;

/**
 * The guarantees of a system, as far as they concern coordination: which outcomes are correct after a history, and
 * which outcomes are consistent with earlier ones.
 *
 * <p>Coordination is needed exactly if the specification is not monotone: if there is a history, an outcome that is
 * right after it, and a future of that history after which no right outcome keeps to the first one (J. Hellerstein,
 * "Complete CALM: A Coordination Criterion for Specifications").
 *
 * <p>Operations are atomic here, and complete: an operation that waits for its answer has not happened. Whoever answers
 * does so by what its process knows. So the only histories looked at are those in which each answer is right by what
 * its process knew, {@linkplain CausalHistory#viewOf its view}.
 *
 * <p>The first four methods say everything. The others make a search shorter, or say what it need not find out.
 *
 * @param <O> an operation with its answer; its {@code toString} is what people read
 * @param <A> an outcome
 */
public interface Specification<O, A> {
    /** What it is called, such as "a linearizable register". */
    String name();

    /**
     * Everything that may be asked, once with each answer that it may get; at most {@value
     * HistoryCanonicalizer#MOST_OPERATIONS}.
     */
    List<O> operations();

    /**
     * What may be the case after a history, told or to be told. None: the answers in it contradict one another. An
     * outcome that speaks of single events has to name them by process and count; their numbers are others in a part.
     */
    Set<A> outcomes(CausalHistory<O> history);

    /** Whether the later outcome says all that the earlier one said, and contradicts nothing of it. Transitive. */
    boolean keeps(A earlier, A later);

    /** Whether it depends on what had ended before an operation began, and not only on what its process knew. */
    default boolean isTimed() {
        return false;
    }

    /** Whether it is the same for every process; then histories that differ only in who did what are one. */
    default boolean isAlikeForAll() {
        return true;
    }

    /**
     * Ways to exchange values, such as a for b, after which everything is as right or wrong as it was; then histories
     * that differ only in that are one. Each gives another operation of {@link #operations} for each.
     */
    default List<UnaryOperator<O>> renamings() {
        return List.of();
    }

    /**
     * Whether it can matter to others that this was done. If not, nobody has to hear of it but its own process:
     * whatever is right with it is right without it, too.
     */
    default boolean changes(O operation) {
        return true;
    }

    /**
     * Whether two operations never notice each other: each is answered the same whether the other has been done or not,
     * and it makes no difference which comes first. If nobody knows, they are not apart.
     */
    default boolean areApart(O one, O other) {
        return false;
    }

    /**
     * Whether a process that knows a history may answer an operation so.
     *
     * @param known each answer in it is right by what its process knew
     */
    default Predicate<O> rightAfter(CausalHistory<O> known, int process) {
        return operation -> !outcomes(known.and(new CausalEvent<>(process, operation, known.all(), known.all())))
                .isEmpty();
    }

    /**
     * The same where operations are coordinated: then answers go by the order in which things were known, and not by
     * any other that would be right, too.
     */
    default Predicate<O> rightInOrder(CausalHistory<O> known, int process) {
        return rightAfter(known, process);
    }

    /** Returns whether {@link #rightAfter} admits only operations after which the known history has an outcome. */
    default boolean isRightByOwnView() {
        return true;
    }

    /** Why it needs no coordination whatever the length of a history, if that is known. */
    default Optional<String> freeByConstruction() {
        return Optional.empty();
    }
}
