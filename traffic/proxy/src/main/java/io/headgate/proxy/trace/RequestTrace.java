package io.headgate.proxy.trace;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.headgate.http.HeaderId;
import io.headgate.http.RequestHead;
import io.headgate.http.RequestMethod;
import io.headgate.proxy.accesslog.CredentialMask;
import io.headgate.proxy.accesslog.LoggedConnection;
import io.headgate.proxy.filter.CacheOutcome;
import io.headgate.proxy.message.TraceContext;
import io.headgate.proxy.route.Route;
import java.net.InetSocketAddress;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The record of one HTTP request. Immutable once its {@link StepRecorder} has handed it over. Texts from the client
 * are truncated and may contain any character. It refers to the configuration, so it should not be kept for long.
 */
public final class RequestTrace {
    // With them, an untrusted client cannot make a trace larger than a few kilobytes.
    private static final int MAX_URL_PART_BYTES = 1024;
    private static final int MAX_VALUE_BYTES = 256;

    private final long startEpochNanos;
    private final String listener;
    private final String protocol;
    private final boolean isSecure;
    private final byte[] client;
    private final InetSocketAddress peer;
    private final InetSocketAddress local;
    private final RequestMethod knownMethod;
    private final String method;
    private final String authority;
    private final String rawPath;
    private final @Nullable String rawQuery;
    private final Set<String> secretParameters;
    private final @Nullable String userAgent;
    private final @Nullable String givenRequestId;

    private final long traceIdHigh;
    private final long traceIdLow;
    private final long spanId;
    private final long parentSpanId;
    private final boolean isSampled;
    private final @Nullable String traceState;

    final List<TraceStep> steps = new ArrayList<>(2);

    @Nullable
    Route route;

    @Nullable
    String pool;

    @Nullable
    String endpoint;

    @Nullable
    String reason;

    @Nullable
    String detail;

    @Nullable
    String user;

    @Nullable
    CacheOutcome cacheOutcome;

    @Nullable
    String cacheDetail;

    int status;
    boolean isAborted;
    long requestIdHigh;

    @Nullable
    GrpcOutcome grpcOutcome;

    long requestIdLow;
    long requestBytes;
    long responseBytes;
    long headNanos = TraceStep.NEVER;
    long durationNanos;

    /** Copies a request that has just arrived; {@code context} is null if it is not traced. */
    public RequestTrace(
            String listener,
            LoggedConnection connection,
            RequestHead request,
            String protocol,
            Set<String> secretParameters,
            @Nullable TraceContext context) {
        Instant now = Instant.now();
        startEpochNanos = now.getEpochSecond() * 1_000_000_000L + now.getNano();
        this.listener = listener;
        this.protocol = protocol;
        this.secretParameters = secretParameters;
        isSecure = connection.client().isSecure();
        client = connection.client().retainableAddress();
        peer = connection.peer();
        local = connection.local();
        knownMethod = request.method();
        method = method(request);
        authority = text(request, request.authorityStart(), request.authorityEnd(), MAX_VALUE_BYTES);
        rawPath = text(request, request.pathStart(), request.pathEnd(), MAX_URL_PART_BYTES);
        rawQuery = request.queryStart() < 0
                ? null
                : text(request, request.queryStart(), request.queryEnd(), MAX_URL_PART_BYTES);
        userAgent = header(request, HeaderId.USER_AGENT);
        givenRequestId = connection.client().isPeerTrusted() ? header(request, HeaderId.X_REQUEST_ID) : null;
        traceIdHigh = context == null ? 0 : context.traceIdHigh();
        traceIdLow = context == null ? 0 : context.traceIdLow();
        spanId = context == null ? 0 : context.spanId();
        parentSpanId = context == null ? 0 : context.parentSpanId();
        isSampled = context != null && context.isSampled();
        traceState = context == null ? null : context.state(request);
    }

    private static String method(RequestHead request) {
        return request.method() == RequestMethod.OTHER
                ? text(request, request.methodStart(), request.methodEnd(), MAX_VALUE_BYTES)
                : request.method().name();
    }

    private static String text(RequestHead request, int from, int to, int maxBytes) {
        return to <= from ? "" : new String(request.bytes(), from, Math.min(to - from, maxBytes), ISO_8859_1);
    }

    private static @Nullable String header(RequestHead request, int headerId) {
        int i = request.find(headerId);
        if (i < 0) {
            return null;
        }
        int length = Math.min(request.valueEnd(i) - request.valueStart(i), MAX_VALUE_BYTES);
        return new String(request.bytes(), request.valueStart(i), length, UTF_8);
    }

