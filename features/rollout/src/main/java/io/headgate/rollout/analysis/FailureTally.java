package io.headgate.rollout.analysis;

import java.util.Locale;

/** A number of attempts, such as requests, and how many of them failed. */
public record FailureTally(long total, long failed) {
    public static final FailureTally ZERO = new FailureTally(0, 0);

    /** One failed check. */
    public static final FailureTally FAILING = new FailureTally(1, 1);

    /** Clamps both numbers, because counters of different workers are not read at the same instant. */
    public FailureTally {
        total = Math.max(0, total);
        failed = Math.clamp(failed, 0, total);
    }

    public FailureTally plus(FailureTally other) {
        return new FailureTally(total + other.total, failed + other.failed);
    }

    public long successes() {
        return total - failed;
    }

    /** Returns the share of failures; 0 without attempts. */
    public double rate() {
        return total == 0 ? 0 : (double) failed / total;
    }

    /** Returns whether it has more failures than chance explains at this rate, by three standard deviations and two. */
    public boolean exceeds(double usualRate) {
        double expected = usualRate * total;
        return failed > expected + 3 * Math.sqrt(expected) + 2;
    }

    /** Returns text such as {@code 16 of 800 (2.0%)}. */
    public String words() {
        return String.format(Locale.ROOT, "%d of %d (%.1f%%)", failed, total, 100 * rate());
    }
}
