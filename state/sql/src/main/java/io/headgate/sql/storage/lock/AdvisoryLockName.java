package io.headgate.sql.storage.lock;

import io.headgate.store.LockItem;

/**
 * An advisory lock in one mode. Advisory locks are keys in the store. The lock table learns of them only while their
 * holder waits, so that it can find deadlocks that involve both kinds.
 */
public record AdvisoryLockName(long value, boolean isPair, boolean isExclusive) {
    private static final int HELD_SHARED = 0x1;
    private static final int HELD_EXCLUSIVE = 0x2;
    private static final int AWAITED_SHARED = 0x4;
    private static final int AWAITED_EXCLUSIVE = 0x8;

    LockItem held() {
        return isExclusive
                ? item(HELD_EXCLUSIVE, AWAITED_SHARED | AWAITED_EXCLUSIVE)
                : item(HELD_SHARED, AWAITED_EXCLUSIVE);
    }

    LockItem awaited() {
        return isExclusive
                ? item(AWAITED_EXCLUSIVE, HELD_SHARED | HELD_EXCLUSIVE)
                : item(AWAITED_SHARED, HELD_EXCLUSIVE);
    }

    private LockItem item(int modes, int conflicts) {
        return new LockItem(LockResources.advisory(this), modes, conflicts, /* isFair= */ false);
    }
}
