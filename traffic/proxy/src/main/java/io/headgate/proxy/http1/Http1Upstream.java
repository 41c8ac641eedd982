package io.headgate.proxy.http1;

import io.headgate.http.BodyFraming;
import io.headgate.http.ChunkedScanner;
import io.headgate.http.ResponseHead;
import io.headgate.http.Trailers;
import io.headgate.proxy.io.HalfClose;
import io.headgate.proxy.io.HttpChannelOptions;
import io.headgate.proxy.io.TimerWheel;
import io.headgate.proxy.upstream.AttemptFailure;
import io.headgate.proxy.upstream.ConnectionSet;
import io.headgate.proxy.upstream.ExclusiveConnection;
import io.headgate.proxy.upstream.ExclusiveConnections;
import io.headgate.proxy.upstream.UpstreamCallback;
import io.headgate.proxy.upstream.UpstreamStream;
import io.headgate.proxy.worker.ProxyWorker;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.netty.channel.socket.ChannelOutputShutdownEvent;
import io.netty.channel.socket.DuplexChannel;
import io.netty.handler.ssl.SslHandler;
import java.util.Arrays;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * An HTTP/1 connection to an endpoint, reused for successive requests. Confined to one event loop.
 *
 * <p>Bytes that come without a request, or after a response, poison a connection: it is closed, not reused, so that no
 * client ever gets another's response.
 */
