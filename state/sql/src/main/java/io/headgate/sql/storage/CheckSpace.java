package io.headgate.sql.storage;

import io.headgate.sql.error.SqlException;
import io.headgate.sql.error.SqlLimits;
import io.headgate.sql.error.SqlState;
import java.util.concurrent.atomic.AtomicLong;

/** The heap that the pending constraint checks of all sessions of a node take. Thread-safe. */
final class CheckSpace {
    /** The unit of accounting. Less is not counted, so a large transaction cannot make small ones fail. */
    static final long UNIT_BYTES = 64 << 10;

    private final long limitBytes;
    private final AtomicLong usedUnits = new AtomicLong();

    CheckSpace(long heapBytes) {
        limitBytes = heapBytes / SqlLimits.HEAP_PER_PENDING_CHECK_BYTE;
    }

    /** Records that a session holds more units, or fewer. */
    void add(long units) {
        usedUnits.addAndGet(units);
    }

    void checkLimit() {
        if (usedUnits.get() * UNIT_BYTES > limitBytes) {
            throw new SqlException(
                            SqlState.PROGRAM_LIMIT_EXCEEDED,
                            "the pending constraint checks of this node take more than " + limitBytes + " bytes")
                    .withHint("Change fewer rows at a time, or give the node a larger heap.");
        }
    }
}
