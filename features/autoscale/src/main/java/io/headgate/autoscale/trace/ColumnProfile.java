package io.headgate.autoscale.trace;

import io.headgate.autoscale.trace.TraceTimeParser.Form;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Set;
import java.util.regex.Pattern;

/** Counts the kinds of cell that a column has in the first rows of a CSV trace. Confined to its owner. */
final class ColumnProfile {
    private static final int MOST_ROWS = 1_000;

    /** Files with many columns are judged by fewer rows. */
    private static final int MOST_CELLS = 50_000;

    /** Fewer rows than this may count up, or all differ, by chance. */
    private static final int ENOUGH_ROWS = 10;

    private static final long DAY_MILLIS = 86_400_000;

    private static final Pattern WHOLE = Pattern.compile("[0-9]{1,18}");

    /** Looks like a number with thousands points. */
    private static final Pattern IP_ADDRESS = Pattern.compile("[12][0-9]{2}(\\.[012][0-9]{2}){3}");

    /** One number with something unknown around it, such as {@code $12} or {@code 1.5x}. */
    private static final Pattern DECORATED = Pattern.compile("[^\\p{L}0-9]{0,3}[0-9][0-9.,]{0,20}[^0-9]{0,12}");

    private final int index;
    private final String heading;
    private final TracePlace place;
    private final String firstCell;

    private final Set<String> distinct = new HashSet<>();
    private String previous = "";
    private int rows;
    private int changes;
    private int increments;
    private final LongSummaryStatistics times = new LongSummaryStatistics();

    /** Each cell counts in one of these four, or is unknown. */
    private int plainNumbers;

    private int numbersWithUnit;
    private int timesOfDay;
    private int texts;

    /** Among the numbers. */
    private int wholeNumbers;

    private int epochs;
    private int smallTimes;
    private int compactDays;

    /** Among the texts. */
    private int dates;

    private int datesWithTime;
    private int decorated;

    private ColumnProfile(int index, String heading, CsvReader row) {
        this.index = index;
        this.heading = heading;
        place = row.place(index);
        firstCell = row.excerpt(index);
    }

    /** @param rows before the first row of data */
    static List<ColumnProfile> of(CsvReader rows, CsvPreamble preamble) throws IOException {
        var columns = new ArrayList<ColumnProfile>();
        var time = new TraceTimeParser(null);
        int width = preamble.headings().size();
        int limit = Math.clamp(MOST_CELLS / width, ENOUGH_ROWS, MOST_ROWS);
        for (int row = 0; row < limit && rows.next(); row++) {
            if (row > 0 && preamble.isDecoration(rows)) {
                continue;
            }
            for (int i = 0; i < Math.min(width, rows.cells()); i++) {
                if (row == 0) {
                    columns.add(new ColumnProfile(i, preamble.headings().get(i), rows));
                }
                columns.get(i).add(rows, time);
            }
        }
        return columns;
    }

    private void add(CsvReader row, TraceTimeParser time) {
        String cell = row.cell(index);
        distinct.add(cell);
        changes += rows++ > 0 && !cell.equals(previous) ? 1 : 0;
        if (WHOLE.matcher(cell).matches()) {
            wholeNumbers++;
            increments += previous.equals(Long.toString(Long.parseLong(cell) - 1)) ? 1 : 0;
        }
        previous = cell;
        if (TraceQuantity.isUnknown(cell)) {
            return;
        }
        boolean isAddress = IP_ADDRESS.matcher(cell).matches();
        long millis = isAddress ? TraceTimeParser.NONE : time.parse(row, index);
        boolean isTime = millis != TraceTimeParser.NONE;
        millis = isTime ? millis : time.parseTimeOfDay(row, index);
        if (millis != TraceTimeParser.NONE) {
            times.accept(millis);
        }
        TraceQuantity quantity = isAddress ? null : TraceQuantity.of(cell);
        if (quantity != null || (isTime && time.needsFormat())) {
            boolean isPlain = quantity == null || quantity.unit().isPlain();
            plainNumbers += isPlain ? 1 : 0;
            numbersWithUnit += isPlain ? 0 : 1;
            compactDays += isTime && time.isCompactDay() ? 1 : 0;
            epochs += isTime && time.form() == Form.EPOCH ? 1 : 0;
            smallTimes += isTime && time.form() == Form.SMALL_NUMBER ? 1 : 0;
        } else if (isTime) {
            texts++;
            dates++;
            datesWithTime += time.form() == Form.DATE_AND_TIME ? 1 : 0;
        } else if (millis != TraceTimeParser.NONE) {
            timesOfDay++;
        } else {
            texts++;
            decorated += DECORATED.matcher(cell).matches() ? 1 : 0;
        }
    }

