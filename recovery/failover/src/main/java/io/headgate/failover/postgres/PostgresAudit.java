package io.headgate.failover.postgres;

import io.headgate.failover.DataStore;
import io.headgate.failover.DataStoreCheck;
import io.headgate.failover.DataStoreCheck.Result;
import io.headgate.failover.DataStoreException;
import io.headgate.failover.DataStoreException.Kind;
import io.headgate.failover.ExpectedState;
import io.headgate.failover.ReplicationStatus;
import io.headgate.failover.ReplicationStatus.Role;
import io.headgate.failover.Waits;
import io.headgate.failover.WriterCheck;
import io.headgate.failover.postgres.PostgresConnection.Row;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.function.Supplier;

/** The checks after a run: one writer, a commit returns, the standbys stream, and the archive fits the timeline. */
public record PostgresAudit(String store, PostgresCluster cluster, ExpectedState expected) {
    /** A synchronous standby needs a few seconds to reconnect. */
    private static final Duration COMMIT_TIMEOUT = Duration.ofSeconds(30);

    private static final Duration ARCHIVE_TIMEOUT = Duration.ofSeconds(30);

    /** Only a transaction that writes WAL waits for synchronous standbys. This one leaves nothing behind. */
    private static final String COMMIT = "BEGIN; CREATE TEMPORARY TABLE headgate_check () ON COMMIT DROP; COMMIT";

    private static final String ARCHIVER = """
            SELECT last_archived_wal AS archived, failed_count AS failures, last_failed_wal AS failed,
              last_failed_time > coalesce(last_archived_time, '-infinity') AS failing
            FROM pg_stat_archiver
            """;

    /**
     * Runs the checks.
     *
     * @param isGuarded as {@link DataStore#isGuarded}
     */
    public List<DataStoreCheck> run(boolean isGuarded) {
        var standings = new LinkedHashMap<String, ReplicationStatus>();
        cluster.nodes().forEach(node -> standings.put(node.name(), cluster.standingAlone(node)));
        var roles = new LinkedHashMap<String, Role>();
        standings.forEach((name, standing) -> roles.put(name, standing.role()));
        List<DataStoreCheck> checks = new ArrayList<>();
        checks.add(WriterCheck.of(store, roles, name -> cluster.node(name).site(), expected, isGuarded));
        List<PostgresNode> primaries = cluster.nodes().stream()
                .filter(node -> roles.get(node.name()) == Role.PRIMARY)
                .toList();
        if (primaries.size() == 1) {
            PostgresNode primary = primaries.getFirst();
            checks.add(check("commit", () -> commit(primary)));
            checks.add(check("standbys", () -> standbys(primary)));
            checks.add(check("archive", () -> archive(primary, standings.values())));
        }
        return checks;
    }

    private record Verdict(Result result, String detail) {}

    private DataStoreCheck check(String id, Supplier<Verdict> check) {
        try {
            Verdict verdict = check.get();
            return new DataStoreCheck(store, id, verdict.result, verdict.detail);
        } catch (DataStoreException e) {
            return new DataStoreCheck(store, id, Result.UNKNOWN, String.valueOf(e.getMessage()));
        }
    }

    private Verdict commit(PostgresNode primary) {
        try (PostgresConnection session = cluster.open(primary, COMMIT_TIMEOUT)) {
            Row backend = session.row(
                    "SELECT pg_backend_pid() AS pid, current_setting('synchronous_standby_names') AS names");
            try {
                session.run(COMMIT);
            } catch (DataStoreException e) {
                return e.kind() == Kind.UNREACHABLE
                        ? commitTimedOut(primary, backend)
                        : new Verdict(Result.FAILED, "A test commit failed: " + e.getMessage());
            }
            String suspended = SynchronousSuspension.suspended(session);
            return new Verdict(
                    Result.PASSED,
                    "A test commit on " + primary.name() + " succeeded."
                            + (suspended.isEmpty()
                                    ? ""
                                    : " Synchronous replication to '" + suspended
                                            + "' is suspended until headgate drill rejoin restores it."));
        }
    }

    private Verdict commitTimedOut(PostgresNode primary, Row backend) {
        cluster.query(primary, session -> session.rows("SELECT pg_terminate_backend(" + backend.number("pid") + ")"));
        String names = backend.text("names");
        return new Verdict(
                Result.FAILED,
                "A test commit on " + primary.name() + " did not complete within " + COMMIT_TIMEOUT.toSeconds() + " s."
                        + (names.isEmpty()
                                ? ""
                                : " It is waiting for synchronous_standby_names = '" + names
                                        + "'. Run headgate drill rejoin, or clear that setting."));
    }

    private Verdict standbys(PostgresNode primary) {
        List<String> streaming = new ArrayList<>();
        List<String> missing = new ArrayList<>();
        List<String> pending = new ArrayList<>();
        for (PostgresNode node : cluster.others(primary)) {
            boolean isRequired = expected.followers().contains(node.site())
                    || (!node.isMain() && !node.site().equals(expected.lostSite()))
                    || node.site().equals(primary.site());
            boolean streams = isRequired ? cluster.awaitStreaming(node, primary) : cluster.isStreaming(node, primary);
            (streams ? streaming : isRequired ? missing : pending).add(node.name());
        }
        List<String> sentences = new ArrayList<>();
        list(sentences, "Not streaming", missing);
        list(sentences, "Streaming from " + primary.name(), streaming);
        list(sentences, "Not rejoined by this run", pending);
        if (!missing.isEmpty() || !pending.isEmpty()) {
            sentences.add("Run headgate drill rejoin.");
        }
        return new Verdict(missing.isEmpty() ? Result.PASSED : Result.FAILED, String.join(" ", sentences));
    }

