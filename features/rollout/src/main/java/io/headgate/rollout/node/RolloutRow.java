package io.headgate.rollout.node;

import static io.headgate.telemetry.ColumnOutput.gauge;
import static io.headgate.telemetry.ColumnOutput.notInJson;
import static io.headgate.telemetry.ColumnOutput.shown;
import static io.headgate.telemetry.StatusColumn.count;
import static io.headgate.telemetry.StatusColumn.counts;
import static io.headgate.telemetry.StatusColumn.flag;
import static io.headgate.telemetry.StatusColumn.part;
import static io.headgate.telemetry.StatusColumn.text;
import static io.headgate.telemetry.StatusColumn.time;
import static io.headgate.telemetry.StatusColumn.word;
import static io.headgate.telemetry.StatusColumn.words;

import io.headgate.rollout.state.Rollout;
import io.headgate.rollout.state.RolloutResult;
import io.headgate.telemetry.Relation;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * The running or last rollout, as one node has last read it.
 *
 * @param isCandidate whether the node serves a candidate
 * @param stageSeconds for how long the node has known the current stage; 0 once the rollout has ended
 */
public record RolloutRow(Rollout rollout, boolean isCandidate, long stageSeconds) {
    private static final List<String> STATES = Stream.concat(
                    Stream.of("running", "paused"),
                    Stream.of(RolloutResult.Kind.values()).map(RolloutResult.Kind::toString))
            .toList();

    private static final Relation<RolloutResult> RESULT = Relation.<RolloutResult>of("rolloutResult")
            .with(
                    time(
                            "time",
                            "Time when the rollout ended.",
                            result -> Instant.parse(result.time()),
                            gauge("headgate_rollout_ended_timestamp_seconds")
                                    .saying("Time when the last rollout ended, in seconds since 1970.")),
                    count("revision", "Revision that it was promoted to; otherwise 0.", RolloutResult::revision));

    public static final Relation<RolloutRow> RELATION = Relation.<RolloutRow>of("rollout")
            .titled("ROLLOUT")
            .with(
                    count(
                            "number",
                            "Number of the running or last rollout.",
                            row -> row.rollout.number(),
                            gauge("headgate_rollout_number")),
                    word("state", "State of the rollout.", STATES, row -> row.rollout.state(), shown("STATE")),
                    counts(
                            "states",
                            "1 for the state of the running or last rollout, 0 for the other states.",
                            RolloutRow::states,
                            gauge("headgate_rollout_state").by("state"),
                            notInJson()),
                    count(
                            "stage",
                            "Current or last stage of the rollout; 0 while the nodes measure their baseline.",
                            row -> row.rollout.progress().stage() + 1L,
                            gauge("headgate_rollout_stage")),
                    count(
                            "stages",
                            "Number of stages; 0 while the nodes measure their baseline.",
                            row -> row.rollout.progress().stages().size()),
                    count(
                            "stageSeconds",
                            "Seconds since this node saw the rollout enter its stage; 0 once the rollout has ended.",
                            RolloutRow::stageSeconds,
                            gauge("headgate_rollout_stage_seconds")),
                    count(
                            "bakeSeconds",
                            "Bake time of each stage of the rollout, in seconds.",
                            row -> row.rollout.request().bakeSeconds(),
                            gauge("headgate_rollout_bake_seconds")),
                    part("result", "End of the rollout; null while it runs.", RESULT, row -> row.rollout.result()),
                    flag(
                            "isCandidate",
                            "1 while this node serves the candidate of a rollout, otherwise 0.",
                            RolloutRow::isCandidate,
                            gauge("headgate_rollout_candidate")),
                    words("THIS NODE", row -> row.flag("isCandidate") ? "candidate" : "stable"),
                    text(
                            "objects",
                            "The objects that it changes.",
                            row -> row.rollout.request().objects(),
                            shown("OBJECTS")),
                    text(
                            "summary",
                            "Its progress, or its result and the reason.",
                            row -> row.rollout.words(),
                            shown("SUMMARY")));

    private Map<String, Long> states() {
        Map<String, Long> states = new LinkedHashMap<>();
        STATES.forEach(state -> states.put(state, state.equals(rollout.state()) ? 1L : 0L));
        return states;
    }
}
