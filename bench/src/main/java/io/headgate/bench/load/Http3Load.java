package io.headgate.bench.load;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.netty.bootstrap.Bootstrap;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.PooledByteBufAllocator;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.FixedRecvByteBufAllocator;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.epoll.EpollChannelOption;
import io.netty.channel.epoll.EpollDatagramChannel;
import io.netty.channel.epoll.EpollIoHandler;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.netty.handler.codec.quic.DefaultQuicStreamFrame;
import io.netty.handler.codec.quic.QuicChannel;
import io.netty.handler.codec.quic.QuicClientCodecBuilder;
import io.netty.handler.codec.quic.QuicSslContext;
import io.netty.handler.codec.quic.QuicSslContextBuilder;
import io.netty.handler.codec.quic.QuicStreamLimitChangedEvent;
import io.netty.handler.codec.quic.QuicStreamType;
import io.netty.handler.ssl.util.InsecureTrustManagerFactory;
import io.netty.util.ReferenceCountUtil;
import io.netty.util.ResourceLeakDetector;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * Generates closed-loop HTTP/3 load on Netty's QUIC client, with a socket for each connection. To be cheaper than a
 * server, it replays one encoded request and leaves Netty's HTTP/3 codec out.
 *
 * <p>One thread calls the methods. The state belongs to an event loop, which also runs between time slices: a server
 * would take late acknowledgements for loss or for a long round trip.
 */
public final class Http3Load implements SlicedLoad {
    private static final long TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(10);

    // Chromium's flow control windows, and the largest UDP payload on Ethernet.
    private static final int CONNECTION_WINDOW_BYTES = 15 << 20;
    private static final int STREAM_WINDOW_BYTES = 6 << 20;
    private static final int MAX_PACKET_BYTES = 1472;

    /** With receive offload, one message has all packets that the server has sent together. */
    private static final int MESSAGE_BYTES = 64 << 10;

    private static final int MESSAGES_PER_READ = 16;
    private static final int SOCKET_BUFFER_BYTES = 4 << 20;
    private static final int H3_NO_ERROR = 0x100;

    /** The type of a control stream, and an empty SETTINGS frame, which allows no dynamic table. */
    private static final byte[] CONTROL_STREAM = {0, 4, 0};

    private final EventLoopGroup loop = new MultiThreadIoEventLoopGroup(1, EpollIoHandler.newFactory());
    private final List<Connection> connections = new ArrayList<>();
    private final LatencySamples latencies = new LatencySamples();
    private final ByteBuf request;
    private final int streams;
    private final int bodyBytes;
    private CountDownLatch sliceEnded = new CountDownLatch(0);
    private long endNanos = System.nanoTime();
    private int inFlight;
    private long failed;
    private long loadedNanos;

    private Http3Load(URI url, int streams, int bodyBytes) {
        this.request = encode(url);
        this.streams = streams;
        this.bodyBytes = bodyBytes;
    }

