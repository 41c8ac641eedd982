package io.headgate.failover.postgres;

import io.headgate.failover.FencingPolicy;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * The state of a PostgreSQL server according to its files and processes, whether or not it is running: the output of
 * {@code pg_controldata}, and a few values that {@link PostgresNode} adds.
 *
 * @param figures empty if there is no data folder
 */
public record PostgresControl(Map<String, String> figures) {
    /** The content of {@code standby.signal}, which PostgreSQL ignores, on a primary that Headgate has fenced. */
    static final String FENCE_MARK = "fenced by Headgate";

    private static final String RUNNING = "Headgate running";
    private static final String SIGNAL = "Headgate standby signal";
    private static final String LABEL = "Headgate backup label";

    /** Of a server that cannot be looked at. */
    public static final PostgresControl UNKNOWN = new PostgresControl(Map.of("Headgate", "unknown"));

    static PostgresControl parse(String lines) {
        var figures = new LinkedHashMap<String, String>();
        lines.lines().forEach(line -> {
            int colon = line.indexOf(':');
            if (colon > 0) {
                figures.put(line.substring(0, colon), line.substring(colon + 1).strip());
            }
        });
        return new PostgresControl(figures);
    }

    public boolean isThere() {
        return !figures.isEmpty();
    }

    public boolean isRunning() {
        return figures.containsKey(RUNNING);
    }

    /** Whether it is a standby when it is started. */
    public boolean hasSignal() {
        return figures.containsKey(SIGNAL);
    }

    /** Returns whether it is a fenced primary, even if it has been started since and so runs as a standby. */
    boolean isFenced() {
        return FENCE_MARK.equals(figures.get(SIGNAL));
    }

    /** Returns the position at which replay of the last checkpoint starts. */
    long redoLsn() {
        return WalPosition.lsn(figures.getOrDefault("Latest checkpoint's REDO location", "0/0"));
    }

    String state() {
        return figures.getOrDefault("Database cluster state", "unknown");
    }

    /**
     * Whether it runs as a standby, or has last run as one, or is a copy that will. The control file of one that begins
     * is a primary's until all its files have been synchronized, which may take minutes. The signal alone says nothing:
     * it may have come after a primary has started.
     */
    public boolean isStandby() {
        return isInRecovery() || isUnstartedCopy() || (hasSignal() && runs("starting"));
    }

    /** Whether its files are another server's, and it has not begun to follow that. */
    boolean isUnstartedCopy() {
        return !isRunning() && hasSignal() && figures.containsKey(LABEL);
    }

    boolean isStopping() {
        return runs("stopping");
    }

    private boolean runs(String phase) {
        return phase.equals(figures.get(RUNNING));
    }

    private boolean isInRecovery() {
        return state().contains("in recovery") || state().contains("archive recovery");
    }

    /** Whether it was a primary, and has written down all that it had. */
    boolean isClean() {
        return state().equals("shut down");
    }

    public FencingPolicy.Server server() {
        if (equals(UNKNOWN)) {
            return FencingPolicy.Server.UNKNOWN;
        }
        // What recovers alone has no clients, and ends by itself.
        if (!isRunning() || runs("alone")) {
            return hasSignal() ? FencingPolicy.Server.FENCED : FencingPolicy.Server.DOWN;
        }
        return isStandby() ? FencingPolicy.Server.STANDBY : FencingPolicy.Server.PRIMARY;
    }

    /**
     * Where its log ends, if it was stopped cleanly. The last record of a primary says that it was shut down, and
     * begins where this says less one: only who has replayed that record is beyond.
     */
    WalPosition end() {
        boolean isStandby = isInRecovery();
        String place = figures.getOrDefault(
                isStandby ? "Minimum recovery ending location" : "Latest checkpoint location", "0/0");
        String timeline = figures.getOrDefault(
                isStandby ? "Min recovery ending loc's timeline" : "Latest checkpoint's TimeLineID", "0");
        // "epoch:xid", where pg_snapshot_xmax returns both in one 64-bit number.
        String[] transaction =
                figures.getOrDefault("Latest checkpoint's NextXID", "0:0").split(":", 2);
        return new WalPosition(
                Long.parseLong(timeline),
                WalPosition.lsn(place) + (isStandby ? 0 : 1),
                Long.parseLong(transaction[0]) << Integer.SIZE | Long.parseLong(transaction[1]));
    }
}
