package io.headgate.rollout.control;

import io.headgate.rollout.analysis.SignalAnomaly;
import io.headgate.rollout.analysis.SignalModel;
import io.headgate.rollout.state.NodeAnalysis;
import io.headgate.rollout.state.NodeAnalysis.Serving;
import io.headgate.rollout.state.RolloutProgress;
import io.headgate.rollout.state.RolloutResult.Evidence;
import java.util.Collection;
import java.util.List;
import java.util.Objects;

/** Compares the alarms of the nodes that serve a candidate with the other nodes' reports. Immutable. */
final class PeerComparison {
    /** An alarm this soon after a node's activation began with it. */
    private static final int FRESH_SECONDS = 15;

    private static final int MAX_EVIDENCE = 5;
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

    /** Returns some of the alarms that no comparable node on the stable revision shares. */
    List<Evidence> unexplained() {
        return candidates.stream()
                .flatMap(node -> node.anomalies(SignalAnomaly.Level.ALARM).stream()
                        .filter(alarm -> peers(node, alarm).stream().noneMatch(peer -> alarm.isAmong(peer.anomalies())))
                        .map(alarm -> new Evidence(
                                node.node(),
                                alarm,
                                peers(node, alarm).stream()
                                        .map(NodeAnalysis::node)
                                        .limit(MAX_NAMED_PEERS)
                                        .toList())))
                .limit(MAX_EVIDENCE)
                .toList();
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
     * Returns whether an outage could explain the evidence as well as the candidate does: several nodes have begun to
     * fail together, long after some of them got the candidate, and no node on the stable revision is at the same site.
     */
    boolean isAmbiguous(Evidence evidence) {
        NodeAnalysis node = candidates.stream()
                .filter(each -> each.node().equals(evidence.node()))
                .findFirst()
                .orElseThrow();
        List<NodeAnalysis> failing = candidates.stream()
                .filter(each -> evidence.anomaly().isAmong(each.anomalies()))
                .toList();
        return failing.size() > 1
                && failing.stream().anyMatch(each -> each.candidateSeconds() >= FRESH_SECONDS)
                && peers(node, evidence.anomaly()).stream().noneMatch(peer -> Objects.equals(peer.site(), node.site()));
    }
}
