package io.headgate.replica.disk;

import io.headgate.disk.DiskException;
import io.headgate.disk.DiskException.Reason;
import io.headgate.disk.DiskFile;
import io.headgate.disk.SyncOutcome;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.util.function.Consumer;

/** A file of a {@link FileDisk}. Confined to the owner's thread. */
final class FileDiskFile implements DiskFile {
    /** Much is read and written in pieces of this size, which stay in the processor's cache. */
    private static final int PIECE_BYTES = 256 << 10;

    /** For all files: a buffer has to be filled before it is one, as often as there are steps otherwise. */
    private static final ByteBuffer ZEROS =
            ByteBuffer.allocateDirect(PIECE_BYTES).asReadOnlyBuffer();

    private final Path path;
    private final FileChannel channel;
    private final DiskSyncer syncer;
    private long size;

    FileDiskFile(Path path, FileChannel channel, DiskSyncer syncer) throws IOException {
        this.path = path;
        this.channel = channel;
        this.syncer = syncer;
        this.size = channel.size();
    }

    @Override
    public long size() {
        return size;
    }

    @Override
    public int read(long position, ByteBuffer into) {
        int before = into.position();
        try {
            while (into.hasRemaining()) {
                if (channel.read(into, position + into.position() - before) < 0) {
                    break;
                }
            }
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
        return into.position() - before;
    }

    /** The kernel's own copy: a second one of a whole segment would be a fifth of a member's start. */
    @Override
    public ByteBuffer contents(int bytes) {
        if (bytes > size) {
            throw new IllegalArgumentException("bytes: " + bytes + " (expected: at most " + size + ")");
        }
        readThrough(bytes);
        try {
            return channel.map(FileChannel.MapMode.READ_ONLY, 0, bytes);
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }

    /** What the disk cannot read ends in an exception here; where the file is mapped it would end the process. */
    private void readThrough(int bytes) {
        ByteBuffer piece = ByteBuffer.allocateDirect(PIECE_BYTES);
        for (int at = 0; at < bytes; at += PIECE_BYTES) {
            read(at, piece.clear());
        }
    }

    @Override
    public void write(long position, ByteBuffer from) {
        long at = position;
        try {
            while (from.hasRemaining()) {
                at += channel.write(from, at);
            }
        } catch (IOException failed) {
            throw refused(position, failed);
        }
        size = Math.max(size, at);
    }

    /**
     * Makes the file shorter; or longer with zeros that are really written, so that later writes need no new room and
     * no change of the file's layout. That takes time with its size: prepare long files in steps.
     *
     * @throws DiskException if there is no room; the size is what it was
     */
    @Override
    public void truncate(long newSize) {
        try {
            if (newSize < size) {
                channel.truncate(newSize);
                size = newSize;
                return;
            }
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
        fill(newSize);
    }

    private void fill(long newSize) {
        ByteBuffer zeros = ZEROS.duplicate();
        long at = size;
        try {
            while (at < newSize) {
                zeros.clear().limit((int) Math.min(zeros.capacity(), newSize - at));
                at += channel.write(zeros, at);
            }
        } catch (IOException failed) {
            throw refused(size, failed);
        }
        size = newSize;
    }

    /** Takes back what a write did to the file's size before it failed. */
    private RuntimeException refused(long position, IOException failed) {
        if (ResourceShortage.of(failed).isEmpty() || position < size) {
            // Bytes that were there before may be others now.
            return new UncheckedIOException(failed);
        }
        try {
            if (channel.size() > size) {
                channel.truncate(size);
            }
        } catch (IOException again) {
            failed.addSuppressed(again);
            return new UncheckedIOException(failed);
        }
        return new DiskException(Reason.FULL, "write " + path + " at " + position + ": no space left");
    }

    @Override
    public void sync(Consumer<SyncOutcome> completion) {
        syncer.sync(channel, /* withSize= */ false, completion);
    }

    /** Closing a deleted file frees its blocks, which takes too long for the owner's thread. */
    @Override
    public void release() {
        Thread.ofVirtual().name("file-close").start(() -> {
            try {
                close();
            } catch (IOException _) {
                // The descriptor is closed even so, and the file's contents are not needed.
            }
        });
    }

    void close() throws IOException {
        channel.close();
    }
}
