package io.headgate.sql.value.datetime;

/**
 * The sum of the quantities in interval input. A fraction spills into the smaller units, except that the fraction of a
 * year is rounded to months. Overflow throws {@link ArithmeticException}. Confined to one thread.
 */
final class IntervalSum {
    private int years;
    private int months;
    private int days;
    private long micros;

    /** Adds a quantity, and returns false if intervals have no such unit. */
    boolean add(DateTimeUnit unit, long whole, double fraction) {
        switch (unit) {
            case MICROSECOND -> addMicros(whole, fraction, 1);
            case MILLISECOND -> addMicros(whole, fraction, Micros.MILLISECOND);
            case SECOND -> addMicros(whole, fraction, Micros.SECOND);
            case MINUTE -> addMicros(whole, fraction, Micros.MINUTE);
            case HOUR -> addMicros(whole, fraction, Micros.HOUR);
            case DAY -> addDays(whole, fraction, 1);
            case WEEK -> addDays(whole, fraction, 7);
            case MONTH -> {
                months = Math.addExact(months, Math.toIntExact(whole));
                addDays(0, fraction, IntervalValue.DAYS_PER_MONTH);
            }
            case YEAR -> addYears(whole, fraction, 1);
            case DECADE -> addYears(whole, fraction, 10);
            case CENTURY -> addYears(whole, fraction, 100);
            case MILLENNIUM -> addYears(whole, fraction, 1_000);
            default -> {
                return false;
            }
        }
        return true;
    }

    /** Replaces the time. Like PostgreSQL, this drops what fractions of days have spilled into it so far. */
    void setTime(FieldScanner.Clock clock, boolean isNegative) {
        micros = clock.micros() + clock.seconds() * Micros.SECOND + clock.minutes() * Micros.MINUTE;
        addMicros(clock.hours(), 0, Micros.HOUR);
        micros = isNegative ? -micros : micros;
    }

    private void addMicros(long whole, double fraction, long scale) {
        double scaled = fraction * scale;
        long rounded = (long) Math.copySign(Math.ceil(Math.abs(scaled) - 0.5), scaled);
        micros = Math.addExact(Math.addExact(micros, Math.multiplyExact(whole, scale)), rounded);
    }

    private void addDays(long whole, double fraction, int scale) {
        double scaled = fraction * scale;
        days = Math.addExact(Math.addExact(days, Math.multiplyExact(Math.toIntExact(whole), scale)), (int) scaled);
        addMicros(0, scaled - (int) scaled, Micros.DAY);
    }

    private void addYears(long whole, double fraction, int scale) {
        years = Math.addExact(years, Math.multiplyExact(Math.toIntExact(whole), scale));
        months = Math.addExact(months, (int) Math.rint(fraction * scale * 12));
    }

    void negate() {
        years = Math.negateExact(years);
        months = Math.negateExact(months);
        days = Math.negateExact(days);
        micros = Math.negateExact(micros);
    }

    IntervalValue toInterval() {
        return Intervals.of(years * 12L + months, days, micros);
    }
}
