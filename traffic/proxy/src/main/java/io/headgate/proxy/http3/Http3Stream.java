package io.headgate.proxy.http3;

import io.headgate.http.BodyFraming;
import io.headgate.http.HeadError;
import io.headgate.http.Http2HeadTranslator;
import io.headgate.http.RequestHead;
import io.headgate.http.RequestMethod;
import io.headgate.http.ResponseHead;
import io.headgate.http.Trailers;
import io.headgate.proxy.exchange.Downstream;
import io.headgate.proxy.exchange.Exchange;
import io.headgate.proxy.http2.Http2FloodLimiter;
import io.headgate.proxy.io.TimerWheel;
import io.headgate.proxy.message.ByteSink;
import io.headgate.proxy.message.HeaderEdits;
import io.headgate.proxy.message.LocalResponse;
import io.headgate.proxy.message.RequestHeaderLookup;
import io.headgate.proxy.worker.DownstreamConnection;
import io.headgate.proxy.worker.HttpWorkerListener;
import io.headgate.proxy.worker.ProxyWorker;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.netty.channel.socket.ChannelInputShutdownReadComplete;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http3.Http3DataFrame;
import io.netty.handler.codec.http3.Http3ErrorCode;
import io.netty.handler.codec.http3.Http3Exception;
import io.netty.handler.codec.http3.Http3Headers;
import io.netty.handler.codec.http3.Http3HeadersFrame;
import io.netty.handler.codec.quic.QuicException;
import io.netty.handler.codec.quic.QuicStreamChannel;
import io.netty.util.AsciiString;
import io.netty.util.ReferenceCountUtil;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The stream of one request on a client's HTTP/3 connection. Confined to one event loop.
 *
 * <p>Closing Netty's channel would end the response as if it were complete, so every early end resets the stream first.
 */
final class Http3Stream extends ChannelInboundHandlerAdapter implements Downstream, Http3Output.Listener {
    private static final String PROTOCOL = "HTTP/3";

    // After an early response, the rest of the request is discarded for as long as with HTTP/2.
    private static final long LINGER_TIME_NANOS = 30_000_000_000L;
    private static final long LINGER_TIMEOUT_NANOS = 3_000_000_000L;

    /** An ordinary client may send a few reserved frames with a request, and end it with an empty one. */
    private static final int FREE_OVERHEAD_FRAMES = 4;

    /** Writing copies a local body to native memory, so a client that does not read gets it in parts of this size. */
    private static final int LOCAL_PART_BYTES = 32 << 10;

    /** The methods that are forwarded before it is known whether they have a body. */
    private static final List<AsciiString> STREAMING_METHODS = List.of(
            AsciiString.cached("POST"),
            AsciiString.cached("PUT"),
            AsciiString.cached("PATCH"),
            AsciiString.cached("CONNECT"));

    private enum Response {
        NONE,
        STARTED,
        /** The exchange has written all of it. */
        WRITTEN,
        /** QUIC has accepted all of it. */
        SENT
    }

    private final Http3Connection parent;
    private final ProxyWorker worker;
    private final HttpWorkerListener listener;
    private final QuicStreamChannel channel;
    private final Exchange exchange;
    private final Http3Output output;
    private final TimerWheel.Timer timer = new TimerWheel.Timer() {
        @Override
        public void expired(long nowNanos) {
            timedOut();
        }
    };

    /** The head until the exchange starts, and later the trailers until the request ends. */
    private @Nullable Http3Headers fields;

    /** Null until the head has been read. */
    private @Nullable DownstreamConnection client;

    /** The unwritten rest of a large local response. It wraps an array, and needs no release. */
    private @Nullable ByteBuf localBody;

    private Response response = Response.NONE;
    private long startNanos;
    private long lingerUntilNanos;
    private long seenProgress;

    /** This stream's part of the connection's count. */
    private long undecodedBytes;

    private boolean isHeadRequest;
    private boolean isGrpc;
    private boolean hasRequestEnded;
    private boolean hasUnflushedRequest;
    private boolean isBlocked;
    private boolean isWaiting;
    private long waitingSinceNanos;
    private long waitedNanos;
    private boolean isPaused;
    private boolean isTimingWrites;
    private boolean isClosed;

