package io.headgate.proxy.cgi;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.util.Objects.requireNonNull;

import io.headgate.http.BodyFraming;
import io.headgate.http.ResponseHead;
import io.headgate.http.Trailers;
import io.headgate.proxy.cgi.CgiCodec.Part;
import io.headgate.proxy.io.HttpChannelOptions;
import io.headgate.proxy.message.LocalResponse;
import io.headgate.proxy.upstream.AttemptFailure;
import io.headgate.proxy.upstream.ExclusiveConnection;
import io.headgate.proxy.upstream.ExclusiveConnections;
import io.headgate.proxy.upstream.UpstreamCallback;
import io.headgate.proxy.worker.ProxyWorker;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.netty.channel.socket.ChannelOutputShutdownEvent;
import io.netty.channel.socket.DuplexChannel;
import io.netty.handler.ssl.SslHandler;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A FastCGI or uwsgi connection, which carries one request and then closes. The request's body must have a known
 * length. Confined to one event loop.
 */
public final class CgiUpstream extends ChannelInboundHandlerAdapter implements ExclusiveConnection {
    /** Room for the record headers around one read's worth of a body. */
    private static final int FRAMING_BYTES = 32;

    private static final long UNKNOWN_LENGTH = -1;

    private enum State {
        CONNECTING,
        /** The response's head is not complete. */
        HEAD,
        BODY,
        CLOSED
    }

    private final ProxyWorker worker;
    private final ExclusiveConnections upstream;
    private final long createdNanos = System.nanoTime();
    private final ErrorOutputLog errorLog;
    private final CgiCodec codec;
    private final CgiResponseParser parser = new CgiResponseParser();
    private @Nullable ChannelHandlerContext context;
    private @Nullable UpstreamCallback caller;
    private State state = State.CONNECTING;
    private long bodyLeft;
    /** Null unless chunks are the only possible sign of the body's end. */
    private @Nullable ChunkedOutput chunks;
    /** Whether the rest of the request is discarded, so that a client that is still sending gets the response. */
    private boolean discardsRequest;

    public CgiUpstream(ProxyWorker worker, ExclusiveConnections upstream, ErrorOutputLog errorLog) {
        this.worker = worker;
        this.upstream = upstream;
        this.errorLog = errorLog;
        codec = CgiCodec.of(upstream.pool().protocol());
    }

    // -----------------------------------------------------------------------------------------------------------------
    // Lifecycle.

    @Override
    public void reserve(UpstreamCallback caller) {
        this.caller = caller;
    }

    @Override
    public void connected(Channel channel) {
        if (!channel.isActive()) {
            connectFailed();
        } else if (caller == null) {
            detach();
        } else {
            begin(caller);
        }
    }

    @Override
    public void connectFailed() {
        fail(AttemptFailure.CONNECT);
    }

    @Override
    public void begin(UpstreamCallback next) {
        caller = next;
        state = State.HEAD;
        upstream.stats().requests++;
        next.attach(this);
    }

    @Override
    public void becameIdle() {
        throw new IllegalStateException("a CGI connection is never reused");
    }

    @Override
    public void close() {
        if (context != null) {
            context.close();
        }
    }

    @Override
    public void cancel() {
        boolean wasReserved = caller != null;
        caller = null;
        if (state != State.CONNECTING) {
            detach();
        } else if (wasReserved) {
            upstream.abandoned(this, createdNanos);
        }
    }

    /** Closes the connection, and returns the caller that it had. */
    private @Nullable UpstreamCallback detach() {
        UpstreamCallback last = caller;
        caller = null;
        if (state != State.CLOSED) {
            state = State.CLOSED;
            discardsRequest = true;
            close();
            upstream.closed(this, /* wasIdle= */ false);
        }
        return last;
    }

    private void finish(Consumer<UpstreamCallback> lastCall) {
        UpstreamCallback last = detach();
        if (last != null) {
            lastCall.accept(last);
            last.flushResponse();
        }
    }

