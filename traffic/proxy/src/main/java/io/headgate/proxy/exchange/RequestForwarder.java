package io.headgate.proxy.exchange;

import io.headgate.balance.Balancer;
import io.headgate.balance.EndpointOutcome;
import io.headgate.http.BodyFraming;
import io.headgate.http.RequestHead;
import io.headgate.http.RequestMethod;
import io.headgate.http.ResponseHead;
import io.headgate.http.Trailers;
import io.headgate.proxy.filter.FilterResult;
import io.headgate.proxy.io.TimerWheel;
import io.headgate.proxy.message.ByteSink;
import io.headgate.proxy.message.HeaderEdits;
import io.headgate.proxy.message.LocalResponse;
import io.headgate.proxy.message.RequestHeaderLookup;
import io.headgate.proxy.message.WebSocketHandshake;
import io.headgate.proxy.route.Route;
import io.headgate.proxy.stats.DisconnectReason;
import io.headgate.proxy.trace.StepRecorder;
import io.headgate.proxy.trace.TraceStep;
import io.headgate.proxy.upstream.AttemptFailure;
import io.headgate.proxy.upstream.ConnectionPool;
import io.headgate.proxy.upstream.Pool;
import io.headgate.proxy.upstream.TiedTraffic;
import io.headgate.proxy.upstream.UpstreamCallback;
import io.headgate.proxy.upstream.UpstreamStream;
import io.headgate.proxy.upstream.WorkerPool;
import io.headgate.proxy.worker.DownstreamConnection;
import io.headgate.proxy.worker.FilterChain;
import io.headgate.proxy.worker.HeldQueue;
import io.headgate.proxy.worker.HeldRequests;
import io.headgate.proxy.worker.ProxyWorker;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Forwards the request of one {@link Exchange} to an endpoint and relays the response. Retries on other endpoints where
 * that is allowed, and streams both bodies with back-pressure. Confined to one event loop, and reused for successive
 * requests.
 *
 * <pre>
 *            start                     attach               response head              response end
 *   IDLE ───────────► WAITING ───────────────────► SENT ───────────────────► RESPONDING ───────────► IDLE
 *     ▲                  │  ▲ retry                  │ │ 101                       │
 *     │   local response │  └───────────────────────┘ └─────────► TUNNEL          │ failure: the client's connection or
 *     └──────────────────┴──────────────────────────────────────────┴──────────────┘ stream is aborted, never completed
 * </pre>
 *
 * <p>A request that a filter holds or suspends is HELD between IDLE and WAITING, and can end as WAITING can. So can a
 * request that is BUFFERING, which comes next. A buffered response stays RESPONDING after its attempt has ended.
 */
