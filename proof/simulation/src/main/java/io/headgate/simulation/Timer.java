package io.headgate.simulation;

/** A handle to a scheduled task, which can cancel it. */
@FunctionalInterface
public interface Timer {
    /** Sees to it that the task does not run. Does nothing if it has run or was cancelled before. */
    void cancel();
}
