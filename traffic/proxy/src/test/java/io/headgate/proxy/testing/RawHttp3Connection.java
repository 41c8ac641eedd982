package io.headgate.proxy.testing;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.headgate.pki.CertifiedKey;
import io.headgate.proxy.quic.VarInts;
import io.netty.bootstrap.Bootstrap;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.socket.ChannelInputShutdownReadComplete;
import io.netty.channel.socket.nio.NioDatagramChannel;
import io.netty.handler.codec.http3.DefaultHttp3HeadersFrame;
import io.netty.handler.codec.http3.DefaultHttp3SettingsFrame;
import io.netty.handler.codec.http3.Http3;
import io.netty.handler.codec.http3.Http3ClientConnectionHandler;
import io.netty.handler.codec.http3.Http3DataFrame;
import io.netty.handler.codec.http3.Http3ErrorCode;
import io.netty.handler.codec.http3.Http3GoAwayFrame;
import io.netty.handler.codec.http3.Http3HeadersFrame;
import io.netty.handler.codec.http3.Http3Settings;
import io.netty.handler.codec.http3.Http3SettingsFrame;
import io.netty.handler.codec.quic.DefaultQuicStreamFrame;
import io.netty.handler.codec.quic.QuicChannel;
import io.netty.handler.codec.quic.QuicClientCodecBuilder;
import io.netty.handler.codec.quic.QuicConnectionCloseEvent;
import io.netty.handler.codec.quic.QuicSslContext;
import io.netty.handler.codec.quic.QuicSslContextBuilder;
import io.netty.handler.codec.quic.QuicStreamChannel;
import io.netty.handler.codec.quic.QuicStreamResetException;
import io.netty.handler.codec.quic.QuicStreamType;
import io.netty.handler.codec.quic.SslEarlyDataReadyEvent;
import io.netty.handler.ssl.util.InsecureTrustManagerFactory;
import io.netty.util.AsciiString;
import io.netty.util.concurrent.Future;
import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * A client's HTTP/3 connection. It sends any bytes that the test specifies, valid or not, and ignores GOAWAY. Netty's
 * codec decodes and validates all that it receives. Thread-safe.
 */
public final class RawHttp3Connection implements StreamClient {
    public static final int DATA = 0;
    public static final int HEADERS = 1;

    private static final int TIMEOUT_MILLIS = 20_000;

    /** The settings of a connection; each has a default. */
    public static final class Options {
        private @Nullable String serverName = HOST;

        /** Not shared, because quiche's client would keep the stream limit of a session that it resumes. */
        private QuicSslContext tls = tlsBuilder().build();

        private Duration idleTimeout = Duration.ofSeconds(30);
        private int streamWindowBytes = 256 << 10;

        /** Sets the SNI name; null sends none. */
        public Options serverName(@Nullable String name) {
            serverName = name;
            return this;
        }

        /** Connections with the same context resume each other's sessions. */
        public Options tls(QuicSslContext context) {
            tls = context;
            return this;
        }

        public Options certificate(CertifiedKey key) {
            return tls(tlsBuilder().keyManager(key, /* password= */ null).build());
        }

        public Options idleTimeout(Duration timeout) {
            idleTimeout = timeout;
            return this;
        }

        public Options streamWindow(int bytes) {
            streamWindowBytes = bytes;
            return this;
        }

        /** Returns when the client's side of the handshake is complete. The server may still reject its certificate. */
        public RawHttp3Connection connect(InetSocketAddress server) throws IOException {
            return new RawHttp3Connection(server, this);
        }
    }

    private final Channel socket;
    private final QuicChannel connection;
    private final List<Long> goAways = new CopyOnWriteArrayList<>();
    private volatile @Nullable Http3Settings settings;
    private volatile @Nullable QuicConnectionCloseEvent closeEvent;
    private volatile boolean couldSendEarlyData;

