package io.headgate.cache.memory;

import io.netty.buffer.ByteBuf;
import java.io.EOFException;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * The bytes of one response body, outside the heap and counted by reference. One thread appends. Any thread that holds
 * a reference may read what has been appended, but not while the body is {@linkplain #resize resized}.
 *
 * <p>A thread that uses a body must not be interrupted, because that closes its file.
 */
public final class CachedBody {
    /** From this size on, {@code sendfile} saves more than the additional system call costs. */
    public static final int FILE_BYTES = 64 << 10;

    private static final int PAGE_BYTES = 4096;

    /** The kernel's inode, directory entry and page index of a memory file, and the JDK's channel. */
    private static final int FILE_OVERHEAD_BYTES = 2048;

    /** The header and alignment of a block from {@code malloc}. */
    private static final int BLOCK_OVERHEAD_BYTES = 16;

    private final BodyMemory memory;
    private final long id;
    private final AtomicInteger references = new AtomicInteger(1);

    // The bytes are in the file if there is one.
    private MemorySegment block = MemorySegment.NULL;
    private @Nullable FileChannel file;

    private long capacity;
    private long footprint;
    private volatile long length;

    CachedBody(BodyMemory memory, long id) {
        this.memory = memory;
        this.id = id;
    }

    /** Returns a number that no other body of its {@link BodyMemory} has. */
    public long id() {
        return id;
    }

    /** Returns whether there is a reference beside the caller's. */
    public boolean isShared() {
        return references.get() > 1;
    }

    public boolean isFreed() {
        return references.get() == 0;
    }

    /** Returns the number of bytes that have been appended. */
    public long length() {
        return length;
    }

    public long capacity() {
        return capacity;
    }

    /** Returns the bytes that this body takes from the budget. */
    public long footprint() {
        return footprint;
    }

    /** Returns the memory file for {@code sendfile}, or null. It stays open while the caller holds a reference. */
    public @Nullable FileChannel file() {
        return file;
    }

    /**
     * Changes the capacity. Returns false, and changes nothing, if there is no room.
     *
     * @param bytes at least the {@link #length}
     */
    public boolean resize(long bytes) {
        long wanted = file != null || bytes >= FILE_BYTES
                ? Math.ceilDiv(bytes, PAGE_BYTES) * PAGE_BYTES + FILE_OVERHEAD_BYTES
                : bytes + BLOCK_OVERHEAD_BYTES;
        if (!memory.tryReserve(wanted - footprint)) {
            return false;
        }
        if (file == null && !(bytes >= FILE_BYTES && moveToFile()) && !resizeBlock(bytes)) {
            memory.charge(footprint - wanted);
            return false;
        }
        capacity = bytes;
        footprint = wanted;
        return true;
    }

    /**
     * Enlarges a body of unknown length, if necessary, so that {@code count} more bytes fit. Returns false if there is
     * no room, or if it would exceed {@code maxBytes}.
     */
    public boolean ensureRoom(int count, long maxBytes) {
        long needed = length + count;
        // A file grows without a copy, so it reserves less in advance.
        long ample = file == null ? needed + needed / 2 : needed + FILE_BYTES;
        return needed <= capacity || (needed <= maxBytes && resize(Math.min(ample, maxBytes)));
    }

    private boolean resizeBlock(long bytes) {
        MemorySegment resized = NativeMemory.resize(block, bytes);
        if (resized == null) {
            return false;
        }
        memory.countBlocks(bytes - block.byteSize());
        block = resized;
        return true;
    }

    private boolean moveToFile() {
        FileChannel opened = memory.openFile();
        if (opened == null) {
            return false;
        }
        try {
            write(opened, block.asSlice(0, length).asByteBuffer(), 0);
        } catch (IOException _) {
            close(opened);
            return false;
        }
        freeBlock();
        file = opened;
        return true;
    }

    /**
     * Appends the remaining bytes of {@code source}, and consumes them.
     *
     * @throws IOException if the kernel has no memory for the file; the length is then unchanged
     * @throws IndexOutOfBoundsException if they exceed the capacity
     */
    public void append(ByteBuffer source) throws IOException {
        long from = length;
        int count = source.remaining();
        Objects.checkFromIndexSize(from, count, capacity);
        if (file != null) {
            write(file, source, from);
        } else {
            MemorySegment.copy(MemorySegment.ofBuffer(source), 0, block, from, count);
            source.position(source.limit());
        }
        length = from + count;
    }

    /** Like {@link #append(ByteBuffer)}, for the readable bytes of {@code data}, which are not consumed. */
    public void append(ByteBuf data) throws IOException {
        for (ByteBuffer part : data.nioBuffers()) {
            append(part);
        }
    }

    private static void write(FileChannel to, ByteBuffer source, long position) throws IOException {
        for (long at = position; source.hasRemaining(); ) {
            at += to.write(source, at);
        }
    }

    /**
     * Fills the remaining space of {@code target} with the bytes from {@code position} on.
     *
     * @throws IndexOutOfBoundsException if they have not been appended yet
     */
    public void read(long position, ByteBuffer target) throws IOException {
        int count = target.remaining();
        Objects.checkFromIndexSize(position, count, length);
        if (file == null) {
            MemorySegment.copy(block, position, MemorySegment.ofBuffer(target), 0, count);
            target.position(target.limit());
            return;
        }
        for (long at = position; target.hasRemaining(); ) {
            int read = file.read(target, at);
            if (read < 0) {
                throw new EOFException();
            }
            at += read;
        }
    }

    /** Adds a reference. Returns false if the last one has been released, so that the body no longer exists. */
    public boolean tryRetain() {
        for (int held = references.get(); held > 0; held = references.get()) {
            if (references.compareAndSet(held, held + 1)) {
                return true;
            }
        }
        return false;
    }

    /** Adds a reference to one that the caller holds. */
    public CachedBody retain() {
        if (!tryRetain()) {
            throw new IllegalStateException("the body has been freed");
        }
        return this;
    }

    /** Drops a reference, and frees the body with the last one. */
    public void release() {
        int left = references.decrementAndGet();
        if (left < 0) {
            throw new IllegalStateException("the body has been freed");
        }
        if (left == 0) {
            length = 0;
            if (file != null) {
                close(file);
            }
            freeBlock();
            memory.charge(-footprint);
        }
    }

    private void freeBlock() {
        memory.countBlocks(-block.byteSize());
        NativeMemory.free(block);
        block = MemorySegment.NULL;
    }

    private void close(FileChannel channel) {
        memory.fileClosed();
        try {
            channel.close();
        } catch (IOException _) {
            // The descriptor is released regardless, and a memory file has nothing to write back.
        }
    }
}
