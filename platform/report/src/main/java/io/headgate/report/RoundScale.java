package io.headgate.report;

import io.headgate.report.Chart.Axis;
import java.util.function.DoubleFunction;
import java.util.stream.DoubleStream;

/** A vertical axis from zero, divided into intervals of a round length. */
public record RoundScale(double interval, int intervals) {
    private static final int MAX_INTERVALS = 5;

    /** Returns the finest scale that reaches {@code greatest}, or 1 if that is not positive. */
    public static RoundScale covering(double greatest) {
        double top = greatest > 0 ? greatest : 1;
        double magnitude = Math.pow(10, Math.floor(Math.log10(top / MAX_INTERVALS)));
        double interval = DoubleStream.of(1, 2, 2.5, 5)
                .map(factor -> factor * magnitude)
                .filter(each -> each * MAX_INTERVALS >= top)
                .findFirst()
                .orElse(10 * magnitude);
        return new RoundScale(interval, (int) Math.ceil(top / interval));
    }

    public double top() {
        return intervals * interval;
    }

    public Axis axis() {
        return Axis.upTo(top());
    }

    /** Adds a labeled grid line at each interval to a chart with this scale's {@link #axis}. */
    public void addTicks(ResponsiveChart chart, DoubleFunction<String> label) {
        for (int i = 0; i <= intervals; i++) {
            chart.yTick(i * interval, label.apply(i * interval));
        }
    }
}
