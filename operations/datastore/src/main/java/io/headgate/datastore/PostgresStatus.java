package io.headgate.datastore;

import io.headgate.datastore.PostgresSession.Row;
import io.headgate.datastore.Standing.Role;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * The replication state that a running server reports.
 *
 * @param position the end of the WAL on a primary, the replay position on a standby
 * @param receivedLsn the end of the WAL that the server has, replayed or not
 * @param replayAgeSeconds the age of the last replayed commit; 0 if there is none
 * @param receiverPid the WAL receiver, if it has received data from its upstream server; otherwise 0
 */
record PostgresStatus(
        boolean isStandby,
        PostgresPosition position,
        long receivedLsn,
        long replayAgeSeconds,
        long receiverPid,
        long receiverTimeline) {
    /** A receiver has the status "streaming" before its upstream server accepts the start position. */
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
              (SELECT pid FROM pg_stat_wal_receiver WHERE status = 'streaming' AND latest_end_lsn IS NOT NULL)
                AS receiver,
              (SELECT received_tli FROM pg_stat_wal_receiver) AS receiver_timeline
            """;

    static PostgresStatus read(PostgresSession session) {
        Row row = session.row(QUERY);
        String file = row.text("file");
        long timeline = file.isEmpty() ? row.number("timeline") : WalFiles.timeline(file);
        long lsn = PostgresPosition.lsn(row.text("lsn"));
        String received = row.text("received");
        return new PostgresStatus(
                row.is("standby"),
                new PostgresPosition(timeline, lsn, row.number("next")),
                received.isEmpty() ? lsn : Math.max(lsn, PostgresPosition.lsn(received)),
                row.number("age"),
                row.number("receiver"),
                row.number("receiver_timeline"));
    }

    long timeline() {
        return position.timeline();
    }

    boolean isStreaming(long timeline) {
        return isStandby && receiverPid != 0 && receiverTimeline == timeline;
    }

    /** @param primary null if no primary answers, so that the lag is unknown */
    Standing standing(String site, @Nullable PostgresStatus primary) {
        Standing.Lag lag = null;
        if (isStandby && primary != null) {
            long bytes = Math.max(0, primary.position.lsn() - position.lsn());
            lag = new Standing.Lag(bytes, Duration.ofSeconds(bytes == 0 ? 0 : Math.max(0, replayAgeSeconds)));
        }
        return new Standing(
                site,
                isStandby ? Role.STANDBY : Role.PRIMARY,
                position.position(),
                lag,
                timeline(),
                site
                        + (isStandby ? " is a standby at " : " is the primary at ")
                        + PostgresPosition.shown(position.lsn())
                        + (lag == null || lag.bytes() == 0 ? "" : ", " + lag.bytes() + " bytes behind"));
    }
}
