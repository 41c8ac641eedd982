package io.headgate.proxy.upstream;

import io.headgate.balance.EndpointLimits;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * Enforces one endpoint's {@code connections} and {@code pending} limits for all workers. Sans-I/O and thread-safe.
 * Opening, reusing and closing a connection take the lock only while requests wait.
 *
 * <p>Requests that find neither a connection of their own worker nor room for a new one wait in one queue, in order of
 * arrival. The first gets the next connection that is free on any worker, or the permit of the next one that closes. A
 * request of a {@linkplain ClientBindings bound} client cannot use a shared connection, nor the reverse, so an idle
 * connection is closed for it: a shared one if possible, otherwise that of the oldest binding.
 *
 * <p>Each worker would keep connections of its own even under light load. The last quarter of the permits is therefore
 * given out through the queue, and only if no worker has capacity. That leaves room for bound clients and
 * for the replacement of a dead connection.
 *
 * <p>No wake-up is lost: a worker writes its {@link Offer} and then reads {@link #hasWaiters}, while {@link #enqueue}
 * writes the queue's length before {@link #dispatch} reads the offers. The same holds for the number of connections.
 *
 * @param <W> a waiting request
 */
final class ConnectionLimiter<W extends ConnectionLimiter.Waiter> {
    static final long NO_BINDING = Long.MAX_VALUE;

    /** A request in the queue. */
    interface Waiter {
        boolean isBound();

        /** Receives, on any thread, the permit to open a connection. {@link ConnectionLimiter#release} must follow. */
        void permitted();
    }

    /** The capacity that one worker has for waiting requests. Written by that worker, read by all. */
    static final class Offer {
        private final Runnable wakeUp;
        private volatile int spare;
        private volatile int idle;
        private volatile int upcoming;
        private volatile boolean isResponsive;
        private volatile long oldestBinding = NO_BINDING;

        /** Set by {@link #dispatch}, so that a worker has at most one wake-up outstanding. */
        private volatile boolean isWoken;

        /** @param wakeUp makes the worker call {@link #awake} and then {@link #next}; runs on any thread */
        Offer(Runnable wakeUp) {
            this.wakeUp = wakeUp;
        }

        /**
         * Publishes the worker's state.
         *
         * @param spare the requests that its shared connections can start now
         * @param idle its shared connections that can be closed now
         * @param upcoming the further requests that the connections being opened will take
         * @param oldestBinding the number of its oldest binding with an idle connection, or {@link #NO_BINDING}
         */
        void set(int spare, int idle, int upcoming, long oldestBinding) {
            if (this.spare != spare) {
                this.spare = spare;
            }
            if (this.idle != idle) {
                this.idle = idle;
            }
            if (this.upcoming != upcoming) {
                this.upcoming = upcoming;
            }
            if (this.oldestBinding != oldestBinding) {
                this.oldestBinding = oldestBinding;
            }
        }

        /** Publishes whether the worker has or opens a multiplexed connection that is not suspected to be dead. */
        void responsive(boolean now) {
            if (isResponsive != now) {
                isResponsive = now;
            }
        }

        void awake() {
            isWoken = false;
        }
    }

    /** Something that a worker must do for the queue. */
    sealed interface Task<W> {
        /** Start a request, which has left the queue, on a shared connection. */
        record Serve<W>(W waiter) implements Task<W> {}

        /** Close an idle connection, and call {@link #reclaimed} when it has closed. */
        record Reclaim<W>(boolean isBound) implements Task<W> {}
    }

    /** The state that a limiter has in common with its successors. */
    private static final class Permits {
        private final AtomicInteger taken = new AtomicInteger();

        /** The part of {@link #taken} that does not count towards the limit. */
        private final AtomicInteger exempt = new AtomicInteger();

        private volatile @Nullable ConnectionLimiter<?> newest;
    }

    private final Permits permits;

    /** Written by {@link #configure}. */
    private volatile EndpointLimits limits;

    /** The length of both queues. Written under the lock. */
    private volatile int waiting;

    // Guarded by this object's lock. The queues map each request to its number in the order of arrival.
    private final SequencedMap<W, Long> sharedQueue = new LinkedHashMap<>();
    private final SequencedMap<W, Long> boundQueue = new LinkedHashMap<>();
    private final List<Offer> offers = new ArrayList<>();
    private long arrivals;
    private int reclaiming;

    ConnectionLimiter(EndpointLimits limits) {
        this(limits, new Permits());
    }

    private ConnectionLimiter(EndpointLimits limits, Permits permits) {
        this.limits = limits;
        this.permits = permits;
    }

    /** Returns a limiter for another protocol or TLS configuration. It counts these connections but never uses them. */
    ConnectionLimiter<W> successor() {
        var next = new ConnectionLimiter<W>(limits, permits);
        permits.newest = next;
        return next;
    }

    void configure(EndpointLimits next) {
        limits = next;
        dispatch();
    }

    synchronized void add(Offer offer) {
        offers.add(offer);
    }

    synchronized void remove(Offer offer) {
        offers.remove(offer);
    }

    /** Returns the number of connections that are open or being opened, and not exempt. */
    int connections() {
        return permits.taken.get() - permits.exempt.get();
    }

    boolean isUnused() {
        return permits.taken.get() == 0;
    }

    int maxExempt() {
        return limits.exempt();
    }

    /** Stops counting a connection that has a permit, until {@link #endExemption}. */
    void exempt() {
        permits.exempt.incrementAndGet();
        dispatch();
        dispatchNewest();
    }

    void endExemption() {
        permits.exempt.decrementAndGet();
    }

    boolean hasCapacity() {
        return connections() < limits.connections();
    }

    /** Returns whether there are too many connections, as after a reload has lowered the limit. */
    boolean isExceeded() {
        return connections() > limits.connections();
    }

    /** Returns whether a request should use another worker's connection rather than open one. */
    boolean isNearLimit() {
        return connections() >= Math.max(1, limits.connections() * 3L / 4);
    }

    /** Returns whether a connection is being opened that will take waiting requests. */
    synchronized boolean isOpening() {
        return offers.stream().anyMatch(offer -> offer.upcoming > 0);
    }

    synchronized boolean isAnotherResponsive(Offer own) {
        return offers.stream().anyMatch(offer -> offer.isResponsive && !offer.equals(own));
    }

    /** Returns whether {@link #next} may have a task for some worker. */
    boolean hasTasks() {
        return hasWaiters() || isExceeded();
    }

    boolean hasWaiters() {
        return waiting > 0;
    }

    /** Takes the permit for one connection, unless the limit is reached or requests wait for one. */
    boolean tryAcquire() {
        return !hasWaiters() && takePermit();
    }

    /** Returns whether a permit is free, or held by an idle connection that no request waits for. */
    boolean admitsRelay() {
        return hasCapacity() || hasIdleToReplace();
    }

    private synchronized boolean hasIdleToReplace() {
        return !hasWaiters()
                && surplus() < offers.stream().mapToInt(offer -> offer.idle).sum();
    }

    private int surplus() {
        return connections() - reclaiming - limits.connections();
    }

    /** Takes a permit if {@link #admitsRelay}. A relay cannot wait, so the idle connection closes just afterwards. */
    boolean tryAcquireForRelay() {
        if (takePermit()) {
            return true;
        }
        synchronized (this) {
            if (!hasIdleToReplace()) {
                return false;
            }
            acquireAnyway();
        }
        dispatch();
        return true;
    }

    /** Like {@link #tryAcquire}, ahead of the queue. */
    boolean takePermit() {
        for (int count = permits.taken.get();
                count - permits.exempt.get() < limits.connections();
                count = permits.taken.get()) {
            if (permits.taken.compareAndSet(count, count + 1)) {
                return true;
            }
        }
        return false;
    }

    /** Takes a permit regardless of the limit, for a socket that is open already. */
    void acquireAnyway() {
        permits.taken.incrementAndGet();
    }

    /** Returns the permit of a connection that has closed or was never opened. */
    void release() {
        permits.taken.decrementAndGet();
        dispatch();
        dispatchNewest();
    }

    private void dispatchNewest() {
        ConnectionLimiter<?> newest = permits.newest;
        if (newest != null) {
            newest.dispatch();
        }
    }

    /** Like {@link #release}, for a connection that was closed by a {@link Task.Reclaim}. */
    void reclaimed() {
        List<Runnable> effects;
        // In one step, or another worker would count the permit both as free and as about to become free.
        synchronized (this) {
            permits.taken.decrementAndGet();
            reclaiming--;
            effects = planDispatch();
        }
        effects.forEach(Runnable::run);
        dispatchNewest();
    }

    /**
     * Adds a request to the queue; {@link #dispatch} must follow. Requests for which some worker has capacity are only
     * in transit, and do not count towards the limit.
     *
     * @return false if the queue is full
     */
    synchronized boolean enqueue(W waiter) {
        if (waiting >= limits.pending() && waiting - limits.pending() >= freePermits() + offered()) {
            return false;
        }
        queueOf(waiter).put(waiter, arrivals++);
        recount();
        return true;
    }

    /** Puts a request back at the head of the queue, because the connection that it was given has closed. */
    synchronized void requeue(W waiter) {
        sharedQueue.putFirst(waiter, Long.MIN_VALUE);
        recount();
    }

    private int freePermits() {
        return Math.max(0, limits.connections() - connections());
    }

    private long offered() {
        long free = 0;
        for (Offer offer : offers) {
            free += (long) offer.spare + offer.upcoming;
        }
        return free;
    }

    /** Removes a request. Returns false if it has left the queue already. */
    synchronized boolean dequeue(W waiter) {
        boolean wasQueued = queueOf(waiter).remove(waiter) != null;
        recount();
        return wasQueued;
    }

    /** Removes a request if none has waited longer. */
    synchronized boolean dequeueIfFirst(W waiter) {
        return hasWaiters() && oldestQueue().firstEntry().getKey().equals(waiter) && dequeue(waiter);
    }

    /**
     * Returns the next task of the worker that owns {@code offer}, which must be up to date. After null, {@link
     * #dispatch} must follow, in case the worker has less capacity than it was woken for.
     */
    synchronized @Nullable Task<W> next(Offer offer) {
        int spare = offer.spare;
        boolean canServe = spare > 0 && !sharedQueue.isEmpty();
        boolean isBoundDue = boundQueue.size() - reclaiming > freePermits() && (!canServe || isBoundFirst());
        int idle = offer.idle;
        if (idle > 0 && (isBoundDue || surplus() > 0)) {
            offer.idle = idle - 1;
            reclaiming++;
            return new Task.Reclaim<>(/* isBound= */ false);
        }
        if (canServe) {
            offer.spare = spare - 1;
            return new Task.Serve<>(poll(sharedQueue));
        }
        if (offer.oldestBinding != NO_BINDING && offer.equals(bindingToReclaim())) {
            reclaiming++;
            return new Task.Reclaim<>(/* isBound= */ true);
        }
        return null;
    }

    /** Gives free permits to the oldest requests that need them, and wakes as many workers as the others need. */
    void dispatch() {
        if (hasTasks()) {
            planDispatch().forEach(Runnable::run);
        }
    }

    private synchronized List<Runnable> planDispatch() {
        List<Runnable> effects = new ArrayList<>();
        long offered = offered();
        while ((sharedQueue.size() > offered || !boundQueue.isEmpty()) && takePermit()) {
            effects.add(poll(sharedQueue.size() > offered ? oldestQueue() : boundQueue)::permitted);
        }
        int shared = sharedQueue.size();
        int toClose = Math.max(boundQueue.size() - reclaiming, surplus());
        Offer reclaimer = bindingToReclaim();
        for (Offer offer : offers) {
            int spare = offer.spare;
            int idle = offer.idle;

            if ((shared > 0 && spare > 0) || (toClose > 0 && idle > 0) || offer.equals(reclaimer)) {
                shared -= spare;
                toClose -= idle;

                if (!offer.isWoken) {
                    offer.isWoken = true;
                    effects.add(offer.wakeUp);
                }
            }
        }
        return effects;
    }

    /** Returns the worker with the oldest idle binding, if waiting requests need its connection's place. */
    private @Nullable Offer bindingToReclaim() {
        Offer holder = null;
        long oldest = NO_BINDING;
        for (Offer offer : offers) {
            long binding = offer.oldestBinding;
            if (binding < oldest) {
                oldest = binding;
                holder = offer;
            }
        }
        return holder != null && unmet() > 0 ? holder : null;
    }

    /** Returns the number of waiting requests that no shared connection, closing one or free permit makes room for. */
    private long unmet() {
        long shared = sharedQueue.size();
        long bound = boundQueue.size();
        for (Offer offer : offers) {
            shared -= (long) offer.spare + offer.upcoming;
            bound -= offer.idle;
        }
        return Math.max(0, shared) + Math.max(0, bound) - reclaiming - freePermits();
    }

    private boolean isBoundFirst() {
        return !boundQueue.isEmpty()
                && (sharedQueue.isEmpty()
                        || boundQueue.firstEntry().getValue()
                                < sharedQueue.firstEntry().getValue());
    }

    private SequencedMap<W, Long> oldestQueue() {
        return isBoundFirst() ? boundQueue : sharedQueue;
    }

    private SequencedMap<W, Long> queueOf(W waiter) {
        return waiter.isBound() ? boundQueue : sharedQueue;
    }

    private W poll(SequencedMap<W, Long> queue) {
        W first = queue.pollFirstEntry().getKey();
        recount();
        return first;
    }

    private void recount() {
        waiting = sharedQueue.size() + boundQueue.size();
    }
}