    Http3Stream(Http3Connection parent, QuicStreamChannel channel) {
        this.parent = parent;
        this.channel = channel;
        worker = parent.worker;
        listener = parent.listener;
        exchange = new Exchange(worker, this);
        channel.pipeline().addFirst("raw", new RawInput());
        output = new Http3Output(parent.transport, channel.pipeline().firstContext(), this);
    }

    long id() {
        return channel.streamId();
    }

    Exchange exchange() {
        return exchange;
    }

    boolean isOf(DownstreamConnection connection) {
        return connection.equals(client);
    }

    // -----------------------------------------------------------------------------------------------------------------
    // From the client.

    @Override
    public void handlerAdded(ChannelHandlerContext context) {
        if (parent.admit(this)) {
            worker.wheel().arm(timer, worker.recentNanos() + listener.headTimeoutNanos());
        } else {
            reset(Http3ErrorCode.H3_REQUEST_REJECTED);
            parent.charge(Http2FloodLimiter.RESET_STREAM);
        }
    }

    /** Checks the stream's bytes before Netty decodes them. */
    private final class RawInput extends ChannelInboundHandlerAdapter {
        private final FrameScanner scanner = new FrameScanner();
        private int freeFrames = FREE_OVERHEAD_FRAMES;

        @Override
        public void channelRead(ChannelHandlerContext context, Object data) {
            if (!isClosed && data instanceof ByteBuf bytes) {
                freeFrames -= scanner.scan(bytes);
                if (freeFrames < 0) {
                    parent.charge(-freeFrames * Http2FloodLimiter.OVERHEAD_FRAME);
                    freeFrames = 0;
                }
                undecoded(scanner.heldBytes());
            }
            if (isClosed) {
                ReferenceCountUtil.release(data);
            } else {
                context.fireChannelRead(data);
            }
        }

        @Override
        public void userEventTriggered(ChannelHandlerContext context, Object event) {
            // Otherwise the endpoint would get a truncated body as a complete one (RFC 9114, section 7.1).
            if (event instanceof ChannelInputShutdownEvent && !isClosed && scanner.isWithinFrame()) {
                fail(Http3ErrorCode.H3_FRAME_ERROR, "malformed-stream");
                parent.fail(Http3ErrorCode.H3_FRAME_ERROR);
            }
            context.fireUserEventTriggered(event);
        }
    }

    private void undecoded(long bytes) {
        if (!isClosed) {
            long added = bytes - undecodedBytes;
            undecodedBytes = bytes;
            parent.countUndecoded(added);
        }
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object frame) {
        if (isClosed) {
            ReferenceCountUtil.release(frame);
        } else if (frame instanceof Http3HeadersFrame headers) {
            if (client == null && fields != null) {
                // These are trailers, right behind the head.
                start(/* hasBody= */ true);
            }
            fields = headers.headers();
        } else if (frame instanceof Http3DataFrame data && data.content().isReadable()) {
            received(data.content());
        } else {
            ReferenceCountUtil.release(frame);
        }
    }

    private void received(ByteBuf data) {
        if (client == null) {
            start(/* hasBody= */ true);
        }
        if (isClosed || !exchange.active()) {
            data.release();
        } else {
            hasUnflushedRequest = true;
            exchange.requestData(data);
        }
        armTimer();
    }

    @Override
    public void channelReadComplete(ChannelHandlerContext context) {
        // The end of the stream can come in a later packet than the head. A GET must not become chunked for that.
        if (client == null && fields != null && !isClosed && !channel.isInputShutdown() && mayHaveBody(fields)) {
            start(/* hasBody= */ true);
        }
        flushRequest();
    }

    private static boolean mayHaveBody(Http3Headers head) {
        return head.contains(HttpHeaderNames.CONTENT_LENGTH)
                || STREAMING_METHODS.stream().anyMatch(method -> method.contentEquals(head.method()));
    }

    private void flushRequest() {
        if (hasUnflushedRequest) {
            hasUnflushedRequest = false;
            exchange.flushRequest();
        }
    }

    /** Netty passes this event on only if the body's length is the one that the head has announced. */
    @Override
    public void userEventTriggered(ChannelHandlerContext context, Object event) {
        if (!(event instanceof ChannelInputShutdownReadComplete) || isClosed) {
            return;
        }
        hasRequestEnded = true;
        if (client == null) {
            start(/* hasBody= */ false);
        } else if (response == Response.SENT) {
            close();
        } else {
            endBody();
        }
    }

