package io.headgate.sql.storage.lock;

import io.headgate.store.Bytes;
import io.headgate.store.LockItem;
import java.util.ArrayList;
import java.util.List;

/**
 * The modes of row locks: PostgreSQL's four, and the last two of them for a row that is also changed. Each has the bits
 * of the weaker ones. The bits are exchanged between nodes.
 */
public enum RowLockMode {
    KEY_SHARE(0x01, 0x08),
    SHARE(0x03, 0x0c),
    NO_KEY_UPDATE(0x07, 0x0e),
    UPDATE(0x0f, 0x0f),
    /** Of an insert, or an update that changes no unique column. */
    WRITE(0x17, 0x2e),
    /** Of a deletion, or any other update. */
    DELETE(0x1f, 0x2f);

    private static final int WRITTEN = 0x10;

    /** Held only for an instant, by a session that waits for a change of the row but not for its other locks. */
    private static final int AWAITS_WRITER = 0x20;

    private static final int STRENGTH = 0x0f;
    private static final int ALL_ROWS_SHIFT = 4;

    private final int modes;
    private final int conflicts;

    RowLockMode(int modes, int conflicts) {
        this.modes = modes;
        this.conflicts = conflicts;
    }

    /** Returns whether this is the mode of a change, rather than of a locking clause. */
    public boolean isChange() {
        return (modes & WRITTEN) != 0;
    }

    /** Returns whether this is {@code FOR UPDATE} or {@code FOR NO KEY UPDATE}. */
    public boolean isExclusiveRead() {
        return this == NO_KEY_UPDATE || this == UPDATE;
    }

    /** As in PostgreSQL, a request that conflicts with no holder does not queue behind those that do. */
    LockItem onRow(Bytes resource) {
        return new LockItem(resource, modes, conflicts, /* isFair= */ false);
    }

    /** Returns the intention lock that accompanies row locks. It conflicts only with {@link #onAllRows}. */
    LockItem onSomeRows(Bytes resource, boolean isFair) {
        return new LockItem(resource, modes & STRENGTH, (conflicts & STRENGTH) << ALL_ROWS_SHIFT, isFair);
    }

    LockItem onAllRows(Bytes resource) {
        int excluded = conflicts & STRENGTH;
        return new LockItem(
                resource,
                (modes & STRENGTH) << ALL_ROWS_SHIFT,
                excluded << ALL_ROWS_SHIFT | excluded,
                /* isFair= */ true);
    }

    /** Returns the mode that PostgreSQL lists for a tuple lock of this strength. */
    static TableLockMode shownOnRow(int bits) {
        return switch (Integer.bitCount(bits & STRENGTH)) {
            case 0 -> TableLockMode.SHARE;
            case 1 -> TableLockMode.ACCESS_SHARE;
            case 2 -> TableLockMode.ROW_SHARE;
            case 3 -> TableLockMode.EXCLUSIVE;
            default -> TableLockMode.ACCESS_EXCLUSIVE;
        };
    }

    /** Returns the table modes that correspond to an intention, and to a lock on all rows. */
    static List<TableLockMode> shownOnRows(int bits, boolean includesIntention) {
        var shown = new ArrayList<TableLockMode>();
        int some = bits & STRENGTH;
        int all = bits >>> ALL_ROWS_SHIFT;
        if (some != 0 && includesIntention) {
            shown.add(some > SHARE.modes ? TableLockMode.ROW_EXCLUSIVE : TableLockMode.ROW_SHARE);
        }
        if (all != 0) {
            shown.add(all > SHARE.modes ? TableLockMode.EXCLUSIVE : TableLockMode.SHARE);
        }
        return shown;
    }

    /** Returns the part of a lock that marks its row as changed. */
    static LockItem changeMark(Bytes resource) {
        return new LockItem(resource, WRITTEN, AWAITS_WRITER, /* isFair= */ false);
    }

    static LockItem awaitingWriter(Bytes resource) {
        return new LockItem(resource, AWAITS_WRITER, WRITTEN, /* isFair= */ false);
    }
}
