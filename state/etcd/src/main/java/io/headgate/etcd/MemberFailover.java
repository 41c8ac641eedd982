package io.headgate.etcd;

import io.grpc.Context;
import io.grpc.Status;
import io.headgate.store.Unavailable;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Selects the member that gets a client's calls, and replaces it when it is silent or has no quorum. Guarded by {@code
 * this}.
 *
 * <p>A call that fails or is slow starts a search. The search probes the selected member with a linearizable read, and
 * after a head start also the others. The first member to succeed is selected, and the calls that wait for another are
 * cancelled, so that their callers repeat them. A client without calls sends no probes.
 *
 * <p>A short timeout per attempt would instead fail every request to a store that is only slow. gRPC's pings are at
 * least ten seconds apart, which is a whole lease, and a member without a quorum responds to them.
 */
final class MemberFailover implements AutoCloseable {
    /** A request without a response for this long starts a search, which costs one read if the member is healthy. */
    private static final long SLOW_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

    /** The time between searches while the client is in use. Watches and serializable reads do not reveal a fault. */
    private static final long ROUTINE_NANOS = TimeUnit.SECONDS.toNanos(3);

    private static final long HEAD_START_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    /** The pause between a member's failed probe and its next. An election takes about a second. */
    private static final long RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

    /** Moves within this time of each other lengthen the head start: a large response may be delaying the probes. */
    private static final long SETTLED_NANOS = TimeUnit.SECONDS.toNanos(10);

    /** A new client waits this long for a member with a quorum before it accepts one without. */
    private static final long QUORUM_WAIT_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final int members;
    private final IntConsumer prober;
    private final Set<TrackedCall> calls = new HashSet<>();

    private int selected;
    private @Nullable Search search;
    private long confirmedNanos = System.nanoTime();
    private long movedNanos = confirmedNanos;
    private int recentMoves;

    /** Whether the thread that starts searches and probes is running, and when it wakes next. */
    private boolean isMonitoring;

    private long wakeNanos;
    private boolean isClosed;

    /** One search. Guarded by the selector. */
    private final class Search {
        private final boolean[] isProbing = new boolean[members];
        private final long[] dueNanos = new long[members];
        private boolean hasHeadStart = true;

        /** A member that has responded without a leader, or -1. */
        private int leaderless = -1;

        private @Nullable Throwable failure;

        Search(long nowNanos) {
            if (nowNanos - movedNanos > SETTLED_NANOS) {
                recentMoves = 0;
            }
            Arrays.fill(dueNanos, nowNanos + HEAD_START_NANOS * Math.max(1, recentMoves));
            dueNanos[selected] = nowNanos;
        }

        void endHeadStart() {
            if (hasHeadStart) {
                hasHeadStart = false;
                Arrays.fill(dueNanos, System.nanoTime());
            }
        }
    }

    /** A call in flight. Its owner makes the call in {@link #context}, and then calls {@link #end}. */
    final class TrackedCall {
        private final Context.CancellableContext context = Context.current().withCancellation();
        private final long startedNanos = System.nanoTime();
        private final int member = selected;
        private final boolean isLongLived;
        private final BooleanSupplier isRepeatable;

        private TrackedCall(boolean isLongLived, BooleanSupplier isRepeatable) {
            this.isLongLived = isLongLived;
            this.isRepeatable = isRepeatable;
        }

        int member() {
            return member;
        }

        Context context() {
            return context;
        }

        private long nanosUntilSearch(long nowNanos) {
            long unconfirmedNanos = nowNanos - confirmedNanos;
            return isLongLived
                    ? ROUTINE_NANOS - unconfirmedNanos
                    : SLOW_NANOS - Math.min(unconfirmedNanos, nowNanos - startedNanos);
        }

        void end(boolean hasFailed) {
            synchronized (MemberFailover.this) {
                calls.remove(this);
                if (hasFailed && member == selected) {
                    startSearch();
                }
            }
            context.close();
        }
    }

    /** @param prober probes the member with this index, and throws {@link Unavailable} if that fails; it may block */
    MemberFailover(int members, IntConsumer prober) {
        this.members = members;
        this.prober = prober;
    }

    /** Returns whether a silent, stopped or isolated member causes this failure, so that a search may cure it. */
    static boolean isMemberFault(Unavailable failure) {
        return switch (failure.reason()) {
            case TIMEOUT, STOPPED, NO_LEADER, LEADER_CHANGED -> true;
            case OVERLOADED, LEARNER, FORMAT, DENIED, DISK -> false;
        };
    }

    /** Selects the member that responds first, and returns whether any has. Only for a client without calls yet. */
    synchronized boolean selectFastest(Duration timeout) throws InterruptedException {
        long startNanos = System.nanoTime();
        var first = new Search(startNanos);
        first.endHeadStart();
        search = first;
        while (first.equals(search)) {
            long nowNanos = System.nanoTime();
            long leftNanos = timeout.toNanos() - (nowNanos - startNanos);
            if (first.leaderless >= 0 && (leftNanos <= 0 || nowNanos - startNanos >= QUORUM_WAIT_NANOS)) {
                selected = first.leaderless;
                return true;
            }
            if (leftNanos <= 0) {
                return false;
            }
            TimeUnit.NANOSECONDS.timedWait(this, Math.min(leftNanos, startProbes(first, nowNanos)));
        }
        recentMoves = 0;
        return true;
    }

