package io.headgate.coordination;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.ToLongFunction;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * A slow reference implementation that follows the description of the search literally: it enumerates every
 * representation of every history, and all possible prefixes of each.
 */
final class ReferenceSearch<O, A> {
    private final Specification<O, A> specification;
    private final SearchBounds bounds;

    ReferenceSearch(Specification<O, A> specification, SearchBounds bounds) {
        this.specification = specification;
        this.bounds = bounds;
    }

    /** The number of operations in the smallest history that contradicts something said before. */
    OptionalInt smallest() {
        Set<Integer> sizes = new TreeSet<>();
        histories(CausalHistory.empty(), history -> {
            if (IntStream.range(0, (int) history.all())
                    .anyMatch(before -> isClosed(history, before, CausalEvent::ended)
                            && isContradicted(history.part(before), history))) {
                sizes.add(history.size());
            }
        });
        return sizes.stream().mapToInt(Integer::intValue).min();
    }

    private boolean isContradicted(CausalHistory<O> before, CausalHistory<O> after) {
        return specification.outcomes(before).stream()
                .anyMatch(outcome ->
                        specification.outcomes(after).stream().noneMatch(later -> specification.keeps(outcome, later)));
    }

    /** How many histories of a length there are, if those that differ only in names are one. */
    int countOf(int length) {
        Set<String> found = new HashSet<>();
        histories(CausalHistory.empty(), history -> {
            if (history.size() == length) {
                found.add(name(history));
            }
        });
        return found.size();
    }

    /** The first of all ways to write it, with processes and values exchanged as often as that makes a difference. */
    String name(CausalHistory<O> history) {
        Set<CausalHistory<O>> renamed = new HashSet<>();
        var next = new ArrayList<>(List.of(history));
        while (!next.isEmpty()) {
            CausalHistory<O> one = next.removeLast();
            if (renamed.add(one)) {
                for (UnaryOperator<O> renaming : specification.renamings()) {
                    next.add(one.renamed(renaming));
                }
            }
        }
        return renamed.stream()
                .flatMap(one -> orders(bounds.processes()).stream().map(order -> write(one, order)))
                .min(String::compareTo)
                .orElseThrow();
    }

    private static String write(CausalHistory<?> history, List<Integer> order) {
        return order.stream()
                .map(process -> IntStream.range(0, history.size())
                        .filter(i -> history.event(i).process() == process)
                        .mapToObj(i -> history.event(i).operation()
                                + count(history, history.event(i).known(), order)
                                + count(history, history.event(i).ended(), order))
                        .toList()
                        .toString())
                .collect(Collectors.joining(" "));
    }

    private static String count(CausalHistory<?> history, long events, List<Integer> order) {
        return order.stream()
                .map(process -> Long.bitCount(history.by(process) & events))
                .toList()
                .toString();
    }

    private static List<List<Integer>> orders(int processes) {
        var orders = new ArrayList<List<Integer>>(List.of(List.of()));
        for (int process = 0; process < processes; process++) {
            for (List<Integer> shorter : List.copyOf(orders)) {
                orders.remove(shorter);
                for (int place = 0; place <= shorter.size(); place++) {
                    var longer = new ArrayList<>(shorter);
                    longer.add(place, process);
                    orders.add(longer);
                }
            }
        }
        return orders;
    }

    /** Every way to write down every history in which each answer is right by what its process knew. */
    private void histories(CausalHistory<O> from, Consumer<CausalHistory<O>> each) {
        if (from.size() == bounds.operations()) {
            return;
        }
        for (int process = 0; process < bounds.processes(); process++) {
            for (long known = 0; known <= from.all(); known++) {
                if ((from.by(process) & ~known) == 0 && isClosed(from, known, CausalEvent::known)) {
                    for (long ended = known; ended <= from.all(); ended++) {
                        if (specification.isTimed()
                                ? (known & ~ended) == 0 && canHaveEnded(from, ended)
                                : ended == known) {
                            more(from, process, known, ended, each);
                        }
                    }
                }
            }
        }
    }

    private void more(CausalHistory<O> from, int process, long known, long ended, Consumer<CausalHistory<O>> each) {
        for (O operation : specification.operations()) {
            CausalHistory<O> next = from.and(new CausalEvent<>(process, operation, known, ended));
            if (!specification.outcomes(next.viewOf(from.size())).isEmpty()) {
                each.accept(next);
                histories(next, each);
            }
        }
    }

    private static <O> boolean isClosed(CausalHistory<O> history, long set, ToLongFunction<CausalEvent<O>> under) {
        return IntStream.range(0, history.size())
                .filter(i -> (set >> i & 1) != 0)
                .allMatch(i -> (under.applyAsLong(history.event(i)) & ~set) == 0);
    }

    /** Of four events, a before b and c before d, one of a before d and c before b: else the four had no times. */
    private static boolean canHaveEnded(CausalHistory<?> history, long ended) {
        return isClosed(history, ended, CausalEvent::ended)
                && history.events().stream()
                        .allMatch(event -> (event.ended() & ~ended) == 0 || (ended & ~event.ended()) == 0);
    }
}
