package io.headgate.fleet.config;

import io.headgate.store.IsolationLevel;
import io.headgate.store.RefusedException;
import io.headgate.store.Store;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * Compacts the store's history behind one writer's writes, which would otherwise fill a store whose configuration never
 * changes. Confined to that writer's thread.
 */
public final class HistoryCompactor {
    /** About half a day of a measured map's summaries, or some thousand cache purges. */
    public static final long COMPACTION_BYTES = 4 << 20;

    /** Watchers and transactions that have just begun still need the recent history. */
    public static final Duration RETENTION = Duration.ofMinutes(5);

    private long writtenBytes;

    /** The revision to compact to, once it is old enough; null while too little has been written. */
    private @Nullable Mark mark;

    private record Mark(long revision, long nanos) {}

    public void written(long bytes) {
        writtenBytes += bytes;
    }

    public void maintain(Store store, long nowNanos) {
        Mark due = mark;
        if (due == null) {
            if (writtenBytes >= COMPACTION_BYTES) {
                mark = new Mark(store.begin(IsolationLevel.STRICT).startedAt(), nowNanos);
                writtenBytes = 0;
            }
            return;
        }
        var compactor = new StoreCompactor(store);
        long ageNanos = nowNanos - due.nanos;
        if (ageNanos >= RETENTION.toNanos()
                && ageNanos >= compactor.sqlRetention().toNanos()) {
            mark = null;
            try {
                compactor.compact(due.revision);
            } catch (RefusedException _) {
                // The store is compacted further already, or has been restored.
            }
        }
    }
}
