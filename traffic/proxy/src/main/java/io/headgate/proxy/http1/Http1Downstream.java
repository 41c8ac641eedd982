package io.headgate.proxy.http1;

import io.headgate.http.BodyFraming;
import io.headgate.http.ChunkedScanner;
import io.headgate.http.HeadError;
import io.headgate.http.RequestHead;
import io.headgate.http.RequestMethod;
import io.headgate.http.ResponseHead;
import io.headgate.http.Trailers;
import io.headgate.proxy.exchange.Downstream;
import io.headgate.proxy.exchange.Exchange;
import io.headgate.proxy.http2.Http2DownstreamConnection;
import io.headgate.proxy.io.DepartedClientDetector;
import io.headgate.proxy.io.HalfClose;
import io.headgate.proxy.io.HttpChannelOptions;
import io.headgate.proxy.io.TimerWheel;
import io.headgate.proxy.io.TransferBuffers;
import io.headgate.proxy.memory.MemoryPressure;
import io.headgate.proxy.message.ByteSink;
import io.headgate.proxy.message.HeaderEdits;
import io.headgate.proxy.message.LocalResponse;
import io.headgate.proxy.message.WebSocketHandshake;
import io.headgate.proxy.stats.ConnectionActivity;
import io.headgate.proxy.upstream.TiedTraffic;
import io.headgate.proxy.worker.DownstreamConnection;
import io.headgate.proxy.worker.HttpWorkerListener;
import io.headgate.proxy.worker.OpenRequestVisitor;
import io.headgate.proxy.worker.ProxyWorker;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelOutboundBuffer;
import io.netty.channel.FileRegion;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.netty.util.ReferenceCounted;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Serves a client's HTTP/1 connection: parses its requests and writes the responses. Confined to one event loop.
 *
 * <pre>
 *   HEAD ──head──► BODY ──last byte──► WAITING ──response end──► HEAD
 *     │              │                                            │ no keep-alive, or an unread request body
 *     │ bad head     │ bad chunk            101: TUNNEL           ▼
 *     └──────────────┴──────────────────────────────────────► LINGERING ──► closed
 * </pre>
 *
 * <p>One request is in flight at a time; pipelined ones wait unread, so that responses keep their order and a client
 * cannot queue work.
 */
