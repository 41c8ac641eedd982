package io.headgate.proxy.exchange;

import io.headgate.balance.Balancer;
import io.headgate.balance.BalancingPolicy;
import io.headgate.balance.EndpointOutcome;
import io.headgate.balance.EndpointSelection;
import io.headgate.balance.EndpointState;
import io.headgate.balance.KeyHash;
import io.headgate.balance.StickyCookieCodec;
import io.headgate.balance.StickyCookies;
import io.headgate.balance.TriedEndpoints;
import io.headgate.balance.WriterTie;
import io.headgate.http.RequestHead;
import io.headgate.http.RequestMethod;
import io.headgate.http.ResponseHead;
import io.headgate.proxy.message.ByteSink;
import io.headgate.proxy.message.HeaderEdits;
import io.headgate.proxy.message.RequestHeaderLookup;
import io.headgate.proxy.route.RouteAction;
import io.headgate.proxy.stats.DisconnectReason;
import io.headgate.proxy.stats.EndpointStats;
import io.headgate.proxy.trace.StepRecorder;
import io.headgate.proxy.trace.TraceStep;
import io.headgate.proxy.upstream.ClientBindings;
import io.headgate.proxy.upstream.ConnectionPool;
import io.headgate.proxy.upstream.LimitExemption;
import io.headgate.proxy.upstream.Pool;
import io.headgate.proxy.upstream.WorkerPool;
import io.headgate.proxy.worker.DownstreamConnection;
import io.headgate.proxy.worker.ProxyWorker;
import org.jspecify.annotations.Nullable;

/**
 * Selects the endpoint for each attempt of one request, by the pool's load balancer, the client's connection binding or
 * its session cookie. Reports each attempt's result to the balancer and the endpoint's counters. Confined to one event
 * loop.
 *
 * <p>For each request, call {@link #clear} and {@link #begin}. For each attempt, call {@link #next} and, if that has
 * selected an endpoint, {@link #end}.
 */
public final class EndpointSelector {
    private final ProxyWorker worker;
    private final TriedEndpoints tried = new TriedEndpoints();
    private @Nullable WorkerPool pool;
    /** The tie of the request's route; the pool may have one too. */
    private @Nullable WriterTie routeTie;

    private long keyHash;
    /**
     * The tag of the endpoint in the sticky cookie, or {@link StickyCookieCodec#INVALID}. Unlike the endpoint's index,
     * the tag cannot change between attempts.
     */
    private long persistedTag = StickyCookieCodec.INVALID;

    /** The endpoint of the last attempt, for its cookie and the log; kept after that attempt has ended. */
    private Pool.@Nullable Endpoint last;

    private boolean setsCookie;

    /** Null unless the client connection has used NTLM, Negotiate or a pool with the PROXY protocol. */
    private ClientBindings.@Nullable Binding binding;

    // The current attempt; null between attempts.
    private @Nullable EndpointState state;
    private @Nullable ConnectionPool upstream;
    private @Nullable LimitExemption exemption;
    private long startNanos;

    /** The status of the attempt's response; 0 before its head. */
    private int status;

    public EndpointSelector(ProxyWorker worker) {
        this.worker = worker;
    }

    /** Clears the state of the previous request. */
    void clear() {
        pool = null;
        last = null;
        setsCookie = false;
        tried.clear();
    }

    /** Begins a request without a hash key, session persistence or a connection binding. */
    public void begin(WorkerPool pool) {
        this.pool = pool;
        routeTie = null;
        keyHash = 0;
        persistedTag = StickyCookieCodec.INVALID;
        binding = null;
    }

    /** Begins a request without a client. A consistent hash selects its endpoint by {@code keyHash}. */
    void begin(WorkerPool pool, long keyHash) {
        begin(pool);
        this.keyHash = keyHash;
    }

    /**
     * Begins a client's request, and reads its hash key, sticky cookie and connection binding.
     *
     * @param edits the edits of the headers that the endpoint gets
     * @param isHeld whether the request waits, so that a reload may change the pool's policy before the first attempt
     */
    void begin(WorkerPool pool, HeaderEdits edits, RequestHead request, DownstreamConnection client, boolean isHeld) {
        begin(pool);
        Pool config = pool.pool();
        // Only Maglev uses the key.
        if (isHeld || config.plan().config().policy() instanceof BalancingPolicy.Maglev) {
            keyHash = keyHash(config.hashKey(), request, client);
        }
        persistedTag = persistedTag(worker, pool, request);
        binding = client.binding(config, edits, request);
    }