    public static RawHttp3Connection to(InetSocketAddress server) throws IOException {
        return new Options().connect(server);
    }

    /** Returns the builder of a context that offers {@code h3} and accepts any certificate. */
    public static QuicSslContextBuilder tlsBuilder() {
        return QuicSslContextBuilder.forClient()
                .trustManager(InsecureTrustManagerFactory.INSTANCE)
                .endpointIdentificationAlgorithm(null)
                .applicationProtocols("h3");
    }

    /** Returns the first datagram of a new client, which then gives up. */
    public static byte[] firstDatagram() throws IOException {
        try (var server = new DatagramSocket(0, InetAddress.getLoopbackAddress())) {
            server.setSoTimeout(TIMEOUT_MILLIS);
            Channel socket = new Bootstrap()
                    .group(LOOP)
                    .channel(NioDatagramChannel.class)
                    .handler(new QuicClientCodecBuilder()
                            .sslContext(tlsBuilder().build())
                            .build())
                    .bind(InetAddress.getLoopbackAddress(), 0)
                    .syncUninterruptibly()
                    .channel();
            try {
                QuicChannel.newBootstrap(socket)
                        .handler(new ChannelInboundHandlerAdapter())
                        .remoteAddress(server.getLocalSocketAddress())
                        .connect();
                var packet = new DatagramPacket(new byte[2048], 2048);
                server.receive(packet);
                return Arrays.copyOf(packet.getData(), packet.getLength());
            } finally {
                socket.close().syncUninterruptibly();
            }
        }
    }

