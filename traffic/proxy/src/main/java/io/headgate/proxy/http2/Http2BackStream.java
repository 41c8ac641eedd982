package io.headgate.proxy.http2;

import io.headgate.http.Framing;
import io.headgate.http.Http2Fields;
import io.headgate.http.Method;
import io.headgate.http.ResponseHead;
import io.headgate.http.Trailers;
import io.headgate.proxy.message.ByteSink;
import io.headgate.proxy.message.WebSocketHandshake;
import io.headgate.proxy.upstream.Back;
import io.headgate.proxy.upstream.Caller;
import io.headgate.proxy.upstream.TryFailure;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/** One try of a caller on an {@link Http2Back}. Confined to one event loop. */
public final class Http2BackStream extends Http2Stream implements Back {
    private static final long UNKNOWN = -1;

    private final Http2Back back;
    private final Method method;
    private final long begunNanos;
    /** Null unless the stream is an extended CONNECT. */
    private final @Nullable WebSocketHandshake webSocket;
    /** Null once the response is complete or the caller has lost interest. */
    private @Nullable Caller caller;

    private boolean responded;
    /** The endpoint has accepted the WebSocket: each direction ends by itself, and the caller stays until both have. */
    private boolean tunnel;
    /** Content still to come by Content-Length, or {@link #UNKNOWN}. */
    private long expected = UNKNOWN;

    private boolean touched;
    /** Whoever waits for the flush at the end of this turn, even if its response is complete by then. */
    private @Nullable Caller toFlush;

    Http2BackStream(Http2Back back, int id, Caller caller) {
        super(back.connection(), id);
        this.back = back;
        this.caller = caller;
        method = caller.method();
        webSocket = caller.webSocket();
        begunNanos = back.worker().recentNanos();
    }

    long begunNanos() {
        return begunNanos;
    }

    boolean responded() {
        return responded;
    }

    // -----------------------------------------------------------------------------------------------------------------
    // From the caller.

    @Override
    public boolean takesRawChunks() {
        return false;
    }

