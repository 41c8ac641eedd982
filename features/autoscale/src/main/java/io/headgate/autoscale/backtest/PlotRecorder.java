package io.headgate.autoscale.backtest;

import io.headgate.autoscale.backtest.BacktestReport.Line;
import io.headgate.autoscale.backtest.BacktestReport.Plot;
import io.headgate.autoscale.recommend.Minutes;
import io.headgate.autoscale.trace.MinuteSink;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;

/**
 * Retains the load of one service during a backtest, so that the best settings can be plotted afterwards. Confined to
 * its owner.
 */
final class PlotRecorder implements MinuteSink {
    /** The number of intervals in a plot: about one per pixel. */
    private static final int MAX_INTERVALS = 700;

    /** Longer traces are plotted without their end. */
    private static final int MAX_MINUTES = 92 * 24 * 60;

    /** How often the sizes are sampled within an interval. No policy scales down sooner after it has scaled up. */
    private static final int SAMPLE_MINUTES = 5;

    private final String name;
    private long first = Long.MIN_VALUE;
    private double[] load = new double[24 * 60];
    private int count;

    PlotRecorder(String name) {
        this.name = name;
    }

    @Override
    public void read(long at, double[] demand, int more) {
        first = first == Long.MIN_VALUE ? at : first;
        int taken = Math.min(more, MAX_MINUTES - count);
        if (count + taken > load.length) {
            load = Arrays.copyOf(load, Math.max(2 * load.length, count + taken));
        }
        System.arraycopy(demand, 0, load, count, taken);
        count += taken;
    }

    /** Replays the load, and records the sizes that one setting of each policy chooses. */
    Plot plot(BacktestOptions options, Map<PolicyKind, Integer> settings) {
        int every = Math.ceilDiv(count, MAX_INTERVALS);
        var comparison = new PolicyComparison(options, settings);
        List<PolicyKind> policies = List.copyOf(settings.keySet());
        List<Line> lines = policies.stream()
                .map(policy -> new Line(policy.toString(), new ArrayList<>(), new ArrayList<>()))
                .toList();
        int[] chosen = settings.values().stream().mapToInt(Integer::intValue).toArray();
        var peakLoads = new ArrayList<Double>();
        for (int from = 0; from < count; from += every) {
            int to = Math.min(from + every, count);
            double[] peakSizes = new double[policies.size()];
            for (int at = from; at < to; at += SAMPLE_MINUTES) {
                double[] part = Arrays.copyOfRange(load, at, Math.min(at + SAMPLE_MINUTES, to));
                comparison.read(first + at, part, part.length);
                Arrays.setAll(peakSizes, i -> Math.max(peakSizes[i], comparison.size(policies.get(i), chosen[i])));
            }
            for (int i = 0; i < policies.size(); i++) {
                lines.get(i).sizes().add(comparison.size(policies.get(i), chosen[i]));
                lines.get(i).peakSizes().add(peakSizes[i]);
            }
            peakLoads.add(Arrays.stream(load, from, to)
                    .filter(each -> each >= 0)
                    .max()
                    .orElse(Double.NaN));
        }
        List<Double> steps =
                peakLoads.stream().map(each -> each / comparison.step()).toList();
        String start = Instant.ofEpochMilli(first * Minutes.MILLIS).toString();
        return new Plot(name, every, steps, lines, start);
    }
}
