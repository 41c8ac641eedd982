package io.headgate.proxy.exchange;

import io.headgate.balance.WriterTie;
import io.headgate.http.BodyFraming;
import io.headgate.http.RequestHead;
import io.headgate.http.RequestMethod;
import io.headgate.http.ResponseHead;
import io.headgate.http.Trailers;
import io.headgate.proxy.accesslog.AccessLogWriter;
import io.headgate.proxy.filter.BodyTransformer;
import io.headgate.proxy.filter.CacheUse;
import io.headgate.proxy.filter.ExchangeListener;
import io.headgate.proxy.filter.FetchHandler;
import io.headgate.proxy.filter.HttpFilter;
import io.headgate.proxy.filter.ResponseReplacement;
import io.headgate.proxy.filter.ResponseSource;
import io.headgate.proxy.filter.RouteCounters;
import io.headgate.proxy.message.ByteSink;
import io.headgate.proxy.message.HeaderEdits;
import io.headgate.proxy.message.LocalResponse;
import io.headgate.proxy.message.RetryAfter;
import io.headgate.proxy.message.TraceContext;
import io.headgate.proxy.route.Route;
import io.headgate.proxy.route.RouteAction;
import io.headgate.proxy.stats.DisconnectReason;
import io.headgate.proxy.stats.RouteStats;
import io.headgate.proxy.trace.StepRecorder;
import io.headgate.proxy.upstream.TieTable;
import io.headgate.proxy.upstream.TiedTraffic;
import io.headgate.proxy.upstream.WorkerPool;
import io.headgate.proxy.worker.AltSvc;
import io.headgate.proxy.worker.DownstreamConnection;
import io.headgate.proxy.worker.FilterChain;
import io.headgate.proxy.worker.HttpWorkerListener;
import io.headgate.proxy.worker.OpenRequestVisitor;
import io.headgate.proxy.worker.ProxyWorker;
import io.headgate.proxy.worker.RequestIdentity;
import io.headgate.proxy.worker.ResponsePhase;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.FileRegion;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * One HTTP request and its response as the client sees them. Finds the route, leaves its filters to a {@link
 * FilteredRequest}, and responds locally or has a {@link RequestForwarder} fetch the response from an endpoint; then
 * counts and logs the result. Confined to one event loop; an HTTP/1 connection reuses one instance for all its
 * requests.
 *
 * <p>The request's head is read only inside {@link #start}: its bytes belong to the loop and are overwritten by the
 * next one. A suspended request keeps a copy.
 */
public final class Exchange {
    private static final byte[] CONTINUE = ByteSink.ascii("HTTP/1.1 100 Continue\r\n\r\n");

    private final ProxyWorker worker;
    private final Downstream downstream;
    private final ExchangeRecord record;
    private final ExchangeMemory memory = new ExchangeMemory();

    /** Replaced when a {@link DetachedFetch} takes it over. */
    private RequestForwarder forwarder;

    /** The forwarder that a {@link DetachedFetch} has taken from this request, unless that was forwarded again. */
    private @Nullable RequestForwarder detached;

    // The request.
    private long startNanos;
    /** Whether the client came over TLS. */
    private boolean secure;

    private @Nullable Route route;
    private @Nullable RouteStats routeStats;
    /** Null on a route without filters. */
    private @Nullable FilteredRequest filtered;
    /** Those of the route and, after the response phase, of its filters. */
    private HeaderEdits responseEdits = HeaderEdits.NONE;
    /** Null unless the response announces HTTP/3. */
    private @Nullable AltSvc altSvc;

    /** Null unless a filter transforms the response's body. */
    private @Nullable TransformedBody transformed;
    /** Null unless the request has reached a split with persistence. */
    private @Nullable StickySplitSelector stickySplit;

    /** Whether {@link #filterResponse} has discarded the response for lack of memory. */
    private boolean isResponseRejected;

    private int status;
    private BodyFraming responseFraming = BodyFraming.NONE;
    /** Null before the first request. */
    private @Nullable HttpWorkerListener workerListener;
    // Null except while the router looks at a new request, to which it may reply.
    private @Nullable RequestHead routing;
    private @Nullable DownstreamConnection routingFrom;

