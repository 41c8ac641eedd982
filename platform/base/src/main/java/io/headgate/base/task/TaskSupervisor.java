package io.headgate.base.task;

import io.headgate.base.ErrorText;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

/**
 * Creates a node's background tasks and reports their state. It has no thread of its own. Thread-safe.
 *
 * <p>A name, such as {@code certificate-orders}, is the value of a metric's label and must be a constant. Several tasks
 * may share it, and then have one row.
 */
public final class TaskSupervisor {
    private static final String THREAD_PREFIX = "headgate-";

    private final Map<String, TaskOutcomes> outcomes = new ConcurrentSkipListMap<>();

    /** Returns a task on a virtual thread. It starts at its first {@link SupervisedTask#wake}. */
    public SupervisedTask task(String name, SupervisedTask.Step step) {
        return new SupervisedTask(Thread.ofVirtual().name(THREAD_PREFIX + name), outcomes(name), step);
    }

    /** Like {@link #task}, for steps that compute for long, block on files or must not wait for a carrier thread. */
    public SupervisedTask platformTask(String name, SupervisedTask.Step step) {
        return new SupervisedTask(Thread.ofPlatform().daemon().name(THREAD_PREFIX + name), outcomes(name), step);
    }

    /**
     * Returns an executor that runs each job once, on a virtual thread of its own. A job that throws is counted, but
     * does not leave the task failing, because it is not repeated. The failure of a job that has a future goes only to
     * that future. The caller bounds the number of jobs. The task is listed from its first job on.
     */
    public ExecutorService executor(String name) {
        TaskOutcomes named = outcomes(name);
        return Executors.newThreadPerTaskExecutor(job -> Thread.ofVirtual()
                .name(THREAD_PREFIX + name)
                .unstarted(() -> {
                    named.opened(this);
                    try {
                        job.run();
                        named.succeeded(job);
                    } catch (RuntimeException | Error failure) {
                        named.failed(job, failure);
                    }
                }));
    }

    /** Work that {@link #attempt} runs. If it fails, it must leave a state from which it can be repeated. */
    @FunctionalInterface
    public interface Work {
        void run() throws Exception;
    }

    /**
     * Runs work on the calling thread, for a task that shares its thread with others. Never throws. The task is listed
     * from its first attempt until {@link #endAttempts}, and is failing until an attempt succeeds. The caller decides
     * when to try again.
     *
     * @return whether the work succeeded
     */
    public boolean attempt(String name, Work work) {
        TaskOutcomes named = outcomes(name);
        named.opened(this);
        try {
            work.run();
            named.succeeded(this);
            return true;
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        } catch (Throwable failure) {
            named.failed(this, failure);
        }
        return false;
    }

    /** Stops listing the task that {@link #attempt} has run, until its next attempt. */
    public void endAttempts(String name) {
        outcomes(name).closed(this);
    }

    /**
     * Returns work whose I/O failures the supervisor logs too, for a task whose feature does not report them.
     *
     * @param problem precedes the reason in the log and in the task's status, such as "cannot read /data"
     */
    public static Work logged(String problem, Work work) {
        return () -> {
            try {
                work.run();
            } catch (IOException e) {
                throw new UncheckedIOException(problem + ": " + ErrorText.of(e), e);
            }
        };
    }

    private TaskOutcomes outcomes(String name) {
        return outcomes.computeIfAbsent(name, TaskOutcomes::new);
    }

    /** Returns the state of the tasks that have started and not ended, sorted by name. */
    public List<TaskStatus> status() {
        return outcomes.values().stream()
                .flatMap(named -> named.status().stream())
                .toList();
    }
}
