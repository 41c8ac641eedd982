package io.headgate.proxy.quic;

import io.headgate.proxy.memory.MemoryPressure;
import io.headgate.proxy.memory.NodeMemory;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.AbstractChannel;
import io.netty.channel.ChannelConfig;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelMetadata;
import io.netty.channel.ChannelOutboundBuffer;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPromise;
import io.netty.channel.DefaultChannelConfig;
import io.netty.channel.EventLoop;
import io.netty.channel.socket.DatagramPacket;
import io.netty.handler.codec.quic.QuicChannel;
import io.netty.handler.codec.quic.QuicConnectionIdGenerator;
import io.netty.handler.codec.quic.QuicServerCodecBuilder;
import io.netty.handler.codec.quic.QuicTokenHandler;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.nio.ByteBuffer;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * An instance of Netty's QUIC codec, and the channel that it takes for its UDP socket. Netty's own datagram channels
 * cannot choose the source address of a reply. Confined to one event loop.
 */
final class QuicCodec extends AbstractChannel {
    /** Fits the smallest MTU of IPv6, so that no path needs discovery. */
    private static final int MAX_PACKET_BYTES = 1232;

    /** The initial window, as in HTTP/2. quiche enlarges it for a client whose data is consumed quickly. */
    static final int STREAM_WINDOW_BYTES = 64 << 10;

    /** A window grows to at most this fraction of the node's memory, so that about a thousand uploads fit. */
    private static final int WINDOW_DIVISOR = 2048;

    /** The bounds of that maximum. Each MiB allows up to 20 MB/s at a round trip of 50 ms. */
    private static final int MIN_GROWN_WINDOW_BYTES = 256 << 10;

    private static final int MAX_GROWN_WINDOW_BYTES = 8 << 20;

    /**
     * quiche renews this window only when half of it has been read, and request heads need it too. So paused uploads
     * block their whole connection once they hold half of it. That takes 128 streams with their initial windows.
     */
    private static final int CONNECTION_WINDOW_BYTES = 256 * STREAM_WINDOW_BYTES;

    /** HTTP/3 needs three, and clients open reserved ones on purpose. */
    private static final int UNIDIRECTIONAL_STREAMS = 8;

    /**
     * The limit of active connection IDs, which quiche also takes for that of a connection's paths. It never frees a
     * path that the client has left, and drops the packets of any further one.
     */
    static final int MAX_PATHS = 16;

    /** Lets the application close an idle connection first, and tell the client. */
    private static final long IDLE_MARGIN_NANOS = 5_000_000_000L;

    private static final ChannelMetadata METADATA = new ChannelMetadata(/* hasDisconnect= */ false);

    record Settings(InetSocketAddress local, int streams, long idleTimeoutNanos) {}

    @SuppressWarnings("ArrayRecordComponent") // never compared
    private record Opening(QuicConnection connection, byte[] id) {}

    private final QuicEndpoint endpoint;
    private final Settings settings;
    private final ChannelConfig config = new DefaultChannelConfig(this);
    private final ChannelHandler codec;

    /** Valid until the codec closes. */
    private final MemorySegment maxStreamWindow;

    /** The connection whose first packet the codec is reading. */
    private @Nullable Opening opening;

    private int connections;
    private boolean isOpen = true;

    QuicCodec(QuicEndpoint endpoint, Settings settings) {
        super(/* parent= */ null);
        this.endpoint = endpoint;
        this.settings = settings;
        codec = new QuicServerCodecBuilder()
                .maxIdleTimeout(idleTimeoutNanos(), TimeUnit.NANOSECONDS)
                .maxSendUdpPayloadSize(MAX_PACKET_BYTES)
                .maxRecvUdpPayloadSize(QuicSocket.MAX_DATAGRAM_BYTES)
                .initialMaxData(CONNECTION_WINDOW_BYTES)
                .initialMaxStreamDataBidirectionalRemote(STREAM_WINDOW_BYTES)
                .initialMaxStreamDataUnidirectional(STREAM_WINDOW_BYTES)
                .initialMaxStreamsBidirectional(settings.streams())
                .initialMaxStreamsUnidirectional(UNIDIRECTIONAL_STREAMS)
                .activeConnectionIdLimit(MAX_PATHS)
                .activeMigration(true)
                .pacing(true)
                .localConnectionIdLength(ConnectionIds.ID_BYTES)
                .connectionIdAddressGenerator(new IssuedIds())
                .resetTokenGenerator(id -> ByteBuffer.wrap(endpoint.ids().resetToken(id)))
                .tokenHandler(new CheckedTokens())
                .sslEngineProvider(_ -> opening().connection().engine())
                .handler(new ChannelInitializer<QuicChannel>() {
                    @Override
                    protected void initChannel(QuicChannel channel) {
                        opening().connection().attach(channel);
                    }
                })
                .build();
        maxStreamWindow = QuicheAccess.maxStreamWindow(codec);
        endpoint.worker().loop().register(this);
        pipeline().addLast(new Output(), codec);
    }

