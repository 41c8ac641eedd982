package io.headgate.sql.session.resources;

import io.headgate.sql.error.SqlException;
import io.headgate.sql.error.SqlState;
import java.util.concurrent.atomic.AtomicLong;

/** The part of the heap that the statements of a node may reserve. Thread-safe. */
public final class QueryMemoryPool {
    /** The fraction of the heap for all statements. The rest is for the store's cache, traffic and garbage. */
    private static final double NODE_SHARE = 0.4;

    /** The fraction for one statement, so that a runaway one leaves room for the others. */
    private static final double STATEMENT_SHARE = 0.25;

    private final long nodeLimitBytes;
    private final long statementLimitBytes;
    private final AtomicLong usedBytes = new AtomicLong();

    public QueryMemoryPool(long heapBytes) {
        nodeLimitBytes = (long) (heapBytes * NODE_SHARE);
        statementLimitBytes = (long) (heapBytes * STATEMENT_SHARE);
    }

    public long usedBytes() {
        return usedBytes.get();
    }

    long statementLimitBytes() {
        return statementLimitBytes;
    }

    void take(long bytes) {
        if (usedBytes.addAndGet(bytes) > nodeLimitBytes) {
            usedBytes.addAndGet(-bytes);
            throw outOfMemory("The statements of this node need more than " + nodeLimitBytes + " bytes.");
        }
    }

    void giveBack(long bytes) {
        usedBytes.addAndGet(-bytes);
    }

    public static SqlException outOfMemory(String detail) {
        return new SqlException(SqlState.OUT_OF_MEMORY, "out of memory")
                .withDetail(detail)
                .withHint("Process fewer rows at a time, or give the node a larger heap.");
    }
}
