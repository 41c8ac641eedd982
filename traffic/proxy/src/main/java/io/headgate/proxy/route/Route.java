package io.headgate.proxy.route;

import io.headgate.balance.WriterTie;
import io.headgate.http.MatchedPath;
import io.headgate.http.RequestMethod;
import io.headgate.http.RequestPath;
import io.headgate.proxy.filter.HttpFilter;
import io.headgate.proxy.message.HeaderEdits;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The compiled configuration of an HTTP route: the filters, action and policies for a matching request. Immutable;
 * shared by all workers.
 */
public final class Route {
    /** The longest finite timeout. A longer one stands for none. */
    public static final Duration LONGEST_TIMEOUT = Duration.ofHours(24);

    private static final HttpFilter[] NO_FILTERS = {};

    private final String host;
    private final String name;
    private final RouteAction action;
    private final @Nullable Rewrite rewrite;
    private final HeaderEdits requestEdits;
    private final HeaderEdits responseEdits;
    private final @Nullable Duration timeout;
    private final @Nullable Duration perTryTimeout;
    private final RetryPolicy retries;
    private final MatchedPath matchedPath;
    private final HttpFilter[] filters;
    private final Options options;

    /**
     * Creates a route without filters.
     *
     * @param host the virtual host it belongs to, for metrics
     * @param name unique within the host, for metrics and logs
     * @param matchedPrefixLength bytes of the path that the route's prefix match covers without a trailing slash, for
     *     prefix replacement; -1 when the match is not a prefix
     * @param timeout for the whole exchange, response body included; null for none
     * @param perTryTimeout until a response head, for each attempt; null for the pool's
     */
    public Route(
            String host,
            String name,
            RouteAction action,
            int matchedPrefixLength,
            @Nullable Rewrite rewrite,
            HeaderEdits requestEdits,
            HeaderEdits responseEdits,
            @Nullable Duration timeout,
            @Nullable Duration perTryTimeout,
            RetryPolicy retries) {
        this.host = host;
        this.name = name;
        this.action = action;
        this.rewrite = rewrite;
        this.requestEdits = requestEdits;
        this.responseEdits = responseEdits;
        this.timeout = timeout;
        this.perTryTimeout = perTryTimeout;
        this.retries = retries;
        filters = NO_FILTERS;
        options = Options.DEFAULT;
        matchedPath = MatchedPath.ofPrefix(matchedPrefixLength);
        if (rewrite != null && rewrite.prefix() != null && matchedPrefixLength < 0) {
            throw new IllegalArgumentException(name + ": rewrite.prefix without a prefix match");
        }
    }

    private Route(
            Route other, HttpFilter[] filters, HeaderEdits requestEdits, Options options, @Nullable Rewrite rewrite) {
        this(other, filters, requestEdits, options, rewrite, other.matchedPath);
    }

    private Route(
            Route other,
            HttpFilter[] filters,
            HeaderEdits requestEdits,
            Options options,
            @Nullable Rewrite rewrite,
            MatchedPath matchedPath) {
        this.options = options;
        host = other.host;
        name = other.name;
        action = other.action;
        this.matchedPath = matchedPath;
        this.rewrite = rewrite;
        this.requestEdits = requestEdits;
        responseEdits = other.responseEdits;
        timeout = other.timeout;
        perTryTimeout = other.perTryTimeout;
        retries = other.retries;
        this.filters = filters;
    }

    /** Returns the same route with these filters, which run in the order of the list. */
    public Route withFilters(List<HttpFilter> filters) {
        return new Route(this, filters.toArray(NO_FILTERS), requestEdits, options, rewrite);
    }

    /** Returns the same route for requests that reach it by this condition on their path. */
    public Route withMatchedPath(MatchedPath path) {
        return new Route(this, filters, requestEdits, options, rewrite, path);
    }

    public MatchedPath matchedPath() {
        return matchedPath;
    }

    /** Returns the route for one request whose headers a filter has edited. */
    public Route withRequestEdits(HeaderEdits more) {
        return new Route(this, filters, requestEdits.then(more), options, rewrite);
    }

    /** Returns the filters in order. The caller must not change the array. */
    public HttpFilter[] filters() {
        return filters;
    }

    /** Returns whether only internal redirects may reach this route. */
    public boolean isInternal() {
        return options.internal();
    }

    /** Returns the same route with these options. */
    public Route withOptions(Options options) {
        return new Route(this, filters, requestEdits, options, rewrite);
    }

    /** Returns the route for one request whose target a filter has rewritten. Null arguments change nothing. */
    public Route withRewrite(@Nullable String path, @Nullable String query, @Nullable String host) {
        Rewrite old = rewrite == null ? new Rewrite(null, null, null, null) : rewrite;
        var merged = new Rewrite(
                path == null ? old.path() : bytes(path),
                path == null ? old.prefix() : null,
                query == null ? old.query() : bytes(query),
                host == null ? old.host() : bytes(host));
        return new Route(this, filters, requestEdits, options, merged);
    }

    /** Returns how long an upgraded connection may be idle, in nanoseconds. */
    public long tunnelTimeoutNanos() {
        return options.tunnelTimeout().toNanos();
    }