    /** Null when nothing is logged. */
    private @Nullable AccessLogEntry logEntry;

    public Exchange(ProxyWorker worker, Downstream downstream) {
        this.worker = worker;
        this.downstream = downstream;
        forwarder = new RequestForwarder(worker, this, downstream);
        record = new ExchangeRecord(worker);
    }

    /** Returns whether a request is in flight. */
    public boolean active() {
        return forwarder.active() || (filtered != null && filtered.isResponding());
    }

    /** Passes the request to {@code visitor} if it is in flight on a route. */
    public void visit(OpenRequestVisitor visitor) {
        if (route != null && active()) {
            visitor.visit(route, poolName(), startNanos, /* hasResponse= */ status > 0);
        }
    }

    private @Nullable String poolName() {
        WorkerPool pool = forwarder.selector().pool();
        return pool == null ? null : pool.pool().name();
    }

    /** Whether a filter has held the request. */
    public boolean held() {
        return forwarder.held() && suspended() == null;
    }

    /** Returns whether other requests may be waiting for this one's place at an endpoint or under a limit. */
    public boolean isAwaited() {
        return forwarder.selector().isEndpointFull() || !worker.held().isEmpty();
    }

    /** Returns whether the raw chunks that the client has been given end before the size of the next. */
    public boolean isBetweenChunks() {
        return forwarder.isBetweenChunks();
    }

    public boolean tunnel() {
        return forwarder.tunnel();
    }

    /** Returns the endpoint's time to the response head; meaningful once that has arrived. */
    public long headLatencyNanos() {
        return lastUsed().headLatencyNanos();
    }

    RequestForwarder forwarder() {
        return forwarder;
    }

    /** Returns the forwarder that has made the request's last attempt. */
    private RequestForwarder lastUsed() {
        return detached == null ? forwarder : detached;
    }

    /** Clears the record of earlier attempts, before the request is forwarded. */
    void clearAttempts() {
        detached = null;
        forwarder.clear();
    }

    public boolean requestComplete() {
        return forwarder.requestComplete();
    }

    /** Whether the request body is wanted with its chunk framing. */
    public boolean rawRequest() {
        return forwarder.rawRequest();
    }

    /** Whether a chunked response body comes with its framing. */
    public boolean rawResponse() {
        return forwarder.rawResponse();
    }

    /** Returns the framing of the response's body after any transformation; meaningful once there is a head. */
    public BodyFraming responseFraming() {
        return responseFraming;
    }

    boolean transformsResponse() {
        return transformed != null;
    }

    public HeaderEdits responseEdits() {
        return stickySplit == null ? responseEdits : responseEdits.then(stickySplit.cookies());
    }

    /** Returns the {@code Set-Cookie} value that pins the client to the selected endpoint, or null. */
    public @Nullable ByteSink setCookie() {
        return lastUsed().selector().cookie(secure);
    }

    // -----------------------------------------------------------------------------------------------------------------
    // The request.

    /**
     * Starts a request whose head has just been parsed; its body, if any, follows by {@link #requestData} and
     * {@link #requestEnd}. A local response may be sent inside this call.
     */
    public void start(
            HttpWorkerListener workerListener, RequestHead received, DownstreamConnection client, long nowNanos) {
        RequestHead request = worker.identityHeaders().dropFrom(received.withEncodedPath());
        if (workerListener.listener().dropsUnderscores()) {
            request = UnusualHeaderNames.dropFrom(request);
        }
        startNanos = nowNanos;
        client.client().read(request);
        secure = client.client().isSecure();
        route = null;
        routeStats = null;
        altSvc = workerListener.altSvc(request, client);
        responseEdits = altSvc == null ? HeaderEdits.NONE : altSvc.edits();
        status = 0;
        filtered = null;
        stickySplit = null;
        this.workerListener = workerListener;
        clearAttempts();
        AccessLogWriter log = worker.accessLog();
        if (log == null) {
            logEntry = null;
        } else {
            logEntry = logEntry == null ? new AccessLogEntry() : logEntry;
            logEntry.begin(log, workerListener.listener(), client, request, downstream.protocol(request));
        }
        routing = request;
        routingFrom = client;
        Route found = Router.findOrReply(worker, workerListener, request, client, this);
        if (found == null) {
            return;
        }
        routed(found, request, client);
        enter(found);
        if (memory.admit(client.memory(), request, downstream.windowGrowthBytes())) {
            follow(found, workerListener, request, client);
        } else {
            reply(workerListener.listener().withErrorPage(ExchangeMemory.REJECTION));
        }
    }