public final class Http1Upstream extends ChannelInboundHandlerAdapter
        implements ExclusiveConnection, ChunkedCoding.Receiver {
    private static final int INITIAL_PARSE_BYTES = 2048;

    private enum State {
        CONNECTING,
        IDLE,
        /** A request has been sent, and its response head is not complete yet. */
        HEAD,
        BODY,
        TUNNEL,
        CLOSED
    }

    /** Runs the idle timeout and, after the connection is reused, the delivery check. */
    private final class IdleTimer extends TimerWheel.Timer {
        @Override
        public void expired(long nowNanos) {
            if (state == State.IDLE) {
                close();
                // At once, or a request could take it before the channel reports that it has closed.
                closeNow(/* wasIdle= */ true);
            } else if (state == State.HEAD && !upstream.checkDelivery(Http1Upstream.this)) {
                armDeliveryCheck();
            }
        }
    }

    private final ExclusiveConnections upstream;
    private final long createdNanos = System.nanoTime();
    private final ProxyWorker worker;
    private final IdleTimer timer = new IdleTimer();
    private @Nullable ChannelHandlerContext context;
    private State state = State.CONNECTING;
    private @Nullable UpstreamCallback callback;

    /** The bytes of an incomplete response head, or null. */
    private byte @Nullable [] partial;

    private int partialLength;
    private @Nullable ResponseHead partialHead;

    private boolean encodeChunks;
    private boolean rawChunks;
    private boolean reusable;

    /** Whether the response was ever paused, so that a FIN may have been waiting behind it. */
    private boolean wasPaused;

    /** The idle time that the endpoint's last response allows. */
    private long announcedIdleNanos = Long.MAX_VALUE;

    private BodyFraming framing = BodyFraming.NONE;
    private long bodyRemaining;
    private @Nullable ChunkedScanner chunks;
    private boolean responsePaused;
    private @Nullable ByteBuf pending;
    private boolean requestEnded;
    private boolean inputEnded;
    /** Whether the input ended without an error or TLS truncation; meaningful once {@link #inputEnded}. */
    private boolean endedCleanly;
    /** Whether the output is shut down, after a failed write or by the proxy's own half-close. */
    private boolean outputEnded;
    /** Whether a read has failed. A later end of input then does not complete a close-delimited body. */
    private boolean broken;

    public Http1Upstream(ProxyWorker worker, ExclusiveConnections upstream) {
        this.upstream = upstream;
        this.worker = worker;
    }

    @Override
    public boolean acceptsRawChunks() {
        return true;
    }

    // -----------------------------------------------------------------------------------------------------------------
    // Lifecycle.

    @Override
    public void reserve(UpstreamCallback callback) {
        this.callback = callback;
    }

    @Override
    public void connected(Channel channel) {
        UpstreamCallback waiting = callback;
        if (!channel.isActive()) {
            connectFailed();
        } else if (waiting == null) {
            state = State.IDLE;
            upstream.release(this);
        } else {
            begin(waiting);
        }
    }

    @Override
    public void connectFailed() {
        UpstreamCallback waiting = callback;
        callback = null;
        closeNow(false);
        if (waiting != null) {
            waiting.attemptFailed(AttemptFailure.CONNECT);
            waiting.flushResponse();
        }
    }

    @Override
    public void begin(UpstreamCallback next) {
        if (state == State.IDLE) {
            armDeliveryCheck();
        }
        callback = next;
        state = State.HEAD;
        requestEnded = false;
        encodeChunks = next.encodeRequestChunks();
        rawChunks = next.rawRequest();
        upstream.stats().requests++;
        next.attach(this);
    }

    private void armDeliveryCheck() {
        worker.wheel().arm(timer, worker.recentNanos() + ConnectionSet.DELIVERY_CHECK_NANOS);
    }

    @Override
    public void becameIdle() {
        long idleNanos = Math.min(upstream.pool().timeouts().idle().toNanos(), announcedIdleNanos);
        worker.wheel().arm(timer, System.nanoTime() + idleNanos);
    }

    @Override
    public void close() {
        ChannelHandlerContext handlerContext = context;
        if (handlerContext != null) {
            handlerContext.close();
        }
    }

    private void closeNow(boolean wasIdle) {
        if (state != State.CLOSED) {
            state = State.CLOSED;
            worker.wheel().remove(timer);
            ByteBuf unread = pending;
            if (unread != null) {
                pending = null;
                unread.release();
            }
            upstream.closed(this, wasIdle);
        }
    }

    // -----------------------------------------------------------------------------------------------------------------
    // The request.

    @Override
    public void sendHead(ByteBuf head, boolean end) {
        requestEnded = end;
        write(head);
    }

    @Override
    public void sendData(ByteBuf data) {
        if (outputEnded) {
            data.release();
        } else if (!encodeChunks || requestEnded) {
            // Data after the end of the request belongs to a tunnel, and is not chunked.
            write(data);
        } else if (data.isReadable()) {
            ChunkedCoding.write(requireContext(), worker, data);
        } else {
            data.release();
        }
    }

    @Override
    public void sendEnd(@Nullable Trailers trailers) {
        // A 101 may come before the end of the body; only the end after that is the tunnel's.
        boolean endsTunnel = state == State.TUNNEL && requestEnded;
        requestEnded = true;
        if (outputEnded) {
            return;
        }
        if (endsTunnel) {
            HalfClose.afterWrites(requireContext());
        } else if (encodeChunks) {
            write(ChunkedCoding.last(worker, trailers));
        } else if (rawChunks && trailers != null) {
            write(ChunkedCoding.trailers(worker, trailers));
        }
    }

    private void write(ByteBuf data) {
        ChannelHandlerContext handlerContext = requireContext();
        handlerContext.write(data, handlerContext.voidPromise());
    }

    @Override
    public void flush() {
        requireContext().flush();
    }

    @Override
    public boolean writable() {
        // After the output has shut down, the upload is discarded instead of paused, because many clients send the
        // whole request before they read the response.
        return outputEnded || worker.buffers().isWritable(requireContext().channel());
    }

    @Override
    public void pauseResponse() {
        if (!responsePaused) {
            responsePaused = true;
            wasPaused = true;
            requireContext().channel().config().setAutoRead(false);
        }
    }

    @Override
    public void resumeResponse() {
        if (!responsePaused) {
            return;
        }
        responsePaused = false;
        ByteBuf unread = pending;
        if (unread != null) {
            pending = null;
            read(unread);
        }
        if (!responsePaused && state != State.CLOSED) {
            requireContext().channel().config().setAutoRead(true);
            if (inputEnded) {
                inputEnded();
            }
        }
    }

    @Override
    public void cancel() {
        boolean wasReserved = callback != null;
        callback = null;
        if (state == State.CONNECTING) {
            // The attempt continues: its connection serves another request, or its failure is counted.
            if (wasReserved) {
                upstream.abandoned(this, createdNanos);
            }
            return;
        }
        if (state == State.HEAD) {
            upstream.checkDelivery(this);
        }
        if (state == State.TUNNEL && requestEnded && inputEnded) {
            closeAfterWrites();
        } else {
            close();
        }
    }

    /** Closes a tunnel that has ended in both directions, after pending writes or at the pool's idle timeout. */
    private void closeAfterWrites() {
        ChannelHandlerContext handlerContext = requireContext();
        closeNow(false);
        handlerContext.writeAndFlush(Unpooled.EMPTY_BUFFER).addListener(ChannelFutureListener.CLOSE);
        var guard = handlerContext
                .executor()
                .schedule(
                        () -> handlerContext.close(),
                        upstream.pool().timeouts().idle().toNanos(),
                        TimeUnit.NANOSECONDS);
        handlerContext.channel().closeFuture().addListener(_ -> guard.cancel(false));
    }

    // -----------------------------------------------------------------------------------------------------------------
    // The channel.

    @Override
    public void handlerAdded(ChannelHandlerContext context) {
        this.context = context;
        // An endpoint that rejects an upload may close without reading it all. The failed write must not close the
        // channel before the response has been read.
        context.channel().config().setAutoClose(false);
        HttpChannelOptions.deferEndOfInput(context.channel());
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        ByteBuf in = (ByteBuf) message;
        ByteBuf before = pending;
        if (before != null) {
            pending = null;
            in = worker.append(before, in);
        }
        read(in);
    }

    /** Returns whether {@code candidate} is still attached to this connection. */
    @SuppressWarnings("ReferenceEquality") // callbacks are compared by identity
    private boolean serves(UpstreamCallback candidate) {
        return callback == candidate;
    }

    /** Takes ownership of {@code in}, parses it, and flushes the resulting response data. */
    private void read(ByteBuf in) {
        UpstreamCallback reading = callback;
        if (reading == null) {
            in.release();
            close();
            return;
        }
        try {
            while (in.isReadable() && serves(reading) && !responsePaused && step(in, reading)) {}
        } catch (RuntimeException | Error e) {
            in.release();
            throw e;
        }
        if (in.isReadable() && serves(reading) && responsePaused) {
            pending = in;
        } else {
            in.release();
        }
        reading.flushResponse();
    }

    private boolean step(ByteBuf in, UpstreamCallback to) {
        return switch (state) {
            case HEAD -> head(in, to);
            case BODY ->
                switch (framing) {
                    case CHUNKED -> chunkedBody(in, to);
                    case LENGTH -> plainBody(in, to);
                    case UNTIL_CLOSE, NONE -> rest(in, to);
                };
            case TUNNEL -> rest(in, to);
            case CONNECTING, IDLE, CLOSED -> false;
        };
    }

    private boolean head(ByteBuf in, UpstreamCallback to) {
        byte[] bytes;
        ResponseHead head;
        int from;
        int end;
        byte[] begun = partial;
        ResponseHead begunHead = partialHead;
        int limit = UpstreamStream.RESPONSE_HEAD_LIMITS.headBytes() + 4;
        if (begun == null || begunHead == null) {
            head = worker.responseHead();
            head.reset();
            int readable = in.readableBytes();
            bytes = worker.headBytes(Math.min(readable, limit));
            int copied = Math.min(readable, INITIAL_PARSE_BYTES);
            in.getBytes(in.readerIndex(), bytes, 0, copied);
            end = head.parse(bytes, 0, copied, to.method());
            if (end == ResponseHead.INCOMPLETE && copied < readable) {
                int all = Math.min(readable, limit);
                in.getBytes(in.readerIndex() + copied, bytes, copied, all - copied);
                copied = all;
                end = head.parse(bytes, 0, copied, to.method());
            }
            from = 0;
            if (end == ResponseHead.INCOMPLETE) {
                ResponseHead own = new ResponseHead(UpstreamStream.RESPONSE_HEAD_LIMITS);
                partial = Arrays.copyOf(bytes, copied);
                partialLength = copied;
                partialHead = own;
                in.skipBytes(copied);
                return true;
            }
        } else {
            head = begunHead;
            int more = Math.min(in.readableBytes(), limit - partialLength);
            if (more <= 0) {
                fail(AttemptFailure.BAD_RESPONSE);
                return false;
            }
            from = partialLength;
            bytes = begun;
            if (from + more > bytes.length) {
                bytes = Arrays.copyOf(bytes, Math.max(from + more, from * 2));
                partial = bytes;
            }
            in.getBytes(in.readerIndex(), bytes, from, more);
            partialLength = from + more;
            end = head.parse(bytes, 0, partialLength, to.method());
            if (end == ResponseHead.INCOMPLETE) {
                in.skipBytes(more);
                return true;
            }
            partial = null;
            partialHead = null;
        }
        if (end == ResponseHead.INVALID) {
            fail(AttemptFailure.BAD_RESPONSE);
            return false;
        }
        in.skipBytes(end - from);
        return respond(head, in, to);
    }

    private boolean respond(ResponseHead head, ByteBuf in, UpstreamCallback to) {
        int status = head.status();
        if (status == 101) {
            if (!to.upgradeRequested()) {
                fail(AttemptFailure.BAD_RESPONSE);
                return false;
            }
            state = State.TUNNEL;
            framing = BodyFraming.UNTIL_CLOSE;
            to.responseHead(head, in, in.readerIndex(), 0, /* end= */ false);
            return true;
        }
        if (status < 200) {
            to.responseHead(head, in, in.readerIndex(), 0, /* end= */ false);
            return true;
        }
        framing = head.framing();
        reusable = head.keepAlive() && framing != BodyFraming.UNTIL_CLOSE;
        announcedIdleNanos = KeepAliveHint.idleNanos(head);
        bodyRemaining = framing == BodyFraming.LENGTH ? head.contentLength() : 0;
        int from = in.readerIndex();
        if (framing == BodyFraming.NONE || (framing == BodyFraming.LENGTH && bodyRemaining <= in.readableBytes())) {
            int length = (int) bodyRemaining;
            in.skipBytes(length);
            releaseOrClose(in.isReadable());
            to.responseHead(head, in, from, length, /* end= */ true);
            return false;
        }
        state = State.BODY;
        if (framing == BodyFraming.CHUNKED) {
            ChunkedScanner scanner = chunks;
            if (scanner == null) {
                scanner = new ChunkedScanner();
                chunks = scanner;
            }
            scanner.reset();
            to.responseHead(head, in, from, 0, /* end= */ false);
        } else {
            int length = in.readableBytes();
            bodyRemaining -= length;
            in.skipBytes(length);
            to.responseHead(head, in, from, length, /* end= */ false);
        }
        return true;
    }

    private boolean plainBody(ByteBuf in, UpstreamCallback to) {
        int count = (int) Math.min(bodyRemaining, in.readableBytes());
        bodyRemaining -= count;
        to.responseData(in.readRetainedSlice(count));
        if (bodyRemaining == 0 && serves(to)) {
            releaseOrClose(in.isReadable());
            to.responseEnd(null);
            return false;
        }
        return true;
    }

    private boolean rest(ByteBuf in, UpstreamCallback to) {
        to.responseData(in.readRetainedSlice(in.readableBytes()));
        return true;
    }

    private boolean chunkedBody(ByteBuf in, UpstreamCallback to) {
        ChunkedScanner scanner = chunks;
        if (scanner == null) {
            throw new IllegalStateException("no scanner");
        }
        boolean raw = to.rawResponse();
        switch (ChunkedCoding.read(in, scanner, raw, this)) {
            case MORE -> {
                return true;
            }
            case DATA, EXTENSION, TRAILERS -> {}
            case END -> {
                if (serves(to)) {
                    releaseOrClose(in.isReadable());
                    to.responseEnd(ChunkedCoding.unwrittenTrailers(scanner, raw));
                }
            }
            case INVALID -> fail(AttemptFailure.ofTrailers(scanner.error()));
        }
        return false;
    }

    @Override
    public boolean onBodyData(ByteBuf data) {
        UpstreamCallback to = callback;
        if (to == null) {
            data.release();
            return false;
        }
        to.responseData(data);
        return serves(to);
    }

    /**
     * Returns the connection to its pool after a complete response, or closes it if reuse would be unsafe.
     *
     * @param leftover whether unsolicited bytes follow the response
     */
    private void releaseOrClose(boolean leftover) {
        callback = null;
        ChannelHandlerContext handlerContext = requireContext();
        if (responsePaused) {
            responsePaused = false;
            handlerContext.channel().config().setAutoRead(true);
        }
        boolean hasUnreadEnd = wasPaused && worker.pools().deadPeerDetector().isClosedByPeer(handlerContext.channel());
        wasPaused = false;
        if (reusable
                && !hasUnreadEnd
                && requestEnded
                && !leftover
                && !inputEnded
                && !outputEnded
                && handlerContext.channel().isActive()) {
            state = State.IDLE;
            upstream.release(this);
        } else {
            closeNow(false);
            handlerContext.close();
        }
    }

    /** Closes the connection and fails the current attempt. */
    private void fail(AttemptFailure failure) {
        UpstreamCallback to = callback;
        callback = null;
        closeNow(false);
        requireContext().close();
        if (to != null) {
            to.attemptFailed(failure);
            to.flushResponse();
        }
    }

    @Override
    public void channelWritabilityChanged(ChannelHandlerContext context) {
        UpstreamCallback to = callback;
        if (to == null) {
            return;
        }
        if (context.channel().isWritable()) {
            to.upstreamWritable();
        } else {
            context.flush();
        }
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext context, Object event) {
        if (event instanceof ChannelInputShutdownEvent) {
            inputEnded = true;
            endedCleanly = !broken && !lacksCloseNotify(context);
            if (pending == null) {
                inputEnded();
            }
        } else if (event instanceof ChannelOutputShutdownEvent) {
            outputEnded = true;
            UpstreamCallback to = callback;
            if (to != null && state != State.TUNNEL) {
                to.upstreamWritable();
            }
        }
        context.fireUserEventTriggered(event);
    }

    /**
     * Detects TLS truncation. An on-path attacker can forge a FIN, so a close-delimited body is complete only after a
     * close_notify (RFC 9112, section 9.8).
     */
    private static boolean lacksCloseNotify(ChannelHandlerContext context) {
        SslHandler ssl = context.pipeline().get(SslHandler.class);
        return ssl != null && !ssl.sslCloseFuture().isSuccess();
    }

    private void inputEnded() {
        UpstreamCallback to = callback;
        if (to != null && state == State.TUNNEL) {
            to.responseEnd(null);
            to.flushResponse();
        } else if (to != null && endedByClose()) {
            callback = null;
            closeNow(false);
            close();
            to.responseEnd(null);
            to.flushResponse();
        } else {
            close();
        }
    }

    @Override
    public boolean isCloseDelimited() {
        return framing == BodyFraming.UNTIL_CLOSE;
    }

    @Override
    public boolean isBetweenChunks() {
        return framing == BodyFraming.CHUNKED && chunks != null && chunks.isBeforeSize();
    }

    private boolean endedByClose() {
        return state == State.BODY && framing == BodyFraming.UNTIL_CLOSE && inputEnded && endedCleanly;
    }

    /** Delivers the data that arrived before the close but was buffered for a slow client. */
    private void readPending() {
        for (ByteBuf unread = pending; unread != null && callback != null; unread = pending) {
            pending = null;
            responsePaused = false;
            read(unread);
        }
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
        boolean wasIdle = state == State.IDLE;
        readPending();
        UpstreamCallback to = callback;
        boolean complete = endedByClose();
        callback = null;
        closeNow(wasIdle);
        if (to != null) {
            if (complete) {
                to.responseEnd(null);
            } else {
                to.attemptFailed(AttemptFailure.RESET);
            }
            to.flushResponse();
        }
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        worker.connectionError(context.channel(), cause);
        boolean writing =
                !outputEnded && context.channel() instanceof DuplexChannel duplex && duplex.isOutputShutdown();
        if (writing && callback != null && !inputEnded) {
            // A write has failed, but the endpoint's response and the end of its input can still be read.
            return;
        }
        broken = true;
        context.close();
    }

    private ChannelHandlerContext requireContext() {
        ChannelHandlerContext handlerContext = context;
        if (handlerContext == null) {
            throw new IllegalStateException("not in a pipeline");
        }
        return handlerContext;
    }
}
