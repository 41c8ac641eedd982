package io.headgate.autoscale.recommend;

/**
 * The numbers of recently admitted, rejected and queued requests, which show whether a target is short of capacity.
 *
 * @param admitted that reached an endpoint
 * @param refused because the target had no capacity for them
 * @param waiting that are held until it has
 * @param overQuota refused because their client sends more than it may. More capacity would not let them in, so they
 *     ask for none
 */
public record RequestCounts(long admitted, long refused, long waiting, long overQuota) {
    public RequestCounts {
        if (admitted < 0 || refused < 0 || waiting < 0 || overQuota < 0) {
            throw new IllegalArgumentException("requests: " + admitted + ", " + refused + ", " + waiting + ", "
                    + overQuota + " (expected: 0 or more of each)");
        }
    }

    /** Returns whether any request was rejected or queued for lack of capacity. */
    boolean isShort() {
        return refused + waiting > 0;
    }

    /**
     * Extrapolates from {@code used} to the usage if all requests had been admitted, assuming that a rejected or queued
     * request costs as much as an admitted one. Returns infinity if there are such requests and that cost is unknown.
     */
    double demand(double used) {
        if (!isShort()) {
            return used;
        }
        return admitted == 0 || used == 0 ? Double.POSITIVE_INFINITY : used * (admitted + refused + waiting) / admitted;
    }
}
