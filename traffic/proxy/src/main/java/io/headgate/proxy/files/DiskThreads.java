package io.headgate.proxy.files;

import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.SequencedSet;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/**
 * Runs blocking file operations, with a queue and a share of the threads for each root. Threads start on demand and
 * exit after a minute without work. They are platform threads, because a file operation blocks a virtual thread's
 * carrier. Guarded by {@code this}.
 */
public final class DiskThreads {
    /** One for the process, so that a reload does not give a hung root more threads. */
    static final DiskThreads SHARED =
            new DiskThreads(FileLimits.THREADS, FileLimits.THREADS_PER_ROOT, FileLimits.QUEUE_PER_ROOT);

    private final int maxThreads;
    private final int maxThreadsPerRoot;
    private final int maxQueuedPerRoot;
    private final Executor threads = Executors.newCachedThreadPool(
            Thread.ofPlatform().name("headgate-disk-", 1).daemon().factory());

    /** The roots that have queued or running tasks. */
    private final Map<String, Lane> lanes = new HashMap<>();
    /** The lanes that have a queued task and are below their share, in the order in which they get a thread. */
    private final SequencedSet<Lane> ready = new LinkedHashSet<>();

    private int running;

    private static final class Lane {
        final String root;
        final ArrayDeque<Runnable> queue = new ArrayDeque<>();
        int running;

        Lane(String root) {
            this.root = root;
        }
    }

    private record Task(Lane lane, Runnable work) {}

    public DiskThreads(int maxThreads, int maxThreadsPerRoot, int maxQueuedPerRoot) {
        this.maxThreads = maxThreads;
        this.maxThreadsPerRoot = maxThreadsPerRoot;
        this.maxQueuedPerRoot = maxQueuedPerRoot;
    }

    /** Queues {@code work}, or returns false if the root's queue is full. */
    boolean offer(String root, Runnable work) {
        return enqueue(root, work, maxQueuedPerRoot);
    }

    /** Queues {@code work} even if the queue is full. For work whose amount has its own limit. */
    public void execute(String root, Runnable work) {
        enqueue(root, work, Integer.MAX_VALUE);
    }

    private boolean enqueue(String root, Runnable work, int maxQueued) {
        Task first;
        synchronized (this) {
            Lane lane = lanes.computeIfAbsent(root, Lane::new);
            if (lane.queue.size() >= maxQueued) {
                return false;
            }
            lane.queue.add(work);
            updateReadiness(lane);
            first = take();
        }
        if (first != null) {
            try {
                threads.execute(() -> runFrom(first));
            } catch (OutOfMemoryError _) {
                putBack(first); // The system allows no more threads. One that is running or starts later takes it.
            }
        }
        return true;
    }

    private synchronized void putBack(Task task) {
        running--;
        task.lane().running--;
        task.lane().queue.addFirst(task.work());
        updateReadiness(task.lane());
    }

    private void runFrom(Task first) {
        for (Task task = first; task != null; task = finish(task.lane())) {
            try {
                task.work().run();
            } catch (RuntimeException | Error e) {
                LoggerFactory.getLogger(DiskThreads.class).error("a file operation failed", e);
            }
        }
    }

    private synchronized @Nullable Task finish(Lane lane) {
        running--;
        lane.running--;
        if (lane.running == 0 && lane.queue.isEmpty()) {
            lanes.remove(lane.root);
        }
        updateReadiness(lane);
        return take();
    }

    private @Nullable Task take() {
        if (running == maxThreads || ready.isEmpty()) {
            return null;
        }
        Lane lane = ready.removeFirst();
        running++;
        lane.running++;
        var task = new Task(lane, lane.queue.remove());
        updateReadiness(lane);
        return task;
    }

    private void updateReadiness(Lane lane) {
        if (!lane.queue.isEmpty() && lane.running < maxThreadsPerRoot) {
            ready.add(lane);
        }
    }
}
