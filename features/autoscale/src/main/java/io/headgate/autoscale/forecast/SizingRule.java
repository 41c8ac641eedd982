package io.headgate.autoscale.forecast;

import java.util.function.DoubleUnaryOperator;

/**
 * Sizes a target for a multiple of an estimate, and always for the present load at some utilisation. It scales up at
 * once, and down as its {@link ResizeStyle} allows.
 *
 * @param headroom the multiple; below 1, the rule leaves part of each peak unserved
 * @param maxUtilisation the ratio of load to size beyond which it scales up, whatever the estimate is
 */
record SizingRule(LoadEstimator estimator, double headroom, double maxUtilisation, ResizeStyle style) {
    /** The time after an increase in which a decrease would be a reversal. */
    static final int HOLD_MINUTES = 6 * 60;

    /** Leaves room for rounding errors. */
    private static final double ALMOST_ALL = 1 - 1e-9;

    /** Returns the least size that the rule accepts. {@code load} is the peak since the start of the outlook's slot. */
    double required(LoadOutlook outlook, double load) {
        return Math.max(headroom * outlook.estimate(estimator, load), load / maxUtilisation);
    }

    /** Returns a load up to which a rule that has kept this size for a lower load keeps it too. */
    double loadCovered(double size) {
        return ALMOST_ALL
                * size
                * (estimator.includesPresentLoad() ? Math.min(maxUtilisation, 1 / headroom) : maxUtilisation);
    }

    /**
     * Returns the size to change to, or {@code size}.
     *
     * @param heldMinutes the rest of the hold after the last increase; negative if it is over
     * @param rounding rounds up to a size that the target can have
     */
    double next(LoadOutlook outlook, double load, double size, long heldMinutes, DoubleUnaryOperator rounding) {
        double required = required(outlook, load);
        if (required > size) {
            double expected = outlook.comingPeak() / Math.max(1, maxUtilisation);
            return rounding.applyAsDouble(style.raised(required, expected));
        }
        double lower = style.lowered(Math.max(required, style.floor(outlook) / maxUtilisation));
        // Rounding only lessens the saving, so most calls need none.
        if (!style.savesEnough(size, lower) || !mayDecrease(size, lower, heldMinutes)) {
            return size;
        }
        double rounded = rounding.applyAsDouble(lower);
        return rounded < size && mayDecrease(size, rounded, heldMinutes) ? rounded : size;
    }

    private boolean mayDecrease(double size, double lower, long heldMinutes) {
        return heldMinutes < 0 || style.endsHold(size, lower, heldMinutes);
    }
}