    private static void list(List<String> sentences, String label, List<String> names) {
        if (!names.isEmpty()) {
            sentences.add(label + ": " + String.join(", ", names) + ".");
        }
    }

    private Verdict archive(PostgresNode primary, Collection<ReplicationStatus> standings) {
        String segment;
        try (PostgresConnection session = cluster.open(primary)) {
            if (session.row("SHOW archive_mode").text("archive_mode").equals("off")) {
                return new Verdict(Result.PASSED, primary.name() + " does not archive WAL.");
            }
            long failures = session.row(ARCHIVER).number("failures");
            segment = session.row("SELECT pg_walfile_name(pg_switch_wal()) AS segment")
                    .text("segment");
            Waits.until(ARCHIVE_TIMEOUT, () -> {
                Row archiver = session.row(ARCHIVER);
                return hasArchived(archiver, segment) || archiver.number("failures") > failures + 2;
            });
            Row archiver = session.row(ARCHIVER);
            if (!hasArchived(archiver, segment)) {
                return archiver.is("failing")
                        ? new Verdict(
                                Result.FAILED,
                                primary.name() + " cannot archive " + archiver.text("failed")
                                        + ". See the PostgreSQL log.")
                        : new Verdict(Result.UNKNOWN, primary.name() + " has not archived " + segment + " yet.");
            }
        }
        long timeline = WalFiles.timeline(segment);
        for (ReplicationStatus other : standings) {
            if (other.timeline() > timeline) {
                return abandoned(primary, timeline, other.site() + " is on timeline " + other.timeline());
            }
        }
        for (ReplicationStatus other : standings) {
            int backlog = other.timeline() == 0 ? 0 : backlog(cluster.node(other.site()), primary);
            if (backlog > 0) {
                return new Verdict(
                        Result.UNKNOWN,
                        other.site() + " has not archived " + backlog + " WAL segments from its time as the"
                                + " primary, so the archive may have a gap. Fix its archive_command"
                                + " and run headgate drill rejoin,"
                                + " or take a new base backup.");
            }
        }
        WalArchive archive = primary.server().hasShell() ? new WalArchive(primary, PostgresFiles.read(primary)) : null;
        if (archive != null && archive.canRestore() && archive.contains(segment)) {
            return contents(archive, primary, timeline);
        }
        String archives = primary.name() + " archives timeline " + timeline;
        List<String> silent = standings.stream()
                .filter(other -> other.timeline() == 0)
                .map(ReplicationStatus::site)
                .toList();
        if (expected.lostSite() != null || !silent.isEmpty()) {
            String doubt = expected.lostSite() != null
                    ? expected.lostSite() + " may not have archived its last WAL segments"
                    : "the timeline of " + String.join(", ", silent) + " is unknown";
            return new Verdict(Result.UNKNOWN, archives + ", but " + doubt + ". Take a new base backup.");
        }
        return new Verdict(Result.PASSED, archives + ", and no server is on a later one.");
    }

    /** Counts the unarchived segments of a former primary that are part of the current primary's history. */
    private int backlog(PostgresNode node, PostgresNode primary) {
        if (node.equals(primary) || !node.isMain() || !node.server().hasShell()) {
            return 0;
        }
        long promotion = cluster.query(primary, TimelineHistory::read).lastPromotion();
        return new WalArchive(node, PostgresFiles.read(node)).backlog(promotion).size();
    }

    private static boolean hasArchived(Row archiver, String segment) {
        String archived = archiver.text("archived");
        return archived.length() >= segment.length() && archived.compareTo(segment) >= 0;
    }

    /** Reads the archive as a restore would. */
    private Verdict contents(WalArchive archive, PostgresNode primary, long timeline) {
        if (archive.contains(WalFiles.history(timeline + 1))) {
            return abandoned(primary, timeline, "the archive contains " + WalFiles.history(timeline + 1));
        }
        List<String> needed = new ArrayList<>();
        if (timeline > 1) {
            needed.add(WalFiles.history(timeline));
        }
        if (expected.lostSite() != null) {
            cluster.query(primary, TimelineHistory::read)
                    .lastSegmentBeforePromotion(archive.files().segmentBytes())
                    .ifPresent(needed::add);
        }
        for (String name : needed) {
            if (!archive.contains(name)) {
                return new Verdict(
                        Result.FAILED,
                        "The archive lacks " + name + ", so older backups cannot be restored"
                                + " past it. Take a new base backup.");
            }
        }
        return new Verdict(
                Result.PASSED, "Timeline " + timeline + " of " + primary.name() + " is the newest in the archive.");
    }

    private static Verdict abandoned(PostgresNode primary, long timeline, String evidence) {
        return new Verdict(
                Result.FAILED,
                primary.name() + " is on timeline " + timeline + ", but " + evidence + ". A restore may follow that"
                        + " timeline and miss new writes. Restore with recovery_target_timeline = " + timeline + ".");
    }
}
