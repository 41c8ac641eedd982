package io.headgate.proxy.quic;

import io.headgate.proxy.io.SocketRoundTrip;
import io.headgate.proxy.io.TimerWheel;
import io.headgate.proxy.memory.ConnectionMemory;
import io.headgate.proxy.tls.QuicHandshake;
import io.headgate.proxy.worker.HttpWorkerListener;
import io.headgate.proxy.worker.ProxyWorker;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.codec.quic.QuicChannel;
import io.netty.handler.codec.quic.QuicConnectionPathStats;
import io.netty.handler.codec.quic.QuicPathEvent;
import io.netty.handler.codec.quic.QuicSslEngine;
import io.netty.handler.codec.quic.QuicTransportParameters;
import io.netty.handler.ssl.SslHandshakeTimeoutException;
import java.net.InetSocketAddress;
import java.nio.channels.ClosedChannelException;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** A client's QUIC connection: its handshake, its address, and the moment at which it sends. Confined to one loop. */
public final class QuicConnection {
    /**
     * A connection drains when its client has used this many further addresses, validated or not, so that the client
     * opens another while its requests can still move.
     */
    static final int MAX_NEW_PATHS = QuicCodec.MAX_PATHS / 2;

    private final QuicEndpoint endpoint;
    private final ProxyWorker worker;
    private final QuicAcceptor.Attempt attempt;
    private final long route;
    private final QuicHandshake.Accepted handshake;
    private final QuicCodec codec;
    private final ConnectionPaths paths;
    private final Handshaking handshaking = new Handshaking();
    private final ConnectionMemory memory;
    private final int maxStreamWindowBytes;

    /** Null until the codec has read the first packet. */
    private @Nullable QuicChannel channel;

    /** Null until the handshake is complete. */
    private @Nullable QuicApplication application;

    /** The first error of the handshake. */
    private @Nullable Throwable failure;

    private int minRoundTripMicros = SocketRoundTrip.UNKNOWN;
    private int newPaths;
    private long receivedNanos;
    private boolean isHeld;
    private boolean isClosed;

    QuicConnection(
            QuicEndpoint endpoint,
            QuicAcceptor.Attempt attempt,
            long route,
            QuicHandshake.Accepted handshake,
            QuicCodec codec) {
        this.endpoint = endpoint;
        this.attempt = attempt;
        this.route = route;
        this.handshake = handshake;
        this.codec = codec;
        worker = endpoint.worker();
        memory = worker.memory().open(ConnectionMemory.Kind.QUIC, this::shed);
        maxStreamWindowBytes = QuicCodec.maxStreamWindowBytes(memory.account());
        paths = new ConnectionPaths(ConnectionIds.connectionOf(route), attempt.client);
    }

    /**
     * Starts the handshake.
     *
     * @param datagrams those with the ClientHello
     * @param repliesToEach whether the codec must use a packet number for each of them
     */
    void start(byte[] id, List<byte[]> datagrams, boolean repliesToEach) {
        endpoint.opened(route, this);
        worker.opened(handshaking);
        worker.wheel().arm(handshaking, System.nanoTime() + listener().headTimeoutNanos());
        List<byte[]> all = List.copyOf(datagrams);
        codec.open(this, id, paths.aliasOf(peer()), Unpooled.wrappedBuffer(all.getFirst()));
        if (channel == null) {
            closed();
        }
        for (byte[] datagram : all.subList(1, all.size())) {
            received(peer(), Unpooled.wrappedBuffer(datagram));
            if (repliesToEach && !isClosed) {
                send();
            }
        }
    }

    QuicSslEngine engine() {
        return handshake.engine();
    }

    void attach(QuicChannel created) {
        channel = created;
        created.attr(ConnectionMemory.OF_CHANNEL).set(memory);
        created.attr(SocketRoundTrip.SOURCE).set(this::roundTripMicros);
        created.pipeline().addLast(new Events());
        created.closeFuture().addListener(_ -> closed());
    }

    public ProxyWorker worker() {
        return worker;
    }

    public ConnectionMemory memory() {
        return memory;
    }

    int maxStreamWindowBytes() {
        return maxStreamWindowBytes;
    }

    /** Returns by how much quiche may enlarge the receive window of a stream. */
    public int windowGrowthBytes() {
        return maxStreamWindowBytes - QuicCodec.STREAM_WINDOW_BYTES;
    }

    public HttpWorkerListener listener() {
        return attempt.listener;
    }

    public QuicChannel channel() {
        return Objects.requireNonNull(channel);
    }

    public InetSocketAddress peer() {
        return paths.current();
    }

    /** Returns the recipient of the packet that the codec is writing, or null if the packet must be dropped. */
    @Nullable
    InetSocketAddress recipient() {
        return paths.hasOthers() ? paths.addressOf(QuicheAccess.recipient(channel())) : peer();
    }

    public InetSocketAddress local() {
        return codec.local();
    }

    /** Returns the number of concurrent streams that the client was offered. */
    public int streamLimit() {
        return codec.streams();
    }

