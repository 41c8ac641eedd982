package io.headgate.cli.cluster.check;

import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/** Applies all rules to a snapshot. Sans-I/O. */
final class ClusterChecklist {
    private ClusterChecklist() {}

    /** Returns the findings, the worst first. */
    static List<ClusterFinding> of(ClusterSnapshot cluster) {
        return Stream.of(
                        QuorumRules.of(cluster),
                        NodeRules.of(cluster),
                        BackupRules.of(cluster),
                        CredentialRules.of(cluster),
                        SkewRules.of(cluster))
                .flatMap(List::stream)
                .sorted(Comparator.comparing(ClusterFinding::severity).reversed())
                .toList();
    }
}
