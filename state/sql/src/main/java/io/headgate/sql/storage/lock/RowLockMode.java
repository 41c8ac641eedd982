package io.headgate.sql.storage.lock;

import io.headgate.store.Bytes;
import io.headgate.store.LockItem;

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

    static LockItem awaitingWriter(Bytes resource) {
        return new LockItem(resource, AWAITS_WRITER, WRITTEN, /* isFair= */ false);
    }
}
