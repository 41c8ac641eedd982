package io.headgate.coordination;

import java.util.Comparator;
import java.util.Optional;
import java.util.Set;
import java.util.function.IntConsumer;
import java.util.function.UnaryOperator;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/**
 * Searches for the smallest history that proves that a specification needs coordination. Confined to one thread; used
 * once.
 *
 * <p>All histories of a length come before any longer one, so that the first reason found is one of the smallest. For
 * the plain question it is enough to look at each single step: if every outcome survives every step it survives every
 * future, since {@link Specification#keeps} is transitive.
 *
 * <p>Where a mechanism makes some histories impossible, or the network is cut, single steps do not tell: what is
 * contradicted in the end may have survived each step. There each history is compared with all that it can have been
 * before.
 */
public final class CoordinationSearch<O, A> {
    /** What is asked. */
    public enum Question {
        /** Whether processes may answer by what they know, if they hear of one another sooner or later. */
        COORDINATION,
        /** Whether each side of a network that is cut may go on, and be right. */
        PARTITION
    }

    private static final Set<?> EXPLAINED = Set.of(TrivialOutcome.EXPLAINED);

    /** Of two with as many operations: fewer processes, then fewer facts, as more of these say less. */
    private static final Comparator<CoordinationWitness<?, ?>> PLAINEST =
            Comparator.<CoordinationWitness<?, ?>>comparingInt(
                            witness -> witness.history().processes())
                    .thenComparingInt(witness -> witness.history().events().stream()
                            .mapToInt(event -> Long.bitCount(event.known()) + Long.bitCount(event.ended()))
                            .sum())
                    .thenComparing(witness -> witness.history().toString());

    private final Specification<O, A> specification;
    private final CoordinationMechanism<? super O> mechanism;
    private final Question question;
    private final SearchBounds bounds;
    private final HistoryEnumerator<O> growth;

    /** Whether all outcomes are {@link TrivialOutcome}: then whatever has one keeps to what was said before. */
    private final boolean saysOnlyAnswers;

    private boolean believesProofs = true;
    private IntConsumer progress = _ -> {};
    private long histories;
    private @Nullable CoordinationWitness<O, A> smallest;

    public CoordinationSearch(
            Specification<O, A> specification,
            CoordinationMechanism<? super O> mechanism,
            Question question,
            SearchBounds bounds) {
        this.specification = specification;
        this.mechanism = mechanism;
        this.question = question;
        this.bounds = bounds;
        growth = new HistoryEnumerator<>(specification, mechanism, bounds.processes());
        saysOnlyAnswers = specification.outcomes(CausalHistory.empty()).equals(EXPLAINED);
    }

    /** The plain question: may every process answer by what it knows? */
    public static <O, A> CoordinationVerdict<O, A> of(Specification<O, A> specification, SearchBounds bounds) {
        return new CoordinationSearch<>(specification, CoordinationMechanism.none(), Question.COORDINATION, bounds)
                .run();
    }

    /** Looks also where the specification says why there is nothing to be found. */
    public CoordinationSearch<O, A> evenIfProven() {
        believesProofs = false;
        return this;
    }

    /** Passes the length of each history that the search examines to {@code progress}. */
    public CoordinationSearch<O, A> reportingTo(IntConsumer progress) {
        this.progress = progress;
        return this;
    }

    public CoordinationVerdict<O, A> run() {
        Optional<String> proof = specification.freeByConstruction();
        if (believesProofs && proof.isPresent()) {
            return new CoordinationVerdict.Free<>(proof.get());
        }
        histories = 1;
        for (int length = 1; length <= bounds.operations(); length++) {
            Optional<CoordinationWitness<O, A>> witness = witnessOf(length);
            if (witness.isPresent()) {
                return new CoordinationVerdict.Needed<>(witness.get(), histories);
            }
        }
        return new CoordinationVerdict.NotFound<>(bounds, histories);
    }

    /** Examines the histories of one length. No shorter history may be a witness. */
    Optional<CoordinationWitness<O, A>> witnessOf(int length) {
        growth.meet(length, this::look);
        return witnessSoFar();
    }

    /** Returns the best witness among the histories examined, also after the progress callback has thrown. */
    Optional<CoordinationWitness<O, A>> witnessSoFar() {
        return Optional.ofNullable(smallest).map(this::withFirstValuesFirst);
    }

    private void look() {
        histories++;
        progress.accept(growth.events.size);
        if (saysOnlyAnswers && specification.isRightByOwnView() && growth.events.areKnownToTheLast()) {
            return; // That one's answer was right by all that has happened.
        }
        CausalHistory<O> history = growth.history();
        Set<A> after = specification.outcomes(history);
        if (!saysOnlyAnswers || after.isEmpty()) {
            for (long told : earlier(history)) {
                CoordinationWitness<O, A> witness = contradicted(history, told, after);
                if (witness != null) {
                    smallest = smallest == null || PLAINEST.compare(witness, smallest) < 0 ? witness : smallest;
                    return;
                }
            }
        }
    }

    /** What it can have been when something was said, longest first. */
    private long[] earlier(CausalHistory<O> history) {
        long all = history.all();
        if (question == Question.COORDINATION && mechanism instanceof CoordinationMechanism.None) {
            return LongStream.range(0, history.size())
                    .map(last -> all & ~(1L << last))
                    .filter(history::isPart)
                    .toArray();
        }
        LongStream parts =
                LongStream.iterate(all - 1, part -> part >= 0, part -> part - 1).filter(history::isPart);
        return (question == Question.PARTITION ? parts.filter(part -> isCutOffSince(history, part)) : parts).toArray();
    }

    /** Whether somebody has done nothing since, and so may have been cut off from all who have. */
    private static boolean isCutOffSince(CausalHistory<?> history, long part) {
        for (int process = 0; process < history.processes(); process++) {
            long own = history.by(process);
            if (own != 0 && (own & ~part) == 0) {
                return true;
            }
        }
        return false;
    }

    /** Something that was right to say when only this was told, and that nothing right keeps to in the end. */
    private @Nullable CoordinationWitness<O, A> contradicted(CausalHistory<O> history, long told, Set<A> after) {
        for (A outcome : specification.outcomes(history.part(told))) {
            if (after.stream().noneMatch(later -> specification.keeps(outcome, later))) {
                return new CoordinationWitness<>(history, told, outcome);
            }
        }
        return null;
    }

    /** The same with values renamed, so that people read of a before b. */
    private CoordinationWitness<O, A> withFirstValuesFirst(CoordinationWitness<O, A> witness) {
        CoordinationWitness<O, A> best = witness;
        for (boolean isBetter = true; isBetter; ) {
            isBetter = false;
            for (UnaryOperator<O> renaming : specification.renamings()) {
                CausalHistory<O> renamed = best.history().renamed(renaming);
                if (renamed.toString().compareTo(best.history().toString()) < 0) {
                    CoordinationWitness<O, A> other =
                            contradicted(renamed, best.told(), specification.outcomes(renamed));
                    if (other != null) {
                        best = other;
                        isBetter = true;
                    }
                }
            }
        }
        return best;
    }
}
