package io.headgate.autoscale.trace;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The columns of a CSV trace that hold the time of a sample.
 *
 * <p>Unless the user has chosen, the candidates are ranked as {@link Rank} lists them, and among equals a column that
 * changes beats one that does not. If the winner has only dates, the first column with times of day completes it.
 *
 * @param time the column with the time or with the date
 * @param timeOfDay null if {@code time} is complete
 */
record TimeColumns(ColumnProfile time, @Nullable ColumnProfile timeOfDay) {
    private static final long SHORTEST_STEP_MILLIS = 10_000;

    /** The evidence that a column is the time, from the weakest to the strongest. */
    private enum Rank {
        NONE,
        /** Numbers in the range of Unix time, which may as well be bytes. */
        NUMBER,
        NUMBER_WITH_LIKELY_HEADING,
        /** Dates without a time of day anywhere in the row. */
        DAY,
        DATE,
        START_HEADING,
        TIME_HEADING
    }

    /** @param chosen by the user; may be empty */
    static TimeColumns of(List<ColumnProfile> columns, List<ColumnProfile> chosen) throws TraceException {
        if (chosen.size() == 2) {
            List<ColumnProfile> dateFirst = chosen.getFirst().hasTimesOfDay() ? chosen.reversed() : chosen;
            return new TimeColumns(dateFirst.getFirst(), dateFirst.getLast());
        }
        ColumnProfile timeOfDay = columns.stream()
                .filter(ColumnProfile::hasTimesOfDay)
                .findFirst()
                .orElse(null);
        ColumnProfile time = chosen.isEmpty() ? best(columns, timeOfDay != null) : chosen.getFirst();
        if (!time.hasCompactDays() && (!time.hasDates() || time.hasDatesWithTime())) {
            return new TimeColumns(time, null);
        }
        for (ColumnProfile column : columns) {
            // As in 20260115,1430.
            boolean isCompactTime = time.hasCompactDays() && !column.equals(time) && column.is(ColumnHeading.TIME);
            if (timeOfDay == null && chosen.isEmpty() && (isCompactTime || column.is(ColumnHeading.HOUR))) {
                throw column.error(column.label() + " seems to be part of the time. Write it as a time of day, such as"
                        + " 14:00, or use the date alone with --time-column.");
            }
        }
        return new TimeColumns(time, timeOfDay);
    }

    private static ColumnProfile best(List<ColumnProfile> columns, boolean hasTimeOfDay) throws TraceException {
        Rank highest = columns.stream()
                .map(column -> rank(column, hasTimeOfDay))
                .max(Rank::compareTo)
                .orElseThrow();
        if (highest == Rank.NONE) {
            throw columns.getFirst()
                    .error("no column has mostly times (expected: times such as " + TraceTimeParser.EXPECTED
                            + "). Choose one with --time-column.");
        }
        List<ColumnProfile> equals = columns.stream()
                .filter(column -> rank(column, hasTimeOfDay) == highest)
                .toList();
        List<ColumnProfile> changing =
                equals.stream().filter(column -> column.changes() > 0).toList();
        // A constant number may be the time of many services, so among numbers a change proves nothing.
        List<ColumnProfile> best = changing.isEmpty() || highest == Rank.NUMBER ? equals : changing;
        if (best.size() > 1 && highest != Rank.TIME_HEADING && highest != Rank.NUMBER_WITH_LIKELY_HEADING) {
            throw best.get(1)
                    .error(best.get(0).label() + " and " + best.get(1).label()
                            + " could both be the time. Choose one with --time-column.");
        }
        return best.getFirst();
    }

    private static Rank rank(ColumnProfile column, boolean hasTimeOfDay) {
        if (column.hasDates() && !column.hasDatesWithTime() && !hasTimeOfDay) {
            return column.is(ColumnHeading.END) ? Rank.NUMBER_WITH_LIKELY_HEADING : Rank.DAY;
        }
        if (column.hasCompactDays()
                && (column.is(ColumnHeading.TIME) || column.is(ColumnHeading.DAY))
                && !hasTimeOfDay) {
            return Rank.DAY;
        }
        boolean hasTimes = column.hasDates() || column.hasEpochs();
        if (column.is(ColumnHeading.TIME) && (hasTimes || column.hasSmallTimes())) {
            return Rank.TIME_HEADING;
        }
        if (!hasTimes) {
            return Rank.NONE;
        }
        if (column.is(ColumnHeading.START)) {
            return Rank.START_HEADING;
        }
        if (column.hasDates()) {
            return Rank.DATE;
        }
        return column.is(ColumnHeading.MENTIONS_TIME) ? Rank.NUMBER_WITH_LIKELY_HEADING : Rank.NUMBER;
    }

    boolean contains(ColumnProfile column) {
        return column.equals(time) || column.equals(timeOfDay);
    }

    /** The number of different times in the profiled rows. */
    int instants() {
        return timeOfDay == null ? time.distinctCells() : Math.max(time.changes(), timeOfDay.changes()) + 1;
    }

    /** Whether rows share their time, as they do if each service has its own. */
    boolean repeat() {
        return 3 * instants() <= 2 * time.rows();
    }

    /** Whether the rows are so far apart that they cannot be one round of samples from as many services. */
    boolean advanceWithEachRow() {
        long spanMillis = Math.max(time.spanMillis(), timeOfDay == null ? 0 : timeOfDay.spanMillis());
        return instants() > 2 && spanMillis >= SHORTEST_STEP_MILLIS * time.rows();
    }

    String label() {
        return time.label() + (timeOfDay == null ? "" : " and " + timeOfDay.label());
    }
}
