package io.headgate.proxy.http2;

import io.headgate.http.BodyFraming;
import io.headgate.http.HeadError;
import io.headgate.http.Http2HeadTranslator;
import io.headgate.http.RequestHead;
import io.headgate.http.Trailers;
import io.headgate.proxy.exchange.Downstream;
import io.headgate.proxy.io.TimerWheel;
import io.headgate.proxy.io.TransferBuffers;
import io.headgate.proxy.message.LocalResponse;
import io.headgate.proxy.stats.ConnectionActivity;
import io.headgate.proxy.upstream.TiedTraffic;
import io.headgate.proxy.worker.DownstreamConnection;
import io.headgate.proxy.worker.HttpWorkerListener;
import io.headgate.proxy.worker.OpenRequestVisitor;
import io.headgate.proxy.worker.ProxyWorker;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelOutboundBuffer;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Serves a client's HTTP/2 connection and creates a stream for each request. Confined to one event loop.
 *
 * <p>{@link Http2HeadTranslator} rewrites a request's headers as an HTTP/1 head, which the strict HTTP/1 parser then
 * reads, so that routing and forwarding handle only one representation.
 *
 * <p>Draining follows RFC 9113, section 6.8. The first GOAWAY has the maximum stream ID and is followed by a PING,
 * whose acknowledgement proves that the client has seen it. A second GOAWAY then has the actual last stream ID, and the
 * connection closes when the remaining streams have ended.
 */
public final class Http2DownstreamConnection implements Http2Connection.Role, ProxyWorker.Drainable {
    /** The time after which a drain sends the final GOAWAY even if the client has not acknowledged the PING. */
    private static final long DRAIN_PING_TIMEOUT_NANOS = 1_000_000_000L;

    /** Bounds only what is in transit. Each stream reserves its own window from the memory account. */
    private static final int CONNECTION_WINDOW_BYTES = 16 * Http2Constants.DEFAULT_WINDOW_BYTES;

    /**
     * The unwritten output above which no more requests are read. Flow control does not cover response heads, and a
     * stream frees its slot once its response is queued, so neither bounds a client that sends but never reads.
     */
    private static final int MAX_BACKLOG_BYTES = 4 << 20;

    private enum Ending {
        NO,
        /** The first GOAWAY and the PING have been sent; new streams are still accepted. */
        ANNOUNCED,
        /** The final GOAWAY has been sent; new streams are ignored. */
        LAST_NAMED
    }

    /** Closes a connection whose socket accepts nothing. Separate, so that new requests do not disarm it. */
    private final class WriteTimer extends TimerWheel.Timer {
        private long unwrittenWhenArmed;

        // The backlog can grow while the client reads, so progress is also measured at its first buffer.
        private @Nullable Object firstWhenArmed;
        private long offsetWhenArmed;

        void start() {
            ChannelOutboundBuffer backlog = backlog();
            if (backlog != null) {
                unwrittenWhenArmed = backlog.totalPendingWriteBytes();
                firstWhenArmed = backlog.current();
                offsetWhenArmed = backlog.currentProgress();
                worker.wheel()
                        .arm(this, System.nanoTime() + Downstream.WRITE_TIMEOUT_FACTOR * listener.bodyTimeoutNanos());
            }
        }

        void stop() {
            firstWhenArmed = null;
            worker.wheel().disarm(this);
        }

        @SuppressWarnings("ReferenceEquality") // a buffer that has been written is released, and has no content
        private boolean hasProgressed(ChannelOutboundBuffer backlog) {
            return backlog.totalPendingWriteBytes() < unwrittenWhenArmed
                    || backlog.current() != firstWhenArmed
                    || backlog.currentProgress() != offsetWhenArmed;
        }

        @Override
        public void expired(long nowNanos) {
            ChannelOutboundBuffer backlog = backlog();
            if (backlog != null && hasProgressed(backlog)) {
                start();
            } else {
                listener.stats().bodyTimeouts++;
                abortCause = "client-stalled";
                connection.close();
            }
        }
    }

    /** Times the request head, an idle connection or the drain's PING. */
    private final class ConnectionTimer extends TimerWheel.Timer {
        @Override
        public void expired(long nowNanos) {
            timedOut();
        }
    }

    private final ProxyWorker worker;
    private final HttpWorkerListener listener;
    private final DownstreamConnection client;
    private final Http2Connection connection;
    private final Http2ConcurrencyLimiter concurrencyLimiter = new Http2ConcurrencyLimiter();
    private final ConnectionTimer timer = new ConnectionTimer();
    private final WriteTimer writeTimer = new WriteTimer();
    /** The streams that have received data in this event loop iteration, and need a flush. */
    private final ArrayList<Http2DownstreamStream> touched = new ArrayList<>();

    private Ending ending = Ending.NO;
    private boolean blockOpen;
    private boolean stalled;
    private String abortCause = "client-gone";

    public Http2DownstreamConnection(ProxyWorker worker, HttpWorkerListener listener, DownstreamConnection client) {
        this.worker = worker;
        this.listener = listener;
        this.client = client;
        connection = new Http2Connection(
                worker,
                this,
                /* server= */ true,
                listener.limits().headBytes(),
                Http2Constants.DEFAULT_WINDOW_BYTES,
                CONNECTION_WINDOW_BYTES);
    }

