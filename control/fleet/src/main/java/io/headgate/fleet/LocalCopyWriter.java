package io.headgate.fleet;

import io.headgate.base.ErrorText;
import io.headgate.base.task.SupervisedTask;
import io.headgate.base.task.TaskSupervisor;
import io.headgate.fleet.membership.LocalConfigCopy;
import io.headgate.telemetry.EventLog;
import io.headgate.telemetry.NodeEvent;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * Saves the active shared configuration in a node's data directory. It writes a few seconds after a change, before a
 * handover and at shutdown, not at every change, because each write waits for the disk, which a store member on the
 * same machine needs more. A node that is killed in between starts with the previous configuration, unless the store is
 * reachable.
 */
final class LocalCopyWriter implements AutoCloseable {
    private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(10);

    private record Pending(LocalConfigCopy copy, long dueNanos) {}

    private final Path directory;
    private final Duration delay;
    private final EventLog events;
    private final SupervisedTask task;

    /** Null while there is nothing to save. */
    private final AtomicReference<@Nullable Pending> pending = new AtomicReference<>();

    /** The copy in the directory. Guarded by this, as is the next field. */
    private @Nullable LocalConfigCopy saved;

    /** The last copy whose failure was logged. */
    private @Nullable LocalConfigCopy reported;

    /**
     * @param saved the copy that is in {@code directory}
     * @param delay the time from the first unsaved change to the write
     */
    LocalCopyWriter(
            Path directory, @Nullable LocalConfigCopy saved, Duration delay, TaskSupervisor tasks, EventLog events) {
        this.directory = directory;
        this.delay = delay;
        this.saved = saved;
        this.events = events;
        task = tasks.platformTask("configuration-copy", new Writes());
    }

    /** Saves a copy after the delay. Does not wait. */
    void save(LocalConfigCopy copy) {
        long dueNanos = System.nanoTime() + delay.toNanos();
        pending.updateAndGet(before -> new Pending(copy, before == null ? dueNanos : before.dueNanos()));
        task.wake();
    }

    /** Saves a copy without the delay. Does not wait. */
    void saveNow(LocalConfigCopy copy) {
        pending.set(new Pending(copy, System.nanoTime()));
        task.wake();
    }

    /** Saves a pending copy on the calling thread. */
    void flush() {
        try {
            write();
        } catch (IOException _) {
            task.wake(); // The failure has been reported, and the task tries again.
        }
    }

    private final class Writes implements SupervisedTask.Step {
        @Override
        public Duration run() throws IOException {
            Pending next = pending.get();
            if (next == null) {
                return SupervisedTask.UNTIL_WOKEN;
            }
            long leftNanos = next.dueNanos() - System.nanoTime();
            if (leftNanos <= 0) {
                write();
            }
            return Duration.ofNanos(leftNanos);
        }

        @Override
        public void stop() throws IOException {
            write();
        }
    }

    private synchronized void write() throws IOException {
        Pending next = pending.getAndSet(null);
        if (next == null || next.copy().equals(saved)) {
            return;
        }
        LocalConfigCopy copy = next.copy();
        try {
            copy.saveTo(directory);
            saved = copy;
        } catch (IOException e) {
            pending.compareAndSet(null, next);
            if (!copy.equals(reported)) {
                reported = copy;
                events.publish(
                        NodeEvent.Kind.PROBLEM,
                        "could not save a local copy of revision "
                                + copy.revision().number()
                                + "; the node serves it, but cannot restart with it while the store is unavailable: "
                                + ErrorText.of(e));
            }
            throw e;
        }
    }

    /** Saves a pending copy at once. */
    @Override
    public void close() {
        task.finish(CLOSE_TIMEOUT);
    }
}
