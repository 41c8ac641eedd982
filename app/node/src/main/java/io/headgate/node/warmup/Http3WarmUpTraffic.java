package io.headgate.node.warmup;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.headgate.base.ErrorText;
import io.netty.bootstrap.Bootstrap;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.netty.channel.socket.SocketProtocolFamily;
import io.netty.channel.socket.nio.NioDatagramChannel;
import io.netty.handler.codec.http3.DefaultHttp3DataFrame;
import io.netty.handler.codec.http3.DefaultHttp3HeadersFrame;
import io.netty.handler.codec.http3.Http3;
import io.netty.handler.codec.http3.Http3ClientConnectionHandler;
import io.netty.handler.codec.http3.Http3ErrorCode;
import io.netty.handler.codec.quic.QuicChannel;
import io.netty.handler.codec.quic.QuicSslContext;
import io.netty.handler.codec.quic.QuicSslContextBuilder;
import io.netty.handler.codec.quic.QuicStreamChannel;
import io.netty.handler.codec.quic.QuicStreamLimitChangedEvent;
import io.netty.handler.codec.quic.QuicStreamType;
import io.netty.handler.ssl.util.InsecureTrustManagerFactory;
import io.netty.util.ReferenceCountUtil;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.InetSocketAddress;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * An HTTP/3 client with several streams in flight, on Netty's codecs and an event loop of its own. Its connections
 * alternate between a handshake with SNI and one without. It verifies no certificate, because the server is this
 * process.
 */
final class Http3WarmUpTraffic implements WarmUpTraffic {
    /** The numbers of streams that a round opens at once. Their sum is {@link #ROUND}. */
    private static final List<Integer> BATCH_SIZES = List.of(1, 10, 1, 4, 16, 2, 10, 1, 9, 10);

    private static final int ROUNDS_PER_CONNECTION = 4;
    private static final int STREAM_WINDOW_BYTES = 1 << 20;
    private static final int CONNECTION_WINDOW_BYTES = 4 << 20;
    private static final int CLOSE_TIMEOUT_SECONDS = 5;

    private final InetSocketAddress server;
    private final List<WarmUpRequest> mix;

    /** Not epoll, so that this client's socket stays out of the type profiles of the proxy's event loops. */
    private final EventLoopGroup loop = new MultiThreadIoEventLoopGroup(
            1, new DefaultThreadFactory("warm-up-quic", /* daemon= */ true), NioIoHandler.newFactory());

    private @Nullable Channel socket;
    private @Nullable Connection connection;
    private int next;
    private int rounds;

    Http3WarmUpTraffic(InetSocketAddress server, List<WarmUpRequest> mix) {
        this.server = server;
        this.mix = List.copyOf(mix);
    }

    @Override
    public void round() throws IOException {
        Connection open = connection == null ? connect() : connection;
        connection = open;
        for (int streams : BATCH_SIZES) {
            List<Future<?>> responses = new ArrayList<>();
            for (int i = 0; i < streams; i++) {
                responses.add(open.send(mix.get(next)));
                next = (next + 1) % mix.size();
            }
            for (Future<?> response : responses) {
                await(response);
            }
        }
        if (++rounds % ROUNDS_PER_CONNECTION == 0) {
            connection = null;
            await(open.quic.close(
                    /* applicationClose= */ true, Http3ErrorCode.H3_NO_ERROR.code(), Unpooled.EMPTY_BUFFER));
        }
    }

    private Connection connect() throws IOException {
        if (socket == null) {
            // Connected, because a handover passes every other UDP socket on as a listener's.
            ChannelFuture opening = new Bootstrap()
                    .group(loop)
                    .channelFactory(() -> new NioDatagramChannel(SocketProtocolFamily.INET))
                    .handler(codec())
                    .connect(server);
            await(opening);
            socket = opening.channel();
        }
        var opened = new Connection(await(QuicChannel.newBootstrap(socket)
                .handler(new Http3ClientConnectionHandler())
                .remoteAddress(server)
                .connect()));
        opened.quic.pipeline().addLast(opened);
        return opened;
    }

