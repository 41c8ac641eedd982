package io.headgate.fleet.store;

import io.headgate.base.Backoff;
import io.headgate.base.task.SupervisedTask;
import io.headgate.base.task.TaskSupervisor;
import io.headgate.store.AbortedException;
import io.headgate.store.RefusedException;
import io.headgate.store.Store;
import io.headgate.store.Unavailable;
import java.io.IOException;
import java.time.Duration;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * Runs a {@link FollowerProtocol} as a supervised task: connects, watches, polls, and reconnects after any failure.
 * Thread-safe.
 */
public final class StoreFollower implements AutoCloseable {
    private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(5);

    /** Short, because a failover may be waiting for this node to see the store again. */
    private static final Backoff RECONNECT = new Backoff(Duration.ofMillis(250), Duration.ofSeconds(1));

    /** Overload also causes elections, and makes a client abandon a slow member as if it had stopped. */
    private static final Set<Unavailable.Reason> OVERLOAD_SYMPTOMS = Set.of(
            Unavailable.Reason.TIMEOUT,
            Unavailable.Reason.OVERLOADED,
            Unavailable.Reason.STOPPED,
            Unavailable.Reason.NO_LEADER,
            Unavailable.Reason.LEADER_CHANGED);

    /** A session that renews its lease but completes no poll must give up its leadership. */
    static final int MAX_OVERLOADS_IN_A_ROW = 5;

    /**
     * The times at which a session runs without a wake-up.
     *
     * @param poll the pause between polls
     * @param tick the longest pause between any two calls of {@code sync}
     */
    public record Schedule(Duration poll, Duration tick) {
        public static Schedule every(Duration poll) {
            return new Schedule(poll, poll);
        }
    }

    private final StoreAddress address;
    private final Schedule schedule;
    private final FollowerProtocol protocol;
    private final SupervisedTask task;
    private final AtomicBoolean isPollRequested = new AtomicBoolean();
    private final CountDownLatch firstAttempt = new CountDownLatch(1);

    /** Creates a follower that starts at its first {@link #wake}. */
    public StoreFollower(
            String name, TaskSupervisor tasks, StoreAddress address, Schedule schedule, FollowerProtocol protocol) {
        this.address = address;
        this.schedule = schedule;
        this.protocol = protocol;
        task = tasks.platformTask(name, new Loop());
    }

    /** Runs the session soon. Never waits. */
    public void wake() {
        task.wake();
    }

    /** Like {@link #wake}, but the session polls. */
    public void pollNow() {
        isPollRequested.set(true);
        task.wake();
    }

    /** Waits at most {@code timeout} until the first poll has succeeded or failed. */
    public void awaitFirstAttempt(Duration timeout) throws InterruptedException {
        boolean _ = firstAttempt.await(timeout.toNanos(), TimeUnit.NANOSECONDS);
    }

    /** Like {@link #close}, but lets the requests in flight complete, so that the session knows their outcome. */
    public void finish() {
        task.finish(CLOSE_TIMEOUT);
        firstAttempt.countDown();
    }

    /** Interrupts the session, and gives it a bounded time to leave. */
    @Override
    public void close() {
        task.close(CLOSE_TIMEOUT);
        firstAttempt.countDown();
    }

    /** Confined to the task's thread. */
    private final class Loop implements SupervisedTask.Step {
        private @Nullable Store store;
        private @Nullable StoreWatches watches;
        private FollowerProtocol.@Nullable Session session;
        private long nextPollNanos;
        private int overloadsInARow;

        @Override
        public Duration run() throws IOException, InterruptedException {
            try {
                if (!protocol.isNeeded()) {
                    stop();
                    return SupervisedTask.UNTIL_WOKEN;
                }
                if (session != null && !session.isLive()) {
                    disconnect();
                }
                return sync(session == null ? connect() : session, Objects.requireNonNull(watches));
            } catch (Unavailable | AbortedException | RefusedException expected) {
                recover(expected);
                throw new IOException(expected.getMessage(), expected);
            } catch (IOException | RuntimeException | Error failure) {
                recover(failure);
                throw failure;
            } finally {
                firstAttempt.countDown();
            }
        }

        private FollowerProtocol.Session connect() throws IOException, InterruptedException {
            store = address.connect(StoreAddress.DEFAULT_TIMEOUT);
            watches = new StoreWatches(store, StoreFollower.this::wake);
            session = protocol.open(store, watches);
            overloadsInARow = 0;
            isPollRequested.set(true);
            return session;
        }

        private Duration sync(FollowerProtocol.Session current, StoreWatches open)
                throws IOException, InterruptedException {
            boolean isPoll = isPollRequested.getAndSet(false) || System.nanoTime() - nextPollNanos >= 0;
            open.requireGapless();
            if (isPoll) {
                open.reopenEnded();
            }
            current.sync(isPoll);
            overloadsInARow = 0;

            if (isPoll) {
                nextPollNanos = System.nanoTime() + schedule.poll().toNanos();
            }
            return Duration.ofNanos(Math.min(schedule.tick().toNanos(), nextPollNanos - System.nanoTime()));
        }

        private void recover(Throwable failure) {
            isPollRequested.set(true);
            // The interrupt of a shutdown fails the request in flight, but the session still has to leave.
            if (task.isClosed() || (session != null && session.survives(failure))) {
                return;
            }
            try {
                if (!isToleratedOverload(failure) || ++overloadsInARow > MAX_OVERLOADS_IN_A_ROW) {
                    disconnect();
                }
            } finally {
                protocol.failed(failure);
            }
        }

        private boolean isToleratedOverload(Throwable failure) {
            return failure instanceof Unavailable unavailable
                    && unavailable.definite()
                    && OVERLOAD_SYMPTOMS.contains(unavailable.reason())
                    && session != null
                    && session.toleratesOverload();
        }

        /** Closes the watches first, so that no listener runs after its session has closed. */
        private void disconnect() {
            try (var _ = store;
                    var _ = session) {
                store = null;
                session = null;
                if (watches != null) {
                    watches.closeAll();
                    watches = null;
                }
            }
        }

        @Override
        public Backoff backoff() {
            return RECONNECT;
        }

        @Override
        public void stop() {
            try {
                if (session != null) {
                    session.leave();
                }
            } catch (Unavailable | AbortedException | RefusedException _) {
                // The other nodes notice when the session's lease expires.
            } finally {
                disconnect();
            }
        }
    }
}