    /** Returns the largest stream window for a connection that opens now. quiche cannot change it later. */
    static int maxStreamWindowBytes(NodeMemory memory) {
        return memory.isAtLeast(MemoryPressure.NARROW)
                ? STREAM_WINDOW_BYTES
                : Math.clamp(memory.sizeBytes() / WINDOW_DIVISOR, MIN_GROWN_WINDOW_BYTES, MAX_GROWN_WINDOW_BYTES);
    }

    InetSocketAddress local() {
        return settings.local();
    }

    int streams() {
        return settings.streams();
    }

    /** Returns the time without packets after which a connection ends, unless its client has a shorter one. */
    long idleTimeoutNanos() {
        return settings.idleTimeoutNanos() + IDLE_MARGIN_NANOS;
    }

    private Opening opening() {
        return Objects.requireNonNull(opening, "only the acceptor opens connections");
    }

    /** Reads the first packet of a connection, which gets the ID {@code id}. {@link #connectionClosed} must follow. */
    void open(QuicConnection connection, byte[] id, InetSocketAddress from, ByteBuf packet) {
        connections++;
        QuicheAccess.setResetToken(codec, endpoint.ids().resetToken(ByteBuffer.wrap(id)));
        maxStreamWindow.set(ValueLayout.JAVA_LONG, 0, connection.maxStreamWindowBytes());
        opening = new Opening(connection, id);
        try {
            read(from, packet);
        } finally {
            opening = null;
        }
        pipeline().fireChannelReadComplete();
    }

    /** Reads a packet without taking ownership. Decrypts it in place. */
    void read(InetSocketAddress from, ByteBuf packet) {
        pipeline().fireChannelRead(new DatagramPacket(packet.retain(), settings.local(), from));
    }

    void connectionClosed() {
        connections--;
    }

    boolean closeIfUnused() {
        if (connections == 0) {
            close();
        }
        return connections == 0;
    }

    private final class IssuedIds implements QuicConnectionIdGenerator {
        /** Returns the first ID of a connection. */
        @Override
        public ByteBuffer newId(ByteBuffer source, ByteBuffer destination, int length) {
            return newId(length);
        }

        @Override
        public ByteBuffer newId(int length) {
            return ByteBuffer.wrap(opening().id());
        }

        /** Returns a further ID for the connection that has {@code current}. */
        @Override
        public ByteBuffer newId(ByteBuffer current, int length) {
            ConnectionIds ids = endpoint.ids();
            return ByteBuffer.wrap(ids.issue(ids.route(Unpooled.wrappedBuffer(current), 0)));
        }

        @Override
        public int maxConnectionIdLength() {
            return ConnectionIds.ID_BYTES;
        }

        @Override
        public boolean isIdempotent() {
            return false;
        }
    }

    /** The acceptor sends Retry packets and verifies their tokens. The codec needs only the original ID from them. */
    private final class CheckedTokens implements QuicTokenHandler {
        @Override
        public boolean writeToken(ByteBuf out, ByteBuf destination, InetSocketAddress address) {
            return false;
        }

        @Override
        public int validateToken(ByteBuf token, InetSocketAddress address) {
            return opening == null ? -1 : ConnectionIds.ORIGINAL_ID_AT;
        }

        @Override
        public int maxTokenLength() {
            return 0;
        }
    }

    private final class Output extends ChannelOutboundHandlerAdapter {
        @Override
        public void write(ChannelHandlerContext context, Object message, ChannelPromise promise) {
            var packet = (DatagramPacket) message;
            try {
                InetSocketAddress to = endpoint.resolve(packet.recipient());
                if (to != null && packet.content().isReadable()) {
                    endpoint.send(packet.content(), to, settings.local().getAddress());
                }
            } finally {
                packet.release();
            }
            promise.trySuccess();
        }

        @Override
        public void flush(ChannelHandlerContext context) {
            // The endpoint flushes once in each iteration of the loop.
        }
    }

    // -----------------------------------------------------------------------------------------------------------------
    // A channel without I/O of its own.

    @Override
    public ChannelConfig config() {
        return config;
    }

    @Override
    public boolean isOpen() {
        return isOpen;
    }

    @Override
    public boolean isActive() {
        return isOpen;
    }

    @Override
    public ChannelMetadata metadata() {
        return METADATA;
    }

    @Override
    protected AbstractUnsafe newUnsafe() {
        return new AbstractUnsafe() {
            @Override
            public void connect(SocketAddress remote, SocketAddress local, ChannelPromise promise) {
                promise.setFailure(new UnsupportedOperationException());
            }
        };
    }

    @Override
    protected boolean isCompatible(EventLoop loop) {
        return true;
    }

    @Override
    protected SocketAddress localAddress0() {
        return settings.local();
    }

    @Override
    protected @Nullable SocketAddress remoteAddress0() {
        return null;
    }

    @Override
    protected void doBind(SocketAddress address) {
        throw new UnsupportedOperationException();
    }

    @Override
    protected void doDisconnect() {
        throw new UnsupportedOperationException();
    }

    @Override
    protected void doClose() {
        isOpen = false;
    }

    @Override
    protected void doBeginRead() {}

    @Override
    protected void doWrite(ChannelOutboundBuffer buffer) {
        throw new UnsupportedOperationException();
    }
}
