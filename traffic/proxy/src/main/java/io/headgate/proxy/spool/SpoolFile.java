package io.headgate.proxy.spool;

import static java.nio.file.StandardOpenOption.CREATE_NEW;
import static java.nio.file.StandardOpenOption.DELETE_ON_CLOSE;
import static java.nio.file.StandardOpenOption.READ;
import static java.nio.file.StandardOpenOption.WRITE;
import static java.util.Objects.requireNonNull;

import io.headgate.base.ErrorText;
import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A temporary file that is written at its end and read from its start. It grows while the budget allows, and then
 * becomes a ring that reuses discarded space. Only its owner may read it, and it is unlinked as soon as it is created,
 * so not even a crash leaves it behind.
 *
 * <p>Confined to one event loop. Operations on the file run on other threads, one after another.
 */
final class SpoolFile {
    /** The unit in which space is reserved. It also bounds the number of open files, to 4,096 for 4 GiB. */
    static final int EXTENT_BYTES = 1 << 20;

    private static final long WARNING_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(10);
    private static final AtomicLong nextWarningNanos = new AtomicLong(System.nanoTime());
    private static final Logger log = LoggerFactory.getLogger(SpoolFile.class);

    /** Receives the result of an operation in a task of its own on the event loop, even after {@link #close}. */
    @FunctionalInterface
    interface Completion {
        void completed(boolean isSuccess);
    }

    @FunctionalInterface
    private interface Operation {
        void run() throws IOException;
    }

    private final SpoolStorage storage;
    private final Executor loop;

    private long reservedBytes;
    /** Whether positions have passed the reserved space, which can then no longer grow. */
    private boolean hasWrapped;

    private CompletableFuture<?> lastOperation = CompletableFuture.completedFuture(null);
    /** Confined to the chain of operations. */
    private @Nullable FileChannel channel;

    SpoolFile(SpoolStorage storage, Executor loop) {
        this.storage = storage;
        this.loop = loop;
    }

    long reservedBytes() {
        return reservedBytes;
    }

    /** Returns whether the positions {@code [from..to)} fit, after reserving more space if that is possible. */
    boolean makeRoom(long from, long to) {
        if (to <= reservedBytes) {
            return true;
        }
        long wanted = Math.ceilDiv(to, EXTENT_BYTES) * EXTENT_BYTES;
        if (!hasWrapped
                && wanted <= storage.maxFileBytes()
                && storage.disk().tryAcquire(wanted - reservedBytes, storage.maxDiskBytes())) {
            reservedBytes = wanted;
            return true;
        }
        boolean fits = to - from <= reservedBytes;
        hasWrapped |= fits;
        return fits;
    }

    void write(List<ByteBuffer> parts, long position, Completion completion) {
        long ringBytes = reservedBytes;
        submit(
                () -> {
                    storage.requireFreeSpace();
                    long at = position;
                    for (ByteBuffer part : parts) {
                        at = transfer(part, at, ringBytes, /* isWrite= */ true);
                    }
                },
                completion);
    }

    /** Fills {@code into} with bytes that have been written. */
    void read(ByteBuffer into, long position, Completion completion) {
        long ringBytes = reservedBytes;
        submit(() -> transfer(into, position, ringBytes, /* isWrite= */ false), completion);
    }

    /** Returns the position after the transferred bytes. */
    private long transfer(ByteBuffer bytes, long position, long ringBytes, boolean isWrite) throws IOException {
        long at = position;
        for (int done = bytes.position(); done < bytes.limit(); ) {
            long offset = at % ringBytes;
            ByteBuffer piece = bytes.slice(done, (int) Math.min(bytes.limit() - done, ringBytes - offset));
            int count = isWrite ? channel().write(piece, offset) : channel().read(piece, offset);
            if (count < 0) {
                throw new EOFException("the file is truncated");
            }
            done += count;
            at += count;
        }
        return at;
    }

    private FileChannel channel() throws IOException {
        if (channel == null) {
            channel = FileChannel.open(
                    storage.directory().resolve("headgate-body-" + UUID.randomUUID()),
                    Set.of(CREATE_NEW, READ, WRITE, DELETE_ON_CLOSE),
                    PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
        }
        return requireNonNull(channel);
    }

    private void submit(Operation operation, Completion completion) {
        enqueue(() -> {
            boolean isSuccess = succeeds(operation);
            try {
                loop.execute(() -> completion.completed(isSuccess));
            } catch (RejectedExecutionException _) {
                // The proxy has closed, and with it the body's connection.
            }
        });
    }

    private void enqueue(Runnable task) {
        lastOperation = lastOperation.whenCompleteAsync((_, _) -> task.run(), storage.threads());
    }

    private boolean succeeds(Operation operation) {
        try {
            operation.run();
            return true;
        } catch (IOException | RuntimeException e) {
            long nowNanos = System.nanoTime();
            long dueNanos = nextWarningNanos.get();
            if (nowNanos - dueNanos >= 0
                    && nextWarningNanos.compareAndSet(dueNanos, nowNanos + WARNING_INTERVAL_NANOS)) {
                log.warn("cannot buffer a body in {}: {}", storage.directory(), ErrorText.of(e));
            }
            return false;
        }
    }

    /** Closes the file after the operations in flight, and then releases its space. No other call may follow. */
    void close() {
        long reserved = reservedBytes;
        if (reserved > 0) {
            enqueue(() -> {
                if (channel != null) {
                    succeeds(channel::close);
                }
                storage.disk().release(reserved);
            });
        }
    }
}
