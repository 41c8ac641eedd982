package io.headgate.autoscale.trace;

import java.time.ZoneId;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The user's options for the format of a trace. A null or empty component is detected from the file. A column is
 * chosen by its heading or by its number, counted from 1.
 *
 * @param decimal the decimal separator
 * @param timeFormat the meaning of times that are numbers
 * @param zone the zone of times that have none; the default is UTC
 * @param timeColumns the column with the time, or one with the date and one with the time of day
 * @param valueColumns the columns with load
 * @param serviceColumns the columns or labels that name a service, or {@link #NO_COLUMN}
 * @param duplicates how rows with the same service and time are combined; the default is the sum, with a warning
 */
public record TraceHints(
        @Nullable Character decimal,
        @Nullable DateOrder dateOrder,
        @Nullable TimeFormat timeFormat,
        @Nullable ZoneId zone,
        List<String> timeColumns,
        List<String> valueColumns,
        List<String> serviceColumns,
        @Nullable Duplicates duplicates) {
    static final TraceHints NONE = new TraceHints(null, null, null, null, List.of(), List.of(), List.of(), null);

    /** As the only service column: no column names a service. */
    static final String NO_COLUMN = "none";

    /** The order of the fields in a date such as {@code 01/02/03}. */
    public enum DateOrder {
        DMY("day/month/year"),
        MDY("month/day/year"),
        YMD("year/month/day");

        private final String fields;

        DateOrder(String fields) {
            this.fields = fields;
        }

        String fields() {
            return fields;
        }
    }

    /** The meaning of a time such as {@code 2026011514}. */
    public enum TimeFormat {
        /** Seconds or their fractions since 1970. */
        UNIX("Unix time"),
        /** A date and time without separators. */
        COMPACT("a compact date such as 2026011514");

        private final String description;

        TimeFormat(String description) {
            this.description = description;
        }

        /** Returns what the error about an invalid time expects. */
        String expected() {
            return description + "; see --time-format";
        }
    }

    /** The rule that combines rows with the same service and time. */
    public enum Duplicates {
        SUM,
        MAX
    }

    public TraceHints {
        if (timeColumns.size() > 2) {
            throw new IllegalArgumentException("--time-column: " + String.join(", ", timeColumns)
                    + " (expected: one column, or one for the date and one for the time of day)");
        }
        timeColumns = List.copyOf(timeColumns);
        valueColumns = List.copyOf(valueColumns);
        serviceColumns = List.copyOf(serviceColumns);
    }

    /** The chosen service columns, without {@link #NO_COLUMN}. */
    List<String> namingColumns() {
        return serviceColumns.equals(List.of(NO_COLUMN)) ? List.of() : serviceColumns;
    }
}
