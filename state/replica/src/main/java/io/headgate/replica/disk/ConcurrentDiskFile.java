package io.headgate.replica.disk;

import io.headgate.disk.DiskException;
import io.headgate.disk.DiskFile;
import io.headgate.disk.SyncOutcome;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.AsynchronousFileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Set;
import java.util.concurrent.AbstractExecutorService;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Future;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A file of a {@link FileDisk} that any thread may read and write, with a sync thread of its own.
 *
 * <p>Interrupting a thread closes the {@code FileChannel} that it is using, and readers are interrupted when a query
 * is cancelled. An {@code AsynchronousFileChannel} is not interruptible, and with an executor that runs each task in
 * place it reads on the calling thread.
 */
final class ConcurrentDiskFile implements DiskFile {
    private static final Logger LOG = LoggerFactory.getLogger(ConcurrentDiskFile.class);

    /** Write-back starts after this much, so that the log's syncs never queue behind a whole checkpoint. */
    private static final long WRITE_BACK_BYTES = 8 << 20;

    private final Path path;
    private final AsynchronousFileChannel channel;
    private final Executor owner;
    private final ExecutorService syncs;
    private final AtomicLong unsyncedBytes = new AtomicLong();

    /** The kernel reports a failed write-back only once. Confined to the sync thread. */
    private boolean hasSyncFailed;

    /** @param owner runs the completions of syncs */
    ConcurrentDiskFile(Path path, Executor owner) throws IOException {
        this.path = path;
        this.owner = owner;
        channel = AsynchronousFileChannel.open(
                path, Set.of(StandardOpenOption.READ, StandardOpenOption.WRITE), new InPlaceExecutor());
        syncs = new ThreadPoolExecutor(
                1,
                1,
                0,
                TimeUnit.SECONDS,
                new LinkedBlockingQueue<>(),
                Thread.ofPlatform().daemon().name("page-sync").factory(),
                new ThreadPoolExecutor.DiscardPolicy());
    }

    @Override
    public long size() {
        try {
            return channel.size();
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }

    @Override
    public int read(long position, ByteBuffer into) {
        int before = into.position();
        try {
            while (into.hasRemaining()) {
                if (result(channel.read(into, position + into.position() - before)) < 0) {
                    break;
                }
            }
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
        return into.position() - before;
    }

    /** On a full disk a part may have been written. The page file writes only to unused pages, so that is harmless. */
    @Override
    public void write(long position, ByteBuffer from) {
        int length = from.remaining();
        try {
            while (from.hasRemaining()) {
                result(channel.write(from, position + length - from.remaining()));
            }
        } catch (IOException failed) {
            throw ResourceShortage.of(failed).isEmpty()
                    ? new UncheckedIOException(failed)
                    : new DiskException(
                            DiskException.Reason.FULL, "write " + path + " at " + position + ": no space left");
        }
        long unsynced = unsyncedBytes.addAndGet(length);
        if (unsynced >= WRITE_BACK_BYTES && unsynced - length < WRITE_BACK_BYTES) {
            syncs.execute(this::force);
        }
    }

    private static int result(Future<Integer> completed) throws IOException {
        if (completed.state() == Future.State.FAILED) {
            Throwable failure = completed.exceptionNow();
            throw failure instanceof IOException cause ? cause : new IOException(failure);
        }
        return completed.resultNow();
    }

    @Override
    public void truncate(long size) {
        if (size > size()) {
            write(size - 1, ByteBuffer.allocate(1));
            return;
        }
        try {
            channel.truncate(size);
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }

    @Override
    public void sync(Consumer<SyncOutcome> completion) {
        syncs.execute(() -> {
            force();
            SyncOutcome outcome = hasSyncFailed ? SyncOutcome.FAILED : SyncOutcome.DURABLE;
            owner.execute(() -> {
                if (channel.isOpen()) {
                    completion.accept(outcome);
                }
            });
        });
    }

    private void force() {
        unsyncedBytes.set(0);
        try {
            channel.force(/* metaData= */ false);
        } catch (IOException failed) {
            hasSyncFailed = true;
            if (channel.isOpen()) {
                LOG.error("fsync of {} failed; recent writes may not be durable", path, failed);
            }
        }
    }

    /** Closing a deleted file frees its blocks, which takes time, so the sync thread does it. */
    @Override
    public void release() {
        syncs.execute(this::closeChannel);
        syncs.shutdown();
    }

    boolean isOpen() {
        return channel.isOpen();
    }

    /** Waits for the operations in progress, and closes the file. No completion is called afterwards. */
    void close() {
        closeChannel();
        syncs.close();
    }

    private void closeChannel() {
        try {
            channel.close();
        } catch (IOException failed) {
            LOG.warn("could not close {}", path, failed);
        }
    }

    /** Runs each task on the thread that submits it. */
    private static final class InPlaceExecutor extends AbstractExecutorService {
        @Override
        public void execute(Runnable task) {
            task.run();
        }

        @Override
        public void shutdown() {}

        @Override
        public List<Runnable> shutdownNow() {
            return List.of();
        }

        @Override
        public boolean isShutdown() {
            return false;
        }

        @Override
        public boolean isTerminated() {
            return false;
        }

        @Override
        public boolean awaitTermination(long timeout, TimeUnit unit) {
            return false;
        }
    }
}