    // -----------------------------------------------------------------------------------------------------------------
    // The request.

    public long startEpochNanos() {
        return startEpochNanos;
    }

    public String listener() {
        return listener;
    }

    /** Returns {@code HTTP/1.0}, {@code HTTP/1.1}, {@code HTTP/2} or {@code HTTP/3}. */
    public String protocol() {
        return protocol;
    }

    /** Returns whether the client has used HTTPS, as far as trusted proxies report it. */
    public boolean isSecure() {
        return isSecure;
    }

    /** Returns the peer's address, or the one that a trusted proxy has forwarded: 4 or 16 bytes, never modified. */
    public byte[] client() {
        return client;
    }

    public InetSocketAddress peer() {
        return peer;
    }

    /** Returns the address on which the listener has accepted the connection. */
    public InetSocketAddress local() {
        return local;
    }

    public RequestMethod knownMethod() {
        return knownMethod;
    }

    /** Returns the method as it was sent. */
    public String method() {
        return method;
    }

    /** Returns the requested host, with its port if the client has sent one; empty if there is none. */
    public String authority() {
        return authority;
    }

    /** Returns the path in ASCII, with a {@link CredentialMask}, which is computed at each call. */
    public String path() {
        return CredentialMask.path(rawPath);
    }

    /** Like {@link #path}, for the query without its question mark; null if there is none. */
    public @Nullable String query() {
        return rawQuery == null ? null : CredentialMask.query(rawQuery, secretParameters);
    }

    public @Nullable String userAgent() {
        return userAgent;
    }

    /** Returns the {@code X-Request-Id}; null if the request has needed none. */
    public @Nullable String requestId() {
        return givenRequestId != null || (requestIdHigh | requestIdLow) == 0
                ? givenRequestId
                : HexFormat.of().toHexDigits(requestIdHigh) + HexFormat.of().toHexDigits(requestIdLow);
    }

    // -----------------------------------------------------------------------------------------------------------------
    // The trace. All ids are 0 if the request is not traced.

    public boolean isSampled() {
        return isSampled;
    }

    public long traceIdHigh() {
        return traceIdHigh;
    }

    public long traceIdLow() {
        return traceIdLow;
    }

    public long spanId() {
        return spanId;
    }

    /** Returns the client's span, or 0 if the trace starts here. */
    public long parentSpanId() {
        return parentSpanId;
    }

    public @Nullable String traceState() {
        return traceState;
    }

    // -----------------------------------------------------------------------------------------------------------------
    // The outcome.

    /** Returns the route that the request has matched, before any internal redirect; null if none. */
    public @Nullable Route route() {
        return route;
    }

    /** Returns the pool of the last attempt or, without one, the pool that had no endpoint for it; otherwise null. */
    public @Nullable String pool() {
        return pool;
    }

    /** Returns the label of the last attempt's endpoint, or null. */
    public @Nullable String endpoint() {
        return endpoint;
    }

    /** Returns the steps in the order of their start. */
    public List<TraceStep> steps() {
        return Collections.unmodifiableList(steps);
    }

    /** Returns the status sent to the client; 0 if the request has ended before there was a response. */
    public int status() {
        return status;
    }

    /** Returns why Headgate has responded itself or aborted the exchange, as in the access log; otherwise null. */
    public @Nullable String reason() {
        return reason;
    }

    /** Returns whether the request has ended without a complete response. */
    public boolean isAborted() {
        return isAborted;
    }

    /** Returns the cause of a rejection or failure in words, or null. */
    public @Nullable String detail() {
        return detail;
    }

    /** Returns the name of the authenticated user, or null. */
    public @Nullable String user() {
        return user;
    }

    /** Returns null unless the request has reached a response cache. */
    public @Nullable CacheOutcome cacheOutcome() {
        return cacheOutcome;
    }

    /** Returns the code of the reason for a bypass, or for which the response was not stored; otherwise null. */
    public @Nullable String cacheDetail() {
        return cacheDetail;
    }

    public long requestBytes() {
        return requestBytes;
    }

    public long responseBytes() {
        return responseBytes;
    }

    /** Returns the time from the request's head to that of the response, or {@link TraceStep#NEVER}. */
    public long headNanos() {
        return headNanos;
    }

    public long durationNanos() {
        return durationNanos;
    }

    /** Returns the gRPC status of the last attempt's response, or null if it has none. */
    public @Nullable GrpcOutcome grpcOutcome() {
        return grpcOutcome;
    }
}
