package io.headgate.log;

import io.headgate.disk.Disk;
import io.headgate.disk.DiskException;
import io.headgate.disk.DiskFile;
import io.headgate.disk.SyncOutcome;
import org.jspecify.annotations.Nullable;

/**
 * The next segment file, preallocated with zeros. The log accepts entries only while the pending ones fit into the
 * current segment or this one, so an accepted entry never meets a full disk.
 *
 * <p>Why zeros and not a growing file: an fdatasync of 4 KiB took 97 µs and 33 µs of CPU where the file had its blocks,
 * 164 µs and 66 µs where it grew (ext4, 1,500 syncs each). Segments of old logs written again were not faster, and
 * zeros show what was torn; see {@link SegmentScan}. It grows in steps so that no sync waits long for its own.
 *
 * <p>The one that an earlier process has left is zeroed again where it is, as nobody knows what stands in it: to give
 * its room back and to take as much anew was a tenth of a member's start.
 *
 * <p>Confined to its log.
 */
final class SpareSegment {
    static final String NAME = "log-spare";

    /** A sync waits for one such step at most: a millisecond or two. */
    private static final int STEP_BYTES = 1 << 20;

    private enum State {
        NONE,
        GROWING,
        READY,
        /** The disk is full. */
        REFUSED,
        /** Given back for something more urgent. */
        RELEASED
    }

    private final Disk disk;
    private final int segmentBytes;
    private final Runnable changed;
    private State state = State.NONE;
    private @Nullable DiskFile file;

    /** How far the file has been written with zeros; has meaning while it grows. */
    private int zeroedBytes;

    /** Counts the files that were begun: the sync of one that was given up says nothing. */
    private int attempt;

    /** Whether it was refused or released, and has not been ready since. */
    private boolean isMissing;

    /**
     * None yet.
     *
     * @param changed called when it is ready or refused
     */
    SpareSegment(Disk disk, int segmentBytes, Runnable changed) {
        this.disk = disk;
        this.segmentBytes = segmentBytes;
        this.changed = changed;
    }

    boolean isReady() {
        return state == State.READY;
    }

    /** Whether there is no room for it. */
    boolean isRefused() {
        return state == State.REFUSED || state == State.RELEASED;
    }

    boolean isMissing() {
        return isMissing;
    }

    /** Begins one if there is none, and it was not released. */
    void prepare() {
        if (state != State.NONE && state != State.REFUSED) {
            return;
        }
        attempt++;
        try {
            DiskFile begun = begin();
            file = begun;
            zeroedBytes = 0;
            state = State.GROWING;
            grow(begun, attempt);
        } catch (DiskException _) {
            refuse();
        }
    }

    /** An empty file, or one of the right size. */
    private DiskFile begin() {
        if (disk.exists(NAME)) {
            DiskFile left = disk.open(NAME);
            if (left.size() == segmentBytes) {
                return left;
            }
        }
        deleteFile();
        return disk.create(NAME);
    }

    private void grow(DiskFile growing, int ofAttempt) {
        int end = Math.min(segmentBytes, zeroedBytes + STEP_BYTES);
        if (growing.size() < end) {
            growing.truncate(end);
        } else {
            DiskBlock.writeZeros(growing, zeroedBytes, end);
        }
        zeroedBytes = end;
        growing.sync(outcome -> grown(growing, ofAttempt, outcome));
    }

    private void grown(DiskFile growing, int ofAttempt, SyncOutcome outcome) {
        if (ofAttempt != attempt || state != State.GROWING) {
            return;
        }
        if (outcome == SyncOutcome.FAILED) {
            // Nothing stands in it. If the disk is not full but broken, the next sync of the log will say so.
            refuse();
        } else if (zeroedBytes < segmentBytes) {
            try {
                grow(growing, ofAttempt);
                return;
            } catch (DiskException _) {
                refuse();
            }
        } else {
            state = State.READY;
            isMissing = false;
        }
        changed.run();
    }

    private void refuse() {
        state = State.REFUSED;
        isMissing = true;
        deleteFile();
    }

    private void deleteFile() {
        if (disk.exists(NAME)) {
            disk.delete(NAME);
        }
        if (file != null) {
            file.release();
            file = null;
        }
    }

    /** Gives it away under another name; it is ready. The name is not durable yet. */
    DiskFile take(String name) {
        DiskFile taken = file;
        if (state != State.READY || taken == null) {
            throw new IllegalStateException("spare segment: " + state + " (expected: READY)");
        }
        disk.rename(NAME, name);
        file = null;
        state = State.NONE;
        return taken;
    }

    /** Gives its room back to the disk; {@link #prepare} does nothing until {@link #reclaim}. */
    void release() {
        attempt++;
        deleteFile();
        state = State.RELEASED;
        isMissing = true;
    }

    /** Takes the room again that was released, if it was and there is any. */
    void reclaim() {
        if (state == State.RELEASED) {
            state = State.NONE;
        }
        prepare();
    }

    /** Bytes that it takes. */
    long bytes() {
        return file == null ? 0 : file.size();
    }
}
