package io.headgate.sql.plan;

/** The cost model. Its unit is reading one row in a scan. */
final class Costs {
    /** Starting a scan, which descends the store's tree. */
    static final double SEEK = 8;

    /** Fetching the row of an index entry. It is set low, so that an index that gives an order beats a sort. */
    static final double LOOKUP = 4;

    /** Passing a row through a filter, a projection or a join condition. */
    static final double OPERATOR_ROW = 0.2;

    static final double HASH_INSERT = 3;
    static final double HASH_PROBE = 1;
    private static final double COMPARISON = 0.5;

    private Costs() {}

    static double sort(double rows, double limit) {
        return COMPARISON * rows * Math.log(Math.min(rows, 2 * limit) + 1) / Math.log(2);
    }
}
