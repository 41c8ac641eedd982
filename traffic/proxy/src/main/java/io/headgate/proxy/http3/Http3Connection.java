package io.headgate.proxy.http3;

import io.headgate.proxy.http2.Http2ConcurrencyLimiter;
import io.headgate.proxy.http2.Http2FloodLimiter;
import io.headgate.proxy.io.TimerWheel;
import io.headgate.proxy.quic.QuicApplication;
import io.headgate.proxy.quic.QuicConnection;
import io.headgate.proxy.quic.QuicServer;
import io.headgate.proxy.stats.ConnectionActivity;
import io.headgate.proxy.tls.DownstreamTls;
import io.headgate.proxy.upstream.TiedTraffic;
import io.headgate.proxy.worker.DownstreamConnection;
import io.headgate.proxy.worker.HttpWorkerListener;
import io.headgate.proxy.worker.OpenRequestVisitor;
import io.headgate.proxy.worker.ProxyWorker;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.codec.http3.DefaultHttp3GoAwayFrame;
import io.netty.handler.codec.http3.DefaultHttp3SettingsFrame;
import io.netty.handler.codec.http3.DefaultHttp3UnknownFrame;
import io.netty.handler.codec.http3.Http3;
import io.netty.handler.codec.http3.Http3ErrorCode;
import io.netty.handler.codec.http3.Http3Exception;
import io.netty.handler.codec.http3.Http3Frame;
import io.netty.handler.codec.http3.Http3ServerConnectionHandler;
import io.netty.handler.codec.http3.Http3Settings;
import io.netty.handler.codec.quic.QuicStreamChannel;
import io.netty.handler.codec.quic.QuicStreamType;
import io.netty.util.ReferenceCountUtil;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.LongConsumer;

/**
 * Serves a client's HTTP/3 connection and creates a stream for each request. Confined to one event loop.
 *
 * <p>Draining follows RFC 9114, section 5.2. The first GOAWAY has the maximum stream ID. Five seconds later, when the
 * requests that were in flight have arrived, another has the actual one. The connection closes when the client has
 * acknowledged every response, because closing discards what is unacknowledged.
 *
 * <p>Unlike TCP, closing also discards what the client has acknowledged but not read, and QUIC does not report when it
 * has. So a response that has had to wait for its client keeps the connection busy for that long again after its end.
 */
public final class Http3Connection implements QuicApplication, ProxyWorker.Drainable {
    /**
     * Far above a round trip: in a handover, packets pass through a process that has just started, and curl before 8.19
     * does not repeat a rejected request.
     */
    private static final long FINAL_GOAWAY_DELAY_NANOS = 5_000_000_000L;

    /** The interval at which a connection checks for a silent client after the final GOAWAY. */
    private static final long CHECK_NANOS = 1_000_000_000L;

    /** A client that has unacknowledged responses and is silent for this long does not delay a drain any further. */
    private static final long SILENCE_NANOS = 5_000_000_000L;

    /** The most time that a slow client gets to read the acknowledged end of a response. */
    private static final long MAX_READING_NANOS = 30_000_000_000L;

    private static final long MAX_STREAM_ID = (1L << 62) - 4;

    /** The difference between the IDs of consecutive request streams. */
    private static final int STREAM_ID_STEP = 4;

    /** The delay between a packet and the search for the streams that it has cancelled or completed. */
    private static final long POLL_DELAY_NANOS = 40_000_000L;

    /** Keeps a connection with silent requests alive, and below the timeout of NAT gateways for UDP. */
    private static final long MAX_KEEPALIVE_NANOS = 15_000_000_000L;

    private static final long MIN_KEEPALIVE_NANOS = 500_000_000L;

    /** A frame type that clients ignore (RFC 9114, section 7.2.8). Netty cannot send a PING. */
    private static final int RESERVED_FRAME = 0x40;

    /** A larger header section closes the connection, as a multiple of the size above which it gets a 431. */
    private static final int HEAD_LIMIT_FACTOR = 2;

