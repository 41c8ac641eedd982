package io.headgate.sql.value.datetime;

/**
 * An {@code interval}. The parts are independent, because the lengths of months and days vary, and may differ in sign.
 * {@link #equals} compares the parts, while {@link #compareTo} compares lengths, as SQL does.
 */
public record IntervalValue(int months, int days, long micros) implements Comparable<IntervalValue> {
    public static final IntervalValue ZERO = new IntervalValue(0, 0, 0);

    /** The length of a month where a calendar is not at hand. */
    public static final int DAYS_PER_MONTH = 30;

    /** Returns the length in whole days, rounded down, with months of 30 days and days of 24 hours. */
    public long wholeDays() {
        return (long) months * DAYS_PER_MONTH + days + Math.floorDiv(micros, Micros.DAY);
    }

    /** Returns the length that exceeds {@link #wholeDays}, which is not negative. */
    public long remainingMicros() {
        return Math.floorMod(micros, Micros.DAY);
    }

    @Override
    public int compareTo(IntervalValue other) {
        int order = Long.compare(wholeDays(), other.wholeDays());
        return order != 0 ? order : Long.compare(remainingMicros(), other.remainingMicros());
    }
}