    /** Begins the record of a request; {@code found} is null if the router replies. */
    private void routed(@Nullable Route found, RequestHead request, DownstreamConnection client) {
        routing = null;
        routingFrom = null;
        record.begin(workerListener().listener().name(), client, request, protocol(request), found, startNanos);
        if (logEntry != null) {
            logEntry.traced(record.context());
        }
    }

    /** Returns the request's trace context, or null if it is not traced. */
    @Nullable
    TraceContext traceContext() {
        return record.context();
    }

    /** Returns null unless the request is sampled or watched. */
    @Nullable
    StepRecorder recorder() {
        return record.recorder();
    }

    private void follow(
            Route found, HttpWorkerListener workerListener, RequestHead request, DownstreamConnection client) {
        String poolName = poolOf(found, request, client);
        WorkerPool pool = poolName == null ? null : worker.findPool(poolName);
        if (poolName != null && pool == null) {
            // A reload has removed the listener, and the pool with it.
            reply(LocalResponse.error(503, "no-endpoint"));
        } else if (found.filters().length > 0) {
            filtered = new FilteredRequest(
                    worker,
                    this,
                    workerListener,
                    client,
                    new RequestIdentity(protocol(request), traceContext()),
                    startNanos);
            filtered.run(found, poolName, request, startNanos);
        } else if (pool == null) {
            reply(localResponse(found, request, client));
        } else {
            forwarder.begin(found, request, /* isHeld= */ false, startNanos);
            ByteSink head = writeHead(found, request, client, worker.random(), worker.random());
            forwarder.target(pool, found, request, client, head, /* decodesBody= */ false);
            forwarder.startFirstAttempt(startNanos);
        }
    }

    String protocol(RequestHead request) {
        return downstream.protocol(request);
    }

    /** Makes {@code found} the route that counts and edits the response. */
    void enter(Route found) {
        route = found;
        routeStats = worker.routeStats(found);
        responseEdits = responseEditsOf(found);
    }

    private HeaderEdits responseEditsOf(Route found) {
        return altSvc == null ? found.responseEdits() : altSvc.before(found.responseEdits());
    }

    /** Replaces the route by its copy with the filters' edits of the request. */
    void editedRoute(Route edited) {
        route = edited;
        forwarder.dropTrailers(edited.requestEdits());
    }

    @Nullable
    String poolOf(Route found, RequestHead request, DownstreamConnection client) {
        return switch (found.action()) {
            case RouteAction.ToPool toPool -> toPool.pool();
            case RouteAction.Split configured -> {
                RouteAction.Split split =
                        configured.canary() == null ? configured : CanaryFallback.current(worker, found, configured);
                String bound = client.boundPool(worker.pools(), split, found, request);
                if (bound == null && split.isSticky()) {
                    bound = EndpointSelector.persistedPool(worker, split, request);
                }
                if (bound == null && split.persistence() != null) {
                    stickySplit = stickySplit == null ? new StickySplitSelector(worker) : stickySplit;
                    bound = stickySplit.select(found, split, split.persistence(), request, client);
                }
                yield bound == null ? SplitFailover.choose(worker, found, split, request) : bound;
            }
            case RouteAction.Respond _, RouteAction.Reject _, RouteAction.Redirect _ -> null;
        };
    }

    static LocalResponse localResponse(Route route, RequestHead request, DownstreamConnection client) {
        return switch (route.action()) {
            case RouteAction.Respond respond ->
                LocalResponse.fixed(respond.status(), respond.contentType(), respond.body());
            case RouteAction.Reject reject -> LocalResponse.error(reject.status(), reject.reason());
            case RouteAction.Redirect redirect -> Redirects.response(redirect, client, request, route.matchedPath());
            case RouteAction.ToPool _, RouteAction.Split _ ->
                throw new IllegalArgumentException(route.name() + " has a pool");
        };
    }

