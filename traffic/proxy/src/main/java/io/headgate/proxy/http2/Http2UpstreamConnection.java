package io.headgate.proxy.http2;

import io.headgate.http.Http2HeadTranslator;
import io.headgate.proxy.io.TimerWheel;
import io.headgate.proxy.upstream.AttemptFailure;
import io.headgate.proxy.upstream.ConnectionSet;
import io.headgate.proxy.upstream.MultiplexedConnection;
import io.headgate.proxy.upstream.MultiplexedConnections;
import io.headgate.proxy.upstream.UpstreamCallback;
import io.headgate.proxy.upstream.UpstreamStream;
import io.headgate.proxy.worker.ProxyWorker;
import io.netty.channel.ChannelHandler;
import java.util.ArrayList;
import org.jspecify.annotations.Nullable;

/** An HTTP/2 connection to an endpoint, shared by many requests. Confined to one event loop. */
public final class Http2UpstreamConnection implements MultiplexedConnection, Http2Connection.Role {
    /** Caps the streams of one connection. Beyond this, a second connection is just as efficient. */
    private static final int MAX_STREAMS = 1000;
    /** Bounds the response data that is buffered for a slow client, in addition to its own connection's buffers. */
    private static final int STREAM_WINDOW_BYTES = 256 * 1024;

    private static final int CONNECTION_WINDOW_BYTES = 16 * 1024 * 1024;
    /** Stream IDs end at 2^31 - 1, so a connection is retired shortly before that. */
    private static final int LAST_STREAM_ID = Integer.MAX_VALUE - 2;

    /**
     * The number of resets within the window after which a connection is replaced. Endpoints close connections that
     * reset too many streams (Netty servers after 200 in 30 s), and one client's cancellations must not abort other
     * clients' streams.
     */
    private static final int MAX_RESETS_PER_WINDOW = 100;

    private static final long RESET_WINDOW_NANOS = 30_000_000_000L;

    /** Runs the idle timeout and, after the connection is reused, the delivery check. */
    private final class IdleTimer extends TimerWheel.Timer {
        @Override
        public void expired(long nowNanos) {
            if (connection.streamCount() == 0) {
                connection.goAway(0, Http2Constants.NO_ERROR);
                connection.close();
            } else if (!upstream.checkDelivery(Http2UpstreamConnection.this)) {
                armDeliveryCheck();
            }
        }
    }

    private final class SilenceTimer extends TimerWheel.Timer {
        @Override
        public void expired(long nowNanos) {
            boolean waited = connection.streamCount() > 0;
            runKeepalive(nowNanos);
            if (waited || keepalive.pingOutstanding()) {
                armKeepaliveTimer(nowNanos);
            }
        }
    }

    private final MultiplexedConnections upstream;
    private final ProxyWorker worker;
    private final Http2Connection connection;
    private final Http2Keepalive keepalive;
    private final IdleTimer timer = new IdleTimer();
    /** Armed while streams are open or a PING is outstanding. New requests do not reschedule it. */
    private final SilenceTimer silenceTimer = new SilenceTimer();
    /** The streams that have received data in this event loop iteration, and need a flush. */
    private final ArrayList<Http2UpstreamStream> touched = new ArrayList<>();

    private int nextStreamId = 1;
    private int streamsAllowed;
    /** No new streams: the endpoint or the configuration wants this connection to end. */
    private boolean goingAway;
    /** Streams reset since {@link #resetsSinceNanos}. */
    private int resets;

    private long resetsSinceNanos;
    /** Whether the connection has been established. */
    private boolean established;
    /** Counted among the idle connections. */
    private boolean idle;

    public Http2UpstreamConnection(ProxyWorker worker, MultiplexedConnections upstream) {
        this.upstream = upstream;
        this.worker = worker;
        streamsAllowed = upstream.streamsAllowed();
        connection = new Http2Connection(
                worker,
                this,
                /* server= */ false,
                UpstreamStream.RESPONSE_HEAD_LIMITS.headBytes(),
                STREAM_WINDOW_BYTES,
                CONNECTION_WINDOW_BYTES);
        keepalive = new Http2Keepalive(upstream.pool().timeouts().response().toNanos(), worker.recentNanos());
    }

