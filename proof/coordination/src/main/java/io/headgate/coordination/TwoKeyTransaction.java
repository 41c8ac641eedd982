package io.headgate.coordination;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * A transaction over two keys that start at 0, with the values that it read and wrote.
 *
 * @param read by key; may be empty
 * @param written by key; may be empty
 * @param isGivenUp whether nothing of it shall be left
 */
public record TwoKeyTransaction(Map<String, Integer> read, Map<String, Integer> written, boolean isGivenUp) {
    private static final List<String> KEYS = List.of("x", "y");

    public TwoKeyTransaction {
        read = Map.copyOf(read);
        written = Map.copyOf(written);
    }

    /** All that read at most one key and write at most one. */
    public static List<TwoKeyTransaction> all() {
        var reads = new ArrayList<Map<String, Integer>>(List.of(Map.of()));
        var writes = new ArrayList<Map<String, Integer>>(List.of(Map.of()));
        for (String key : KEYS) {
            reads.add(Map.of(key, 0));
            reads.add(Map.of(key, 1));
            writes.add(Map.of(key, 1));
        }
        return reads.stream()
                .flatMap(read ->
                        writes.stream().map(written -> new TwoKeyTransaction(read, written, /* isGivenUp= */ false)))
                .filter(each -> !each.read.isEmpty() || !each.written.isEmpty())
                .toList();
    }

    /** A store that runs one after the other. */
    public static SequentialObject<Map<String, Integer>, TwoKeyTransaction> store() {
        return new SequentialObject<>() {
            @Override
            public String name() {
                return "store with transactions";
            }

            @Override
            public List<TwoKeyTransaction> operations() {
                return all();
            }

            @Override
            public Map<String, Integer> start() {
                return Map.of("x", 0, "y", 0);
            }

            @Override
            public Map<String, Integer> next(Map<String, Integer> state, TwoKeyTransaction transaction) {
                var next = new HashMap<>(state);
                next.putAll(transaction.written);
                return Map.copyOf(next);
            }

            @Override
            public boolean answers(Map<String, Integer> state, TwoKeyTransaction transaction) {
                return state.entrySet().containsAll(transaction.read.entrySet());
            }

            @Override
            public List<UnaryOperator<TwoKeyTransaction>> renamings() {
                return List.of(TwoKeyTransaction::exchangingKeys);
            }
        };
    }

    /**
     * Snapshot isolation: a transaction reads the state that its process knew when it began, and of two that write one
     * key the later knows the earlier.
     */
    public static Specification<TwoKeyTransaction, TrivialOutcome> snapshotIsolation() {
        Specification<TwoKeyTransaction, TrivialOutcome> reads = ConsistencyModel.CAUSAL.of(store());
        return new PredicateSpecification<>(
                "a store with snapshot isolation",
                all(),
                history -> !reads.outcomes(history).isEmpty() && !hasLostUpdate(history),
                Optional.empty());
    }

    private static boolean hasLostUpdate(CausalHistory<TwoKeyTransaction> history) {
        for (int i = 0; i < history.size(); i++) {
            CausalEvent<TwoKeyTransaction> later = history.event(i);
            for (int j = 0; j < i; j++) {
                boolean isKnown = (later.known() >> j & 1) != 0;
                if (!isKnown && later.operation().touches(history.event(j).operation())) {
                    return true;
                }
            }
        }
        return false;
    }

    private boolean touches(TwoKeyTransaction other) {
        return written.keySet().stream().anyMatch(other.written::containsKey);
    }

    /** Two keys that change places. */
    private TwoKeyTransaction exchangingKeys() {
        return new TwoKeyTransaction(exchangingKeys(read), exchangingKeys(written), isGivenUp);
    }

    private static Map<String, Integer> exchangingKeys(Map<String, Integer> values) {
        return values.entrySet().stream()
                .collect(Collectors.toMap(value -> value.getKey().equals("x") ? "y" : "x", Map.Entry::getValue));
    }

    /** A store whose transactions read whatever somebody known has committed to a key, old or new. */
    public static Specification<TwoKeyTransaction, TrivialOutcome> readCommitted() {
        return reading("a store that reads what was committed", written -> !written.isGivenUp);
    }

    /** The same, and also what was given up. */
    public static Specification<TwoKeyTransaction, TrivialOutcome> readUncommitted() {
        return reading("a store that reads what was written", _ -> true);
    }

    private static Specification<TwoKeyTransaction, TrivialOutcome> reading(
            String name, Predicate<TwoKeyTransaction> canBeRead) {
        var operations = new ArrayList<>(all());
        KEYS.forEach(key -> operations.add(new TwoKeyTransaction(Map.of(), Map.of(key, 1), /* isGivenUp= */ true)));
        return new PredicateSpecification<>(
                name,
                operations,
                history -> history.events().stream()
                        .allMatch(event -> event.operation().read.entrySet().stream()
                                .allMatch(value -> value.getValue() == 0
                                        || IntStream.range(0, history.size())
                                                .filter(i -> (event.known() >> i & 1) != 0)
                                                .mapToObj(i -> history.event(i).operation())
                                                .filter(canBeRead)
                                                .anyMatch(known ->
                                                        known.written.entrySet().contains(value)))),
                Optional.of(TrivialOutcome.BY_OWN_VIEW));
    }

    @Override
    public String toString() {
        var parts = new ArrayList<String>();
        new TreeMap<>(read).forEach((key, value) -> parts.add("read " + key + " = " + value));
        new TreeMap<>(written).forEach((key, value) -> parts.add("write " + key + " := " + value));
        if (isGivenUp) {
            parts.add("give up");
        }
        return String.join(", ", parts);
    }
}
