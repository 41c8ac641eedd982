package io.headgate.sql.storage.format;

import io.headgate.sql.value.datetime.Micros;

/**
 * A time or timestamp as rows and keys of format 1 hold it: days since 1970, and nanoseconds of the day. Older releases
 * stored all nine digits, which queries see rounded to microseconds, but which are part of those rows' keys.
 */
record StoredTime(long days, long nanos) {
    static final int DAYS_FROM_1970_TO_2000 = 10_957;

    /** Beyond this many days from 2000, microseconds overflow. The infinities are stored there. */
    private static final long INFINITE_DAYS = Long.MAX_VALUE / Micros.DAY;

    static StoredTime ofTime(long micros) {
        return new StoredTime(0, micros * 1_000);
    }

    static StoredTime ofTimestamp(long micros) {
        return new StoredTime(
                Math.floorDiv(micros, Micros.DAY) + DAYS_FROM_1970_TO_2000, Math.floorMod(micros, Micros.DAY) * 1_000);
    }

    static long time(long nanos) {
        return (nanos + 500) / 1_000;
    }

    static long timestamp(long days, long nanos) {
        long since2000 = days - DAYS_FROM_1970_TO_2000;
        if (Math.abs(since2000) >= INFINITE_DAYS) {
            return since2000 > 0 ? Long.MAX_VALUE : Long.MIN_VALUE;
        }
        return since2000 * Micros.DAY + time(nanos);
    }

    static int date(long days) {
        return Math.clamp(days - DAYS_FROM_1970_TO_2000, Integer.MIN_VALUE, Integer.MAX_VALUE);
    }
}