    private RawHttp3Connection(InetSocketAddress server, Options options) throws IOException {
        String name = options.serverName;
        QuicSslContext tls = options.tls;
        // A connected socket ignores replies from any other address, as a real client's does.
        socket = new Bootstrap()
                .group(LOOP)
                .channel(NioDatagramChannel.class)
                .option(ChannelOption.SO_RCVBUF, 4 << 20)
                .handler(new QuicClientCodecBuilder()
                        .sslEngineProvider(quic -> name == null
                                ? tls.newEngine(quic.alloc())
                                : tls.newEngine(quic.alloc(), name, server.getPort()))
                        .maxIdleTimeout(options.idleTimeout.toMillis(), TimeUnit.MILLISECONDS)
                        .initialMaxData(16 << 20)
                        .initialMaxStreamDataBidirectionalLocal(options.streamWindowBytes)
                        .initialMaxStreamDataUnidirectional(1 << 16)
                        .initialMaxStreamsUnidirectional(3)
                        .build())
                .connect(server, new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
                .syncUninterruptibly()
                .channel();
        var http3 = new Http3ClientConnectionHandler(
                new ControlReader(),
                /* pushStreamHandlerFactory= */ null,
                /* unknownInboundStreamHandlerFactory= */ null,
                new DefaultHttp3SettingsFrame(new Http3Settings().maxFieldSectionSize(1 << 20)),
                /* disableQpackDynamicTable= */ true);
        Future<QuicChannel> connected = QuicChannel.newBootstrap(socket)
                .option(ChannelOption.CONNECT_TIMEOUT_MILLIS, TIMEOUT_MILLIS)
                .handler(new ChannelInitializer<>() {
                    @Override
                    protected void initChannel(Channel channel) {
                        channel.pipeline().addLast(http3, new ConnectionEvents());
                    }
                })
                .remoteAddress(server)
                .connect()
                .awaitUninterruptibly();
        if (!connected.isSuccess()) {
            socket.close().syncUninterruptibly();
            throw new IOException("the handshake has failed: " + closeEvent, connected.cause());
        }
        connection = connected.getNow();
    }

    /** Waits until the server's stream limit allows another stream, or the connection has closed. */
    @Override
    public Stream open() {
        RunningProxy.await("credit for a stream", () -> streamsLeft() > 0 || !isOpen());
        return new Stream();
    }

    /** Returns the number of request streams that the server's limit allows now. */
    public long streamsLeft() {
        return connection.peerAllowedStreams(QuicStreamType.BIDIRECTIONAL);
    }

    /** Writes bytes to the client's control stream. */
    public ChannelFuture writeControl(byte[] bytes) {
        RunningProxy.await("the control stream", () -> Http3.getLocalControlStream(connection) != null);
        return write(Objects.requireNonNull(Http3.getLocalControlStream(connection)), /* end= */ false, bytes);
    }

    /** Opens a unidirectional stream, and sends all of it. Returns false if the connection does not allow another. */
    public boolean sendUnidirectional(byte[] bytes) {
        Future<QuicStreamChannel> stream = connection
                .createStream(QuicStreamType.UNIDIRECTIONAL, new ChannelInboundHandlerAdapter())
                .awaitUninterruptibly();
        if (stream.isSuccess()) {
            write(stream.getNow(), /* end= */ true, bytes);
        }
        return stream.isSuccess();
    }

    private static ChannelFuture write(Channel stream, boolean end, byte[] bytes) {
        // The first handler's context writes past the HTTP/3 codec. A closed stream has none.
        ChannelHandlerContext first = stream.pipeline().firstContext();
        return (first == null ? stream : first)
                .writeAndFlush(new DefaultQuicStreamFrame(Unpooled.wrappedBuffer(bytes), end));
    }

    /** Waits for the server's SETTINGS. */
    public Http3Settings settings() {
        RunningProxy.await("SETTINGS", () -> settings != null);
        return Objects.requireNonNull(settings);
    }

    /** Returns the stream IDs of the GOAWAY frames so far. */
    public List<Long> goAways() {
        return List.copyOf(goAways);
    }

    /** Waits for the server's CONNECTION_CLOSE, and returns its error code. */
    public int awaitClose() {
        RunningProxy.await("CONNECTION_CLOSE", () -> closeEvent != null);
        return Objects.requireNonNull(closeEvent).error();
    }

    /** Returns whether the client had a session that allowed 0-RTT. */
    public boolean couldSendEarlyData() {
        return couldSendEarlyData;
    }

    public X509Certificate serverCertificate() throws IOException {
        return (X509Certificate)
                Objects.requireNonNull(connection.sslEngine()).getSession().getPeerCertificates()[0];
    }

    @Override
    public boolean isOpen() {
        return closeEvent == null && connection.isOpen();
    }

    @Override
    public void close() {
        connection
                .close(/* applicationClose= */ true, Http3ErrorCode.H3_NO_ERROR.code(), Unpooled.EMPTY_BUFFER)
                .awaitUninterruptibly();
        socket.close().syncUninterruptibly();
    }

    public static byte[] frame(long type, byte... payload) {
        return frame(type, payload.length, payload);
    }

    /** Returns the start of a frame that announces {@code length} bytes. */
    public static byte[] frame(long type, long length, byte[] payload) {
        return ByteBufUtil.getBytes(
                VarInts.write(VarInts.write(Unpooled.buffer(), type), length).writeBytes(payload));
    }

    /** Returns a HEADERS frame of literals. */
    public static byte[] headersFrame(String... fields) {
        ByteBuf out = Unpooled.buffer().writeShort(0);
        for (String field : fields) {
            literal(out, 0x20, 3, ClientStream.nameOf(field));
            literal(out, 0, 7, ClientStream.valueOf(field));
        }
        return frame(HEADERS, ByteBufUtil.getBytes(out));
    }

    private static void literal(ByteBuf out, int flags, int prefixBits, String text) {
        int mask = (1 << prefixBits) - 1;
        out.writeByte(flags | Math.min(text.length(), mask));
        if (text.length() >= mask) {
            int rest = text.length() - mask;
            for (; rest >= 0x80; rest >>>= 7) {
                out.writeByte((rest & 0x7f) | 0x80);
            }
            out.writeByte(rest);
        }
        out.writeCharSequence(text, ISO_8859_1);
    }

    /** A request stream. If the connection has closed, it has failed with {@link #CONNECTION_LOST}. */
    public final class Stream extends ClientStream {
        private final @Nullable QuicStreamChannel channel;

        private Stream() {
            channel = Http3.newRequestStream(connection, new Reader())
                    .awaitUninterruptibly()
                    .getNow();
            if (channel == null) {
                failed(CONNECTION_LOST);
            }
        }

        @Override
        Channel channel() {
            return Objects.requireNonNull(channel);
        }

        public ChannelFuture write(boolean end, byte[]... parts) {
            return channel == null
                    ? connection.newFailedFuture(new IOException("the connection has closed"))
                    : RawHttp3Connection.write(channel, end, ByteBufUtil.getBytes(Unpooled.wrappedBuffer(parts)));
        }

        @Override
        public Stream headers(boolean end, String... fields) {
            if (List.of(fields).contains(":method: HEAD")) {
                // The codec has to see the method, or it would expect the body that the response announces.
                var frame = new DefaultHttp3HeadersFrame();
                List.of(fields).forEach(field -> frame.headers().add(nameOf(field), AsciiString.of(valueOf(field))));
                channel().writeAndFlush(frame);
                write(end);
            } else {
                write(end, headersFrame(fields));
            }
            return this;
        }

        @Override
        public ChannelFuture data(boolean end, byte[] bytes) {
            return bytes.length == 0 ? write(end) : write(end, frame(DATA, bytes));
        }

        /** Sends RESET_STREAM. */
        public void reset() {
            if (channel != null) {
                channel.shutdownOutput(Http3ErrorCode.H3_REQUEST_CANCELLED.code());
            }
        }

        /** Sends STOP_SENDING. */
        public void stop() {
            if (channel != null) {
                channel.shutdownInput(Http3ErrorCode.H3_REQUEST_CANCELLED.code());
            }
        }

        @Override
        public void cancel() {
            stop();
            reset();
        }

        private final class Reader extends SimpleChannelInboundHandler<Object> {
            @Override
            protected void channelRead0(ChannelHandlerContext context, Object frame) {
                if (frame instanceof Http3HeadersFrame headers) {
                    received(headers.headers());
                } else if (frame instanceof Http3DataFrame data) {
                    received(data.content());
                }
            }

            @Override
            public void userEventTriggered(ChannelHandlerContext context, Object event) {
                if (event instanceof ChannelInputShutdownReadComplete) {
                    completed();
                }
            }

            @Override
            public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
                failed(cause instanceof QuicStreamResetException e ? e.applicationProtocolCode() : CONNECTION_LOST);
            }

            @Override
            public void channelInactive(ChannelHandlerContext context) {
                failed(CONNECTION_LOST);
            }
        }
    }

    private final class ControlReader extends SimpleChannelInboundHandler<Object> {
        @Override
        protected void channelRead0(ChannelHandlerContext context, Object frame) {
            if (frame instanceof Http3GoAwayFrame goAway) {
                goAways.add(goAway.id());
            } else if (frame instanceof Http3SettingsFrame received) {
                settings = received.settings();
            }
        }
    }

    private final class ConnectionEvents extends ChannelInboundHandlerAdapter {
        private boolean wasActive;

        @Override
        public void channelActive(ChannelHandlerContext context) {
            wasActive = true;
        }

        @Override
        public void userEventTriggered(ChannelHandlerContext context, Object event) {
            if (event instanceof QuicConnectionCloseEvent close) {
                closeEvent = close;
                if (!wasActive) {
                    // Netty would fail the handshake only after QUIC's draining period of three seconds.
                    context.executor().execute(socket::close);
                }
            } else if (event instanceof SslEarlyDataReadyEvent) {
                couldSendEarlyData = true;
            }
        }

        @Override
        public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
            // The handshake or the streams report it.
        }
    }
}
