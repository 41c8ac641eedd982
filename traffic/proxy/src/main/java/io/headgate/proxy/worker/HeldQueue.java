package io.headgate.proxy.worker;

import io.headgate.proxy.filter.NodeBudget;
import io.headgate.proxy.filter.QueueTurn;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.SequencedSet;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * A queue of waiting requests, ordered by priority and then by arrival, each with its own deadline. Sans-I/O; guarded
 * by {@code this}. Queues that have the same {@link Usage} fill one capacity.
 *
 * <p>A lower rank means a higher priority. When the queue is full, a new request evicts the newest request of the
 * highest rank that exceeds its reserved share, or is rejected if that rank is its own. An evicted request expires
 * immediately and is returned by {@link #pollExpired}.
 *
 * <p>A request is dequeued at most once, and never after it has left. {@link #next} dequeues unexpired requests,
 * {@link #pollExpired} expired ones, and {@link #drainMatching} those that no longer need to wait. Adding or removing a
 * request takes logarithmic time.
 *
 * @param <T> the waiting request; never compared
 */
public final class HeldQueue<T> {
    /**
     * The blocked requests that one scan skips before it stops. Polling that many costs as much as serving one request.
     */
    static final int MAX_SKIPPED = 1_000;

    /** The occupied slots and the buffered body bytes. */
    record Usage(NodeBudget slots, NodeBudget bodyBytes) {
        Usage() {
            this(new NodeBudget(), new NodeBudget());
        }
    }

    /** The queue entry of one request. Only that request's event loop calls its methods. */
    public final class Ticket {
        private final T request;
        private final int rank;
        /** The arrival sequence number; strictly increasing. */
        private final long number;

        /** The deadline. Eviction sets it to the current time. */
        private long deadlineNanos;

        private int bytes;
        private boolean isQueued = true;
        private boolean hasLeft;

        private Ticket(T request, int rank, long deadlineNanos) {
            this.request = request;
            this.rank = rank;
            this.deadlineNanos = deadlineNanos;
            number = arrivals++;
        }

        /**
         * Accounts for more buffered body bytes. Returns false, and changes nothing, if they exceed the queue's limit.
         */
        public boolean addBodyBytes(int more) {
            synchronized (HeldQueue.this) {
                if (isQueued && !usage.bodyBytes.tryAcquire(more, maxBodyBytes)) {
                    return false;
                }
                bytes += more;
                return true;
            }
        }

        /** Returns the body bytes buffered for this request. */
        public int bytes() {
            return bytes;
        }

        /** Removes the request from the queue. Idempotent. */
        public void leave() {
            hasLeft = true;
            dequeue();
        }

        /** Returns whether {@link #leave} was called, which may be after another loop has dequeued the request. */
        boolean hasLeft() {
            return hasLeft;
        }

        /** Returns false if the request was no longer queued. */
        private boolean dequeue() {
            synchronized (HeldQueue.this) {
                if (!isQueued) {
                    return false;
                }
                isQueued = false;
                byTime.remove(this);
                // An evicted request has passed its slot on.
                if (byRank.get(rank).remove(this)) {
                    usage.slots.release(1);
                }
                usage.bodyBytes.release(bytes);
                return true;
            }
        }

        private void evict(long nowNanos) {
            byRank.get(rank).remove(this);
            byTime.remove(this);
            deadlineNanos = nowNanos;
            byTime.add(this);
        }
    }

    /** The tickets that have not been evicted, by rank, in arrival order. */
    private final List<SequencedSet<Ticket>> byRank = new ArrayList<>();

    private final TreeSet<Ticket> byTime = new TreeSet<>(this::compareTimes);
    private int capacity;
    /** The number of slots per rank that are safe from eviction. */
    private int reservedPerRank;

    private long maxBodyBytes;
    private final Usage usage;
    private long arrivals;

    HeldQueue(Usage usage) {
        this.usage = usage;
        for (int rank = 0; rank < QueueTurn.RANKS; rank++) {
            byRank.add(new LinkedHashSet<>());
        }
    }

    /** Compares deadlines by subtraction, as monotonic times require: no two are 292 years apart. */
    private int compareTimes(Ticket one, Ticket other) {
        int byTime = Long.signum(one.deadlineNanos - other.deadlineNanos);
        return byTime == 0 ? Long.compare(one.number, other.number) : byTime;
    }

    /** Sets the capacity, the slots reserved per rank and the limit on buffered body bytes. Evicts no request. */
    synchronized void limit(int capacity, int reservedPerRank, long maxBodyBytes) {
        this.capacity = capacity;
        this.reservedPerRank = reservedPerRank;
        this.maxBodyBytes = maxBodyBytes;
    }

    /** Enqueues a request. Returns null if the queue is full and no request can be evicted. */
    synchronized @Nullable Ticket enqueue(T request, int rank, long deadlineNanos, long nowNanos) {
        if (!usage.slots.tryAcquire(1, capacity)) {
            Ticket last = evictionCandidate(rank);
            if (last == null) {
                return null;
            }
            last.evict(nowNanos);
        }
        Ticket ticket = new Ticket(request, rank, deadlineNanos);
        byRank.get(rank).add(ticket);
        byTime.add(ticket);
        return ticket;
    }

    /**
     * Returns the newest ticket of the highest rank that exceeds its share, counting the new request. Returns null if
     * there is no such rank, or if it is the new request's own.
     */
    private @Nullable Ticket evictionCandidate(int newRank) {
        for (int rank = byRank.size() - 1; rank >= 0; rank--) {
            int ofRank = byRank.get(rank).size() + (rank == newRank ? 1 : 0);
            if (ofRank > reservedPerRank) {
                return rank == newRank ? null : byRank.get(rank).getLast();
            }
        }
        return null;
    }

    /** Dequeues the oldest unexpired request of the lowest rank, or returns null if there is none. */
    @Nullable
    T next(long nowNanos) {
        for (int rank = 0; rank < byRank.size(); rank++) {
            T next = next(rank, _ -> QueueTurn.Answer.GO, nowNanos);
            if (next != null) {
                return next;
            }
        }
        return null;
    }

    /** Dequeues the oldest unexpired request of {@code rank} that may proceed, or returns null if none is found. */
    synchronized @Nullable T next(int rank, Function<T, QueueTurn.Answer> admission, long nowNanos) {
        int skipped = 0;
        for (Ticket ticket : byRank.get(rank)) {
            if (ticket.deadlineNanos - nowNanos <= 0) {
                continue;
            }
            switch (admission.apply(ticket.request)) {
                case GO -> {
                    ticket.dequeue();
                    return ticket.request;
                }
                case ALL_WAIT -> {
                    return null;
                }
                case ONE_WAITS -> {
                    if (++skipped == MAX_SKIPPED) {
                        return null;
                    }
                }
            }
        }
        return null;
    }

    /** Dequeues the request that expired first, or returns null if none has expired. */
    synchronized @Nullable T pollExpired(long nowNanos) {
        if (byTime.isEmpty() || byTime.first().deadlineNanos - nowNanos > 0) {
            return null;
        }
        Ticket first = byTime.first();
        first.dequeue();
        return first.request;
    }

    /**
     * Dequeues all requests that match {@code filter}, expired or not, in arrival order. Skips requests that leave or
     * arrive as a side effect of the callback. Both functions run outside the lock.
     */
    void drainMatching(Predicate<T> filter, Consumer<T> consumer) {
        List<Ticket> all;
        synchronized (this) {
            all = new ArrayList<>(byTime);
        }
        all.sort(Comparator.comparingLong(ticket -> ticket.number));
        for (Ticket ticket : all) {
            if (isQueued(ticket) && filter.test(ticket.request) && ticket.dequeue()) {
                consumer.accept(ticket.request);
            }
        }
    }

    private synchronized boolean isQueued(Ticket ticket) {
        return ticket.isQueued;
    }

    /** Returns the number of waiting requests. */
    synchronized int size() {
        return byTime.size();
    }

    /** Returns the earliest deadline, when {@link #pollExpired} is next due. The queue must not be empty. */
    synchronized long wakeNanos() {
        return byTime.first().deadlineNanos;
    }
}