    public ChannelHandler handler() {
        return connection;
    }

    /** Sends the server's connection preface. The handler must be in the pipeline of an open channel. */
    public void start() {
        worker.opened(this);
        client.memory().drainBy(this::drain);
        // The head timeout covers the client's preface and the wait for its first request.
        worker.wheel().arm(timer, System.nanoTime() + listener.headTimeoutNanos());
        connection.start(
                Http2Constants.MAX_CONCURRENT_STREAMS,
                listener.listener().http2Streams(),
                Http2Constants.MAX_HEADER_LIST_SIZE,
                listener.limits().headBytes());
        if (worker.draining() || listener.isRemoved()) {
            drain();
        }
    }

    ProxyWorker worker() {
        return worker;
    }

    HttpWorkerListener listener() {
        return listener;
    }

    Http2Connection connection() {
        return connection;
    }

    Http2ConcurrencyLimiter concurrencyLimiter() {
        return concurrencyLimiter;
    }

    /** Returns the access log's reason for a request that ends with the connection or by a reset. */
    String abortCause() {
        return abortCause;
    }

    /** Returns whether a drain has sent GOAWAY to the client. */
    boolean isDraining() {
        return ending != Ending.NO;
    }

    void touched(Http2DownstreamStream stream) {
        touched.add(stream);
    }

    // -----------------------------------------------------------------------------------------------------------------
    // Requests.

    @Override
    public void headers(int streamId, @Nullable Http2Stream stream, byte[] block, int from, int to, boolean end) {
        blockOpen = false;
        if (stalled && connection.channel().bytesBeforeWritable() > connection.size(MAX_BACKLOG_BYTES)) {
            connection.channel().config().setAutoRead(false);
        }
        Http2HeadTranslator translator = worker.http2Translator();
        boolean trailers = stream != null;
        if (trailers) {
            translator.startTrailers(listener.limits().headBytes());
        } else {
            translator.startRequest(listener.limits().headBytes());
        }
        if (!connection.decoder().decode(block, from, to, translator)) {
            connection.fail(Http2Constants.COMPRESSION_ERROR);
        } else if (stream instanceof Http2DownstreamStream open) {
            trailers(open, translator, end);
        } else if (streamId > connection.lastPeerStream()) {
            request(streamId, translator, end);
        }
        // Otherwise: trailers of a stream that this side has reset.
    }

    private void trailers(Http2DownstreamStream stream, Http2HeadTranslator translator, boolean end) {
        Trailers trailers = Trailers.ofRequests(listener.limits());
        if (end
                && translator.finishTrailers() == Http2HeadTranslator.Outcome.GOOD
                && trailers.parse(translator.bytes(), translator.length())) {
            stream.receivedEnd(trailers);
        } else {
            connection.reset(stream, Http2Constants.PROTOCOL_ERROR, Http2AbortReason.MALFORMED);
        }
    }

    private void request(int streamId, Http2HeadTranslator translator, boolean end) {
        if (ending == Ending.LAST_NAMED) {
            connection.skip(streamId);
            return;
        }
        if (connection.isAboutToBeReset(streamId)) {
            // The reset is charged when its frame is handled.
            connection.floodLimiter().add(Http2FloodLimiter.REQUEST);
            connection.skip(streamId);
            return;
        }
        // A slot may expire within one timer tick, so it needs the exact time. Without slots, the time is unused.
        long nowNanos = concurrencyLimiter.hasReservedSlots() ? System.nanoTime() : worker.recentNanos();
        if (!concurrencyLimiter.admits(
                connection.streamCount(), listener.listener().http2Streams(), nowNanos)) {
            connection.skip(streamId);
            if (connection.floodLimiter().take(Http2FloodLimiter.RESET_STREAM)) {
                connection.sendReset(streamId, Http2Constants.REFUSED_STREAM);
            } else {
                connection.fail(Http2Constants.ENHANCE_YOUR_CALM);
            }
            return;
        }
        Http2HeadTranslator.Outcome outcome = translator.finishRequest(end);
        if (outcome == Http2HeadTranslator.Outcome.MALFORMED) {
            connection.skip(streamId);
            listener.stats().malformedStreams++;
            if (connection.floodLimiter().take(Http2FloodLimiter.RESET_STREAM)) {
                connection.sendReset(streamId, Http2Constants.PROTOCOL_ERROR);
            } else {
                connection.fail(Http2Constants.ENHANCE_YOUR_CALM);
            }
            return;
        }
        connection.floodLimiter().add(Http2FloodLimiter.REQUEST);
        Http2DownstreamStream stream = new Http2DownstreamStream(this, streamId);
        connection.open(stream);
        stream.remoteEnded = end;
        disarmUnlessAnnounced();
        if (outcome == Http2HeadTranslator.Outcome.TOO_LARGE) {
            reject(stream, HeadError.HEAD_TOO_LARGE);
            return;
        }
        RequestHead head = listener.head();
        head.reset();
        int past = head.parse(translator.bytes(), 0, translator.length());
        if (past == RequestHead.INVALID) {
            reject(stream, head.error());
            return;
        }
        if (past != translator.length()) {
            throw new IllegalStateException("a rendered head ends at " + past + ", not at " + translator.length());
        }
        if (end && head.framing() == BodyFraming.LENGTH && head.contentLength() > 0) {
            connection.reset(stream, Http2Constants.PROTOCOL_ERROR, Http2AbortReason.MALFORMED);
            return;
        }
        listener.stats().requests++;
        stream.start(head, client);
    }