    private void endBody() {
        Trailers trailers = null;
        if (fields != null) {
            Http2HeadTranslator translator = worker.http2Translator();
            translator.startTrailers(listener.limits().headBytes());
            translate(fields, translator);
            trailers = Trailers.ofRequests(listener.limits());
            if (translator.finishTrailers() != Http2HeadTranslator.Outcome.GOOD
                    || !trailers.parse(translator.bytes(), translator.length())) {
                malformed();
                return;
            }
        }
        armTimer();
        if (exchange.active() && !exchange.requestComplete()) {
            hasUnflushedRequest = true;
            exchange.requestEnd(trailers);
            flushRequest();
        }
    }

    private static void translate(Http3Headers section, Http2HeadTranslator translator) {
        for (Map.Entry<CharSequence, CharSequence> field : section) {
            AsciiString name = AsciiString.of(field.getKey());
            AsciiString value = AsciiString.of(field.getValue());
            int nameFrom = name.arrayOffset();
            int from = value.arrayOffset();
            translator.field(
                    name.array(), nameFrom, nameFrom + name.length(), value.array(), from, from + value.length());
        }
    }

    private void start(boolean hasBody) {
        Http3Headers section = fields;
        fields = null;
        client = parent.client();
        if (section == null) {
            malformed();
            return;
        }
        if (parent.transport.isOver(id())) {
            cancel();
            return;
        }
        Http2HeadTranslator translator = worker.http2Translator();
        translator.startRequest(listener.limits().headBytes());
        translate(section, translator);
        Http2HeadTranslator.Outcome outcome = translator.finishRequest(!hasBody);
        if (outcome == Http2HeadTranslator.Outcome.MALFORMED) {
            malformed();
            return;
        }
        parent.credit(Http2FloodLimiter.REQUEST);
        RequestHead head = listener.head();
        head.reset();
        if (outcome == Http2HeadTranslator.Outcome.TOO_LARGE) {
            reject(client, HeadError.HEAD_TOO_LARGE);
        } else if (head.parse(translator.bytes(), 0, translator.length()) == RequestHead.INVALID) {
            reject(client, head.error());
        } else {
            listener.stats().requests++;
            listener.stats().http3Requests++;
            startNanos = System.nanoTime();
            isHeadRequest = head.method() == RequestMethod.HEAD;
            isGrpc = head.framing() != BodyFraming.NONE && RequestHeaderLookup.isGrpc(head);
            armTimer();
            exchange.start(listener, head, client, startNanos);
        }
    }

    private void reject(DownstreamConnection from, HeadError error) {
        listener.stats().refusedHead(error);
        worker.logUnreadable(listener.listener(), from, PROTOCOL, error.status(), error.code(), new byte[0], 0);
        local(listener.listener().withErrorPage(LocalResponse.error(error.status(), error.code())));
    }

    @Override
    public void pauseRequest() {
        isPaused = true;
        channel.config().setAutoRead(false);
        armTimer();
    }

    @Override
    public void resumeRequest() {
        // Netty would deliver the buffered data within this call, which the exchange does not expect.
        if (!isClosed && isPaused) {
            isPaused = false;
            worker.loop().execute(this::read);
        }
    }

    @Override
    public long windowGrowthBytes() {
        return parent.transport.windowGrowthBytes();
    }

    private void read() {
        if (!isClosed && !isPaused) {
            parent.transport.sendSoon();
            channel.config().setAutoRead(true);
            armTimer();
        }
    }

    // -----------------------------------------------------------------------------------------------------------------
    // The response.

    @Override
    public String protocol(RequestHead request) {
        return PROTOCOL;
    }

    @Override
    public boolean acceptsRawChunks() {
        return false;
    }

    private ByteSink section() {
        return QpackFields.begin(worker.headSink());
    }

    @Override
    public void informational(ResponseHead head) {
        ByteSink section = section();
        QpackFields.WRITER.response(section, head, HeaderEdits.NONE, /* setCookie= */ null);
        output.headers(section, Unpooled.EMPTY_BUFFER, 0, 0, /* end= */ false);
    }

    @Override
    public void head(ResponseHead head, ByteBuf in, int bodyFrom, int bodyLength, boolean end) {
        parent.concurrencyLimiter.recordLatency(exchange.headLatencyNanos());
        ByteSink section = section();
        QpackFields.WRITER.response(section, head, exchange.responseEdits(), exchange.setCookie());
        advance(end ? Response.WRITTEN : Response.STARTED);
        output.headers(section, in, bodyFrom, bodyLength, end);
    }

