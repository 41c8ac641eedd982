package io.headgate.sql.storage.transaction;

import io.headgate.sql.error.SqlException;
import io.headgate.sql.error.SqlState;
import java.util.concurrent.atomic.AtomicLong;

/** The heap that the temporary tables of all sessions of a node take. Thread-safe. */
public final class TemporarySpace {
    private final long limit;
    private final AtomicLong used = new AtomicLong();

    public TemporarySpace(long limit) {
        this.limit = limit;
    }

    Share newShare() {
        return new Share();
    }

    /** The part of one session, confined to its thread. */
    final class Share {
        private long size;

        /** Records the session's size, and throws if it has grown beyond the limit. */
        void resize(long newSize) {
            long growth = newSize - size;
            size = newSize;
            if (growth != 0 && used.addAndGet(growth) > limit && growth > 0) {
                throw new SqlException(
                                SqlState.PROGRAM_LIMIT_EXCEEDED,
                                "the temporary tables of this node take more than " + limit + " bytes")
                        .withHint("Use a permanent table, or give the node a larger heap.");
            }
        }
    }
}
