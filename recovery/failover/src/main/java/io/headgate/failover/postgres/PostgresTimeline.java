package io.headgate.failover.postgres;

import io.headgate.failover.DataStoreException;
import io.headgate.failover.Waits;
import java.time.Duration;

/**
 * Moves a fenced primary to a timeline above one that a rollback abandons.
 *
 * <p>A promoted standby archives the history file of its new timeline at once, and a restore follows the newest
 * timeline in the archive. If the old primary continued on its old timeline, every later restore would silently end at
 * the abandoned promotion. So the old primary starts as a standby that stays on its own timeline, and is promoted. It
 * picks the first number without a history file, so it gets the abandoned history files first. They must also be in
 * its archive, because a restore stops searching at the first missing one.
 */
record PostgresTimeline(PostgresCluster cluster, PostgresNode node, PostgresFiles files) {
    /** Matches the lines that {@link #startAsStandby} adds to {@code postgresql.auto.conf}. */
    static final String TEMPORARY_LINES = "# set by Headgate for a rollback$";

    private static final Duration START_TIMEOUT = Duration.ofMinutes(10);

    /** The first line is the archive status, the rest the file. */
    private static final String READ_HISTORY = """
            cd "$data/pg_wal" || exit 1
            if [ -e "archive_status/$1.done" ] || [ ! -e "$1" ]; then echo archived; else echo pending; fi
            if [ -e "$1" ]; then cat "$1"; else echo '# abandoned'; fi
            """;

    private static final String WRITE_HISTORY = """
            umask 077
            cd "$data/pg_wal" && cat > "$1.tmp" && mv "$1.tmp" "$1"
            """;

    private static final String SET_STATUS = """
            cd "$data/pg_wal/archive_status" && { [ -e "$1.ready" ] || [ -e "$1.done" ] || : > "$1.$2"; }
            """;

    private static final String STAY_ON_TIMELINE = """
            for line in "recovery_target_timeline = 'current'" 'hot_standby = on'; do
              echo "$line # set by Headgate for a rollback"
            done >> "$data/postgresql.auto.conf" && : >> "$data/standby.signal"
            """;

    private static final String REMOVE_LINES = """
            umask 077
            file=$data/postgresql.auto.conf
            if grep -qsE "$1" "$file"; then
              { grep -Ev "$1" "$file" || [ $? = 1 ]; } > "$file.new" && mv "$file.new" "$file"
            fi
            """;

    /**
     * Copies the history files of the timelines above {@code own} from the servers that may have archived them.
     *
     * @return whether there are any
     */
    boolean adoptAbandonedTimelines(long own) {
        long newest = own;
        for (PostgresNode other : cluster.others(node)) {
            long timeline = other.isMain() ? archivedTimeline(other) : 0;
            while (newest < timeline) {
                newest++;
                adopt(other, WalFiles.history(newest));
            }
        }
        return newest > own;
    }

    /** Returns 0 if the server does not archive. An unreachable one is left to the checks after the run. */
    private long archivedTimeline(PostgresNode other) {
        try {
            PostgresFiles its = PostgresFiles.read(other);
            return its.system().equals(files.system()) && its.isArchiving()
                    ? other.look().end().timeline()
                    : 0;
        } catch (DataStoreException _) {
            return 0;
        }
    }

    /** An archive command fails for a file that is already there, so the archiver must not be left to retry that. */
    private void adopt(PostgresNode other, String history) {
        String[] read = other.run("reading " + history, other.script(READ_HISTORY, history), PostgresNode.SHORT)
                .split("\n", 2);
        node.run("writing " + history, node.script(WRITE_HISTORY, history).reading(read[1]), PostgresNode.SHORT);
        if (!new WalArchive(node, files).archive(history)) {
            setArchiveStatus(history, read[0].equals("archived") || !files.isArchiving() ? "done" : "ready");
        }
    }

    private void setArchiveStatus(String name, String status) {
        node.run("marking " + name, node.script(SET_STATUS, name, status), PostgresNode.SHORT);
    }

    /** Leaves the server running as a standby that has replayed all its WAL and is ready to be promoted. */
    void startAsStandby(PostgresControl control) {
        if (!control.isRunning() || !files.setting("recovery_target_timeline").equals("current")) {
            node.stopIfRunning();
            node.run("configuring the rollback", node.script(STAY_ON_TIMELINE), PostgresNode.SHORT);
            node.start();
        }
        Waits.require(
                START_TIMEOUT,
                () -> cluster.tryStatus(node).isPresent(),
                () -> node.name() + " was started, but does not accept connections. See the PostgreSQL log.");
        // A promotion archives the last segment as .partial. The other site has archived a file of that name already,
        // and the first segment of the new timeline has the same WAL.
        WalPosition end = cluster.status(node).position();
        setArchiveStatus(WalFiles.segment(end.timeline(), end.lsn(), files.segmentBytes()), "done");
    }

    /** Restores the configuration after the promotion. */
    void finish() {
        node.run("restoring the configuration", node.script(REMOVE_LINES, TEMPORARY_LINES), PostgresNode.SHORT);
    }
}