    /** Returns the filter chain of a suspended request, or null. */
    @Nullable
    FilterChain suspended() {
        return filtered == null ? null : filtered.suspended();
    }

    /** Ends the suspension: runs {@code step} and the remaining filters. */
    void resume(HttpFilter step, long nowNanos) {
        Objects.requireNonNull(filtered).resume(step, nowNanos);
    }

    /** Writes the head for the endpoint into the worker's scratch buffer. */
    ByteSink writeHead(Route found, RequestHead request, DownstreamConnection client, long idHigh, long idLow) {
        logRequestId(request, client, idHigh, idLow);
        ByteSink out = worker.headSink();
        RequestHeadWriter.write(out, request, client.path(), found, client.client(), idHigh, idLow, record.context());
        return out;
    }

    void logRequestId(RequestHead request, DownstreamConnection client, long idHigh, long idLow) {
        if (logEntry != null) {
            logEntry.requestId(client, request, idHigh, idLow);
        }
        StepRecorder recorder = recorder();
        if (recorder != null) {
            recorder.generatedRequestId(idHigh, idLow);
        }
    }

    /** Receives a part of the request body or of a tunnel's data, and takes ownership of it. */
    public void requestData(ByteBuf data) {
        memory.received(data.readableBytes());
        if (logEntry != null) {
            logEntry.addRequestBytes(data.readableBytes());
        }
        StepRecorder recorder = recorder();
        if (recorder != null) {
            recorder.addRequestBytes(data.readableBytes());
        }
        if (filtered == null || filtered.admitsBody(data)) {
            forwarder.requestData(data);
        } else {
            data.release();
        }
    }

    /** Called when the request body, or the client's direction of a tunnel, is complete. */
    public void requestEnd(@Nullable Trailers trailers) {
        memory.requestBodyEnded();
        if (trailers != null && route != null) {
            worker.identityHeaders().dropFrom(trailers);
            route.requestEdits().dropFrom(trailers);
            if (Objects.requireNonNull(workerListener).listener().dropsUnderscores()) {
                UnusualHeaderNames.dropFrom(trailers);
            }
        }
        if (filtered == null || filtered.admitsBodyEnd()) {
            forwarder.requestEnd(trailers);
        }
    }

    /** Resumes the downstream's delivery of the request body, if it was paused. */
    void resumeRequest() {
        downstream.resumeRequest();
    }

    /** Flushes the request data that the downstream has delivered so far. */
    public void flushRequest() {
        forwarder.flushRequest();
    }

    /** Called when the downstream accepts response data again. */
    public void downstreamWritable() {
        if (filtered != null && filtered.hasSource()) {
            filtered.resumeSource();
        } else {
            forwarder.downstreamWritable();
        }
    }

    /**
     * Cancels the exchange because the client has left or is being disconnected. The downstream gets no further calls.
     *
     * @param cause the reason code for the access log
     * @param localStatus the status that the downstream sends itself, or 0 if the response is truncated or absent
     */
    public void cancel(String cause, int localStatus) {
        if (!active()) {
            return;
        }
        String abortReason = memory.isShed() ? ExchangeMemory.REASON : cause;
        if (localStatus > 0) {
            status = localStatus;
            ExchangeListener listener = listener();
            if (listener != null) {
                ResponsePhase phase = nextResponsePhase();
                phase.run(listener, LocalResponse.empty(localStatus, abortReason), responseEdits, _ -> false);
                responseEdits = phase.edits();
            }
        } else if (status == 0) {
            reportAbandoned();
        }
        long nowNanos = System.nanoTime();
        FetchHandler handler = filtered == null ? null : filtered.fetchHandler();
        if (handler != null && !forwarder.held() && handler.outlivesClient()) {
            detach(handler);
        }
        forwarder.cancel(nowNanos);
        RouteStats counted = routeStats;
        if (counted != null) {
            counted.cancelled();
        }
        RouteStats ofPool = canaryStats();
        if (ofPool != null && status == 0) {
            ofPool.cancelled();
        }
        record.aborted(abortReason, nowNanos);
        finish(abortReason, nowNanos);
    }

