package io.headgate.cli.cluster.check;

import io.headgate.cli.ProgressReporter;
import io.headgate.cli.StoreClientOptions;
import io.headgate.cli.cluster.check.ClusterFinding.Level;
import io.headgate.etcd.EtcdAccessDenied;
import io.headgate.etcd.EtcdMethods;
import io.headgate.etcd.EtcdProto.MemberListRequest;
import io.headgate.etcd.EtcdProto.MemberListResponse;
import io.headgate.etcd.EtcdProto.StatusRequest;
import io.headgate.telemetry.TextTable;
import io.headgate.telemetry.TextTable.Column;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** {@code headgate cluster check}: runs the production checklist against a live cluster. */
@Command(
        name = "check",
        description = {
            "Check the quorum, nodes, DNS zones, backups, certificates, clocks and versions of a running cluster."
                    + " Changes nothing.",
            "Fails if there is a critical finding, or if a member or the store cannot be read."
        },
        mixinStandardHelpOptions = true)
public final class ClusterCheckCommand implements Callable<Integer> {
    @Spec
    private CommandSpec spec = CommandSpec.create();

    @Mixin
    private StoreClientOptions client = new StoreClientOptions();

    @Option(
            names = "--member-site",
            paramLabel = "NAME=SITE",
            split = ",",
            description = "The site of a member that reports none, such as one of etcd or a hand-made witness.")
    private Map<String, String> memberSites = new TreeMap<>();

    @Override
    public Integer call() throws InterruptedException {
        return client.run(session -> {
            ClusterSnapshot cluster = snapshot(session);
            List<ClusterFinding> found = ClusterChecklist.of(cluster);
            client.print(text(found), found);
            return count(found, Level.CRITICAL) > 0 || !cluster.isComplete()
                    ? CommandLine.ExitCode.SOFTWARE
                    : CommandLine.ExitCode.OK;
        });
    }

    private ClusterSnapshot snapshot(StoreClientOptions.Session session) throws InterruptedException {
        try (ProgressReporter progress = ProgressReporter.on(spec)) {
            progress.isAt(() -> "listing the members at " + session.endpoint());
            MemberListResponse list = session.call(EtcdMethods.MEMBER_LIST, MemberListRequest.getDefaultInstance());
            List<String> names =
                    list.getMembersList().stream().map(ClusterSurvey::name).toList();
            memberSites.forEach((name, site) -> {
                if (!names.contains(name) || site.isBlank()) {
                    throw new ParameterException(
                            spec.commandLine(),
                            "--member-site " + name + "=" + site + " (expected: NAME=SITE, where NAME is one of "
                                    + NameList.of(names.stream()) + ")");
                }
            });
            try (var survey =
                    new ClusterSurvey(client.access(), session.endpoint(), mayHaveLeader(session), client.timeout())) {
                return survey.take(list, memberSites, progress);
            }
        }
    }

    private static boolean mayHaveLeader(StoreClientOptions.Session session) {
        try {
            return session.call(EtcdMethods.STATUS, StatusRequest.getDefaultInstance())
                            .getLeader()
                    != 0;
        } catch (EtcdAccessDenied _) {
            return true;
        }
    }

    private static String text(List<ClusterFinding> found) {
        var table =
                new TextTable(Column.text("SEVERITY"), Column.text("CHECK"), Column.text("WHERE"), Column.text("WHAT"));
        Map<Object, List<ClusterFinding>> groups = new LinkedHashMap<>();
        for (ClusterFinding finding : found) {
            // One cause, such as a lost quorum, prevents many checks.
            Object key = finding.severity() == Level.UNKNOWN ? List.of(finding.message(), finding.expected()) : finding;
            groups.computeIfAbsent(key, _ -> new ArrayList<>()).add(finding);
        }
        groups.values().forEach(group -> addRows(table, group));
        return table.render()
                + List.of(Level.values()).reversed().stream()
                        .map(level -> count(found, level) + " " + word(level))
                        .collect(Collectors.joining(", ", "\n", "\n"));
    }

    private static void addRows(TextTable table, List<ClusterFinding> group) {
        ClusterFinding first = group.getFirst();
        List<String> ids = group.stream().map(ClusterFinding::id).distinct().toList();
        List<String> subjects =
                group.stream().map(ClusterFinding::subject).distinct().toList();
        table.row(
                word(first.severity()),
                ids.size() == 1 ? first.id() : "several",
                subjects.size() == 1 ? first.subject() : "several",
                first.message());
        if (ids.size() > 1) {
            table.row("", "", "", "checks: " + String.join(", ", ids));
        }
        if (subjects.size() > 1) {
            table.row("", "", "", "where: " + NameList.of(subjects.stream()));
        }
        if (!first.expected().isEmpty()) {
            table.row("", "", "", "fix: " + first.expected());
        }
    }

    private static String word(Level level) {
        return level.name().toLowerCase(Locale.ROOT);
    }

    private static long count(List<ClusterFinding> found, Level level) {
        return found.stream().filter(finding -> finding.severity() == level).count();
    }
}