    @Override
    public void data(ByteBuf data) {
        output.data(data);
    }

    @Override
    public void end(@Nullable Trailers trailers) {
        if (trailers != null) {
            exchange.responseEdits().dropFrom(trailers);
        }
        advance(Response.WRITTEN);
        if (trailers == null || trailers.headerCount() == 0) {
            output.end();
        } else {
            ByteSink section = section();
            QpackFields.WRITER.trailers(section, trailers);
            output.headers(section, Unpooled.EMPTY_BUFFER, 0, 0, /* end= */ true);
        }
    }

    @Override
    public void local(LocalResponse response) {
        ByteSink section = section();
        QpackFields.WRITER.local(section, response, exchange.responseEdits());
        advance(Response.WRITTEN);
        byte[] body = response.body();
        int length = isHeadRequest ? 0 : body.length;
        if (length <= LOCAL_PART_BYTES) {
            output.headers(section, Unpooled.wrappedBuffer(body), 0, length, /* end= */ true);
        } else {
            output.headers(section, Unpooled.EMPTY_BUFFER, 0, 0, /* end= */ false);
            localBody = Unpooled.wrappedBuffer(body);
            writeLocalBody(localBody);
        }
        // An error closes a connection only because HTTP/1 cannot find the next request.
        if (response.close() && response.status() < 400) {
            parent.drain();
        }
    }

    private void writeLocalBody(ByteBuf rest) {
        while (rest.isReadable() && writable()) {
            output.data(rest.readRetainedSlice(Math.min(rest.readableBytes(), LOCAL_PART_BYTES)));
        }
        if (!rest.isReadable()) {
            localBody = null;
            output.end();
        }
    }

    private void advance(Response next) {
        response = next;
        if (next == Response.WRITTEN) {
            exchange.removeTimer();
        }
        armTimer();
    }

    @Override
    public void flush() {
        // The connection sends at the end of the loop's iteration.
    }

    @Override
    public boolean writable() {
        isBlocked = !isClosed && !output.isWritable();
        return !isBlocked;
    }

    @Override
    public void queued() {
        if (!isWaiting) {
            isWaiting = true;
            waitingSinceNanos = worker.recentNanos();
        }
        armTimer();
    }

    /** Returns how long parts of the response have waited for the client. */
    long waitedNanos() {
        return waitedNanos + (isWaiting ? worker.recentNanos() - waitingSinceNanos : 0);
    }

    @Override
    public void dequeued() {
        if (isBlocked && output.isWritable()) {
            isBlocked = false;
            parent.unblocked(this);
        }
        if (output.isEmpty()) {
            waitedNanos = waitedNanos();
            isWaiting = false;
            armTimer();
        }
    }

    void resumeResponse() {
        if (isClosed) {
            return;
        }
        if (localBody != null) {
            writeLocalBody(localBody);
        } else if (exchange.active()) {
            exchange.downstreamWritable();
        }
    }

    /** A client that is still sending gets time to stop, except for gRPC and during a drain. */
    @Override
    public void sentEnd() {
        response = Response.SENT;
        // A response pays for the client's control frames. A request's body must not, or one byte would pay for a
        // reset.
        parent.credit(Http2FloodLimiter.DATA);
        if (hasRequestEnded || isGrpc || parent.isDraining()) {
            close();
        } else {
            lingerUntilNanos = worker.recentNanos() + LINGER_TIME_NANOS;
            resumeRequest();
            armTimer();
        }
    }

    // -----------------------------------------------------------------------------------------------------------------
    // Early ends.

    /** The exchange may be in the middle of a write, so it learns of this afterwards. */
    @Override
    public void writeFailed() {
        if (!isClosed) {
            worker.loop().execute(this::cancel);
        }
    }

    void cancelIfStopped() {
        if (isClosed) {
            return;
        }
        if (parent.transport.isOver(id())) {
            cancel();
        } else if (isPaused && !channel.isInputShutdown() && parent.transport.isInputFinished(id())) {
            // Netty reports a reset only to a stream that reads.
            parent.transport.sendSoon();
            channel.read();
        }
    }

    /** Stops discarding the rest of a request whose response has been sent. */
    void stopLingering() {
        if (response == Response.SENT) {
            close();
        }
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        if (cause instanceof Http3Exception error && error.errorCode() != Http3ErrorCode.H3_MESSAGE_ERROR) {
            parent.countFailure(); // Netty closes the connection.
        } else if (cause instanceof IOException || cause instanceof QuicException) {
            cancel();
        } else {
            malformed();
        }
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
        cancel();
    }