    /** Bounds the incomplete frames of all streams together, unless the largest header section needs more. */
    private static final int MAX_UNDECODED_BYTES = 2 << 20;

    private enum Ending {
        NO,
        /** The first GOAWAY has been sent; new streams are still accepted. */
        ANNOUNCED,
        /** The final GOAWAY has been sent; later streams are rejected. */
        LAST_NAMED
    }

    private static final class Task extends TimerWheel.Timer {
        private final LongConsumer action;

        Task(LongConsumer action) {
            this.action = action;
        }

        @Override
        public void expired(long nowNanos) {
            action.accept(nowNanos);
        }
    }

    final QuicConnection transport;
    final ProxyWorker worker;
    final HttpWorkerListener listener;
    final Http2ConcurrencyLimiter concurrencyLimiter = new Http2ConcurrencyLimiter();

    private final DownstreamTls tls;
    private final Http2FloodLimiter floodLimiter = new Http2FloodLimiter(System.nanoTime());
    private final Set<Http3Stream> streams = new LinkedHashSet<>();

    /** The streams whose queued output has been accepted, so that their exchanges may continue. */
    private final ArrayDeque<Http3Stream> unblocked = new ArrayDeque<>();

    /** The state for earlier addresses of the client, which requests in flight still use. */
    private final List<DownstreamConnection> formerClients = new ArrayList<>();

    private final Task idleTimer = new Task(this::timedOut);
    private final Task pollTimer = new Task(_ -> poll());
    private final Task readingTimer = new Task(_ -> poll());
    private final Task keepaliveTimer = new Task(this::keepAlive);
    private final Task silenceTimer = new Task(this::checkSilence);
    private final SilenceDetector silence;
    private final long keepaliveNanos;
    private final long maxUndecodedBytes;

    private DownstreamConnection client;

    /** The IDs of streams whose responses the client may not have yet, in {@code [0..undeliveredCount)}. */
    private long[] undelivered = new long[4];

    private int undeliveredCount;
    /** When {@link #readingTimer} expires, if it is armed. */
    private long readNanos;

    private long undecodedBytes;

    /** Above the ID of every stream that has been accepted. */
    private long nextStreamId;

    private Ending ending = Ending.NO;

    /** After the final GOAWAY, the last time at which a stream was known to be open. */
    private long lastOpenNanos;

    private boolean isDisconnected;
    private boolean hasFailed;

    /** Returns the QUIC server of a proxy, with HTTP/3 on its connections. */
    public static QuicServer newServer(byte[] key) throws IOException {
        return new QuicServer(key, Http3Connection::new);
    }

    private Http3Connection(QuicConnection transport, DownstreamTls tls) {
        this.transport = transport;
        this.tls = tls;
        worker = transport.worker();
        listener = transport.listener();
        client = clientAt(transport.peer());
        silence = new SilenceDetector(transport, this::sendKeepalive);
        keepaliveNanos = Math.clamp(transport.idleTimeoutNanos() / 3, MIN_KEEPALIVE_NANOS, MAX_KEEPALIVE_NANOS);
        long maxSectionBytes = (long) HEAD_LIMIT_FACTOR * listener.limits().headBytes();
        maxUndecodedBytes = Math.max(MAX_UNDECODED_BYTES, 2 * maxSectionBytes);
        var settings = new Http3Settings()
                .maxFieldSectionSize(maxSectionBytes)
                .qpackMaxTableCapacity(0)
                .qpackBlockedStreams(0);
        transport
                .channel()
                .pipeline()
                .addLast(
                        new Http3ServerConnectionHandler(
                                new Passthrough(),
                                /* inboundControlStreamHandler= */ new ControlErrors(),
                                /* unknownInboundStreamHandlerFactory= */ null,
                                new DefaultHttp3SettingsFrame(settings),
                                /* disableQpackDynamicTable= */ true),
                        new IncomingStreams());
        worker.opened(this);
        transport.memory().drainBy(() -> timedOut(System.nanoTime()));
        // The head timeout covers the wait for the first request.
        worker.wheel().arm(idleTimer, System.nanoTime() + listener.headTimeoutNanos());
    }

