package io.headgate.base.task;

import io.headgate.base.ErrorText;
import java.io.IOException;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/** Counts and logs the outcomes of the tasks that have one name. Guarded by {@code this}. */
final class TaskOutcomes {
    /** The reason of a failure can differ at every step, and must not flood the log. */
    private static final long LOG_INTERVAL_NANOS = TimeUnit.MINUTES.toNanos(1);

    private final String name;

    /** The open tasks, each with the reason why its latest step has failed, or with null. */
    private final Map<Object, @Nullable String> open = new LinkedHashMap<>();

    private @Nullable Instant lastSuccess;
    private long failures;
    private @Nullable String lastError;
    private long nextLogNanos = System.nanoTime();

    TaskOutcomes(String name) {
        this.name = name;
    }

    synchronized void opened(Object task) {
        open.putIfAbsent(task, null);
    }

    synchronized void closed(Object task) {
        open.remove(task);
    }

    synchronized void succeeded(Object task) {
        lastSuccess = Instant.now();
        open.replace(task, null);
    }

    void failed(Object task, Throwable failure) {
        String reason = ErrorText.oneLine(ErrorText.of(failure));
        count(task, reason);
        if (!(failure instanceof IOException) && mayLog()) {
            // The logger is looked up only here, because that would delay the start of a node.
            LoggerFactory.getLogger(TaskSupervisor.class)
                    .atError()
                    .setCause(ErrorText.isBug(failure) ? failure : null)
                    .log("task {} failed and continues: {}", name, reason);
        }
    }

    private synchronized void count(Object task, String reason) {
        failures++;
        lastError = reason;
        open.replace(task, reason);
    }

    private synchronized boolean mayLog() {
        long nowNanos = System.nanoTime();
        if (nowNanos - nextLogNanos < 0) {
            return false;
        }
        nextLogNanos = nowNanos + LOG_INTERVAL_NANOS;
        return true;
    }

    /** Returns the state; empty while no task of this name is open. */
    synchronized Optional<TaskStatus> status() {
        for (String reason : open.values()) {
            if (reason != null) {
                return Optional.of(new TaskStatus(name, /* isFailing= */ true, lastSuccess, failures, reason));
            }
        }
        return open.isEmpty()
                ? Optional.empty()
                : Optional.of(new TaskStatus(name, /* isFailing= */ false, lastSuccess, failures, lastError));
    }
}
