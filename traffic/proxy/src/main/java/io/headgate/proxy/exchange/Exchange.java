package io.headgate.proxy.exchange;

import io.headgate.http.RequestHead;
import io.headgate.http.ResponseHead;
import io.headgate.http.Trailers;
import io.headgate.proxy.accesslog.AccessLogWriter;
import io.headgate.proxy.accesslog.CompletedExchange;
import io.headgate.proxy.accesslog.ExchangeObserver;
import io.headgate.proxy.filter.ExchangeListener;
import io.headgate.proxy.filter.FilterResult;
import io.headgate.proxy.filter.HttpFilter;
import io.headgate.proxy.message.ByteSink;
import io.headgate.proxy.message.HeaderEdits;
import io.headgate.proxy.message.LocalResponse;
import io.headgate.proxy.message.RetryAfter;
import io.headgate.proxy.route.HttpListener;
import io.headgate.proxy.route.Route;
import io.headgate.proxy.route.RouteAction;
import io.headgate.proxy.stats.RouteStats;
import io.headgate.proxy.upstream.Pool;
import io.headgate.proxy.upstream.WorkerPool;
import io.headgate.proxy.worker.DownstreamConnection;
import io.headgate.proxy.worker.FilterChain;
import io.headgate.proxy.worker.HttpWorkerListener;
import io.headgate.proxy.worker.ProxyWorker;
import io.headgate.proxy.worker.ResponsePhase;
import io.netty.buffer.ByteBuf;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * One HTTP request and its response as the client sees them. Finds the route, runs its filters, and responds locally or
 * has a {@link RequestForwarder} fetch the response from an endpoint; then counts and logs the result. Confined to one
 * event loop; an HTTP/1 connection reuses one instance for all its requests.
 *
 * <p>The request's head is read only inside {@link #start}: its bytes belong to the loop and are overwritten by the
 * next one. A suspended request keeps a copy.
 */
public final class Exchange {
    private final ProxyWorker worker;
    private final Downstream front;
    private final RequestForwarder forwarding;

    // The request.
    private long startNanos;
    /** Whether the client came over TLS. */
    private boolean secure;

    private @Nullable Route route;
    private @Nullable RouteStats routeStats;
    /** The listeners of the route's filters; null if there is none. */
    private @Nullable ExchangeListener listener;
    /** Null unless a filter has suspended the request. */
    private @Nullable FilterChain suspended;
    /** Those of the route and, after the response phase, of its filters. */
    private HeaderEdits responseEdits = HeaderEdits.NONE;

    private int status;
    /** Who asks; null when nobody wants to know. */
    private byte @Nullable [] from;
    /** Where, likewise. */
    private @Nullable HttpListener at;
    /** Null when nothing is logged. */
    private @Nullable AccessLogEntry line;

    public Exchange(ProxyWorker worker, Downstream front) {
        this.worker = worker;
        this.front = front;
        forwarding = new RequestForwarder(worker, this, front);
    }

    /** Whether a request is under way. */
    public boolean active() {
        return forwarding.active();
    }

    /** Whether a filter has held or suspended the request. */
    public boolean held() {
        return forwarding.held();
    }

    public boolean tunnel() {
        return forwarding.tunnel();
    }

    /** How long the endpoint took for the head of its response; meaningful once there is one. */
    public long headLatencyNanos() {
        return forwarding.headLatencyNanos();
    }

    /** What the client got; 0 before a response head. */
    int status() {
        return status;
    }

    public boolean requestComplete() {
        return forwarding.requestComplete();
    }

    /** Whether the request body is wanted with its chunk framing. */
    public boolean rawRequest() {
        return forwarding.rawRequest();
    }

    /** Whether a chunked response body comes with its framing. */
    public boolean rawResponse() {
        return forwarding.rawResponse();
    }

    public HeaderEdits responseEdits() {
        return responseEdits;
    }

    /** The Set-Cookie value that makes the client come back to this endpoint, or null. */
    public @Nullable ByteSink setCookie() {
        return forwarding.choice().cookie(secure);
    }

    // -----------------------------------------------------------------------------------------------------------------
    // The request.

    /**
     * Takes a request whose head has just been parsed; its body, if any, follows by {@link #requestData} and {@link
     * #requestEnd}. A local response may be given inside this call.
     */
    public void start(HttpWorkerListener at, RequestHead request, DownstreamConnection client, long nowNanos) {
        startNanos = nowNanos;
        client.client().read(request);
        secure = client.client().isSecure();
        route = null;
        routeStats = null;
        listener = null;
        responseEdits = HeaderEdits.NONE;
        status = 0;
        forwarding.clear();
        if (worker.exchangeWatch() != null) {
            from = client.client().keptAddress();
            this.at = at.listener();
        }
        AccessLogWriter log = worker.accessLog();
        if (log == null) {
            line = null;
        } else {
            line = line == null ? new AccessLogEntry() : line;
            line.begin(log, at.listener(), client, request, front.protocol(request));
        }
        Route found = Router.findOrReply(worker, at, request, client, this);
        if (found != null) {
            follow(found, request, client);
        }
    }

