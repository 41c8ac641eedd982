package io.headgate.ratelimit;

import io.headgate.limit.PriorityPolicy;
import io.headgate.proxy.filter.ExchangeListener;
import io.headgate.proxy.filter.FilterResult;
import io.headgate.proxy.filter.QueueTurn;
import io.headgate.proxy.filter.ResponseContext;
import io.headgate.proxy.message.LocalResponse;
import io.headgate.proxy.message.RequestHeaderLookup;
import io.headgate.ratelimit.WorkerLimitContext.Applied;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Enforces the concurrency limits of one route and pool. A request acquires a slot in all of them or in none. Used by
 * any event loop; a request allocates nothing unless it has to wait.
 */
final class ConcurrencyGate {
    private final RunningConcurrencyLimit[] limits;
    /** By rank. */
    private final Live[] listeners;

    private final FilterResult.Continue[] passes;

    private final boolean mayQueue;

    /** @param mayQueue false on a route without a pool, where the proxy holds no request */
    ConcurrencyGate(RunningConcurrencyLimit[] limits, boolean mayQueue) {
        this.limits = limits;
        this.mayQueue = mayQueue;
        listeners = IntStream.range(0, PriorityPolicy.RANKS).mapToObj(Live::new).toArray(Live[]::new);
        passes = IntStream.range(0, PriorityPolicy.RANKS)
                .mapToObj(rank -> new FilterResult.Continue(listeners[rank]))
                .toArray(FilterResult.Continue[]::new);
    }

    /** Decides about the desk's request, together with {@code rates}. If these refuse it, it has not entered. */
    FilterResult decide(WorkerLimitContext desk, Applied[] rates, int rank, long nowNanos) {
        LimitRequest request = desk.request();
        RunningConcurrencyLimit full = enter(rank, /* isWaiting= */ false, nowNanos);
        if (full != null && (!mayQueue || full.config().maxWait().isZero())) {
            full.countRefused(rank);
            return new FilterResult.Respond(refusal(full, request, nowNanos));
        }
        FilterResult result = rates.length == 0
                ? FilterResult.CONTINUE
                : desk.decide(rates, rank, /* isHeld= */ full != null, nowNanos);
        if (result instanceof FilterResult.Respond) {
            if (full == null) {
                leave(limits.length, rank);
            }
            return result;
        }
        if (full != null) {
            return queue(full, request, rank, result, nowNanos);
        }
        for (RunningConcurrencyLimit limit : limits) {
            limit.countAdmitted();
        }
        ExchangeListener listener = ExchangeListener.both(listeners[rank], result.listener());
        if (result instanceof FilterResult.Hold hold) {
            return new FilterResult.Hold(hold.queue(), hold.untilNanos(), hold.rejection(), listener, hold.turn());
        }
        return result.listener() == null ? passes[rank] : new FilterResult.Continue(listener);
    }

    private static LocalResponse refusal(RunningConcurrencyLimit full, LimitRequest request, long nowNanos) {
        return full.rejections()
                .of(
                        RequestHeaderLookup.isGrpc(request.head()),
                        /* isPools= */ true,
                        full.limit().waitNanos(nowNanos));
    }

    /** Gives the limit that has no room; null if the request has entered all. */
    private @Nullable RunningConcurrencyLimit enter(int rank, boolean isWaiting, long nowNanos) {
        for (int i = 0; i < limits.length; i++) {
            if (!limits[i].enter(rank, isWaiting, nowNanos)) {
                leave(i, rank);
                return limits[i];
            }
        }
        return null;
    }

    /** Leaves the first {@code count} limits, as if the request had never come. */
    private void leave(int count, int rank) {
        for (int i = 0; i < count; i++) {
            limits[i].limit().leave(rank);
        }
    }

