package io.headgate.sql.storage.lock;

import io.headgate.store.Bytes;
import io.headgate.store.LockItem;
import java.util.Locale;

/** PostgreSQL's modes of table locks. The bits are exchanged between nodes. */
public enum TableLockMode {
    ACCESS_SHARE(0x01, 0x80, "AccessShareLock"),
    ROW_SHARE(0x02, 0xc0, "RowShareLock"),
    ROW_EXCLUSIVE(0x04, 0xf0, "RowExclusiveLock"),
    SHARE_UPDATE_EXCLUSIVE(0x08, 0xf8, "ShareUpdateExclusiveLock"),
    SHARE(0x10, 0xec, "ShareLock"),
    SHARE_ROW_EXCLUSIVE(0x20, 0xfc, "ShareRowExclusiveLock"),
    EXCLUSIVE(0x40, 0xfe, "ExclusiveLock"),
    ACCESS_EXCLUSIVE(0x80, 0xff, "AccessExclusiveLock");

    private final int bit;
    private final int conflicts;
    private final String label;

    TableLockMode(int bit, int conflicts, String label) {
        this.bit = bit;
        this.conflicts = conflicts;
        this.label = label;
    }

    /** Returns the mode with a name of {@code LOCK TABLE}, such as {@code row share}. */
    public static TableLockMode named(String name) {
        return valueOf(name.toUpperCase(Locale.ROOT).replace(' ', '_'));
    }

    /** Returns the name in {@code pg_locks}. */
    public String label() {
        return label;
    }

    public boolean excludesWriters() {
        return (conflicts & ROW_EXCLUSIVE.bit) != 0;
    }

    /** Returns whether only one transaction at a time can hold this mode. */
    public boolean excludesItself() {
        return isIn(conflicts);
    }

    boolean isIn(int modes) {
        return (modes & bit) != 0;
    }

    LockItem on(Bytes resource) {
        return new LockItem(resource, bit, conflicts, /* isFair= */ true);
    }
}
