package io.headgate.sql.value.datetime;

import io.headgate.sql.value.ValueContext;

/**
 * A finite date or time whose type follows from the template that it was read with. It keeps its zone offset.
 *
 * @param days the local date; 0 for a time
 * @param micros the local time of day; 0 for a date
 * @param offsetSeconds positive east of Greenwich; 0 for a type without time zone
 */
public record TypedDateTime(Kind kind, long days, long micros, int offsetSeconds) {
    /** The SQL types. */
    public enum Kind {
        DATE("date"),
        TIME("time without time zone"),
        TIMETZ("time with time zone"),
        TIMESTAMP("timestamp without time zone"),
        TIMESTAMPTZ("timestamp with time zone");

        private final String sqlName;

        Kind(String sqlName) {
            this.sqlName = sqlName;
        }

        public String sqlName() {
            return sqlName;
        }

        public boolean hasDate() {
            return this != TIME && this != TIMETZ;
        }

        public boolean hasZone() {
            return this == TIMETZ || this == TIMESTAMPTZ;
        }
    }

    /** Compares two values that both have a date, or both have none. One without a zone takes the session's. */
    public int compareTo(TypedDateTime other, ValueContext context) {
        if (!kind.hasZone() && !other.kind.hasZone()) {
            return days != other.days ? Long.compare(days, other.days) : Long.compare(micros, other.micros);
        }
        return kind.hasDate()
                ? Long.compare(instant(context), other.instant(context))
                : zonedTime(context).compareTo(other.zonedTime(context));
    }

    private long instant(ValueContext context) {
        // A date may lie far beyond the last timestamp.
        long local = Timestamps.local(Math.min(days, Timestamps.END_DATE + 1L), micros);
        return kind.hasZone()
                ? local - offsetSeconds * Micros.SECOND
                : context.setting(DateTimeSettings.TIME_ZONE).toInstant(local);
    }

    private ZonedTimeValue zonedTime(ValueContext context) {
        if (kind.hasZone()) {
            return new ZonedTimeValue(micros, offsetSeconds);
        }
        long local = Timestamps.local(Dates.today(context), micros);
        return new ZonedTimeValue(
                micros, context.setting(DateTimeSettings.TIME_ZONE).offsetOfLocal(local));
    }
}