    private void fail(AttemptFailure failure) {
        finish(last -> last.attemptFailed(failure));
    }

    // -----------------------------------------------------------------------------------------------------------------
    // The request.

    @Override
    public boolean acceptsRawChunks() {
        return false;
    }

    @Override
    public void sendHead(ByteBuf head, boolean end) {
        String text = head.toString(ISO_8859_1);
        head.release();
        UpstreamCallback from = requireNonNull(caller);
        Map<String, String> variables = CgiVariables.of(text, codec.sendsPathInfo(), from.cgiVariables());
        ByteBuf out = worker.allocator().ioBuffer(text.length() + 1024);
        if (!codec.writeHead(variables, out)) {
            out.release();
            discardsRequest = true;
            // Later, because the caller is still inside attach.
            worker.loop().execute(() -> finish(last -> last.reject(LocalResponse.error(431, "variables-too-large"))));
        } else if (end) {
            codec.writeEnd(out);
            write(out);
        } else {
            write(out);
            ExpectContinue.respond(text, from, worker);
        }
    }

    @Override
    public void sendData(ByteBuf data) {
        if (!discardsRequest) {
            ByteBuf out = worker.allocator().ioBuffer(data.readableBytes() + FRAMING_BYTES);
            codec.writeBody(data, out);
            write(out);
        }
        data.release();
    }

    @Override
    public void sendEnd(@Nullable Trailers trailers) {
        if (!discardsRequest) {
            ByteBuf out = worker.allocator().ioBuffer(FRAMING_BYTES);
            codec.writeEnd(out);
            write(out);
        }
    }

    private void write(ByteBuf data) {
        channel().write(data, channel().voidPromise());
    }

    @Override
    public void flush() {
        channel().flush();
    }

    @Override
    public boolean writable() {
        return discardsRequest || worker.buffers().isWritable(channel());
    }

    @Override
    public void channelWritabilityChanged(ChannelHandlerContext context) {
        if (!context.channel().isWritable()) {
            context.flush();
        } else if (caller != null) {
            caller.upstreamWritable();
        }
    }

    // -----------------------------------------------------------------------------------------------------------------
    // The response.

    @Override
    public void pauseResponse() {
        channel().config().setAutoRead(false);
    }

    @Override
    public void resumeResponse() {
        channel().config().setAutoRead(true);
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        ByteBuf in = (ByteBuf) message;
        try {
            // Continues after the response is complete: the error output that explains it may be in the same read.
            boolean hasMore = state != State.CLOSED;
            while (hasMore) {
                hasMore = accept(codec.read(in));
            }
        } finally {
            in.release();
        }
        if (caller != null) {
            caller.flushResponse();
        }
    }

    /** Returns whether another part may follow in the same input. */
    private boolean accept(Part part) {
        switch (part) {
            case Part.Output(var bytes) -> output(bytes);
            case Part.ErrorOutput(var bytes) ->
                errorLog.write(upstream.pool().name(), upstream.endpoint().label(), bytes, System.nanoTime());
            case Part.Signal.END -> outputEnded(AttemptFailure.BAD_RESPONSE);
            case Part.Signal.MALFORMED -> fail(AttemptFailure.BAD_RESPONSE);
            case Part.Signal.MORE -> {}
        }
        return !(part instanceof Part.Signal);
    }

    private void output(ByteBuf bytes) {
        if (state == State.HEAD) {
            switch (parser.read(bytes)) {
                case COMPLETE -> head(parser.head(), requireNonNull(caller));
                case INVALID -> fail(AttemptFailure.BAD_RESPONSE);
                case INCOMPLETE -> {}
            }
        }
        if (state != State.BODY || !bytes.isReadable()) {
            return;
        }
        if (chunks == null) {
            body(bytes, requireNonNull(caller));
            return;
        }
        switch (chunks.read(bytes)) {
            case COMPLETE -> finish(last -> last.responseEnd(/* trailers= */ null));
            case INVALID -> fail(AttemptFailure.BAD_RESPONSE);
            case INCOMPLETE -> {}
        }
    }

