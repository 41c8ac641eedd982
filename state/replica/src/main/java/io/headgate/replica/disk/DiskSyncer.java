package io.headgate.replica.disk;

import io.headgate.disk.SyncOutcome;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs a disk's fsync calls on a dedicated thread, one at a time and in request order. Pending syncs of the same file
 * are merged. Only the owner calls {@link #sync} and {@link #close}.
 *
 * <p>If the {@link InlineSyncPolicy} allows it, the owner thread syncs inline instead, after its current work.
 */
final class DiskSyncer {
    private static final Logger LOG = LoggerFactory.getLogger(DiskSyncer.class);

    /** A queued sync, or the signal to stop the thread. */
    private sealed interface Request {
        /**
         * A channel to sync, and the callback for the outcome.
         *
         * @param withSize whether to sync all metadata (fsync), or only that needed to read the data (fdatasync)
         */
        record Sync(FileChannel channel, boolean withSize, Consumer<SyncOutcome> completion) implements Request {}

        record End() implements Request {}
    }

    private final Executor owner;
    private final DurationHistogram times = new DurationHistogram();
    private final InlineSyncPolicy policy = new InlineSyncPolicy();
    private final Thread thread;

    /** Whether completions are suppressed. Confined to the owner's thread. */
    private boolean isClosed;

    /** The number of requested syncs whose completion has not run. Confined to the owner's thread. */
    private int pending;

    /**
     * The end time and duration of the last sync. Written by the thread that ran it; read by the owner while no sync is
     * pending.
     */
    private volatile long endedNanos = System.nanoTime();

    private volatile long tookNanos = Long.MAX_VALUE;

    /** Filled by the owner and drained by the sync thread. It stays short, because callers await their syncs. */
    private final BlockingQueue<Request> requests = new LinkedBlockingQueue<>();

    DiskSyncer(Path directory, Executor owner) {
        this.owner = owner;
        this.thread = Thread.ofPlatform().name("disk-sync " + directory).start(this::run);
    }

    void sync(FileChannel channel, boolean withSize, Consumer<SyncOutcome> completion) {
        boolean isAlone = pending == 0;
        pending++;
        var sync = new Request.Sync(channel, withSize, outcome -> {
            pending--;
            completion.accept(outcome);
        });
        if (isAlone && policy.runsInline(tookNanos, System.nanoTime() - endedNanos)) {
            owner.execute(() -> {
                if (!isClosed) {
                    sync.completion().accept(force(sync));
                }
            });
        } else {
            requests.add(sync);
        }
    }

    DurationHistogram times() {
        return times;
    }

    /** Waits for the queued syncs and stops the thread. Their completions are not called. */
    void close() {
        isClosed = true;
        requests.add(new Request.End());
        boolean isInterrupted = false;
        while (thread.isAlive()) {
            try {
                thread.join();
            } catch (InterruptedException _) {
                isInterrupted = true;
            }
        }
        if (isInterrupted) {
            Thread.currentThread().interrupt();
        }
    }

    private void run() {
        List<Request> batch = new ArrayList<>();
        while (true) {
            try {
                batch.add(requests.take());
            } catch (InterruptedException _) {
                // The thread is private to this class, and only an End request stops it.
                continue;
            }
            requests.drainTo(batch);
            if (process(batch)) {
                return;
            }
            batch.clear();
        }
    }

    /** Runs a batch of requests. Returns true if the thread must stop. */
    private boolean process(List<Request> batch) {
        int i = 0;
        while (i < batch.size()) {
            switch (batch.get(i)) {
                case Request.End() -> {
                    return true;
                }
                case Request.Sync first -> i = process(batch, i, first);
            }
        }
        return false;
    }

    /** Runs one sync for consecutive requests on the same channel, and returns the index after them. */
    private int process(List<Request> batch, int from, Request.Sync first) {
        List<Consumer<SyncOutcome>> completions = new ArrayList<>();
        int i = from;
        while (i < batch.size()
                && batch.get(i) instanceof Request.Sync next
                && next.channel().equals(first.channel())) {
            completions.add(next.completion());
            i++;
        }
        SyncOutcome outcome = force(first);
        owner.execute(() -> {
            if (!isClosed) {
                completions.forEach(completion -> completion.accept(outcome));
                policy.handOffEnded(/* hasWriteWaited= */ pending > 0);
            }
        });
        return i;
    }

    private SyncOutcome force(Request.Sync sync) {
        long begun = System.nanoTime();
        try {
            sync.channel().force(sync.withSize());
            endedNanos = System.nanoTime();
            tookNanos = endedNanos - begun;
            times.add(tookNanos);
            return SyncOutcome.DURABLE;
        } catch (IOException failed) {
            if (sync.channel().isOpen()) {
                LOG.error("fsync failed; recent writes may not be durable", failed);
            }
            return SyncOutcome.FAILED;
        }
    }
}