    /**
     * Connects to the URL's port on loopback.
     *
     * @param streams the concurrent requests of each connection
     * @param bodyBytes a response of another length counts as an error
     */
    public static Http3Load open(URI url, int connections, int streams, int bodyBytes) throws IOException {
        ResourceLeakDetector.setLevel(ResourceLeakDetector.Level.DISABLED);
        QuicSslContext tls = QuicSslContextBuilder.forClient()
                .trustManager(InsecureTrustManagerFactory.INSTANCE)
                .applicationProtocols("h3")
                .build();
        var load = new Http3Load(url, streams, bodyBytes);
        try {
            for (int i = 0; i < connections; i++) {
                load.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), url.getPort()), tls);
            }
            return load;
        } catch (IOException | RuntimeException failure) {
            load.close();
            throw new IOException(url + ": cannot connect over HTTP/3: " + failure.getMessage(), failure);
        }
    }

    /** Returns a HEADERS frame with the fields that h2load sends. The indexes are those of RFC 9204, appendix A. */
    private static ByteBuf encode(URI url) {
        ByteBuf fields = Unpooled.buffer().writeShort(0);
        fields.writeByte(0xc0 | /* :method GET */ 17).writeByte(0xc0 | /* :scheme https */ 23);
        literal(fields.writeByte(0x50 | /* :authority */ 0), url.getAuthority());
        literal(fields.writeByte(0x50 | /* :path */ 1), url.getPath());
        literal(fields.writeByte(0x5f).writeByte(/* user-agent */ 95 - 0xf), "headgate-bench");
        // The JDK frees this buffer.
        return Unpooled.unreleasableBuffer(Unpooled.wrappedBuffer(ByteBuffer.allocateDirect(3 + fields.readableBytes()))
                .clear()
                .writeByte(/* HEADERS */ 1)
                .writeShort(0x4000 | fields.readableBytes())
                .writeBytes(fields));
    }

    private static void literal(ByteBuf fields, String shortValue) {
        fields.writeByte(shortValue.length()).writeCharSequence(shortValue, US_ASCII);
    }

    private void connect(InetSocketAddress server, QuicSslContext tls) throws IOException {
        ChannelHandler codec = new QuicClientCodecBuilder()
                .sslContext(tls)
                .maxRecvUdpPayloadSize(MAX_PACKET_BYTES)
                .initialMaxData(CONNECTION_WINDOW_BYTES)
                .initialMaxStreamDataBidirectionalLocal(STREAM_WINDOW_BYTES)
                .initialMaxStreamDataUnidirectional(STREAM_WINDOW_BYTES)
                .initialMaxStreamsUnidirectional(/* control and QPACK */ 3)
                .build();
        var binding = new Bootstrap()
                .group(loop)
                .channel(EpollDatagramChannel.class)
                .option(ChannelOption.ALLOCATOR, PooledByteBufAllocator.DEFAULT)
                .option(ChannelOption.SO_RCVBUF, SOCKET_BUFFER_BYTES)
                .option(
                        ChannelOption.RECVBUF_ALLOCATOR,
                        new FixedRecvByteBufAllocator(MESSAGES_PER_READ * MESSAGE_BYTES))
                .option(EpollChannelOption.MAX_DATAGRAM_PAYLOAD_SIZE, MESSAGE_BYTES)
                .option(EpollChannelOption.UDP_GRO, true)
                .handler(codec)
                .bind(server.getAddress(), 0);
        await(binding);
        QuicChannel quic = await(QuicChannel.newBootstrap(binding.channel())
                .handler(new ChannelInboundHandlerAdapter())
                .streamHandler(new Discarding())
                .remoteAddress(server)
                .connect());
        Channel control = await(quic.createStream(QuicStreamType.UNIDIRECTIONAL, new Discarding()));
        await(control.writeAndFlush(Unpooled.wrappedBuffer(CONTROL_STREAM)));
        var connection = new Connection(quic);
        quic.pipeline().addLast(connection);
        connections.add(connection);
    }

    private static <T> T await(Future<T> future) throws IOException {
        try {
            return future.get(TIMEOUT_NANOS, TimeUnit.NANOSECONDS);
        } catch (ExecutionException | TimeoutException e) {
            throw new IOException(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException(e);
        }
    }

    private <T> T onLoop(Callable<T> task) {
        return loop.submit(task).syncUninterruptibly().getNow();
    }

    @Override
    public void go(long durationNanos) throws IOException, InterruptedException {
        long begin = System.nanoTime();
        var ended = new CountDownLatch(1);
        loop.execute(() -> {
            sliceEnded = ended;
            endNanos = System.nanoTime() + durationNanos;
            connections.forEach(Connection::fill);
            loop.schedule(this::endSliceIfDone, durationNanos, TimeUnit.NANOSECONDS);
        });
        boolean hasEnded = ended.await(durationNanos + TIMEOUT_NANOS, TimeUnit.NANOSECONDS);
        loadedNanos += System.nanoTime() - begin;
        if (!hasEnded) {
            throw new IOException(
                    "responses are missing after " + TimeUnit.NANOSECONDS.toSeconds(TIMEOUT_NANOS) + " s");
        }
    }

    private boolean isInSlice() {
        return System.nanoTime() - endNanos < 0;
    }

    private void endSliceIfDone() {
        if (inFlight == 0 && !isInSlice()) {
            sliceEnded.countDown();
        }
    }

    @Override
    public boolean hasErrors() {
        return onLoop(() -> failed + inFlight > 0);
    }

    @Override
    public LoadResult result() {
        return onLoop(() -> latencies.result(failed + inFlight, loadedNanos));
    }

    @Override
    public void close() {
        for (Connection connection : connections) {
            connection.quic.close(true, H3_NO_ERROR, Unpooled.EMPTY_BUFFER).awaitUninterruptibly();
        }
        loop.shutdownGracefully(0, TIMEOUT_NANOS, TimeUnit.NANOSECONDS).awaitUninterruptibly();
    }

    private final class Connection extends ChannelInboundHandlerAdapter {
        private final QuicChannel quic;
        private int open;

        Connection(QuicChannel quic) {
            this.quic = quic;
        }

        /** Requests that start while packets are being read share the packet that acknowledges those. */
        void fill() {
            while (open < streams
                    && failed == 0
                    && isInSlice()
                    && quic.peerAllowedStreams(QuicStreamType.BIDIRECTIONAL) > 0) {
                open++;
                inFlight++;
                var exchange = new Exchange(this);
                quic.createStream(QuicStreamType.BIDIRECTIONAL, exchange).addListener(created -> {
                    if (created.getNow() instanceof Channel stream) {
                        stream.writeAndFlush(new DefaultQuicStreamFrame(request.duplicate(), /* fin= */ true));
                    } else {
                        exchange.end(/* isSuccess= */ false);
                    }
                });
            }
        }

        @Override
        public void userEventTriggered(ChannelHandlerContext context, Object event) {
            if (event instanceof QuicStreamLimitChangedEvent) {
                fill();
            }
        }

        @Override
        public void channelInactive(ChannelHandlerContext context) {
            failed++;
        }
    }

    private final class Exchange extends ChannelInboundHandlerAdapter {
        private final Connection connection;
        private final Http3ResponseReader response = new Http3ResponseReader();
        private final long startNanos = System.nanoTime();
        private boolean hasEnded;

        Exchange(Connection connection) {
            this.connection = connection;
        }

        @Override
        public void channelRead(ChannelHandlerContext context, Object message) {
            var bytes = (ByteBuf) message;
            response.read(bytes);
            bytes.release();
        }

        @Override
        public void userEventTriggered(ChannelHandlerContext context, Object event) {
            if (event instanceof ChannelInputShutdownEvent) {
                end(response.isSuccess(bodyBytes));
            }
        }

        @Override
        public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
            end(/* isSuccess= */ false);
        }

        @Override
        public void channelInactive(ChannelHandlerContext context) {
            end(/* isSuccess= */ false);
        }

        void end(boolean isSuccess) {
            if (hasEnded) {
                return;
            }
            hasEnded = true;
            if (isSuccess) {
                latencies.add(System.nanoTime() - startNanos);
            } else {
                failed++;
            }
            connection.open--;
            inFlight--;
            connection.fill();
            endSliceIfDone();
        }
    }

    /** Reads the server's control and QPACK streams. */
    @ChannelHandler.Sharable
    private static final class Discarding extends ChannelInboundHandlerAdapter {
        @Override
        public void channelRead(ChannelHandlerContext context, Object message) {
            ReferenceCountUtil.release(message);
        }
    }
}
