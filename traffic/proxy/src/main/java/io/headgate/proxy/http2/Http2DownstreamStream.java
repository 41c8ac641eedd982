package io.headgate.proxy.http2;

import io.headgate.http.BodyFraming;
import io.headgate.http.RequestHead;
import io.headgate.http.RequestMethod;
import io.headgate.http.ResponseHead;
import io.headgate.http.Trailers;
import io.headgate.proxy.exchange.Downstream;
import io.headgate.proxy.exchange.Exchange;
import io.headgate.proxy.message.ByteSink;
import io.headgate.proxy.message.HeaderEdits;
import io.headgate.proxy.message.LocalResponse;
import io.headgate.proxy.message.RequestHeaderLookup;
import io.headgate.proxy.upstream.TiedTraffic;
import io.headgate.proxy.worker.DownstreamConnection;
import io.headgate.proxy.worker.OpenRequestVisitor;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/** The stream of one request on a client's HTTP/2 connection. Confined to one event loop. */
public final class Http2DownstreamStream extends Http2Stream implements Downstream {
    private static final long UNKNOWN = -1;
    /**
     * The total time for which the rest of a request is discarded after an early response. Many clients send a whole
     * upload before they read, and some treat a reset as a failure even after a complete response.
     */
    private static final long LINGER_TIME_NANOS = 30_000_000_000L;
    /**
     * The idle timeout after an early response. A client that has stopped sending has seen the response, and may be
     * waiting for the stream to close, as curl does.
     */
    private static final long LINGER_TIMEOUT_NANOS = 3_000_000_000L;

    private final Http2DownstreamConnection parent;
    private final Exchange exchange;
    private boolean headRequest;
    /** Whether this is a gRPC call, whose client may stream indefinitely and treats the response's end as final. */
    private boolean isGrpc;

    private long startNanos;
    /** The deadline for discarding the rest of the request; meaningful while {@link #localEnded}. */
    private long lingerUntilNanos;
    /** The remaining body bytes according to {@code Content-Length}, or {@link #UNKNOWN}. */
    private long expected = UNKNOWN;

    private boolean responseStarted;
    private boolean touched;
    /** Whether the timer enforces the write timeout rather than the request body timeout. */
    private boolean watchesSending;

    private boolean hasStalled;

    private boolean progressed;

    Http2DownstreamStream(Http2DownstreamConnection parent, int id) {
        super(parent.connection(), id);
        this.parent = parent;
        exchange = new Exchange(parent.worker(), this);
    }

    TiedTraffic follower() {
        return exchange.follower();
    }

    void visit(OpenRequestVisitor visitor) {
        exchange.visit(visitor);
    }

    void start(RequestHead head, DownstreamConnection client) {
        long nowNanos = System.nanoTime();
        startNanos = nowNanos;
        headRequest = head.method() == RequestMethod.HEAD;
        if (head.framing() == BodyFraming.LENGTH) {
            expected = head.contentLength();
        }
        if (!remoteEnded) {
            isGrpc = RequestHeaderLookup.isGrpc(head);
            armBodyTimeout(nowNanos);
        }
        exchange.start(parent.listener(), head, client, nowNanos);
    }

    // -----------------------------------------------------------------------------------------------------------------
    // From the client.

    @Override
    void received(ByteBuf data) {
        if (localEnded) {
            data.release();
            armLingerTimeout();
            return;
        }
        if (expected != UNKNOWN) {
            expected -= data.readableBytes();
            if (expected < 0) {
                data.release();
                connection.reset(this, Http2Constants.PROTOCOL_ERROR, Http2AbortReason.MALFORMED);
                return;
            }
        }
        armBodyTimeout(System.nanoTime());
        if (!touched) {
            touched = true;
            parent.touched(this);
        }
        exchange.requestData(data);
    }

    @Override
    void receivedEnd() {
        ended(null);
    }

    void receivedEnd(Trailers trailers) {
        ended(trailers);
    }

    private void ended(@Nullable Trailers trailers) {
        if (localEnded) {
            // curl 7.88 notices that the stream has closed only when it receives another frame, so send one.
            connection.sendConnectionWindowUpdate();
            return;
        }
        if (expected > 0) {
            connection.reset(this, Http2Constants.PROTOCOL_ERROR, Http2AbortReason.MALFORMED);
            return;
        }
        disarmBodyTimeout();
        if (!touched) {
            touched = true;
            parent.touched(this);
        }
        if (exchange.active() && !exchange.requestComplete()) {
            exchange.requestEnd(trailers);
        }
    }

    void flushRequest() {
        touched = false;
        exchange.flushRequest();
    }

    @Override
    void aborted(Http2AbortReason reason) {
        if (exchange.active() && !responseStarted && reason != Http2AbortReason.CONNECTION) {
            parent.concurrencyLimiter().abandoned(startNanos, System.nanoTime());
        }
        String cause = hasStalled ? "client-stalled" : parent.abortCause();
        exchange.cancel(reason == Http2AbortReason.MALFORMED ? "malformed-stream" : cause, 0);
        exchange.removeTimer();
    }

    // -----------------------------------------------------------------------------------------------------------------
    // The response.

    @Override
    public String protocol(RequestHead request) {
        return "HTTP/2";
    }

    @Override
    public boolean acceptsRawChunks() {
        return false;
    }

    @Override
    public void informational(ResponseHead head) {
        ByteSink out = block();
        Http2HeadWriter.HPACK.response(out, head, HeaderEdits.NONE, null);
        connection.sendHeaders(this, out.bytes(), out.length(), /* end= */ false);
        connection.flushSoon();
    }

