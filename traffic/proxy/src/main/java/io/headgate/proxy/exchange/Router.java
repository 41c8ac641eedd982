package io.headgate.proxy.exchange;

import io.headgate.http.HeaderId;
import io.headgate.http.MatchContext;
import io.headgate.http.MatchedPath;
import io.headgate.http.RequestHead;
import io.headgate.http.RequestMethod;
import io.headgate.http.RequestPath;
import io.headgate.http.TargetForm;
import io.headgate.proxy.filter.HttpFilter;
import io.headgate.proxy.filter.InternalRedirect;
import io.headgate.proxy.message.LocalResponse;
import io.headgate.proxy.message.RequestHeaderLookup;
import io.headgate.proxy.route.HttpListener;
import io.headgate.proxy.route.Route;
import io.headgate.proxy.route.RouteAction;
import io.headgate.proxy.route.VirtualHost;
import io.headgate.proxy.stats.ListenerStats;
import io.headgate.proxy.stats.TlsRejection;
import io.headgate.proxy.tls.ClientAuthPolicy;
import io.headgate.proxy.tls.ManagedCertificates;
import io.headgate.proxy.worker.DownstreamConnection;
import io.headgate.proxy.worker.HttpWorkerListener;
import io.headgate.proxy.worker.ProxyWorker;
import io.headgate.proxy.worker.RequestIdentity;
import io.headgate.proxy.worker.RoutingContext;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/** Finds the route of a request by its host and path. Stateless. */
final class Router {
    /** The response to {@code OPTIONS *}, which addresses the server as a whole (RFC 9110, section 9.3.7). */
    private static final LocalResponse OPTIONS_RESPONSE = LocalResponse.fixed(200, "text/plain", new byte[0]);

    private Router() {}

    /**
     * Returns the request's route, or null after sending a local response on {@code exchange}. Parses the request's
     * path into {@code client.path()}.
     */
    static @Nullable Route findOrReply(
            ProxyWorker worker,
            HttpWorkerListener workerListener,
            RequestHead request,
            DownstreamConnection client,
            Exchange exchange) {
        if (request.targetForm() == TargetForm.AUTHORITY) {
            return reply(exchange, LocalResponse.error(501, "connect-not-supported", /* close= */ true));
        }
        if (request.targetForm() == TargetForm.ASTERISK || isLastHop(request)) {
            return reply(exchange, OPTIONS_RESPONSE);
        }
        RequestPath path = client.path();
        if (!parsePath(worker, request, path)) {
            return reply(exchange, LocalResponse.error(400, "bad-path"));
        }
        ManagedCertificates managed = worker.managedCertificates();
        if (managed != null && managed.hasHttpChallenges()) {
            LocalResponse challenge = HttpChallenges.respond(managed, request, path);
            if (challenge != null) {
                return reply(exchange, challenge);
            }
        }
        HttpListener listener = workerListener.listener();
        RouteAction.Redirect redirectAll = client.httpsRedirect(listener);
        if (redirectAll != null) {
            return reply(exchange, Redirects.response(redirectAll, client, request, MatchedPath.ROOT));
        }
        VirtualHost host = listener.hosts().find(request.bytes(), request.hostStart(), request.hostEnd());
        if (host == null || !client.servesHost(request)) {
            workerListener.stats().unrouted++;
            return reply(exchange, LocalResponse.error(421, "no-host"));
        }
        RouteAction.Redirect toHttps = host.httpsRedirect();
        if (toHttps != null && !client.client().isSecure()) {
            return reply(exchange, Redirects.response(toHttps, client, request, MatchedPath.ROOT));
        }
        if (!admitOrReply(host, workerListener, client, exchange)) {
            return null;
        }
        Route route = request.method() == RequestMethod.OPTIONS
                ? findForPreflight(worker, host, request, client, exchange)
                : null;
        if (route == null) {
            route = find(worker, host, request, client, exchange);
        }
        return checked(route, path, workerListener, exchange);
    }

