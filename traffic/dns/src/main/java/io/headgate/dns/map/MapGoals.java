package io.headgate.dns.map;

/**
 * The tuning parameters of {@link MapSolver}: how full sites may get and how much demand may move for lower latency.
 *
 * @param headroom the share of a site's capacity that maps fill, {@code 0.1..1}: the rest is for the loss of another
 *     site and for what was measured wrong
 * @param movePriceMillis how much nearer a site has to be for a network to move there, {@code 0..1000}
 * @param maxMovedShare the share of all demand that one map moves for shorter ways or more even load, {@code 0..1}.
 *     Lost sites and those above their capacity do not wait for it. Load follows a map only when answers expire: a map
 *     that moved all at once would be answered by one that moves it back
 */
public record MapGoals(double headroom, double movePriceMillis, double maxMovedShare) {
    /** Fills 80% of a site, moves for 5 ms, moves 5% at a time. */
    public static final MapGoals DEFAULT = new MapGoals(0.8, 5, 0.05);

    /** Checks ranges. */
    public MapGoals {
        check("headroom", headroom, 0.1, 1);
        check("movePriceMillis", movePriceMillis, 0, 1_000);
        check("maxMovedShare", maxMovedShare, 0, 1);
    }

    private static void check(String name, double value, double least, double most) {
        if (!(value >= least && value <= most)) {
            throw new IllegalArgumentException(name + ": " + value + " (expected: " + least + ".." + most + ")");
        }
    }
}