    private void reportAbandoned() {
        ExchangeListener listener = listener();
        if (listener != null && forwarder.wasSent()) {
            listener.onAbandoned();
        }
    }

    /** Removes the exchange from the timer wheel when the downstream will not reuse it, so that it can be collected. */
    public void removeTimer() {
        worker.wheel().remove(forwarder);
    }

    // -----------------------------------------------------------------------------------------------------------------
    // Responses that a filter intercepts.

    /** Receives the final head of an endpoint. If a {@link FetchHandler} takes it, the forwarder has been detached. */
    FetchHandler.Decision endpointResponded(ResponseHead head, boolean isCloseDelimited) {
        if (logEntry != null) {
            logEntry.endpointResponded(head, headLatencyNanos());
        }
        FetchHandler handler = filtered == null ? null : filtered.fetchHandler();
        if (filtered == null || handler == null) {
            return FetchHandler.Decision.PASS;
        }
        FetchHandler.Decision decision = handler.onHead(head, isCloseDelimited);
        filtered.decided(decision);
        if (decision == FetchHandler.Decision.TAKE) {
            detach(handler).take(handler);
        }
        return decision;
    }

    /** Follows {@link FetchHandler.Decision#TAKE}. */
    void sendSubstitute() {
        Objects.requireNonNull(filtered).streamSubstitute();
    }

    /** Follows {@link FetchHandler.Decision#REPEAT}. */
    void repeat(long nowNanos) {
        Objects.requireNonNull(filtered).repeat(nowNanos);
    }

    /** Moves the attempt in flight to an exchange of its own. */
    private DetachedFetch detach(FetchHandler handler) {
        var fetch = new DetachedFetch(worker);
        fetch.deliverTo(handler);
        Objects.requireNonNull(filtered).forgetFetchHandler();
        Exchange other = fetch.exchange();
        other.forwarder = retireForwarder();
        other.forwarder.moveTo(other, fetch);
        other.beginDetached(workerListener(), Objects.requireNonNull(route), startNanos);
        return fetch;
    }

    /** Ends a failed request whose client gets a substitute. A canary counts the failure instead of that. */
    private void hideFailure(int failedStatus) {
        status = failedStatus;
        countForCanary(System.nanoTime());
        status = 0;
        forwarder.end();
        forwarder.selector().omitCookie();
        removeTimer();
        retireForwarder();
    }

    private RequestForwarder retireForwarder() {
        detached = forwarder;
        forwarder = new RequestForwarder(worker, this, downstream);
        return detached;
    }

    /** Starts the copy of a request that {@code FilterContext.fork} has made, with {@code step}. */
    static void startFork(ProxyWorker worker, HttpWorkerListener workerListener, FilterChain chain, HttpFilter step) {
        var fetch = new DetachedFetch(worker);
        Exchange copy = fetch.exchange();
        long nowNanos = System.nanoTime();
        copy.beginDetached(workerListener, chain.route(), nowNanos);
        copy.filtered = new FilteredRequest(worker, copy, workerListener, chain.client(), chain.identity(), nowNanos);
        copy.filtered.startFork(chain, step, fetch, nowNanos);
    }

    /** Begins the exchange of a {@link DetachedFetch}, which only a canary counts. */
    private void beginDetached(HttpWorkerListener listener, Route found, long fromNanos) {
        workerListener = listener;
        route = found;
        startNanos = fromNanos;
        worker.pools().writers().add(forwarder);
    }

    // -----------------------------------------------------------------------------------------------------------------
    // The response. The downstream may start another exchange inside the call that completes the response.

    /** Responds to {@code Expect: 100-continue}. */
    void sendContinue() {
        ResponseHead head = worker.responseHead();
        head.reset();
        head.parse(CONTINUE, 0, CONTINUE.length, RequestMethod.POST);
        downstream.informational(head);
        downstream.flush();
    }