public final class RequestForwarder extends TimerWheel.Timer
        implements UpstreamCallback, HeldRequests.Request, TiedTraffic {
    /**
     * How much of a held request's body is buffered before reading pauses: HTTP/2's default flow-control window.
     * Reading continues until then because that is the only way to notice that the client has left.
     */
    private static final int HELD_BYTES = 65_535;

    private enum State {
        /** No request. */
        IDLE,
        /** A filter has held or suspended the request; no endpoint has been picked. */
        HELD,
        /** The body is being read into a {@link BufferedRequest}; no endpoint has been picked. */
        BUFFERING,
        /** No connection yet. */
        WAITING,
        /** The request head has been sent to the endpoint. */
        SENT,
        /** The response head has been sent to the client. */
        RESPONDING,
        /** After 101: bytes pass both ways. */
        TUNNEL
    }

    private final ProxyWorker worker;

    // Replaced if the request is detached from its client.
    private Exchange exchange;
    private Downstream downstream;

    private final EndpointSelector selector;
    private final RetryState retryState = new RetryState();
    private final RetainedRequestHead head;
    private State state = State.IDLE;

    // The request; meaningful unless IDLE.
    private RequestMethod method = RequestMethod.OTHER;
    private long perTryTimeoutNanos;
    private long timeoutNanos;
    private long tunnelTimeoutNanos;

    private Map<String, String> cgiVariables = Map.of();
    /** Whether the endpoint is picked after a wait, when the pool may have changed. */
    private boolean isDeferred;

    private boolean requestChunked;
    private boolean rawRequest;
    private boolean requestHasBody;
    private boolean requestComplete;
    /** Whether a part of the body has been sent and not kept, which rules out a retry. */
    private boolean bodySent;

    private boolean wasSent;
    private boolean expectsContinue;
    private boolean expectsUpgrade;
    private @Nullable WebSocketHandshake webSocket;
    /** Null until a request body first has to be buffered. */
    private @Nullable PendingRequestBody pendingBody;
    /** The request's trailers, kept until the exchange ends because a request with an empty body can be retried. */
    private @Nullable Trailers trailers;
    /** Whether the request has a body, and its route buffers it. */
    private boolean buffersRequest;
    /** Whether the body has yet to be buffered by default, as far as that is possible. */
    private boolean prefersBuffering;
    /** Null unless the route buffers the body or the endpoint needs its length, and once it is no longer needed. */
    private @Nullable BufferedRequest bufferedRequest;
    /** Null unless HELD. */
    private HeldQueue<HeldRequests.Held>.@Nullable Ticket ticket;

    // The current attempt; meaningful in WAITING and later.
    /**
     * Whether the last attempt's connection was reset. If the endpoint has just closed its idle connections, a retry on
     * another idle one would fail in the same way.
     */
    private boolean wantsNewConnection;

    private @Nullable UpstreamStream stream;
    /** The connection that is being opened for this request, or null. */
    private @Nullable UpstreamStream connecting;
    /** The connection pool in whose pending queue this request waits, or null. */
    private @Nullable ConnectionPool queuedAt;

    private long attemptStartNanos;
    private long headLatencyNanos;

    // The response.
    private int endpointStatus;
    private boolean requestEnded;
    private boolean responseEnded;
    /** The longest pause in the response body, or 0 for no limit. Meaningful in RESPONDING. */
    private long readTimeoutNanos;
    /** Whether back-pressure has stopped the reading of the response. */
    private boolean isResponsePaused;
    /** Whether the route buffers responses and, once there is a head, whether this one is buffered. */
    private boolean buffersResponse;
    /** Whether only the pool's protocol asks for that. */
    private boolean isResponseBufferedByDefault;
    /** Null until the client of a buffered response first falls behind. */
    private @Nullable BufferedResponseBody bufferedResponse;

    RequestForwarder(ProxyWorker worker, Exchange exchange, Downstream downstream) {
        this.worker = worker;
        this.exchange = exchange;
        this.downstream = downstream;
        selector = new EndpointSelector(worker);
        head = new RetainedRequestHead(worker);
    }

    /** Continues the request for another exchange. The request has no body, and its response has not begun. */
    void moveTo(Exchange other, Downstream receiver) {
        exchange = other;
        downstream = receiver;
        buffersResponse = false;
    }

    /** Returns whether only the end of the connection ends the body of the response that is arriving. */
    boolean isCloseDelimited() {
        return stream != null && stream.isCloseDelimited();
    }

    boolean isBetweenChunks() {
        return stream != null && stream.isBetweenChunks() && (bufferedResponse == null || bufferedResponse.isEmpty());
    }

    boolean active() {
        return state != State.IDLE;
    }

    /** Returns whether the request is queued without an endpoint, so that cancelling it wastes no upstream work. */
    boolean held() {
        return state == State.HELD;
    }

    /** Returns whether the head of the response has gone to the client. */
    boolean responding() {
        return state == State.RESPONDING || state == State.TUNNEL;
    }

    boolean tunnel() {
        return state == State.TUNNEL;
    }

    EndpointSelector selector() {
        return selector;
    }

    /** Returns the stream of the current attempt, or null. */
    @Nullable
    UpstreamStream stream() {
        return stream;
    }

    boolean buffersRequest() {
        return buffersRequest;
    }

    /** Returns whether a body that is complete now reaches the endpoint with its length. */
    boolean sendsLength() {
        return buffersRequest || prefersBuffering;
    }

    long headLatencyNanos() {
        return headLatencyNanos;
    }

    boolean requestComplete() {
        return requestComplete;
    }

    @Override
    public RequestMethod method() {
        return method;
    }

    @Override
    public boolean wantsNewConnection() {
        return wantsNewConnection;
    }

    @Override
    public boolean upgradeRequested() {
        return expectsUpgrade;
    }

    @Override
    public @Nullable WebSocketHandshake webSocket() {
        return webSocket;
    }

    @Override
    public boolean rawRequest() {
        return rawRequest;
    }

    @Override
    public boolean encodeRequestChunks() {
        return requestChunked && !rawRequest;
    }

    @Override
    public boolean rawResponse() {
        return downstream.acceptsRawChunks()
                && stream != null
                && stream.acceptsRawChunks()
                && !exchange.transformsResponse();
    }

    // -----------------------------------------------------------------------------------------------------------------
    // Begin and end.

    /** Clears the state of the previous request, which has ended. */
    void clear() {
        wasSent = false;
        selector.clear();
        headLatencyNanos = 0;
    }

    /**
     * Takes over a request, and buffers its body from now on. {@link #target} follows or, for a suspended request,
     * {@link #hold}.
     *
     * @param isHeld whether the request waits before an endpoint is picked
     */
    void begin(Route route, RequestHead request, boolean isHeld, long startNanos) {
        isDeferred = isHeld;
        state = State.WAITING;
        method = request.method();
        cgiVariables = Map.of();
        requestChunked = request.framing() == BodyFraming.CHUNKED;
        rawRequest = false;
        requestHasBody = request.framing() != BodyFraming.NONE
                && !(request.framing() == BodyFraming.LENGTH && request.contentLength() == 0);
        requestComplete = !requestHasBody;
        buffersRequest = false;
        prefersBuffering = false;
        buffersResponse = false;
        expectsContinue = request.expectContinue();
        expectsUpgrade = request.upgradeRequested();
        webSocket = expectsUpgrade && !requestHasBody && WebSocketHandshake.isRequested(request)
                ? new WebSocketHandshake(request)
                : null;
        bodySent = false;
        requestEnded = false;
        responseEnded = false;
        isResponsePaused = false;
        wantsNewConnection = false;
        adopt(route, startNanos);
    }

    /** Takes the timeouts and the retry policy of {@code route}, for a request that has not been sent. */
    void adopt(Route route, long startNanos) {
        perTryTimeoutNanos = route.perTryTimeoutNanos();
        timeoutNanos = route.timeoutNanos();
        tunnelTimeoutNanos = route.tunnelTimeoutNanos();
        retryState.begin(route, method, startNanos);
    }

    /** Sets which bodies the route buffers. Precedes {@link #target}. */
    void buffer(boolean ofRequest, boolean ofResponse, Pool pool, RequestHead request) {
        buffersResponse = ofResponse;
        // Only HTTP/2 carries gRPC, so a client cannot use its content type to occupy other endpoints.
        buffersRequest = ofRequest
                && requestHasBody
                && !(pool.protocol() == Pool.Protocol.HTTP2 && RequestHeaderLookup.isGrpc(request))
                && BufferedRequest.fits(worker, request.contentLength());
    }

    void setCgiVariables(Map<String, String> variables) {
        cgiVariables = variables;
    }

    @Override
    public Map<String, String> cgiVariables() {
        return cgiVariables;
    }

    /**
     * Sets the request's pool and the head for its endpoints. {@link #startFirstAttempt} or {@link #hold} follows.
     *
     * @param decodesBody whether the exchange needs the body without its chunk framing
     */
    void target(
            WorkerPool pool,
            Route route,
            RequestHead request,
            DownstreamConnection client,
            ByteSink out,
            boolean decodesBody) {
        Route.Rewrite rewrite = route.rewrite();
        if (rewrite != null && (rewrite.path() != null || rewrite.prefix() != null || rewrite.query() != null)) {
            StepRecorder recorder = exchange.recorder();
            if (recorder != null) {
                recorder.changeTarget();
            }
        }
        boolean wouldSendChunks =
                requestChunked && !buffersRequest && pool.pool().protocol() == Pool.Protocol.HTTP1;
        // Each worker of a FastCGI or uwsgi application serves one request, so it must not wait for a slow client.
        boolean isCgi = needsLength(pool.pool());
        boolean isCgiBody = isCgi
                && requestHasBody
                && !requestChunked
                && !buffersRequest
                && BufferedRequest.fits(worker, request.contentLength());
        prefersBuffering = (wouldSendChunks || isCgiBody) && route.mayBufferRequest() && !expectsUpgrade;
        isResponseBufferedByDefault = isCgi && !buffersResponse && route.mayBufferResponse();
        buffersResponse |= isResponseBufferedByDefault;
        rawRequest =
                wouldSendChunks && !prefersBuffering && !isDeferred && !decodesBody && downstream.acceptsRawChunks();
        ClientCertHeaders.add(out, pool.pool(), client, request);
        head.store(out, exchange.traceContext());
        if (bufferedRequest != null) {
            // An earlier route has buffered the body.
            head.setBodyLength(bufferedRequest.length());
        }
        selector.begin(pool, route.requestEdits(), request, client, isDeferred || sendsLength());
        selector.tie(route.tie());
    }

    /** Counts the request in the pool's retry budget, and starts its first attempt. */
    void startFirstAttempt(long nowNanos) {
        selector.requirePool().retryBudget().requestStarted(nowNanos);
        dispatch(nowNanos);
    }

    /** Queues the request. The wait counts only towards the timeout of the whole exchange. */
    void hold(FilterResult.Hold decision, long nowNanos) {
        state = State.HELD;
        recordWait(
                exchange.suspended() == null ? TraceStep.Kind.QUEUE : TraceStep.Kind.FILTER,
                decision.queue().name());
        ticket = worker.held().hold(this, decision, nowNanos);
        if (ticket == null) {
            LocalResponse rejection = decision.rejection();
            exchange.reply(rejection == null ? queueFull() : rejection);
        } else if (pendingBody != null && !pendingBody.isEmpty() && !ticket.addBodyBytes(pendingBody.bytes())) {
            // The body that was buffered during a suspension does not fit into this queue.
            exchange.reply(queueFull());
        } else {
            arm();
        }
    }

    /** Records that the request starts to wait, if it is sampled or watched. */
    void recordWait(TraceStep.Kind kind, String name) {
        StepRecorder recorder = exchange.recorder();
        if (recorder != null) {
            recorder.startWait(kind, name, System.nanoTime());
        }
    }

    /** Removes the request from its queue, if it is in one. */
    void leaveQueue() {
        if (ticket != null) {
            ticket.leave();
            ticket = null;
        }
    }

    private static LocalResponse queueFull() {
        return LocalResponse.error(503, "overloaded").with("retry-after", "1");
    }

    @Override
    public @Nullable String poolName() {
        FilterChain suspended = exchange.suspended();
        return suspended != null
                ? suspended.poolName()
                : selector.requirePool().pool().name();
    }

    @Override
    public void proceed(long nowNanos) {
        ticket = null;
        if (exchange.suspended() != null) {
            exchange.resume(_ -> FilterResult.CONTINUE, nowNanos);
        } else if (selector.renewPool()) {
            exchange.dequeued();
            startFirstAttempt(nowNanos);
        } else {
            exchange.reply(LocalResponse.error(503, "no-endpoint"));
        }
    }

    @Override
    public void rejectHeld(LocalResponse localResponse) {
        ticket = null;
        exchange.reply(localResponse);
    }

    /** Returns whether any attempt has sent the request to an endpoint. */
    boolean wasSent() {
        return wasSent;
    }

    /** Cancels the current attempt without counting it against the endpoint. */
    void cancel(long nowNanos) {
        abortAttempt();
        selector.end(EndpointOutcome.CANCELLED, headLatencyNanos, nowNanos);
    }

    /** Frees the request's resources, and returns to IDLE. */
    void end() {
        state = State.IDLE;
        leaveQueue();
        head.release();
        if (pendingBody != null) {
            pendingBody.release();
        }
        releaseBufferedRequest();
        if (bufferedResponse != null) {
            bufferedResponse.close();
            bufferedResponse = null;
        }
        trailers = null;
        retryState.end();
        worker.wheel().disarm(this);
    }

    // -----------------------------------------------------------------------------------------------------------------
    // Attempts.

    private void dispatch(long nowNanos) {
        state = State.WAITING;
        attemptStartNanos = nowNanos;
        if (rawRequest && selector.requirePool().pool().protocol() != Pool.Protocol.HTTP1) {
            // A reload has changed the pool's protocol, and the endpoint would read the chunk framing as body data.
            exchange.reply(LocalResponse.error(503, "no-endpoint"));
            return;
        }
        if (bufferedRequest == null
                && (sendsLength()
                        || (requestChunked && needsLength(selector.requirePool().pool())))) {
            startBuffering(nowNanos);
            return;
        }
        int index = selector.next(nowNanos);
        if (index < 0) {
            rejectWithoutEndpoint(index);
            return;
        }
        armPhase(nowNanos + selector.requirePool().pool().timeouts().connect().toNanos());
        selector.record(exchange.recorder(), TraceStep.Kind.ATTEMPT, method, nowNanos);
        selector.upstream().acquire(this);
    }

    private void rejectWithoutEndpoint(int picked) {
        DisconnectReason byTie = selector.rejection();
        if (byTie == null) {
            int status = selector.requirePool().pool().errorStatuses().withoutEndpoint();
            exchange.reply(LocalResponse.error(status, picked == Balancer.FULL ? "overloaded" : "no-endpoint"));
        } else {
            exchange.count(byTie);
            exchange.reply(LocalResponse.error(503, byTie.code()).with("retry-after", "1"));
        }
    }

    @Override
    public boolean awaitsConnection() {
        return state == State.WAITING;
    }

    @Override
    public boolean mayHaveToLeave() {
        return state != State.IDLE && selector.mayHaveToLeave();
    }

    /** A request that has not been sent selects again, without using up a retry. Any other may have been processed. */
    @Override
    public void followWriter() {
        WorkerPool pool = selector.pool();
        if (state == State.IDLE || pool == null) {
            return;
        }
        selector.tie(exchange.configuredTie(pool.pool().name()));
        if (!selector.mustLeave()) {
            return;
        }
        if (state == State.WAITING) {
            long nowNanos = System.nanoTime();
            cancel(nowNanos);
            dispatch(nowNanos);
        } else {
            exchange.count(DisconnectReason.WRITER_CHANGED);
            abortAttempt();
            attemptFailed(AttemptFailure.WRITER_CHANGED);
        }
        downstream.flush();
    }

    private static boolean needsLength(Pool pool) {
        return pool.protocol() == Pool.Protocol.FASTCGI || pool.protocol() == Pool.Protocol.UWSGI;
    }

    @Override
    public void connecting(UpstreamStream stream) {
        connecting = stream;
        pauseRequest();
    }

    @Override
    public void waiting(ConnectionPool upstream) {
        queuedAt = upstream;
        recordWait(TraceStep.Kind.QUEUE, StepRecorder.CONNECTION_QUEUE);
        pauseRequest();
    }

    private void pauseRequest() {
        if (!requestComplete) {
            downstream.pauseRequest();
        }
    }

    @Override
    public void attach(UpstreamStream stream) {
        this.stream = stream;
        connecting = null;
        queuedAt = null;
        state = State.SENT;
        wasSent = true;
        ByteBuf bytes = head.forAttempt(/* isFirst= */ selector.attempts() == 1, retryState.isLast());
        StepRecorder recorder = exchange.recorder();
        if (recorder != null) {
            head.setSpanId(bytes, recorder.callSent(System.nanoTime()));
        }
        stream.sendHead(bytes, !requestHasBody);
        if (bufferedRequest != null) {
            bufferedRequest.sendFromStart();
        } else {
            streamBody(stream);
        }
    }

    private void streamBody(UpstreamStream to) {
        if (requestHasBody) {
            sendPendingBody(to);
        }
        to.flush();
        if (state == State.SENT && requestComplete) {
            armResponseTimeout(System.nanoTime());
        } else if (state == State.SENT) {
            disarmPhase();
        }
        if (!requestComplete) {
            updateExemption();
        }
        if (!requestComplete && to.writable()) {
            downstream.resumeRequest();
        }
    }

    /** Exempts the attempt from the endpoint's default limits while its duration is up to the client. */
    private void updateExemption() {
        UpstreamStream to = stream;
        boolean awaitsBody = !requestComplete && to != null && to.writable();
        selector.setExempt(state == State.TUNNEL || isResponsePaused || awaitsBody);
    }

    /** Sends the buffered part of the request body, and its end if that has arrived. */
    private void sendPendingBody(UpstreamStream to) {
        PendingRequestBody waiting = pendingBody;
        if (waiting != null) {
            bodySent |= !waiting.isEmpty();
            waiting.sendTo(to);
        }
        if (requestComplete) {
            to.sendEnd(trailers);
        }
    }

    @Override
    public void attemptFailed(AttemptFailure failure) {
        attemptFailed(failure, /* timedOut= */ false);
    }

    private void attemptFailed(AttemptFailure failure, boolean timedOut) {
        stream = null;
        connecting = null;
        queuedAt = null;
        if (state == State.IDLE) {
            return;
        }
        long nowNanos = System.nanoTime();
        String reason = selector.upstream().reasonFor(failure);
        boolean connectTimedOut = timedOut || selector.upstream().lastConnectTimedOut();
        String detail = failure == AttemptFailure.TIMEOUT
                ? describeResponseTimeout()
                : selector.upstream().describe(failure, timedOut);
        StepRecorder recorder = exchange.recorder();
        if (recorder != null) {
            recorder.failCall(reason, detail, nowNanos);
        }
        selector.end(outcome(failure), headLatencyNanos, nowNanos);
        if (responding()) {
            abortResponse(reason, nowNanos);
        } else if (retryState.tryConsumeRetry(
                        failure, bodySent, selector.requirePool().retryBudget(), nowNanos)
                && (!failure.mayHaveArrived() || exchange.admitsRetry(nowNanos))) {
            wantsNewConnection = failure == AttemptFailure.RESET;
            retry(nowNanos);
        } else {
            int status = selector.requirePool().pool().errorStatuses().of(failure, connectTimedOut);
            exchange.reply(LocalResponse.error(status, reason).withDetail(detail));
        }
    }

    /** Aborts the response of an attempt that has ended, once the client has been given what is buffered. */
    private void abortResponse(String reason, long nowNanos) {
        if (bufferedResponse == null || bufferedResponse.isEmpty()) {
            exchange.abort(reason, nowNanos);
        } else {
            bufferedResponse.fail(reason);
            discardRestOfRequest();
        }
    }

    @Override
    public void reject(LocalResponse response) {
        stream = null;
        long nowNanos = System.nanoTime();
        selector.end(EndpointOutcome.CANCELLED, headLatencyNanos, nowNanos);
        if (responding()) {
            exchange.abort(response.reason(), nowNanos);
        } else {
            exchange.reply(response);
        }
    }

    static EndpointOutcome outcome(AttemptFailure failure) {
        return switch (failure) {
            case CONNECT -> EndpointOutcome.CONNECT_FAILURE;
            case RESET, BAD_RESPONSE, TIMEOUT -> EndpointOutcome.FAILURE;
            case OVERLOADED, REFUSED, TRAILERS_TOO_LARGE, WRITER_CHANGED, WEBSOCKET_NOT_SUPPORTED ->
                EndpointOutcome.CANCELLED;
        };
    }

    private void retry(long nowNanos) {
        exchange.retried();
        dispatch(nowNanos);
    }

    private void abortAttempt() {
        UpstreamStream from = stream;
        UpstreamStream opening = connecting;
        ConnectionPool queue = queuedAt;
        stream = null;
        connecting = null;
        queuedAt = null;
        if (from != null) {
            from.cancel();
        }
        if (opening != null) {
            opening.cancel();
        }
        if (queue != null) {
            queue.cancelPending(this);
        }
    }

    // -----------------------------------------------------------------------------------------------------------------
    // The request's body.

    /** Forwards or buffers a part of the request body or of a tunnel's data, and takes ownership of it. */
    void requestData(ByteBuf data) {
        UpstreamStream to = stream;
        if (state == State.WAITING || isBehindBuffer()) {
            pendingBody().add(data);
            downstream.pauseRequest();
        } else if (to != null) {
            bodySent = true;
            to.sendData(data);
            if (!to.writable()) {
                downstream.pauseRequest();
            }
            if (state == State.TUNNEL) {
                armTunnelIdle(System.nanoTime());
            }
        } else if (state == State.BUFFERING) {
            Objects.requireNonNull(bufferedRequest).add(data);
        } else {
            if (ticket != null) {
                bufferHeldBody(data, ticket);
            }
            data.release();
        }
    }

    /** Returns whether the start of the body is still being sent, so that the rest has to wait. */
    private boolean isBehindBuffer() {
        return bufferedRequest != null && bufferedRequest.isCut();
    }

    private PendingRequestBody pendingBody() {
        PendingRequestBody waiting = pendingBody;
        if (waiting == null) {
            waiting = new PendingRequestBody(worker);
            pendingBody = waiting;
        }
        return waiting;
    }

    /** Returns the buffered part of the body, which the caller then owns. */
    ByteBuf takeBody() {
        return pendingBody == null ? Unpooled.EMPTY_BUFFER : pendingBody.take();
    }

    private void bufferHeldBody(ByteBuf data, HeldQueue<HeldRequests.Held>.Ticket at) {
        if (!at.addBodyBytes(data.readableBytes())) {
            exchange.reply(queueFull());
            return;
        }
        pendingBody().copy(data);
        if (at.bytes() >= HELD_BYTES) {
            downstream.pauseRequest();
        }
    }

    /** Called when the request body, or the client's direction of a tunnel, is complete. */
    void requestEnd(@Nullable Trailers requestTrailers) {
        // A 101 may come before the end of the body; only the end after that is the tunnel's.
        boolean endsTunnel = state == State.TUNNEL && requestComplete;
        requestComplete = true;
        UpstreamStream to = stream;
        if (endsTunnel) {
            requestEnded = true;
            if (to != null) {
                to.sendEnd(null);
            }
            endTunnelIfBothEnded();
        } else if (state == State.WAITING || state == State.HELD || isBehindBuffer()) {
            trailers = requestTrailers;
        } else if (to != null) {
            trailers = requestTrailers;
            updateExemption();
            to.sendEnd(requestTrailers);
            if (state == State.SENT) {
                armResponseTimeout(System.nanoTime());
            } else {
                restartReadTimeout();
            }
        } else if (state == State.BUFFERING) {
            trailers = requestTrailers;
            finishBuffering(System.nanoTime());
        }
    }

    /** Applies the removals of {@code edits} to trailers that have arrived while a filter suspended the request. */
    void dropTrailers(HeaderEdits edits) {
        if (trailers != null) {
            edits.dropFrom(trailers);
        }
    }

    void flushRequest() {
        UpstreamStream to = stream;
        if (to != null) {
            to.flush();
            if (!requestComplete) {
                restartReadTimeout();
                updateExemption();
            }
        }
    }

    @Override
    public void upstreamWritable() {
        restartReadTimeout();
        updateExemption();
        if (bufferedRequest != null) {
            bufferedRequest.send();
        } else if (requestHasBody || state == State.TUNNEL) {
            downstream.resumeRequest();
        }
    }

    // -----------------------------------------------------------------------------------------------------------------
    // A buffered request.

    private void startBuffering(long nowNanos) {
        state = State.BUFFERING;
        recordWait(TraceStep.Kind.BODY, "");
        var body = new BufferedRequest(worker, this, downstream, exchange, bufferingPurpose());
        bufferedRequest = body;
        boolean acceptsMore = pendingBody == null || pendingBody.isEmpty() || body.add(pendingBody.take());
        if (body.isClosed() || body.isCut()) {
            return;
        }
        if (requestComplete) {
            finishBuffering(nowNanos);
            return;
        }
        armPhase(
                body.isOptional()
                        ? body.pauseDeadlineNanos(nowNanos)
                        : nowNanos + exchange.workerListener().bodyTimeoutNanos());
        if (expectsContinue) {
            exchange.sendContinue();
        }
        if (acceptsMore) {
            downstream.resumeRequest();
        }
    }

    private BufferedRequest.Purpose bufferingPurpose() {
        boolean isCgi = needsLength(selector.requirePool().pool());
        if (!prefersBuffering || (isCgi && requestChunked)) {
            return BufferedRequest.Purpose.REQUIRED;
        }
        return isCgi ? BufferedRequest.Purpose.SPARE_ENDPOINT : BufferedRequest.Purpose.MEASURE;
    }

    private void finishBuffering(long nowNanos) {
        BufferedRequest body = Objects.requireNonNull(bufferedRequest);
        body.complete(trailers);
        // Over HTTP/1, only chunks can carry trailers.
        boolean keepsChunks = requestChunked && body.isOptional() && trailers != null && trailers.headerCount() > 0;
        if ((requestChunked || expectsContinue) && !keepsChunks) {
            head.setBodyLength(body.length());
            requestChunked = false;
        }
        dispatchAfterBuffering(nowNanos);
    }

    /** Forwards a request whose optional body has been cut. */
    void stopBuffering(long nowNanos) {
        prefersBuffering = false;
        dispatchAfterBuffering(nowNanos);
    }

    /** Continues a cut body, once {@code to} has been given its start. */
    void streamRest(UpstreamStream to) {
        bodySent |= Objects.requireNonNull(bufferedRequest).length() > 0;
        releaseBufferedRequest();
        streamBody(to);
    }

    private void dispatchAfterBuffering(long nowNanos) {
        // An upload may outlast several reloads.
        if (selector.renewPool()) {
            dispatch(nowNanos);
        } else {
            exchange.reply(LocalResponse.error(503, "no-endpoint"));
        }
    }

    /** Returns whether another route can still get the body, although a pool has been chosen for it. */
    boolean keepsBody() {
        return buffersRequest && bufferedRequest != null && bufferedRequest.isIntact();
    }

    /** Ends the request's time on its route, between two attempts, and keeps its body for the next route. */
    void restartWithBody() {
        state = State.WAITING;
        wantsNewConnection = false;
        head.release();
        retryState.end();
        worker.wheel().disarm(this);
    }

    /** Restarts the response timeout, so that it also ends an attempt whose endpoint stops reading the body. */
    void bufferedBodyProgressed() {
        if (state == State.SENT) {
            armResponseTimeout(System.nanoTime());
        } else {
            releaseBufferedRequestIfSent();
        }
    }

    private void releaseBufferedRequestIfSent() {
        if (bufferedRequest != null && bufferedRequest.isSent()) {
            releaseBufferedRequest();
        }
    }

    private void releaseBufferedRequest() {
        if (bufferedRequest != null) {
            bufferedRequest.close();
            bufferedRequest = null;
        }
    }

    void bodyTimedOut() {
        exchange.workerListener().stats().bodyTimeouts++;
        giveUp(exchange.workerListener().listener().withErrorPage(LocalResponse.error(408, "body-timeout")));
    }

    /** Ends the exchange, and its attempt if there is one, for a fault that is not the endpoint's. */
    void giveUp(LocalResponse response) {
        abortAttempt();
        reject(response);
        downstream.flush();
    }

    // -----------------------------------------------------------------------------------------------------------------
    // The response.

    @Override
    public void responseHead(ResponseHead response, ByteBuf in, int bodyFrom, int bodyLength, boolean end) {
        int code = response.status();
        if (code < 200 && code != 101) {
            downstream.informational(response);
            return;
        }
        if (code == 101 && bufferedRequest != null && !bufferedRequest.isSent()) {
            // The tunnel's bytes would overtake the rest of the body.
            abortAttempt();
            attemptFailed(AttemptFailure.BAD_RESPONSE);
            return;
        }
        long nowNanos = System.nanoTime();
        headLatencyNanos = nowNanos - attemptStartNanos;
        endpointStatus = code;
        selector.responded(response);
        StepRecorder recorder = exchange.recorder();
        if (recorder != null) {
            recorder.callResponded(code, nowNanos);
            recorder.noteGrpcStatus(response);
        }
        if (code == 429 || code == 503) {
            exchange.reportRetryAfter(response);
        }
        if (requestComplete
                && retryState.tryConsumeRetry(
                        code, bodySent, selector.requirePool().retryBudget(), nowNanos)
                && exchange.admitsRetry(nowNanos)) {
            if (end) {
                stream = null;
            } else {
                abortAttempt();
            }
            selector.end(EndpointOutcome.FAILURE, headLatencyNanos, nowNanos);
            retry(nowNanos);
            return;
        }
        Exchange client = exchange;
        switch (client.endpointResponded(response, !end && isCloseDelimited())) {
            case PASS -> relay(response, in, bodyFrom, bodyLength, end, nowNanos);
            case TAKE -> {
                relay(response, in, bodyFrom, bodyLength, end, nowNanos);
                client.sendSubstitute();
            }
            case REPEAT -> {
                discardResponse(end, nowNanos);
                client.repeat(nowNanos);
            }
        }
    }

    private void discardResponse(boolean isComplete, long nowNanos) {
        if (!isComplete) {
            abortAttempt();
        }
        completeAttempt(nowNanos);
    }

    private void relay(ResponseHead response, ByteBuf in, int bodyFrom, int bodyLength, boolean end, long nowNanos) {
        ResponseHead filtered = exchange.filterResponse(response, bodyLength, end, /* fromEndpoint= */ true);
        if (filtered == null) {
            discardResponse(end, nowNanos);
            exchange.replaceResponse();
            return;
        }
        state = response.status() == 101 ? State.TUNNEL : State.RESPONDING;
        if (state == State.TUNNEL) {
            updateExemption();
        }
        head.release();
        releaseBufferedRequestIfSent();
        if (buffersResponse) {
            decideResponseBuffering(filtered);
        }
        if (end) {
            completeAttempt(nowNanos);
            exchange.responseHead(filtered, in, bodyFrom, bodyLength, /* end= */ true, nowNanos);
        } else {
            readTimeoutNanos = selector.requirePool().pool().timeouts().readNanos(perTryTimeoutNanos);
            exchange.responseHead(filtered, in, bodyFrom, bodyLength, /* end= */ false, nowNanos);
            if (state == State.TUNNEL) {
                armTunnelIdle(nowNanos);
            } else {
                disarmPhase();
                restartReadTimeout();
            }
            pauseIfDownstreamIsFull();
        }
    }

    private void decideResponseBuffering(ResponseHead response) {
        int control = BufferedResponseBody.controlHeader(response);
        if (control >= 0 && !isResponseBufferedByDefault) {
            exchange.editResponseFirst(BufferedResponseBody.WITHOUT_CONTROL_HEADER);
        }
        buffersResponse = !BufferedResponseBody.mustStream(response, control);
    }

    /** Detaches from the upstream stream, and reports the attempt's outcome according to the response status. */
    private void completeAttempt(long nowNanos) {
        stream = null;
        StepRecorder recorder = exchange.recorder();
        if (recorder != null) {
            recorder.endCall(nowNanos);
        }
        selector.end(
                endpointStatus >= 500 ? EndpointOutcome.FAILURE : EndpointOutcome.SUCCESS, headLatencyNanos, nowNanos);
    }

    @Override
    public void responseData(ByteBuf data) {
        if (buffersResponse && (!downstream.writable() || (bufferedResponse != null && !bufferedResponse.isEmpty()))) {
            if (bufferedResponse == null) {
                bufferedResponse = new BufferedResponseBody(worker, exchange, this, downstream);
            }
            bufferedResponse.add(data);
            return;
        }
        exchange.responseData(data);
        if (state == State.TUNNEL) {
            armTunnelIdle(System.nanoTime());
        }
        pauseIfDownstreamIsFull();
    }

    private void pauseIfDownstreamIsFull() {
        UpstreamStream from = stream;
        if (from != null && !buffersResponse && !downstream.writable()) {
            pauseResponse(from);
        }
    }

    /** Stops reading the response. The client is now the bottleneck, and the downstream's write timeout applies. */
    void pauseResponse(UpstreamStream from) {
        isResponsePaused = true;
        updateExemption();
        from.pauseResponse();
        disarmPhase();
    }

    /** Continues reading the response. That may deliver data, pause again or end the exchange inside this call. */
    void resumeResponse(UpstreamStream from) {
        if (isResponsePaused) {
            isResponsePaused = false;
            updateExemption();
            restartReadTimeout();
        }
        from.resumeResponse();
    }

    void downstreamWritable() {
        UpstreamStream from = stream;
        if (bufferedResponse != null) {
            bufferedResponse.downstreamWritable();
        } else if (from != null) {
            resumeResponse(from);
            if (state == State.TUNNEL) {
                armTunnelIdle(System.nanoTime());
            }
        }
    }

    @Override
    public void responseEnd(@Nullable Trailers trailers) {
        if (state == State.TUNNEL) {
            responseEnded = true;
            downstream.end(null);
            endTunnelIfBothEnded();
            return;
        }
        long nowNanos = System.nanoTime();
        StepRecorder recorder = exchange.recorder();
        if (recorder != null && trailers != null) {
            recorder.noteGrpcStatus(trailers);
        }
        completeAttempt(nowNanos);
        if (bufferedResponse == null || bufferedResponse.isEmpty()) {
            exchange.responseEnd(trailers, nowNanos);
        } else {
            bufferedResponse.end(trailers);
            discardRestOfRequest();
        }
    }

    /** Follows the end of an attempt whose response is still buffered. Many clients read only after they have sent. */
    private void discardRestOfRequest() {
        releaseBufferedRequest();
        if (!requestComplete) {
            downstream.resumeRequest();
        }
    }

    private void endTunnelIfBothEnded() {
        if (requestEnded && responseEnded) {
            abortAttempt();
            long nowNanos = System.nanoTime();
            selector.end(EndpointOutcome.SUCCESS, headLatencyNanos, nowNanos);
            exchange.abort(/* abortReason= */ null, nowNanos);
        }
    }

    @Override
    public void flushResponse() {
        restartReadTimeout();
        exchange.flushResponse();
    }

    // -----------------------------------------------------------------------------------------------------------------
    // Timeouts.

    private void armResponseTimeout(long nowNanos) {
        armPhase(nowNanos
                + (perTryTimeoutNanos > 0
                        ? perTryTimeoutNanos
                        : selector.requirePool().pool().timeouts().response().toNanos()));
    }

    private String describeResponseTimeout() {
        long ofPoolNanos = selector.requirePool().pool().timeouts().response().toNanos();
        return perTryTimeoutNanos > 0
                ? "No response within the route's per-try timeout of " + text(perTryTimeoutNanos)
                : "No response within the pool's response timeout of " + text(ofPoolNanos);
    }

    private static String text(long nanos) {
        long millis = nanos / 1_000_000;
        return millis % 1000 == 0 ? millis / 1000 + "s" : millis + "ms";
    }

    private void armPhase(long deadlineNanos) {
        retryState.setPhaseDeadline(deadlineNanos);
        arm();
    }

    /** Restarts the tunnel's idle timeout. */
    private void armTunnelIdle(long nowNanos) {
        armPhase(nowNanos + tunnelTimeoutNanos);
    }

    /** Restarts the read timeout if it is running. Called once for each batch of data, in either direction. */
    private void restartReadTimeout() {
        if (readTimeoutNanos > 0 && state == State.RESPONDING && !isResponsePaused) {
            armPhase(System.nanoTime() + readTimeoutNanos);
        }
    }

    private void disarmPhase() {
        retryState.clearPhaseDeadline();
        arm();
    }

    private void arm() {
        if (retryState.hasDeadline()) {
            worker.wheel().arm(this, retryState.nextDeadlineNanos());
        } else {
            worker.wheel().disarm(this);
        }
    }

    @Override
    public void expired(long nowNanos) {
        if (state == State.IDLE) {
            return;
        }
        RetryState.Expired expired = retryState.expired(nowNanos);
        if (state == State.TUNNEL && expired != RetryState.Expired.NOTHING) {
            // Both peers determine a tunnel's duration and idle time, so neither timeout counts against the endpoint.
            cancel(nowNanos);
            exchange.abort(expired == RetryState.Expired.WHOLE ? "timeout" : "response-timeout", nowNanos);
            return;
        }
        switch (expired) {
            case NOTHING -> arm();
            case PHASE -> phaseExpired(nowNanos);
            case WHOLE -> requestTimedOut(nowNanos);
        }
    }

    private void phaseExpired(long nowNanos) {
        if (state == State.BUFFERING) {
            checkBuffering(Objects.requireNonNull(bufferedRequest), nowNanos);
            return;
        }
        if (state == State.RESPONDING) {
            readTimedOut(nowNanos);
            return;
        }
        ConnectionPool queue = queuedAt;
        boolean overloaded = queue != null && !queue.isConnectingFor(this);
        AttemptFailure failure = state == State.WAITING
                ? (overloaded ? AttemptFailure.OVERLOADED : AttemptFailure.CONNECT)
                : AttemptFailure.TIMEOUT;
        abortAttempt();
        attemptFailed(failure, /* timedOut= */ true);
        downstream.flush();
    }

    private void checkBuffering(BufferedRequest body, long nowNanos) {
        if (!body.isOptional()) {
            if (body.checkProgress()) {
                armPhase(nowNanos + exchange.workerListener().bodyTimeoutNanos());
            }
        } else if (body.pauseDeadlineNanos(nowNanos) - nowNanos > 0) {
            armPhase(body.pauseDeadlineNanos(nowNanos));
        } else {
            body.cut();
            downstream.flush();
        }
    }

    private void readTimedOut(long nowNanos) {
        UpstreamStream from = stream;
        if (from == null || (!requestComplete && from.writable())) {
            // The client has yet to read the buffered rest, or to send the body for which the endpoint may be waiting.
            disarmPhase();
            return;
        }
        // Not a failure of the endpoint: clients could otherwise have it ejected by opening idle event streams.
        cancel(nowNanos);
        exchange.readTimedOut();
        abortResponse("read-timeout", nowNanos);
    }

    private void requestTimedOut(long nowNanos) {
        boolean responding = responding();
        abortAttempt();
        selector.end(EndpointOutcome.FAILURE, headLatencyNanos, nowNanos);
        if (responding) {
            exchange.abort("timeout", nowNanos);
        } else {
            exchange.reply(LocalResponse.error(504, "timeout")
                    .withDetail("The route's timeout of " + text(timeoutNanos) + " has passed"));
            downstream.flush();
        }
    }
}
