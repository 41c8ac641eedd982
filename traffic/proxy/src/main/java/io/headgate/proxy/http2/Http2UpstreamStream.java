package io.headgate.proxy.http2;

import io.headgate.http.BodyFraming;
import io.headgate.http.Http2HeadTranslator;
import io.headgate.http.RequestMethod;
import io.headgate.http.ResponseHead;
import io.headgate.http.Trailers;
import io.headgate.proxy.message.ByteSink;
import io.headgate.proxy.message.WebSocketHandshake;
import io.headgate.proxy.upstream.AttemptFailure;
import io.headgate.proxy.upstream.UpstreamCallback;
import io.headgate.proxy.upstream.UpstreamStream;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/** One request attempt, as a stream of an {@link Http2UpstreamConnection}. Confined to one event loop. */
public final class Http2UpstreamStream extends Http2Stream implements UpstreamStream {
    private static final long UNKNOWN = -1;

    private final Http2UpstreamConnection parent;
    private final RequestMethod method;
    private final long startNanos;
    /** Null unless the stream is an extended CONNECT. */
    private final @Nullable WebSocketHandshake webSocket;
    /** Null once the response is complete or the attempt has been cancelled. */
    private @Nullable UpstreamCallback callback;

    private boolean responded;
    /** Whether the endpoint has accepted the WebSocket. The callback then stays attached until both directions end. */
    private boolean tunnel;
    /** The remaining body bytes according to {@code Content-Length}, or {@link #UNKNOWN}. */
    private long expected = UNKNOWN;

    private boolean touched;
    /** The callback to flush at the end of this event loop iteration, even if its response is complete by then. */
    private @Nullable UpstreamCallback toFlush;

    Http2UpstreamStream(Http2UpstreamConnection parent, int id, UpstreamCallback callback) {
        super(parent.connection(), id);
        this.parent = parent;
        this.callback = callback;
        method = callback.method();
        webSocket = callback.webSocket();
        startNanos = parent.worker().recentNanos();
    }

    long startNanos() {
        return startNanos;
    }

    boolean responded() {
        return responded;
    }

    // -----------------------------------------------------------------------------------------------------------------
    // The request.

    @Override
    public boolean acceptsRawChunks() {
        return false;
    }

    @Override
    public void sendHead(ByteBuf head, boolean end) {
        int length = head.readableBytes();
        byte[] bytes = parent.worker().headBytes(length);
        head.readBytes(bytes, 0, length);
        head.release();
        ByteSink out = parent.worker().headSink();
        connection.beginBlock(out);
        if (webSocket == null) {
            Http2HeadWriter.HPACK.request(out, bytes, length, parent.https());
        } else {
            Http2HeadWriter.HPACK.webSocketRequest(out, bytes, parent.https());
        }
        connection.sendHeaders(this, out.bytes(), out.length(), end && webSocket == null);
    }

    @Override
    public void sendData(ByteBuf data) {
        connection.sendData(this, data, /* end= */ false);
    }

