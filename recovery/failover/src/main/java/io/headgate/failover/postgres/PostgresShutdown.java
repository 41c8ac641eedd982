package io.headgate.failover.postgres;

import io.headgate.failover.DataStoreException;
import io.headgate.failover.Waits;
import java.time.Duration;
import java.util.List;

/**
 * Shuts a primary down, also if its archiver or a standby is stalled.
 *
 * <p>After the shutdown checkpoint, PostgreSQL waits for the archiver without a limit, and for each WAL sender until
 * {@code wal_sender_timeout}. Clients have no primary meanwhile. The data is complete by then, so an immediate shutdown
 * ends the wait and leaves the control file clean.
 */
record PostgresShutdown(PostgresCluster cluster, PostgresNode node) {
    /** The time that the archiver and the other standbys get. */
    private static final Duration GRACE = Duration.ofSeconds(10);

    private static final Duration POLL = Duration.ofSeconds(1);

    private static final String IMMEDIATE = """
            "$bin/pg_ctl" stop -D "$data" -m immediate -w -t 15 || ! "$bin/pg_ctl" status -D "$data" >/dev/null
            """;

    /** Stops the server, and cuts the wait short once another site's server has received all its WAL. */
    PostgresControl stop() {
        Thread watchdog = Thread.ofVirtual().name("headgate-shutdown").start(this::watch);
        try {
            return node.stopIfRunning();
        } finally {
            watchdog.interrupt();
        }
    }

    private void watch() {
        try {
            Waits.pause(GRACE);
            while (!isOnlyWaiting(node.look())) {
                Waits.pause(POLL);
            }
            abort();
        } catch (DataStoreException _) {
            // The shutdown has ended, or reports the error itself.
        }
    }

    private boolean isOnlyWaiting(PostgresControl control) {
        List<PostgresNode> targets =
                cluster.others(node).stream().filter(PostgresNode::isMain).toList();
        return control.isStopping()
                && control.isClean()
                && cluster.queryEach(targets, PostgresStatus::read).values().stream()
                        .allMatch(
                                target -> target.receivedLsn() >= control.end().lsn());
    }

    private void abort() {
        node.run("forcing the shutdown", node.script(IMMEDIATE), PostgresNode.SHORT);
    }

    /** Waits until a server that an interrupted fence may have left shutting down has exited, or serves clients. */
    PostgresControl awaitEnd() {
        Waits.require(
                PostgresNode.STOP,
                () -> {
                    PostgresControl control = node.look();
                    if (control.isStopping() && control.isClean()) {
                        abort();
                    }
                    return !control.isRunning() || control.isStandby() || cluster.isPrimary(node);
                },
                () -> node.name() + " is running, but does not accept connections");
        return node.look();
    }
}
