package io.headgate.autoscale.trace;

import io.headgate.autoscale.recommend.Minutes;

/**
 * Converts one service's trace samples into one demand value per minute, in order. A sample holds until the next one
 * unless the gap is much longer than the sampling interval; the minutes of such a gap are NaN. Confined to its owner.
 */
final class TraceResampler {
    /** A year that was mistyped must not become a million minutes. */
    private static final int LONGEST_GAP = 366 * 24 * 60;

    private final int everyMinutes;
    private final MinuteSink sink;
    private final double[] demand = new double[MinuteSink.CHUNK];

    /** The minute of {@code demand[0]}. */
    private long first;

    private int count;

    /** The newest sample, whose minutes are not in {@code demand} yet. */
    private double value = Double.NaN;

    private long minute = Long.MIN_VALUE;

    private long lastMillis = Long.MIN_VALUE;

    /** @param everyMinutes samples are apart, most of the time */
    TraceResampler(int everyMinutes, MinuteSink sink) {
        this.everyMinutes = everyMinutes;
        this.sink = sink;
    }

    /**
     * Adds a sample. Of several within a minute the greatest counts.
     *
     * @param amount NaN if it is not known
     * @return false if it is earlier than the one before, or more than a year later; then nothing was added
     */
    boolean add(long millis, double amount) {
        long at = Minutes.at(millis);
        if (minute == Long.MIN_VALUE) {
            first = at;
        } else if (millis < lastMillis || at - minute > LONGEST_GAP) {
            return false;
        } else if (at == minute) {
            value = value >= amount ? value : amount >= 0 ? amount : value;
            lastMillis = millis;
            return true;
        } else {
            holdUntil(at);
        }
        minute = at;
        value = amount;
        lastMillis = millis;
        return true;
    }

    /** Half as much again is a late sample, more is a missing one. */
    private void holdUntil(long at) {
        long held = 2 * (at - minute) <= 3L * everyMinutes ? at : Math.min(at, minute + everyMinutes);
        for (; minute < held; minute++) {
            put(value);
        }
        for (; minute < at; minute++) {
            put(Double.NaN);
        }
    }

    private void put(double amount) {
        demand[count++] = amount;
        if (count == MinuteSink.CHUNK) {
            flush();
        }
    }

    private void flush() {
        sink.read(first, demand, count);
        first += count;
        count = 0;
    }

    /** No sample follows. */
    void end() {
        if (minute != Long.MIN_VALUE) {
            holdUntil(minute + everyMinutes);
            flush();
        }
    }
}
