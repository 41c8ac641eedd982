package io.headgate.cli.coordination;

import static io.headgate.property.Generators.integers;
import static io.headgate.property.Generators.sampledFrom;

import io.headgate.property.TestCase;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

/**
 * A generated design with one variable in 0..3, whose operations are lookup tables. Java can run it without CEL.
 *
 * @param forbidden the value that breaks the invariant, or {@link #VALUES} for none
 * @param ordered whether the first operation is ordered with all others
 */
record TableDesign(
        List<Table> operations, int forbidden, String merge, String promise, boolean ordered, int processes) {
    static final int VALUES = 4;

    /**
     * One operation.
     *
     * @param guard by the origin's value
     * @param onlyAtFirst whether the guard also requires the first process
     * @param effect by the origin's value, then by the replica's
     * @param result by the origin's value
     */
    record Table(List<Boolean> guard, boolean onlyAtFirst, List<List<Integer>> effect, List<Integer> result) {
        boolean accepts(int value, int process) {
            return guard.get(value) && (!onlyAtFirst || process == 0);
        }

        int apply(int seen, int value) {
            return effect.get(seen).get(value);
        }

        boolean isRead() {
            return effect.stream().allMatch(List.of(0, 1, 2, 3)::equals);
        }
    }

    static TableDesign draw(TestCase tc) {
        int forbidden = tc.draw(sampledFrom(List.of(VALUES, VALUES, 3, 2)), "forbidden");
        boolean hasResults = tc.draw(integers(0, 2), "results") > 0;
        var operations = new ArrayList<Table>();
        for (int count = tc.draw(integers(1, 3), "operations"); count > 0; count--) {
            operations.add(table(tc, forbidden, hasResults));
        }
        return new TableDesign(
                operations,
                forbidden,
                tc.draw(sampledFrom(List.of("commutative", "timestamp", "arrival")), "merge"),
                tc.draw(sampledFrom(List.of("linearizable", "sequential", "causal")), "promise"),
                tc.draw(integers(0, 3), "ordered") == 3,
                tc.draw(integers(2, 3), "processes"));
    }

    /** Prefers reads, commuting effects and guards that keep the invariant, because arbitrary tables fail at once. */
    private static Table table(TestCase tc, int forbidden, boolean hasResults) {
        int kind = tc.draw(integers(0, 5), "kind");
        int amount = tc.draw(integers(0, VALUES - 1), "amount");
        List<Integer> arbitrary = row(tc, VALUES);
        List<List<Integer>> effect = IntStream.range(0, VALUES)
                .mapToObj(seen -> IntStream.range(0, VALUES)
                        .mapToObj(value -> switch (kind) {
                            case 0 -> value;
                            case 1 -> Math.min(value + 1, VALUES - 1);
                            case 2 -> Math.max(value, amount);
                            case 3 -> arbitrary.get(value);
                            case 4 -> arbitrary.get(seen);
                            default -> (value + arbitrary.get(seen)) % VALUES;
                        })
                        .toList())
                .toList();
        boolean isCareless = tc.draw(integers(0, 9), "careless") == 9;
        List<Integer> closed = row(tc, 5);
        List<Boolean> guard = IntStream.range(0, VALUES)
                .mapToObj(value -> closed.get(value) < 4
                        && (isCareless || effect.get(value).get(value) != forbidden))
                .toList();
        return new Table(guard, tc.draw(integers(0, 3), "only at first") == 3, effect, row(tc, hasResults ? 2 : 1));
    }

    private static List<Integer> row(TestCase tc, int bound) {
        return IntStream.range(0, VALUES)
                .mapToObj(_ -> tc.draw(integers(0, bound - 1), "entry"))
                .toList();
    }

    String yaml(int length) {
        var yaml = new StringBuilder("""
                claims:
                  drawn: { piece: drawn, promise: %s, operations: %d, processes: %d, ordered: [%s], states: 10 }
                objects:
                  drawn:
                    merge: %s
                    state: { x: 0 }
                    invariants: { allowed: x != %d }
                    operations:
                """.formatted(promise, length, processes, ordered ? "op0" : "", merge, forbidden));
        for (int i = 0; i < operations.size(); i++) {
            Table table = operations.get(i);
            yaml.append("      op%d: { guard: \"%s[x]%s\", let: { seen: x }, result: \"%s[x]\"%s }\n"
                    .formatted(
                            i,
                            table.guard(),
                            table.onlyAtFirst() ? " && process == 'p'" : "",
                            table.result(),
                            table.isRead() ? "" : ", effect: { x: \"" + table.effect() + "[seen][x]\" }"));
        }
        return yaml.toString();
    }
}
