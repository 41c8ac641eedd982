package io.headgate.coordination;

import java.nio.LongBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;

/**
 * Enumerates, once each, all histories of a given length in which every response is correct for what its process knew.
 * Histories that differ only in the order of independent events, or in the names of processes and values, count as one.
 * Confined to one search.
 *
 * <p>Source: B. D. McKay, "Isomorph-free exhaustive generation" (Journal of Algorithms 26, 1998). A history with one
 * event more could be reached from each history that lacks one of its last events. Its {@linkplain HistoryCanonicalizer
 * least spelling} says which of these events is the one that was added; reached by any other, it is left alone. So
 * nothing has to be remembered but the history that the search stands at, and memory does not grow with the number of
 * histories.
 *
 * <p>Sets of events that somebody can know are found once for each history and serve all that grow from it: events are
 * only appended, so a set and the answers that are right after it stay what they are.
 */
final class HistoryEnumerator<O> {
    /** Sets that have with each event all that it knew: 3 to the power of 6, if each process did two of twelve. */
    private static final int MOST_SETS = 729;

    private static final long NOT_ASKED = -1;

    private final Specification<O, ?> specification;
    private final CoordinationMechanism<? super O> mechanism;
    private final int mostProcesses;
    private final List<O> operations;
    private final boolean isFree;
    private final boolean isTimed;
    private final boolean isAlikeForAll;
    private final HistoryCanonicalizer naming;

    /** Whether anybody has to know of an operation for its own sake, by its number. */
    private final boolean[] isWorthKnowing;

    /** The history that the search stands at. */
    final HistoryStack events;

    /** Sets of events that somebody can know, those of shorter histories first; and how many there are by length. */
    private final int[] sets = new int[MOST_SETS];

    private final int[] setsOfLength = new int[SearchBounds.MOST_OPERATIONS + 1];

    /** Answers that are right after a set, as bits, for each set and process. */
    private final long[] right;

    HistoryEnumerator(
            Specification<O, ?> specification, CoordinationMechanism<? super O> mechanism, int mostProcesses) {
        this.specification = specification;
        this.mechanism = mechanism;
        this.mostProcesses = mostProcesses;
        operations = specification.operations();
        isFree = mechanism instanceof CoordinationMechanism.None;
        isTimed = specification.isTimed();
        isAlikeForAll = specification.isAlikeForAll() && mechanism.isAlikeForAll();
        isWorthKnowing = new boolean[operations.size()];
        for (int i = 0; i < isWorthKnowing.length; i++) {
            // A mechanism may ask for knowledge that makes no difference to answers.
            isWorthKnowing[i] = !isFree || specification.changes(operations.get(i));
        }
        naming = new HistoryCanonicalizer(specification, isAlikeForAll);
        events = new HistoryStack(mostProcesses);
        right = new long[MOST_SETS * mostProcesses];
    }

    /** Stands at each history of this length in turn, and says so. */
    void meet(int length, Runnable each) {
        if (events.size == length) {
            each.run();
            return;
        }
        findSets();
        Set<LongBuffer> siblings = naming.hasMoreThanOneSpelling(events) ? new HashSet<>() : null;
        Runnable next = () -> {
            if (isAllowed() && naming.isLastTheOneThatWasAdded(events, siblings)) {
                meet(length, each);
            }
        };
        int processes = isAlikeForAll ? Math.min(events.processes() + 1, mostProcesses) : mostProcesses;
        for (int process = 0; process < processes; process++) {
            for (int set = 0; set < setsOfLength[events.size]; set++) {
                if (canBeKnown(process, sets[set])) {
                    add(process, set, next);
                }
            }
        }
    }

    /** Adds one event of a process that knows a set, in every way there is. */
    private void add(int process, int set, Runnable next) {
        long answers = rightAnswers(process, set);
        int known = sets[set];
        if (!isTimed) {
            add(process, known, known, answers, next);
            return;
        }
        for (int i = 0; i < setsOfLength[events.size]; i++) {
            if ((known & ~sets[i]) == 0 && events.mayHaveEnded(sets[i])) {
                add(process, known, sets[i], answers, next);
            }
        }
    }

    private void add(int process, int known, int ended, long answers, Runnable next) {
        for (long left = answers; left != 0; left &= left - 1) {
            events.add(process, Long.numberOfTrailingZeros(left), known, ended);
            next.run();
            events.removeLast();
        }
    }

    private boolean isAllowed() {
        return isFree || mechanism.allows(history());
    }

    /** Those of the history before, and each of them with the last event if it has what that knew. */
    private void findSets() {
        if (events.size == 0) {
            setsOfLength[0] = 1;
            Arrays.fill(right, 0, mostProcesses, NOT_ASKED);
            return;
        }
        int last = events.size - 1;
        int count = setsOfLength[last];
        for (int i = 0; i < setsOfLength[last]; i++) {
            if ((events.known[last] & ~sets[i]) == 0) {
                sets[count++] = sets[i] | 1 << last;
            }
        }
        Arrays.fill(right, setsOfLength[last] * mostProcesses, count * mostProcesses, NOT_ASKED);
        setsOfLength[events.size] = count;
    }

    /** Whether a process can know just this, and would not do as well without somebody's last operation. */
    private boolean canBeKnown(int process, int set) {
        if ((events.own[process] & ~set) != 0) {
            return false;
        }
        for (int other = 0; other < mostProcesses; other++) {
            int theirs = events.own[other] & set;
            if (other != process && theirs != 0 && !isWorthKnowing[events.operation[HistoryStack.latest(theirs)]]) {
                return false;
            }
        }
        return true;
    }

    private long rightAnswers(int process, int set) {
        int place = set * mostProcesses + process;
        if (right[place] == NOT_ASKED) {
            CausalHistory<O> known = part(sets[set]);
            Predicate<O> isRight =
                    isFree ? specification.rightAfter(known, process) : specification.rightInOrder(known, process);
            long answers = 0;
            for (int i = 0; i < operations.size(); i++) {
                answers |= isRight.test(operations.get(i)) ? 1L << i : 0;
            }
            right[place] = answers;
        }
        return right[place];
    }

    CausalHistory<O> history() {
        return part(events.all());
    }

    /** Some events, and with each of them all that it knew. */
    CausalHistory<O> part(int kept) {
        var part = new ArrayList<CausalEvent<O>>(events.size);
        for (int left = kept; left != 0; left &= left - 1) {
            int i = Integer.numberOfTrailingZeros(left);
            part.add(new CausalEvent<>(
                    events.process[i],
                    operations.get(events.operation[i]),
                    Integer.compress(events.known[i], kept),
                    Integer.compress(events.ended[i], kept)));
        }
        return new CausalHistory<>(part);
    }
}