    /** Returns the latest failure of the running search, other than a timeout. */
    synchronized @Nullable Throwable lastFailure() {
        return search == null ? null : search.failure;
    }

    /**
     * Assigns a call to the selected member.
     *
     * @param isLongLived whether a healthy member may leave it without a response, as a watch or a long poll
     * @param isRepeatable whether to cancel it when another member is selected; otherwise it keeps waiting
     */
    synchronized TrackedCall track(boolean isLongLived, BooleanSupplier isRepeatable) {
        var call = new TrackedCall(isLongLived, isRepeatable);
        calls.add(call);
        long nowNanos = call.startedNanos;
        if (nowNanos - confirmedNanos >= ROUTINE_NANOS) {
            startSearch();
        } else if (!isMonitoring || call.nanosUntilSearch(nowNanos) < wakeNanos - nowNanos) {
            wake();
        }
        return call;
    }

    /** Selects the next member, after a failure that probes do not detect. */
    synchronized void skip(int member) {
        if (member == selected) {
            selected = (member + 1) % members;
            search = null;
        }
    }

    private void startSearch() {
        if (search == null) {
            search = new Search(System.nanoTime());
        }
        wake();
    }

    private void wake() {
        if (!isMonitoring && members > 1) {
            isMonitoring = true;
            Thread.ofVirtual().name("store-member-selector").start(this::monitor);
        }
        notifyAll();
    }

    /** Runs until the client has no calls. The next call resumes a search that has not ended. */
    private synchronized void monitor() {
        try {
            long usedNanos = System.nanoTime();
            for (long nowNanos = usedNanos;
                    !isClosed && (!calls.isEmpty() || nowNanos - usedNanos < ROUTINE_NANOS);
                    nowNanos = System.nanoTime()) {
                long waitNanos = ROUTINE_NANOS;
                for (TrackedCall call : calls) {
                    usedNanos = nowNanos;
                    waitNanos = Math.min(waitNanos, call.nanosUntilSearch(nowNanos));
                }
                if (search == null && waitNanos <= 0) {
                    search = new Search(nowNanos);
                }
                if (search != null) {
                    waitNanos = startProbes(search, nowNanos);
                }
                wakeNanos = nowNanos + waitNanos;
                TimeUnit.NANOSECONDS.timedWait(this, waitNanos);
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        } finally {
            isMonitoring = false;
        }
    }

    /** Starts the probes that are due, and returns the time until the next one is. */
    private long startProbes(Search running, long nowNanos) {
        long waitNanos = ROUTINE_NANOS;
        for (int i = 0; i < members; i++) {
            int member = i;
            long leftNanos = running.dueNanos[member] - nowNanos;
            if (leftNanos > 0) {
                waitNanos = Math.min(waitNanos, leftNanos);
            } else if (!running.isProbing[member]) {
                running.isProbing[member] = true;
                Thread.ofVirtual().name("store-member-probe").start(() -> probe(running, member));
            }
        }
        return waitNanos;
    }

    private void probe(Search running, int member) {
        try {
            prober.accept(member);
        } catch (Unavailable failure) {
            probeFailed(running, member, failure);
            return;
        }
        for (TrackedCall call : select(running, member)) {
            if (call.isRepeatable.getAsBoolean()) {
                call.context.cancel(Status.UNAVAILABLE
                        .withDescription("the member is silent or has no quorum")
                        .asRuntimeException());
            }
        }
    }

    private synchronized void probeFailed(Search running, int member, Unavailable failure) {
        if (member == selected) {
            running.endHeadStart();
        }
        running.isProbing[member] = false;
        running.dueNanos[member] = System.nanoTime() + RETRY_NANOS;
        if (failure.reason() == Unavailable.Reason.NO_LEADER) {
            running.leaderless = member;
        } else if (failure.reason() != Unavailable.Reason.TIMEOUT) {
            running.failure = failure;
        }
        notifyAll();
    }

    /** Ends a search, and returns the calls that wait for other members. */
    private synchronized List<TrackedCall> select(Search running, int member) {
        if (!running.equals(search)) {
            return List.of();
        }
        search = null;
        confirmedNanos = System.nanoTime();
        if (member != selected) {
            selected = member;
            movedNanos = confirmedNanos;
            recentMoves++;
        }
        notifyAll();
        List<TrackedCall> stranded =
                calls.stream().filter(call -> call.member != member).toList();
        stranded.forEach(calls::remove);
        return stranded;
    }

    @Override
    public synchronized void close() {
        isClosed = true;
        notifyAll();
    }
}