    private void follow(Route found, RequestHead request, DownstreamConnection client) {
        route = found;
        routeStats = worker.routeStats(found);
        responseEdits = found.responseEdits();
        Pool pool = switch (found.action()) {
            case RouteAction.ToPool toPool -> toPool.pool();
            case RouteAction.Split split -> {
                Pool bound = client.boundPool(split, found, request);
                yield bound == null ? split.choose(worker.random()) : bound;
            }
            case RouteAction.Respond _, RouteAction.Redirect _ -> null;
        };
        if (found.filters().length > 0) {
            FilterChain chain = worker.filterChain();
            apply(chain.run(found, routeStats, pool, request, client, startNanos), chain);
        } else if (pool == null) {
            reply(localResponse(found, request, client));
        } else {
            forwarding.begin(found, request, /* isHeld= */ false, startNanos);
            target(pool, found, request, client);
            forwarding.depart(startNanos);
        }
    }

    private static LocalResponse localResponse(Route route, RequestHead request, DownstreamConnection client) {
        return switch (route.action()) {
            case RouteAction.Respond respond ->
                LocalResponse.fixed(respond.status(), respond.contentType(), respond.body());
            case RouteAction.Redirect redirect ->
                Redirects.answer(redirect, client, request, route.matchedPrefixLength());
            case RouteAction.ToPool _, RouteAction.Split _ ->
                throw new IllegalArgumentException(route.name() + " has a pool");
        };
    }

    /** Acts on the last result of the request phase, which has run for the first time or after a suspension. */
    private void apply(FilterResult result, FilterChain chain) {
        Route edited = chain.route();
        route = edited;
        listener = chain.listener();
        Pool pool = chain.pool();
        if (result instanceof FilterResult.Respond respond) {
            reply(respond.response());
        } else if (result instanceof FilterResult.Suspend suspend) {
            beginForwarding(chain, /* isHeld= */ true);
            suspended = chain.suspend(step -> resume(step, System.nanoTime()));
            forwarding.hold(
                    new FilterResult.Hold(
                            suspend.queue(), suspend.untilNanos(), suspend.rejection(), /* listener= */ null),
                    chain.nowNanos());
        } else if (pool == null) {
            reply(localResponse(edited, chain.head(), chain.client()));
        } else {
            FilterResult.Hold hold = chain.hold();
            beginForwarding(chain, /* isHeld= */ hold != null);
            target(pool, edited, chain.head(), chain.client());
            if (hold == null) {
                forwarding.depart(chain.nowNanos());
            } else {
                forwarding.hold(hold, chain.nowNanos());
            }
        }
    }

    private void beginForwarding(FilterChain chain, boolean isHeld) {
        // After a suspension it has begun already, and may have buffered some of the body.
        if (!forwarding.active()) {
            forwarding.begin(chain.route(), chain.head(), isHeld, startNanos);
        }
    }

    /** Returns the filter chain of a suspended request, or null. */
    @Nullable
    FilterChain suspended() {
        return suspended;
    }

    /** Ends the suspension: runs {@code step} and the remaining filters. */
    void resume(HttpFilter step, long nowNanos) {
        FilterChain chain = Objects.requireNonNull(suspended);
        String poolName = chain.poolName();
        if (poolName != null && worker.findPool(poolName) == null) {
            reply(LocalResponse.error(503, "no-endpoint"));
            return;
        }
        suspended = null;
        forwarding.leaveQueue();
        apply(chain.resume(step, nowNanos), chain);
    }

    private void target(Pool pool, Route found, RequestHead request, DownstreamConnection client) {
        long idHigh = worker.random();
        long idLow = worker.random();
        forwarding.target(pool, found, request, client, idHigh, idLow);
        AccessLogWriter log = worker.accessLog();
        if (line != null && log != null) {
            line.requestId(log, client, request, idHigh, idLow);
        }
    }

    /** Part of the request body, or of a tunnel's bytes. Owned by the callee. */
    public void requestData(ByteBuf data) {
        if (line != null) {
            line.addRequestBytes(data.readableBytes());
        }
        forwarding.requestData(data);
    }

    /** The request body, or the client's direction of a tunnel, is complete. */
    public void requestEnd(@Nullable Trailers trailers) {
        if (trailers != null && route != null) {
            route.requestEdits().dropFrom(trailers);
        }
        forwarding.requestEnd(trailers);
    }

    /** The front has delivered what it had: send it now. */
    public void flushRequest() {
        forwarding.flushRequest();
    }

    /** More response data is welcome. */
    public void frontWritable() {
        forwarding.frontWritable();
    }