    static long keyHash(Pool.HashKey key, RequestHead request, DownstreamConnection client) {
        return switch (key) {
            case Pool.HashKey.Source source -> client.sourceHash(source);
            case Pool.HashKey.Path() ->
                KeyHash.of(
                        client.path().comparedOctets(),
                        client.path().comparedFrom(),
                        client.path().comparedTo());
            case Pool.HashKey.Header header -> {
                int i = RequestHeaderLookup.find(request, header.name());
                yield i < 0
                        ? client.sourceHash(Pool.HashKey.Source.WHOLE)
                        : KeyHash.of(request.bytes(), request.valueStart(i), request.valueEnd(i));
            }
            case Pool.HashKey.Cookie cookie -> {
                long range = RequestHeaderLookup.cookie(request, cookie.name());
                yield range < 0
                        ? client.sourceHash(Pool.HashKey.Source.WHOLE)
                        : KeyHash.of(request.bytes(), (int) (range >>> 32), (int) range);
            }
        };
    }

    /** Returns the pool of {@code split} whose cookie the request has and that still has a weight, or null. */
    static @Nullable String persistedPool(ProxyWorker worker, RouteAction.Split split, RequestHead request) {
        for (int i = 0; i < split.pools().size(); i++) {
            WorkerPool pool =
                    split.weights().get(i) > 0 ? worker.findPool(split.pools().get(i)) : null;
            if (pool != null && persistedTag(worker, pool, request) != StickyCookieCodec.INVALID) {
                return split.pools().get(i);
            }
        }
        return null;
    }

    /** Returns whether the request's cookie names a healthy endpoint of the selection, which may be draining. */
    static boolean hasSession(ProxyWorker worker, WorkerPool pool, EndpointSelection selection, RequestHead request) {
        StickyCookies cookies = pool.cookies();
        int index = cookies == null ? -1 : cookies.endpoint(persistedTag(worker, pool, request));
        return index >= 0 && selection.accepts(index, /* persisted= */ true);
    }

    private static long persistedTag(ProxyWorker worker, WorkerPool pool, RequestHead request) {
        if (!(pool.pool().persistence() instanceof Pool.Persistence.SignedCookie signed)) {
            return StickyCookieCodec.INVALID;
        }
        StickyCookies cookies = pool.cookies();
        long range = RequestHeaderLookup.cookie(request, signed.name());
        if (cookies == null || range < 0) {
            return StickyCookieCodec.INVALID;
        }
        return cookies.read(request.bytes(), (int) (range >>> 32), (int) range, worker.epochSeconds());
    }

    /** Ties a request that has begun, unless it is tied already. */
    void tie(@Nullable WriterTie ofRoute) {
        if (routeTie == null) {
            routeTie = ofRoute;
        }
    }

    /** Returns why a tie rejects the request now, or null if none does. */
    @Nullable
    DisconnectReason rejection() {
        return requirePool().rejection(routeTie);
    }

    /** Returns the reason to report when {@link #next} has found no endpoint. */
    String noEndpointReason() {
        DisconnectReason rejection = pool == null ? null : rejection();
        return (rejection == null ? DisconnectReason.NO_ENDPOINT : rejection).code();
    }

    /** Returns whether there is an attempt, at an endpoint that its tie no longer allows. */
    boolean mustLeave() {
        return upstream != null && requirePool().mustLeave(upstream.endpoint(), routeTie);
    }

    boolean mayHaveToLeave() {
        return pool != null && pool.mayHaveToLeave(routeTie);
    }

    /** Switches to the currently configured pool of the same name. Returns false if there is none. */
    boolean renewPool() {
        WorkerPool newest = worker.findPool(requirePool().pool().name());
        if (newest != null) {
            pool = newest;
        }
        return newest != null;
    }

    /** Null before {@link #begin}. */
    @Nullable
    WorkerPool pool() {
        return pool;
    }

    WorkerPool requirePool() {
        WorkerPool begun = pool;
        if (begun == null) {
            throw new IllegalStateException("no pool to choose from");
        }
        return begun;
    }

