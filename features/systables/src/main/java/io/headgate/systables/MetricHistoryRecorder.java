package io.headgate.systables;

import io.headgate.base.task.SupervisedTask;
import io.headgate.base.task.TaskSupervisor;
import io.headgate.sql.spi.Bound;
import io.headgate.sql.spi.SqlType;
import io.headgate.telemetry.SampleListener;
import java.time.Duration;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Records a snapshot of all metrics every ten seconds, on its own thread, and exposes the history as system tables. For
 * event loops a snapshot costs the same as a scrape: each sums its counters once. Thread-safe.
 */
public final class MetricHistoryRecorder implements AutoCloseable {
    static final long PERIOD_MILLIS = 10_000;
    private static final Duration PATIENCE = Duration.ofSeconds(5);

    private static final String TIME = "time";
    private static final String METRIC = "metric";

    private final MetricHistory history = new MetricHistory();
    private final Numbers numbers;
    private final SupervisedTask task;

    /** Confined to the task. */
    private boolean isFirstStep = true;

    /** What is written down. */
    @FunctionalInterface
    public interface Numbers {
        /** Reports the current values, which are recorded for the time {@code nowMillis}. */
        void tell(SampleListener listener, long nowMillis);
    }

    private MetricHistoryRecorder(Numbers numbers, TaskSupervisor tasks) {
        this.numbers = numbers;
        task = tasks.task("metric-history", this::step);
    }

    /** Begins. Nothing is looked at in the first ten seconds, in which a node has other things to do. */
    public static MetricHistoryRecorder begin(Numbers numbers, TaskSupervisor tasks) {
        var keeper = new MetricHistoryRecorder(numbers, tasks);
        keeper.task.wake();
        return keeper;
    }

    private Duration step() throws InterruptedException {
        if (isFirstStep) {
            isFirstStep = false;
            return Duration.ofMillis(PERIOD_MILLIS);
        }
        // Waiting here keeps samples aligned after the backoff of a failed step, too.
        TimeUnit.MILLISECONDS.sleep(PERIOD_MILLIS - Math.floorMod(System.currentTimeMillis(), PERIOD_MILLIS));
        look();
        return Duration.ZERO;
    }

    /** Writes down the numbers as they are now. All nodes say the same times, so that they can be added up. */
    private void look() {
        long nowMillis = Math.floorDiv(System.currentTimeMillis() + PERIOD_MILLIS / 2, PERIOD_MILLIS) * PERIOD_MILLIS;
        numbers.tell(
                (metric, labels, values, value) ->
                        history.take(new MetricSeries(metric, labels, values), value, nowMillis),
                nowMillis);
        history.end(nowMillis);
    }

    /**
     * {@code history}, and how much there is of it.
     *
     * @param labels that metrics have
     */
    public List<SystemTableDefinition> tables(List<String> labels) {
        return List.of(history(labels), kept());
    }

    private SystemTableDefinition kept() {
        return SystemTableDefinition.whole(
                "history_kept",
                "Size and time range of the metric history.",
                List.of(
                        new SystemColumn(
                                "since",
                                SqlType.TIMESTAMPTZ,
                                "Time of the oldest sample; null until the first sample is taken."),
                        new SystemColumn(
                                "bytes",
                                SqlType.BIGINT,
                                "Memory used, in bytes; at most about " + MetricHistory.MOST_BYTES + "."),
                        new SystemColumn(
                                "left_out",
                                SqlType.BIGINT,
                                "Number of series omitted because of the limit of " + MetricHistory.MOST_SERIES + ".")),
                _ -> {
                    List<MetricHistoryBlock.View> blocks = history.read();
                    return List.of(Arrays.asList(
                            blocks.isEmpty()
                                    ? null
                                    : RelationTables.moment(Instant.ofEpochMilli(
                                            blocks.getFirst().startMillis())),
                            history.bytes(),
                            history.leftOut()));
                });
    }

    private SystemTableDefinition history(List<String> labels) {
        List<SystemColumn> columns = new ArrayList<>(List.of(
                new SystemColumn(TIME, SqlType.TIMESTAMPTZ, "Sample time, aligned to ten seconds on all nodes."),
                new SystemColumn(METRIC, SqlType.TEXT, "Metric name, as listed in docs/reference/metrics.md."),
                new SystemColumn(
                        "value", SqlType.DOUBLE, "Sample value. Counters count from process start, as in a scrape.")));
        List<String> sought = new ArrayList<>(List.of(TIME, METRIC));
        for (String label : labels) {
            String name = SystemColumn.named(label);
            columns.add(new SystemColumn(
                    name, SqlType.TEXT, "Value of the label " + label + "; null if the metric does not have it."));
            sought.add(name);
        }
        return new SystemTableDefinition(
                "history",
                "Samples of every counter and gauge, taken every ten seconds and kept for six hours.",
                columns,
                sought,
                (_, bounds) -> () -> new MetricHistoryRows(history.read(), labels, wanted(labels, bounds)));
    }

    private static MetricHistoryFilter wanted(List<String> labels, List<Bound> bounds) {
        MetricHistoryFilter wanted = MetricHistoryFilter.ALL;
        for (Bound bound : bounds) {
            wanted = switch (bound.column()) {
                case TIME -> wanted.at(millis(bound.least(), Long.MIN_VALUE), millis(bound.most(), Long.MAX_VALUE));
                case METRIC -> wanted.where(series -> isWithin(series.metric(), bound));
                default -> {
                    String label = labels.stream()
                            .filter(each -> SystemColumn.named(each).equals(bound.column()))
                            .findFirst()
                            .orElseThrow();
                    yield wanted.where(series -> isWithin(series.value(label), bound));
                }
            };
        }
        return wanted;
    }

    private static long millis(@Nullable Object time, long otherwise) {
        return time instanceof OffsetDateTime at ? at.toInstant().toEpochMilli() : otherwise;
    }

    /** Applies only equality bounds. String ranges are left to the SQL engine, which uses its own collation. */
    private static boolean isWithin(@Nullable String value, Bound bound) {
        return bound.least() == null || !bound.least().equals(bound.most()) || Objects.equals(value, bound.least());
    }

    /** Stops sampling metrics, and waits up to {@link #PATIENCE} for a sample in progress. */
    @Override
    public void close() {
        task.close(PATIENCE);
    }
}
