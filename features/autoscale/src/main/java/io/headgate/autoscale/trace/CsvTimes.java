package io.headgate.autoscale.trace;

import io.headgate.autoscale.trace.TraceHints.DateOrder;
import io.headgate.autoscale.trace.TraceHints.TimeFormat;
import io.headgate.autoscale.trace.TraceTimeParser.Form;
import java.io.IOException;
import java.time.ZoneId;
import org.jspecify.annotations.Nullable;

/**
 * Parses the time of CSV rows from one or two columns. The order of a date's fields, and the format of numbers, are
 * detected when the first cell needs them. Confined to its owner.
 */
final class CsvTimes {
    private final TimeColumns columns;
    private final int column;
    private final @Nullable ZoneId zone;

    private @Nullable DateOrder order;
    private @Nullable TimeFormat format;
    private boolean hasSeenNumber;
    private TraceTimeParser parser;
    private boolean hasLocalTimes;

    CsvTimes(TimeColumns columns, TraceHints hints) {
        this.columns = columns;
        column = columns.time().index();
        zone = hints.zone();
        order = hints.dateOrder();
        format = hints.timeFormat();
        parser = new TraceTimeParser(order, format);
    }

    /** Milliseconds since 1970, with a local time taken as UTC; {@link TraceTimeParser#NONE} if it is invalid. */
    long parse(CsvReader row) throws IOException {
        long millis = parser.parse(row, column);
        if (order == null && millis != TraceTimeParser.NONE && parser.needsOrder()) {
            order = DateOrderDetector.detect(row, column);
            parser = new TraceTimeParser(order, format);
            millis = parser.parse(row, column);
        }
        if (!hasSeenNumber && parser.needsFormat()) {
            hasSeenNumber = true;
            checkPrecision(row);
            format = format == null ? detectFormat(row) : format;
            parser = new TraceTimeParser(order, format);
            millis = parser.parse(row, column);
        }
        if (millis == TraceTimeParser.NONE
                || (parser.form() == Form.SMALL_NUMBER && !columns.time().hasSmallTimes())) {
            return TraceTimeParser.NONE;
        }
        ColumnProfile timeOfDay = columns.timeOfDay();
        if (timeOfDay != null) {
            long sinceMidnight = parser.parseTimeOfDay(row, timeOfDay.index());
            if (sinceMidnight == TraceTimeParser.NONE) {
                throw row.error(
                        timeOfDay.index(),
                        row.excerpt(timeOfDay.index()) + " is not a valid time of day (expected: 14:30 or 2:30 PM)");
            }
            millis += sinceMidnight;
        }
        hasLocalTimes |= !parser.hasZone();
        return millis;
    }

    private TimeFormat detectFormat(CsvReader first) throws IOException {
        var detector = new TimeFormatDetector();
        try (CsvReader rows = first.reopen()) {
            while (detector.wantsMore() && rows.next()) {
                if (column < rows.cells()) {
                    long _ = parser.parse(rows, column);
                    if (parser.needsFormat()) {
                        detector.add(parser.readings());
                    }
                }
            }
        }
        return detector.decide(first.place(column));
    }

    /** Rejects a column of numbers with exponents, unless one of them shows that they are not rounded. */
    private void checkPrecision(CsvReader first) throws IOException {
        if (SpreadsheetNumber.of(first.cell(column)) == null) {
            return;
        }
        try (CsvReader rows = first.reopen()) {
            while (rows.next()) {
                SpreadsheetNumber number = column < rows.cells() ? SpreadsheetNumber.of(rows.cell(column)) : null;
                if (number != null && number.isPrecise()) {
                    return;
                }
            }
        }
        throw first.error(column, first.excerpt(column) + SpreadsheetNumber.ROUNDED);
    }

    /** The error for a row for which {@link #parse} has returned no time. */
    TraceException invalid(CsvReader row) {
        String cell = row.excerpt(column);
        if (SpreadsheetNumber.isRounded(cell)) {
            return row.error(column, cell + SpreadsheetNumber.ROUNDED);
        }
        String expected = TraceTimeParser.EXPECTED;
        if (order != null && parser.needsOrder()) {
            expected = "a date as " + order.fields() + "; see --date-order";
        } else if (format != null && parser.needsFormat()) {
            expected = format.expected();
        }
        return row.error(
                column,
                (cell.isEmpty() ? "an empty cell" : cell) + " is not a valid time (expected: " + expected + ")");
    }

    /** The state that {@link #inZone} needs for one service; null if times are UTC. */
    @Nullable
    LocalTimeResolver newResolver() {
        return zone == null ? null : new LocalTimeResolver(zone);
    }

    /** Applies the user's zone to the time that was parsed last, unless that has a zone of its own. */
    long inZone(CsvReader row, long millis, @Nullable LocalTimeResolver resolver) throws TraceException {
        long resolved = resolver == null || parser.hasZone() ? millis : resolver.resolve(millis);
        if (resolved == TraceTimeParser.NONE) {
            throw row.error(
                    column,
                    TraceExcerpts.time(millis) + " does not exist in " + zone
                            + ", where clocks went forward. Check --time-zone.");
        }
        return resolved;
    }

    boolean hasLocalTimes() {
        return hasLocalTimes;
    }

    String describe() {
        return "time: " + columns.label()
                + (order == null ? "" : " as " + order.fields())
                + (hasSeenNumber && format == TimeFormat.COMPACT ? " as compact dates" : "")
                + (!hasLocalTimes ? "" : zone == null ? ", taken as UTC" : ", in " + zone);
    }
}
