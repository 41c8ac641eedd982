package io.headgate.failover.postgres;

import io.headgate.failover.ActionResult;
import io.headgate.failover.DataStoreException;
import io.headgate.failover.DataStoreException.Kind;
import io.headgate.failover.PostgresLogin;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * Makes one server a standby of the primary, by the cheapest way that works: it streams if the primary's history
 * contains all its WAL; otherwise {@code pg_rewind} takes it back to the point of divergence; otherwise a new base
 * backup replaces it. The process may die after any step: the next call continues, and the server starts as a standby
 * except while PostgreSQL's own programs work on its directory. Confined to one thread.
 */
final class PostgresRejoin {
    /** Free space that a base backup needs, relative to the size of the databases. */
    private static final double HEADROOM = 1.2;

    private final PostgresCluster cluster;
    private final PostgresNode node;
    private final PostgresNode primary;
    private final PostgresLogin replication;

    /** Read again after a base backup, from which a server without data also gets its settings. */
    private PostgresFiles files;

    private PostgresUpstream upstream;

    /** What was done to the data, for the report. */
    private final List<String> remarks = new ArrayList<>();

    /** Verifies both servers. */
    PostgresRejoin(PostgresCluster cluster, PostgresLogin replication, PostgresNode node, PostgresNode primary) {
        this.cluster = cluster;
        this.node = node;
        this.primary = primary;
        this.replication = replication;
        if (node.equals(primary)) {
            throw new DataStoreException(
                    Kind.REFUSED, node.name() + " cannot replicate from itself. Name a different site.");
        }
        if (cluster.status(primary).isStandby()) {
            throw new DataStoreException(
                    Kind.REFUSED, "cannot rejoin to " + primary.name() + ": it is a standby, not the primary");
        }
        PostgresControl _ = node.look(); // An unreachable machine fails here, where the timeout is short.
        remarkOldData(PostgresDirectory.resume(node));
        files = new PostgresSafety(cluster).verifyDirectory(node);
        upstream = new PostgresUpstream(cluster, replication, node, files, primary);
    }

    ActionResult run() {
        PostgresControl control = node.look();
        if (control.isRunning() && !control.isStandby()) {
            throw new DataStoreException(
                    Kind.REFUSED, node.name() + " is running as a primary. It must be fenced before it can rejoin.");
        }
        if (control.isRunning() && cluster.isStreaming(node, primary)) {
            return done(/* wasDone= */ true, "");
        }
        TimelineHistory history = cluster.query(primary, TimelineHistory::read);
        LibpqConnection connection = upstream.choose();
        if (isOnHistory(history)) {
            upstream.configure(connection);
            if (cluster.awaitStreaming(node, primary)) {
                return done(/* wasDone= */ false, "");
            }
        }
        return rebuild(history, connection);
    }

    /** Returns whether the server is a running standby that only needs the primary's address. */
    private boolean isOnHistory(TimelineHistory history) {
        return cluster.tryStatus(node)
                .filter(status ->
                        history.contains(status.timeline(), status.position().lsn()))
                .isPresent();
    }

    private ActionResult rebuild(TimelineHistory history, LibpqConnection connection) {
        PostgresControl control = node.stopIfRunning();
        if (!control.isThere()) {
            return copy(connection, "it had no data");
        }
        if (!control.isStandby() && !control.isClean()) {
            node.recover();
            control = node.look();
        }
        WalPosition end = control.end();
        if (!control.isStandby() && end.timeline() == upstream.timeline()) {
            // Neither streaming nor pg_rewind can tell two histories with one number apart.
            return copy(connection, "both servers have written timeline " + end.timeline());
        }
        long divergence = history.divergence(end.timeline(), control.redoLsn());
        if (!control.isStandby()) {
            int archived = new WalArchive(node, files).archiveBacklog(divergence);
            if (archived > 0) {
                remarks.add("it archived " + archived + " WAL segments that were missing from the archive");
            }
        }
        if ((control.isUnstartedCopy() || history.contains(end.timeline(), end.lsn())) && starts(connection)) {
            return done(/* wasDone= */ false, "");
        }
        return rewind(connection, divergence);
    }

