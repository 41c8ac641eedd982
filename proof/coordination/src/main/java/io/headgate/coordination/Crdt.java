package io.headgate.coordination;

import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BiPredicate;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * A conflict-free replicated data type, whose replicas can be merged in any order (M. Shapiro et al., "Conflict-free
 * Replicated Data Types", SSS 2011). A reader can be given one of two guarantees. That the state read is {@linkplain
 * #atLeast contained in every later one} needs no coordination. That it {@linkplain #exact stays exact} does.
 *
 * @param merged the state of somebody who knows a history
 * @param isIn whether the first is part of the second: merging them gives the second
 * @param read what people see of a state
 */
public record Crdt<S, V>(
        String name,
        List<ObjectCall> operations,
        Function<CausalHistory<ObjectCall>, S> merged,
        BiPredicate<S, S> isIn,
        Function<S, V> read,
        boolean isAlikeForAll) {
    public Specification<ObjectCall, S> atLeast() {
        return new FunctionalSpecification<>(
                "a " + name + " whose merged state only grows",
                operations,
                merged.andThen(Set::of),
                isIn,
                isAlikeForAll,
                Optional.of("the result of a merge includes the previous state"));
    }

    public Specification<ObjectCall, V> exact() {
        return new FunctionalSpecification<>(
                "a " + name + " that stays as it was read",
                operations,
                merged.andThen(read).andThen(Set::of),
                Object::equals,
                isAlikeForAll,
                Optional.empty());
    }

    /** How often each process went up and down. */
    public static Crdt<Map<String, Integer>, Integer> pnCounter() {
        return new Crdt<>(
                "PN-counter",
                List.of(ObjectCall.of("up"), ObjectCall.of("down")),
                history -> history.events().stream()
                        .collect(Collectors.toMap(
                                event -> event.operation().action() + " by " + event.process(), _ -> 1, Integer::sum)),
                (earlier, later) -> earlier.entrySet().stream()
                        .allMatch(count -> later.getOrDefault(count.getKey(), 0) >= count.getValue()),
                counts -> counts.entrySet().stream()
                        .mapToInt(count -> count.getKey().startsWith("up") ? count.getValue() : -count.getValue())
                        .sum(),
                /* isAlikeForAll= */ true);
    }

    /** An addition of a value to an {@linkplain #orSet OR-set}, by who made it and how many he had made. */
    public record Addition(int process, int number, String value) {}

    /** All additions that are known, and those that a removal has seen. */
    public record Additions(Set<Addition> all, Set<Addition> removed) {
        public Additions {
            all = Set.copyOf(all);
            removed = Set.copyOf(removed);
        }
    }

    /** A set in which a removal takes away the additions that it knew of, and no others. */
    public static Crdt<Additions, Set<String>> orSet(int values) {
        return new Crdt<>(
                "OR-set",
                StandardObjects.set(values, /* removes= */ true).operations(),
                Crdt::additions,
                (earlier, later) -> later.all.containsAll(earlier.all) && later.removed.containsAll(earlier.removed),
                state -> state.all.stream()
                        .filter(addition -> !state.removed.contains(addition))
                        .map(Addition::value)
                        .collect(Collectors.toCollection(TreeSet::new)),
                /* isAlikeForAll= */ true);
    }

    private static Additions additions(CausalHistory<ObjectCall> history) {
        Set<Addition> all = new HashSet<>();
        Set<Addition> removed = new HashSet<>();
        for (CausalEvent<ObjectCall> event : history.events()) {
            if (event.operation().action().equals("add")) {
                all.add(addition(history, event));
            } else {
                IntStream.range(0, history.size())
                        .filter(i -> (event.known() >> i & 1) != 0)
                        .mapToObj(history::event)
                        .filter(known -> known.operation()
                                .equals(ObjectCall.of("add", event.operation().argument())))
                        .map(known -> addition(history, known))
                        .forEach(removed::add);
            }
        }
        return new Additions(all, removed);
    }

    private static Addition addition(CausalHistory<ObjectCall> history, CausalEvent<ObjectCall> event) {
        int number = Long.bitCount(history.by(event.process()) & event.known());
        return new Addition(event.process(), number, event.operation().argument());
    }

    /** A write, and its place among all writes: first by how many came one after the other, then by who made it. */
    public record Stamped(int time, int process, String value) {
        boolean isNotAfter(Stamped other) {
            return time != other.time ? time < other.time : process <= other.process;
        }
    }

    /** A register in which the write with the latest stamp wins. */
    public static Crdt<Stamped, String> lwwRegister(int values) {
        return new Crdt<>(
                "LWW-register",
                StandardObjects.register(values).operations().stream()
                        .filter(call -> call.action().equals("write"))
                        .toList(),
                Crdt::latest,
                Stamped::isNotAfter,
                Stamped::value,
                /* isAlikeForAll= */ false);
    }

    private static Stamped latest(CausalHistory<ObjectCall> history) {
        Map<Integer, Integer> times = new HashMap<>();
        var latest = new Stamped(0, 0, "nothing");
        for (int i = 0; i < history.size(); i++) {
            CausalEvent<ObjectCall> event = history.event(i);
            int time = 1
                    + IntStream.range(0, i)
                            .filter(known -> (event.known() >> known & 1) != 0)
                            .map(known -> times.getOrDefault(known, 0))
                            .max()
                            .orElse(0);
            times.put(i, time);
            var written = new Stamped(time, event.process(), event.operation().argument());
            latest = latest.isNotAfter(written) ? written : latest;
        }
        return latest;
    }
}