    private DownstreamConnection clientAt(InetSocketAddress peer) {
        return new DownstreamConnection(
                listener,
                transport.channel(),
                peer,
                /* proxySource= */ null,
                transport.local(),
                tls,
                worker.requestPath());
    }

    DownstreamConnection client() {
        return client;
    }

    /** Returns whether the end of a drain has closed the connection. */
    boolean isDisconnected() {
        return isDisconnected;
    }

    boolean isDraining() {
        return ending != Ending.NO;
    }

    // -----------------------------------------------------------------------------------------------------------------
    // Streams.

    /** Returns whether a new stream is served. {@link #streamClosed} must then follow. */
    boolean admit(Http3Stream stream) {
        if (streams.size() >= transport.streamLimit()) {
            // The client may have cancelled streams since the last poll, and used their credit for this one.
            cancelStopped();
        }
        long nowNanos = concurrencyLimiter.hasReservedSlots() ? System.nanoTime() : worker.recentNanos();
        if (transport.isClosed()
                || (ending == Ending.LAST_NAMED && stream.id() >= nextStreamId)
                || !concurrencyLimiter.admits(streams.size(), transport.streamLimit(), nowNanos)) {
            return false;
        }
        streams.add(stream);
        nextStreamId = Math.max(nextStreamId, stream.id() + STREAM_ID_STEP);
        if (ending == Ending.NO) {
            worker.wheel().disarm(idleTimer);
        }
        if (!keepaliveTimer.armed()) {
            worker.wheel().arm(keepaliveTimer, nowNanos + keepaliveNanos);
        }
        if (!silenceTimer.armed()) {
            worker.wheel().arm(silenceTimer, nowNanos + CHECK_NANOS);
        }
        return true;
    }

    /** @param hasResponse whether the client is to receive a complete response */
    void streamClosed(Http3Stream stream, boolean hasResponse) {
        if (!streams.remove(stream) || transport.isClosed()) {
            return;
        }
        if (hasResponse) {
            if (undeliveredCount == undelivered.length) {
                undelivered = Arrays.copyOf(undelivered, 2 * undeliveredCount);
            }
            undelivered[undeliveredCount++] = stream.id();
            transport.memory().setDelivering(true);
            allowReading(stream.waitedNanos());
        }
        if (streams.isEmpty() && ending == Ending.NO) {
            worker.wheel().arm(idleTimer, worker.recentNanos() + listener.idleTimeoutNanos());
        }
        pollSoon();
    }

    private void allowReading(long nanos) {
        long untilNanos = worker.recentNanos() + Math.min(nanos, MAX_READING_NANOS);
        if (nanos > POLL_DELAY_NANOS && (!readingTimer.armed() || untilNanos - readNanos > 0)) {
            readNanos = untilNanos;
            worker.wheel().arm(readingTimer, untilNanos);
        }
    }

    /** Returns whether the client may still be receiving or reading a response that has ended. */
    private boolean isDelivering() {
        return undeliveredCount > 0 || readingTimer.armed();
    }

    void unblocked(Http3Stream stream) {
        unblocked.add(stream);
        transport.sendSoon();
    }

    @Override
    public void beforeSend() {
        for (int left = unblocked.size(); left > 0; left--) {
            unblocked.remove().resumeResponse();
        }
        pollSoon();
    }

    private void pollSoon() {
        if (!pollTimer.armed() && !transport.isClosed()) {
            worker.wheel().arm(pollTimer, worker.recentNanos() + POLL_DELAY_NANOS);
        }
    }

    private void poll() {
        if (!unblocked.isEmpty()) {
            transport.sendSoon();
        }
        cancelStopped();
        int left = 0;
        for (int i = 0; i < undeliveredCount; i++) {
            if (!transport.isOver(undelivered[i])) {
                undelivered[left++] = undelivered[i];
            }
        }
        undeliveredCount = left;
        transport.memory().setDelivering(isDelivering());
        closeFormerClients();
        if (ending == Ending.LAST_NAMED && !isBusy()) {
            close(Http3ErrorCode.H3_NO_ERROR);
        }
    }

