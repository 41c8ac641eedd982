package io.headgate.autoscale.forecast;

/**
 * Sizes a target by the rule that has been the best for a loss budget. Stateless.
 *
 * @param lossBudget the fraction of the load that may find no capacity; between 0 and 1
 */
public record ForecastPolicy(double lossBudget) {
    public ForecastPolicy {
        if (!(lossBudget > 0 && lossBudget < 1)) {
            throw new IllegalArgumentException("loss budget: " + lossBudget + " (expected: between 0 and 1)");
        }
    }

    /**
     * Proposes a size. Constant time, except for the first call in each quarter of an hour.
     *
     * @param forecast one that {@linkplain LoadForecast#isReady is ready}
     * @param latestLoad the greatest load of the minutes that the forecast has not been given yet; 0 if unknown
     */
    public ForecastProposal propose(LoadForecast forecast, long minute, double latestLoad, CurrentSize current) {
        long heldMinutes = current.wasIncrease() && !forecast.hasDroppedSince(current.changedAtMinute())
                ? SizingRule.HOLD_MINUTES - Math.abs(minute - current.changedAtMinute())
                : -1;
        double load = Math.max(latestLoad, forecast.currentPeak());
        return new ForecastProposal(
                forecast.best(this),
                forecast.outlook(),
                load,
                current.size(),
                heldMinutes,
                forecast.model().rounding());
    }

    /** Returns the next minute in which the same size, load and revision may lead to another proposal. */
    public long steadyUntilMinute(long minute, CurrentSize current) {
        long holdEnd = current.changedAtMinute() + SizingRule.HOLD_MINUTES + 1;
        return minute < holdEnd ? holdEnd : Long.MAX_VALUE;
    }
}
