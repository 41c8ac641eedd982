package io.headgate.coordination;

import java.nio.LongBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Computes the canonical form (the least spelling) of a history. Two histories have the same form exactly if they
 * differ only in names and in the order of independent events. Confined to one search.
 *
 * <p>The events of one process have an order. Which events somebody knows is therefore said by how many of each
 * process: a number of four bits for each. A spelling goes through the processes in some order and through the events
 * of each, with values renamed in some way. Where one history has its least spelling in two ways, it looks the same to
 * two of its processes or with two of its values exchanged.
 */
final class HistoryCanonicalizer {
    private static final int BITS_OF_COUNT = 4;
    private static final int BITS_OF_OPERATION = 6;

    /** As many as a set of answers has room for. */
    static final int MOST_OPERATIONS = (1 << BITS_OF_OPERATION) - 1;

    private final boolean isTimed;
    private final boolean isAlikeForAll;

    /** Each has for every operation the number of that in whose place it comes. */
    private final int[][] renamings;

    /** For each operation the least that it can be renamed to. */
    private final int[] kinds;

    /** By the number of processes: all their orders. */
    private final List<List<int[]>> orders = new ArrayList<>();

    // The history at hand in one order of its processes: its events, and what each knew.
    private final int[] sequence = new int[SearchBounds.MOST_OPERATIONS];
    private final long[] knowledge = new long[SearchBounds.MOST_OPERATIONS];

    // Its least spelling, in how many ways it comes about, and which of the rivals is the last in any of these.
    private final long[] least = new long[SearchBounds.MOST_OPERATIONS];
    private int ways;
    private int chosen;

    <O> HistoryCanonicalizer(Specification<O, ?> specification, boolean isAlikeForAll) {
        isTimed = specification.isTimed();
        this.isAlikeForAll = isAlikeForAll;
        List<O> operations = specification.operations();
        Map<O, Integer> numbers = new HashMap<>();
        operations.forEach(operation -> numbers.put(operation, numbers.size()));
        if (numbers.size() != operations.size() || numbers.size() > MOST_OPERATIONS) {
            throw new IllegalArgumentException(specification.name() + ": " + operations.size()
                    + " operations (expected: at most " + MOST_OPERATIONS + ", and none twice)");
        }
        renamings = isAlikeForAll
                ? all(specification.renamings(), operations, numbers)
                : all(List.of(), operations, numbers);
        kinds = IntStream.range(0, operations.size())
                .map(i -> Arrays.stream(renamings)
                        .mapToInt(names -> names[i])
                        .min()
                        .orElse(i))
                .toArray();
    }

    /** What comes of renaming any number of times. */
    private static <O> int[][] all(List<UnaryOperator<O>> single, List<O> operations, Map<O, Integer> numbers) {
        List<List<Integer>> steps = single.stream()
                .map(renaming -> operations.stream()
                        .map(operation -> java.util.Objects.requireNonNull(
                                numbers.get(renaming.apply(operation)), "an operation that there is"))
                        .toList())
                .toList();
        var found = new LinkedHashSet<List<Integer>>();
        var next = new ArrayList<List<Integer>>();
        next.add(IntStream.range(0, operations.size()).boxed().toList());
        while (!next.isEmpty()) {
            List<Integer> names = next.removeLast();
            if (found.add(names)) {
                steps.forEach(step -> next.add(names.stream().map(step::get).toList()));
            }
        }
        return found.stream()
                .map(names -> names.stream().mapToInt(Integer::intValue).toArray())
                .toArray(int[][]::new);
    }

    /** Whether something in it can be exchanged and nobody would see. */
    boolean hasMoreThanOneSpelling(HistoryStack events) {
        spell(events, 0);
        return ways > 1;
    }