    private ChannelHandler codec() {
        QuicSslContext tls = QuicSslContextBuilder.forClient()
                .trustManager(InsecureTrustManagerFactory.INSTANCE)
                .endpointIdentificationAlgorithm(null)
                .applicationProtocols("h3")
                .build();
        var connections = new AtomicInteger();
        return Http3.newQuicClientCodecBuilder()
                .sslEngineProvider(channel -> connections.getAndIncrement() % 2 == 0
                        ? tls.newEngine(channel.alloc(), WarmUpConfig.HOST, server.getPort())
                        : tls.newEngine(channel.alloc()))
                .initialMaxData(CONNECTION_WINDOW_BYTES)
                .initialMaxStreamDataBidirectionalLocal(STREAM_WINDOW_BYTES)
                .build();
    }

    private static void write(QuicStreamChannel stream, WarmUpRequest request) {
        var head = new DefaultHttp3HeadersFrame();
        head.headers()
                .method(request.method())
                .authority(request.host())
                .scheme("https")
                .path(request.target());
        for (String header : request.headers()) {
            int colon = header.indexOf(": ");
            head.headers().add(header.substring(0, colon).toLowerCase(Locale.ROOT), header.substring(colon + 2));
        }
        ChannelFuture written = stream.writeAndFlush(head);
        if (!request.body().isEmpty()) {
            written = stream.writeAndFlush(new DefaultHttp3DataFrame(
                    Unpooled.wrappedBuffer(request.body().getBytes(ISO_8859_1))));
        }
        written.addListener(QuicStreamChannel.SHUTDOWN_OUTPUT);
    }

    private static <T> T await(Future<T> future) throws IOException {
        try {
            return future.get();
        } catch (ExecutionException e) {
            throw new IOException("an HTTP/3 request failed: " + ErrorText.of(e), e);
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException();
        }
    }

    /** Closes the socket and its connection with the loop. */
    @Override
    public void close() {
        loop.shutdownGracefully(0, CLOSE_TIMEOUT_SECONDS, TimeUnit.SECONDS)
                .awaitUninterruptibly(CLOSE_TIMEOUT_SECONDS, TimeUnit.SECONDS);
    }

    /** Holds requests back while no stream may open. Netty notices a higher limit only when the last one is used up. */
    private static final class Connection extends ChannelInboundHandlerAdapter {
        private final QuicChannel quic;

        /** Confined to the event loop. */
        private final Queue<Exchange> waiting = new ArrayDeque<>();

        Connection(QuicChannel quic) {
            this.quic = quic;
        }

        /** Returns a future that completes at the end of the response. */
        Future<?> send(WarmUpRequest request) {
            var exchange = new Exchange(request);
            quic.eventLoop().execute(() -> {
                waiting.add(exchange);
                openStreams();
            });
            return exchange.ended;
        }

        /** On a closed connection, this fails the requests. */
        private void openStreams() {
            while (!waiting.isEmpty()
                    && (!quic.isActive() || quic.peerAllowedStreams(QuicStreamType.BIDIRECTIONAL) > 0)) {
                waiting.remove().start(quic);
            }
        }

        @Override
        public void userEventTriggered(ChannelHandlerContext context, Object event) {
            if (event instanceof QuicStreamLimitChangedEvent) {
                openStreams();
            }
        }

        @Override
        public void channelInactive(ChannelHandlerContext context) {
            openStreams();
        }
    }

    private static final class Exchange extends ChannelInboundHandlerAdapter {
        private final WarmUpRequest request;
        private final CompletableFuture<Boolean> ended = new CompletableFuture<>();

        Exchange(WarmUpRequest request) {
            this.request = request;
        }

        void start(QuicChannel quic) {
            Http3.newRequestStream(quic, this).addListener(created -> {
                if (created.getNow() instanceof QuicStreamChannel stream) {
                    write(stream, request);
                } else {
                    ended.completeExceptionally(created.cause());
                }
            });
        }

        @Override
        public void channelRead(ChannelHandlerContext context, Object frame) {
            ReferenceCountUtil.release(frame);
        }

        @Override
        public void userEventTriggered(ChannelHandlerContext context, Object event) {
            if (event instanceof ChannelInputShutdownEvent) {
                ended.complete(true);
            }
        }

        @Override
        public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
            ended.completeExceptionally(cause);
        }

        @Override
        public void channelInactive(ChannelHandlerContext context) {
            if (!ended.isDone()) {
                ended.completeExceptionally(new IOException("the stream closed before the end of its response"));
            }
        }
    }
}
