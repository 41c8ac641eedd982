package io.headgate.autoscale.backtest;

import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The result of a backtest: the cost and the unserved load of each autoscaling policy and setting.
 *
 * @param mostLostPercent of the load: what the ways are compared at
 * @param startUpMinutes until new capacity served
 * @param services that were replayed, in the order in which they were read
 * @param best of each way the cheapest setting that loses no more; a way that always loses more is not there
 * @param all settings of all ways
 * @param plots of the first services
 */
public record BacktestReport(
        double mostLostPercent,
        int startUpMinutes,
        List<Service> services,
        List<Outcome> best,
        List<Outcome> all,
        List<Plot> plots) {
    /**
     * A service of a trace.
     *
     * @param everyMinutes its samples are apart
     * @param days it is long
     * @param knownPercent of its minutes; gaps are not replayed
     * @param step what the smallest step of size bears, in the trace's unit
     * @param problem why it was not judged; null if it was
     */
    public record Service(
            String name,
            int everyMinutes,
            double days,
            double knownPercent,
            double step,
            @Nullable String problem) {}

    /**
     * A setting of a way on all services, which count as if they had the same greatest load.
     *
     * @param cost capacity that was paid for, by the load: 1 is a perfect fit
     * @param lostPercent of the load, for which there was no capacity
     * @param shortPercent of the time, in which some of the load found none
     * @param changesPerDay of the size
     * @param oscillationsPerDay changes that take the one before back within six hours
     * @param returnedAfterHours from when the load had fallen until capacity was given back; 0 if none was
     */
    public record Outcome(
            String way,
            String setting,
            double cost,
            double lostPercent,
            double shortPercent,
            double changesPerDay,
            double oscillationsPerDay,
            double returnedAfterHours) {}

    /**
     * Load and sizes of one service over time, in steps of size.
     *
     * @param everyMinutes from one value to the next
     * @param load the greatest of that time; NaN where it is not known
     * @param lines the sizes of the best settings
     */
    public record Plot(String service, int everyMinutes, List<Double> load, List<Line> lines) {}

    /** Sizes of one way. */
    public record Line(String way, List<Double> sizes) {}

    /** The cheapest of a way that loses no more than this. */
    static Optional<Outcome> best(List<Outcome> outcomes, double mostLostPercent) {
        return outcomes.stream()
                .filter(outcome -> outcome.lostPercent <= mostLostPercent)
                .min(Comparator.comparingDouble(Outcome::cost));
    }
}