    private void head(byte[] bytes, UpstreamCallback to) {
        ResponseHead head = worker.responseHead();
        head.reset();
        if (head.parse(bytes, 0, bytes.length, to.method()) != bytes.length) {
            fail(AttemptFailure.BAD_RESPONSE);
            return;
        }
        bodyLeft = head.framing() == BodyFraming.LENGTH ? head.contentLength() : UNKNOWN_LENGTH;
        if (head.framing() == BodyFraming.NONE || bodyLeft == 0) {
            // Not finish(): closing first could start the next request, which reuses the worker's head.
            caller = null;
            to.responseHead(head, Unpooled.EMPTY_BUFFER, 0, 0, /* end= */ true);
            to.flushResponse();
            detach();
        } else {
            state = State.BODY;
            if (bodyLeft == UNKNOWN_LENGTH && codec.endsWithConnection() && parser.claimsChunks()) {
                chunks = new ChunkedOutput(this::payload);
            }
            to.responseHead(head, Unpooled.EMPTY_BUFFER, 0, 0, /* end= */ false);
        }
    }

    @Override
    public boolean isCloseDelimited() {
        return bodyLeft == UNKNOWN_LENGTH && chunks == null && codec.endsWithConnection();
    }

    private void body(ByteBuf bytes, UpstreamCallback to) {
        int length = bytes.readableBytes();
        if (bodyLeft != UNKNOWN_LENGTH) {
            length = (int) Math.min(length, bodyLeft);
            bodyLeft -= length;
        }
        to.responseData(bytes.readRetainedSlice(length));
        if (bodyLeft == 0) {
            finish(last -> last.responseEnd(/* trailers= */ null));
        }
    }

    /** The caller may cancel between two chunks of one read. */
    private void payload(ByteBuf data) {
        if (caller == null) {
            data.release();
        } else {
            caller.responseData(data);
        }
    }

    /** Completes a body without a length or chunks. Any other response would be complete by now, and is truncated. */
    private void outputEnded(AttemptFailure ifTruncated) {
        if (state == State.BODY && bodyLeft == UNKNOWN_LENGTH && (chunks == null || chunks.end())) {
            finish(last -> last.responseEnd(/* trailers= */ null));
        } else {
            fail(ifTruncated);
        }
    }

    // -----------------------------------------------------------------------------------------------------------------
    // The channel.

    @Override
    public void handlerAdded(ChannelHandlerContext context) {
        this.context = context;
        // An application may respond and close without reading the body. Its response is still to be read then.
        context.channel().config().setAutoClose(false);
        HttpChannelOptions.deferEndOfInput(context.channel());
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext context, Object event) {
        if (event instanceof ChannelInputShutdownEvent) {
            SslHandler tls = context.pipeline().get(SslHandler.class);
            if (codec.endsWithConnection()
                    && (tls == null || tls.sslCloseFuture().isSuccess())) {
                outputEnded(AttemptFailure.RESET);
            } else {
                fail(AttemptFailure.RESET);
            }
        } else if (event instanceof ChannelOutputShutdownEvent) {
            discardsRequest = true;
            if (caller != null) {
                caller.upstreamWritable();
            }
        }
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
        // While connecting, the dialer reports the failure.
        if (state != State.CONNECTING) {
            fail(AttemptFailure.RESET);
        }
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        worker.connectionError(context.channel(), cause);
        boolean isWriteFailure =
                !discardsRequest && context.channel() instanceof DuplexChannel duplex && duplex.isOutputShutdown();
        if (state == State.CONNECTING) {
            context.close();
        } else if (!isWriteFailure) {
            fail(AttemptFailure.RESET);
        }
    }

    private Channel channel() {
        return requireNonNull(context).channel();
    }
}