    /** The request waits until there is room, and as long as the limits by rate say. */
    private FilterResult queue(
            RunningConcurrencyLimit full, LimitRequest request, int rank, FilterResult byRate, long nowNanos) {
        long notBeforeNanos = byRate instanceof FilterResult.Hold hold ? hold.untilNanos() : nowNanos;
        full.countDelayed();
        full.limit().queue(rank);
        var waiting = new Waiting(full, rank, notBeforeNanos, byRate.listener());
        return new FilterResult.Hold(
                full.queue(),
                notBeforeNanos + full.config().maxWait().toNanos(),
                refusal(full, request, nowNanos),
                waiting,
                waiting);
    }

    /** Ends all requests of one rank. */
    private final class Live implements ExchangeListener {
        private final int rank;

        private Live(int rank) {
            this.rank = rank;
        }

        @Override
        public void onComplete(int status, long endpointNanos) {
            long nowNanos = System.nanoTime();
            for (RunningConcurrencyLimit limit : limits) {
                limit.ended(rank, status, endpointNanos, nowNanos);
            }
        }

        @Override
        public boolean hasWaiters() {
            for (RunningConcurrencyLimit limit : limits) {
                if (limit.limit().waiting() > 0) {
                    return true;
                }
            }
            return false;
        }

        @Override
        public void onRetryAfter(int status, long delayNanos) {
            long nowNanos = System.nanoTime();
            for (RunningConcurrencyLimit limit : limits) {
                limit.refusedByEndpoint(status, delayNanos, nowNanos);
            }
        }
    }

    /** A request that waits for room. Guarded by its queue's lock while it waits, then confined to its event loop. */
    private final class Waiting implements QueueTurn, ExchangeListener {
        /** In whose queue it stands. */
        private final RunningConcurrencyLimit queued;
        /** Which limit had no room for it when it was asked last: there it keeps newcomers back, and nowhere else. */
        private RunningConcurrencyLimit at;

        private final int rank;
        private final long notBeforeNanos;
        private final @Nullable ExchangeListener other;
        private boolean isLive;

        private Waiting(RunningConcurrencyLimit at, int rank, long notBeforeNanos, @Nullable ExchangeListener other) {
            queued = at;
            this.at = at;
            this.rank = rank;
            this.notBeforeNanos = notBeforeNanos;
            this.other = other;
        }

        @Override
        public int rank() {
            return rank;
        }

        @Override
        public Answer poll(long nowNanos) {
            if (notBeforeNanos - nowNanos > 0) {
                return Answer.ONE_WAITS;
            }
            RunningConcurrencyLimit full = enter(rank, /* isWaiting= */ true, nowNanos);
            if (full != null) {
                if (full != at) { // or it would count twice for a moment
                    full.limit().queue(rank);
                    at.limit().unqueue(rank);
                    at = full;
                }
                return full == queued ? Answer.ALL_WAIT : Answer.ONE_WAITS;
            }
            isLive = true;
            at.limit().unqueue(rank);
            for (RunningConcurrencyLimit limit : limits) {
                limit.countAdmitted();
            }
            return Answer.GO;
        }

        @Override
        public void onComplete(int status, long endpointNanos) {
            if (isLive) {
                listeners[rank].onComplete(status, endpointNanos);
            } else {
                at.limit().unqueue(rank);
                if (status > 0) {
                    at.countRefused(rank);
                }
            }
            if (other != null) {
                other.onComplete(status, endpointNanos);
            }
        }

        @Override
        public void onRetryAfter(int status, long delayNanos) {
            listeners[rank].onRetryAfter(status, delayNanos);
            if (other != null) {
                other.onRetryAfter(status, delayNanos);
            }
        }

        @Override
        public boolean hasWaiters() {
            return listeners[rank].hasWaiters();
        }

        @Override
        public void onResponse(ResponseContext response) {
            if (other != null) {
                other.onResponse(response);
            }
        }

        @Override
        public @Nullable ExchangeListener afterRedirect() {
            return other == null ? null : other.afterRedirect();
        }

        @Override
        public void onDequeued() {
            if (other != null) {
                other.onDequeued();
            }
        }

        @Override
        public void onAbandoned() {
            if (other != null) {
                other.onAbandoned();
            }
        }

        @Override
        public boolean admitsRetry(long nowNanos) {
            return other == null || other.admitsRetry(nowNanos);
        }
    }
}
