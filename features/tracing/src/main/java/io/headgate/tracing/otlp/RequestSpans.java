package io.headgate.tracing.otlp;

import static io.headgate.tracing.otlp.SpanAttribute.CLIENT_ADDRESS;
import static io.headgate.tracing.otlp.SpanAttribute.DETAIL;
import static io.headgate.tracing.otlp.SpanAttribute.ENDPOINT;
import static io.headgate.tracing.otlp.SpanAttribute.ERROR_TYPE;
import static io.headgate.tracing.otlp.SpanAttribute.HOST;
import static io.headgate.tracing.otlp.SpanAttribute.HTTP_ROUTE;
import static io.headgate.tracing.otlp.SpanAttribute.LISTENER;
import static io.headgate.tracing.otlp.SpanAttribute.METHOD;
import static io.headgate.tracing.otlp.SpanAttribute.ORIGINAL_METHOD;
import static io.headgate.tracing.otlp.SpanAttribute.PATH;
import static io.headgate.tracing.otlp.SpanAttribute.PEER_ADDRESS;
import static io.headgate.tracing.otlp.SpanAttribute.PEER_PORT;
import static io.headgate.tracing.otlp.SpanAttribute.POOL;
import static io.headgate.tracing.otlp.SpanAttribute.PROTOCOL_NAME;
import static io.headgate.tracing.otlp.SpanAttribute.PROTOCOL_VERSION;
import static io.headgate.tracing.otlp.SpanAttribute.QUERY;
import static io.headgate.tracing.otlp.SpanAttribute.REASON;
import static io.headgate.tracing.otlp.SpanAttribute.REQUEST_ID;
import static io.headgate.tracing.otlp.SpanAttribute.RESEND_COUNT;
import static io.headgate.tracing.otlp.SpanAttribute.ROUTE;
import static io.headgate.tracing.otlp.SpanAttribute.SCHEME;
import static io.headgate.tracing.otlp.SpanAttribute.SERVER_ADDRESS;
import static io.headgate.tracing.otlp.SpanAttribute.SERVER_PORT;
import static io.headgate.tracing.otlp.SpanAttribute.STATUS;
import static io.headgate.tracing.otlp.SpanAttribute.URL;
import static io.headgate.tracing.otlp.SpanAttribute.USER_AGENT;

import io.headgate.base.AddressText;
import io.headgate.proxy.filter.CacheOutcome;
import io.headgate.proxy.resolve.EndpointDestination;
import io.headgate.proxy.route.Route;
import io.headgate.proxy.route.RouteTracing;
import io.headgate.proxy.trace.GrpcOutcome;
import io.headgate.proxy.trace.RequestTrace;
import io.headgate.proxy.trace.TraceStep;
import io.headgate.proxy.upstream.Pool;
import java.net.InetAddress;
import java.util.IdentityHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Writes the spans of requests into one batch: a server span, a client span for each attempt and subrequest, and an
 * internal span for each wait. Not thread-safe.
 *
 * <p>About half of a span depends only on its route or endpoint and its method. Those fields are encoded once, and
 * copied for the batch's other spans. Protobuf allows fields in any order.
 */
final class RequestSpans {
    private static final String CLIENT_GONE = "client-gone";

    @SuppressWarnings("ArrayRecordComponent") // never modified or compared
    private record RouteFields(String method, String listener, String protocol, boolean isSecure, byte[] encoded) {
        boolean fits(RequestTrace request) {
            return method.equals(request.method())
                    && listener.equals(request.listener())
                    && protocol.equals(request.protocol())
                    && isSecure == request.isSecure();
        }
    }

    @SuppressWarnings("ArrayRecordComponent") // never modified or compared
    private record EndpointFields(String method, String origin, byte[] encoded) {}

    private final ProtobufOutput out;
    private final SpanWriter span;
    private final Set<String> knownMethods;

    // Each has the fields of the latest span, and ends with the batch, so that it keeps no old configuration alive.
    private final IdentityHashMap<@Nullable Route, RouteFields> routes = new IdentityHashMap<>();
    private final IdentityHashMap<Pool.Endpoint, EndpointFields> endpoints = new IdentityHashMap<>();

    RequestSpans(ProtobufOutput out, SpanWriter span, Set<String> knownMethods) {
        this.out = out;
        this.span = span;
        this.knownMethods = knownMethods;
    }

