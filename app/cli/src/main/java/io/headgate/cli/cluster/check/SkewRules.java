package io.headgate.cli.cluster.check;

import static io.headgate.cli.cluster.check.ClusterFinding.orPassed;
import static io.headgate.cli.cluster.check.ClusterFinding.passed;
import static io.headgate.cli.cluster.check.ClusterFinding.unknown;
import static io.headgate.cli.cluster.check.ClusterFinding.warning;

import io.headgate.cli.cluster.check.ClusterFinding.Level;
import io.headgate.cli.cluster.check.ClusterSnapshot.DataFormat;
import io.headgate.cli.cluster.check.ClusterSnapshot.MemberState;
import io.headgate.cli.cluster.check.ClusterSnapshot.Nodes;
import io.headgate.cli.cluster.check.ClusterSnapshot.StoreMemberView;
import io.headgate.fleet.membership.NodeReport;
import io.headgate.fleet.membership.NodeRow;
import io.headgate.member.ClockOffset;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Checks that the machines agree on the time, the release and the store's data format. Sans-I/O. */
final class SkewRules {
    /** As in {@code drill ready}: logs become confusing at seconds, and tokens and certificates fail at minutes. */
    private static final Duration TOLERATED = Duration.ofSeconds(5);

    private static final Duration HARMFUL = Duration.ofMinutes(1);
    private static final String NTP = "check NTP on that machine and on this one";

    private SkewRules() {}

    static List<ClusterFinding> of(ClusterSnapshot cluster) {
        return Stream.of(
                        memberClocks(cluster),
                        cluster.nodes().check("clocks", "nodes", nodes -> nodeClocks(cluster, nodes)),
                        versions(cluster),
                        format(cluster))
                .flatMap(List::stream)
                .toList();
    }

    private static List<ClusterFinding> memberClocks(ClusterSnapshot cluster) {
        List<ClusterFinding> found = new ArrayList<>();
        boolean isAcceptedElsewhere =
                cluster.members().stream().anyMatch(member -> member.state().value() != null);
        for (StoreMemberView member : cluster.members()) {
            String subject = member.subject();
            // A clock that is far off cannot be read, because TLS fails first.
            if (isAcceptedElsewhere && member.failsOnCertificateDates()) {
                found.add(warning(
                        "clocks",
                        subject,
                        "its clock is probably wrong: " + member.state().failure(),
                        NTP));
                continue;
            }
            found.addAll(member.state()
                    .check(
                            "clocks",
                            subject,
                            state -> state.clock().check("clocks", subject, at -> clock(subject, at))));
        }
        return orPassed(
                found, "clocks", "store", "every member's clock is within " + TOLERATED.toSeconds() + "s of this one");
    }

    private static List<ClusterFinding> clock(String subject, ClockOffset offset) {
        boolean isAhead = offset.min().isPositive();
        Duration atLeast = isAhead ? offset.min() : offset.max().negated();
        if (atLeast.compareTo(TOLERATED) > 0) {
            return List.of(new ClusterFinding(
                    "clocks",
                    atLeast.compareTo(HARMFUL) > 0 ? Level.CRITICAL : Level.WARNING,
                    subject,
                    "its clock is " + atLeast.toSeconds() + "s " + (isAhead ? "ahead of" : "behind") + " this one",
                    NTP));
        }
        return offset.max().compareTo(TOLERATED) > 0 || offset.min().negated().compareTo(TOLERATED) > 0
                ? List.of(unknown(
                        "clocks",
                        subject,
                        "its clock is between " + offset.min().toSeconds() + "s and "
                                + offset.max().toSeconds() + "s ahead of this one",
                        NTP))
                : List.of();
    }

    /** A report has only the time at which a revision became active, which can reveal skew but not exclude it. */
    private static List<ClusterFinding> nodeClocks(ClusterSnapshot cluster, Nodes nodes) {
        List<ClusterFinding> found = new ArrayList<>();
        List<String> unmeasured = new ArrayList<>();
        for (NodeReport node : nodes.reports()) {
            if (cluster.members().stream().noneMatch(member -> member.name().equals(node.node()))) {
                String skew = NodeRow.clockSkew(node, nodes.newest(), cluster.now());
                if (skew.isEmpty()) {
                    unmeasured.add(node.node());
                } else {
                    found.add(warning("clocks", "nodes." + node.node(), skew, "check NTP on both machines"));
                }
            }
        }
        if (!unmeasured.isEmpty()) {
            found.add(unknown(
                    "clocks",
                    "nodes",
                    "the reports of " + NameList.of(unmeasured.stream()) + " show no skew, but cannot exclude it",
                    "monitor NTP on nodes that are not members"));
        }
        return found;
    }

    private static List<ClusterFinding> versions(ClusterSnapshot cluster) {
        SortedMap<String, String> versions = new TreeMap<>();
        SortedSet<String> silent = new TreeSet<>();
        for (StoreMemberView member : cluster.members()) {
            MemberState state = member.state().value();
            if (state != null && state.version() != null) {
                versions.put(member.name(), state.version());
            } else {
                silent.add(member.name());
            }
        }
        List<ClusterFinding> found = new ArrayList<>();
        if (cluster.isEtcd()) {
            found.addAll(agreement("store", "etcd", versions, silent));
            versions.clear();
            silent.clear();
        }
        for (NodeReport node : cluster.reports()) {
            if (node.version() != null) {
                versions.put(node.node(), node.version());
            } else {
                silent.add(node.node());
            }
        }
        silent.removeAll(versions.keySet());
        found.addAll(agreement("machines", "Headgate", versions, silent));
        found.addAll(cluster.nodes().check("versions", "nodes", _ -> List.of()));
        return found;
    }

    private static List<ClusterFinding> agreement(
            String subject, String program, SortedMap<String, String> versions, Set<String> silent) {
        SortedMap<String, List<String>> byVersion = new TreeMap<>();
        versions.forEach((name, version) ->
                byVersion.computeIfAbsent(version, _ -> new ArrayList<>()).add(name));
        String running = byVersion.entrySet().stream()
                .map(each -> program + " " + each.getKey() + " runs on " + NameList.of(each.getValue().stream()))
                .collect(Collectors.joining("; "));
        if (byVersion.size() > 1) {
            return List.of(warning("versions", subject, running, "finish the upgrade"));
        }
        if (!silent.isEmpty()) {
            return List.of(unknown(
                    "versions",
                    subject,
                    (running.isEmpty() ? "" : running + "; ") + "no version is reported by "
                            + NameList.of(silent.stream()),
                    "start them and apply a configuration; for an older release, run headgate status there"));
        }
        return running.isEmpty() ? List.of() : List.of(passed("versions", subject, running));
    }

    private static List<ClusterFinding> format(ClusterSnapshot cluster) {
        if (cluster.isEtcd()) {
            return List.of();
        }
        String id = "store-format";
        DataFormat format = cluster.states().stream()
                .flatMap(state -> Stream.ofNullable(state.format()))
                .max(Comparator.comparingInt(DataFormat::newest).thenComparingInt(DataFormat::agreed))
                .orElse(null);
        if (format == null || format.newest() == 0) {
            return List.of(unknown(id, "store", "no member reports its data format", "run headgate store format"));
        }
        String writes = "the store writes format " + format.agreed();
        return List.of(
                format.agreed() >= format.newest()
                        ? passed(id, "store", writes + ", the newest")
                        : warning(
                                id,
                                "store",
                                writes + ", although a member supports " + format.newest(),
                                format.isHeld()
                                        ? "release the hold with headgate store format"
                                        : "upgrade or start the members that headgate store format waits for"));
    }
}
