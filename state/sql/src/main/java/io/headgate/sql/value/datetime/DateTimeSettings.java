package io.headgate.sql.value.datetime;

import io.headgate.sql.value.SessionSetting;

/** The run-time parameters of the date and time types. */
public final class DateTimeSettings {
    public static final SessionSetting<?> TIME_ZONE =
            new SessionSetting<String>("TimeZone", "UTC", (t, _) -> t, t -> t);
    public static final SessionSetting<?> DATE_STYLE =
            new SessionSetting<String>("DateStyle", "ISO, MDY", (t, _) -> t, t -> t);
    public static final SessionSetting<?> INTERVAL_STYLE =
            new SessionSetting<String>("IntervalStyle", "postgres", (t, _) -> t, t -> t);

    private DateTimeSettings() {}
}
