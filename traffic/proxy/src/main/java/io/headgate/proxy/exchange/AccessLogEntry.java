package io.headgate.proxy.exchange;

import io.headgate.http.HeaderId;
import io.headgate.http.RequestHead;
import io.headgate.http.ResponseHead;
import io.headgate.proxy.accesslog.AccessLogWriter;
import io.headgate.proxy.accesslog.LoggedRequest;
import io.headgate.proxy.filter.AuthenticatedUser;
import io.headgate.proxy.filter.CacheUse;
import io.headgate.proxy.message.HeaderEdits;
import io.headgate.proxy.message.LocalResponse;
import io.headgate.proxy.message.TraceContext;
import io.headgate.proxy.route.HttpListener;
import io.headgate.proxy.route.Route;
import io.headgate.proxy.upstream.Pool;
import io.headgate.proxy.upstream.WorkerPool;
import io.headgate.proxy.worker.DownstreamConnection;
import org.jspecify.annotations.Nullable;

/** Reports the events of the current {@link Exchange} to the access log. Confined to one event loop. */
final class AccessLogEntry {
    /** Null between requests, and if the request's host has no log. */
    private @Nullable LoggedRequest logged;

    void begin(
            AccessLogWriter log,
            HttpListener listener,
            DownstreamConnection client,
            RequestHead request,
            String protocol) {
        logged = log.begin(listener, client, request, protocol);
    }

    /** Logs the generated request ID, unless a trusted peer has supplied its own. */
    void requestId(DownstreamConnection client, RequestHead request, long high, long low) {
        if (logged != null && !(client.client().isPeerTrusted() && request.find(HeaderId.X_REQUEST_ID) >= 0)) {
            logged.generatedId(high, low);
        }
    }

    void traced(@Nullable TraceContext context) {
        if (logged != null) {
            logged.traced(context);
        }
    }

    /** Records the findings of the request's filters. */
    void filtered(@Nullable AuthenticatedUser user, @Nullable CacheUse cacheUse) {
        if (logged != null) {
            logged.authenticated(user);
            logged.cached(cacheUse);
        }
    }

    void addRequestBytes(int more) {
        if (logged != null) {
            logged.addRequestBytes(more);
        }
    }

    void addResponseBytes(long more) {
        if (logged != null) {
            logged.addResponseBytes(more);
        }
    }

    void endpointResponded(ResponseHead head, long firstByteNanos) {
        if (logged != null) {
            logged.endpointResponded(head, firstByteNanos);
        }
    }

    void responded(ResponseHead head, HeaderEdits edits) {
        if (logged != null) {
            logged.responded(head, edits);
        }
    }

    void responded(LocalResponse response, HeaderEdits edits) {
        if (logged != null) {
            logged.responded(response, edits);
        }
    }

    void end(
            AccessLogWriter log,
            int status,
            @Nullable String reason,
            @Nullable Route route,
            EndpointSelector selector,
            long durationNanos,
            long firstByteNanos) {
        LoggedRequest ended = logged;
        if (ended == null) {
            return;
        }
        logged = null;
        WorkerPool pool = selector.pool();
        Pool.Endpoint last = selector.last();
        ended.forwarded(
                pool == null ? null : pool.pool().name(),
                last == null ? null : last.label(),
                selector.attempts(),
                firstByteNanos);
        ended.ended(status, reason, route, durationNanos);
        log.end(ended);
    }
}
