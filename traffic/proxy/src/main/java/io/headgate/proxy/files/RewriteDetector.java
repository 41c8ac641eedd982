package io.headgate.proxy.files;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.concurrent.locks.LockSupport;

/**
 * Distinguishes a file that was appended to from one that was rewritten or truncated. Thread-safe.
 *
 * <p>The attributes cannot do that for a file that has grown, because copying a longer file over it looks the same. So
 * the detector keeps the first and the last bytes of the version that was opened, and compares those. It misses a
 * writer that extends the file, changes its middle and leaves both ends alone.
 *
 * <p>The kernel sets a file's time before an append and its size afterwards. In between, the append looks like a write
 * in place.
 */
final class RewriteDetector {
    /** The bytes that are kept of each end: several lines of a log, or the header and the index of an archive. */
    private static final int END_BYTES = 1 << 10;

    /** The wait for an append to finish is 100 ms, which allows for a writer that has lost its processor. */
    private static final int GROWTH_POLLS = 50;

    private static final long POLL_NANOS = 2_000_000;

    /** Reads the file like {@link OpenFile#read}. */
    interface PositionalReader {
        int read(ByteBuffer into, long position) throws IOException;
    }

    private final FileVersion opened;
    private final PositionalReader file;
    private final byte[] ends;

    /** Whether a wait for an append was in vain. The file's other downloads then need not wait. */
    private volatile boolean wasWrittenInPlace;

    /** Reads the ends of a file that has just been opened. Blocks. */
    RewriteDetector(FileVersion opened, PositionalReader file) throws IOException {
        this.opened = opened;
        this.file = file;
        ends = readEnds();
    }

    /** Returns whether the opened version is lost, given the file's present one. Waits for an append in progress. */
    boolean isRewritten(FileVersion now) {
        if (!mayBeAppending(now)) {
            return isRewritten(now, /* ifUndecided= */ true);
        }
        if (!wasWrittenInPlace && grows()) {
            return !hasSameEnds();
        }
        wasWrittenInPlace = true;
        return true;
    }

    /**
     * Like {@link #isRewritten(FileVersion)}, without waiting. Reads only if the file has grown.
     *
     * @param ifUndecided the result if only the file's time has changed
     */
    boolean isRewritten(FileVersion now, boolean ifUndecided) {
        if (mayBeAppending(now)) {
            return ifUndecided || wasWrittenInPlace;
        }
        return !now.equals(opened) && (now.size() < opened.size() || !hasSameEnds());
    }

    private boolean mayBeAppending(FileVersion now) {
        return now.size() == opened.size() && !now.equals(opened);
    }

    private boolean grows() {
        try (Arena arena = Arena.ofConfined()) {
            ByteBuffer next = arena.allocate(1).asByteBuffer();
            for (int i = 0; i < GROWTH_POLLS; i++) {
                if (file.read(next, opened.size()) > 0) {
                    return true;
                }
                LockSupport.parkNanos(POLL_NANOS);
            }
            return false;
        } catch (IOException _) {
            return false;
        }
    }

    /** Returns false also if they cannot be read. */
    boolean hasSameEnds() {
        try {
            return Arrays.equals(ends, readEnds());
        } catch (IOException _) {
            return false;
        }
    }

    private byte[] readEnds() throws IOException {
        int length = (int) Math.min(opened.size(), 2 * END_BYTES);
        int first = length == opened.size() ? length : END_BYTES;
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment both = arena.allocate(length);
            readFully(file, both.asSlice(0, first).asByteBuffer(), 0);
            readFully(file, both.asSlice(first).asByteBuffer(), opened.size() - (length - first));
            return both.toArray(ValueLayout.JAVA_BYTE);
        }
    }

    /** Fills an empty buffer from {@code position} on. The file must have had that many bytes. */
    static void readFully(PositionalReader file, ByteBuffer into, long position) throws IOException {
        while (into.hasRemaining()) {
            if (file.read(into, position + into.position()) <= 0) {
                throw new FileChangedException();
            }
        }
    }
}
