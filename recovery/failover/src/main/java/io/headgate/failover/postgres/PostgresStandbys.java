package io.headgate.failover.postgres;

import io.headgate.failover.ActionResult;
import io.headgate.failover.DataStoreException;
import io.headgate.failover.PostgresLogin;
import io.headgate.failover.Waits;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;

/** Catches up, repoints and rejoins the standbys of a PostgreSQL cluster before and after a promotion. Stateless. */
record PostgresStandbys(PostgresCluster cluster, PostgresLogin replication) {
    /** Clients are waiting meanwhile, or the step's timeout is running. */
    private static final Duration TIMEOUT = Duration.ofSeconds(25);

    private List<PostgresNode> additional() {
        return cluster.nodes().stream().filter(node -> !node.isMain()).toList();
    }

    /**
     * Makes a standby that is about to be promoted fetch the WAL that only another standby has received. With
     * synchronous replication to any one of several standbys, that WAL can hold acknowledged commits.
     *
     * @return a remark for the report; empty if no standby is ahead
     */
    Optional<String> catchUp(PostgresNode target) {
        if (additional().isEmpty()) {
            return Optional.empty();
        }
        PostgresStatus own = cluster.status(target);
        return cluster.queryEach(additional(), PostgresStatus::read).entrySet().stream()
                .filter(other -> other.getValue().isStandby()
                        && other.getValue().timeline() == own.timeline()
                        && other.getValue().receivedLsn() > own.receivedLsn())
                .max(Comparator.comparingLong(other -> other.getValue().receivedLsn()))
                .map(ahead -> catchUp(target, ahead.getKey(), ahead.getValue().receivedLsn()));
    }

    private String catchUp(PostgresNode target, PostgresNode ahead, long lsn) {
        String position = WalPosition.shown(lsn);
        try {
            PostgresUpstream upstream = upstream(target, ahead);
            upstream.configure(upstream.chooseDirect());
            Waits.require(TIMEOUT, () -> cluster.status(target).receivedLsn() >= lsn, () -> "timed out");
            return "it first fetched the WAL up to " + position + " from " + ahead.name();
        } catch (DataStoreException e) {
            return ahead.name() + " has WAL up to " + position + " that could not be fetched: " + e.getMessage();
        }
    }

    private PostgresUpstream upstream(PostgresNode node, PostgresNode upstream) {
        PostgresFiles files = new PostgresSafety(cluster).verifyCluster(node);
        return new PostgresUpstream(cluster, replication, node, files, upstream);
    }

    /**
     * Points the additional standbys that are running at a new primary. Their data is not touched.
     *
     * @return a remark for each of them
     */
    List<String> repoint(PostgresNode primary) {
        var remarks = new ConcurrentHashMap<PostgresNode, String>();
        Waits.concurrently(TIMEOUT, additional(), node -> remarks.put(node, repoint(node, primary)));
        return additional().stream()
                .map(node -> remarks.getOrDefault(node, node.name() + " did not respond in time"))
                .toList();
    }

    private String repoint(PostgresNode node, PostgresNode primary) {
        try {
            if (!cluster.status(node).isStandby()) {
                return node.name() + " is not a standby";
            }
            PostgresUpstream upstream = upstream(node, primary);
            upstream.configure(upstream.choose());
            return node.name() + " now points to " + primary.name();
        } catch (DataStoreException e) {
            return node.name() + " could not be repointed to " + primary.name() + ": " + e.getMessage();
        }
    }

    /**
     * Rejoins a site's server and all additional standbys. One that fails does not hold up the others.
     *
     * @throws DataStoreException if the site's server fails; the checks after the run report the additional standbys
     */
    ActionResult rejoin(PostgresNode main, PostgresNode primary) {
        List<String> remarks = new ArrayList<>();
        boolean wasDone = true;
        for (PostgresNode node : additional()) {
            try {
                ActionResult done = new PostgresRejoin(cluster, replication, node, primary).run();
                wasDone &= done.wasDone();
                remarks.add(done.said());
            } catch (DataStoreException e) {
                remarks.add(node.name() + " did not rejoin: " + e.getMessage());
            }
        }
        ActionResult done = new PostgresRejoin(cluster, replication, main, primary).run();
        dropUnusedSlots(primary);
        if (cluster.queryEach(cluster.nodes(), SynchronousSuspension::suspended).values().stream()
                .anyMatch(names -> !names.isEmpty())) {
            cluster.queryEach(cluster.others(primary), SynchronousSuspension::restore);
            if (cluster.query(primary, SynchronousSuspension::restore)) {
                remarks.add("synchronous replication is restored on " + primary.name());
            }
        }
        return new ActionResult(wasDone && done.wasDone(), done.position(), done.said(), done.evidence()).and(remarks);
    }

    /** A slot on a former upstream server would retain WAL for ever. Only slots of the plan's servers are dropped. */
    private void dropUnusedSlots(PostgresNode primary) {
        String query = "SELECT current_setting('primary_slot_name') AS slot, pg_is_in_recovery() AS standby,"
                + " EXISTS (SELECT FROM pg_stat_wal_receiver) AS receives";
        String slots = cluster.queryEach(cluster.nodes(), session -> session.row(query)).values().stream()
                .filter(row -> !row.text("slot").isEmpty() && (!row.is("standby") || row.is("receives")))
                .map(row -> PostgresConnection.literal(row.text("slot")))
                .collect(Collectors.joining(", "));
        if (!slots.isEmpty()) {
            cluster.queryEach(
                    cluster.others(primary),
                    session -> session.rows("SELECT pg_drop_replication_slot(slot_name) FROM pg_replication_slots"
                            + " WHERE pg_is_in_recovery()"
                            + " AND NOT active AND slot_type = 'physical' AND slot_name IN (" + slots + ")"));
        }
    }
}
