package io.headgate.node.warmup;

import static io.headgate.telemetry.ColumnOutput.gauge;
import static io.headgate.telemetry.StatusColumn.count;
import static io.headgate.telemetry.StatusColumn.items;
import static io.headgate.telemetry.StatusColumn.word;

import io.headgate.telemetry.Relation;
import io.headgate.telemetry.StatusColumn;
import java.util.List;

/** The status row of a node's warm-up. */
public record WarmUpRow(String state, double seconds, long requests, List<String> features) {
    static final String RUNNING = "running";
    static final String FINISHED = "finished";
    static final String TIMED_OUT = "timed-out";
    static final String STARVED = "starved";
    static final String FAILED = "failed";

    public static final Relation<WarmUpRow> RELATION = Relation.<WarmUpRow>of("warmUp")
            .with(
                    word(
                            "state",
                            "State of the warm-up.",
                            List.of(RUNNING, FINISHED, TIMED_OUT, STARVED, FAILED),
                            WarmUpRow::state),
                    StatusColumn.seconds(
                            "seconds",
                            "Duration of the JIT warm-up.",
                            WarmUpRow::seconds,
                            gauge("headgate_warm_up_seconds")),
                    count("requests", "Requests that the warm-up has sent.", WarmUpRow::requests),
                    items("features", "Features that the warm-up exercises.", String.class, WarmUpRow::features));

    public WarmUpRow {
        features = List.copyOf(features);
    }
}