    /**
     * Whether the last event is the one by whose addition this history is reached.
     *
     * @param siblings what was reached from the same history, if that looks the same in two ways: then so do additions
     */
    boolean isLastTheOneThatWasAdded(HistoryStack events, @Nullable Set<LongBuffer> siblings) {
        int last = events.size - 1;
        long rank = rank(events, last);
        int rivals = 1 << last;
        for (int left = events.last() & ~rivals; left != 0; left &= left - 1) {
            int other = Integer.numberOfTrailingZeros(left);
            long othersRank = rank(events, other);
            if (othersRank > rank) {
                return false;
            }
            rivals |= othersRank == rank ? 1 << other : 0;
        }
        boolean isAlone = rivals == 1 << last;
        if (isAlone && siblings == null) {
            return true;
        }
        spell(events, rivals);
        return (chosen >> last & 1) != 0
                && (siblings == null || siblings.add(LongBuffer.wrap(Arrays.copyOf(least, events.size))));
    }

    /** Something that does not depend on names, and mostly tells the last events from one another. */
    private long rank(HistoryStack events, int number) {
        int process = events.process[number];
        long rank = isAlikeForAll ? 0 : process;
        rank = rank << BITS_OF_COUNT | Integer.bitCount(events.own[process]);
        rank = rank << BITS_OF_COUNT | Integer.bitCount(events.known[number]);
        rank = rank << BITS_OF_COUNT | Integer.bitCount(events.ended[number]);
        return rank << BITS_OF_OPERATION | kinds[events.operation[number]];
    }

    private void spell(HistoryStack events, int rivals) {
        ways = 0;
        chosen = 0;
        for (int[] order : orders(isAlikeForAll ? events.processes() : events.own.length)) {
            if (isAlikeForAll && !hasBusiestFirst(events, order)) {
                continue;
            }
            int last = writeDown(events, order, rivals);
            for (int[] names : renamings) {
                int difference = ways == 0 ? -1 : differenceToLeast(events, names);
                if (difference < 0) {
                    for (int i = 0; i < events.size; i++) {
                        least[i] = letter(events, names, i);
                    }
                    ways = 0;
                    chosen = 0;
                }
                if (difference <= 0) {
                    ways++;
                    chosen |= last;
                }
            }
        }
    }

    private static boolean hasBusiestFirst(HistoryStack events, int[] order) {
        for (int i = 1; i < order.length; i++) {
            if (Integer.bitCount(events.own[order[i - 1]]) < Integer.bitCount(events.own[order[i]])) {
                return false;
            }
        }
        return true;
    }

    /** Returns that of the rivals which comes last, as a set. */
    private int writeDown(HistoryStack events, int[] order, int rivals) {
        int at = 0;
        int last = 0;
        for (int place = 0; place < order.length; place++) {
            for (int left = events.own[order[place]]; left != 0; left &= left - 1) {
                int number = Integer.numberOfTrailingZeros(left);
                long text = place;
                for (int other : order) {
                    text = text << BITS_OF_COUNT | Integer.bitCount(events.known[number] & events.own[other]);
                    if (isTimed) {
                        text = text << BITS_OF_COUNT | Integer.bitCount(events.ended[number] & events.own[other]);
                    }
                }
                sequence[at] = number;
                knowledge[at++] = text << BITS_OF_OPERATION;
                last = (rivals >> number & 1) != 0 ? 1 << number : last;
            }
        }
        return last;
    }

    private long letter(HistoryStack events, int[] names, int place) {
        return knowledge[place] | names[events.operation[sequence[place]]];
    }

    private int differenceToLeast(HistoryStack events, int[] names) {
        for (int i = 0; i < events.size; i++) {
            int difference = Long.compare(letter(events, names, i), least[i]);
            if (difference != 0) {
                return difference;
            }
        }
        return 0;
    }

    private List<int[]> orders(int processes) {
        while (orders.size() <= processes) {
            int[] first = IntStream.range(0, orders.size()).toArray();
            var all = new ArrayList<int[]>();
            if (isAlikeForAll) {
                permute(first, 0, all);
            } else {
                all.add(first);
            }
            orders.add(all);
        }
        return orders.get(processes);
    }

    private static void permute(int[] order, int from, List<int[]> all) {
        if (from >= order.length - 1) {
            all.add(order.clone());
            return;
        }
        for (int i = from; i < order.length; i++) {
            swap(order, from, i);
            permute(order, from + 1, all);
            swap(order, from, i);
        }
    }

    private static void swap(int[] order, int one, int other) {
        int kept = order[one];
        order[one] = order[other];
        order[other] = kept;
    }
}
