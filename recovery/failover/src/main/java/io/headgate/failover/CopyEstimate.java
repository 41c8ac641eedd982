package io.headgate.failover;

import java.time.Duration;

/**
 * The estimated size and duration of copying a data store for a rehearsal, and the free disk space for it.
 *
 * @param bytes its size
 * @param freeBytes room where it would go
 * @param expected how long it takes
 * @param isMeasured whether the time is that of the last copy, scaled; if not, it is a guess
 */
public record CopyEstimate(long bytes, long freeBytes, Duration expected, boolean isMeasured) {
    /** A copy grows while it is made and used. */
    private static final double ROOM = 1.2;

    /** Whether there is room, with something to spare. */
    public boolean fits() {
        return bytes * ROOM <= freeBytes;
    }
}