    private ActionResult rewind(LibpqConnection connection, long divergence) {
        var directory = new PostgresDirectory(node, files);
        Optional<String> obstacle = directory.rewindObstacle();
        if (obstacle.isPresent()) {
            return copy(connection, obstacle.get());
        }
        // pg_rewind reads the timeline from the control file, which shows a promotion only after a checkpoint.
        try (PostgresConnection session = cluster.open(primary, PostgresCluster.CHECKPOINT_TIMEOUT)) {
            session.run("CHECKPOINT");
        }
        try {
            remarks.add("its WAL from " + WalPosition.shown(divergence) + " on is saved in "
                    + directory.saveWal(divergence));
            directory.rewind(upstream.forRewind(connection));
        } catch (DataStoreException e) {
            if (e.kind() != Kind.FAILED) {
                throw e;
            }
            return copy(connection, String.valueOf(e.getMessage()));
        }
        return starts(connection)
                ? done(/* wasDone= */ false, " after pg_rewind")
                : copy(connection, "it did not stream after pg_rewind");
    }

    private ActionResult copy(LibpqConnection connection, String reason) {
        String needs = node.name() + " needs a new base backup (" + reason + ")";
        try (PostgresConnection session = cluster.open(primary)) {
            long size = session.row("SELECT sum(pg_database_size(oid)) AS bytes FROM pg_database")
                    .number("bytes");
            long needed = (long) (size * HEADROOM);
            long free = node.freeBytes();
            if (needed > free) {
                throw new DataStoreException(
                        Kind.REFUSED,
                        needs + ", which needs " + mebibytes(needed) + " in addition to the old data, but only "
                                + mebibytes(free) + " is free. Free up space, or empty the data directory yourself.");
            }
            if (!session.rows("SELECT 1 FROM pg_tablespace WHERE pg_tablespace_location(oid) LIKE '/%'")
                    .isEmpty()) {
                throw new DataStoreException(
                        Kind.REFUSED, needs + ". Take it manually: there are tablespaces outside the data directory.");
            }
        }
        remarkOldData(new PostgresDirectory(node, files).replace(connection));
        files = PostgresFiles.read(node);
        upstream = new PostgresUpstream(cluster, replication, node, files, primary);
        if (!starts(connection)) {
            throw new DataStoreException(
                    Kind.FAILED,
                    node.name() + " is not streaming from " + primary.name()
                            + " after a new base backup. See the PostgreSQL log"
                            + (node.server().start().isEmpty() ? ", or " + files.log() : "") + remarks());
        }
        return done(/* wasDone= */ false, " after a new base backup (" + reason + ")");
    }

    private void remarkOldData(String path) {
        if (!path.isEmpty()) {
            remarks.add("its old data is kept in " + path);
        }
    }

    static String mebibytes(long bytes) {
        return String.format(Locale.ROOT, "%,d MiB", bytes >> 20);
    }

    /**
     * Starts the server as a standby and returns whether it streams. If it does not, it is stopped again.
     *
     * @throws DataStoreException if the cause is the connection, which replacing the data would not fix
     */
    private boolean starts(LibpqConnection connection) {
        upstream.configure(connection);
        new WalArchive(node, files).retireTimelinesBefore(upstream.timeline());
        try {
            node.start();
            if (awaitStreaming()) {
                return true;
            }
        } catch (DataStoreException e) {
            if (e.kind() != Kind.FAILED) {
                throw e;
            }
        }
        upstream.problem().ifPresent(problem -> {
            throw new DataStoreException(
                    Kind.FAILED, node.name() + " cannot connect to " + primary.name() + ": " + problem + remarks());
        });
        node.stopIfRunning();
        return false;
    }

    /** A standby replays local and archived WAL before it streams, so it gets more time while it makes progress. */
    private boolean awaitStreaming() {
        long before = -1;
        for (long now = replayed(); now > before; now = replayed()) {
            if (cluster.awaitStreaming(node, primary)) {
                return true;
            }
            before = now;
        }
        return false;
    }

    /** Returns -1 if the server has exited. */
    private long replayed() {
        return cluster.tryStatus(node).map(status -> status.position().lsn()).orElseGet(() -> {
            PostgresControl control = node.look();
            return control.isRunning() ? control.end().lsn() : -1;
        });
    }

    private String remarks() {
        return remarks.stream().map(remark -> "; " + remark).collect(Collectors.joining());
    }

    private ActionResult done(boolean wasDone, String how) {
        var evidence = new LinkedHashMap<String, String>();
        evidence.put("primary", primary.name());
        return new ActionResult(
                wasDone,
                /* position= */ null,
                node.name() + " streams from " + primary.name() + how + remarks(),
                evidence);
    }
}