    /** Handles a stream that the client has reset or stopped. */
    private void cancel() {
        if (isClosed) {
            return;
        }
        if (response == Response.SENT) {
            close();
            return;
        }
        if (exchange.active() && response == Response.NONE) {
            parent.concurrencyLimiter.abandoned(startNanos, System.nanoTime());
        }
        fail(Http3ErrorCode.H3_REQUEST_CANCELLED, "client-gone");
        parent.charge(Http2FloodLimiter.RESET_STREAM);
    }

    private void malformed() {
        if (!isClosed) {
            listener.stats().malformedStreams++;
            if (exchange.active() && response == Response.NONE) {
                parent.concurrencyLimiter.abandoned(startNanos, System.nanoTime());
            }
            fail(Http3ErrorCode.H3_MESSAGE_ERROR, "malformed-stream");
            parent.charge(Http2FloodLimiter.RESET_STREAM);
        }
    }

    void connectionClosed() {
        fail(Http3ErrorCode.H3_REQUEST_CANCELLED, parent.isDisconnected() ? "drain" : "client-gone");
    }

    private void fail(Http3ErrorCode code, String reason) {
        reset(code);
        exchange.cancel(reason, /* localStatus= */ 0);
        exchange.removeTimer();
    }

    @Override
    public void abort() {
        exchange.removeTimer();
        reset(Http3ErrorCode.H3_INTERNAL_ERROR);
    }

    private void reset(Http3ErrorCode code) {
        if (!isClosed) {
            release(/* hasResponse= */ false);
            channel.shutdown(code.code());
            closeChannel();
        }
    }

    /** Ends a stream whose response has been sent. */
    private void close() {
        if (!isClosed) {
            release(/* hasResponse= */ true);
            if (!channel.isInputShutdown()) {
                channel.shutdownInput(Http3ErrorCode.H3_NO_ERROR.code());
                closeChannel();
            }
        }
    }

    private void release(boolean hasResponse) {
        isClosed = true;
        parent.countUndecoded(-undecodedBytes);
        worker.wheel().remove(timer);
        parent.streamClosed(this, hasResponse);
    }

    /** Deferred, because Netty may be iterating over the stream's queue or over the connection's streams. */
    private void closeChannel() {
        worker.loop().execute(() -> {
            channel.close();
            parent.transport.forget(id());
        });
    }

    // -----------------------------------------------------------------------------------------------------------------
    // Timeouts.

    /** Starts the timeout for what the stream waits for now. That of the head runs from the start. */
    private void armTimer() {
        if (isClosed || client == null) {
            return;
        }
        long nowNanos = worker.recentNanos();
        if (!output.isEmpty()) {
            if (!isTimingWrites) {
                isTimingWrites = true;
                seenProgress = output.progress();
                worker.wheel().arm(timer, nowNanos + WRITE_TIMEOUT_FACTOR * listener.bodyTimeoutNanos());
            }
            return;
        }
        isTimingWrites = false;
        if (response == Response.SENT) {
            worker.wheel().arm(timer, nowNanos + Math.min(LINGER_TIMEOUT_NANOS, lingerUntilNanos - nowNanos));
        } else if (response == Response.NONE && !hasRequestEnded && !isPaused) {
            // It ends with the response head, because a bidirectional stream may stay open indefinitely.
            worker.wheel().arm(timer, System.nanoTime() + listener.bodyTimeoutNanos());
        } else {
            worker.wheel().disarm(timer);
        }
    }

    private void timedOut() {
        if (client == null) {
            listener.stats().headTimeouts++;
            reset(Http3ErrorCode.H3_REQUEST_INCOMPLETE);
        } else if (isTimingWrites && output.progress() != seenProgress) {
            isTimingWrites = false;
            armTimer();
        } else if (isTimingWrites) {
            listener.stats().bodyTimeouts++;
            fail(Http3ErrorCode.H3_REQUEST_CANCELLED, "client-stalled");
        } else if (response == Response.SENT) {
            close();
        } else {
            listener.stats().bodyTimeouts++;
            exchange.cancel("body-timeout", 408);
            local(listener.listener().withErrorPage(LocalResponse.error(408, "body-timeout")));
        }
    }
}
