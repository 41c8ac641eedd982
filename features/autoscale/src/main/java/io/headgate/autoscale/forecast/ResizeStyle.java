package io.headgate.autoscale.forecast;

/**
 * Determines how far a {@link SizingRule} goes when it changes the size, and how much capacity it keeps to avoid a
 * reversal: a change that undoes the previous one within {@link SizingRule#HOLD_MINUTES}.
 */
enum ResizeStyle {
    /** Keeps every increase for the whole hold, and stays above the last and the coming peak. */
    CAUTIOUS(/* slack= */ 1.04, /* maxAdvance= */ 1.2, /* minSaving= */ 0.03, Double.POSITIVE_INFINITY),
    /** The same with smaller margins. */
    STEADY(/* slack= */ 1.03, /* maxAdvance= */ 1.2, /* minSaving= */ 0.02, Double.POSITIVE_INFINITY),
    /** Keeps every increase for the whole hold, and then follows the load down. */
    HOLDING(/* slack= */ 1.03, /* maxAdvance= */ 1, /* minSaving= */ 0.02, Double.POSITIVE_INFINITY),
    /** Also ends a hold if that saves enough, such as after a short daily peak. */
    RELEASING(/* slack= */ 1.03, /* maxAdvance= */ 1, /* minSaving= */ 0.02, /* releaseMinutes= */ 48),
    /** Also follows the load into a trough that lasts only three hours. */
    TRACKING(/* slack= */ 1.03, /* maxAdvance= */ 1, /* minSaving= */ 0.02, /* releaseMinutes= */ 30);

    private final double slack;
    private final double maxAdvance;
    private final double minSaving;
    private final double releaseMinutes;

    /**
     * Creates a style.
     *
     * @param slack multiplies each new size, so that the next small rise needs no change
     * @param maxAdvance the factor by which an increase may go further if that load is expected soon; it saves steps
     * @param minSaving the fraction of the size that a decrease must save
     * @param releaseMinutes a hold ends early if that saves as much as the whole size costs in this time
     */
    ResizeStyle(double slack, double maxAdvance, double minSaving, double releaseMinutes) {
        this.slack = slack;
        this.maxAdvance = maxAdvance;
        this.minSaving = minSaving;
        this.releaseMinutes = releaseMinutes;
    }

    boolean scalesAhead() {
        return maxAdvance > 1;
    }

    double raised(double required, double expected) {
        return slack * Math.clamp(expected, required, maxAdvance * required);
    }

    double lowered(double required) {
        return slack * required;
    }

    boolean savesEnough(double size, double lower) {
        return lower < (1 - minSaving) * size;
    }

    boolean endsHold(double size, double lower, long heldMinutes) {
        return (size - lower) * heldMinutes > releaseMinutes * size;
    }

    /** Returns the load that the next hours are expected to reach. */
    double expectedPeak(LoadOutlook outlook) {
        return switch (this) {
            case CAUTIOUS, STEADY -> outlook.comingPeak();
            case HOLDING, RELEASING -> outlook.sixHourTrend();
            case TRACKING -> outlook.threeHourTrend();
        };
    }

    /** Returns the load below which a rule does not scale down, because it would soon have to scale up again. */
    double floor(LoadOutlook outlook) {
        double expected = expectedPeak(outlook);
        return this == CAUTIOUS || this == STEADY ? Math.max(expected, outlook.lastPeak()) : expected;
    }
}
