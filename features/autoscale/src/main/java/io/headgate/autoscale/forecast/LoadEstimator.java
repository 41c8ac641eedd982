package io.headgate.autoscale.forecast;

/** A way to estimate the coming load from the history. {@link LoadOutlook} computes the estimates. */
enum LoadEstimator {
    /** Suits a load that changes smoothly. */
    RECENT_PEAK("the peak of the last half hour"),

    /** Suits short random bursts, because one burst hardly changes it. */
    DAY_MEAN("the mean of the last day"),

    /** Suits scheduled jobs and steep mornings. */
    DAILY_PATTERN("the usual peak at this time of day"),

    /** Suits bursts at varying times, and a long start-up time. */
    DAY_PEAK("the peak of the last day"),

    WEEK_PEAK("the peak of the last week"),
    /** Suits a noisy daily pattern whose level varies from day to day. */
    SCALED_PATTERN("the usual peak of the next half hour, scaled to the last hour,");

    private final String description;

    LoadEstimator(String description) {
        this.description = description;
    }

    /** Returns whether the estimate is at least the present load. The others do not depend on it. */
    boolean includesPresentLoad() {
        return this == RECENT_PEAK || this == DAY_PEAK || this == WEEK_PEAK;
    }

    String description() {
        return description;
    }
}
