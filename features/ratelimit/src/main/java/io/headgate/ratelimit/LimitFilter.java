package io.headgate.ratelimit;

import io.headgate.proxy.filter.ExchangeListener;
import io.headgate.proxy.filter.FilterContext;
import io.headgate.proxy.filter.FilterResult;
import io.headgate.proxy.filter.HttpFilter;
import io.headgate.proxy.filter.RequestQueue;
import io.headgate.proxy.filter.Resumer;
import io.headgate.proxy.message.RequestHeaderLookup;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** Applies the limits of one phase to the requests of a route. Immutable. */
final class LimitFilter implements HttpFilter {
    /** The name under which a route without a pool has its limiter. */
    static final String NO_POOL = "";

    /** The longest delay of a suspended request's timer before the request is rejected. */
    private static final long TIMER_GRACE_NANOS = TimeUnit.SECONDS.toNanos(10);

    private static final RejectionResponses QUEUE_FULL =
            RejectionResponses.overloaded("a rate limit already delays its max-waiting requests");

    private final ThreadLocal<WorkerLimitContext> desks;
    private final byte[] routeKey;
    private final RequestPrioritizer ranks;
    private final Map<String, RouteLimiter> byPool;
    private final RouteCharges charges;
    private final boolean suspends;

    /**
     * Creates the filter of a route.
     *
     * @param suspends whether a delayed request waits here, rather than in front of its pool. It must if something
     *     other than the pool may respond, or that response would escape the delay
     */
    LimitFilter(
            ThreadLocal<WorkerLimitContext> desks,
            byte[] routeKey,
            RequestPrioritizer ranks,
            Map<String, RouteLimiter> byPool,
            RouteCharges charges,
            boolean suspends) {
        this.desks = desks;
        this.routeKey = routeKey;
        this.ranks = ranks;
        this.byPool = Map.copyOf(byPool);
        this.charges = charges;
        this.suspends = suspends;
    }

    @Override
    public FilterResult onRequest(FilterContext request) {
        RouteLimiter limiter = byPool.get(Objects.requireNonNullElse(request.poolName(), NO_POOL));
        if (limiter == null) {
            return FilterResult.CONTINUE;
        }
        WorkerLimitContext desk = desks.get();
        desk.request().set(request, routeKey);
        FilterResult result =
                limiter.without(charges.exempt(request)).decide(desk, ranks.of(desk.request()), request.nowNanos());
        if (!(result instanceof FilterResult.Hold hold)) {
            charges.record(request);
            return result;
        }
        ExchangeListener listener = ExchangeListener.both(charges.recordOnDequeue(request), hold.listener());
        return suspends && hold.turn() == null
                ? suspend(request, hold, listener)
                : new FilterResult.Hold(hold.queue(), hold.untilNanos(), hold.rejection(), listener, hold.turn());
    }

    /** Stops the filter chain until the delay is over. */
    private static FilterResult suspend(FilterContext request, FilterResult.Hold delay, ExchangeListener listener) {
        long waitNanos = delay.untilNanos() - request.nowNanos();
        Resumer resumer = request.resumer();
        CompletableFuture.delayedExecutor(waitNanos, TimeUnit.NANOSECONDS, Runnable::run)
                .execute(() -> resumer.resume(_ -> {
                    listener.onDequeued();
                    return FilterResult.CONTINUE;
                }));
        RequestQueue queue = delay.queue();
        return new FilterResult.Suspend(
                new RequestQueue("suspended." + queue.name(), queue.requests(), queue.bodyBytes()),
                delay.untilNanos() + TIMER_GRACE_NANOS,
                QUEUE_FULL.of(RequestHeaderLookup.isGrpc(request.head()), /* isPools= */ true, waitNanos),
                listener);
    }
}