public final class Http1Downstream extends ChannelInboundHandlerAdapter
        implements Downstream, ChunkedCoding.Receiver, ProxyWorker.Drainable, DepartedClientDetector.Client {
    /** The number of bytes copied for the first parse of a request head, whose length is unknown. Most heads fit. */
    private static final int INITIAL_PARSE_BYTES = 2048;
    /** Response bodies up to this size are copied behind the head: one buffer and one write are cheaper than two. */
    private static final int COPY_BYTES = 8192;
    /**
     * The idle time after which a connection releases its {@link Exchange}. In effect this is the next timer tick, when
     * no call for the previous request is on the stack any more.
     */
    private static final long IDLE_RELEASE_NANOS = 1_000_000;
    /** The delay before a closing connection's write progress is first checked. Most have closed long before. */
    private static final long LAST_WRITE_NANOS = 2_000_000_000L;

    /**
     * The unread input that is tolerated under memory pressure. After a FIN, Netty delivers the socket's whole receive
     * buffer although reading is paused.
     */
    private static final int MAX_PENDING_BYTES = 512 << 10;

    private enum State {
        HEAD,
        BODY,
        WAITING,
        TUNNEL,
        LINGERING,
        CLOSED
    }

    /** The framing that delimits the response body for the client. */
    private enum Ending {
        /** The head determines the length, or the response is complete. */
        KNOWN,
        /** Chunked coding, with the endpoint's original framing. */
        RAW_CHUNKS,
        /** Chunked coding applied by the proxy. */
        CHUNKS,
        /** Connection close, for HTTP/1.0. Only a TCP reset can signal truncation. */
        CLOSE
    }

    /** An incomplete request head. A connection has its own head buffer only while it has one of these. */
    private static final class PartialHead {
        final RequestHead head;
        byte[] bytes;
        int length;

        PartialHead(RequestHead head, byte[] bytes, int length) {
            this.head = head;
            this.bytes = bytes;
            this.length = length;
        }
    }

    private final class ConnectionTimer extends TimerWheel.Timer {
        @Override
        public void expired(long nowNanos) {
            timedOut(nowNanos);
        }
    }

    private final ProxyWorker worker;
    private final HttpWorkerListener listener;
    private final DownstreamConnection client;
    /** Null while the connection is idle, as most connections of an edge proxy are. */
    private @Nullable Exchange exchange;

    private final ConnectionTimer timer = new ConnectionTimer();
    private @Nullable ChannelHandlerContext context;

    private State state = State.HEAD;
    private @Nullable PartialHead partial;
    /**
     * Bytes that arrived while they could not be used: pipelined requests, or a body that the endpoint cannot take yet.
     */
    private @Nullable ByteBuf pending;

    private boolean processing;
    private boolean requestPaused;
    /** Whether the client has half-closed the connection and that has not been handled yet. */
    private boolean inputEnded;

    /** No request has been read. */
    private boolean firstRequest = true;

    /** The deadline of the keep-alive idle timeout; meaningful in HEAD. */
    private long idleUntilNanos;

    // The request in flight.
    private boolean keepAlive;
    private boolean http11;
    private boolean headRequest;
    private long bodyRemaining;
    private boolean bodyChunked;
    private @Nullable ChunkedScanner chunks;

    // The response in flight.
    private boolean responseStarted;
    private Ending ending = Ending.KNOWN;
    private boolean unflushed;
    /** The response is a 101. The state becomes TUNNEL once the request's body has been read. */
    private boolean upgraded;
    /** Null unless the tunnel is a WebSocket. */
    private @Nullable WebSocketFrameTracker frames;
    /** The endpoint's frames stop at the next boundary, or have stopped there, for a Close frame of ours. */
    private boolean goingAway;
    /** The endpoint's direction of a tunnel is complete. */
    private boolean tunnelEnded;

    private long pendingWriteBytes;

    /** The bytes of the next status line that {@link #probe} has already sent. */
    private int probedHeadBytes;

    public Http1Downstream(ProxyWorker worker, HttpWorkerListener listener, DownstreamConnection client) {
        this.worker = worker;
        this.listener = listener;
        this.client = client;
    }

    // -----------------------------------------------------------------------------------------------------------------
    // The channel.

    @Override
    public void handlerAdded(ChannelHandlerContext context) {
        this.context = context;
        context.channel().config().setMessageSizeEstimator(WriteSizeEstimator.INSTANCE);
        worker.opened(this);
        armIdle(System.nanoTime());
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        ByteBuf in = (ByteBuf) message;
        ByteBuf before = pending;
        if (before != null) {
            pending = null;
            in = worker.append(before, in);
        }
        process(in);
    }

    @Override
    public void channelReadComplete(ChannelHandlerContext context) {
        flushRequest();
        flush();
    }

    private void flushRequest() {
        Exchange current = exchange;
        if (current != null) {
            current.flushRequest();
        }
    }

    @Override
    public void channelWritabilityChanged(ChannelHandlerContext context) {
        if (context.channel().isWritable()) {
            client.memory().setBacklog(0);
            if (state == State.BODY && !requestPaused) {
                rearmForBody(System.nanoTime());
            } else if (state == State.BODY || state == State.WAITING || state == State.TUNNEL) {
                worker.wheel().disarm(timer);
            }
            Exchange current = exchange;
            if (current != null) {
                current.downstreamWritable();
            }
        } else {
            context.flush();
            unflushed = false;
            // The flush may have made the channel writable again, in a nested event.
            if (!writable()) {
                client.memory().setBacklog(TransferBuffers.backlogBytes(context.channel()));
                watchWrites(System.nanoTime());
            }
        }
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext context, Object event) {
        if (event instanceof ChannelInputShutdownEvent) {
            inputEnded = true;
            actOnInputEnd();
        }
        context.fireUserEventTriggered(event);
    }

    @Override
    public boolean hasInputEnded() {
        return inputEnded;
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
        if (state != State.CLOSED) {
            state = State.CLOSED;
            worker.closed(this);
            worker.wheel().remove(timer);
            releasePending();
            cancel(goingAway ? "drain" : "client-gone", 0);
            releaseExchange();
            client.closed();
        }
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        worker.connectionError(context.channel(), cause);
        close();
    }

    /**
     * Handles the client's FIN once all of its input has been consumed. The client may still read the response. If its
     * request is held or cannot be completed, it counts as disconnected, even with unconsumed input.
     */
    private void actOnInputEnd() {
        if (!inputEnded) {
            return;
        }
        ByteBuf unread = pending;
        boolean isRequestCut = state == State.BODY && (unread == null || bodyRemaining > unread.readableBytes());
        if (isRequestCut || isHeld()) {
            close();
        } else if (state == State.BODY || state == State.WAITING) {
            DepartedClientDetector.watch(requireContext().channel(), this);
        } else if (unread == null && state == State.TUNNEL) {
            inputEnded = false;
            exchange().requestEnd(null);
        } else if (unread == null && state != State.CLOSED) {
            inputEnded = false;
            closeAfterWrites();
        }
    }

    @Override
    public boolean isAwaited() {
        return exchange != null && exchange.isAwaited();
    }

    /** Every status line starts with the same bytes, and a chunk's size may start with zeros. */
    @Override
    public boolean probe() {
        byte next;
        if (state != State.WAITING && state != State.BODY) {
            return false;
        } else if (!responseStarted) {
            next = ResponseHeadWriter.VERSION[probedHeadBytes++];
        } else if (ending == Ending.CHUNKS
                || (ending == Ending.RAW_CHUNKS && exchange().isBetweenChunks())) {
            next = '0';
        } else {
            return false;
        }
        requireContext()
                .writeAndFlush(worker.allocator().directBuffer(1).writeByte(next))
                .addListener(ChannelFutureListener.CLOSE_ON_FAILURE);
        return true;
    }

    // -----------------------------------------------------------------------------------------------------------------
    // Requests.

    /** Takes ownership of {@code in}, consumes as much as possible, and keeps the rest in {@link #pending}. */
    private void process(ByteBuf in) {
        processing = true;
        try {
            while (in.isReadable() && step(in)) {}
        } catch (RuntimeException | Error e) {
            in.release();
            throw e;
        } finally {
            processing = false;
        }
        if (in.isReadable() && state != State.CLOSED) {
            pending = in;
            if (in.readableBytes() > MAX_PENDING_BYTES && worker.memory().isAtLeast(MemoryPressure.REJECT)) {
                client.memory().shed();
            } else if (in.readableBytes() >= listener.limits().headBytes()) {
                pauseRequest();
            }
        } else {
            in.release();
        }
        actOnInputEnd();
    }

    /** Consumes a part of {@code in}. Returns false if no progress is possible now. */
    private boolean step(ByteBuf in) {
        return switch (state) {
            case HEAD -> head(in);
            case BODY -> bodyChunked ? chunkedBody(in) : plainBody(in);
            case TUNNEL -> {
                exchange().requestData(in.readRetainedSlice(in.readableBytes()));
                yield true;
            }
            case LINGERING -> {
                in.skipBytes(in.readableBytes());
                yield true;
            }
            case WAITING, CLOSED -> false;
        };
    }

    private boolean head(ByteBuf in) {
        PartialHead begun = partial;
        if (begun != null) {
            return continueHead(begun, in);
        }
        int readable = in.readableBytes();
        int limit = listener.limits().headBytes() + 4;
        byte[] bytes = worker.headBytes(Math.min(readable, limit));
        int copied = Math.min(readable, INITIAL_PARSE_BYTES);
        in.getBytes(in.readerIndex(), bytes, 0, copied);
        if (bytes[0] == 'P' && firstRequest && isPreface(bytes, copied)) {
            switchToHttp2(in.readRetainedSlice(readable));
            return false;
        }
        RequestHead head = listener.head();
        head.reset();
        int end = head.parse(bytes, 0, copied);
        if (end == RequestHead.INCOMPLETE && copied < readable) {
            int all = Math.min(readable, limit);
            in.getBytes(in.readerIndex() + copied, bytes, copied, all - copied);
            copied = all;
            end = head.parse(bytes, 0, copied);
        }
        if (end == RequestHead.INCOMPLETE) {
            in.skipBytes(copied);
            RequestHead own = new RequestHead(listener.limits());
            partial = new PartialHead(own, Arrays.copyOf(bytes, copied), copied);
            worker.wheel().arm(timer, System.nanoTime() + listener.headTimeoutNanos());
            return true;
        }
        if (end == RequestHead.INVALID) {
            rejectMalformed(head.error(), bytes, copied);
            return true;
        }
        in.skipBytes(end);
        begin(head);
        return true;
    }

    private boolean continueHead(PartialHead begun, ByteBuf in) {
        int more = Math.min(in.readableBytes(), listener.limits().headBytes() + 4 - begun.length);
        if (more <= 0) {
            rejectMalformed(HeadError.HEAD_TOO_LARGE, begun.bytes, begun.length);
            return true;
        }
        int before = begun.length;
        if (before + more > begun.bytes.length) {
            begun.bytes = Arrays.copyOf(begun.bytes, Math.max(before + more, before * 2));
        }
        in.getBytes(in.readerIndex(), begun.bytes, before, more);
        begun.length = before + more;
        if (firstRequest && isPreface(begun.bytes, begun.length)) {
            in.skipBytes(more);
            ByteBuf all = worker.allocator().directBuffer(begun.length + in.readableBytes());
            switchToHttp2(all.writeBytes(begun.bytes, 0, begun.length).writeBytes(in));
            return false;
        }
        int end = begun.head.parse(begun.bytes, 0, begun.length);
        if (end == RequestHead.INCOMPLETE) {
            in.skipBytes(more);
            return true;
        }
        partial = null;
        if (end == RequestHead.INVALID) {
            rejectMalformed(begun.head.error(), begun.bytes, begun.length);
            return true;
        }
        in.skipBytes(end - before);
        begin(begun.head);
        return true;
    }

    /** Returns whether HTTP/2 is enabled and the bytes start its connection preface. No method starts with PRI. */
    private boolean isPreface(byte[] bytes, int length) {
        return listener.listener().http2Streams() > 0
                && length >= 3
                && bytes[0] == 'P'
                && bytes[1] == 'R'
                && bytes[2] == 'I';
    }

    /**
     * Hands the connection over to {@link Http2DownstreamConnection}: HTTP/2 by prior knowledge (RFC 9113, section
     * 3.3). Owns {@code received}.
     */
    private void switchToHttp2(ByteBuf received) {
        ChannelHandlerContext handlerContext = requireContext();
        state = State.CLOSED;
        partial = null;
        worker.closed(this);
        worker.wheel().remove(timer);
        releaseExchange();
        Http2DownstreamConnection http2 = new Http2DownstreamConnection(worker, listener, client);
        handlerContext.pipeline().replace(this, null, http2.handler());
        http2.start();
        handlerContext.pipeline().fireChannelRead(received);
    }

    private void begin(RequestHead head) {
        firstRequest = false;
        long nowNanos = System.nanoTime();
        listener.stats().requests++;
        http11 = head.minorVersion() >= 1;
        keepAlive = head.keepAlive() && !worker.draining() && !listener.isRemoved();
        headRequest = head.method() == RequestMethod.HEAD;
        responseStarted = false;
        bodyChunked = head.framing() == BodyFraming.CHUNKED;
        bodyRemaining = head.framing() == BodyFraming.LENGTH ? head.contentLength() : 0;
        boolean body = bodyChunked || bodyRemaining > 0;
        if (bodyChunked) {
            if (chunks == null) {
                chunks = new ChunkedScanner(Trailers.ofRequests(listener.limits()));
            }
        }
        state = body ? State.BODY : State.WAITING;
        if (body) {
            worker.wheel().arm(timer, nowNanos + listener.bodyTimeoutNanos());
        } else {
            endReadTimeout();
        }
        exchange().start(listener, head, client, nowNanos);
    }

    /** Returns the connection's exchange, and creates it if necessary. */
    private Exchange exchange() {
        Exchange current = exchange;
        if (current == null) {
            current = new Exchange(worker, this);
            exchange = current;
        }
        return current;
    }

    /** Whether a filter has held the request in flight. */
    private boolean isHeld() {
        Exchange current = exchange;
        return current != null && current.held();
    }

    /** Calls {@link Exchange#cancel} if there is an exchange. */
    private void cancel(String reason, int localStatus) {
        Exchange current = exchange;
        if (current != null) {
            current.cancel(reason, localStatus);
        }
    }

    /** Releases the exchange. No request may be in flight. */
    private void releaseExchange() {
        Exchange last = exchange;
        if (last != null) {
            exchange = null;
            last.removeTimer();
        }
    }

    private boolean plainBody(ByteBuf in) {
        if (requestPaused) {
            return false;
        }
        int count = (int) Math.min(bodyRemaining, in.readableBytes());
        bodyRemaining -= count;
        rearmForBody(System.nanoTime());
        exchange().requestData(in.readRetainedSlice(count));
        if (bodyRemaining == 0 && state == State.BODY) {
            bodyRead(null);
        }
        return true;
    }

    private boolean chunkedBody(ByteBuf in) {
        ChunkedScanner scanner = chunks;
        if (requestPaused || scanner == null) {
            return false;
        }
        rearmForBody(System.nanoTime());
        boolean raw = exchange().rawRequest();
        switch (ChunkedCoding.read(in, scanner, raw, this)) {
            case DATA, EXTENSION, TRAILERS, MORE -> {}
            case END -> {
                if (state == State.BODY) {
                    bodyRead(ChunkedCoding.unwrittenTrailers(scanner, raw));
                }
            }
            case INVALID -> rejectMalformed(scanner.error(), new byte[0], 0);
        }
        return true;
    }

    /** Forwards decoded body data. Returns false if an early response has ended the request, which stops decoding. */
    @Override
    public boolean onBodyData(ByteBuf data) {
        exchange().requestData(data);
        return state == State.BODY;
    }

    private void bodyRead(@Nullable Trailers trailers) {
        state = upgraded ? State.TUNNEL : State.WAITING;
        endReadTimeout();
        exchange().requestEnd(trailers);
        if (isHeld()) {
            // A disconnect is detected only while the connection is being read.
            resumeRequest();
        }
    }

    /** Rejects a malformed request and closes the connection, because the start of the next request is unknown. */
    private void rejectMalformed(HeadError error, byte[] head, int headLength) {
        listener.stats().refusedHead(error);
        partial = null;
        keepAlive = false;
        Exchange current = exchange;
        if (current != null && current.active()) {
            current.cancel(error.code(), responseStarted ? 0 : error.status());
        } else {
            worker.logUnreadable(
                    listener.listener(), client, "HTTP/1.1", error.status(), error.code(), head, headLength);
        }
        if (responseStarted) {
            abort();
        } else {
            http11 = true;
            headRequest = false;
            // A head that was rejected has no route whose edits would apply.
            HeaderEdits edits =
                    state == State.HEAD ? HeaderEdits.NONE : exchange().responseEdits();
            local(withPage(LocalResponse.error(error.status(), error.code(), /* close= */ true)), edits);
        }
    }

    // -----------------------------------------------------------------------------------------------------------------
    // Responses.

    @Override
    public String protocol(RequestHead request) {
        return http11 ? "HTTP/1.1" : "HTTP/1.0";
    }

    @Override
    public boolean acceptsRawChunks() {
        return http11;
    }

    @Override
    public void informational(ResponseHead head) {
        if (http11) {
            ByteSink out = worker.headSink();
            ResponseHeadWriter.write(out, head, HeaderEdits.NONE, false, null, ResponseHeadWriter.Connection.IMPLIED);
            write(worker.copyToDirect(out));
        }
    }

    @Override
    public void head(ResponseHead head, ByteBuf in, int bodyFrom, int bodyLength, boolean end) {
        responseStarted = true;
        Exchange current = exchange();
        boolean tunnel = current.tunnel();
        BodyFraming framing = current.responseFraming();
        // A close-delimited response is chunked too, so that the client can detect truncation.
        boolean unknownLength = framing == BodyFraming.CHUNKED || framing == BodyFraming.UNTIL_CLOSE;
        if (unknownLength && !http11) {
            keepAlive = false;
        }
        if (state == State.BODY || worker.draining()) {
            keepAlive = keepAlive && state != State.BODY && !worker.draining();
        }
        ending = end || !unknownLength ? Ending.KNOWN : endingOf(framing);
        ResponseHeadWriter.Connection connection = tunnel ? ResponseHeadWriter.Connection.UPGRADE : connectionHeader();
        ByteSink out = worker.headSink();
        ResponseHeadWriter.write(
                out, head, current.responseEdits(), unknownLength && http11, current.setCookie(), connection);
        if (tunnel) {
            upgraded = true;
            frames = WebSocketHandshake.upgradesToWebSocket(head) ? new WebSocketFrameTracker() : null;
            if (state != State.BODY) {
                state = State.TUNNEL;
                endReadTimeout();
            }
        }
        if (bodyLength == 0) {
            write(worker.copyToDirect(out));
        } else if (bodyLength <= COPY_BYTES && ending != Ending.CHUNKS) {
            ByteBuf whole = worker.allocator().directBuffer(out.length() + bodyLength);
            whole.writeBytes(out.bytes(), 0, out.length());
            whole.writeBytes(in, bodyFrom, bodyLength);
            write(whole);
        } else {
            write(worker.copyToDirect(out));
            data(in.retainedSlice(bodyFrom, bodyLength));
        }
        if (end) {
            responseEnded();
        } else if (tunnel) {
            processPending();
        }
    }

    private Ending endingOf(BodyFraming framing) {
        if (!http11) {
            return Ending.CLOSE;
        }
        return framing == BodyFraming.CHUNKED && exchange().rawResponse() ? Ending.RAW_CHUNKS : Ending.CHUNKS;
    }

    private ResponseHeadWriter.Connection connectionHeader() {
        if (!keepAlive) {
            return ResponseHeadWriter.Connection.CLOSE;
        }
        return http11 ? ResponseHeadWriter.Connection.IMPLIED : ResponseHeadWriter.Connection.KEEP_ALIVE;
    }

    @Override
    public void data(ByteBuf data) {
        if (ending == Ending.CHUNKS) {
            writeChunk(data);
        } else if (frames != null) {
            writeFrames(frames, data);
        } else {
            write(data);
        }
    }

    @Override
    public boolean acceptsFiles() {
        return ending == Ending.KNOWN && !client.client().isPeerSecure();
    }

    @Override
    public void file(FileRegion region) {
        write(region);
    }

    private void writeFrames(WebSocketFrameTracker passed, ByteBuf data) {
        if (!goingAway) {
            passed.pass(data);
            write(data);
        } else if (passed.isAtBoundary()) {
            data.release();
        } else {
            write(data.slice(data.readerIndex(), passed.passToBoundary(data)));
            writeCloseAtBoundary(passed);
        }
    }

    private void writeCloseAtBoundary(WebSocketFrameTracker passed) {
        if (passed.isAtBoundary() && !passed.closeSeen()) {
            write(Unpooled.wrappedBuffer(WebSocketFrameTracker.goingAway()));
        }
    }

    private void writeChunk(ByteBuf data) {
        if (!data.isReadable()) {
            data.release();
            return;
        }
        ChunkedCoding.write(requireContext(), worker, data);
        unflushed = true;
    }

    @Override
    public void end(@Nullable Trailers trailers) {
        if (state == State.TUNNEL || (state == State.BODY && upgraded)) {
            tunnelEnded = true;
            HalfClose.afterWrites(requireContext());
            return;
        }
        if (trailers != null) {
            exchange().responseEdits().dropFrom(trailers);
        }
        if (ending == Ending.CHUNKS) {
            write(ChunkedCoding.last(worker, trailers));
        } else if (ending == Ending.RAW_CHUNKS && trailers != null) {
            write(ChunkedCoding.trailers(worker, trailers));
        }
        responseEnded();
    }

    @Override
    public void local(LocalResponse response) {
        local(response, exchange().responseEdits());
    }

    private void local(LocalResponse response, HeaderEdits edits) {
        responseStarted = true;
        if (response.close() || state == State.BODY || worker.draining()) {
            keepAlive = false;
        }
        ByteSink out = worker.headSink();
        ResponseHeadWriter.write(out, response, edits, connectionHeader());
        if (!headRequest) {
            out.put(response.body());
        }
        write(worker.copyToDirect(out));
        responseEnded();
        flush();
    }

    private void responseEnded() {
        ending = Ending.KNOWN;
        if (keepAlive && state == State.WAITING) {
            state = State.HEAD;
            responseStarted = false;
            resetChunkScanner();
            armIdle(System.nanoTime());
            processPending();
        } else if (state != State.CLOSED) {
            closeGracefully();
        }
    }

    /** Resets the scanner for the next body, so that an idle connection retains no trailers. */
    private void resetChunkScanner() {
        ChunkedScanner scanner = chunks;
        if (bodyChunked && scanner != null) {
            scanner.reset();
        }
    }

    /**
     * Processes buffered input: a pipelined request or tunnel data. Does nothing inside {@link #process}, whose loop
     * continues with that input.
     */
    private void processPending() {
        if (processing) {
            return;
        }
        ByteBuf waiting = pending;
        if (requestPaused) {
            resumeRequest();
        } else if (waiting != null) {
            pending = null;
            process(waiting);
            flushRequest();
        }
        actOnInputEnd();
    }

    @Override
    public void abort() {
        ChannelHandlerContext handlerContext = context;
        if (handlerContext == null || state == State.CLOSED) {
            return;
        }
        if (state == State.TUNNEL && tunnelEnded) {
            closeAfterWrites();
        } else {
            handlerContext.flush();
            close();
        }
    }

    /** Closes after the response has been written, with a lingering close if the client may still be sending. */
    private void closeGracefully() {
        if (state == State.WAITING && pending == null) {
            closeAfterWrites();
            return;
        }
        state = State.LINGERING;
        unflushed = false;
        worker.wheel().disarm(timer);
        releasePending();
        requestPaused = false;
        LingeringClose.begin(requireContext(), worker, listener.bodyTimeoutNanos());
    }

    /** Closes once all pending writes have reached the kernel. */
    private void closeAfterWrites() {
        state = State.LINGERING;
        unflushed = false;
        worker.wheel().arm(timer, System.nanoTime() + LAST_WRITE_NANOS);
        requireContext().writeAndFlush(Unpooled.EMPTY_BUFFER).addListener(ChannelFutureListener.CLOSE);
    }

    /**
     * Closes immediately, and discards input until the channel is inactive. A close-delimited body is aborted with a
     * TCP reset and without a TLS close_notify, so that it does not appear complete.
     */
    private void close() {
        if (state != State.CLOSED) {
            state = State.LINGERING;
        }
        ChannelHandlerContext handlerContext = requireContext();
        if (ending == Ending.CLOSE) {
            HttpChannelOptions.reset(handlerContext.channel());
        } else {
            handlerContext.close();
        }
    }

    private void write(ReferenceCounted data) {
        if (probedHeadBytes > 0) {
            ((ByteBuf) data).skipBytes(probedHeadBytes);
            probedHeadBytes = 0;
        }
        ChannelHandlerContext handlerContext = requireContext();
        handlerContext.write(data, handlerContext.voidPromise());
        unflushed = true;
    }

    @Override
    public void flush() {
        if (unflushed) {
            unflushed = false;
            requireContext().flush();
        }
    }

    @Override
    public boolean writable() {
        return worker.buffers().isWritable(requireContext().channel());
    }

    @Override
    public void pauseRequest() {
        if (!requestPaused && state != State.LINGERING) {
            requestPaused = true;
            requireContext().channel().config().setAutoRead(false);
            if (state == State.BODY) {
                endReadTimeout();
            }
        }
    }

    @Override
    public void resumeRequest() {
        if (!requestPaused) {
            return;
        }
        requestPaused = false;
        if (state == State.BODY) {
            rearmForBody(System.nanoTime());
        }
        ByteBuf waiting = pending;
        if (waiting != null && !processing) {
            pending = null;
            process(waiting);
            flushRequest();
        }
        if (!requestPaused) {
            requireContext().channel().config().setAutoRead(true);
        }
    }

    // -----------------------------------------------------------------------------------------------------------------
    // Timeouts and closing.

    private void armIdle(long nowNanos) {
        idleUntilNanos = nowNanos + listener.idleTimeoutNanos();
        worker.wheel().arm(timer, nowNanos + Math.min(IDLE_RELEASE_NANOS, listener.idleTimeoutNanos()));
    }

    private void rearmForBody(long nowNanos) {
        worker.wheel().arm(timer, nowNanos + listener.bodyTimeoutNanos());
    }

    /** Ends the timeout of a request's head or body. The timer stays armed while the client does not accept writes. */
    private void endReadTimeout() {
        if (writable()) {
            worker.wheel().disarm(timer);
        } else {
            watchWrites(System.nanoTime());
        }
    }

    private void timedOut(long nowNanos) {
        switch (state) {
            case HEAD -> {
                if (partial == null && nowNanos - idleUntilNanos < 0) {
                    releaseExchange();
                    worker.wheel().arm(timer, idleUntilNanos);
                } else if (partial != null || pending != null) {
                    listener.stats().headTimeouts++;
                    rejectHeadTimeout();
                } else if (unwrittenBytes() > 0) {
                    writesStalled(nowNanos);
                } else {
                    close();
                }
            }
            case BODY -> {
                if (requestPaused && !writable()) {
                    writesStalled(nowNanos);
                    return;
                }
                listener.stats().bodyTimeouts++;
                cancel("body-timeout", responseStarted ? 0 : 408);
                if (responseStarted) {
                    close();
                } else {
                    keepAlive = false;
                    local(withPage(LocalResponse.error(408, "body-timeout", /* close= */ true)));
                }
            }
            case WAITING, TUNNEL, LINGERING -> writesStalled(nowNanos);
            case CLOSED -> {}
        }
    }

    private void rejectHeadTimeout() {
        byte[] head = partial == null ? new byte[0] : Arrays.copyOf(partial.bytes, partial.length);
        partial = null;
        keepAlive = false;
        http11 = true;
        worker.logUnreadable(listener.listener(), client, "HTTP/1.1", 408, "head-timeout", head, head.length);
        headRequest = false;
        local(withPage(LocalResponse.error(408, "head-timeout", /* close= */ true)), HeaderEdits.NONE);
    }

    private LocalResponse withPage(LocalResponse error) {
        return listener.listener().withErrorPage(error);
    }

    private void watchWrites(long nowNanos) {
        pendingWriteBytes = unwrittenBytes() - writeProgress();
        worker.wheel().arm(timer, nowNanos + Downstream.WRITE_TIMEOUT_FACTOR * listener.bodyTimeoutNanos());
    }

    /** Handles the write timeout. A slow reader keeps its connection as long as writes make progress. */
    private void writesStalled(long nowNanos) {
        long left = unwrittenBytes();
        if (left > 0 && left - writeProgress() != pendingWriteBytes) {
            watchWrites(nowNanos);
            return;
        }
        if (state != State.LINGERING) {
            listener.stats().bodyTimeouts++;
            cancel("client-stalled", 0);
        }
        close();
    }

    /** Returns how much of the oldest unwritten buffer or file region has been written. */
    private long writeProgress() {
        ChannelOutboundBuffer outbound = requireContext().channel().unsafe().outboundBuffer();
        return outbound == null ? 0 : outbound.currentProgress();
    }

    private long unwrittenBytes() {
        ChannelOutboundBuffer outbound = requireContext().channel().unsafe().outboundBuffer();
        return outbound == null ? 0 : outbound.totalPendingWriteBytes();
    }

    @Override
    public boolean isListenerRemoved() {
        return listener.isRemoved();
    }

    /**
     * Disables keep-alive, so that the next response has {@code Connection: close}. An idle connection stays open: the
     * client may be sending a request right now, and could not know whether it had been processed.
     */
    @Override
    public void drain() {
        keepAlive = false;
    }

    @Override
    public boolean isBusy() {
        return state != State.HEAD || partial != null || pending != null;
    }

    @Override
    public void addTo(ConnectionActivity total) {
        if (state != State.HEAD) {
            total.writing++;
        } else if (isBusy()) {
            total.reading++;
        } else {
            total.waiting++;
        }
    }

    @Override
    public boolean isTunnel() {
        return upgraded;
    }

    /**
     * A WebSocket's client gets a Close frame. Its reply passes to the endpoint like any other frame, and the endpoint
     * then closes the connection (RFC 6455, section 7.1.1), so both sides see an orderly close.
     */
    @Override
    public void goAway() {
        if (frames == null || state != State.TUNNEL || tunnelEnded) {
            disconnect();
        } else if (!goingAway) {
            goingAway = true;
            writeCloseAtBoundary(frames);
            flush();
        }
    }

    private void releasePending() {
        ByteBuf waiting = pending;
        if (waiting != null) {
            pending = null;
            waiting.release();
        }
    }

    @Override
    public void visitRequests(OpenRequestVisitor visitor) {
        if (exchange != null) {
            exchange.visit(visitor);
        }
    }

    @Override
    public void addFollowersTo(List<TiedTraffic> all) {
        if (exchange != null && exchange.active()) {
            all.add(exchange.follower());
        }
    }

    @Override
    public void disconnect() {
        cancel("drain", 0);
        close();
    }

    private ChannelHandlerContext requireContext() {
        ChannelHandlerContext handlerContext = context;
        if (handlerContext == null) {
            throw new IllegalStateException("not in a pipeline");
        }
        return handlerContext;
    }
}
