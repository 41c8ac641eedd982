package io.headgate.cache.disk;

import io.headgate.cache.disk.TierHealth.Problem;
import io.headgate.cache.purge.PurgeLog;
import java.io.IOException;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Acquires and gives up a tier's directory, exchanges notices with other processes, and schedules all changes of the
 * files on one thread. The methods that are not private are thread-safe; the others are confined to that thread.
 */
final class TierWriter {
    /** The changes in one round. A round also indexes a shard, so that neither kind of work starves the other. */
    private static final int ROUND_CHANGES = 1024;

    /** The lock may be busy for this many maintenance runs before that is a problem: its holder may be stopping. */
    private static final int QUIET_LOCK_ATTEMPTS = 6;

    /** A writer that is this late for its maintenance run is reported as stuck. */
    private static final long STUCK_NANOS = TimeUnit.SECONDS.toNanos(10);

    private enum Role {
        /** Reads the files of the previous process, and queues its own changes. Ends with {@link #takeOver}. */
        SUCCESSOR,
        /** Has not tried the lock yet. Reads and queues like a successor. */
        CANDIDATE,
        OWNER,
        /** Cannot get the lock, and tries again in each maintenance run. Reads nothing, and queues only removals. */
        EXCLUDED,
        /** Has left the directory to the next process, and only posts its removals. */
        RELEASED,
        CLOSED
    }

    private record Ownership(TierLock lock, TierFiles files, FileSweep sweep) {}

    private final TierDirectory directory;
    private final PurgeLog purges;
    private final WriteQueue queue;
    private final TierHealth health;
    private final DiskEnvironment environment;
    private final NoticeDirectory notices;
    private final AtomicBoolean isScheduled = new AtomicBoolean();
    private final AtomicBoolean isMaintenanceDue = new AtomicBoolean(true);

    /** Written only by the writer's thread. */
    private volatile Role role;

    /** Whether the notices that existed at the start have been read. */
    private volatile boolean isOpen;

    private volatile boolean isHandingOver;
    private volatile boolean isLeaving;
    private volatile long dueSinceNanos;
    private volatile long maxBytes;
    private volatile Consumer<String> removedElsewhere = _ -> {};

    private @Nullable Ownership ownership;
    private int lockAttempts;

    TierWriter(
            TierDirectory directory,
            long maxBytes,
            boolean isSuccessor,
            PurgeLog purges,
            WriteQueue queue,
            TierHealth health,
            DiskEnvironment environment) {
        this.directory = directory;
        this.maxBytes = maxBytes;
        this.purges = purges;
        this.queue = queue;
        this.health = health;
        this.environment = environment;
        role = isSuccessor ? Role.SUCCESSOR : Role.CANDIDATE;
        dueSinceNanos = environment.nowNanos();
        notices = new NoticeDirectory(directory.notices());
    }

    boolean isOwner() {
        return role == Role.OWNER;
    }

    boolean isReadable() {
        return !isLeaving && role != Role.EXCLUDED;
    }

    boolean isStuck() {
        return isMaintenanceDue.get() && environment.nowNanos() - dueSinceNanos >= STUCK_NANOS;
    }

    boolean isClosed() {
        return role == Role.CLOSED;
    }

    /** Returns whether another process needs to know of a removal, now or after a crash of this one. */
    boolean needsNotice() {
        return role != Role.EXCLUDED
                && (role != Role.OWNER
                        || isHandingOver
                        || isLeaving
                        || !queue.index().isComplete());
    }

    /** Runs a task once the tier knows which files it may serve. The task must not block. */
    void afterOpening(Runnable task) {
        if (isOpen) {
            task.run();
        } else {
            environment.writer().execute(task);
        }
    }

    void onRemovedElsewhere(Consumer<String> listener) {
        removedElsewhere = listener;
    }

    long maxBytes() {
        return maxBytes;
    }

    void resize(long bytes) {
        maxBytes = bytes;
        wake();
    }

    void maintain() {
        if (!isMaintenanceDue.get()) {
            dueSinceNanos = environment.nowNanos();
            isMaintenanceDue.set(true);
        }
        wake();
    }

    void wake() {
        if (isScheduled.compareAndSet(false, true)) {
            environment.writer().execute(this::runRound);
        }
    }

    void saveForHandover() {
        isHandingOver = true;
        await(this::flush);
    }

    void cancelHandover() {
        isHandingOver = false;
    }

    void takeOver() {
        await(_ -> {
            if (role == Role.SUCCESSOR) {
                role = Role.CANDIDATE;
                runMaintenance();
                wake();
            }
        });
    }

    void release() {
        isLeaving = true;
        await(deadline -> leave(deadline, Role.RELEASED));
    }

    void close() {
        isLeaving = true;
        await(deadline -> leave(deadline, Role.CLOSED));
    }