    @Override
    public void head(ResponseHead head, ByteBuf in, int bodyFrom, int bodyLength, boolean end) {
        responseStarted = true;
        parent.concurrencyLimiter().recordLatency(exchange.headLatencyNanos());
        ByteSink out = block();
        Http2HeadWriter.HPACK.response(out, head, exchange.responseEdits(), exchange.setCookie());
        connection.sendHeaders(this, out.bytes(), out.length(), end && bodyLength == 0);
        if (bodyLength > 0) {
            connection.sendCopy(this, in, bodyFrom, bodyLength, end);
            watchSending();
        }
        if (end) {
            responseEnded();
        } else if (!remoteEnded) {
            // The body timeout ends with the response head, because a bidirectional stream may stay open indefinitely.
            disarmBodyTimeout();
        }
    }

    private ByteSink block() {
        ByteSink out = parent.worker().headSink();
        connection.beginBlock(out);
        return out;
    }

    @Override
    public void data(ByteBuf data) {
        connection.sendData(this, data, /* end= */ false);
        watchSending();
    }

    @Override
    public void end(@Nullable Trailers trailers) {
        byte[] block = null;
        if (trailers != null) {
            exchange.responseEdits().dropFrom(trailers);
        }
        if (trailers != null && trailers.headerCount() > 0) {
            ByteSink out = block();
            Http2HeadWriter.HPACK.trailers(out, trailers);
            block = Arrays.copyOf(out.bytes(), out.length());
        }
        connection.sendEnd(this, block);
        responseEnded();
    }

    @Override
    public void local(LocalResponse response) {
        responseStarted = true;
        boolean hasBody = !headRequest && response.body().length > 0;
        ByteSink out = block();
        Http2HeadWriter.HPACK.local(out, response, exchange.responseEdits());
        connection.sendHeaders(this, out.bytes(), out.length(), !hasBody);
        if (hasBody) {
            connection.sendData(this, Unpooled.wrappedBuffer(response.body()), /* end= */ true);
            watchSending();
        }
        responseEnded();
        // An error closes a connection only because HTTP/1 cannot find the next request.
        if (response.close() && response.status() < 400) {
            parent.drain();
        }
        connection.flushSoon();
    }

    /** Releases the finished exchange. The stream stays open until its queued data has been sent. */
    private void responseEnded() {
        exchange.removeTimer();
        if (!closed && !localEnded) {
            disarmBodyTimeout();
        }
    }

    /**
     * Handles a response that ends before its request (RFC 9113, section 8.1). The client gets time to stop sending
     * before the stream is reset, except for gRPC and during a drain.
     */
    @Override
    void sentEnd() {
        if (isGrpc || parent.isDraining()) {
            connection.reset(this, Http2Constants.NO_ERROR);
        } else {
            resumeReceiving();
            lingerUntilNanos = parent.worker().recentNanos() + LINGER_TIME_NANOS;
            armLingerTimeout();
        }
    }

    private void armLingerTimeout() {
        long gapEndsNanos = parent.worker().recentNanos() + LINGER_TIMEOUT_NANOS;
        parent.worker().wheel().arm(this, gapEndsNanos - lingerUntilNanos < 0 ? gapEndsNanos : lingerUntilNanos);
    }

    @Override
    public void abort() {
        exchange.removeTimer();
        connection.reset(this, Http2Constants.INTERNAL_ERROR);
    }

    @Override
    public void flush() {
        connection.flushSoon();
    }

    @Override
    public boolean writable() {
        return closed || checkWritable();
    }

    @Override
    void writableAgain() {
        exchange.downstreamWritable();
    }

    @Override
    public void pauseRequest() {
        pauseReceiving();
        disarmBodyTimeout();
    }

    @Override
    public void resumeRequest() {
        if (isPaused() && !closed) {
            resumeReceiving();
            armBodyTimeout(System.nanoTime());
        }
    }

    // -----------------------------------------------------------------------------------------------------------------
    // Timeouts.

    private void armBodyTimeout(long nowNanos) {
        if (!watchesSending && !responseStarted) {
            parent.worker().wheel().arm(this, nowNanos + parent.listener().bodyTimeoutNanos());
        }
    }

    private void disarmBodyTimeout() {
        if (!watchesSending) {
            parent.worker().wheel().disarm(this);
        }
    }

    /** Starts the write timeout if response data is queued. */
    private void watchSending() {
        if (unsentBytes > 0 && !watchesSending) {
            watchesSending = true;
            progressed = false;
            armWriteTimeout(System.nanoTime());
        }
    }

    private void armWriteTimeout(long nowNanos) {
        parent.worker()
                .wheel()
                .arm(
                        this,
                        nowNanos
                                + Downstream.WRITE_TIMEOUT_FACTOR
                                        * parent.listener().bodyTimeoutNanos());
    }

    @Override
    void progressed() {
        progressed = true;
        if (unsentBytes == 0) {
            watchesSending = false;
            parent.worker().wheel().disarm(this);
        }
    }

    @Override
    public void expired(long nowNanos) {
        if (closed) {
            return;
        }
        if (localEnded) {
            connection.reset(this, Http2Constants.NO_ERROR);
            return;
        }
        if (watchesSending) {
            if (progressed) {
                progressed = false;
                armWriteTimeout(nowNanos);
                return;
            }
            parent.listener().stats().bodyTimeouts++;
            hasStalled = true;
            connection.reset(this, Http2Constants.CANCEL, Http2AbortReason.RESET);
        } else if (!responseStarted) {
            parent.listener().stats().bodyTimeouts++;
            exchange.cancel("body-timeout", 408);
            local(parent.listener().listener().withErrorPage(LocalResponse.error(408, "body-timeout")));
        }
    }
}