    private void reject(Http2DownstreamStream stream, HeadError error) {
        listener.stats().refusedHead(error);
        worker.logUnreadable(listener.listener(), client, "HTTP/2", error.status(), error.code(), new byte[0], 0);
        stream.local(listener.listener().withErrorPage(LocalResponse.error(error.status(), error.code())));
    }

    @Override
    public void headersBegun() {
        blockOpen = true;
        worker.wheel().arm(timer, System.nanoTime() + listener.headTimeoutNanos());
    }

    @Override
    public void readComplete() {
        for (int i = 0; i < touched.size(); i++) {
            touched.get(i).flushRequest();
        }
        touched.clear();
    }

    // -----------------------------------------------------------------------------------------------------------------
    // The connection.

    @Override
    public void settings() {}

    @Override
    public void goAway(int lastStreamId, int errorCode) {
        // The client opens no more streams, and closes the connection once it has its responses.
    }

    @Override
    public void streamClosed() {
        if (connection.streamCount() > 0 || connection.isClosed()) {
            return;
        }
        if (ending == Ending.LAST_NAMED) {
            connection.close();
        } else if (ending == Ending.NO && !blockOpen) {
            worker.wheel().arm(timer, System.nanoTime() + listener.idleTimeoutNanos());
        }
    }

    @Override
    public void queued(int bytes) {
        client.memory().addQueued(bytes);
    }

    @Override
    public void writabilityChanged(boolean writable) {
        stalled = !writable;
        client.memory().setBacklog(TransferBuffers.backlogBytes(connection.channel()));
        if (writable) {
            writeTimer.stop();
            connection.channel().config().setAutoRead(true);
        } else if (!connection.isClosed()) {
            writeTimer.start();
        }
    }

    /** Disarms the timer unless it is timing the drain's PING, which client activity must not cancel. */
    private void disarmUnlessAnnounced() {
        if (ending != Ending.ANNOUNCED) {
            worker.wheel().disarm(timer);
        }
    }

    /** Returns the output that the socket has not accepted yet, or null once the channel is closed. */
    private @Nullable ChannelOutboundBuffer backlog() {
        return connection.channel().unsafe().outboundBuffer();
    }

    private void timedOut() {
        if (blockOpen) {
            listener.stats().headTimeouts++;
            connection.fail(Http2Constants.ENHANCE_YOUR_CALM);
        } else if (ending == Ending.ANNOUNCED) {
            sendFinalGoAway();
        } else if (stalled) {
            // The connection is not idle while the client is still reading the last response.
            worker.wheel().arm(timer, System.nanoTime() + listener.idleTimeoutNanos());
        } else if (connection.streamCount() == 0) {
            connection.goAway(connection.lastPeerStream(), Http2Constants.NO_ERROR);
            connection.close();
        }
    }

    @Override
    public boolean isListenerRemoved() {
        return listener.isRemoved();
    }

    @Override
    public void drain() {
        if (ending == Ending.NO) {
            ending = Ending.ANNOUNCED;
            connection.goAway(Integer.MAX_VALUE, Http2Constants.NO_ERROR);
            connection.ping();
            worker.wheel().arm(timer, System.nanoTime() + DRAIN_PING_TIMEOUT_NANOS);
        }
    }

    @Override
    public void addTo(ConnectionActivity total) {
        total.writing += connection.streamCount();
        total.waiting += connection.streamCount() == 0 ? 1 : 0;
    }

    @Override
    public void pingAcknowledged() {
        if (ending == Ending.ANNOUNCED) {
            sendFinalGoAway();
        }
    }

    private void sendFinalGoAway() {
        ending = Ending.LAST_NAMED;
        worker.wheel().disarm(timer);
        connection.goAway(connection.lastPeerStream(), Http2Constants.NO_ERROR);
        connection.resetHalfClosedStreams();
        streamClosed();
    }

    @Override
    public void failing(int errorCode) {
        listener.stats().http2Failures++;
    }

    @Override
    public void closed() {
        worker.wheel().remove(timer);
        worker.wheel().remove(writeTimer);
        worker.closed(this);
        client.closed();
    }

    @Override
    public void visitRequests(OpenRequestVisitor visitor) {
        for (Http2Stream stream : connection.streams()) {
            ((Http2DownstreamStream) stream).visit(visitor);
        }
    }

    @Override
    public void addFollowersTo(List<TiedTraffic> all) {
        for (Http2Stream stream : connection.streams()) {
            all.add(((Http2DownstreamStream) stream).follower());
        }
    }

    @Override
    public void disconnect() {
        abortCause = "drain";
        connection.channel().close();
    }
}
