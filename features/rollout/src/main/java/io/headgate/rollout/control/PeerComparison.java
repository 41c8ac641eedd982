package io.headgate.rollout.control;

import io.headgate.rollout.analysis.SignalAnomaly;
import io.headgate.rollout.analysis.SignalModel;
import io.headgate.rollout.state.NodeAnalysis;
import io.headgate.rollout.state.NodeAnalysis.Serving;
import io.headgate.rollout.state.RolloutProgress;
import io.headgate.rollout.state.RolloutResult.Evidence;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

/** Compares the alarms of the nodes that serve a candidate with the other nodes' reports. Immutable. */
final class PeerComparison {
    private static final int MAX_NAMED_PEERS = 3;

    private final List<NodeAnalysis> candidates;
    private final List<NodeAnalysis> stable;

    PeerComparison(RolloutProgress progress, Collection<NodeAnalysis> reports) {
        candidates = reports.stream()
                .filter(node -> node.serving() == Serving.CANDIDATE
                        && progress.selected().containsKey(node.node()))
                .toList();
        stable = reports.stream()
                .filter(node -> node.serving() == Serving.STABLE)
                .toList();
    }

    /** Returns the reports of the selected nodes that serve the candidate. */
    List<NodeAnalysis> candidates() {
        return candidates;
    }

    /** Returns the anomalies of at least this level that no comparable node on the stable revision shares. */
    List<Evidence> unexplained(SignalAnomaly.Level level) {
        List<Evidence> all = new ArrayList<>();
        for (NodeAnalysis node : candidates) {
            for (SignalAnomaly anomaly : node.anomalies(level)) {
                List<NodeAnalysis> peers = peers(node, anomaly);
                if (peers.stream().noneMatch(peer -> anomaly.isAmong(peer.anomalies()))) {
                    all.add(new Evidence(
                            node.node(),
                            anomaly,
                            peers.stream()
                                    .map(NodeAnalysis::node)
                                    .limit(MAX_NAMED_PEERS)
                                    .toList()));
                }
            }
        }
        return all;
    }

    /** Returns the report from which the evidence comes. */
    NodeAnalysis source(Evidence evidence) {
        return candidates.stream()
                .filter(each -> each.node().equals(evidence.node()))
                .findFirst()
                .orElseThrow();
    }

    /** Returns whether other nodes at the same site serve the candidate to clients, and none has the anomaly. */
    boolean isIsolated(Evidence evidence) {
        NodeAnalysis node = source(evidence);
        List<NodeAnalysis> others = candidates.stream()
                .filter(other -> !other.node().equals(node.node())
                        && Objects.equals(other.site(), node.site())
                        && other.successes() > 0)
                .toList();
        return !others.isEmpty() && failing(evidence).count() == 1;
    }

    private Stream<NodeAnalysis> failing(Evidence evidence) {
        return candidates.stream().filter(each -> evidence.anomaly().isAmong(each.anomalies()));
    }

    /** Nodes at the same site share their backends and network, so other sites count only if there are none. */
    private List<NodeAnalysis> peers(NodeAnalysis node, SignalAnomaly alarm) {
        if (SignalModel.of(alarm.signal()).cause() == SignalModel.Cause.CHECK) {
            return stable;
        }
        List<NodeAnalysis> busy = stable.stream()
                .filter(peer ->
                        peer.requestsPerSecond() > 0 || !peer.anomalies().isEmpty())
                .toList();
        List<NodeAnalysis> local = busy.stream()
                .filter(peer -> Objects.equals(peer.site(), node.site()))
                .toList();
        return local.isEmpty() ? busy : local;
    }

    /**
     * Returns whether an outage could explain the evidence as well as the candidate does: several nodes fail together,
     * and no node on the stable revision is at the same site.
     */
    boolean isAmbiguous(Evidence evidence) {
        NodeAnalysis node = source(evidence);
        return failing(evidence).count() > 1
                && peers(node, evidence.anomaly()).stream().noneMatch(peer -> Objects.equals(peer.site(), node.site()));
    }
}
