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
import java.util.function.IntFunction;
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
 *
 * <h2>One endpoint</h2>
 *
 * <p>A single endpoint may be a load balancer or a DNS name with several members behind it. The other members are then
 * spare connections to that endpoint, each opened for a probe and closed unless it is selected. A spare may reach the
 * same server, so its earlier response is no proof of a fault: watches move at once, but requests in flight are
 * cancelled only if the probe of their own connection fails.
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

    /** The pause after opening a spare grows by this, up to {@link #ROUTINE_NANOS}: the store may be overloaded. */
    private static final long SPARE_PAUSE_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** Enough to keep opening spares while the probes of earlier ones wait for their timeout. */
    private static final int SPARES = 3;

    private final int members;
    private final boolean hasSpares;
    private final IntFunction<EtcdConnection> connections;
    private final Set<TrackedCall> calls = new HashSet<>();

    private int selected;
    private boolean hasSelected;
    private @Nullable Search search;
    private long confirmedNanos = System.nanoTime();
    private long movedNanos = confirmedNanos;
    private int recentMoves;

    /** The time at which the last spare was opened, and the pause before the next. */
    private long spareNanos = confirmedNanos;

    private long sparePauseNanos;

    /** Whether the thread that starts searches and probes is running, and when it wakes next. */
    private boolean isMonitoring;

    private long wakeNanos;
    private boolean isClosed;

    /** One search. Guarded by the selector. */
    private final class Search {
        private final boolean[] isProbing = new boolean[members];
        private final long[] dueNanos = new long[members];

        /** True until a probe of the selected member fails. */
        private boolean hasHeadStart = true;

        /** Requests on a connection that a spare has replaced, while the probe of that connection is in flight. */
        private List<TrackedCall> undecided = List.of();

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

    /**
     * @param connections returns the connection for an index below {@link #connectionCount}, or throws {@link
     *     Unavailable}. An index after the last endpoint is a {@link EtcdConnection#spare} of the first
     */
    MemberFailover(int endpoints, IntFunction<EtcdConnection> connections) {
        this.members = connectionCount(endpoints);
        this.hasSpares = members > endpoints;
        this.connections = connections;
    }

    /** Returns the number of connections, including spares, of a client with this many endpoints. */
    static int connectionCount(int endpoints) {
        return endpoints == 1 ? 1 + SPARES : endpoints;
    }

    /** Returns whether a silent, stopped or isolated member causes this failure, so that a search may cure it. */
    static boolean isMemberFault(Unavailable failure) {
        return switch (failure.reason()) {
            case TIMEOUT, STOPPED, NO_LEADER, LEADER_CHANGED -> true;
            case OVERLOADED, LEARNER, FORMAT, DENIED, DISK -> false;
        };
    }

    /** Waits for a search, and returns whether a member has responded. A new client selects the fastest one. */
    synchronized boolean awaitMember(Duration timeout) throws InterruptedException {
        long startNanos = System.nanoTime();
        boolean isNew = !hasSelected;
        Search awaited = search == null ? new Search(startNanos) : search;
        if (isNew && !hasSpares) {
            awaited.endHeadStart();
        }
        search = awaited;
        // The monitor continues the search for the calls in flight, if this thread gives up.
        notifyAll();
        while (awaited.equals(search)) {
            long nowNanos = System.nanoTime();
            long leftNanos = timeout.toNanos() - (nowNanos - startNanos);
            // Other calls may be using the selected member, which keeps them while it is only slow.
            boolean mayMove = isNew || !awaited.hasHeadStart;
            if (mayMove && awaited.leaderless >= 0 && (leftNanos <= 0 || nowNanos - startNanos >= QUORUM_WAIT_NANOS)) {
                selected = awaited.leaderless;
                return true;
            }
            if (leftNanos <= 0 || isClosed) {
                return false;
            }
            TimeUnit.NANOSECONDS.timedWait(this, Math.min(leftNanos, startProbes(awaited, nowNanos)));
        }
        if (isNew) {
            recentMoves = 0;
        }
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
        if (member == selected && !hasSpares) {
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
        if (!isMonitoring) {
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
            boolean isSpare = isSpare(member);
            long leftNanos = running.dueNanos[member] - nowNanos;
            if (isSpare) {
                leftNanos = Math.max(leftNanos, spareNanos + sparePauseNanos - nowNanos);
            }
            if (leftNanos > 0) {
                waitNanos = Math.min(waitNanos, leftNanos);
            } else if (!running.isProbing[member]) {
                running.isProbing[member] = true;
                if (isSpare) {
                    long previousNanos = nowNanos - spareNanos > SETTLED_NANOS ? 0 : sparePauseNanos;
                    sparePauseNanos = Math.min(previousNanos + SPARE_PAUSE_NANOS, ROUTINE_NANOS);
                    spareNanos = nowNanos;
                    waitNanos = Math.min(waitNanos, sparePauseNanos);
                }
                Thread.ofVirtual().name("store-member-probe").start(() -> probe(running, member));
            }
        }
        return waitNanos;
    }

    private synchronized boolean isSpare(int member) {
        return hasSpares && member != selected;
    }

    private void probe(Search running, int member) {
        try {
            EtcdConnection connection = connections.apply(member);
            disconnectIfSpare(connection, member);
            try {
                connection.probe();
                cancel(select(running, member));
            } finally {
                disconnectIfSpare(connection, member);
            }
        } catch (Unavailable failure) {
            cancel(probeFailed(running, member, failure));
        }
    }

    private void disconnectIfSpare(EtcdConnection connection, int member) {
        if (isSpare(member)) {
            connection.disconnect();
        }
    }

    private static void cancel(List<TrackedCall> stranded) {
        for (TrackedCall call : stranded) {
            if (call.isRepeatable.getAsBoolean()) {
                call.context.cancel(Status.UNAVAILABLE
                        .withDescription("the member is silent or has no quorum")
                        .asRuntimeException());
            }
        }
    }

    /** Schedules the member's next probe, and returns the undecided requests that wait for it. */
    private synchronized List<TrackedCall> probeFailed(Search running, int member, Unavailable failure) {
        if (member == selected) {
            running.endHeadStart();
        }
        running.isProbing[member] = false;
        running.dueNanos[member] = System.nanoTime() + RETRY_NANOS;
        if (running.leaderless == member) {
            running.leaderless = -1;
        }
        if (failure.reason() == Unavailable.Reason.NO_LEADER) {
            running.leaderless = member;
        } else if (failure.reason() != Unavailable.Reason.TIMEOUT) {
            running.failure = failure;
        }
        notifyAll();
        return running.undecided.stream().filter(call -> call.member == member).toList();
    }

    /** Ends a search, and returns the calls to cancel because they wait for other members. */
    private synchronized List<TrackedCall> select(Search running, int member) {
        if (!running.equals(search)) {
            return List.of();
        }
        search = null;
        hasSelected = true;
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
        if (hasSpares && running.hasHeadStart) {
            running.undecided =
                    stranded.stream().filter(call -> !call.isLongLived).toList();
            return stranded.stream().filter(call -> call.isLongLived).toList();
        }
        return stranded;
    }

    @Override
    public synchronized void close() {
        isClosed = true;
        notifyAll();
    }
}
