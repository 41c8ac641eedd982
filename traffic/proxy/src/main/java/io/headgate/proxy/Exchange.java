package io.headgate.proxy;

import io.headgate.http.RequestHead;
import io.headgate.http.ResponseHead;
import io.headgate.http.Trailers;
import io.netty.buffer.ByteBuf;
import org.jspecify.annotations.Nullable;

/**
 * One request and its response, as the client has them: finds the route, answers, or has a {@link Forwarding} get the
 * answer from an endpoint; counts and logs what came of it. Confined to one event loop; an HTTP/1 connection uses one
 * for all its requests.
 *
 * <p>What is read of the request's head is read inside {@link #start}: the head's bytes belong to the loop and are
 * overwritten by the next one.
 */
final class Exchange {
    private final Worker worker;
    private final Front front;
    private final Forwarding forwarding;

    // The request.
    private long startNanos;
    /** Whether the client came over TLS. */
    private boolean secure;

    private @Nullable Route route;
    private @Nullable RouteStats routeStats;
    /** Whom the admission wants to be told of the end. */
    private Admission.@Nullable Ending ending;

    private int status;
    /** Who asks; null when nobody wants to know. */
    private byte @Nullable [] from;
    /** Where, likewise. */
    private @Nullable HttpListener at;
    /** Null when nothing is logged. */
    private @Nullable ExchangeLine line;

    Exchange(Worker worker, Front front) {
        this.worker = worker;
        this.front = front;
        forwarding = new Forwarding(worker, this, front);
    }

    /** Whether a request is under way. */
    boolean active() {
        return forwarding.active();
    }

    /** Whether the request waits for its admission. */
    boolean held() {
        return forwarding.held();
    }

    boolean tunnel() {
        return forwarding.tunnel();
    }

    /** How long the endpoint took for the head of its response; meaningful once there is one. */
    long headLatencyNanos() {
        return forwarding.headLatencyNanos();
    }

    /** What the client got; 0 before a response head. */
    int status() {
        return status;
    }

    boolean requestComplete() {
        return forwarding.requestComplete();
    }

    /** Whether the request body is wanted with its chunk framing. */
    boolean rawRequest() {
        return forwarding.rawRequest();
    }

    /** Whether a chunked response body comes with its framing. */
    boolean rawResponse() {
        return forwarding.rawResponse();
    }

    HeaderEdits responseEdits() {
        return route == null ? HeaderEdits.NONE : route.responseEdits();
    }

    /** The Set-Cookie value that makes the client come back to this endpoint, or null. */
    @Nullable
    ByteSink setCookie() {
        return forwarding.choice().cookie(secure);
    }

    // -----------------------------------------------------------------------------------------------------------------
    // The request.

    /**
     * Takes a request whose head has just been parsed; its body, if any, follows by {@link #requestData} and {@link
     * #requestEnd}. A local response may be given inside this call.
     */
    void start(WorkerListener at, RequestHead request, ClientConnection client, long nowNanos) {
        startNanos = nowNanos;
        client.client().read(request);
        secure = client.client().isSecure();
        route = null;
        routeStats = null;
        ending = null;
        status = 0;
        forwarding.clear();
        if (worker.exchangeWatch() != null) {
            from = client.client().keptAddress();
            this.at = at.listener();
        }
        AccessLogLines log = worker.accessLog();
        if (log == null) {
            line = null;
        } else {
            line = line == null ? new ExchangeLine() : line;
            line.begin(log, at.listener(), client, request, front.protocol(request));
        }
        Route found = Routing.findOrReply(worker, at, request, client, this);
        if (found != null) {
            follow(found, request, client);
        }
    }

    private void follow(Route found, RequestHead request, ClientConnection client) {
        route = found;
        routeStats = worker.routeStats(found);
        switch (found.action()) {
            case Action.Respond respond ->
                reply(LocalResponse.fixed(respond.status(), respond.contentType(), respond.body()));
            case Action.Redirect redirect ->
                reply(Redirects.answer(redirect, client, request, found.matchedPrefixLength()));
            case Action.ToPool toPool -> toPool(toPool.pool(), found, request, client);
            case Action.Split split -> {
                Pool bound = client.boundPool(split, found, request);
                toPool(bound == null ? split.choose(worker.random()) : bound, found, request, client);
            }
        }
    }

