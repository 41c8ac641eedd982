package io.headgate.sql.value.datetime;

import io.headgate.sql.value.ValueContext;

/** The ISO 8601 forms that JSON uses whatever {@code DateStyle} is. Times and intervals use their codecs. */
public final class IsoDateTimes {
    private IsoDateTimes() {}

    public static String date(int date) {
        return JavaTime.toLocalDate(date).toString();
    }

    public static String timestamp(long timestamp) {
        return JavaTime.toLocalDateTime(timestamp).toString();
    }

    /** Formats an instant in the session's time zone. */
    public static String timestamptz(long timestamp, ValueContext context) {
        return JavaTime.toOffsetDateTime(timestamp).toString();
    }
}
