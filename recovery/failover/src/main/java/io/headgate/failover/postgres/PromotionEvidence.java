package io.headgate.failover.postgres;

import io.headgate.failover.ActionResult;
import io.headgate.failover.ReplicationPosition;
import io.headgate.failover.Waits;
import io.headgate.failover.postgres.PostgresConnection.Row;
import java.time.Duration;
import java.util.LinkedHashMap;
import org.jspecify.annotations.Nullable;

/** The evidence of a promotion: where the new primary's own writes begin, and whether there are any. */
public final class PromotionEvidence {
    /** Key in {@link ActionResult#evidence}: the commit time of the last transaction from the previous primary. */
    static final String LAST_WRITE = "last write from before";

    /** A standby that needs longer replays the rest during its promotion. */
    private static final Duration REPLAY_TIMEOUT = Duration.ofSeconds(10);

    private PromotionEvidence() {}

    /**
     * Returns the position of a standby that is about to be promoted, after it has replayed what it received.
     *
     * <p>{@code COMMIT PREPARED} needs no new transaction ID. So if there are prepared transactions the position has
     * the ID 0, and the promoted server counts as written to from the start.
     */
    public static ReplicationPosition start(PostgresConnection session) {
        Waits.until(REPLAY_TIMEOUT, () -> {
            PostgresStatus status = PostgresStatus.read(session);
            return status.position().lsn() >= status.receivedLsn();
        });
        WalPosition position = PostgresStatus.read(session).position();
        boolean hasPrepared =
                !session.rows("SELECT 1 FROM pg_prepared_xacts LIMIT 1").isEmpty();
        return (hasPrepared ? new WalPosition(position.timeline(), position.lsn(), 0) : position).position();
    }

    /** Each transaction that writes takes an ID. */
    public static boolean hasWrites(WalPosition now, ReplicationPosition start) {
        return now.nextTransaction() > WalPosition.of(start).nextTransaction();
    }

    /** Describes a completed promotion, with the position and time after which earlier writes may be lost. */
    public static ActionResult describe(
            PostgresConnection session, String name, @Nullable ReplicationPosition start, boolean wasDone) {
        var evidence = new LinkedHashMap<String, String>();
        evidence.put("timeline", String.valueOf(PostgresStatus.read(session).timeline()));
        Row replayed = session.row("SELECT pg_last_wal_replay_lsn() AS lsn, pg_last_xact_replay_timestamp() AS time");
        String said = name + " is the primary";
        if (!replayed.text("lsn").isEmpty()) {
            said += "; it has the previous primary's WAL up to " + replayed.text("lsn");
        }
        if (!replayed.text("time").isEmpty()) {
            evidence.put(LAST_WRITE, replayed.text("time"));
            said += ", with the last commit at " + replayed.text("time");
        }
        return new ActionResult(wasDone, start, said, evidence);
    }
}
