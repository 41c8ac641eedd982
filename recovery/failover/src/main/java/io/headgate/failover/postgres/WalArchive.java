package io.headgate.failover.postgres;

import io.headgate.failover.CommandHost.Script;
import io.headgate.failover.DataStoreException;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/** A server's WAL archive, reached by running the server's own {@code archive_command} and {@code restore_command}. */
record WalArchive(PostgresNode node, PostgresFiles files) {
    private static final Duration COMMAND_TIMEOUT = Duration.ofMinutes(1);
    private static final String RESTORED_FILE = "pg_wal/headgate-check";

    /** The command can contain credentials, so it is not an argument. */
    private static final String ARCHIVE = """
            cd "$data" && sh -c "$WAL_COMMAND" </dev/null || exit 1
            cd pg_wal/archive_status && : > "$1.done" && rm -f "$1.ready"
            """;

    private static final String RETIRE = """
            cd "$data/pg_wal" || exit 1
            for name in $(ls | awk -v first="$1" 'length($0) == 24 && $0 "" < first ""'); do
              [ -e "archive_status/$name.ready" ] || : >> "archive_status/$name.done" || exit 1
            done
            """;

    private static final String RESTORE = """
            cd "$data" || exit 1
            sh -c "$WAL_COMMAND" </dev/null && [ -s "$1" ]
            status=$?
            rm -f "$1"
            exit "$status"
            """;

    /** Archives a file of {@code pg_wal}, and returns whether the command succeeded. */
    boolean archive(String name) {
        String command = files.setting("archive_command");
        return files.isArchiving() && !command.isEmpty() && run(ARCHIVE, command, "pg_wal/" + name, name, name);
    }

    /**
     * Archives the segments before a position that a crashed primary had not archived. A standby does not archive what
     * it has streamed, so the archive would otherwise have a gap.
     *
     * @return the number of segments archived
     */
    int archiveBacklog(long beforeLsn) {
        int archived = 0;
        try {
            for (String segment : backlog(beforeLsn)) {
                archived += archive(segment) ? 1 : 0;
            }
        } catch (DataStoreException e) {
            // A stalled archive must not hold up the rejoin. The checks after the run report what is left.
            if (Thread.currentThread().isInterrupted()) {
                throw e;
            }
        }
        return archived;
    }

    /** Returns the segments before a position that the server has yet to archive. */
    List<String> backlog(long beforeLsn) {
        if (!files.isArchiving()) {
            return List.of();
        }
        String end = WalFiles.number(WalFiles.segment(0, beforeLsn, files.segmentBytes()));
        Script list = node.script("ls \"$data/pg_wal/archive_status\" | sed -n 's/[.]ready$//p'");
        return node.run("listing unarchived WAL", list, PostgresNode.SHORT)
                .lines()
                .filter(name ->
                        WalFiles.isSegment(name) && WalFiles.number(name).compareTo(end) < 0)
                .toList();
    }

    /**
     * Marks the segments of earlier timelines that have no archive status, such as those that {@code pg_rewind} has
     * restored. After its next promotion, the server would otherwise try to archive them a second time, and fail.
     */
    void retireTimelinesBefore(long timeline) {
        String first = WalFiles.segment(timeline, 0, files.segmentBytes());
        node.run("marking old WAL as archived", node.script(RETIRE, first), PostgresNode.SHORT);
    }

    boolean canRestore() {
        return !files.setting("restore_command").isEmpty();
    }

    /** Returns whether {@code restore_command} delivers a file. It fails alike for an absent file and for an error. */
    boolean contains(String name) {
        return run(RESTORE, files.setting("restore_command"), RESTORED_FILE, name, RESTORED_FILE);
    }

    private boolean run(String script, String command, String path, String name, String argument) {
        Map<String, String> environment = Map.of("WAL_COMMAND", WalFiles.expand(command, path, name));
        Script call = node.script(script, argument).with(environment);
        return node.attempt("accessing " + name + " in the WAL archive", call, COMMAND_TIMEOUT)
                        .exitCode()
                == 0;
    }
}