    private void cancelStopped() {
        for (Http3Stream stream : List.copyOf(streams)) {
            stream.cancelIfStopped();
        }
    }

    // -----------------------------------------------------------------------------------------------------------------
    // Floods.

    void credit(int amount) {
        floodLimiter.add(amount);
    }

    /** Charges work that serves no request, and closes the connection if there is too much of it. */
    void charge(int amount) {
        if (!floodLimiter.take(amount)) {
            fail(Http3ErrorCode.H3_EXCESSIVE_LOAD);
        }
    }

    /** Counts bytes that have been read but not decoded; a negative number returns them. */
    void countUndecoded(long bytes) {
        undecodedBytes += bytes;
        transport.memory().addQueued(bytes);
        if (bytes > 0 && undecodedBytes > maxUndecodedBytes) {
            fail(Http3ErrorCode.H3_EXCESSIVE_LOAD);
        }
    }

    /** Closes the connection because of the client's error. */
    void fail(Http3ErrorCode code) {
        countFailure();
        close(code);
    }

    /** Counts the error for which the connection is about to close. */
    void countFailure() {
        if (!hasFailed) {
            hasFailed = true;
            listener.stats().http3Failures++;
        }
    }

    /** Netty requires a shared handler for request streams. An initializer would add and remove itself for each. */
    @ChannelHandler.Sharable
    private static final class Passthrough extends ChannelInboundHandlerAdapter {}

    /** Serves the client's request streams, and charges each read of its others, on which little should arrive. */
    private final class IncomingStreams extends ChannelInboundHandlerAdapter {
        /** The bytes that cost as much as one frame without a purpose. */
        private static final int BYTES_PER_CHARGE = 16;

        @Override
        public void channelRead(ChannelHandlerContext context, Object message) {
            if (message instanceof QuicStreamChannel stream && stream.type() == QuicStreamType.BIDIRECTIONAL) {
                stream.pipeline().addLast("request", new Http3Stream(Http3Connection.this, stream));
            } else if (message instanceof QuicStreamChannel stream) {
                stream.pipeline().addFirst(new ChannelInboundHandlerAdapter() {
                    @Override
                    public void channelRead(ChannelHandlerContext own, Object data) {
                        int bytes = data instanceof ByteBuf buffer ? buffer.readableBytes() : 0;
                        charge(Http2FloodLimiter.OVERHEAD_FRAME * (1 + bytes / BYTES_PER_CHARGE));
                        own.fireChannelRead(data);
                    }
                });
                stream.pipeline().addLast(new ControlErrors());
            }
            context.fireChannelRead(message);
        }

