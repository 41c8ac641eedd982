package io.headgate.failover.postgres;

import io.headgate.failover.ReplicationStatus;
import io.headgate.failover.ReplicationStatus.Role;
import io.headgate.failover.postgres.PostgresConnection.Row;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * The replication state that a running server reports.
 *
 * @param position the end of the WAL on a primary, the replay position on a standby
 * @param receivedLsn the end of the WAL that the server has, replayed or not
 * @param replayAgeSeconds the age of the last replayed commit; 0 if there is none
 * @param receiver null unless the WAL receiver has requested a stream
 */
public record PostgresStatus(
        boolean isStandby,
        WalPosition position,
        long receivedLsn,
        long replayAgeSeconds,
        @Nullable Receiver receiver) {
    /**
     * A WAL receiver with the status "streaming", which it has before its upstream server accepts the start position.
     *
     * @param hasReceived whether the upstream server has sent anything, and so has accepted that position
     */
    public record Receiver(long pid, long timeline, long startLsn, boolean hasReceived) {
        /** A primary whose WAL ends at the start position has nothing to send until it writes again. */
        boolean streamsFrom(WalPosition primary) {
            return timeline == primary.timeline() && (hasReceived || startLsn == primary.lsn());
        }
    }

    private static final String QUERY = """
            SELECT pg_is_in_recovery() AS standby,
              CASE WHEN pg_is_in_recovery() THEN pg_last_wal_replay_lsn() ELSE pg_current_wal_lsn() END AS lsn,
              CASE WHEN NOT pg_is_in_recovery() THEN pg_walfile_name(pg_current_wal_lsn()) END AS file,
              pg_last_wal_receive_lsn() AS received,
              greatest((SELECT timeline_id FROM pg_control_checkpoint()),
                (SELECT min_recovery_end_timeline FROM pg_control_recovery()),
                (SELECT received_tli FROM pg_stat_wal_receiver)) AS timeline,
              pg_snapshot_xmax(pg_current_snapshot()) AS next,
              extract(epoch FROM clock_timestamp() - pg_last_xact_replay_timestamp()) AS age,
              r.pid, r.received_tli, r.receive_start_lsn, r.latest_end_lsn IS NOT NULL AS has_received
            FROM (SELECT) AS one_row LEFT JOIN pg_stat_wal_receiver AS r ON r.status = 'streaming'
            """;

    static PostgresStatus read(PostgresConnection session) {
        Row row = session.row(QUERY);
        String file = row.text("file");
        long timeline = file.isEmpty() ? row.number("timeline") : WalFiles.timeline(file);
        long lsn = WalPosition.lsn(row.text("lsn"));
        String received = row.text("received");
        return new PostgresStatus(
                row.is("standby"),
                new WalPosition(timeline, lsn, row.number("next")),
                received.isEmpty() ? lsn : Math.max(lsn, WalPosition.lsn(received)),
                row.number("age"),
                receiver(row));
    }

    private static @Nullable Receiver receiver(Row row) {
        String start = row.text("receive_start_lsn");
        return start.isEmpty()
                ? null
                : new Receiver(
                        row.number("pid"), row.number("received_tli"), WalPosition.lsn(start), row.is("has_received"));
    }

    public long timeline() {
        return position.timeline();
    }

    /**
     * Returns this server's replication status.
     *
     * @param primary null if no primary answers, so that the lag is unknown
     */
    public ReplicationStatus standing(String site, @Nullable PostgresStatus primary) {
        ReplicationStatus.Lag lag = null;
        if (isStandby && primary != null) {
            long bytes = Math.max(0, primary.position.lsn() - position.lsn());
            lag = new ReplicationStatus.Lag(bytes, Duration.ofSeconds(bytes == 0 ? 0 : Math.max(0, replayAgeSeconds)));
        }
        return new ReplicationStatus(
                site,
                isStandby ? Role.STANDBY : Role.PRIMARY,
                position.position(),
                lag,
                timeline(),
                site
                        + (isStandby ? " is a standby at " : " is the primary at ")
                        + WalPosition.shown(position.lsn())
                        + (lag == null || lag.bytes() == 0 ? "" : ", " + lag.bytes() + " bytes behind"));
    }
}