    /**
     * Selects the endpoint for the next attempt.
     *
     * @return the endpoint's index, in which case {@link #upstream} is valid; otherwise {@link Balancer#NONE} or
     *     {@link Balancer#FULL}
     */
    public int next(long nowNanos) {
        WorkerPool from = requirePool();
        Balancer balancer = from.balancer();
        EndpointSelection candidates = from.selection(routeTie);
        StickyCookies cookies = from.cookies();
        ConnectionPool own = binding == null ? null : binding.upstream();
        int index = own == null ? -1 : balancer.indexOf(own.endpoint().id());
        if (index < 0 && cookies != null) {
            index = cookies.endpoint(persistedTag);
        }
        boolean stays = index >= 0
                && !tried.contains(balancer.endpoint(index))
                && candidates.accepts(index, /* persisted= */ true);
        EndpointState begun = stays ? balancer.tryBegin(index) : null;
        // Repeats only if another worker has taken the endpoint's last place since the pick.
        while (begun == null) {
            index = candidates.pick(keyHash, worker.random(), tried, nowNanos);
            if (index < 0) {
                from.publishEvents();
                return index;
            }
            begun = balancer.tryBegin(index);
        }
        setsCookie = cookies != null && !cookies.isNewest(persistedTag, index);

        state = begun;
        startNanos = nowNanos;
        status = 0;
        tried.add(begun);
        ConnectionPool chosen = from.upstream(index);
        if (binding != null) {
            chosen = binding.beginAttempt(chosen);
        }
        upstream = chosen;
        last = chosen.endpoint();
        chosen.stats().inFlight++;
        return index;
    }

    /** Starts the step of the attempt that {@link #next} has begun, unless {@code recorder} is null. */
    void record(@Nullable StepRecorder recorder, TraceStep.Kind kind, RequestMethod method, long nowNanos) {
        if (recorder != null) {
            recorder.startCall(kind, requirePool().pool(), upstream().endpoint(), method, attempts() - 1, nowNanos);
        }
    }

    /** Records the final response head of the current attempt. */
    void responded(ResponseHead response) {
        status = response.status();
        if (binding != null) {
            binding.responded(response);
        }
    }

    /** Sets whether the current attempt is {@linkplain LimitExemption exempt} from the endpoint's default limits. */
    void setExempt(boolean isExempt) {
        if (isExempt && exemption == null && state != null) {
            exemption =
                    LimitExemption.of(state, upstream(), requirePool().pool().protocol() != Pool.Protocol.HTTP2);
        } else if (!isExempt && exemption != null) {
            exemption.end();
            exemption = null;
        }
    }

    /** Returns whether the endpoint of the current attempt is at one of its limits. */
    boolean isEndpointFull() {
        return state != null
                && exemption == null
                && (state.isFull(requirePool().pool().plan().config().limits().requests())
                        || upstream().isFull());
    }

    /** Returns the connection pool for the current attempt. */
    public ConnectionPool upstream() {
        ConnectionPool chosen = upstream;
        if (chosen == null) {
            throw new IllegalStateException("no endpoint has been chosen");
        }
        return chosen;
    }

    /** Ends the current attempt, if there is one, and reports its outcome to the balancer. */
    public void end(EndpointOutcome outcome, long headLatencyNanos, long nowNanos) {
        EndpointState used = state;
        ConnectionPool at = upstream;
        if (used == null || at == null) {
            return;
        }
        state = null;
        upstream = null;
        setExempt(false);
        EndpointStats stats = at.stats();
        stats.inFlight--;
        stats.attemptEnded(
                status, outcome != EndpointOutcome.CANCELLED, status > 0 ? headLatencyNanos : nowNanos - startNanos);
        if (outcome == EndpointOutcome.FAILURE) {
            stats.failures++;
        }
        WorkerPool from = requirePool();
        from.balancer().end(used, outcome, headLatencyNanos, nowNanos);
        if (outcome != EndpointOutcome.SUCCESS) {
            from.publishEvents();
        }
        if (binding != null) {
            binding.endAttempt(at);
        }
    }

    /** Keeps the client from being pinned to the last endpoint. */
    void omitCookie() {
        setsCookie = false;
    }

    /** Returns the number of endpoints selected so far. */
    int attempts() {
        return tried.count();
    }

    /** The endpoint that was chosen last; null if none was. */
    Pool.@Nullable Endpoint last() {
        return last;
    }

    /**
     * Returns the {@code Set-Cookie} value that pins the client to the last endpoint; null if none is needed.
     *
     * @param secure whether the client connected over TLS, in which case the cookie is marked {@code Secure}
     */
    @Nullable
    ByteSink cookie(boolean secure) {
        Pool.Endpoint named = last;
        if (!setsCookie || pool == null || named == null) {
            return null;
        }
        StickyCookies cookies = pool.cookies();
        if (cookies == null || !(pool.pool().persistence() instanceof Pool.Persistence.SignedCookie signed)) {
            return null;
        }
        return worker.persistenceCookie(cookies, signed, named.id(), secure);
    }
}
