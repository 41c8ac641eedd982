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
                    text("name", "The name of the target.", row -> row.plan.name(), shown("NAME")),
                    text(
                            "pool",
                            "The pool whose requests the replicas serve.",
                            row -> row.plan.config().pool(),
                            shown("POOL")),
                    text("site", "Where they are; empty if that has no name.", ScalingStatus::site),
                    word(
                            "state",
                            "Whether the size stays (settled), changes, or is somebody else's (stopped).",
                            STATES,
                            ScalingStatus::state,
                            shown("STATE")),
                    count(
                            "replicas",
                            "How many there are to be.",
                            row -> row.order == null ? 0 : row.order.size(),
                            gauge("headgate_scaling_replicas"),
                            shown("REPLICAS")),
                    count(
                            "serving",
                            "Endpoints of the target that get new clients from this node.",
                            ScalingStatus::serving,
                            gauge("headgate_scaling_serving"),
                            shown("SERVING")),
                    count(
                            "wanted",
                            "How many the load asks for.",
                            row -> row.order == null ? 0 : row.order.wanted(),
                            gauge("headgate_scaling_wanted"),
                            shown("WANTED")),
                    count(
                            "min",
                            "The fewest that there are.",
                            row -> row.plan.config().least(),
                            gauge("headgate_scaling_min"),
                            shown("MIN")),
                    count(
                            "max",
                            "The most that there are.",
                            row -> row.plan.config().most(),
                            gauge("headgate_scaling_max"),
                            shown("MAX")),
                    count(
                            "waiting",
                            "Requests that wait here for the pool to wake.",
                            row -> row.use == null ? 0 : row.use.waiting(),
                            gauge("headgate_scaling_waiting"),
                            shown("WAITING")),
                    time(
                            "since",
                            "Since when it is in this state; null: nothing has been decided yet.",
                            row -> row.order == null ? null : Instant.ofEpochMilli(row.order.sinceMillis())),
                    text("why", "Why there are so many.", row -> row.order == null ? "" : row.order.why()),
                    optionalText(
                            "problem",
                            "Why the last change came to nothing; null: nothing is wrong.",
                            row -> row.order == null ? null : row.order.problem()),
                    optionalText(
                            "notice",
                            "What should be looked at although no change has failed; null: nothing.",
                            row -> row.order == null ? null : row.order.notice()),
                    optionalText(
                            "held",
                            "Why the size stays, whatever the load is; null: it does not.",
                            row -> row.order == null ? null : row.order.held()),
                    words(
                            "WHY",
                            row -> row.has("problem")
                                    ? "PROBLEM: " + row.text("problem")
                                    : row.has("notice")
                                            ? "PROBLEM: " + row.text("notice")
                                            : row.has("held") ? "stays, as " + row.text("held") : row.text("why")));

    private String site() {
        String site = plan.config().site();
        return site == null ? "" : site;
    }

    private String state() {
        return order == null ? UNKNOWN : order.state();
    }
}
