package io.headgate.bench.overload;

import io.netty.channel.Channel;
import io.netty.channel.ChannelConfig;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoop;
import io.netty.channel.FixedRecvByteBufAllocator;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.RecvByteBufAllocator;
import io.netty.channel.epoll.EpollChannelOption;
import io.netty.channel.epoll.EpollDatagramChannel;
import io.netty.channel.epoll.EpollIoHandler;
import io.netty.channel.epoll.EpollSocketChannel;
import io.netty.channel.socket.SocketProtocolFamily;
import io.netty.channel.unix.IntegerUnixChannelOption;
import io.netty.handler.codec.quic.QuicSslContext;
import io.netty.handler.codec.quic.QuicSslContextBuilder;
import io.netty.handler.ssl.ApplicationProtocolConfig;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.ssl.SslProvider;
import io.netty.handler.ssl.util.InsecureTrustManagerFactory;
import io.netty.util.ReferenceCountUtil;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;

/** An event loop that opens client connections to a subject. {@link #connect} is confined to that loop. */
final class ClientConnector implements AutoCloseable {
    /** One read of one TLS record's size at a time, so that a paced client takes little more than it may. */
    static final RecvByteBufAllocator SMALL_READS = new FixedRecvByteBufAllocator(16 << 10).maxMessagesPerRead(1);

    private static final int SOCKET_BUFFER_BYTES = 32 << 10;

    /**
     * Linux sizes a send buffer by the segment size. With loopback's 64 KiB, the subject's socket would take megabytes
     * at once, and the subject would feel no back-pressure from most bodies.
     */
    private static final ChannelOption<Integer> TCP_MAXSEG = new IntegerUnixChannelOption("TCP_MAXSEG", 6, 2);

    private static final int ETHERNET_SEGMENT_BYTES = 1460;

    /** With receive offload, one message has all packets that the server has sent together. */
    private static final int DATAGRAM_MESSAGE_BYTES = 64 << 10;

    private final EventLoop loop;
    private final OverloadSite site;
    private final SslContext http1 = tls("http/1.1");
    private final SslContext http2 = tls("h2");
    private final QuicSslContext http3 = QuicSslContextBuilder.forClient()
            .trustManager(InsecureTrustManagerFactory.INSTANCE)
            .applicationProtocols("h3")
            .build();

    ClientConnector(String threadName, OverloadSite site) throws SSLException {
        this.site = site;
        var threads = new DefaultThreadFactory(threadName, /* daemon= */ true);
        loop = new MultiThreadIoEventLoopGroup(1, threads, EpollIoHandler.newFactory()).next();
    }

    private static SslContext tls(String protocol) throws SSLException {
        return SslContextBuilder.forClient()
                .sslProvider(SslProvider.OPENSSL_REFCNT)
                .trustManager(InsecureTrustManagerFactory.INSTANCE)
                .endpointIdentificationAlgorithm(null)
                .applicationProtocolConfig(new ApplicationProtocolConfig(
                        ApplicationProtocolConfig.Protocol.ALPN,
                        ApplicationProtocolConfig.SelectorFailureBehavior.NO_ADVERTISE,
                        ApplicationProtocolConfig.SelectedListenerFailureBehavior.ACCEPT,
                        protocol))
                .build();
    }

    EventLoop loop() {
        return loop;
    }

    /** Runs a task on the loop, and waits for its result. */
    <T> T call(Callable<T> task) {
        return loop.submit(task).syncUninterruptibly().getNow();
    }

    /** Starts to connect from a loopback address. The listener gets no event before this method returns. */
    PacedConnection connect(ClientProtocol protocol, InetAddress source, PacedConnection.Listener listener) {
        var from = new InetSocketAddress(source, 0);
        int port = switch (protocol) {
            case HTTP1, HTTP2, HTTP3 -> site.tlsPort();
            case PLAIN -> site.httpPort();
            case TCP -> site.tcpPort();
        };
        var to = new InetSocketAddress(OverloadSite.LOOPBACK, port);
        if (protocol == ClientProtocol.HTTP3) {
            var connection = new PacedHttp3Connection(datagramSocket(), http3, listener);
            loop.execute(() -> connection.connect(from, to));
            return connection;
        }
        Channel channel = streamSocket();
        if (port == site.tlsPort()) {
            SslHandler tls = (protocol == ClientProtocol.HTTP2 ? http2 : http1).newHandler(channel.alloc());
            tls.setHandshakeTimeoutMillis(0);
            tls.handshakeFuture().addListener(done -> report(done.cause(), listener));
            channel.pipeline().addLast(tls);
        }
        loop.execute(() -> channel.connect(to, from).addListener(done -> {
            if (!done.isSuccess() || port != site.tlsPort()) {
                report(done.cause(), listener);
            }
        }));
        return protocol == ClientProtocol.HTTP2
                ? new PacedHttp2Connection(channel, listener)
                : new PacedHttp1Connection(channel, listener);
    }

    private static void report(@Nullable Throwable failure, PacedConnection.Listener listener) {
        if (failure == null) {
            listener.onConnected();
        } else {
            listener.onFailure(PacedConnection.cause(failure));
        }
    }

    private Channel streamSocket() {
        var channel = new EpollSocketChannel(SocketProtocolFamily.INET);
        ChannelConfig config = channel.config();
        config.setOption(ChannelOption.SO_RCVBUF, SOCKET_BUFFER_BYTES);
        config.setOption(ChannelOption.SO_SNDBUF, SOCKET_BUFFER_BYTES);
        config.setOption(ChannelOption.RECVBUF_ALLOCATOR, SMALL_READS);
        config.setOption(EpollChannelOption.IP_BIND_ADDRESS_NO_PORT, true);
        config.setOption(TCP_MAXSEG, ETHERNET_SEGMENT_BYTES);
        loop.register(channel);
        return channel;
    }

    private Channel datagramSocket() {
        var channel = new EpollDatagramChannel(SocketProtocolFamily.INET);
        ChannelConfig config = channel.config();
        config.setOption(ChannelOption.RECVBUF_ALLOCATOR, new FixedRecvByteBufAllocator(2 * DATAGRAM_MESSAGE_BYTES));
        config.setOption(EpollChannelOption.MAX_DATAGRAM_PAYLOAD_SIZE, DATAGRAM_MESSAGE_BYTES);
        config.setOption(EpollChannelOption.UDP_GRO, true);
        loop.register(channel);
        return channel;
    }

    /** Closes a TCP connection with FIN, without waiting until the socket has room for TLS's close_notify. */
    static void finish(Channel channel) {
        if (channel.isActive() && channel.pipeline().first() instanceof SslHandler tls) {
            tls.closeOutbound();
        }
        if (channel.isOpen()) {
            channel.pipeline().firstContext().close();
        }
    }

    /** Closes a TCP connection with RST, and without TLS's close_notify. */
    static void reset(Channel channel) {
        if (channel.isOpen()) {
            channel.config().setOption(ChannelOption.SO_LINGER, 0);
            channel.pipeline().firstContext().close();
        }
    }

    @Override
    public void close() {
        loop.parent().shutdownGracefully(0, 10, TimeUnit.SECONDS).awaitUninterruptibly();
        ReferenceCountUtil.release(http1);
        ReferenceCountUtil.release(http2);
    }
}