    /** Sends a local response, after running the filters' response phase. */
    void reply(LocalResponse original) {
        if (routing != null) {
            routed(/* found= */ null, routing, Objects.requireNonNull(routingFrom));
        }
        record.replied(original);
        FilteredRequest request = filtered;
        if (request == null) {
            send(route == null ? workerListener().listener().withErrorPage(original) : original);
            return;
        }
        ResponseSource substitute = request.failed(original.status());
        if (substitute != null) {
            hideFailure(original.status());
            request.stream(substitute);
            return;
        }
        if (downstream.hasInputEnded()) {
            reportAbandoned();
        }
        LocalResponse response = request.adjust(original);
        responseEdits = request.edits(/* isSuccess= */ false, responseEdits);
        status = response.status();
        ExchangeListener listener = request.listener();
        if (listener == null) {
            send(response);
        } else {
            nextResponsePhase().run(listener, response, responseEdits, request);
            replaceResponse();
        }
    }

    private ResponsePhase nextResponsePhase() {
        return worker.responsePhase().of(lastUsed().selector().last(), startNanos, cacheUse());
    }

    private @Nullable CacheUse cacheUse() {
        return filtered == null ? null : filtered.cacheUse();
    }

    /** Sends the local response, or follows the redirect, with which the response phase has ended. */
    void replaceResponse() {
        if (isResponseRejected) {
            isResponseRejected = false;
            reply(ExchangeMemory.REJECTION);
            return;
        }
        ResponsePhase phase = worker.responsePhase();
        ResponseReplacement redirect = phase.redirect();
        if (redirect != null) {
            Objects.requireNonNull(filtered).follow(redirect);
            return;
        }
        responseEdits = phase.edits();
        LocalResponse response = Objects.requireNonNull(phase.local());
        BodyTransformer transformer = phase.transformer();
        send(transformer == null ? response : TransformedBody.apply(transformer, response, worker.allocator()));
    }

    /** Edits the endpoint's headers before the route and its filters do. Follows {@link #filterResponse}. */
    void editResponseFirst(HeaderEdits edits) {
        responseEdits = edits.then(responseEdits);
    }

    /** Discards the edits of a response that is not going to be sent. */
    void discardResponse() {
        responseEdits = responseEditsOf(Objects.requireNonNull(route));
    }

    /** Completes the filters of a route that the request leaves. */
    void leaveRoute() {
        record.targetChanged();
        // An error page must not hide the response of a canary.
        countForCanary(System.nanoTime());
        Objects.requireNonNull(filtered).endRoute(status, headLatencyNanos());
        status = 0;
    }

    /** Returns a sink for the response of {@code source}. */
    SourcedResponse sinkFor(ResponseSource source) {
        return new SourcedResponse(worker, this, downstream, source);
    }

    private void send(LocalResponse response) {
        status = response.status();
        countResponse(response.body().length);
        if (logEntry != null) {
            logEntry.responded(response, responseEdits);
        }
        long nowNanos = System.nanoTime();
        recordResponse(nowNanos);
        finish(response.reason(), nowNanos);
        downstream.local(response);
    }

    /**
     * Runs the response phase, and returns the head for {@link #responseHead}. Returns null if a filter or a lack of
     * memory has discarded the response: the caller then releases its source and calls {@link #replaceResponse}.
     *
     * @param bodyLength of the part of the body that came with the head
     * @param end whether this completes the response
     */
    @Nullable
    ResponseHead filterResponse(ResponseHead original, int bodyLength, boolean end, boolean fromEndpoint) {
        FilteredRequest request = filtered;
        ResponseHead head = request == null ? original : request.adjust(original);
        status = head.status();
        responseFraming = head.framing();
        isResponseRejected = !end && responseFraming == BodyFraming.LENGTH && !memory.admits(head);
        if (isResponseRejected) {
            return null;
        }
        if (request == null) {
            return head;
        }
        responseEdits = request.edits(/* isSuccess= */ status < 400, responseEdits);
        ExchangeListener listener = request.listener();
        if (listener == null) {
            return head;
        }
        ResponsePhase phase = nextResponsePhase();
        phase.run(listener, head, end ? bodyLength : -1, fromEndpoint, responseEdits, request);
        if (phase.redirect() != null || phase.local() != null) {
            return null;
        }
        responseEdits = phase.edits();
        BodyTransformer transformer = phase.transformer();
        transformed = transformer == null ? null : new TransformedBody(transformer, worker.allocator());
        return head;
    }

