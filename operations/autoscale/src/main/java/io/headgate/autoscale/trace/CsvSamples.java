package io.headgate.autoscale.trace;

import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Reads a CSV load trace row by row and passes each value to the {@link TraceResampler} of its service. It retains no
 * rows. Confined to its owner.
 */
final class CsvSamples {
    private final String file;
    private final TraceFormat format;
    private final Function<String, TraceResampler> timelines;

    private final Map<String, Service> byName = new HashMap<>();

    /** Of the row before. */
    private @Nullable Service last;

    private final TraceTimeParser time = new TraceTimeParser();

    private CsvSamples(String file, TraceFormat format, Function<String, TraceResampler> timelines) {
        this.file = file;
        this.format = format;
        this.timelines = timelines;
    }

    /** What rows with the same names are of. */
    private static final class Service {
        private final List<String> names;

        /** One for each value column. */
        private final TraceResampler[] timelines;

        /** Whose row came after one of this service last time, and mostly does again. */
        private @Nullable Service next;

        Service(List<String> names, TraceResampler[] timelines) {
            this.names = names;
            this.timelines = timelines;
        }
    }

    /** @param timelines makes the one of a service that was not seen yet */
    static void read(Path path, TraceFormat format, Function<String, TraceResampler> timelines) throws IOException {
        String name = String.valueOf(path.getFileName()).replaceFirst("\\.[A-Za-z]{1,4}$", "");
        var reader = new CsvSamples(name, format, timelines);
        try (CsvReader rows = CsvReader.open(path)) {
            while (rows.next()) {
                if (rows.line() >= format.firstLine()) {
                    reader.read(rows);
                }
            }
        }
    }

    private void read(CsvReader rows) throws TraceException {
        int cells = rows.cells();
        while (cells > format.columns() && rows.start(cells - 1) == rows.end(cells - 1)) {
            cells--;
        }
        if (cells != format.columns()) {
            throw rows.refusal(
                    Math.min(cells - 1, format.columns()),
                    cells + " cells (expected: " + format.columns() + ", as in the rows above)");
        }
        int timeColumn = format.timeColumn();
        long millis = time.parse(rows.text(), rows.start(timeColumn), rows.end(timeColumn));
        if (millis == TraceTimeParser.NONE) {
            throw rows.refusal(
                    timeColumn,
                    rows.cell(timeColumn) + " is not a valid time (expected: " + TraceTimeParser.EXPECTED + ")");
        }
        TraceResampler[] its = service(rows).timelines;
        for (int i = 0; i < its.length; i++) {
            int column = format.valueColumns().get(i);
            double value = TraceNumberParser.parse(rows.text(), rows.start(column), rows.end(column), format.decimal());
            if (value < 0) {
                throw rows.refusal(
                        column,
                        rows.cell(column) + " (expected: a number, 0 or more, with '" + format.decimal()
                                + "' as the decimal separator; empty or NaN if unknown)");
            }
            if (!its[i].add(millis, value)) {
                throw rows.refusal(
                        timeColumn,
                        rows.cell(timeColumn)
                                + " (expected: a time within a year after the previous row, in UTC or with"
                                + " a time zone)");
            }
        }
    }

    /** Rows come in the same order again and again, so that names have to be compared and not to be looked up. */
    private Service service(CsvReader rows) {
        Service before = last;
        if (before != null && isOf(before, rows)) {
            return before;
        }
        Service next = before == null ? null : before.next;
        if (next == null || !isOf(next, rows)) {
            List<String> names = format.nameColumns().stream().map(rows::cell).toList();
            next = byName.computeIfAbsent(String.join("/", names), name -> new Service(names, timelines(name)));
            if (before != null) {
                before.next = next;
            }
        }
        last = next;
        return next;
    }

    private boolean isOf(Service service, CsvReader rows) {
        for (int i = 0; i < service.names.size(); i++) {
            if (!rows.isCell(format.nameColumns().get(i), service.names.get(i))) {
                return false;
            }
        }
        return true;
    }

    private TraceResampler[] timelines(String names) {
        var its = new TraceResampler[format.valueColumns().size()];
        boolean isNamed = !format.nameColumns().isEmpty();
        for (int i = 0; i < its.length; i++) {
            String whole = isNamed ? names : file;
            its[i] = timelines.apply(its.length == 1 ? whole : whole + (isNamed ? "/" : ":") + head(i));
        }
        return its;
    }

    private String head(int value) {
        int column = format.valueColumns().get(value);
        List<String> heads = format.heads();
        return heads.isEmpty() ? "column " + (column + 1) : heads.get(column);
    }
}
