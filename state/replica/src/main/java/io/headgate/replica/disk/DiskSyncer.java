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
 * <p>While syncs are rare and short, the owner thread syncs inline after its current work, because a hand-off to
 * another thread costs as much as such a sync. Under load or on a slow disk it hands the sync off and keeps working.
 */
final class DiskSyncer {
    private static final Logger LOG = LoggerFactory.getLogger(DiskSyncer.class);

    /** A sync that waits, or the sign to end. */
    private sealed interface Request {
        /**
         * What to sync, and whom to tell.
         *
         * @param withSize whether all metadata is meant, not only what is needed to read the bytes
         */
        record Sync(FileChannel channel, boolean withSize, Consumer<SyncOutcome> completion) implements Request {}

        record End() implements Request {}
    }

    /** A sync that comes so long after the last one is a rare one. */
    private static final long RARE_NANOS = 300_000;

    /** Longer than that, and the next one is the thread's. */
    private static final long SHORT_NANOS = 2_000_000;

    private final Executor owner;
    private final DurationHistogram times = new DurationHistogram();
    private final Thread thread;

    /** Of the owner: it wants to hear nothing more. */
    private boolean isClosed;

    /** Of the owner: syncs that were asked for and have not been told of. */
    private int pending;

    /**
     * When the last sync ended, and how long it took. Written by who waited for it; read by the owner while none is
     * pending.
     */
    private volatile long endedNanos = System.nanoTime();

    private volatile long tookNanos = Long.MAX_VALUE;

    /** The owner puts, the thread takes. Whoever asks for syncs waits for them: it stays short. */
    private final BlockingQueue<Request> requests = new LinkedBlockingQueue<>();

    DiskSyncer(Path folder, Executor owner) {
        this.owner = owner;
        this.thread = Thread.ofPlatform().name("disk-sync " + folder).start(this::run);
    }

    void sync(FileChannel channel, boolean withSize, Consumer<SyncOutcome> completion) {
        boolean isAlone = pending == 0;
        pending++;
        var sync = new Request.Sync(channel, withSize, outcome -> {
            pending--;
            completion.accept(outcome);
        });
        if (isAlone && tookNanos < SHORT_NANOS && System.nanoTime() - endedNanos > RARE_NANOS) {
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

    /** Ends the thread after the syncs that were asked for, of which nobody is told any more. */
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
        List<Request> taken = new ArrayList<>();
        while (true) {
            try {
                taken.add(requests.take());
            } catch (InterruptedException _) {
                // Nobody but this class knows the thread: End ends it.
                continue;
            }
            requests.drainTo(taken);
            if (carryOut(taken)) {
                return;
            }
            taken.clear();
        }
    }

    /** Whether that was all. */
    private boolean carryOut(List<Request> taken) {
        int i = 0;
        while (i < taken.size()) {
            switch (taken.get(i)) {
                case Request.End() -> {
                    return true;
                }
                case Request.Sync first -> i = carryOut(taken, i, first);
            }
        }
        return false;
    }

    /** Syncs once for all that follow with the same channel, and gives the index of the first that has another. */
    private int carryOut(List<Request> taken, int from, Request.Sync first) {
        List<Consumer<SyncOutcome>> completions = new ArrayList<>();
        int i = from;
        while (i < taken.size()
                && taken.get(i) instanceof Request.Sync next
                && next.channel().equals(first.channel())) {
            completions.add(next.completion());
            i++;
        }
        SyncOutcome outcome = force(first);
        owner.execute(() -> {
            if (!isClosed) {
                completions.forEach(completion -> completion.accept(outcome));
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
