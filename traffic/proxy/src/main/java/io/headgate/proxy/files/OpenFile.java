package io.headgate.proxy.files;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import org.jspecify.annotations.Nullable;

/** A regular file that is open for reading. Thread-safe until it is closed. Methods may block unless noted. */
interface OpenFile extends AutoCloseable {
    /** Returns the version at the time of opening. Does not block. */
    FileVersion version();

    /** Reads into a direct buffer. Returns the number of bytes, which is 0 at the end of the file. */
    int read(ByteBuffer into, long position) throws IOException;

    /** Returns whether the bytes of {@link #version} have changed. Appending, renaming and removing do not count. */
    boolean isRewritten();

    /** Returns the operations for event loops, or null if this system has none. Does not block. */
    @Nullable
    PageCache pageCache();

    @Override
    void close();

    /** Access to a file through the kernel's page cache. */
    interface PageCache {
        /** Reads only bytes that are in memory, and returns their number, possibly 0. Does not block. */
        int readCached(ByteBuffer into, long position);

        /** Returns whether the attributes in memory show any write, even an append. Does not block. */
        boolean isKnownToHaveChanged();

        /**
         * Like {@link OpenFile#isRewritten}, from the attributes in memory. Like {@code sendfile}, it reads only bytes
         * that {@link #readAhead} has brought into memory.
         *
         * @param ifUndecided the result if only the time has changed, as it also has at the start of an append
         */
        boolean isKnownToBeRewritten(boolean ifUndecided);

        /** Brings a range into memory, and returns a channel for {@code sendfile} that stays owned by the file. */
        FileChannel readAhead(long position, long count) throws IOException;
    }
}
