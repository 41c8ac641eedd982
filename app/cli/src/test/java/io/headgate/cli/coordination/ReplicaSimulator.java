package io.headgate.cli.coordination;

import io.headgate.cli.coordination.TableDesign.Table;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;

/**
 * An oracle that shares no code with the search. It gives each process a log, and tries every sequence of deliveries
 * and operations, without symmetry, pruning or caches.
 */
record ReplicaSimulator(TableDesign design, int start) {
    /** An operation that has run. {@code number} is its position in real time. */
    private record Sent(int number, int process, Table table, int seen, List<Integer> known) {}

    /**
     * The state of the simulation.
     *
     * @param logs for each process, the numbers of the operations in the order of their arrival
     * @param timestamps the numbers of all operations in the order of their timestamps
     */
    private record World(List<Sent> sent, List<List<Integer>> logs, List<Integer> timestamps) {}

    /** Returns the values that runs without concurrency reach. */
    static Set<Integer> serialValues(TableDesign design) {
        var values = new LinkedHashSet<>(List.of(0));
        for (int round = 0; round < TableDesign.VALUES; round++) {
            for (int value : List.copyOf(values)) {
                design.operations().stream()
                        .filter(table -> table.accepts(value, 0))
                        .forEach(table -> values.add(table.apply(value, value)));
            }
        }
        return values;
    }

    boolean failsWithin(int operations) {
        return fails(new World(List.of(), Collections.nCopies(design.processes(), List.of()), List.of()), operations);
    }

    private boolean fails(World world, int left) {
        return isBad(world)
                || (left > 0 && IntStream.range(0, design.processes()).anyMatch(at -> failsAt(world, at, left)));
    }

    /** The process either receives one more operation, or runs one. */
    private boolean failsAt(World world, int process, int left) {
        List<Integer> log = world.logs().get(process);
        for (Sent other : world.sent()) {
            if (!log.contains(other.number())
                    && log.containsAll(other.known())
                    && failsAt(
                            new World(world.sent(), logged(world, process, other.number()), world.timestamps()),
                            process,
                            left)) {
                return true;
            }
        }
        int value = value(world, log);
        int number = world.sent().size();
        int earliest = log.stream()
                .mapToInt(known -> world.timestamps().indexOf(known) + 1)
                .max()
                .orElse(0);
        for (Table table : design.operations()) {
            if (!table.accepts(value, process) || violatesOrdering(world, table, log)) {
                continue;
            }
            for (int place = design.merge().equals("timestamp") ? earliest : number; place <= number; place++) {
                var next = new World(
                        inserted(world.sent(), number, new Sent(number, process, table, value, log)),
                        logged(world, process, number),
                        inserted(world.timestamps(), place, number));
                if (fails(next, left - 1)) {
                    return true;
                }
            }
        }
        return false;
    }

    private boolean violatesOrdering(World world, Table table, List<Integer> log) {
        return world.sent().stream()
                .anyMatch(other -> !log.contains(other.number()) && (isOrdered(table) || isOrdered(other.table())));
    }

    @SuppressWarnings("ReferenceEquality") // Two operations may have equal tables.
    private boolean isOrdered(Table table) {
        return design.ordered() && table == design.operations().getFirst();
    }

    private int value(World world, List<Integer> log) {
        int value = start;
        for (int number : design.merge().equals("timestamp") ? world.timestamps() : log) {
            Sent sent = world.sent().get(number);
            value = log.contains(number) ? sent.table().apply(sent.seen(), value) : value;
        }
        return value;
    }

    private boolean isBad(World world) {
        var values = new LinkedHashSet<Integer>();
        boolean isExplained = design.promise().equals("causal");
        for (List<Integer> order : permutations(world.sent().size())) {
            if (world.sent().stream()
                    .allMatch(sent ->
                            order.subList(0, order.indexOf(sent.number())).containsAll(sent.known()))) {
                values.add(value(world, order));
            }
            isExplained |= explains(world, order);
        }
        return values.contains(design.forbidden())
                || !isExplained
                || (design.merge().equals("commutative") && values.size() > 1);
    }

    private boolean explains(World world, List<Integer> order) {
        int value = start;
        for (int i = 0; i < order.size(); i++) {
            Sent sent = world.sent().get(order.get(i));
            boolean overtakes = order.subList(i, order.size()).stream()
                    .map(world.sent()::get)
                    .anyMatch(later -> later.number() < sent.number()
                            && (design.promise().equals("linearizable") || later.process() == sent.process()));
            Table table = sent.table();
            if (overtakes
                    || !table.accepts(value, sent.process())
                    || !table.result().get(value).equals(table.result().get(sent.seen()))) {
                return false;
            }
            value = table.apply(value, value);
        }
        return true;
    }

    private static List<List<Integer>> permutations(int size) {
        return size == 0
                ? List.of(List.of())
                : permutations(size - 1).stream()
                        .flatMap(shorter ->
                                IntStream.range(0, size).mapToObj(place -> inserted(shorter, place, size - 1)))
                        .toList();
    }

    private static List<List<Integer>> logged(World world, int process, int number) {
        var logs = new ArrayList<>(world.logs());
        logs.set(process, inserted(logs.get(process), logs.get(process).size(), number));
        return logs;
    }

    private static <T> List<T> inserted(List<T> list, int place, T item) {
        var longer = new ArrayList<>(list);
        longer.add(place, item);
        return longer;
    }
}
