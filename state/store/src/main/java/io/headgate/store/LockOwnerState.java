package io.headgate.store;

import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The state of one client of a {@link LockTable}. Confined to that table. */
final class LockOwnerState {
    final long id;
    final int processId;
    final Map<LockQueue, LockQueue.Hold> holds = new LinkedHashMap<>();

    /** The number of its latest call. Never decreases. */
    long sequence;

    long renewedAtNanos;

    /** Its place in a queue; null unless it waits. */
    LockQueue.@Nullable Wait wait;

    LockOwnerState(long id, int processId) {
        this.id = id;
        this.processId = processId;
    }

    int modesOn(LockQueue queue) {
        LockQueue.Hold hold = holds.get(queue);
        return hold == null ? 0 : hold.modes;
    }
}
