package io.headgate.proxy.files;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.ByteBuffer;
import java.util.Arrays;

/**
 * Distinguishes a file that was appended to from one that was rewritten or truncated. Thread-safe.
 *
 * <p>The attributes cannot do that for a file that has grown, because copying a longer file over it looks the same. So
 * the detector keeps the first and the last bytes of the version that was opened, and compares those. It misses a
 * writer that extends the file, changes its middle and leaves both ends alone.
 */
final class RewriteDetector {
    /** The bytes that are kept of each end: several lines of a log, or the header and the index of an archive. */
    private static final int END_BYTES = 1 << 10;

    /** Reads the file like {@link OpenFile#read}. */
    interface PositionalReader {
        int read(ByteBuffer into, long position) throws IOException;
    }

    private final FileVersion opened;
    private final PositionalReader file;
    private final byte[] ends;

    /** Reads the ends of a file that has just been opened. Blocks. */
    RewriteDetector(FileVersion opened, PositionalReader file) throws IOException {
        this.opened = opened;
        this.file = file;
        ends = readEnds();
    }

    /** Returns whether the opened version is lost, given the file's present one. Reads only if the file has grown. */
    boolean isRewritten(FileVersion now) {
        return !now.equals(opened) && (now.size() <= opened.size() || !hasSameEnds());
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
