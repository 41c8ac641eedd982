package io.headgate.sql.value.datetime;

import io.headgate.sql.error.SqlException;
import io.headgate.sql.value.SessionSetting;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The run-time parameters of the date and time types. */
public final class DateTimeSettings {
    public static final SessionSetting<SqlTimeZone> TIME_ZONE =
            new SessionSetting<>("TimeZone", Timestamps.UTC, (text, _) -> parseZone(text), SqlTimeZone::name);
    public static final SessionSetting<DateStyle> DATE_STYLE =
            new SessionSetting<>("DateStyle", DateStyle.DEFAULT, DateStyle::parse, DateStyle::toString);
    public static final SessionSetting<IntervalStyle> INTERVAL_STYLE = new SessionSetting<>(
            "IntervalStyle", IntervalStyle.POSTGRES, (text, _) -> IntervalStyle.parse(text), IntervalStyle::label);

    private static final Pattern HOURS = Pattern.compile("\\s*+[-+]?(\\d++\\.?\\d*+|\\.\\d++)([eE][-+]?\\d++)?");
    private static final Pattern INTERVAL = Pattern.compile("(?i)interval\\s*+'([^']*+)'");
    private static final long MAX_OFFSET_SECONDS = 7 * 24 * 3_600 - 1;

    private DateTimeSettings() {}

    /** Parses a zone name, a POSIX specification, or an offset as a number of hours or an interval literal. */
    private static SqlTimeZone parseZone(String text) {
        if (HOURS.matcher(text).matches()) {
            return zoneOfOffset((long) (Double.parseDouble(text) * 3_600), text);
        }
        Matcher literal = INTERVAL.matcher(text);
        if (literal.matches()) {
            IntervalValue offset = IntervalParser.parse(literal.group(1), IntervalFields.ALL, IntervalStyle.POSTGRES);
            if (offset.months() != 0 || offset.days() != 0) {
                throw invalidZone(text);
            }
            return zoneOfOffset(offset.micros() / Micros.SECOND, text);
        }
        // PostgreSQL takes an offset with seconds at its epoch for a sign of leap seconds.
        return TimeZones.byName(text).filter(zone -> zone.offsetAt(0) % 60 == 0).orElseThrow(() -> invalidZone(text));
    }

    private static SqlTimeZone zoneOfOffset(long seconds, String text) {
        if (seconds < -MAX_OFFSET_SECONDS || seconds > MAX_OFFSET_SECONDS) {
            throw invalidZone(text);
        }
        return TimeZones.ofOffset((int) seconds);
    }

    private static SqlException invalidZone(String text) {
        return SessionSetting.invalidValue(
                "TimeZone", text, "a zone name, a POSIX specification or an offset in hours");
    }
}
