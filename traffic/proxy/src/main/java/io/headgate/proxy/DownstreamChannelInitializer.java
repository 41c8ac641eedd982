package io.headgate.proxy;

import io.headgate.proxy.http1.Http1Downstream;
import io.headgate.proxy.http2.Http2DownstreamConnection;
import io.headgate.proxy.io.HttpChannelOptions;
import io.headgate.proxy.l4.Layer4Listeners;
import io.headgate.proxy.l4.TlsPassthrough;
import io.headgate.proxy.memory.ConnectionMemory;
import io.headgate.proxy.route.ProxyHeaderPolicy;
import io.headgate.proxy.route.RouteAction;
import io.headgate.proxy.route.SocketFile;
import io.headgate.proxy.tls.ClientHelloHandler;
import io.headgate.proxy.tls.DownstreamTls;
import io.headgate.proxy.tls.HandshakePlanner;
import io.headgate.proxy.tls.ServerTls;
import io.headgate.proxy.worker.DownstreamConnection;
import io.headgate.proxy.worker.HttpWorkerListener;
import io.headgate.proxy.worker.ProxyWorker;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOutboundBuffer;
import io.netty.channel.ChannelPipeline;
import io.netty.channel.EventLoop;
import io.netty.channel.epoll.EpollSocketChannel;
import io.netty.channel.unix.UnixChannel;
import io.netty.handler.ssl.ApplicationProtocolNames;
import io.netty.handler.ssl.SslCompletionEvent;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.ssl.SslHandshakeCompletionEvent;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Builds the Netty pipeline of a client connection: TLS if the listener uses it, then HTTP/2 or HTTP/1. */
final class DownstreamChannelInitializer extends ChannelInitializer<Channel> {
    private final Function<EventLoop, ProxyWorker> workers;
    private final Function<ProxyWorker, Layer4Listeners> layer4;
    private final String listenerName;

    DownstreamChannelInitializer(
            Function<EventLoop, ProxyWorker> workers,
            Function<ProxyWorker, Layer4Listeners> layer4,
            String listenerName) {
        this.layer4 = layer4;
        this.workers = workers;
        this.listenerName = listenerName;
    }

    @Override
    protected void initChannel(Channel channel) {
        ProxyWorker worker = workers.apply(channel.eventLoop());
        HttpWorkerListener listener = worker.listener(listenerName);
        if (listener == null) {
            channel.close();
            return;
        }
        ConnectionMemory.Kind kind =
                listener.listener().tls() == null ? ConnectionMemory.Kind.HTTP : ConnectionMemory.Kind.HTTPS;
        if (!hasDescriptor(worker, channel) || !worker.memory().admits(kind) || !listener.admitConnection()) {
            listener.stats().refused++;
            channel.close();
            return;
        }
        ConnectionMemory memory = worker.memory().open(kind, () -> shed(channel));
        channel.attr(ConnectionMemory.OF_CHANNEL).set(memory);
        channel.closeFuture().addListener(_ -> {
            listener.connectionClosed();
            memory.release();
        });
        HttpChannelOptions.apply(channel, worker.buffers());
        InetSocketAddress peer = inet(channel.remoteAddress());
        ProxyHeaderPolicy policy = listener.listener().proxyProtocol();
        if (policy.reads(peer.getAddress())) {
            boolean isOptional = policy.required() == ProxyHeaderPolicy.Required.NONE;
            channel.pipeline().addLast(new ProxyProtocolHandler(worker, listener, isOptional, source -> {
                InetSocketAddress client = source != null && policy.trusts(peer.getAddress()) ? source : peer;
                install(worker, listener, channel, client, source);
            }));
        } else {
            worker.accepted(channel);
            install(worker, listener, channel, peer, /* proxySource= */ null);
        }
    }

    /** A reset also frees the kernel's queue, and keeps a body without a length from appearing complete. */
    private static void shed(Channel channel) {
        ChannelOutboundBuffer unwritten = channel.unsafe().outboundBuffer();
        if (channel.attr(ConnectionMemory.OF_CHANNEL).get().isIdle() && unwritten != null && unwritten.isEmpty()) {
            channel.close();
        } else {
            HttpChannelOptions.reset(channel);
        }
    }

    private static InetSocketAddress inet(@Nullable SocketAddress address) {
        return address instanceof InetSocketAddress inet ? inet : SocketFile.ADDRESS;
    }

    private static boolean hasDescriptor(ProxyWorker worker, Channel channel) {
        return !(channel instanceof UnixChannel unix)
                || worker.descriptors().admits(unix.fd().intValue());
    }