    /** Returns whether {@code source} is going to send a body that it has kept, in place of the transformer's. */
    boolean reusesOutput(ResponseSource source) {
        if (transformed == null) {
            return false;
        }
        BodyTransformer transformer = transformed.transformer();
        long length = source.switchToOutputOf(transformer.name());
        if (length < 0) {
            transformed = new TransformedBody(source.recording(transformer), worker.allocator());
            return false;
        }
        transformer.close();
        transformed = null;
        responseFraming = BodyFraming.LENGTH;
        responseEdits = responseEdits.set("content-length", Long.toString(length));
        return true;
    }

    /**
     * Sends the response head and the part of the body that arrived with it.
     *
     * @param end whether this completes the response, in which case the upstream attempt has already ended
     */
    void responseHead(ResponseHead head, ByteBuf in, int bodyFrom, int bodyLength, boolean end, long nowNanos) {
        if (transformed == null) {
            sendHead(head, in, bodyFrom, bodyLength, end, nowNanos);
            return;
        }
        ByteBuf part = in.slice(bodyFrom, bodyLength);
        ByteBuf out = end ? transformed.finish(part) : transformed.next(part);
        responseFraming = end ? BodyFraming.LENGTH : BodyFraming.UNTIL_CLOSE;
        responseEdits = responseEdits.then(TransformedBody.WITHOUT_LENGTH);
        if (end) {
            responseEdits = responseEdits.add("content-length", Integer.toString(out.readableBytes()));
        }
        try {
            sendHead(head, out, out.readerIndex(), out.readableBytes(), end, nowNanos);
        } finally {
            out.release();
        }
    }

    private void sendHead(ResponseHead head, ByteBuf in, int bodyFrom, int bodyLength, boolean end, long nowNanos) {
        countResponse(bodyLength);
        if (logEntry != null) {
            logEntry.responded(head, responseEdits);
        }
        recordResponse(nowNanos);
        if (end) {
            finish(/* reason= */ null, nowNanos);
        }
        downstream.head(head, in, bodyFrom, bodyLength, end);
    }

    private void recordResponse(long nowNanos) {
        StepRecorder recorder = recorder();
        if (recorder != null) {
            recorder.responded(nowNanos);
        }
    }

    void responseData(ByteBuf data) {
        if (transformed == null) {
            countResponse(data.readableBytes());
            downstream.data(data);
            return;
        }
        try {
            sendTransformed(transformed.next(data));
        } finally {
            data.release();
        }
    }

    private void sendTransformed(ByteBuf out) {
        if (out.isReadable()) {
            countResponse(out.readableBytes());
            downstream.data(out);
        } else {
            out.release();
        }
    }

    void responseFile(FileRegion region) {
        countResponse(region.count());
        downstream.file(region);
    }

    /** Flushes the response data that has arrived so far, including any that a transformer has buffered. */
    void flushResponse() {
        if (transformed != null) {
            sendTransformed(transformed.flush());
        }
        downstream.flush();
    }

    void responseEnd(@Nullable Trailers trailers, long nowNanos) {
        if (transformed != null) {
            sendTransformed(transformed.finish(Unpooled.EMPTY_BUFFER));
        }
        finish(/* reason= */ null, nowNanos);
        downstream.end(trailers);
    }

    private void countResponse(long bytes) {
        if (logEntry != null) {
            logEntry.addResponseBytes(bytes);
        }
        StepRecorder recorder = recorder();
        if (recorder != null) {
            recorder.addResponseBytes(bytes);
        }
    }

    /** Ends the exchange and aborts the downstream: the response cannot be completed, or a tunnel has ended. */
    void abort(@Nullable String abortReason, long nowNanos) {
        if (abortReason != null) {
            record.aborted(abortReason, nowNanos);
        }
        finish(abortReason, nowNanos);
        downstream.abort();
    }

    /** Passes the {@code Retry-After} of an endpoint's 429 or 503 response to the filters. */
    void reportRetryAfter(ResponseHead response) {
        ExchangeListener listener = listener();
        long delayNanos = listener == null ? 0 : RetryAfter.nanos(response);
        if (listener != null && delayNanos > 0) {
            listener.onRetryAfter(response.status(), delayNanos);
        }
    }

