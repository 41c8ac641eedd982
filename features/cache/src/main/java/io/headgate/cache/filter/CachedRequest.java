package io.headgate.cache.filter;

import io.headgate.cache.memory.CacheKey;
import io.headgate.cache.memory.CachedBody;
import io.headgate.cache.policy.ClientConditions;
import io.headgate.cache.policy.ResponseRules;
import io.headgate.cache.policy.Selection;
import io.headgate.cache.store.CacheEntry;
import io.headgate.cache.store.Fill;
import io.headgate.cache.store.PassMarker;
import io.headgate.cache.store.ResponseCache;
import io.headgate.cache.store.StoredResponse;
import io.headgate.http.RequestMethod;
import io.headgate.proxy.filter.CacheCounter;
import io.headgate.proxy.filter.CacheOutcome;
import io.headgate.proxy.filter.CacheUse;
import io.headgate.proxy.filter.ExchangeListener;
import io.headgate.proxy.filter.FilterContext;
import io.headgate.proxy.filter.FilterResult;
import io.headgate.proxy.filter.RequestQueue;
import io.headgate.proxy.filter.ResponseContext;
import io.headgate.proxy.filter.Resumer;
import io.headgate.proxy.filter.RouteCounters;
import io.headgate.proxy.message.HeaderEdits;
import io.headgate.proxy.message.LocalResponse;
import java.util.Objects;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A request for which memory has no fresh response. Confined to its event loop.
 *
 * <p>{@link #decide} takes the first of these steps that is possible, and begins again after each wait:
 *
 * <ol>
 *   <li>serve a fresh response, or the one that it has waited for;
 *   <li>wait for the disk tier;
 *   <li>serve a stale response, and refresh it in the background;
 *   <li>wait for the fetch of another request, unless the last response for the key was not storable;
 *   <li>be forwarded, with an {@link OriginFetch} that stores the response or falls back on the stale one.
 * </ol>
 */
final class CachedRequest implements CacheUse, ExchangeListener {
    /** Connections and streams bound the waiting requests long before this does. */
    private static final RequestQueue QUEUE = new RequestQueue("cache", 1_000_000, /* bodyBytes= */ 0);

    private static final LocalResponse OVERLOADED = LocalResponse.error(503, "overloaded");

    /** A request ends its wait itself. The queue's own deadline is only a safeguard. */
    private static final long QUEUE_SLACK_NANOS = TimeUnit.MINUTES.toNanos(1);

    private static final long DISK_TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(2);

    /** Enough for the fetch of another variant, an interrupted one, and the request's own variant. */
    private static final int MAX_WAITS = 3;

    /** For this long after a failed fetch, a stale response is served without waiting for the next failure. */
    private static final long OUTAGE_MILLIS = 10_000;

    private static final long REFRESH_MILLIS = 1_000;

    /** A range that starts further ahead of a body in flight is forwarded, so that a seek does not wait. */
    private static final long MAX_AHEAD_BYTES = 4 << 20;

    private final CacheFilter route;
    private final ResponseCache cache;
    private final CacheWorker worker;
    private final CacheKey primary;
    private final ClientConditions conditions;
    private final boolean isHead;
    private final RouteCounters counters;
    private final long waitUntilNanos;

    private boolean isListening;
    private int waits;
    private @Nullable CacheKey lastLoaded;
    private @Nullable Future<?> timeout;

    /** The response from the disk tier, with a reference to its body, because memory may not have admitted it. */
    private @Nullable StoredResponse loaded;

    // The account of the request.
    private CacheOutcome outcome = CacheOutcome.MISS;
    private String forwardReason = "uri-miss";
    private @Nullable String detail;
    private boolean isFromEntry;
    private HeaderEdits unshared = HeaderEdits.NONE;

    CachedRequest(CacheFilter route, CacheWorker worker, CacheKey primary, FilterContext request) {
        this.route = route;
        this.worker = worker;
        this.primary = primary;
        cache = route.cache;
        conditions = ClientConditions.of(request.head());
        isHead = request.head().method() == RequestMethod.HEAD;
        counters = request.counters();
        waitUntilNanos = request.nowNanos() + route.lockTimeoutNanos;
        request.reportCache(this);
    }

    FilterResult decide(FilterContext request) {
        return decide(request, /* awaited= */ null);
    }

    /** @param awaited the response of the fetch that the request has waited for, or null */
    private FilterResult decide(FilterContext request, @Nullable StoredResponse awaited) {
        CacheFilter.Lookup found = route.lookUp(primary, request, worker);
        CacheKey key = found.key();
        if (awaited != null && canShare(awaited, key) && awaited.body().tryRetain()) {
            counters.add(CacheCounter.COLLAPSED, 1);
            var status = new CacheStatusHeader("fwd=" + forwardReason + "; collapsed", /* isValidated= */ false);
            return serve(awaited, CacheOutcome.HIT, status);
        }
        CacheEntry entry = found.entry() == null && loaded != null && isFor(loaded, key) ? loaded : found.entry();
        if (entry == null && !key.equals(lastLoaded) && cache.mayBeOnDisk(key)) {
            return awaitDisk(request, key);
        }
        StoredResponse stored =
                entry instanceof StoredResponse response && response.body().tryRetain() ? response : null;
        try {
            outcome = stored == null ? CacheOutcome.MISS : CacheOutcome.EXPIRED;
            forwardReason = stored != null ? "stale" : key.equals(primary) ? "uri-miss" : "vary-miss";
            FilterResult served = stored == null ? null : serveWithoutFetch(request, stored);
            return served != null ? served : fetch(request, found, stored);
        } finally {
            if (stored != null) {
                stored.body().release();
            }
        }
    }

    private boolean isFor(StoredResponse response, CacheKey key) {
        return response.key().equals(key) && cache.isValid(response);
    }

    /** A response that was fresh for any time is shared, even if that has passed while it was being generated. */
    private boolean canShare(StoredResponse response, CacheKey key) {
        boolean isFarAhead = conditions.select(response.head(), response.length()) instanceof Selection.Part part
                && part.from() - response.body().length() > MAX_AHEAD_BYTES;
        return response.freshness().lifetimeMillis() > 0 && !isFarAhead && isFor(response, key);
    }

    private @Nullable FilterResult serveWithoutFetch(FilterContext request, StoredResponse stored) {
        long nowMillis = cache.nowMillis();
        if (stored.freshness().isFresh(nowMillis)) {
            return serveStored(stored, CacheOutcome.HIT, CacheStatusHeader.HIT);
        }
        Fill running = cache.fetchOf(stored.key());
        boolean isFailing = stored.hasFetchFailedWithin(OUTAGE_MILLIS, nowMillis)
                || (running != null && route.lockTimeoutNanos > 0 && isOverdue(running, request));
        boolean isForError = isFailing && stored.freshness().mayServeOnError(nowMillis);
        if (!isForError && !stored.freshness().mayServeWhileRevalidating(nowMillis)) {
            return null;
        }
        if (running == null && stored.isRefreshDue(REFRESH_MILLIS, nowMillis)) {
            OriginFetch.refreshInBackground(target(request, stored.key()), stored, request);
        }
        return isForError
                ? serveStored(stored, CacheOutcome.STALE, CacheStatusHeader.STALE)
                : serveStored(stored, CacheOutcome.UPDATING, CacheStatusHeader.UPDATING);
    }

    private static boolean isOverdue(Fill fill, FilterContext request) {
        return fill.response() == null && fill.deadlineNanos() - request.nowNanos() <= 0;
    }

    private FilterResult serveStored(StoredResponse stored, CacheOutcome as, CacheStatusHeader status) {
        if (stored.equals(loaded)) {
            counters.add(CacheCounter.DISK_HITS, 1);
        }
        stored.body().retain();
        return serve(stored, as, status);
    }

    private FilterResult serve(StoredResponse retained, CacheOutcome as, CacheStatusHeader status) {
        return new FilterResult.Stream(transfer(retained, as, status), listener());
    }

    /** @param stale null if there is no entry to validate or to fall back on */
    private FilterResult fetch(FilterContext request, CacheFilter.Lookup found, @Nullable StoredResponse stale) {
        PassMarker pass =
                found.entry() instanceof PassMarker marker && marker.isActive(cache.nowMillis()) ? marker : null;
        // A response that must be validated for each request cannot be shared.
        boolean isShared = pass == null && (stale == null || stale.freshness().lifetimeMillis() > 0);
        Fill running = isShared ? cache.fetchOf(found.key()) : null;
        if (running != null && mayWaitFor(running, request)) {
            return awaitFetch(request, running, stale);
        }
        if (running != null && running.response() != null) {
            request.intercept(new StaleFallback(cache, this, stale));
            return new FilterResult.Continue(listener());
        }
        FetchTarget target = target(request, found.key());
        Fill fill = isShared && running == null ? target.tryBeginFill(request.nowNanos()) : null;
        // Another worker may have begun a fetch since the lookup, or even have completed one.
        boolean isOvertaken =
                isShared && running == null && (fill == null || !found.equals(route.lookUp(primary, request, worker)));
        if (isOvertaken) {
            if (fill != null) {
                fill.end(Fill.Result.None.INTERRUPTED);
            }
            return decide(request);
        }
        new OriginFetch(target, fill, stale, pass, this).forward(request);
        return new FilterResult.Continue(listener());
    }

    private FetchTarget target(FilterContext request, CacheKey key) {
        return new FetchTarget(route, worker, primary, key, request);
    }

    private boolean mayWaitFor(Fill fill, FilterContext request) {
        boolean hasTime = waitUntilNanos - request.nowNanos() > 0 && !isOverdue(fill, request);
        return waits < MAX_WAITS && (hasTime || fill.response() != null);
    }

    // -----------------------------------------------------------------------------------------------------------------
    // Waits.

    private FilterResult awaitDisk(FilterContext request, CacheKey key) {
        lastLoaded = key;
        Resumer resumer = request.resumer();
        String pool = Objects.requireNonNull(request.poolName());
        cache.load(key, route.keys.url(request), pool, waiter(resumer, this::onLoaded));
        return suspend(resumer, this::onLoaded, request.nowNanos(), DISK_TIMEOUT_NANOS);
    }

    private FilterResult onLoaded(FilterContext request, Fill.Result result) {
        if (result instanceof Fill.Result.Response(var response)
                && response.body().tryRetain()) {
            releaseLoaded();
            loaded = response;
        }
        return decide(request);
    }

    private FilterResult awaitFetch(FilterContext request, Fill fill, @Nullable StoredResponse stale) {
        waits++;
        Resumer resumer = request.resumer();
        fill.await(waiter(resumer, this::onFetched));
        // The route's timeout may end the wait.
        request.intercept(new StaleFallback(cache, this, stale));
        long nowNanos = request.nowNanos();
        long waitNanos = Math.min(waitUntilNanos - nowNanos, fill.deadlineNanos() - nowNanos);
        return suspend(resumer, this::onFetched, nowNanos, Math.max(0, waitNanos));
    }

    private FilterResult onFetched(FilterContext request, Fill.Result result) {
        if (result == Fill.Result.None.NOT_STORED) {
            waits = MAX_WAITS;
        }
        return decide(request, result instanceof Fill.Result.Response(var response) ? response : null);
    }

    private interface Continuation {
        FilterResult run(FilterContext request, Fill.Result result);
    }

    /** Returns a callback for any thread, which keeps a response's body in existence until {@code next} has run. */
    private Consumer<Fill.Result> waiter(Resumer resumer, Continuation next) {
        return result -> {
            CachedBody body = result instanceof Fill.Result.Response(var response) ? response.body() : null;
            boolean isRetained = body != null && body.tryRetain();
            resumer.resume(request -> {
                cancelTimeout();
                return next.run(request, result);
            });
            if (body != null && isRetained && !worker.post(body::release)) {
                body.release();
            }
        };
    }

    private FilterResult suspend(Resumer resumer, Continuation next, long nowNanos, long waitNanos) {
        Runnable giveUp = () -> resumer.resume(request -> next.run(request, Fill.Result.None.NOT_STORED));
        timeout = worker.loop.schedule(giveUp, waitNanos, TimeUnit.NANOSECONDS);
        return new FilterResult.Suspend(QUEUE, nowNanos + waitNanos + QUEUE_SLACK_NANOS, OVERLOADED, listener());
    }

    private void cancelTimeout() {
        if (timeout != null) {
            timeout.cancel(/* mayInterruptIfRunning= */ false);
            timeout = null;
        }
    }

    private void releaseLoaded() {
        if (loaded != null) {
            loaded.body().release();
            loaded = null;
        }
    }

    // -----------------------------------------------------------------------------------------------------------------
    // The response.

    /** Returns whether the endpoint may respond to the request with less than the whole response. */
    boolean wantsPart() {
        return isHead || !conditions.isEmpty();
    }

    /** Returns the client's response from an entry, and takes over one reference to its body. */
    BodyTransfer transfer(StoredResponse retained, CacheOutcome as, CacheStatusHeader status) {
        outcome = as;
        isFromEntry = true;
        return new BodyTransfer(cache, worker, retained, conditions, isHead, status);
    }

    /** Returns the client's response from the entry that its own fetch is storing. */
    BodyTransfer transferFetched(StoredResponse response, boolean isConfirmed, HeaderEdits ownHeaders) {
        unshared = ownHeaders;
        String parameters = "fwd=" + forwardReason + (isConfirmed ? "; fwd-status=304" : "") + "; stored";
        response.body().retain();
        return transfer(
                response,
                isConfirmed ? CacheOutcome.REVALIDATED : outcome,
                new CacheStatusHeader(parameters, /* isValidated= */ true));
    }

    void notStored(String reason) {
        detail = reason;
    }

    /** Returns this listener for the first result only, because a chain keeps each listener that it is given. */
    private @Nullable ExchangeListener listener() {
        boolean isFirst = !isListening;
        isListening = true;
        return isFirst ? this : null;
    }

    @Override
    public void onResponse(ResponseContext response) {
        if (isFromEntry) {
            response.editHeadersFirst(unshared);
        } else if (response.isFromEndpoint()) {
            response.editHeadersFirst(ResponseRules.HIDDEN.then(CacheStatusHeader.forwarded(forwardReason, detail)));
        }
    }

    @Override
    public void onComplete(int status, long endpointNanos) {
        cancelTimeout();
        releaseLoaded();
        counters.add(outcome, 1);
    }

    @Override
    public CacheOutcome outcome() {
        return outcome;
    }

    @Override
    public @Nullable String detail() {
        return detail;
    }
}