    void write(RequestTrace request) {
        String path = request.path();
        String query = request.query();
        server(request, path, query);
        for (TraceStep step : request.steps()) {
            span.begin(
                    request.traceIdHigh(),
                    request.traceIdLow(),
                    step.spanId(),
                    step.parentSpanId(),
                    request.traceState());
            span.times(request.startEpochNanos() + step.startNanos(), request.startEpochNanos() + step.endNanos());
            switch (step.kind()) {
                case ATTEMPT -> client(step, step.keepsTarget() ? path : "", step.keepsTarget() ? query : null);
                case SUBREQUEST -> client(step, "", /* query= */ null);
                case QUEUE -> internal(step, "queue " + step.name());
                case FILTER -> internal(step, "wait " + filter(step.name()));
                case BODY -> internal(step, "read body");
            }
            span.end();
        }
    }

    private void server(RequestTrace request, String path, @Nullable String query) {
        span.begin(
                request.traceIdHigh(),
                request.traceIdLow(),
                request.spanId(),
                request.parentSpanId(),
                request.traceState());
        span.kind(SpanWriter.SERVER, /* hasRemoteParent= */ request.parentSpanId() != 0);
        span.times(request.startEpochNanos(), request.startEpochNanos() + request.durationNanos());
        routeFields(request);
        span.put(PATH, path);
        span.put(QUERY, query);
        authority(request);
        span.putAddress(CLIENT_ADDRESS, request.client());
        InetAddress peer = request.peer().getAddress();
        if (peer != null && request.peer().getPort() != 0) {
            span.putAddress(PEER_ADDRESS, peer.getAddress());
            span.put(PEER_PORT, request.peer().getPort());
        }
        span.put(USER_AGENT, request.userAgent());
        span.put(POOL, request.pool());
        span.put(ENDPOINT, request.endpoint());
        span.put(REQUEST_ID, request.requestId());
        span.put(REASON, request.reason());
        span.put(DETAIL, request.detail());
        CacheOutcome cache = request.cacheOutcome();
        if (cache != null) {
            span.put(SpanAttribute.CACHE_STATUS, cache.name());
            span.put(SpanAttribute.CACHE_DETAIL, request.cacheDetail());
        }
        if (request.status() != 0) {
            span.put(STATUS, request.status());
        }
        GrpcOutcome grpc = request.grpcOutcome();
        grpcStatus(grpc);
        if (request.isAborted()) {
            fail(Objects.requireNonNullElse(request.reason(), "_OTHER"), request.detail());
        } else if (request.status() >= 500) {
            fail(Integer.toString(request.status()), request.detail());
        } else if (grpc != null && grpc.isServerError()) {
            fail(grpc.name(), /* description= */ null);
        }
        span.end();
    }

    private void routeFields(RequestTrace request) {
        Route route = request.route();
        RouteTracing own = route == null ? null : route.tracing();
        Map<String, String> attributes = own == null ? Map.of() : own.attributes();
        span.omit(attributes);
        RouteFields known = routes.get(route);
        if (known != null && known.fits(request)) {
            out.raw(known.encoded);
            return;
        }
        int start = out.size();
        String name = method(request.method());
        if (route != null) {
            String template = route.matchedPath().template();
            name += " " + template;
            span.put(HTTP_ROUTE, template);
            span.put(HOST, route.host());
            span.put(ROUTE, route.name());
        }
        span.name(own == null || own.spanName() == null ? name : own.spanName());
        span.put(LISTENER, request.listener());
        span.put(SCHEME, request.isSecure() ? "https" : "http");
        span.put(PROTOCOL_VERSION, request.protocol().substring("HTTP/".length()));
        attributes.forEach(span::put);
        routes.put(
                route,
                new RouteFields(
                        request.method(),
                        request.listener(),
                        request.protocol(),
                        request.isSecure(),
                        out.copyFrom(start)));
    }

    /** Writes the attributes of a method, and returns its part of the span's name. */
    private String method(String method) {
        if (knownMethods.contains(method)) {
            span.put(METHOD, method);
            return method;
        }
        span.put(METHOD, "_OTHER");
        span.put(ORIGINAL_METHOD, method);
        return "HTTP";
    }