    @Override
    public void sendEnd(@Nullable Trailers trailers) {
        byte[] block = null;
        if (trailers != null && trailers.headerCount() > 0) {
            ByteSink out = parent.worker().headSink();
            connection.beginBlock(out);
            Http2HeadWriter.HPACK.trailers(out, trailers);
            block = Arrays.copyOf(out.bytes(), out.length());
        }
        connection.sendEnd(this, block);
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
    public void pauseResponse() {
        pauseReceiving();
    }

    @Override
    public void resumeResponse() {
        if (!closed) {
            resumeReceiving();
        }
    }

    @Override
    public void cancel() {
        callback = null;
        if (localEnded && remoteEnded) {
            // A tunnel that has ended in both directions needs no reset.
            return;
        }
        if (!closed) {
            parent.countReset();
            parent.streamCancelled(this);
        }
        connection.reset(this, Http2Constants.CANCEL);
    }

    // -----------------------------------------------------------------------------------------------------------------
    // From the endpoint.

    void headers(Http2HeadTranslator translator, boolean end) {
        UpstreamCallback to = callback;
        if (to == null) {
            return;
        }
        touch(to);
        if (responded) {
            trailers(to, translator, end);
            return;
        }
        ResponseHead head = parent.worker().responseHead();
        head.reset();
        boolean good = translator.finishResponse(end, method == RequestMethod.HEAD) == Http2HeadTranslator.Outcome.GOOD
                && head.parse(translator.bytes(), 0, translator.length(), method) == translator.length()
                && head.status() != 101
                && !(end && head.status() < 200)
                && !(end && head.framing() == BodyFraming.LENGTH && head.contentLength() > 0);
        if (!good) {
            connection.reset(this, Http2Constants.PROTOCOL_ERROR, Http2AbortReason.MALFORMED);
            return;
        }
        if (webSocket != null && head.status() / 100 == 2) {
            openTunnel(to, webSocket.switchingProtocols(head), end);
            return;
        }
        if (head.status() >= 200) {
            responded = true;
            expected = switch (head.framing()) {
                case LENGTH -> head.contentLength();
                case NONE -> 0;
                case CHUNKED, UNTIL_CLOSE -> UNKNOWN;
            };
        }
        if (end) {
            detachCallback();
        }
        to.responseHead(head, Unpooled.EMPTY_BUFFER, 0, 0, end);
    }

    private void openTunnel(UpstreamCallback to, byte[] switchingProtocols, boolean end) {
        ResponseHead head = parent.worker().responseHead();
        head.reset();
        if (head.parse(switchingProtocols, 0, switchingProtocols.length, method) != switchingProtocols.length) {
            // The added headers have taken it beyond the limits.
            connection.reset(this, Http2Constants.CANCEL, Http2AbortReason.MALFORMED);
            return;
        }
        responded = true;
        tunnel = true;
        to.responseHead(head, Unpooled.EMPTY_BUFFER, 0, 0, /* end= */ false);
        if (end) {
            receivedEnd();
        }
    }

    private void trailers(UpstreamCallback to, Http2HeadTranslator translator, boolean end) {
        Trailers trailers = parent.worker().trailers();
        Http2HeadTranslator.Outcome outcome =
                end && expected <= 0 ? translator.finishTrailers() : Http2HeadTranslator.Outcome.MALFORMED;
        if (outcome == Http2HeadTranslator.Outcome.GOOD && trailers.parse(translator.bytes(), translator.length())) {
            detachCallback();
            to.responseEnd(trailers);
            return;
        }
        boolean isTooLarge = outcome == Http2HeadTranslator.Outcome.TOO_LARGE
                || (outcome == Http2HeadTranslator.Outcome.GOOD
                        && AttemptFailure.ofTrailers(trailers.error()) == AttemptFailure.TRAILERS_TOO_LARGE);
        connection.reset(
                this,
                Http2Constants.PROTOCOL_ERROR,
                isTooLarge ? Http2AbortReason.TRAILERS_TOO_LARGE : Http2AbortReason.MALFORMED);
    }

    @Override
    void received(ByteBuf data) {
        UpstreamCallback to = callback;
        if (to == null || !responded) {
            data.release();
            if (to != null) {
                connection.reset(this, Http2Constants.PROTOCOL_ERROR, Http2AbortReason.MALFORMED);
            }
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
        touch(to);
        to.responseData(data);
    }

    @Override
    void receivedEnd() {
        UpstreamCallback to = callback;
        if (to == null) {
            return;
        }
        if (!responded || expected > 0) {
            connection.reset(this, Http2Constants.PROTOCOL_ERROR, Http2AbortReason.MALFORMED);
            return;
        }
        touch(to);
        detachCallback();
        to.responseEnd(null);
    }

    /** Detaches after a complete response, and resets the stream if the request is incomplete. Tunnels stay open. */
    private void detachCallback() {
        if (tunnel) {
            return;
        }
        callback = null;
        if (!localEnded) {
            parent.countReset();
            connection.reset(this, Http2Constants.CANCEL);
        }
    }

    private void touch(UpstreamCallback by) {
        toFlush = by;
        if (!touched) {
            touched = true;
            parent.touched(this);
        }
    }

    void flushResponse() {
        touched = false;
        UpstreamCallback waiting = toFlush;
        toFlush = null;
        if (waiting != null) {
            waiting.flushResponse();
        }
    }

    @Override
    void aborted(Http2AbortReason reason) {
        UpstreamCallback to = callback;
        callback = null;
        if (to != null && tunnel && remoteEnded) {
            // Servers reset a stream that they have ended (RFC 9113, section 8.1). Further client data is discarded.
            to.upstreamWritable();
        } else if (to != null) {
            to.attemptFailed(
                    switch (reason) {
                        case REFUSED -> AttemptFailure.REFUSED;
                        case RESET, CONNECTION -> AttemptFailure.RESET;
                        case MALFORMED -> AttemptFailure.BAD_RESPONSE;
                        case TRAILERS_TOO_LARGE -> AttemptFailure.TRAILERS_TOO_LARGE;
                    });
            to.flushResponse();
        }
    }

    @Override
    void writableAgain() {
        UpstreamCallback to = callback;
        if (to != null) {
            to.upstreamWritable();
        }
    }

    @Override
    void sentEnd() {}

    @Override
    void progressed() {}

    @Override
    public void expired(long nowNanos) {
        // The callback enforces the timeouts of its attempts.
    }
}
