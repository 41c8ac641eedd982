package io.headgate.cli.cluster.check;

import static io.headgate.cli.cluster.check.ClusterFinding.critical;
import static io.headgate.cli.cluster.check.ClusterFinding.passed;
import static io.headgate.cli.cluster.check.ClusterFinding.unknown;
import static io.headgate.cli.cluster.check.ClusterFinding.warning;

import io.headgate.member.backup.BackupRecord;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.stream.Stream;

/** Checks that members in two sites have recent, verified scheduled backups. Sans-I/O. */
final class BackupRules {
    private BackupRules() {}

    static List<ClusterFinding> of(ClusterSnapshot cluster) {
        if (cluster.isEtcd()) {
            return List.of(unknown(
                    "backups",
                    "store",
                    "not checked: etcd does not record its backups",
                    "schedule etcdctl snapshot save in two sites, and test a restore"));
        }
        return cluster.backups().check("backups", "store", records -> of(cluster, records));
    }

    private static List<ClusterFinding> of(ClusterSnapshot cluster, List<BackupRecord> stored) {
        List<BackupRecord> records = stored.stream()
                .filter(record ->
                        cluster.members().stream().anyMatch(each -> each.name().equals(record.member())))
                .toList();
        if (records.isEmpty()) {
            return List.of(critical(
                    "backups",
                    "store",
                    "no member makes scheduled backups",
                    "set member.backups in the node files of members in two sites"));
        }
        List<ClusterFinding> found = new ArrayList<>();
        List<String> recent = new ArrayList<>();
        for (BackupRecord record : records) {
            boolean isOverdue = record.isOverdue(cluster.now());
            if (!isOverdue) {
                recent.add(record.member());
            }
            if (isOverdue || record.lastError() != null) {
                found.add(warning(
                        "backups",
                        "members." + record.member(),
                        describe(record),
                        "check that the member runs and can write to the destination of member.backups"));
            }
        }
        found.add(coverage(cluster, recent));
        return Collections.unmodifiableList(found);
    }

    private static String describe(BackupRecord record) {
        Instant last = record.lastVerified();
        return (last == null
                        ? "has no verified backup"
                        : "its last verified backup is from " + last.truncatedTo(ChronoUnit.SECONDS))
                + (record.lastError() == null ? "" : "; the last attempt failed: " + record.lastError());
    }

    private static ClusterFinding coverage(ClusterSnapshot cluster, List<String> recent) {
        if (recent.isEmpty()) {
            return critical(
                    "backups",
                    "store",
                    "no member has a verified backup from its last two intervals",
                    "run headgate store backup now, then correct the members' findings");
        }
        List<String> sites = recent.stream()
                .flatMap(member -> Stream.ofNullable(cluster.siteOf(member)))
                .distinct()
                .toList();
        if (sites.size() > 1) {
            return passed("backups", "store", "recent verified backups are made in " + NameList.of(sites.stream()));
        }
        String madeBy = "recent verified backups are made by " + NameList.of(recent.stream());
        return recent.size() > 1 && recent.stream().anyMatch(member -> cluster.siteOf(member) == null)
                ? unknown(
                        "backups",
                        "store",
                        madeBy + ", whose sites are not all known",
                        "state them with --member-site NAME=SITE")
                : warning(
                        "backups",
                        "store",
                        madeBy + ", in one site only",
                        "set member.backups on a member in another site");
    }
}