    /**
     * The client has gone, or is being cut off; the front expects nothing more.
     *
     * @param why a short word for the log
     * @param answered the status that the front answers with, or 0 when the response was cut or there is none
     */
    public void cancel(String why, int answered) {
        if (!active()) {
            return;
        }
        if (answered > 0) {
            status = answered;
            runResponsePhase(LocalResponse.empty(answered, why));
        }
        long nowNanos = System.nanoTime();
        forwarding.cancel(nowNanos);
        RouteStats counted = routeStats;
        if (counted != null) {
            counted.cancelled();
        }
        finish(why, nowNanos);
    }

    /** The front ends, or this was its only exchange: no timer holds on to it. */
    public void forget() {
        worker.wheel().remove(forwarding);
    }

    // -----------------------------------------------------------------------------------------------------------------
    // The response. Once the front has the whole of it, it may start another exchange before it returns.

    /** A response of our own. */
    void reply(LocalResponse response) {
        status = response.status();
        LocalResponse filtered = runResponsePhase(response);
        countResponse(filtered.body().length);
        finish(filtered.reason(), System.nanoTime());
        front.local(filtered);
    }

    private LocalResponse runResponsePhase(LocalResponse response) {
        if (listener == null) {
            return response;
        }
        ResponsePhase phase = worker.responsePhase();
        LocalResponse filtered = phase.run(listener, response, responseEdits);
        responseEdits = phase.edits();
        return filtered;
    }

    /**
     * The response's head, and the part of its body that came with it.
     *
     * @param end nothing follows, and the endpoint has been let go of
     */
    void responseHead(ResponseHead head, ByteBuf in, int bodyFrom, int bodyLength, boolean end, long nowNanos) {
        status = head.status();
        if (listener != null) {
            responseEdits = worker.responsePhase().run(listener, head, responseEdits);
        }
        countResponse(bodyLength);
        if (end) {
            finish(/* reason= */ null, nowNanos);
        }
        front.head(head, in, bodyFrom, bodyLength, end);
    }

    void responseData(ByteBuf data) {
        countResponse(data.readableBytes());
        front.data(data);
    }

    void responseEnd(@Nullable Trailers trailers, long nowNanos) {
        finish(/* reason= */ null, nowNanos);
        front.end(trailers);
    }

    private void countResponse(int bytes) {
        if (line != null) {
            line.addResponseBytes(bytes);
        }
    }

    /** The response has begun and cannot be completed, or both directions of a tunnel have ended. */
    void cut(@Nullable String why, long nowNanos) {
        finish(why, nowNanos);
        front.abort();
    }

    /** An endpoint has responded with 429 or 503. */
    void refusedByEndpoint(ResponseHead response) {
        long delayNanos = listener == null ? 0 : RetryAfter.nanos(response);
        if (listener != null && delayNanos > 0) {
            listener.onRetryAfter(response.status(), delayNanos);
        }
    }

    /** The held request leaves its queue for an endpoint. */
    void dequeued() {
        if (listener != null) {
            listener.onDequeued();
        }
    }

    /** Returns whether the filters allow another attempt, and counts it if so. */
    boolean admitsRetry(long nowNanos) {
        return listener == null || listener.admitsRetry(nowNanos);
    }

    /** There is another try. */
    void retried() {
        RouteStats counted = routeStats;
        if (counted != null) {
            counted.retried();
        }
    }

    /** Frees what the exchange holds and counts it; the front may start another afterwards. */
    private void finish(@Nullable String reason, long nowNanos) {
        forwarding.end();
        if (suspended != null) {
            suspended.endSuspension();
            suspended = null;
        }
        RouteStats counted = routeStats;
        if (counted != null && status > 0) {
            counted.finished(status, nowNanos - startNanos);
        }
        AccessLogWriter log = worker.accessLog();
        if (line != null && log != null) {
            line.end(log, status, reason, route, forwarding.choice(), nowNanos - startNanos, headLatencyNanos());
        }
        ExchangeObserver watch = worker.exchangeWatch();
        if (watch != null && (CompletedExchange.isRefusedOrFailed(status, reason) || worker.isSampleDue())) {
            tell(watch, reason, nowNanos);
        }
        ExchangeListener completed = listener;
        if (completed != null) {
            listener = null;
            completed.onComplete(status, headLatencyNanos());
        }
        worker.held().requestIsOver();
    }

    private void tell(ExchangeObserver watch, @Nullable String reason, long nowNanos) {
        byte[] client = from;
        HttpListener receivedAt = at;
        if (client != null && receivedAt != null) {
            WorkerPool pool = forwarding.choice().pool();
            Pool.Endpoint last = forwarding.choice().last();
            watch.ended(new CompletedExchange(
                    receivedAt.name(),
                    client,
                    route,
                    pool == null ? null : pool.pool().name(),
                    last == null ? null : last.label(),
                    status,
                    reason,
                    nowNanos - startNanos));
        }
    }
}