    /**
     * @param client the peer's address, or the one in a trusted peer's PROXY header
     * @param proxySource the address in any peer's PROXY header
     */
    private void install(
            ProxyWorker worker,
            HttpWorkerListener listener,
            Channel channel,
            InetSocketAddress client,
            @Nullable InetSocketAddress proxySource) {
        InetSocketAddress local = inet(channel.localAddress());
        ServerTls tls = listener.listener().tls();
        if (tls == null) {
            var connection = new DownstreamConnection(
                    listener, channel, client, proxySource, local, /* tls= */ null, worker.requestPath());
            channel.pipeline().addLast(new Http1Downstream(worker, listener, connection));
        } else {
            RouteAction.Redirect redirect = listener.listener().redirect();
            if (redirect != null) {
                channel.pipeline().addLast(new ClearTextDetector(() -> {
                    var connection = new DownstreamConnection(
                            listener, channel, client, proxySource, local, /* tls= */ null, worker.requestPath());
                    connection.redirectAll(redirect);
                    return new Http1Downstream(worker, listener, connection);
                }));
            }
            if (listener.listener().passthrough() != null && channel instanceof EpollSocketChannel socket) {
                channel.pipeline().addLast(new TlsPassthrough(layer4.apply(worker), listener, socket, client));
            }
            HandshakePlanner planner = listener.planner(tls, worker, local.getAddress());
            var hello = new ClientHelloHandler(planner, listener.headTimeoutNanos() / 1_000_000);
            channel.pipeline()
                    .addLast(hello, new ProtocolChoice(worker, listener, channel, client, proxySource, hello));
        }
    }

    /** Waits for the end of the handshake, then installs the negotiated protocol or counts the failure. */
    private static final class ProtocolChoice extends ChannelInboundHandlerAdapter {
        private final ProxyWorker worker;
        private final HttpWorkerListener listener;
        private final InetSocketAddress address;
        private final @Nullable InetSocketAddress proxySource;
        private final PendingConnection pending;
        private final ClientHelloHandler hello;
        /** Netty can report one failure in two events. */
        private boolean hasFailed;

        ProtocolChoice(
                ProxyWorker worker,
                HttpWorkerListener listener,
                Channel channel,
                InetSocketAddress address,
                @Nullable InetSocketAddress proxySource,
                ClientHelloHandler hello) {
            this.worker = worker;
            this.listener = listener;
            this.address = address;
            this.proxySource = proxySource;
            this.hello = hello;
            pending = new PendingConnection(channel);
        }

        @Override
        public void handlerAdded(ChannelHandlerContext context) {
            worker.opened(pending);
        }

        /** Netty also calls this when the connection closes. */
        @Override
        public void handlerRemoved(ChannelHandlerContext context) {
            worker.closed(pending);
        }

        @Override
        public void userEventTriggered(ChannelHandlerContext context, Object event) {
            if (event instanceof SslCompletionEvent completion && !completion.isSuccess()) {
                if (!hasFailed) {
                    hasFailed = true;
                    listener.handshakeFailed(worker, address.getAddress(), hello.serverName(), completion.cause());
                }
                context.close();
            } else if (event instanceof SslHandshakeCompletionEvent) {
                install(context);
            } else {
                context.fireUserEventTriggered(event);
            }
        }

        private void install(ChannelHandlerContext context) {
            ChannelPipeline pipeline = context.pipeline();
            SslHandler ssl = pipeline.get(SslHandler.class);
            DownstreamTls tls =
                    ssl == null ? null : hello.established(ssl.engine().getSession());
            if (ssl == null || tls == null) {
                // A connection for TLS-ALPN-01 carries no data. Closing it later lets the handshake be flushed first.
                context.executor().execute(context::close);
                return;
            }
            var client = new DownstreamConnection(
                    listener,
                    context.channel(),
                    address,
                    proxySource,
                    inet(context.channel().localAddress()),
                    tls,
                    worker.requestPath());
            if (ApplicationProtocolNames.HTTP_2.equals(ssl.applicationProtocol())) {
                Http2DownstreamConnection http2 = new Http2DownstreamConnection(worker, listener, client);
                pipeline.addLast(http2.handler());
                http2.start();
                pipeline.remove(this);
            } else {
                pipeline.addLast(new Http1Downstream(worker, listener, client));
                pipeline.remove(this);
            }
        }

        @Override
        public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
            context.close();
        }
    }
}
