package io.headgate.autoscale.forecast;

/**
 * Chooses a size from a {@link LoadForecast}.
 *
 * @param lossBudget the fraction of the load that may find no capacity
 */
public record ForecastPolicy(double lossBudget) {
    /** @param latestLoad the greatest load of the minutes that the forecast has not been given yet; 0 if unknown */
    public ForecastProposal propose(LoadForecast forecast, long minute, double latestLoad, CurrentSize current) {
        double load = Math.max(latestLoad, forecast.peak());
        double size = load * (1 - Math.log10(lossBudget) / 10);
        boolean fits = size <= current.size() && size > 0.8 * current.size();
        return new ForecastProposal(fits ? current.size() : size, load);
    }
}
