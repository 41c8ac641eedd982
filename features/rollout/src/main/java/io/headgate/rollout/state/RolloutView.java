package io.headgate.rollout.state;

import io.headgate.rollout.analysis.SignalAnomaly;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A rollout as operators see it, with the current reports of its nodes. Its fields are part of the JSON output.
 *
 * @param state as in {@link Rollout#state}
 * @param summary as in {@link Rollout#words}
 * @param stage the number of the current or last stage; 0 before the first
 * @param revision the revision that it was promoted to; otherwise 0
 */
public record RolloutView(
        long number,
        String state,
        String summary,
        String time,
        String author,
        String message,
        String objects,
        long base,
        int bakeSeconds,
        int stage,
        List<RolloutStage> stages,
        List<RolloutResult.Evidence> evidence,
        long revision,
        List<Node> nodes) {

    /** A node's report, as in {@link NodeAnalysis}. */
    public record Node(
            String node,
            @Nullable String site,
            NodeAnalysis.Serving serving,
            int seconds,
            long successes,
            List<SignalAnomaly> anomalies) {}

    public static RolloutView of(Rollout rollout, List<NodeAnalysis> analyses) {
        RolloutRequest request = rollout.request();
        RolloutResult result = rollout.result();
        return new RolloutView(
                rollout.number(),
                rollout.state(),
                rollout.words(),
                request.attribution().time(),
                request.attribution().author(),
                request.attribution().message(),
                request.objects(),
                request.base(),
                request.bakeSeconds(),
                rollout.progress().stage() + 1,
                rollout.progress().stages(),
                result == null ? List.of() : result.evidence(),
                result == null ? 0 : result.revision(),
                analyses.stream()
                        .map(each -> new Node(
                                each.node(),
                                each.site(),
                                each.serving(),
                                each.seconds(),
                                each.successes(),
                                each.anomalies(SignalAnomaly.Level.SUSPECT)))
                        .toList());
    }
}