    @Override
    public ChannelHandler handler() {
        return connection;
    }

    ProxyWorker worker() {
        return worker;
    }

    Http2Connection connection() {
        return connection;
    }

    boolean https() {
        return upstream.pool().tls() != null;
    }

    @Override
    public void connected() {
        established = true;
        keepalive.read(worker.recentNanos());
        connection.start(
                Http2Constants.ENABLE_PUSH,
                0,
                Http2Constants.INITIAL_WINDOW_SIZE,
                STREAM_WINDOW_BYTES,
                Http2Constants.MAX_HEADER_LIST_SIZE,
                UpstreamStream.RESPONSE_HEAD_LIMITS.headBytes());
        becomeIdle();
    }

    @Override
    public int freeStreams() {
        return goingAway || connection.isClosed() || avoided()
                ? 0
                : Math.max(0, (awaitsStreamLimit() ? 1 : streamsAllowed) - connection.streamCount());
    }

    @Override
    public boolean isIdle() {
        return idle;
    }

    @Override
    public boolean isSuspect() {
        return keepalive.isSuspect(worker.recentNanos());
    }

    @Override
    public boolean awaitsStreamLimit() {
        return streamsAllowed == UNKNOWN_STREAMS;
    }

    private boolean avoided() {
        return isSuspect() && upstream.canReplace();
    }

    @Override
    public boolean isReadyFor(UpstreamCallback callback) {
        return connection.settingsSeen() || callback.webSocket() == null;
    }

    @Override
    public void begin(UpstreamCallback callback) {
        if (callback.webSocket() != null && !connection.peerAllowsExtendedConnect()) {
            callback.attemptFailed(AttemptFailure.WEBSOCKET_NOT_SUPPORTED);
            return;
        }
        if (idle) {
            idle = false;
            upstream.stats().idleConnections--;
            armDeliveryCheck();
        }
        Http2UpstreamStream stream = new Http2UpstreamStream(this, nextStreamId, callback);
        nextStreamId += 2;
        if (nextStreamId > LAST_STREAM_ID) {
            goingAway = true;
        }
        connection.open(stream);
        upstream.stats().requests++;
        callback.attach(stream);
        long nowNanos = worker.recentNanos();
        // After an idle period, the PING goes out with the request, so that a dead connection is detected sooner.
        runKeepalive(nowNanos);
        if (!silenceTimer.armed()) {
            armKeepaliveTimer(nowNanos);
        }
    }

    @Override
    public void retire() {
        goingAway = true;
        if (connection.streamCount() == 0) {
            connection.goAway(0, Http2Constants.NO_ERROR);
            connection.close();
        }
    }

    // -----------------------------------------------------------------------------------------------------------------
    // Keepalive.

    private void armDeliveryCheck() {
        worker.wheel().arm(timer, worker.recentNanos() + ConnectionSet.DELIVERY_CHECK_NANOS);
    }

    private void armKeepaliveTimer(long nowNanos) {
        if (!connection.isClosed()) {
            worker.wheel().arm(silenceTimer, nowNanos + keepalive.waitNanos(nowNanos));
        }
    }

    private void runKeepalive(long nowNanos) {
        if (connection.isClosed()) {
            return;
        }
        switch (keepalive.step(connection.streamCount() > 0, nowNanos)) {
            case NOTHING -> {}
            case PING -> connection.ping();
            case UNANSWERED -> {
                if (!connection.reachesPeer(Http2Keepalive.TCP_ACK_TIMEOUT_NANOS)) {
                    closeAsDead();
                }
            }
            case LOST -> closeAsDead();
        }
    }

    /** Closes a dead connection. Its streams fail as after a connection reset, and may be retried on another. */
    private void closeAsDead() {
        goingAway = true;
        upstream.markDraining(this);
        connection.abandon();
    }