    /**
     * The settings that most routes leave at their defaults.
     *
     * @param internal whether only internal redirects may reach the route
     * @param tunnelTimeout how long an upgraded connection may be without traffic in either direction
     * @param tie the data store that its requests follow; null for none
     * @param tracing null if neither the route nor its host has settings of its own
     * @param mayBufferRequest whether a body is buffered where that is the default: a short one of unknown length for
     *     an HTTP/1 endpoint, and any for FastCGI and uwsgi
     * @param mayBufferResponse whether the responses of FastCGI and uwsgi endpoints are buffered
     */
    public record Options(
            boolean internal,
            Duration tunnelTimeout,
            @Nullable WriterTie tie,
            @Nullable RouteTracing tracing,
            boolean mayBufferRequest,
            boolean mayBufferResponse) {
        /** An hour is half of the idle time that stateful firewalls commonly allow. */
        public static final Options DEFAULT = new Options(
                /* internal= */ false,
                Duration.ofHours(1),
                /* tie= */ null,
                /* tracing= */ null,
                /* mayBufferRequest= */ false,
                /* mayBufferResponse= */ false);
    }

    public boolean mayBufferRequest() {
        return options.mayBufferRequest();
    }

    public boolean mayBufferResponse() {
        return options.mayBufferResponse();
    }

    public @Nullable WriterTie tie() {
        return options.tie();
    }

    public @Nullable RouteTracing tracing() {
        return options.tracing();
    }

    public String host() {
        return host;
    }

    public String name() {
        return name;
    }

    public RouteAction action() {
        return action;
    }

    public @Nullable Rewrite rewrite() {
        return rewrite;
    }

    /** Returns whether an endpoint could resolve the rewritten path to one outside the route's new prefix. */
    public boolean escapesPrefix(RequestPath path) {
        return rewrite != null && rewrite.prefix() != null && matchedPath.restLeadsOut(path);
    }

    public HeaderEdits requestEdits() {
        return requestEdits;
    }

    public HeaderEdits responseEdits() {
        return responseEdits;
    }

    /** Returns the timeout of the whole exchange in nanoseconds, or 0 for none. */
    public long timeoutNanos() {
        return timeout == null ? 0 : timeout.toNanos();
    }

    /** Returns the per-try timeout in nanoseconds, or 0 if the pool's response timeout applies. */
    public long perTryTimeoutNanos() {
        return perTryTimeout == null ? 0 : perTryTimeout.toNanos();
    }

    /** Returns whether an attempt that times out may be repeated, which takes a finite timeout of the route's own. */
    public boolean retriesOnTimeout() {
        return perTryTimeout != null && perTryTimeout.compareTo(LONGEST_TIMEOUT) <= 0;
    }

    public RetryPolicy retries() {
        return retries;
    }

    /**
     * The replacements for the target and host of the upstream request. At most one of {@code path} and {@code prefix}
     * is set.
     *
     * @param path replaces the whole path; the query stays
     * @param prefix replaces the matched prefix
     * @param query replaces the query; an empty one removes it
     * @param host replaces the Host
     */
    @SuppressWarnings("ArrayRecordComponent") // compiled to bytes once, read on the hot path, never handed out
    public record Rewrite(
            byte @Nullable [] path, byte @Nullable [] prefix, byte @Nullable [] query, byte @Nullable [] host) {}

    /** Compiles a rewrite; null when there is nothing to rewrite. */
    public static @Nullable Rewrite rewrite(@Nullable String path, @Nullable String prefix, @Nullable String host) {
        return rewrite(path, prefix, /* query= */ null, host);
    }

    /** Compiles a rewrite that may also replace the query; null when there is nothing to rewrite. */
    public static @Nullable Rewrite rewrite(
            @Nullable String path, @Nullable String prefix, @Nullable String query, @Nullable String host) {
        if (path == null && prefix == null && query == null && host == null) {
            return null;
        }
        if (path != null && prefix != null) {
            throw new IllegalArgumentException("rewrite: path and prefix (expected: one of them)");
        }
        return new Rewrite(bytes(path), bytes(prefix), bytes(query), bytes(host));
    }

    private static byte @Nullable [] bytes(@Nullable String text) {
        return text == null ? null : text.getBytes(StandardCharsets.ISO_8859_1);
    }

    /**
     * The conditions under which a failed attempt is retried on another endpoint. A request is never retried once
     * response bytes have gone to the client or body bytes to an endpoint. Every retry except after a connect failure
     * also needs the pool's retry budget.
     *
     * @param attempts the number of retries after the first attempt, {@code 0..5}
     * @param methods the methods that may be retried after the request was sent; ignored for connect failures
     * @param onReset whether to retry if the connection breaks before the response head
     * @param onConnectFailure whether to retry if no connection can be established
     * @param statuses the response statuses that cause a retry
     */
    public record RetryPolicy(
            int attempts,
            Set<RequestMethod> methods,
            boolean onConnectFailure,
            boolean onReset,
            Set<Integer> statuses) {
        public static final RetryPolicy DEFAULT = new RetryPolicy(1, idempotent(), true, true, Set.of());

        public RetryPolicy {
            if (attempts < 0 || attempts > 5) {
                throw new IllegalArgumentException("attempts: " + attempts + " (expected: 0..5)");
            }
            methods = Set.copyOf(methods);
            statuses = Set.copyOf(statuses);
        }

        /** The idempotent methods of RFC 9110 section 9.2.2. */
        public static Set<RequestMethod> idempotent() {
            Set<RequestMethod> methods = EnumSet.noneOf(RequestMethod.class);
            for (RequestMethod method : RequestMethod.values()) {
                if (method.idempotent()) {
                    methods.add(method);
                }
            }
            return methods;
        }
    }
}