    /** Runs a task on the writer's thread and waits for it, but not for a hung disk. The task gets its deadline. */
    private void await(LongConsumer task) {
        // The rest of the time is for the notice of what the task leaves undone.
        long deadline = environment.nowNanos() + DiskLimits.FLUSH_NANOS * 3 / 4;
        var done = new CountDownLatch(1);
        environment.writer().execute(() -> {
            try {
                task.accept(deadline);
            } finally {
                done.countDown();
            }
        });
        try {
            var _ = done.await(DiskLimits.FLUSH_NANOS, TimeUnit.NANOSECONDS);
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    private void runRound() {
        isScheduled.set(false);
        boolean isDue = isMaintenanceDue.getAndSet(false);
        if (role == Role.RELEASED) {
            postUnfinished();
            return;
        }
        if (role == Role.CLOSED) {
            queue.takeUnfinished();
            return;
        }
        if (isDue) {
            runMaintenance();
        }
        if (ownership == null) {
            return;
        }
        TierFiles files = ownership.files();
        FileIndex index = files.index(maxBytes);
        int changes = 0;
        while (changes < ROUND_CHANGES && !isLeaving && files.applyNext(index)) {
            changes++;
        }
        boolean hasMore = files.deleteEvicted(index) || files.scan(index);
        hasMore |= files.freeSpace(index);
        if (!isLeaving && (hasMore || queue.hasChanges() || files.deleteEvicted(index))) {
            wake();
        }
    }

    private void runMaintenance() {
        try {
            if (ownership != null && !ownership.lock().isIntact()) {
                unlock();
                role = Role.CANDIDATE;
                queue.removeAll();
            }
            if (role == Role.CANDIDATE || role == Role.EXCLUDED) {
                acquire();
            } else {
                readNotices();
            }
            RemovalNotice announcements = queue.takeAnnouncements();
            if (!post(announcements)) {
                announcements.urls().forEach(queue::announce);
            }
            if (ownership != null) {
                maintainFiles(ownership);
            }
            if (role != Role.EXCLUDED) {
                health.clear(Problem.UNAVAILABLE);
            }
        } catch (IOException e) {
            health.fail(Problem.UNAVAILABLE, e);
            if (role == Role.CANDIDATE) {
                exclude();
            }
        } finally {
            isOpen = true;
        }
    }

    private void acquire() throws IOException {
        TierLock lock = TierLock.tryAcquire(directory);
        if (lock == null) {
            exclude();
            if (++lockAttempts > QUIET_LOCK_ATTEMPTS) {
                health.raise(
                        Problem.UNAVAILABLE,
                        "is in use by another process. Responses are cached in memory until that process exits."
                                + " Give each node its own data directory.");
            }
            return;
        }
        try {
            var files = new TierFiles(directory, purges, queue, health, environment);
            // The previous owner has posted its last notice before it unlocked.
            readNotices();
            ownership = new Ownership(lock, files, new FileSweep(directory, purges, health, environment));
            role = Role.OWNER;
            lockAttempts = 0;
        } finally {
            if (ownership == null) {
                lock.close();
            }
        }
    }

    private void exclude() {
        role = Role.EXCLUDED;
        queue.skipSaves();
    }

    private void maintainFiles(Ownership owned) throws IOException {
        FileIndex index = owned.files().index(maxBytes);
        queue.resume(environment.nowNanos());
        // A successor has to read the notices too.
        if (!isHandingOver && !queue.hasRemovals() && queue.index().isComplete()) {
            notices.deleteKnown();
        }
        owned.files().maintain(index);
        owned.sweep().step(index, owned.files());
    }

    private void readNotices() throws IOException {
        notices.read(environment.wallClockMillis().getAsLong(), this::apply);
    }

    private void apply(RemovalNotice notice) {
        if (notice.removesAll()) {
            queue.removeAll();
        }
        notice.keyIds().forEach(queue::removeKey);
        notice.urlIds().forEach(queue::removeUrl);
        for (String url : notice.urls()) {
            queue.removeUrl(EntryName.urlId(url));
            removedElsewhere.accept(url);
        }
    }

    private boolean post(RemovalNotice notice) {
        try {
            if (!notice.isEmpty() && role != Role.EXCLUDED) {
                notices.post(notice);
            }
            return true;
        } catch (IOException e) {
            health.fail(Problem.WRITE, e);
            return false;
        }
    }

    private void flush(long deadlineNanos) {
        if (ownership != null) {
            ownership.files().flush(ownership.files().index(maxBytes), deadlineNanos);
        }
    }

    private void leave(long deadlineNanos, Role next) {
        try {
            flush(deadlineNanos);
            if (role != Role.CLOSED) {
                postUnfinished();
            }
        } finally {
            unlock();
            role = role == Role.CLOSED ? Role.CLOSED : next;
        }
    }

    private void postUnfinished() {
        boolean isAnnounced = post(queue.takeAnnouncements());
        if (!post(queue.takeUnfinished()) || !isAnnounced) {
            try {
                notices.postAll();
            } catch (IOException e) {
                health.fail(Problem.WRITE, e);
            }
        }
    }

    private void unlock() {
        if (ownership != null) {
            ownership.lock().close();
            ownership = null;
        }
    }
}
