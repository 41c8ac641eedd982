package io.headgate.autoscale.backtest;

import io.headgate.autoscale.backtest.BacktestReport.Line;
import io.headgate.autoscale.backtest.BacktestReport.Plot;
import io.headgate.autoscale.trace.MinuteSink;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;

/**
 * Retains the load of one service during a backtest, so that the best settings can be plotted afterwards. Confined to
 * its owner.
 */
final class PlotRecorder implements MinuteSink {
    /** Values along a picture, more than anybody can tell apart. */
    private static final int MOST_VALUES = 700;

    /** Longer traces are drawn without their end. */
    private static final int MOST_MINUTES = 92 * 24 * 60;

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
        int taken = Math.min(more, MOST_MINUTES - count);
        if (count + taken > load.length) {
            load = Arrays.copyOf(load, Math.max(2 * load.length, count + taken));
        }
        System.arraycopy(demand, 0, load, count, taken);
        count += taken;
    }

    /** Replays it, and looks at the sizes of these settings. */
    Plot plot(BacktestOptions options, Map<PolicyKind, Integer> settings) {
        int every = Math.ceilDiv(count, MOST_VALUES);
        var contest = new PolicyComparison(options);
        var greatest = new ArrayList<Double>();
        var lines = new ArrayList<Line>();
        settings.keySet().forEach(way -> lines.add(new Line(way.toString(), new ArrayList<>())));
        for (int from = 0; from < count; from += every) {
            double[] part = Arrays.copyOfRange(load, from, Math.min(from + every, count));
            contest.read(first + from, part, part.length);
            greatest.add(Arrays.stream(part).filter(each -> each >= 0).max().orElse(Double.NaN));
            int line = 0;
            for (Map.Entry<PolicyKind, Integer> each : settings.entrySet()) {
                lines.get(line++).sizes().add(contest.size(each.getKey(), each.getValue()));
            }
        }
        List<Double> steps =
                greatest.stream().map(each -> each / contest.step()).toList();
        return new Plot(name, every, steps, lines);
    }
}
