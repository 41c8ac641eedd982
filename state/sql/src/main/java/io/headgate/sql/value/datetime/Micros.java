package io.headgate.sql.value.datetime;

/** The lengths of the units of time, in microseconds. */
public final class Micros {
    public static final long MILLISECOND = 1_000;
    public static final long SECOND = 1_000 * MILLISECOND;
    public static final long MINUTE = 60 * SECOND;
    public static final long HOUR = 60 * MINUTE;
    public static final long DAY = 24 * HOUR;

    private Micros() {}
}
