package io.headgate.proxy.exchange;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.headgate.http.RequestHead;
import io.headgate.http.RequestMethod;
import io.headgate.proxy.accesslog.CompletedExchange;
import io.headgate.proxy.accesslog.ExchangeObserver;
import io.headgate.proxy.filter.AuthenticatedUser;
import io.headgate.proxy.filter.CacheUse;
import io.headgate.proxy.message.LocalResponse;
import io.headgate.proxy.message.TraceContext;
import io.headgate.proxy.route.Route;
import io.headgate.proxy.trace.RequestTrace;
import io.headgate.proxy.trace.RequestWatcher;
import io.headgate.proxy.trace.StepRecorder;
import io.headgate.proxy.trace.TracePlan;
import io.headgate.proxy.trace.TraceSink;
import io.headgate.proxy.upstream.Pool;
import io.headgate.proxy.upstream.WorkerPool;
import io.headgate.proxy.worker.DownstreamConnection;
import io.headgate.proxy.worker.ProxyWorker;
import org.jspecify.annotations.Nullable;

/**
 * Keeps what operators see of the current {@link Exchange} besides its counters and log lines: its trace, and its
 * summary for the worker's observer. Confined to one event loop, and reused for successive requests.
 */
final class ExchangeRecord {
    /** Enough to recognise a path or a host. Every request pays for the copy, because any may fail. */
    private static final int MAX_TEXT_BYTES = 160;

    /** Only a write tells an HTTP/1 client that has left from one that has half-closed its connection. */
    private static final String INPUT_ENDED = "The client has closed its side of the connection, and may have left";

    private static final byte[] EMPTY = {};

    private final ProxyWorker worker;

    private String listener = "";
    private byte[] client = EMPTY;
    private RequestMethod method = RequestMethod.OTHER;
    private String authority = "";
    private byte[] path = EMPTY;
    private int pathLength;
    private long startNanos;

    /** The last rejection or failure, which an error page may have replaced; or null. */
    private @Nullable LocalResponse rejection;

    /** Null until a request is first traced. */
    private @Nullable TraceContext context;

    private boolean isTraced;
    /** Null unless the request is sampled or watched. */
    private @Nullable StepRecorder recorder;

    ExchangeRecord(ProxyWorker worker) {
        this.worker = worker;
    }

    /** Starts a request that has just been routed; {@code route} is null if it has none. */
    void begin(
            String listenerName,
            DownstreamConnection connection,
            RequestHead request,
            String protocol,
            @Nullable Route route,
            long nowNanos) {
        listener = listenerName;
        startNanos = nowNanos;
        rejection = null;
        client = connection.client().retainableAddress();
        saveTarget(request, route);

        TracePlan plan = worker.tracePlan();
        TraceSink sink = null;
        isTraced = false;
        if (plan != null && plan.covers(route)) {
            context = context == null ? new TraceContext() : context;
            isTraced = true;
            plan.begin(context, route, request, client, worker.randomSource());
            sink = context.isSampled() ? plan.sink() : null;
        }
        RequestWatcher watcher = worker.requestWatcher();
        if (watcher != null && !watcher.wants(route, client)) {
            watcher = null;
        }
        if (sink != null || watcher != null) {
            var trace = new RequestTrace(listener, connection, request, protocol, worker.secretParameters(), context());
            recorder = new StepRecorder(trace, route, nowNanos, worker.randomSource(), sink, watcher);
        }
    }

    private void saveTarget(RequestHead request, @Nullable Route route) {
        method = request.method();
        pathLength = Math.clamp(request.pathEnd() - request.pathStart(), 0, MAX_TEXT_BYTES);
        if (pathLength > 0) {
            path = path.length < pathLength ? new byte[pathLength] : path;
            System.arraycopy(request.bytes(), request.pathStart(), path, 0, pathLength);
        }
        int hostLength = route != null ? 0 : Math.min(request.hostEnd() - request.hostStart(), MAX_TEXT_BYTES);
        authority = hostLength <= 0 ? "" : new String(request.bytes(), request.hostStart(), hostLength, ISO_8859_1);
    }

    /** Returns the request's trace context, or null if it is not traced. */
    @Nullable
    TraceContext context() {
        return isTraced ? context : null;
    }

    /** Returns null unless the request is sampled or watched. */
    @Nullable
    StepRecorder recorder() {
        return recorder;
    }

    /** Notes a local response, before filters can replace it. */
    void replied(LocalResponse response) {
        if (LocalResponse.isConfigured(response.reason())) {
            return;
        }
        rejection = response;
        if (recorder != null) {
            recorder.interrupt(response.reason(), System.nanoTime());
        }
    }

    /** Notes a rewrite or an internal redirect. */
    void targetChanged() {
        if (recorder != null) {
            recorder.changeTarget();
        }
    }

    /** Returns whether Headgate has rejected the request with a 4xx status, even if an error page has followed. */
    boolean hasRejection() {
        return rejection != null && rejection.status() / 100 == 4;
    }

    /** Notes that the exchange is aborted or cancelled. */
    void aborted(String reason, long nowNanos) {
        if (recorder != null) {
            recorder.abort(reason, nowNanos);
        }
    }

    /** Hands the trace over, and reports the request to the observer if that wants it. */
    void end(
            @Nullable Route route,
            EndpointSelector selector,
            int status,
            @Nullable String sentReason,
            @Nullable AuthenticatedUser user,
            @Nullable CacheUse cacheUse,
            Downstream downstream,
            long nowNanos) {
        // An error page must not hide the error, whereas a fallback that succeeds has resolved it.
        boolean isErrorPage = status >= 400 && (sentReason == null || LocalResponse.isConfigured(sentReason));
        String reason = rejection != null && isErrorPage ? rejection.reason() : sentReason;
        String detail = rejection != null && rejection.reason().equals(reason) ? rejection.detail() : null;
        rejection = null;
        ExchangeObserver observer = worker.exchangeObserver();
        boolean isObserved =
                observer != null && (CompletedExchange.isRefusedOrFailed(status, reason) || worker.isSampleDue());
        if (recorder == null && !isObserved) {
            return;
        }
        WorkerPool workerPool = selector.pool();
        Pool.Endpoint last = selector.last();
        String pool = workerPool == null ? null : workerPool.pool().name();
        String endpoint = last == null ? null : last.label();
        String userName = user == null || user.name().isEmpty() ? null : user.name();
        StepRecorder ended = recorder;
        if (ended != null) {
            recorder = null;
            ended.forwarded(pool, endpoint);
            if (cacheUse != null) {
                ended.cached(cacheUse.outcome(), cacheUse.detail());
            }
            ended.end(
                    status,
                    reason,
                    detail == null && downstream.hasInputEnded() ? INPUT_ENDED : detail,
                    userName,
                    nowNanos);
        }
        if (observer != null && isObserved) {
            var request = new CompletedExchange.Request(
                    method.name(), authority, new String(path, 0, pathLength, ISO_8859_1), userName);
            observer.ended(new CompletedExchange(
                    listener, client, route, pool, endpoint, status, reason, nowNanos - startNanos, request, detail));
        }
    }
}
