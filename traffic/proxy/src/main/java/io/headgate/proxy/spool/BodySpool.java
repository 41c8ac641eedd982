package io.headgate.proxy.spool;

import static java.util.Objects.requireNonNull;

import io.headgate.proxy.filter.RouteCounters;
import io.headgate.proxy.io.TransferBuffers;
import io.headgate.proxy.memory.MemoryPressure;
import io.headgate.proxy.memory.MemoryUse;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * Stores one body between its writer and its reader: the newest bytes in memory, and older ones in a {@link SpoolFile}.
 * It always takes what is appended, so the writer must pause while it is not {@link #writable}. Confined to one event
 * loop.
 *
 * <pre>
 *   fileStart         fileEnd                                  length
 *       │   in the file  │  being written  │  parts in memory    │
 * </pre>
 */
public final class BodySpool {
    /** A body of up to this size stays in memory while the node has no memory pressure. */
    public static final int MEMORY_BYTES = 128 << 10;

    /**
     * The memory that a body may use under pressure, as a streamed one does. So small requests are served even when
     * there is no space at all.
     */
    static final int MIN_MEMORY_BYTES = 16 << 10;

    /** Smaller pieces are copied together, because a peer may send one byte at a time. */
    private static final int MIN_RETAINED_BYTES = 4 << 10;
    /** A slice keeps its whole read buffer alive, so it is copied if that is more than so many times larger. */
    private static final int MAX_WASTE_FACTOR = 8;

    private static final int COPY_BLOCK_BYTES = 16 << 10;
    private static final int READ_BYTES = 128 << 10;

    /** The reason why a spool cannot move bytes to its file. */
    public enum Shortage {
        /** The file has reached its limit, or the node its budget. Reading may make room. */
        NO_SPACE,
        /** A write has failed. No bytes are lost, and no other write is tried. */
        DISK_ERROR
    }

    /** @param heldBytes the memory that {@code data} keeps alive, unless an earlier part does */
    private record Part(ByteBuf data, int heldBytes) {}

    private final SpoolStorage storage;
    private final Executor loop;
    private final ByteBufAllocator allocator;
    private final RouteCounters counters;
    private final boolean isReplayable;
    private final Runnable onChange;

    private int memoryBytes = MEMORY_BYTES;
    private long length;
    private long position;

    // Memory.
    private final ArrayDeque<Part> parts = new ArrayDeque<>(4);
    private long partBytes;
    /** The last part, if it is a block for copies. */
    private @Nullable ByteBuf block;
    /** The read buffer of the last part that was not copied; only compared. */
    private @Nullable ByteBuf lastSource;
    /** The memory of all parts, including those being written. */
    private long heldBytes;

    // The file.
    private @Nullable SpoolFile file;
    private long fileStart;
    private long fileEnd;
    private boolean hasSpilled;
    private boolean isWriting;
    private boolean isReading;
    /** The bytes at {@link #position} that have been read from the file. */
    private @Nullable ByteBuf loaded;

    private @Nullable Shortage shortage;
    private boolean isUnreadable;
    private boolean isClosed;

    /**
     * @param isReplayable whether bytes are kept for {@link #rewind} after they have been read. If so, nothing may be
     *     appended after the first read.
     * @param onChange called after each file operation, in a task of its own, and never after {@link #close}
     */
    public BodySpool(
            SpoolStorage storage,
            Executor loop,
            ByteBufAllocator allocator,
            RouteCounters counters,
            boolean isReplayable,
            Runnable onChange) {
        this.storage = storage;
        this.loop = loop;
        this.allocator = allocator;
        this.counters = counters;
        this.isReplayable = isReplayable;
        this.onChange = onChange;
    }

    /** Replaces {@link #MEMORY_BYTES} for this body. */
    public void keepInMemory(int bytes) {
        memoryBytes = bytes;
    }

    /** Returns the number of bytes appended so far. */
    public long length() {
        return length;
    }

    /** Returns the memory and the disk space in use. */
    public long occupiedBytes() {
        return heldBytes + (file == null ? 0 : file.reservedBytes());
    }

    // -----------------------------------------------------------------------------------------------------------------
    // Writing.

    /** Returns whether more may be appended. If not, a write is in flight or there is a {@link #shortage}. */
    public boolean writable() {
        return partBytes <= memoryBytes
                && (heldBytes <= MIN_MEMORY_BYTES || !storage.memory().isAtLeast(MemoryPressure.SHRINK));
    }

    public boolean isWriting() {
        return isWriting;
    }

    /** Returns why the last attempt to move bytes to the file has failed, or null. */
    public @Nullable Shortage shortage() {
        return shortage;
    }

    /** Adds {@code data} to the end of the body, and takes ownership of it. Returns {@link #writable}. */
    public boolean append(ByteBuf data) {
        int count = data.readableBytes();
        length += count;
        partBytes += count;
        ByteBuf source = data;
        for (ByteBuf inner = data.unwrap(); inner != null; inner = inner.unwrap()) {
            source = inner;
        }
        if (count >= MIN_RETAINED_BYTES && count >= source.capacity() / MAX_WASTE_FACTOR) {
            add(data, isLastSource(source) ? 0 : source.capacity());
            lastSource = source;
            block = null;
        } else {
            copy(data);
            data.release();
        }
        return makeRoom();
    }

    @SuppressWarnings("ReferenceEquality") // ByteBuf.equals compares the contents
    private boolean isLastSource(ByteBuf source) {
        return source == lastSource;
    }

    private void copy(ByteBuf data) {
        ByteBuf to = block;
        if (to != null) {
            to.writeBytes(data, Math.min(data.readableBytes(), to.writableBytes()));
        }
        if (data.isReadable()) {
            // Blocks double in size until the first ones together have the size of a full one.
            long before = partBytes - data.readableBytes();
            long wanted = before < COPY_BLOCK_BYTES ? Math.min(before, COPY_BLOCK_BYTES - before) : COPY_BLOCK_BYTES;
            int capacity = (int) Math.max(data.readableBytes(), wanted);
            block = allocator.directBuffer(capacity, capacity).writeBytes(data);
            add(block, capacity);
        }
    }

    private void add(ByteBuf data, int bytes) {
        parts.addLast(new Part(data, bytes));
        hold(bytes);
    }

    private void hold(long bytes) {
        heldBytes += bytes;
        storage.memory().add(MemoryUse.SPOOLS, bytes);
        counters.add(BufferCounter.MEMORY_BYTES, bytes);
    }

    /** Returns {@link #writable}. If that is false, starts to move the parts in memory to the file if it can. */
    public boolean makeRoom() {
        if (writable()) {
            return true;
        }
        if (!isWriting && shortage != Shortage.DISK_ERROR) {
            spill();
        }
        return false;
    }

    private void spill() {
        if (file == null) {
            file = new SpoolFile(storage, loop);
            fileStart = length - partBytes;
            fileEnd = fileStart;
        }
        long reservedBefore = file.reservedBytes();
        if (!file.makeRoom(isReplayable ? 0 : position - fileStart, length - fileStart)) {
            shortage = Shortage.NO_SPACE;
            closeFileIfRead();
            return;
        }
        shortage = null;
        counters.add(BufferCounter.FILE_BYTES, file.reservedBytes() - reservedBefore);
        if (!hasSpilled) {
            hasSpilled = true;
            counters.add(BufferCounter.SPILLED, 1);
        }
        List<Part> batch = List.copyOf(parts);
        List<ByteBuffer> buffers = new ArrayList<>();
        batch.forEach(part -> buffers.addAll(List.of(part.data.nioBuffers())));
        long batchBytes = partBytes;
        parts.clear();
        partBytes = 0;
        block = null;
        lastSource = null;
        isWriting = true;
        file.write(buffers, fileEnd - fileStart, isSuccess -> written(batch, batchBytes, isSuccess));
    }

    private void written(List<Part> batch, long batchBytes, boolean isSuccess) {
        isWriting = false;
        if (isSuccess || isClosed) {
            batch.forEach(this::release);
            fileEnd += batchBytes;
        } else {
            batch.reversed().forEach(parts::addFirst);
            partBytes += batchBytes;
            shortage = Shortage.DISK_ERROR;
            closeFileIfRead();
        }
        if (!isClosed) {
            onChange.run();
        }
    }

    private void release(Part part) {
        part.data.release();
        hold(-part.heldBytes);
    }

    // -----------------------------------------------------------------------------------------------------------------
    // Reading.

    /** Returns whether all that was appended has been read. */
    public boolean isRead() {
        return position == length;
    }

    /** Returns whether the file could not be read, so that the rest of the body is lost. */
    public boolean isUnreadable() {
        return isUnreadable;
    }

    /**
     * Returns the next bytes, which the caller owns. Returns null if the spool {@link #isRead}, {@link #isUnreadable},
     * or has to wait for a file operation.
     */
    public @Nullable ByteBuf next() {
        ByteBuf next = loaded;
        if (next != null) {
            loaded = null;
            storage.memory().add(MemoryUse.SPOOLS, -next.readableBytes());
            position += next.readableBytes();
            closeFileIfRead();
            return next;
        }
        if (position < fileEnd) {
            load();
        } else if (!isWriting && !isRead()) {
            next = isReplayable ? partAtPosition() : takePart();
            position += next.readableBytes();
        }
        return next;
    }

    private ByteBuf partAtPosition() {
        long start = length - partBytes;
        for (Part part : parts) {
            if (start == position) {
                return part.data.retainedSlice();
            }
            start += part.data.readableBytes();
        }
        throw new IllegalStateException("no part at " + position);
    }

    private ByteBuf takePart() {
        Part part = parts.removeFirst();
        partBytes -= part.data.readableBytes();
        hold(-part.heldBytes);
        if (parts.isEmpty()) {
            block = null;
            lastSource = null;
        }
        return part.data;
    }

    private void load() {
        if (isReading || isUnreadable) {
            return;
        }
        isReading = true;
        long from = position;
        int count = (int) Math.min(TransferBuffers.size(storage.memory(), READ_BYTES), fileEnd - from);
        storage.memory().add(MemoryUse.SPOOLS, count);
        ByteBuf into = allocator.directBuffer(count, count);
        requireNonNull(file).read(into.nioBuffer(0, count), from - fileStart, isSuccess -> {
            isReading = false;
            isUnreadable = !isSuccess;
            if (isSuccess && !isClosed && from == position) {
                loaded = into.writerIndex(count);
            } else {
                into.release();
                storage.memory().add(MemoryUse.SPOOLS, -count);
            }
            if (!isClosed) {
                onChange.run();
            }
        });
    }

    /** Makes the next read start at the beginning of a replayable body. */
    public void rewind() {
        position = 0;
        releaseLoaded();
    }

    private void releaseLoaded() {
        if (loaded != null) {
            storage.memory().add(MemoryUse.SPOOLS, -loaded.readableBytes());
            loaded.release();
            loaded = null;
        }
    }

    private void closeFileIfRead() {
        if (!isReplayable && !isWriting && position >= fileEnd) {
            closeFile();
        }
    }

    private void closeFile() {
        if (file != null) {
            counters.add(BufferCounter.FILE_BYTES, -file.reservedBytes());
            file.close();
            file = null;
        }
    }

    /** Frees the memory and the file. Idempotent; no other call may follow. */
    public void close() {
        isClosed = true;
        for (Part part = parts.pollFirst(); part != null; part = parts.pollFirst()) {
            release(part);
        }
        releaseLoaded();
        closeFile();
    }
}
