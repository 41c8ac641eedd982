package io.headgate.autoscale.trace;

import io.headgate.autoscale.trace.TraceTimeParser.Form;
import java.io.IOException;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collections;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/**
 * The rows above the data of a CSV trace.
 *
 * <p>The data starts with the first run of rows that have a time and of which one has a number too. The row above it
 * has the headings, if it has as many cells. If that row looks like units, the headings are one row further up. All
 * other rows are titles.
 *
 * @param firstLine the line of the first row of data
 * @param headings one per column; all empty if the file has none
 * @param units one per column; all empty if the file has no row of units
 */
record CsvPreamble(long firstLine, List<String> headings, List<String> units) {
    private static final int MOST_TITLES = 50;

    /** After this many rows with a time, the data has started even if all values were unknown. */
    private static final int LONGEST_RUN = 50;

    private static final Pattern UNIT = Pattern.compile("(?i)|-|[(\\[].*[)\\]]|utc|percent|count|seconds|.*hh:mm.*");

    /** A row that starts like this is a sample with an invalid time, not a row of headings. */
    private static final Pattern LIKE_A_TIME = Pattern.compile("[0-9]+([-/.])[0-9]+\\1[0-9]+[ T].*");

    /** @param rows before the first row; afterwards somewhere in the data */
    static CsvPreamble read(CsvReader rows, TraceHints hints) throws IOException {
        var time = new TraceTimeParser(null);
        var above = new ArrayList<List<String>>();
        var timeHeadings = new BitSet();
        TracePlace noTime = rows.place(0);
        long firstLine = 0;
        int columns = 0;
        int run = 0;
        while (above.size() <= MOST_TITLES && run < LONGEST_RUN && rows.next()) {
            int timeCell = timeCell(rows, time, timeHeadings, hints);
            if (timeCell < 0) {
                checkNotASample(rows, timeHeadings);
                // The first row may have headings, but the second should be data.
                noTime = above.size() <= 1 ? rows.place(0) : noTime;
                List<String> cells = rows.allCells();
                IntStream.range(0, cells.size())
                        .filter(i -> isTimeHeading(cells.get(i), hints))
                        .forEach(timeHeadings::set);
                above.add(cells);
                run = 0;
                continue;
            }
            if (run++ == 0) {
                firstLine = rows.line();
                columns = rows.cells();
            }
            if (hasNumber(rows, timeCell)) {
                break;
            }
        }
        if (run == 0) {
            throw noTime.error(
                    above.size() <= 1 && (above.isEmpty() || !timeHeadings.isEmpty())
                            ? "the file has no rows of data"
                            : "no time column found (expected: times such as " + TraceTimeParser.EXPECTED
                                    + "). Choose one with --time-column.");
        }
        return of(firstLine, columns, above);
    }

    /** A small number looks like any load, so it is a time only under a heading that says so. */
    private static int timeCell(CsvReader row, TraceTimeParser time, BitSet timeHeadings, TraceHints hints) {
        for (int i = 0; i < row.cells(); i++) {
            if (time.parse(row, i) != TraceTimeParser.NONE
                    && (time.form() != Form.SMALL_NUMBER
                            || timeHeadings.get(i)
                            || hints.timeColumns().contains(Integer.toString(i + 1)))) {
                return i;
            }
        }
        return -1;
    }

    private static boolean isTimeHeading(String cell, TraceHints hints) {
        return ColumnHeading.TIME.matches(cell)
                || ColumnHeading.DAY.matches(cell)
                || hints.timeColumns().stream().anyMatch(cell::equalsIgnoreCase);
    }

    private static boolean hasNumber(CsvReader row, int except) {
        return IntStream.range(0, row.cells()).anyMatch(i -> i != except && TraceQuantity.of(row.cell(i)) != null);
    }

    private static void checkNotASample(CsvReader row, BitSet timeHeadings) throws TraceException {
        for (int i = 0; i < row.cells(); i++) {
            if (timeHeadings.get(i) && SpreadsheetNumber.isRounded(row.cell(i))) {
                throw row.error(i, row.excerpt(i) + SpreadsheetNumber.ROUNDED);
            }
            if (LIKE_A_TIME.matcher(row.cell(i)).matches() && hasNumber(row, i)) {
                throw row.error(
                        i, row.excerpt(i) + " is not a valid time (expected: " + TraceTimeParser.EXPECTED + ")");
            }
        }
    }

    private static CsvPreamble of(long firstLine, int columns, List<List<String>> above) {
        List<String> none = Collections.nCopies(columns, "");
        List<String> last = above.isEmpty() ? List.of() : fitted(above.getLast(), columns);
        List<String> upper = above.size() < 2 ? List.of() : fitted(above.get(above.size() - 2), columns);
        if (!upper.isEmpty() && !last.isEmpty() && areUnits(last, upper)) {
            return new CsvPreamble(firstLine, upper, last);
        }
        return new CsvPreamble(firstLine, last.isEmpty() ? none : last, none);
    }

    /** The row with one cell per column, allowing for a separator at the end of a line; empty if it does not fit. */
    private static List<String> fitted(List<String> row, int columns) {
        var cells = new ArrayList<>(row);
        while (cells.size() > columns && cells.getLast().isEmpty()) {
            cells.removeLast();
        }
        return cells.size() == columns ? cells : List.of();
    }

    private static boolean areUnits(List<String> row, List<String> upper) {
        if (upper.stream().filter(cell -> !cell.isEmpty()).count() < 2) {
            return false;
        }
        if (row.stream()
                .allMatch(cell ->
                        UNIT.matcher(cell).matches() || TraceUnit.of(cell).isKnown())) {
            return true;
        }
        return upper.stream().anyMatch(ColumnHeading.TIME::matches)
                && row.stream().noneMatch(ColumnHeading.TIME::matches);
    }

    boolean hasHeadings() {
        return headings.stream().anyMatch(heading -> !heading.isEmpty());
    }

    /** Whether a row is no sample: a comment, a code fence, or the headings again, as between InfluxDB's tables. */
    boolean isDecoration(CsvReader row) {
        String first = row.cell(0);
        return first.startsWith("#")
                || first.startsWith("```")
                || row.allCells().equals(headings);
    }
}
