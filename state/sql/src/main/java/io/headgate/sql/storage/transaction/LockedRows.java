package io.headgate.sql.storage.transaction;

import io.headgate.store.Bytes;
import io.headgate.store.Limits;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;

/**
 * The rows that {@code FOR UPDATE} has read, with their stored values. The commit writes them back unchanged, because
 * the store detects conflicts only with writes. Confined to the session's thread.
 */
final class LockedRows {
    private final SequencedMap<Bytes, Bytes> rows = new LinkedHashMap<>();

    /** The size of all rows that were added. Beyond the size of a commit, {@link #rows} is incomplete. */
    private long bytes;

    void add(Bytes key, Bytes value) {
        if (isComplete() && rows.put(key, value) == null) {
            bytes += PendingWrites.size(key, value);
        }
    }

    int mark() {
        return rows.size();
    }

    void undoTo(int mark) {
        while (rows.size() > mark) {
            Map.Entry<Bytes, Bytes> last = rows.pollLastEntry();
            bytes -= PendingWrites.size(last.getKey(), last.getValue());
        }
    }

    private boolean isComplete() {
        return bytes <= Limits.MAX_REQUEST_BYTES;
    }

    boolean isEmpty() {
        return rows.isEmpty();
    }

    /** Returns the rows that a commit does not write anyway, unless they would take too much of it. */
    Optional<Map<Bytes, Bytes>> besides(PendingWrites writes, int maxCommitWrites) {
        rows.keySet().removeIf(writes.all()::containsKey);
        long commitBytes = writes.bytes();
        for (Map.Entry<Bytes, Bytes> row : rows.entrySet()) {
            commitBytes += PendingWrites.size(row.getKey(), row.getValue());
        }
        boolean fits =
                commitBytes <= Limits.MAX_REQUEST_BYTES / 2 && writes.all().size() + rows.size() < maxCommitWrites;
        return isComplete() && (rows.isEmpty() || fits) ? Optional.of(rows) : Optional.empty();
    }

    void clear() {
        rows.clear();
        bytes = 0;
    }
}