    /**
     * Like {@link #findOrReply}, for a request that has been redirected internally.
     */
    static @Nullable Route findRedirectedOrReply(
            ProxyWorker worker,
            HttpWorkerListener workerListener,
            RequestHead request,
            DownstreamConnection client,
            RequestIdentity identity,
            InternalRedirect target,
            Exchange exchange) {
        RequestPath path = client.path();
        if (!parsePath(worker, request, path)) {
            return reply(exchange, LocalResponse.error(400, "bad-path"));
        }
        // A reload may have removed the host or the route since the request arrived.
        VirtualHost host =
                workerListener.listener().hosts().find(request.bytes(), request.hostStart(), request.hostEnd());
        if (host == null) {
            return reply(exchange, LocalResponse.error(421, "no-host"));
        }
        if (!admitOrReply(host, workerListener, client, exchange)) {
            return null;
        }
        var context = new RoutingContext(request, client, identity, target.mark(), worker.random());
        String name = target.route();
        Route route = name == null
                ? host.routes().find(request, path, context)
                : host.findNamed(name, request, path, context);
        return checked(route, path, workerListener, exchange);
    }

    /** Applies the host's policy for client certificates. Returns false after rejecting the request. */
    private static boolean admitOrReply(
            VirtualHost host, HttpWorkerListener workerListener, DownstreamConnection client, Exchange exchange) {
        ClientAuthPolicy policy = host.tls().clientAuth();
        TlsRejection rejection = policy == null ? null : client.checkClientAuth(policy);
        if (rejection == null) {
            return true;
        }
        workerListener.stats().rejected(rejection);
        // Only a new handshake can present another certificate, so a 403 closes an HTTP/1 connection.
        exchange.reply(
                rejection == TlsRejection.CLIENT_AUTH_MISMATCH
                        ? LocalResponse.error(421, rejection.code())
                        : LocalResponse.error(403, rejection.code(), /* close= */ true));
        return false;
    }

    /** Matches a client's request. Allocates nothing unless the host has conditions on texts. */
    private static @Nullable Route find(
            ProxyWorker worker, VirtualHost host, RequestHead request, DownstreamConnection client, Exchange exchange) {
        MatchContext context = host.routes().hasTexts()
                ? new RoutingContext(
                        request,
                        client,
                        new RequestIdentity(exchange.protocol(request), /* traceContext= */ null),
                        /* mark= */ "",
                        worker.random())
                : client.client();
        return host.routes().find(request, client.path(), context);
    }

    private static @Nullable Route checked(
            @Nullable Route route, RequestPath path, HttpWorkerListener workerListener, Exchange exchange) {
        if (route == null) {
            return reply(exchange, withoutRoute(path, workerListener.stats()));
        }
        return route.escapesPrefix(path) ? reply(exchange, LocalResponse.error(400, "ambiguous-path")) : route;
    }

    private static boolean parsePath(ProxyWorker worker, RequestHead request, RequestPath path) {
        return path.parsePlain(request.bytes(), request.pathStart(), request.pathEnd())
                || path.parse(worker.pathScratch(RequestPath.scratchBytes(request.pathEnd() - request.pathStart())));
    }

    /** Returns the route of the request that a CORS preflight announces, if that route responds to preflights. */
    private static @Nullable Route findForPreflight(
            ProxyWorker worker, VirtualHost host, RequestHead request, DownstreamConnection client, Exchange exchange) {
        RequestPath path = client.path();
        String method = RequestHeaderLookup.value(request, "access-control-request-method");
        RequestHead announced = method == null || request.find(HeaderId.ORIGIN) < 0 ? null : request.withMethod(method);
        if (announced == null) {
            return null;
        }
        Route route = find(worker, host, announced, client, exchange);
        if (route != null && Arrays.stream(route.filters()).anyMatch(HttpFilter::respondsToPreflights)) {
            return route;
        }
        // The lookup has recorded its outcome in the path.
        parsePath(worker, request, path);
        return null;
    }

    private static @Nullable Route reply(Exchange exchange, LocalResponse response) {
        exchange.reply(response);
        return null;
    }

    private static LocalResponse withoutRoute(RequestPath path, ListenerStats stats) {
        if (path.isUndecided()) {
            stats.undecided++;
            return LocalResponse.error(400, "regex-gave-up");
        }
        stats.unrouted++;
        return path.isAmbiguous() ? LocalResponse.error(400, "ambiguous-path") : LocalResponse.error(404, "no-route");
    }

    /** Returns whether {@code Max-Forwards: 0} makes this proxy the final recipient (RFC 9110, section 7.6.2). */
    private static boolean isLastHop(RequestHead request) {
        if (request.method() != RequestMethod.OPTIONS) {
            return false;
        }
        int i = request.find(HeaderId.MAX_FORWARDS);
        return i >= 0
                && request.valueEnd(i) - request.valueStart(i) == 1
                && request.bytes()[request.valueStart(i)] == '0';
    }
}