    /** Notifies the filters that the held request leaves its queue for an endpoint. */
    void dequeued() {
        ExchangeListener listener = listener();
        if (listener != null) {
            listener.onDequeued();
        }
    }

    /** Returns whether the filters allow another attempt, and counts it if so. */
    boolean admitsRetry(long nowNanos) {
        ExchangeListener listener = listener();
        return listener == null || listener.admitsRetry(nowNanos);
    }

    private @Nullable ExchangeListener listener() {
        return filtered == null ? null : filtered.listener();
    }

    public TiedTraffic follower() {
        return forwarder;
    }

    /** Returns the tie that the active configuration has for the request's route, which may be of an earlier one. */
    @Nullable
    WriterTie configuredTie(String pool) {
        TieTable ties = worker.pools().writers().ties();
        return route == null ? null : ties.byRoute().get(new TieTable.RouteToPool(route.host(), route.name(), pool));
    }

    /** Counts a request that its tie rejects or ends. */
    void count(DisconnectReason reason) {
        if (routeStats != null) {
            routeStats.add(reason, 1);
        }
    }

    /** Returns the counters of the request's route. */
    RouteCounters counters() {
        return Objects.requireNonNull(routeStats);
    }

    HttpWorkerListener workerListener() {
        return Objects.requireNonNull(workerListener);
    }

    /** Counts a response that its read timeout ends. */
    void readTimedOut() {
        if (routeStats != null) {
            routeStats.readTimedOut();
        }
    }

    /** Counts a retry. */
    void retried() {
        RouteStats counted = routeStats;
        if (counted != null) {
            counted.retried();
        }
        RouteStats ofPool = canaryStats();
        if (ofPool != null) {
            ofPool.retried();
        }
    }

    /** Returns the counters of the request's pool if it was forwarded by a split with a running canary, or null. */
    private @Nullable RouteStats canaryStats() {
        return route != null && route.action() instanceof RouteAction.Split split && split.canary() != null
                ? worker.canaries().stats(route, poolName(), startNanos)
                : null;
    }

    private void countForCanary(long nowNanos) {
        RouteStats ofPool = canaryStats();
        if (ofPool != null && status > 0) {
            ofPool.finished(status, nowNanos - startNanos);
            countCache(ofPool, nowNanos);
        }
    }

    private void countCache(RouteStats stats, long nowNanos) {
        CacheUse use = cacheUse();
        if (use != null) {
            stats.passedCache(use.outcome(), status, nowNanos - startNanos, worker.isBeforeSwap(startNanos));
        }
    }

    /** Frees the exchange's resources, and counts and logs it. The downstream may then start another. */
    private void finish(@Nullable String reason, long nowNanos) {
        forwarder.end();
        memory.release();
        RouteStats counted = routeStats;
        if (counted != null && status > 0) {
            counted.finished(status, nowNanos - startNanos);
            countCache(counted, nowNanos);
            if (status / 100 == 5 && worker.isBeforeSwap(startNanos)) {
                counted.failedEarlier();
            } else if (status == 429 && reason != null) {
                counted.throttledOne();
            }
            if (status / 100 == 4 && record.hasRejection()) {
                counted.rejectedWith(status);
            }
        }
        countForCanary(nowNanos);
        AccessLogWriter log = worker.accessLog();
        if (logEntry != null && log != null) {
            if (filtered != null) {
                logEntry.filtered(filtered.user(), filtered.cacheUse());
            }
            logEntry.end(log, status, reason, route, lastUsed().selector(), nowNanos - startNanos, headLatencyNanos());
        }
        if (downstream instanceof DetachedFetch) {
            worker.pools().writers().remove(forwarder);
            removeTimer();
        } else {
            record.end(
                    route,
                    lastUsed().selector(),
                    status,
                    reason,
                    filtered == null ? null : filtered.user(),
                    cacheUse(),
                    downstream,
                    nowNanos);
        }
        if (transformed != null) {
            transformed.close();
            transformed = null;
        }
        FilteredRequest ended = filtered;
        if (ended != null) {
            filtered = null;
            ended.endRoute(status, headLatencyNanos());
        }
    }
}
