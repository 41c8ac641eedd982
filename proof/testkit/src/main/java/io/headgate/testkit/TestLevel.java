package io.headgate.testkit;

/**
 * The size and seed of searches that are not a {@code @HegelTest}, from the environment variables that {@code ./verify}
 * sets for those that are. Without the variables, searches have their full size and the seed 0.
 */
public final class TestLevel {
    private static final int MIN_CASES = 3;

    private TestLevel() {}

    /** Returns whether searches have their full size, as in {@code ./verify --all}. */
    public static boolean isFull() {
        return percent() >= 100;
    }

    /** Returns how many of {@code full} cases to run: the current percentage of them, but at least three. */
    public static int cases(int full) {
        return Math.max(Math.min(full, MIN_CASES), Math.toIntExact((long) full * percent() / 100));
    }

    /** Returns the seed of this run, which {@code ./verify --seed} repeats. */
    public static long seed() {
        return Long.parseLong(System.getenv().getOrDefault("HEGEL_SEED", "0"));
    }

    private static int percent() {
        return Integer.parseInt(System.getenv().getOrDefault("HEGEL_CASES_PERCENT", "100"));
    }
}
