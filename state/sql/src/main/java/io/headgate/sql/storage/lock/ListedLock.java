package io.headgate.sql.storage.lock;

import io.headgate.store.Bytes;
import io.headgate.store.LockEntry;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * One mode that a session holds or awaits on a table, rows or the catalog.
 *
 * @param table an oid, or 0 for the catalog
 * @param row a salted hash that identifies a row without revealing its key; null unless one row is locked
 * @param blockers the process ids that the session waits for; empty if the lock is granted
 */
public record ListedLock(
        LockType type,
        int table,
        @Nullable Long row,
        int processId,
        TableLockMode mode,
        boolean isGranted,
        long waitedMillis,
        List<Integer> blockers) {

    /** Decodes a listing. As in PostgreSQL, a row's locks appear only while some session waits for that row. */
    static List<ListedLock> of(List<LockEntry> entries, long salt) {
        Set<Bytes> awaited = new HashSet<>();
        entries.stream().filter(entry -> entry.awaitedModes() != 0).forEach(entry -> awaited.add(entry.resource()));
        var locks = new ArrayList<ListedLock>();
        for (LockEntry entry : entries) {
            Bytes resource = entry.resource();
            byte kind = LockResources.kind(resource);
            boolean isAwaited = awaited.contains(resource);
            if (kind == LockResources.ADVISORY || (kind == LockResources.ROW && !isAwaited)) {
                continue;
            }
            LockType type = LockResources.type(resource);
            int table = type == LockType.OBJECT ? 0 : LockResources.oid(resource);
            Long row = kind == LockResources.ROW ? LockResources.hash(resource, salt) : null;
            int process = entry.processId();
            for (TableLockMode mode : modes(kind, entry.heldModes(), isAwaited)) {
                locks.add(new ListedLock(type, table, row, process, mode, /* isGranted= */ true, 0, List.of()));
            }
            for (TableLockMode mode : modes(kind, entry.awaitedModes(), isAwaited)) {
                locks.add(new ListedLock(
                        type,
                        table,
                        row,
                        process,
                        mode,
                        /* isGranted= */ false,
                        entry.waitedMillis(),
                        entry.blockers()));
            }
        }
        return locks;
    }

    private static List<TableLockMode> modes(byte kind, int bits, boolean isAwaited) {
        if (bits == 0) {
            return List.of();
        }
        return switch (kind) {
            case LockResources.ROW -> List.of(RowLockMode.shownOnRow(bits));
            case LockResources.ROWS -> RowLockMode.shownOnRows(bits, /* includesIntention= */ isAwaited);
            default ->
                Arrays.stream(TableLockMode.values())
                        .filter(mode -> mode.isIn(bits))
                        .toList();
        };
    }
}
