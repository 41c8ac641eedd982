package io.headgate.autoscale.trace;

import io.headgate.autoscale.recommend.Minutes;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The column layout of a CSV load trace, detected from its first rows: a timestamp, numeric columns, and optionally
 * service names. Ambiguous input is rejected.
 *
 * @param firstLine of the data; what is above it are titles and heads
 * @param columns how many there are
 * @param timeColumn from 0
 * @param nameColumns those with text: together they name a service
 * @param valueColumns those with numbers
 * @param heads of the columns; empty where there are none
 * @param decimal the mark before a fraction
 * @param everyMinutes from one sample to the next, most of the time; at least 1
 */
record TraceFormat(
        long firstLine,
        int columns,
        int timeColumn,
        List<Integer> nameColumns,
        List<Integer> valueColumns,
        List<String> heads,
        char decimal,
        int everyMinutes) {
    /** Enough to see how far samples are apart and whether a mark is one of thousands. */
    private static final int ROWS = 1_000;

    /** Where rows are in the order of time, a service comes again only after all others. */
    private static final int MOST_ROWS = 2 * TraceReader.MOST_SERVICES;

    /** As {@code headgate scale record} writes them. A service may be called 7, or none. */
    private static final List<String> RECORDED = List.of("time", "service", "value");

    private static final int RECORDED_NAME = 1;

    /** Titles that exports write above the data. */
    private static final int MOST_TITLES = 50;

    private static final Pattern TIME_HEAD = Pattern.compile("(?i)t|ts|epoch|.*(time|date).*");

    private static final Pattern TIME_OF_DAY = Pattern.compile("[0-9]{1,2}:[0-9]{2}(:[0-9]{2})?");

    /** @param decimal the mark before a fraction; null to find out */
    static TraceFormat of(Path path, @Nullable Character decimal) throws IOException {
        try (CsvReader rows = CsvReader.open(path)) {
            var time = new TraceTimeParser();
            List<String> heads = List.of();
            TraceException refusal = null;
            for (int titles = 0; titles <= MOST_TITLES && rows.next(); titles++) {
                int timeColumn = timeColumn(rows, time, heads);
                if (timeColumn >= 0) {
                    return new Finder(rows, time, timeColumn, heads, decimal).find();
                }
                // The first row may be heads, the second one should be data.
                refusal = titles <= 1 ? noTime(rows) : refusal;
                heads = cells(rows);
            }
            throw refusal == null ? noTime(rows) : refusal;
        }
    }

    private static TraceException noTime(CsvReader rows) {
        return rows.refusal(0, "no time column found (expected: times such as " + TraceTimeParser.EXPECTED + ")");
    }

    /**
     * The column that has dates. Numbers may be times as well as bytes: of several such columns it is the one that is
     * called a time.
     */
    private static int timeColumn(CsvReader rows, TraceTimeParser time, List<String> heads) throws TraceException {
        int found = -1;
        int another = -1;
        for (int i = 0; i < rows.cells(); i++) {
            if (time.parse(rows.text(), rows.start(i), rows.end(i)) == TraceTimeParser.NONE) {
                continue;
            }
            boolean isNamed =
                    i < heads.size() && TIME_HEAD.matcher(heads.get(i)).matches();
            if (isNamed || !TraceNumberParser.isNumber(rows.cell(i))) {
                return i;
            }
            another = found < 0 ? another : i;
            found = found < 0 ? i : found;
        }
        if (another >= 0) {
            throw rows.refusal(
                    another,
                    rows.cell(another) + " and " + rows.cell(found)
                            + " could both be times. Give the time column the heading 'time'.");
        }
        return found;
    }

    private static List<String> cells(CsvReader rows) {
        var cells = new ArrayList<String>();
        for (int i = 0; i < rows.cells(); i++) {
            cells.add(rows.cell(i));
        }
        return cells;
    }

    /** Looks at the first rows of data. */
    private static final class Finder {
        private final CsvReader rows;
        private final TraceTimeParser time;
        private final int timeColumn;
        private final List<String> heads;
        private final int columns;

        /** Columns in which there is a number, and such in which there is something else. */
        private final BitSet numbers = new BitSet();

        private final BitSet texts = new BitSet();

        /** The mark that a number surely has; 0 as long as none has any. */
        private char decimal;

        /** A number that means two things as long as that is not known, and where it is. */
        private @Nullable TraceException ambiguity;

        private final Map<String, Long> lastTimes = new HashMap<>();
        private final Map<Long, Integer> distances = new TreeMap<>();

        Finder(CsvReader rows, TraceTimeParser time, int timeColumn, List<String> heads, @Nullable Character decimal) {
            this.rows = rows;
            this.time = time;
            this.timeColumn = timeColumn;
            columns = rows.cells();
            this.heads = heads.size() == columns ? heads : List.of();
            this.decimal = decimal == null ? 0 : decimal;
        }

        TraceFormat find() throws IOException {
            long firstLine = rows.line();
            TraceException noNumber = rows.refusal(0, "no numeric column found. Add a column with the usage.");
            int seen = 0;
            do {
                look();
                seen++;
            } while (seen < (distances.isEmpty() ? MOST_ROWS : ROWS) && rows.next());
            if (decimal == 0 && ambiguity != null) {
                throw ambiguity;
            }
            var names = new ArrayList<Integer>();
            var values = new ArrayList<Integer>();
            for (int i = 0; i < columns; i++) {
                // Where numbers are, text is a mistake, which is refused at its place.
                boolean isNamed = !heads.isEmpty() && !heads.get(i).isEmpty();
                if (numbers.get(i) || (isNamed && !texts.get(i) && i != timeColumn)) {
                    values.add(i);
                } else if (texts.get(i)) {
                    names.add(i);
                }
            }
            if (values.isEmpty()) {
                throw noNumber;
            }
            return new TraceFormat(
                    firstLine,
                    columns,
                    timeColumn,
                    List.copyOf(names),
                    List.copyOf(values),
                    heads,
                    decimal == 0 ? '.' : decimal,
                    everyMinutes());
        }

        private void look() throws TraceException {
            var name = new StringBuilder();
            for (int i = 0; i < Math.min(columns, rows.cells()); i++) {
                String cell = rows.cell(i);
                if (i == RECORDED_NAME && heads.equals(RECORDED)) {
                    texts.set(i);
                    name.append(cell).append('/');
                    continue;
                }
                if (i == timeColumn || TraceNumberParser.isUnknown(cell)) {
                    continue;
                }
                if (TIME_OF_DAY.matcher(cell).matches()) {
                    throw rows.refusal(i, cell + " has no date. Put the date and the time of day in one cell.");
                }
                if (TraceNumberParser.isNumber(cell)) {
                    numbers.set(i);
                    if (decimal == 0) {
                        lookForMark(i);
                    }
                } else {
                    texts.set(i);
                    name.append(cell).append('/');
                }
            }
            long millis = timeColumn < rows.cells()
                    ? time.parse(rows.text(), rows.start(timeColumn), rows.end(timeColumn))
                    : TraceTimeParser.NONE;
            Long before = millis == TraceTimeParser.NONE ? null : lastTimes.put(name.toString(), millis);
            if (before != null && millis > before) {
                distances.merge(millis - before, 1, Integer::sum);
            }
        }

        private void lookForMark(int cell) {
            String text = rows.cell(cell);
            char mark = text.indexOf(',') >= 0 ? ',' : '.';
            if (text.indexOf(mark) < 0) {
                return;
            }
            // Who separates cells with commas has points in numbers, unless they are in quotes.
            boolean isSure = mark == '.' && rows.separator() == ',';
            if (isSure || !TraceNumberParser.isAmbiguous(text)) {
                decimal = mark;
            } else if (ambiguity == null) {
                ambiguity = rows.refusal(
                        cell,
                        text + " may be " + text.replace(mark, '.') + " or "
                                + text.replace(String.valueOf(mark), "")
                                + ". Set the decimal separator with --decimal.");
            }
        }

        /** The distance that most have, in minutes. */
        private int everyMinutes() {
            long most = distances.entrySet().stream()
                    .max(Map.Entry.comparingByValue())
                    .map(Map.Entry::getKey)
                    .orElse(Minutes.MILLIS);
            return Math.clamp(Math.round((double) most / Minutes.MILLIS), 1, 24 * 60);
        }
    }
}
