package io.headgate.sql.session.resources;

/** The memory that one statement or cursor has reserved. Confined to the session's thread. */
public final class StatementMemory {
    /** The unit in which memory is taken from the pool, so that most reservations touch no shared counter. */
    private static final long BLOCK_BYTES = 32 << 10;

    private final QueryMemoryPool pool;
    private long usedBytes;
    private long takenBytes;

    public StatementMemory(QueryMemoryPool pool) {
        this.pool = pool;
    }

    public void reserve(long bytes) {
        if (bytes > takenBytes - usedBytes) {
            if (bytes > pool.statementLimitBytes() - usedBytes) {
                throw QueryMemoryPool.outOfMemory(
                        "The statement needs more than " + pool.statementLimitBytes() + " bytes.");
            }
            long more = Math.max(BLOCK_BYTES, usedBytes + bytes - takenBytes);
            pool.take(more);
            takenBytes += more;
        }
        usedBytes += bytes;
    }

    public void release(long bytes) {
        usedBytes = Math.max(0, usedBytes - bytes);
        long spareBytes = takenBytes - usedBytes - BLOCK_BYTES;
        if (spareBytes > BLOCK_BYTES) {
            pool.giveBack(spareBytes);
            takenBytes -= spareBytes;
        }
    }

    public void releaseAll() {
        if (takenBytes > 0) {
            pool.giveBack(takenBytes);
        }
        takenBytes = 0;
        usedBytes = 0;
    }
}
