package io.headgate.sql.value.datetime;

import io.headgate.sql.value.ValueContext;
import java.time.LocalDate;

/** The ISO 8601 forms that JSON uses whatever {@code DateStyle} is. Times and intervals use their codecs. */
public final class IsoDateTimes {
    private IsoDateTimes() {}

    public static String date(int date) {
        return DateTimeText.date(date, DateStyle.DEFAULT);
    }

    public static String timestamp(long timestamp) {
        return Timestamps.isFinite(timestamp) ? format(timestamp, "") : DateTimeText.infinity(timestamp);
    }

    /** Formats an instant in the session's time zone. */
    public static String timestamptz(long timestamp, ValueContext context) {
        if (!Timestamps.isFinite(timestamp)) {
            return DateTimeText.infinity(timestamp);
        }
        int offset = context.setting(DateTimeSettings.TIME_ZONE).offsetAt(timestamp);
        return format(timestamp + offset * Micros.SECOND, offset(offset));
    }

    /** Formats a value with its own zone offset. */
    public static String typed(TypedDateTime value) {
        String offset = value.kind().hasZone() ? offset(value.offsetSeconds()) : "";
        return switch (value.kind()) {
            case DATE -> date((int) value.days());
            case TIME, TIMETZ -> DateTimeText.appendTime(new StringBuilder(), value.micros()) + offset;
            case TIMESTAMP, TIMESTAMPTZ -> format(Timestamps.local(value.days(), value.micros()), offset);
        };
    }

    private static String offset(int seconds) {
        return DateTimeText.offset(seconds) + (seconds % 3_600 == 0 ? ":00" : "");
    }

    private static String format(long local, String offset) {
        LocalDate day = JavaTime.toLocalDate(Dates.ofTimestamp(local));
        StringBuilder out = DateTimeText.appendDate(new StringBuilder(), day, DateStyle.DEFAULT)
                .append('T');
        return DateTimeText.withEra(
                DateTimeText.appendTime(out, Math.floorMod(local, Micros.DAY)).append(offset), day);
    }
}