        @Override
        public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
            countFailure();
        }
    }

    /** Counts the errors of a unidirectional stream. Netty closes the connection for them, and would log each one. */
    private final class ControlErrors extends ChannelInboundHandlerAdapter {
        @Override
        public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
            if (cause instanceof Http3Exception) {
                countFailure();
            }
        }
    }

    // -----------------------------------------------------------------------------------------------------------------
    // The connection.

    @Override
    public void migrated(InetSocketAddress peer) {
        formerClients.add(client);
        client = clientAt(peer);
        closeFormerClients();
    }

    private void closeFormerClients() {
        formerClients.removeIf(former -> {
            boolean isUnused = streams.stream().noneMatch(stream -> stream.isOf(former));
            if (isUnused) {
                former.closed();
            }
            return isUnused;
        });
    }

    private void keepAlive(long nowNanos) {
        if (!streams.isEmpty()) {
            sendKeepalive();
            worker.wheel().arm(keepaliveTimer, nowNanos + keepaliveNanos);
        }
    }

    private void sendKeepalive() {
        sendControl(new DefaultHttp3UnknownFrame(RESERVED_FRAME, Unpooled.EMPTY_BUFFER), /* isOptional= */ true);
    }

    private void checkSilence(long nowNanos) {
        if (silence.step(streams.stream().anyMatch(stream -> stream.exchange().isAwaited()))) {
            close(Http3ErrorCode.H3_EXCESSIVE_LOAD);
        } else if (!streams.isEmpty()) {
            worker.wheel().arm(silenceTimer, nowNanos + CHECK_NANOS);
        }
    }

    /** @param isOptional whether to skip the frame rather than queue it for a client that does not read */
    private void sendControl(Http3Frame frame, boolean isOptional) {
        QuicStreamChannel control = Http3.getLocalControlStream(transport.channel());
        if (control == null || (isOptional && !control.isWritable())) {
            ReferenceCountUtil.release(frame);
        } else {
            transport.sendSoon();
            control.writeAndFlush(frame);
        }
    }

    private void timedOut(long nowNanos) {
        if (ending != Ending.LAST_NAMED) {
            ending = Ending.LAST_NAMED;
            lastOpenNanos = nowNanos;
            sendControl(new DefaultHttp3GoAwayFrame(nextStreamId), /* isOptional= */ false);
            List.copyOf(streams).forEach(Http3Stream::stopLingering);
            pollSoon();
        } else if (hasLeft(nowNanos)) {
            close(Http3ErrorCode.H3_NO_ERROR);
            return;
        } else if (!streams.isEmpty()) {
            lastOpenNanos = nowNanos;
        }
        worker.wheel().arm(idleTimer, nowNanos + CHECK_NANOS);
    }

    /** Returns whether the client of a drain acknowledges neither its last responses nor a keepalive. */
    private boolean hasLeft(long nowNanos) {
        long silentNanos = nowNanos - transport.receivedNanos();
        if (!streams.isEmpty()) {
            return silentNanos > keepaliveNanos + SILENCE_NANOS;
        }
        // A client that has everything, and only reads it, has no reason to send.
        boolean isSilent = undeliveredCount > 0 && silentNanos > SILENCE_NANOS;
        return isSilent || nowNanos - lastOpenNanos > listener.idleTimeoutNanos();
    }

    @Override
    public void drain() {
        if (ending == Ending.NO && !transport.isClosed()) {
            ending = Ending.ANNOUNCED;
            sendControl(new DefaultHttp3GoAwayFrame(MAX_STREAM_ID), /* isOptional= */ false);
            worker.wheel().arm(idleTimer, System.nanoTime() + FINAL_GOAWAY_DELAY_NANOS);
        }
    }

    @Override
    public boolean isBusy() {
        return !streams.isEmpty() || isDelivering();
    }

    @Override
    public boolean isListenerRemoved() {
        return listener.isRemoved();
    }

    @Override
    public void disconnect() {
        isDisconnected = true;
        close(Http3ErrorCode.H3_NO_ERROR);
    }

    @Override
    public void shed() {
        close(isBusy() ? Http3ErrorCode.H3_EXCESSIVE_LOAD : Http3ErrorCode.H3_NO_ERROR);
    }

    private void close(Http3ErrorCode code) {
        if (!transport.isClosed()) {
            transport.channel().close(/* applicationClose= */ true, code.code(), Unpooled.EMPTY_BUFFER);
        }
    }

    @Override
    public void closed() {
        List.copyOf(streams).forEach(Http3Stream::connectionClosed);
        unblocked.clear();
        List.of(idleTimer, pollTimer, readingTimer, keepaliveTimer, silenceTimer)
                .forEach(worker.wheel()::remove);
        formerClients.forEach(DownstreamConnection::closed);
        client.closed();
        worker.closed(this);
    }

    @Override
    public void addTo(ConnectionActivity total) {
        total.writing += streams.size();
        total.waiting += streams.isEmpty() ? 1 : 0;
    }

    @Override
    public void visitRequests(OpenRequestVisitor visitor) {
        streams.forEach(stream -> stream.exchange().visit(visitor));
    }

    @Override
    public void addFollowersTo(List<TiedTraffic> all) {
        streams.forEach(stream -> all.add(stream.exchange().follower()));
    }
}
