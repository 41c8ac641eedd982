package io.headgate.sql.value.datetime;

/**
 * A {@code time with time zone}. Values are ordered by their time in UTC, and then from east to west.
 *
 * @param micros the local time since midnight, up to and including 24 hours
 * @param offsetSeconds positive east of Greenwich, as in ISO 8601
 */
public record ZonedTimeValue(long micros, int offsetSeconds) implements Comparable<ZonedTimeValue> {
    /** Returns the time in UTC, which may lie before or after the day. */
    public long utcMicros() {
        return micros - offsetSeconds * Micros.SECOND;
    }

    @Override
    public int compareTo(ZonedTimeValue other) {
        int order = Long.compare(utcMicros(), other.utcMicros());
        return order != 0 ? order : Integer.compare(other.offsetSeconds, offsetSeconds);
    }
}