    /** From 0. */
    int index() {
        return index;
    }

    String heading() {
        return heading;
    }

    boolean is(ColumnHeading kind) {
        return kind.matches(heading);
    }

    /** The column as messages name it. */
    String label() {
        return heading.isEmpty() ? "column " + (index + 1) : TraceExcerpts.quoted(heading);
    }

    String firstCell() {
        return firstCell;
    }

    /** An error at the column's first cell. */
    TraceException error(String problem) {
        return place.error(problem);
    }

    int rows() {
        return rows;
    }

    int distinctCells() {
        return distinct.size();
    }

    /** The number of cells that differ from the one above. */
    int changes() {
        return changes;
    }

    /** The time from the earliest to the latest cell. */
    long spanMillis() {
        return times.getCount() == 0 ? 0 : times.getMax() - times.getMin();
    }

    /** Whether both columns have times, and their earliest and their latest are less than a day apart. */
    boolean coversPeriodOf(ColumnProfile other) {
        return times.getCount() > 0
                && other.times.getCount() > 0
                && Math.abs(times.getMin() - other.times.getMin()) < DAY_MILLIS
                && Math.abs(times.getMax() - other.times.getMax()) < DAY_MILLIS;
    }

    boolean isEmpty() {
        return numbers() + timesOfDay + texts == 0;
    }

    /** Next to a plain number, text is a mistake, which the reader rejects at its place. */
    boolean hasNumbers() {
        return plainNumbers > 0 || numbersWithUnit > texts;
    }

    boolean hasMostlyText() {
        return texts > plainNumbers;
    }

    boolean hasOnlyWholeNumbers() {
        return wholeNumbers > 0 && wholeNumbers == numbers();
    }

    boolean hasGaps() {
        return numbers() + timesOfDay + texts < rows;
    }

    boolean hasDates() {
        return mostAre(dates);
    }

    boolean hasDatesWithTime() {
        return datesWithTime > 0;
    }

    boolean hasEpochs() {
        return mostAre(epochs);
    }

    boolean hasSmallTimes() {
        return mostAre(smallTimes);
    }

    /** Whether it has numbers such as 20260115, which are dates without a time of day if they are times at all. */
    boolean hasCompactDays() {
        return mostAre(compactDays);
    }

    boolean hasTimesOfDay() {
        return mostAre(timesOfDay);
    }

    boolean hasManyDecoratedNumbers() {
        return mostAre(decorated) && hasManyDifferentCells();
    }

    boolean hasManyDifferentCells() {
        return distinct.size() >= ENOUGH_ROWS;
    }

    boolean countsRows() {
        return rows >= ENOUGH_ROWS && increments == rows - 1;
    }

    boolean differsInEveryRow() {
        return rows >= ENOUGH_ROWS && distinct.size() == rows;
    }

    private int numbers() {
        return plainNumbers + numbersWithUnit;
    }

    /** At least half, so that an invalid cell is reported at its place and does not change the column's role. */
    private boolean mostAre(int count) {
        return count > 0 && 2 * count >= numbers() + timesOfDay + texts;
    }
}
