package io.headgate.sql.session.locks;

/**
 * The relation of one session to one lock. A session publishes that it waits only after a while, for deadlock
 * detection.
 *
 * @param owner identifies the session among all nodes
 * @param processId the session's {@code pg_backend_pid()}
 */
public record LockClaim(AdvisoryKey key, long owner, int processId, Mode held, Mode awaited) {

    /** The modes of a lock, from the weakest. Their order is stored. */
    public enum Mode {
        NONE,
        SHARED,
        EXCLUSIVE;

        public boolean conflictsWith(Mode other) {
            return this != NONE && other != NONE && (this == EXCLUSIVE || other == EXCLUSIVE);
        }
    }

    boolean isEmpty() {
        return held == Mode.NONE && awaited == Mode.NONE;
    }

    /** Returns whether this claim keeps another session from holding its lock in a mode. */
    boolean blocks(LockClaim other, Mode mode) {
        return owner != other.owner && key.equals(other.key) && held.conflictsWith(mode);
    }
}
