package io.headgate.etcd.snapshot;

import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.Closeable;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import org.jspecify.annotations.Nullable;

/**
 * A stable external merge sort of values by an unsigned 64-bit key. Confined to one thread.
 *
 * <p>Values are collected in memory. Whenever they exceed the limit, they are sorted and appended to a scratch file as
 * one run. All runs are merged in a single pass, in which their buffers share the same limit. The scratch file is
 * unlinked as soon as it is open, so a killed process leaves nothing behind.
 */
final class SpillingSorter implements Closeable {
    /** The heap that a collected value takes beside its bytes. */
    private static final int ENTRY_BYTES = 56;

    private static final int MIN_BUFFER_BYTES = 512;
    private static final int MAX_BUFFER_BYTES = 64 << 10;

    private final Path directory;
    private final int memoryBytes;
    private final List<Entry> collected = new ArrayList<>();
    private final List<Run> runs = new ArrayList<>();
    private long collectedBytes;
    private @Nullable FileChannel scratch;

    /** Receives the sorted values. */
    interface Sink {
        void accept(long key, byte[] value) throws IOException;
    }

    @SuppressWarnings("ArrayRecordComponent") // private, and never compared
    private record Entry(long key, byte[] value) {}

    private record Run(long offset, int entries) {}

    /** @param directory holds the scratch file, if one is needed */
    SpillingSorter(Path directory, int memoryBytes) {
        this.directory = directory;
        this.memoryBytes = memoryBytes;
    }

    void add(long key, byte[] value) throws IOException {
        collected.add(new Entry(key, value));
        collectedBytes += ENTRY_BYTES + value.length;
        if (collectedBytes > memoryBytes) {
            spill();
        }
    }

    private void spill() throws IOException {
        if (scratch == null) {
            scratch = FileChannel.open(
                    Files.createTempFile(directory, "headgate-sort", ".tmp"),
                    StandardOpenOption.READ,
                    StandardOpenOption.WRITE,
                    StandardOpenOption.DELETE_ON_CLOSE);
        }
        runs.add(new Run(scratch.position(), collected.size()));
        var out = new DataOutputStream(new BufferedOutputStream(Channels.newOutputStream(scratch), MAX_BUFFER_BYTES));
        drainCollected((key, value) -> {
            out.writeLong(key);
            out.writeInt(value.length);
            out.write(value);
        });
        out.flush();
    }

    private void drainCollected(Sink sink) throws IOException {
        collected.sort((one, other) -> Long.compareUnsigned(one.key(), other.key()));
        for (Entry entry : collected) {
            sink.accept(entry.key(), entry.value());
        }
        collected.clear();
        collectedBytes = 0;
    }

    /** Passes on all values in key order, and leaves the sorter empty. */
    void drain(Sink sink) throws IOException {
        FileChannel file = scratch;
        if (file == null) {
            drainCollected(sink);
            return;
        }
        spill();
        var cursors =
                new PriorityQueue<>(Comparator.<Cursor, Long>comparing(cursor -> cursor.key, Long::compareUnsigned)
                        .thenComparingLong(cursor -> cursor.run.offset()));
        int bufferBytes = Math.clamp(memoryBytes / runs.size(), MIN_BUFFER_BYTES, MAX_BUFFER_BYTES);
        for (Run run : runs) {
            var cursor = new Cursor(file, run, bufferBytes);
            if (cursor.advance()) {
                cursors.add(cursor);
            }
        }
        for (Cursor first = cursors.poll(); first != null; first = cursors.poll()) {
            sink.accept(first.key, first.readValue());
            if (first.advance()) {
                cursors.add(first);
            }
        }
        close();
    }

    /** Frees the scratch file. */
    @Override
    public void close() throws IOException {
        runs.clear();
        if (scratch != null) {
            scratch.close();
            scratch = null;
        }
    }

    /** A position in a run. It holds only the key of its entry, because there may be many runs of large values. */
    private static final class Cursor {
        private final Run run;
        private final DataInputStream in;
        private int position;
        private long key;

        Cursor(FileChannel file, Run run, int bufferBytes) {
            this.run = run;
            this.in = new DataInputStream(new BufferedInputStream(new FileTail(file, run.offset()), bufferBytes));
        }

        boolean advance() throws IOException {
            if (position == run.entries()) {
                return false;
            }
            position++;
            key = in.readLong();
            return true;
        }

        byte[] readValue() throws IOException {
            byte[] value = new byte[in.readInt()];
            in.readFully(value);
            return value;
        }
    }

    /** Reads a file from an offset on, independently of the channel's position. */
    private static final class FileTail extends InputStream {
        private final FileChannel file;
        private long offset;

        FileTail(FileChannel file, long offset) {
            this.file = file;
            this.offset = offset;
        }

        @Override
        public int read() throws IOException {
            byte[] one = new byte[1];
            return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
        }

        @Override
        public int read(byte[] into, int from, int length) throws IOException {
            int read = file.read(ByteBuffer.wrap(into, from, length), offset);
            offset += Math.max(0, read);
            return read;
        }
    }
}
