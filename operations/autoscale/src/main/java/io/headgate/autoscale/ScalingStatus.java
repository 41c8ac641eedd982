package io.headgate.autoscale;

import static io.headgate.telemetry.ColumnOutput.gauge;
import static io.headgate.telemetry.ColumnOutput.shown;
import static io.headgate.telemetry.StatusColumn.count;
import static io.headgate.telemetry.StatusColumn.optionalText;
import static io.headgate.telemetry.StatusColumn.text;
import static io.headgate.telemetry.StatusColumn.time;
import static io.headgate.telemetry.StatusColumn.word;
import static io.headgate.telemetry.StatusColumn.words;

import io.headgate.autoscale.control.PoolLoad;
import io.headgate.autoscale.control.ScalingDecision;
import io.headgate.autoscale.control.ScalingDecision.Stage;
import io.headgate.autoscale.control.ScalingPlan;
import io.headgate.telemetry.Relation;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The status of one scaling target on one node, as a row of the {@code scaling} relation.
 *
 * @param order null: nothing has been decided yet
 * @param serving replicas whose clients come by this node's pool
 * @param use what this node's clients want of the pool
 */
public record ScalingStatus(
        ScalingPlan plan,
        @Nullable ScalingDecision order,
        long serving,
        @Nullable PoolLoad use) {
    private static final String UNKNOWN = "unknown";

    /** Words of a stage, and two more: nobody knows, and nobody is wanted. */
    private static final List<String> STATES = Stream.concat(
                    Arrays.stream(Stage.values()).map(Stage::word), Stream.of(ScalingDecision.ASLEEP, UNKNOWN))
            .toList();

    /** All that there is to see of one. */
    public static final Relation<ScalingStatus> RELATION = Relation.<ScalingStatus>of("scaling")
            .labelled("scaling", row -> row.plan.name())
            .with(
                    text("name", "The name of the scaling entry.", row -> row.plan.name(), shown("NAME")),
                    text(
                            "pool",
                            "The pool whose requests the replicas serve.",
                            row -> row.plan.config().pool(),
                            shown("POOL")),
                    text("site", "The replicas' site; empty for the unnamed site.", ScalingStatus::site),
                    word(
                            "state",
                            "Whether the size is stable (settled), changing, or managed by something else (stopped).",
                            STATES,
                            ScalingStatus::state,
                            shown("STATE")),
                    count(
                            "replicas",
                            "The number of replicas that the autoscaler has set.",
                            row -> row.order == null ? 0 : row.order.size(),
                            gauge("headgate_scaling_replicas"),
                            shown("REPLICAS")),
                    count(
                            "serving",
                            "Replicas to which this node sends new clients.",
                            ScalingStatus::serving,
                            gauge("headgate_scaling_serving"),
                            shown("SERVING")),
                    count(
                            "wanted",
                            "The number of replicas that the load requires.",
                            row -> row.order == null ? 0 : row.order.wanted(),
                            gauge("headgate_scaling_wanted"),
                            shown("WANTED")),
                    count(
                            "min",
                            "The minimum number of replicas.",
                            row -> row.plan.config().least(),
                            gauge("headgate_scaling_min"),
                            shown("MIN")),
                    count(
                            "max",
                            "The maximum number of replicas.",
                            row -> row.plan.config().most(),
                            gauge("headgate_scaling_max"),
                            shown("MAX")),
                    count(
                            "waiting",
                            "Requests waiting on this node for the pool to scale up from zero.",
                            row -> row.use == null ? 0 : row.use.waiting(),
                            gauge("headgate_scaling_waiting"),
                            shown("WAITING")),
                    time(
                            "since",
                            "When this state began; null before the first decision.",
                            row -> row.order == null ? null : Instant.ofEpochMilli(row.order.sinceMillis())),
                    text("why", "The reason for the current size.", row -> row.order == null ? "" : row.order.why()),
                    optionalText(
                            "problem",
                            "Why the last change failed; null if it did not.",
                            row -> row.order == null ? null : row.order.problem()),
                    optionalText(
                            "notice",
                            "A warning other than a failed change, such as missing metrics; null if none.",
                            row -> row.order == null ? null : row.order.notice()),
                    optionalText(
                            "held",
                            "Why the size is held regardless of load; null if it is not held.",
                            row -> row.order == null ? null : row.order.held()),
                    words(
                            "WHY",
                            row -> row.has("problem")
                                    ? "PROBLEM: " + row.text("problem")
                                    : row.has("notice")
                                            ? "PROBLEM: " + row.text("notice")
                                            : row.has("held") ? "held because " + row.text("held") : row.text("why")));

    private String site() {
        String site = plan.config().site();
        return site == null ? "" : site;
    }

    private String state() {
        return order == null ? UNKNOWN : order.state();
    }
}