    /** Returns the time without packets after which either side ends the connection. */
    public long idleTimeoutNanos() {
        QuicTransportParameters parameters = channel().peerTransportParameters();
        long ofClient = parameters == null ? 0 : TimeUnit.MILLISECONDS.toNanos(parameters.maxIdleTimeout());
        return ofClient > 0 ? Math.min(ofClient, codec.idleTimeoutNanos()) : codec.idleTimeoutNanos();
    }

    /** Returns the time of the last packet for this connection. */
    public long receivedNanos() {
        return receivedNanos;
    }

    /** Returns the number of packets that have been sent, including retransmissions. */
    public long sentPackets() {
        return channel().collectStats().getNow().sent();
    }

    public boolean isClosed() {
        return isClosed;
    }

    /** Returns whether the client has stopped a stream, or has acknowledged all of one that has ended. */
    public boolean isOver(long streamId) {
        return QuicheAccess.isOver(channel(), streamId);
    }

    /** Returns whether reading a stream would yield no data, but only its end or its reset. */
    public boolean isInputFinished(long streamId) {
        return QuicheAccess.isInputFinished(channel(), streamId);
    }

    /** Frees a stream that has been closed, and whose input has ended or been stopped. */
    public void forget(long streamId) {
        QuicheAccess.forget(channel(), streamId);
    }

    void received(InetSocketAddress from, ByteBuf packet) {
        if (isClosed) {
            return;
        }
        receivedNanos = worker.recentNanos();
        sendSoon();
        codec.read(paths.aliasOf(from), packet);
    }

    /** Collects the connection's output until the end of this iteration of the loop. Call it before each write. */
    public void sendSoon() {
        if (!isHeld && !isClosed) {
            isHeld = true;
            QuicheAccess.hold(channel());
            endpoint.sendSoon(this);
        }
    }

    void send() {
        try {
            if (application != null && !isClosed) {
                application.beforeSend();
            }
            QuicheAccess.release(channel());
        } finally {
            isHeld = false;
        }
    }

    private void shed() {
        if (application == null) {
            handshaking.disconnect();
        } else {
            application.shed();
        }
    }

    void drain() {
        if (application != null) {
            application.drain();
        }
    }

    /** Returns the lowest of the smoothed round trips that it has been asked for. */
    private int roundTripMicros() {
        QuicConnectionPathStats path =
                isClosed ? null : channel().collectPathStats(0).getNow();
        if (path != null && path.active()) {
            int micros = Math.clamp(TimeUnit.NANOSECONDS.toMicros(path.rtt()), 1, Integer.MAX_VALUE);
            minRoundTripMicros = minRoundTripMicros < 0 ? micros : Math.min(minRoundTripMicros, micros);
            return minRoundTripMicros;
        }
        return SocketRoundTrip.UNKNOWN;
    }

    private void established() {
        attempt.validated();
        worker.wheel().remove(handshaking);
        worker.sampleHandshake(channel(), peer().getAddress(), this::roundTripMicros);
        application = endpoint.server().applications().start(this, handshake.established());
        worker.closed(handshaking);
        if (endpoint.isRetired() || worker.draining() || listener().isRemoved()) {
            drain();
        }
    }

    private void migrated(InetSocketAddress alias) {
        if (application != null && paths.moveTo(alias)) {
            listener().stats().quicMigrations++;
            application.migrated(peer());
        }
    }

    private void pathAdded() {
        paths.opened();
        if (++newPaths >= MAX_NEW_PATHS) {
            drain();
        }
    }

    private void closed() {
        if (isClosed) {
            return;
        }
        isClosed = true;
        memory.release();
        endpoint.closed(route);
        codec.connectionClosed();
        attempt.ended();
        if (application != null) {
            application.closed();
            return;
        }
        Throwable cause = handshake.causeOf(failure == null ? new ClosedChannelException() : failure);
        listener().handshakeFailed(worker, peer().getAddress(), handshake.serverName(), cause);
        worker.wheel().remove(handshaking);
        worker.closed(handshaking);
    }

    /** Times the handshake. A drain waits for it too. */
    private final class Handshaking extends TimerWheel.Timer implements ProxyWorker.Drainable {
        @Override
        public void expired(long nowNanos) {
            failure = failure == null ? new SslHandshakeTimeoutException("the handshake has timed out") : failure;
            disconnect();
        }

        @Override
        public void drain() {}

        @Override
        public void disconnect() {
            channel().close();
        }
    }

    private final class Events extends ChannelInboundHandlerAdapter {
        @Override
        public void channelActive(ChannelHandlerContext context) {
            established();
        }

        @Override
        public void userEventTriggered(ChannelHandlerContext context, Object event) {
            switch (event) {
                case QuicPathEvent.New _ -> pathAdded();
                case QuicPathEvent.PeerMigrated path -> migrated(path.remote());
                default -> context.fireUserEventTriggered(event);
            }
        }

        @Override
        public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
            // The library closes the connection after an error that requires it.
            if (application == null && failure == null) {
                failure = cause;
            }
        }
    }
}