    private void authority(RequestTrace request) {
        String authority = request.authority();
        int colon = authority.lastIndexOf(':');
        int end = colon > authority.lastIndexOf(']') ? colon : authority.length();
        if (end == 0) {
            return;
        }
        boolean isBracketed = end > 2 && authority.charAt(0) == '[';
        span.put(SERVER_ADDRESS, isBracketed ? authority.substring(1, end - 1) : authority.substring(0, end));
        if (end + 1 >= authority.length()) {
            span.put(SERVER_PORT, request.isSecure() ? 443 : 80);
            return;
        }
        int port = 0;
        for (int i = end + 1; i < authority.length(); i++) {
            int digit = authority.charAt(i) - '0';
            port = 10 * port + digit;
            if (digit < 0 || digit > 9 || port > 65_535) {
                return;
            }
        }
        span.put(SERVER_PORT, port);
    }

    private void client(TraceStep step, String path, @Nullable String query) {
        String origin = endpointFields(step).origin;
        span.put(URL, query == null ? origin + path : origin + path + "?" + query);
        if (step.resendCount() > 0) {
            span.put(RESEND_COUNT, step.resendCount());
        }
        if (step.status() != 0) {
            span.put(STATUS, step.status());
        }
        String failure = step.failure();
        span.put(REASON, failure);
        span.put(DETAIL, step.detail());
        GrpcOutcome grpc = step.grpcOutcome();
        grpcStatus(grpc);
        if (step.status() >= 400) {
            fail(Integer.toString(step.status()), /* description= */ null);
        } else if (failure != null && !failure.equals(CLIENT_GONE)) {
            // A request that its caller has cancelled is not an error.
            fail(failure, step.detail());
        } else if (grpc != null && grpc != GrpcOutcome.OK) {
            fail(grpc.name(), /* description= */ null);
        }
    }

    private void grpcStatus(@Nullable GrpcOutcome outcome) {
        if (outcome != null) {
            span.put(SpanAttribute.RPC_SYSTEM, "grpc");
            span.put(SpanAttribute.RPC_STATUS, outcome.name());
        }
    }

    private EndpointFields endpointFields(TraceStep step) {
        Pool pool = Objects.requireNonNull(step.pool());
        Pool.Endpoint endpoint = Objects.requireNonNull(step.endpoint());
        EndpointFields known = endpoints.get(endpoint);
        if (known != null && known.method.equals(step.method())) {
            out.raw(known.encoded);
            return known;
        }
        int start = out.size();
        span.kind(SpanWriter.CLIENT, /* hasRemoteParent= */ false);
        span.name(method(step.method()));
        span.put(POOL, pool.name());
        span.put(ENDPOINT, endpoint.label());
        switch (pool.protocol()) {
            case HTTP1 -> span.put(PROTOCOL_VERSION, "1.1");
            case HTTP2 -> span.put(PROTOCOL_VERSION, "2");
            case FASTCGI -> span.put(PROTOCOL_NAME, "fastcgi");
            case UWSGI -> span.put(PROTOCOL_NAME, "uwsgi");
        }
        String authority = switch (endpoint.destination()) {
            case EndpointDestination.Fixed(var address) ->
                serverAddress(AddressText.of(address.getAddress()), address.getPort());
            case EndpointDestination.Named(var name, var port) -> serverAddress(name.name(), port);
            case EndpointDestination.Unix(var address) -> {
                span.put(SERVER_ADDRESS, address.getPath().toString());
                yield EndpointDestination.Unix.HOST;
            }
        };
        String origin = (pool.tls() == null ? "http://" : "https://") + authority;
        var fields = new EndpointFields(step.method(), origin, out.copyFrom(start));
        endpoints.put(endpoint, fields);
        return fields;
    }

    /** Writes the attributes of an endpoint's address, and returns its authority. */
    private String serverAddress(String host, int port) {
        span.put(SERVER_ADDRESS, host);
        span.put(SERVER_PORT, port);
        return AddressText.withPort(host, port);
    }

    /** Returns the filter's part of a queue's name, without the route or directory that follows. */
    private static String filter(String queue) {
        int end = 0;
        while (end < queue.length() && queue.charAt(end) != ' ' && queue.charAt(end) != ':') {
            end++;
        }
        return queue.substring(0, end);
    }

    private void internal(TraceStep step, String name) {
        span.kind(SpanWriter.INTERNAL, /* hasRemoteParent= */ false);
        span.name(name);
        span.put(REASON, step.failure());
    }

    private void fail(String type, @Nullable String description) {
        span.put(ERROR_TYPE, type);
        span.error(description);
    }
}
