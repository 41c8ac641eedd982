package io.headgate.proxy.worker;

import io.headgate.proxy.filter.FilterResult;
import io.headgate.proxy.filter.NodeBudget;
import io.headgate.proxy.filter.QueueTurn;
import io.headgate.proxy.filter.RequestQueue;
import io.headgate.proxy.filter.SharedResources;
import io.headgate.proxy.io.TimerWheel;
import io.headgate.proxy.memory.MemoryPressure;
import io.headgate.proxy.memory.MemoryUse;
import io.headgate.proxy.message.LocalResponse;
import io.netty.channel.EventLoop;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The requests of one worker that filters have held or suspended. Confined to that worker's event loop.
 *
 * <p>Requests that wait for a turn compete with those of other workers, in the {@link TurnQueues}. The others, such as
 * those that wait for a subrequest, are in queues of this worker. These share only their counts, and so no lock.
 */
public final class HeldRequests {

    private final ProxyWorker worker;
    private final Map<String, TimedQueue> queues = new HashMap<>();
    private final TurnQueues turnQueues;
    private boolean isPollScheduled;

    /** The queue's view of a held request. The request has left the queue when it is resumed or rejected. */
    public interface Request {
        /** Returns the name of the pool that the request is routed to, or null if its route has none. */
        @Nullable
        String poolName();

        /** Resumes the request: it was admitted, or its pool was removed. */
        void proceed(long nowNanos);

        /** Rejects the request, whose wait has timed out. */
        void rejectHeld(LocalResponse response);
    }

    /** A waiting request. Any worker may dequeue it, but it continues on its own. */
    public static final class Held {
        private final EventLoop loop;
        private final Request request;
        private final FilterResult.Hold terms;

        /** Confined to {@link #loop}. */
        private HeldQueue<Held>.@Nullable Ticket ticket;

        private Held(EventLoop loop, Request request, FilterResult.Hold terms) {
            this.loop = loop;
            this.request = request;
            this.terms = terms;
        }

        QueueTurn.Answer poll(long nowNanos) {
            QueueTurn turn = terms.turn();
            return turn == null ? QueueTurn.Answer.ALL_WAIT : turn.poll(nowNanos);
        }

        void proceed(long nowNanos) {
            resume(/* rejection= */ null, nowNanos);
        }

        private void resume(@Nullable LocalResponse rejection, long nowNanos) {
            if (!loop.inEventLoop()) {
                loop.execute(() -> {
                    // The client may have left meanwhile, and the object may serve another request by now.
                    if (ticket != null && !ticket.hasLeft()) {
                        resume(rejection, System.nanoTime());
                    }
                });
            } else if (rejection == null) {
                request.proceed(nowNanos);
            } else {
                request.rejectHeld(rejection);
            }
        }
    }

    /** One queue, and the timer that enforces its deadlines. */
    private final class TimedQueue extends TimerWheel.Timer {
        private final String name;
        private final boolean hasTurns;
        private final HeldQueue<Held> queue;

        private TimedQueue(String name, boolean hasTurns) {
            this.name = name;
            this.hasTurns = hasTurns;
            queue = hasTurns
                    ? turnQueues.join(name)
                    : new HeldQueue<>(worker.shared()
                            .get(
                                    HeldQueue.Usage.class,
                                    name,
                                    () -> new HeldQueue.Usage(
                                            new NodeBudget(),
                                            new NodeBudget(
                                                    worker.memory().account(),
                                                    MemoryUse.BODIES,
                                                    MemoryPressure.FULL))));
        }

        /** Turns are polled at every tick, because they also depend on the time. */
        private void arm(long nowNanos) {
            if (!hasTurns && queue.size() > 0) {
                worker.wheel().arm(this, queue.wakeNanos());
            } else if (!armed()) {
                worker.wheel().arm(this, nowNanos);
            }
        }

        /** The timer is not rescheduled when a request leaves, so the queue may be empty by now. */
        @Override
        public void expired(long nowNanos) {
            try {
                for (Held due = queue.pollExpired(nowNanos); due != null; due = queue.pollExpired(nowNanos)) {
                    due.resume(due.terms.rejection(), nowNanos);
                }
                if (hasTurns) {
                    TurnQueues.admitReady(queue, nowNanos);
                }
            } finally {
                if (queue.size() > 0) {
                    arm(nowNanos);
                } else {
                    close();
                }
            }
        }

        private void close() {
            worker.wheel().remove(this);
            queues.remove(name);
            if (hasTurns) {
                turnQueues.leave(name);
            }
        }
    }

    HeldRequests(ProxyWorker worker, SharedResources shared) {
        this.worker = worker;
        turnQueues = shared.get(TurnQueues.class, "held requests", TurnQueues::new);
    }

    /** Returns whether no queue of this worker has had a request lately. */
    public boolean isEmpty() {
        return queues.isEmpty();
    }

    /** Enqueues a request. Returns null if the queue is full. */
    public HeldQueue<Held>.@Nullable Ticket hold(Request request, FilterResult.Hold terms, long nowNanos) {
        RequestQueue in = terms.queue();
        QueueTurn turn = terms.turn();
        TimedQueue timed = queues.computeIfAbsent(in.name(), name -> new TimedQueue(name, turn != null));
        timed.queue.limit(in.requests(), (int) ((long) in.requests() * in.sharePercent() / 100), in.bodyBytes());
        var held = new Held(worker.loop(), request, terms);
        held.ticket = timed.queue.enqueue(held, turn == null ? 0 : turn.rank(), terms.untilNanos(), nowNanos);
        timed.arm(nowNanos);
        if (turn != null && held.ticket != null) {
            // Another worker may have freed a slot since the filter found none.
            pollTurns();
        }
        return held.ticket;
    }

    /** Polls the requests of all workers that wait for a turn, after the current event. */
    public void pollTurns() {
        if (!isPollScheduled) {
            isPollScheduled = true;
            worker.loop().execute(() -> {
                isPollScheduled = false;
                turnQueues.poll(System.nanoTime());
            });
        }
    }

    /** Resumes the requests that wait for these removed pools, because they can no longer be admitted. */
    void poolsRemoved(Set<String> names, long nowNanos) {
        for (TimedQueue timed : List.copyOf(queues.values())) {
            timed.queue.drainMatching(
                    held -> held.loop.inEventLoop()
                            && held.request.poolName() != null
                            && names.contains(held.request.poolName()),
                    held -> held.proceed(nowNanos));
        }
    }

    /** Resumes the requests that were queued when the call began, oldest first. */
    public void admit(String name, long nowNanos) {
        TimedQueue timed = queues.get(name);
        if (timed == null) {
            return;
        }
        for (int left = timed.queue.size(); left > 0; left--) {
            Held next = timed.queue.next(nowNanos);
            if (next != null) {
                next.proceed(nowNanos);
            }
        }
    }
}