    private void toPool(Pool pool, Route found, RequestHead request, ClientConnection client) {
        Admission admission = found.admission();
        Admission.Verdict verdict = admission == null
                ? Admission.Verdict.Pass.UNWATCHED
                : admission.decide(request, client.path(), client.client(), pool, startNanos);
        switch (verdict) {
            case Admission.Verdict.Pass pass -> {
                ending = pass.ending();
                forward(pool, found, request, client, /* isHeld= */ false);
                forwarding.depart(startNanos);
            }
            case Admission.Verdict.Refuse refuse -> reply(refuse.response());
            case Admission.Verdict.Hold hold -> {
                ending = hold.ending();
                forward(pool, found, request, client, /* isHeld= */ true);
                forwarding.hold(hold, startNanos);
            }
        }
    }

    private void forward(Pool pool, Route found, RequestHead request, ClientConnection client, boolean isHeld) {
        long idHigh = worker.random();
        long idLow = worker.random();
        forwarding.begin(pool, found, request, client, isHeld, idHigh, idLow, startNanos);
        AccessLogLines log = worker.accessLog();
        if (line != null && log != null) {
            line.requestId(log, client, request, idHigh, idLow);
        }
    }

    /** Part of the request body, or of a tunnel's bytes. Owned by the callee. */
    void requestData(ByteBuf data) {
        if (line != null) {
            line.addRequestBytes(data.readableBytes());
        }
        forwarding.requestData(data);
    }

    /** The request body, or the client's direction of a tunnel, is complete. */
    void requestEnd(@Nullable Trailers trailers) {
        if (trailers != null && route != null) {
            route.requestEdits().dropFrom(trailers);
        }
        forwarding.requestEnd(trailers);
    }

    /** The front has delivered what it had: send it now. */
    void flushRequest() {
        forwarding.flushRequest();
    }

    /** More response data is welcome. */
    void frontWritable() {
        forwarding.frontWritable();
    }

    /**
     * The client has gone, or is being cut off; the front expects nothing more.
     *
     * @param why a short word for the log
     * @param answered the status that the front answers with, or 0 when the response was cut or there is none
     */
    void cancel(String why, int answered) {
        if (!active()) {
            return;
        }
        if (answered > 0) {
            status = answered;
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
    void forget() {
        worker.wheel().remove(forwarding);
    }

    // -----------------------------------------------------------------------------------------------------------------
    // The response. Once the front has the whole of it, it may start another exchange before it returns.

    /** A response of our own. */
    void reply(LocalResponse response) {
        status = response.status();
        countResponse(response.body().length);
        finish(response.reason(), System.nanoTime());
        front.local(response);
    }

    /**
     * The response's head, and the part of its body that came with it.
     *
     * @param end nothing follows, and the endpoint has been let go of
     */
    void responseHead(ResponseHead head, ByteBuf in, int bodyFrom, int bodyLength, boolean end, long nowNanos) {
        status = head.status();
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

    /** An endpoint has too much to do, or says so to this client. */
    void refusedByEndpoint(ResponseHead response) {
        Admission.Ending told = ending;
        long restNanos = told == null ? 0 : RetryAfter.nanos(response);
        if (told != null && restNanos > 0) {
            told.refused(response.status(), restNanos);
        }
    }

    /** The held request leaves its queue for an endpoint. */
    void released() {
        if (ending != null) {
            ending.released();
        }
    }

    /** Returns whether the pool's limits allow another attempt, and counts it if so. */
    boolean admitsRetry(long nowNanos) {
        return ending == null || ending.admitsRetry(nowNanos);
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
        RouteStats counted = routeStats;
        if (counted != null && status > 0) {
            counted.finished(status, nowNanos - startNanos);
        }
        AccessLogLines log = worker.accessLog();
        if (line != null && log != null) {
            line.end(log, status, reason, route, forwarding.choice(), nowNanos - startNanos, headLatencyNanos());
        }
        ExchangeWatch watch = worker.exchangeWatch();
        if (watch != null && (EndedExchange.isRefusedOrFailed(status, reason) || worker.isSampleDue())) {
            tell(watch, reason, nowNanos);
        }
        Admission.Ending told = ending;
        if (told != null) {
            ending = null;
            told.ended(status, headLatencyNanos());
        }
        worker.held().requestIsOver();
    }

    private void tell(ExchangeWatch watch, @Nullable String reason, long nowNanos) {
        byte[] client = from;
        HttpListener listener = at;
        if (client != null && listener != null) {
            WorkerPool pool = forwarding.choice().pool();
            Pool.Endpoint last = forwarding.choice().last();
            watch.ended(new EndedExchange(
                    listener.name(),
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
