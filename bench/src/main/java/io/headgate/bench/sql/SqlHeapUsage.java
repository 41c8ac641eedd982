package io.headgate.bench.sql;

import io.headgate.bench.harness.MinMedianMax;
import io.headgate.bench.harness.ResultTable;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.ToDoubleFunction;

/** Records the heap that Headgate has taken from the system while scanning many rows. Confined to one thread. */
final class SqlHeapUsage {
    private static final double MEBIBYTE = 1024 * 1024;

    private final List<Figure> figures = new ArrayList<>();

    /**
     * At the end of a round.
     *
     * @param taken MiB that the heap has of the machine
     * @param live MiB of it that the last collection of old objects has left: the rows, with all else in the store
     */
    private record Figure(String row, String subject, double taken, double live) {}

    /** Asks a database that has a heap. */
    void ask(SqlWorkload row, String subject, RunningDatabase server) throws IOException, InterruptedException {
        var admin = server.admin();
        if (row instanceof SqlScenario scenario && scenario.isOfHeap() && admin != null) {
            figures.add(new Figure(
                    row.title(),
                    subject,
                    admin.metric("jvm_memory_committed_bytes{area=\"heap\"}") / MEBIBYTE,
                    admin.metric("headgate_store_heap_live_bytes") / MEBIBYTE));
        }
    }

    boolean isEmpty() {
        return figures.isEmpty();
    }

    /** A line for each row and database that was asked. */
    ResultTable table() {
        var lines = figures.stream()
                .map(each -> List.of(each.row(), each.subject()))
                .distinct()
                .map(labels -> line(labels.getFirst(), labels.getLast()))
                .toList();
        return new ResultTable(/* labels= */ 2, List.of("heap, after", "subject", "MiB", "of it live"), lines);
    }

    private List<String> line(String row, String subject) {
        var own = figures.stream()
                .filter(each -> each.row().equals(row) && each.subject().equals(subject))
                .toList();
        return List.of(row, subject, spread(own, Figure::taken), spread(own, Figure::live));
    }

    private static String spread(List<Figure> figures, ToDoubleFunction<Figure> figure) {
        return MinMedianMax.of(figures.stream().mapToDouble(figure).toArray()).text(/* decimals= */ 0);
    }
}
