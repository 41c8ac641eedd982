package io.headgate.simulation;

import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A future event of a simulation: a message delivery or a task. Confined to one run.
 *
 * <p>One class for all kinds, with fields that only some of them use: a run has up to millions of these, and the
 * queue's comparisons stay monomorphic.
 */
final class ScheduledEvent<M> implements Timer {
    /** The life of a host in which it may happen, if it may happen in any. */
    static final int ANY_LIFE = -1;

    final TraceKind kind;
    /** To whom; null for the world's own events. */
    final @Nullable SimulatedHost<M> host;

    final int life;
    /** Sender of a message; otherwise the host. */
    final int peer;
    /** The number of a message; when a timer is due, by its host's clock. */
    final long number;

    private final @Nullable M message;
    private final @Nullable Runnable task;
    /** What a task is called. */
    final String name;

    boolean cancelled;

    // Written by the queue.
    long timeNanos;
    long rank;
    long sequence;

    private ScheduledEvent(
            TraceKind kind,
            @Nullable SimulatedHost<M> host,
            int life,
            int peer,
            long number,
            @Nullable M message,
            @Nullable Runnable task,
            String name) {
        this.kind = kind;
        this.host = host;
        this.life = life;
        this.peer = peer;
        this.number = number;
        this.message = message;
        this.task = task;
        this.name = name;
    }

    /** A message arrives; its receiver need not be the process that ran when it was sent. */
    static <M> ScheduledEvent<M> delivery(SimulatedHost<M> to, int from, long number, M message) {
        return new ScheduledEvent<>(TraceKind.DELIVER, to, ANY_LIFE, from, number, message, null, "");
    }

    /** A task of a host that is over when the host's present life is. */
    static <M> ScheduledEvent<M> task(TraceKind kind, SimulatedHost<M> host, String name, Runnable task) {
        return new ScheduledEvent<>(kind, host, host.life, host.number, 0, null, task, name);
    }

    /** A task that is due when the host's clock shows {@code deadlineNanos}. */
    static <M> ScheduledEvent<M> timer(SimulatedHost<M> host, long deadlineNanos, String name, Runnable task) {
        return new ScheduledEvent<>(TraceKind.TIMER, host, host.life, host.number, deadlineNanos, null, task, name);
    }

    /** Something that happens to the world. */
    static <M> ScheduledEvent<M> world(String name, Runnable task) {
        return new ScheduledEvent<>(TraceKind.FAULT, null, ANY_LIFE, -1, 0, null, task, name);
    }

    @Override
    public void cancel() {
        cancelled = true;
    }

    /** The message of a delivery. */
    M message() {
        return Objects.requireNonNull(message);
    }

    /** Runs the task of what is no delivery. */
    void run() {
        Objects.requireNonNull(task).run();
    }

    /** Whether this happens before another one. */
    boolean isBefore(ScheduledEvent<M> other) {
        if (timeNanos != other.timeNanos) {
            return timeNanos < other.timeNanos;
        }
        if (rank != other.rank) {
            return rank < other.rank;
        }
        return sequence < other.sequence;
    }
}