    @Override
    public void sendHead(ByteBuf head, boolean end) {
        int length = head.readableBytes();
        byte[] bytes = back.worker().headBytes(length);
        head.readBytes(bytes, 0, length);
        head.release();
        ByteSink out = back.worker().headSink();
        connection.beginBlock(out);
        if (webSocket == null) {
            Http2HeadWriter.request(out, bytes, length, back.https());
        } else {
            Http2HeadWriter.webSocketRequest(out, bytes, back.https());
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
            ByteSink out = back.worker().headSink();
            connection.beginBlock(out);
            Http2HeadWriter.trailers(out, trailers);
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
        return closed || takesMore();
    }

    @Override
    public void pauseResponse() {
        hold();
    }

    @Override
    public void resumeResponse() {
        if (!closed) {
            release();
        }
    }

    @Override
    public void cancel() {
        caller = null;
        if (localEnded && remoteEnded) {
            // A tunnel that has ended in both directions needs no reset.
            return;
        }
        if (!closed) {
            back.resets();
            back.givenUp(this);
        }
        connection.reset(this, Http2.CANCEL);
    }

    // -----------------------------------------------------------------------------------------------------------------
    // From the endpoint.

    void headers(Http2Fields fields, boolean end) {
        Caller to = caller;
        if (to == null) {
            return;
        }
        touch(to);
        if (responded) {
            trailers(to, fields, end);
            return;
        }
        ResponseHead head = back.worker().responseHead();
        head.reset();
        boolean good = fields.finishResponse(end, method == Method.HEAD) == Http2Fields.Outcome.GOOD
                && head.parse(fields.bytes(), 0, fields.length(), method) == fields.length()
                && head.status() != 101
                && !(end && head.status() < 200)
                && !(end && head.framing() == Framing.LENGTH && head.contentLength() > 0);
        if (!good) {
            connection.reset(this, Http2.PROTOCOL_ERROR, Http2Loss.MALFORMED);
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
            letGo();
        }
        to.responseHead(head, Unpooled.EMPTY_BUFFER, 0, 0, end);
    }

    private void openTunnel(Caller to, byte[] switchingProtocols, boolean end) {
        ResponseHead head = back.worker().responseHead();
        head.reset();
        if (head.parse(switchingProtocols, 0, switchingProtocols.length, method) != switchingProtocols.length) {
            // The added headers have taken it beyond the limits.
            connection.reset(this, Http2.CANCEL, Http2Loss.MALFORMED);
            return;
        }
        responded = true;
        tunnel = true;
        to.responseHead(head, Unpooled.EMPTY_BUFFER, 0, 0, /* end= */ false);
        if (end) {
            receivedEnd();
        }
    }

    private void trailers(Caller to, Http2Fields fields, boolean end) {
        Trailers trailers = back.worker().trailers();
        Http2Fields.Outcome outcome = end && expected <= 0 ? fields.finishTrailers() : Http2Fields.Outcome.MALFORMED;
        if (outcome == Http2Fields.Outcome.GOOD && trailers.parse(fields.bytes(), fields.length())) {
            letGo();
            to.responseEnd(trailers);
            return;
        }
        boolean isTooLarge = outcome == Http2Fields.Outcome.TOO_LARGE
                || (outcome == Http2Fields.Outcome.GOOD
                        && TryFailure.ofTrailers(trailers.error()) == TryFailure.TRAILERS_TOO_LARGE);
        connection.reset(this, Http2.PROTOCOL_ERROR, isTooLarge ? Http2Loss.TRAILERS_TOO_LARGE : Http2Loss.MALFORMED);
    }

    @Override
    void received(ByteBuf data) {
        Caller to = caller;
        if (to == null || !responded) {
            data.release();
            if (to != null) {
                connection.reset(this, Http2.PROTOCOL_ERROR, Http2Loss.MALFORMED);
            }
            return;
        }
        if (expected != UNKNOWN) {
            expected -= data.readableBytes();
            if (expected < 0) {
                data.release();
                connection.reset(this, Http2.PROTOCOL_ERROR, Http2Loss.MALFORMED);
                return;
            }
        }
        touch(to);
        to.responseData(data);
    }

    @Override
    void receivedEnd() {
        Caller to = caller;
        if (to == null) {
            return;
        }
        if (!responded || expected > 0) {
            connection.reset(this, Http2.PROTOCOL_ERROR, Http2Loss.MALFORMED);
            return;
        }
        touch(to);
        letGo();
        to.responseEnd(null);
    }

    /** The response is complete. What the endpoint did not want of the request is not sent, except in a tunnel. */
    private void letGo() {
        if (tunnel) {
            return;
        }
        caller = null;
        if (!localEnded) {
            back.resets();
            connection.reset(this, Http2.CANCEL);
        }
    }

    private void touch(Caller by) {
        toFlush = by;
        if (!touched) {
            touched = true;
            back.touched(this);
        }
    }

    void flushResponse() {
        touched = false;
        Caller waiting = toFlush;
        toFlush = null;
        if (waiting != null) {
            waiting.flushResponse();
        }
    }

    @Override
    void lost(Http2Loss loss) {
        Caller to = caller;
        caller = null;
        if (to != null && tunnel && remoteEnded) {
            // Servers reset a stream that they have ended (RFC 9113, section 8.1). The client's rest is discarded.
            to.backWritable();
        } else if (to != null) {
            to.tryFailed(
                    switch (loss) {
                        case REFUSED -> TryFailure.REFUSED;
                        case RESET, CONNECTION -> TryFailure.RESET;
                        case MALFORMED -> TryFailure.BAD_RESPONSE;
                        case TRAILERS_TOO_LARGE -> TryFailure.TRAILERS_TOO_LARGE;
                    });
            to.flushResponse();
        }
    }

    @Override
    void writableAgain() {
        Caller to = caller;
        if (to != null) {
            to.backWritable();
        }
    }

    @Override
    void sentEnd() {}

    @Override
    void progressed() {}

    @Override
    public void expired(long nowNanos) {
        // The caller watches the time of its tries.
    }
}