    /** Reports the cancellation of an open stream to the keepalive, which may then suspect the connection. */
    void streamCancelled(Http2UpstreamStream stream) {
        keepalive.streamCancelled(stream.startNanos(), worker.recentNanos());
        if (isSuspect()) {
            upstream.checkDelivery(this);
        }
    }

    /** Counts a reset that is about to be sent, and drains the connection at {@link #MAX_RESETS_PER_WINDOW}. */
    void countReset() {
        long nowNanos = System.nanoTime();
        if (resets == 0 || nowNanos - resetsSinceNanos > RESET_WINDOW_NANOS) {
            resets = 0;
            resetsSinceNanos = nowNanos;
        }
        resets++;
        if (resets >= MAX_RESETS_PER_WINDOW && !goingAway) {
            // The connection closes after its last stream.
            goingAway = true;
            upstream.markDraining(this);
        }
    }

    void touched(Http2UpstreamStream stream) {
        keepalive.onHeadersOrData();
        touched.add(stream);
    }

    private void becomeIdle() {
        idle = true;
        upstream.stats().idleConnections++;
        worker.wheel()
                .arm(
                        timer,
                        System.nanoTime() + upstream.pool().timeouts().idle().toNanos());
    }

    // -----------------------------------------------------------------------------------------------------------------
    // From the endpoint.

    @Override
    public void headers(int streamId, @Nullable Http2Stream stream, byte[] block, int from, int to, boolean end) {
        keepalive.onHeadersOrData();
        Http2HeadTranslator translator = worker.http2Translator();
        Http2UpstreamStream open = stream instanceof Http2UpstreamStream upstreamStream ? upstreamStream : null;
        if (open != null && open.responded()) {
            translator.startTrailers(UpstreamStream.RESPONSE_HEAD_LIMITS.headBytes());
        } else {
            translator.startResponse(UpstreamStream.RESPONSE_HEAD_LIMITS.headBytes());
        }
        if (!connection.decoder().decode(block, from, to, translator)) {
            connection.fail(Http2Constants.COMPRESSION_ERROR);
        } else if (open != null) {
            open.headers(translator, end);
        }
        // Otherwise the block belongs to a stream that has been reset.
    }

    @Override
    public void headersBegun() {
        // The request's own timeouts apply.
    }

    @Override
    public void readComplete() {
        boolean wasSuspect = keepalive.read(worker.recentNanos());
        for (int i = 0; i < touched.size(); i++) {
            touched.get(i).flushResponse();
        }
        touched.clear();
        if (wasSuspect) {
            upstream.onStreamCapacity();
        }
    }

    @Override
    public void settings() {
        streamsAllowed = (int) Math.min(connection.peerMaxStreams(), MAX_STREAMS);
        upstream.streamsAllowed(streamsAllowed);
        upstream.onStreamCapacity();
    }

    @Override
    public void goAway(int lastStreamId, int errorCode) {
        goingAway = true;
        upstream.markDraining(this);
        if (connection.streamCount() == 0) {
            connection.close();
        }
    }

    @Override
    public void pingAcknowledged() {
        keepalive.acknowledged(worker.recentNanos());
    }

    @Override
    public void streamClosed() {
        if (connection.isClosed()) {
            return;
        }
        if (connection.streamCount() == 0) {
            if (!goingAway && keepalive.isSuspect(worker.recentNanos())) {
                goingAway = true;
                upstream.markDraining(this);
            }
            if (goingAway) {
                connection.close();
                return;
            }
            becomeIdle();
        }
        upstream.onStreamCapacity();
    }

    @Override
    public void writabilityChanged(boolean writable) {}

    @Override
    public void failing(int errorCode) {
        // Each stream's callback counts a failure of the endpoint.
    }

    @Override
    public void closed() {
        worker.wheel().remove(timer);
        worker.wheel().remove(silenceTimer);
        if (idle) {
            upstream.stats().idleConnections--;
        }
        if (established) {
            upstream.closed(this);
        }
    }
}
