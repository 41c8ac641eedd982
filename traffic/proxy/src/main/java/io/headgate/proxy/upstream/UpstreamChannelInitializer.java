package io.headgate.proxy.upstream;

import io.headgate.base.ErrorText;
import io.headgate.proxy.io.UnixEndOfInput;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelPromise;
import io.netty.handler.codec.DecoderException;
import io.netty.handler.ssl.ApplicationProtocolNames;
import io.netty.handler.ssl.SslHandler;
import java.net.SocketAddress;
import java.net.UnixDomainSocketAddress;
import javax.net.ssl.SSLException;

/** Builds the Netty pipeline of an upstream connection: TLS if the pool uses it, then the protocol handler. */
public final class UpstreamChannelInitializer extends ChannelInitializer<Channel> {
    public static final String WITHOUT_HTTP2 = "the endpoint did not negotiate HTTP/2 (expected: h2 by ALPN)";

    private final ChannelHandler handler;
    private final Pool pool;
    private final SocketAddress address;

    UpstreamChannelInitializer(ChannelHandler handler, Pool pool, SocketAddress address) {
        this.handler = handler;
        this.pool = pool;
        this.address = address;
    }

    @Override
    protected void initChannel(Channel channel) {
        if (address instanceof UnixDomainSocketAddress) {
            channel.pipeline().addLast(new UnixEndOfInput());
        }
        UpstreamTls tls = pool.tls();
        if (tls != null) {
            SslHandler ssl = tls.newHandler(channel.alloc(), address);
            ssl.setHandshakeTimeoutMillis(pool.timeouts().connect().toMillis());
            ssl.handshakeFuture().addListener(_ -> recordHandshakeFailure(ssl, tls));
            channel.pipeline().addLast(ssl, new AlertReporter(tls));
        }
        channel.pipeline().addLast(handler);
    }

    /** Records why TLS failed, because the waiting request only sees a generic connect failure. */
    private void recordHandshakeFailure(SslHandler ssl, UpstreamTls tls) {
        if (!ssl.handshakeFuture().isSuccess()) {
            tls.failed(address, ErrorText.of(ssl.handshakeFuture().cause()));
        } else if (pool.protocol() == Pool.Protocol.HTTP2 && !negotiatedHttp2(ssl)) {
            tls.failed(address, WITHOUT_HTTP2);
        }
    }

    /** In TLS 1.3, an endpoint rejects the pool's certificate only after the handshake has succeeded for the pool. */
    private final class AlertReporter extends ChannelInboundHandlerAdapter {
        private final UpstreamTls tls;

        AlertReporter(UpstreamTls tls) {
            this.tls = tls;
        }

        @Override
        public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
            if (cause instanceof DecoderException && cause.getCause() instanceof SSLException) {
                tls.failed(address, ErrorText.of(cause));
            }
            context.fireExceptionCaught(cause);
        }
    }

    public static boolean negotiatedHttp2(SslHandler ssl) {
        return ApplicationProtocolNames.HTTP_2.equals(ssl.applicationProtocol());
    }

    /** A future that completes when the TLS handshake after {@code connected} has. */
    public static ChannelFuture afterHandshake(ChannelFuture connected) {
        Channel channel = connected.channel();
        ChannelPromise promise = channel.newPromise();
        connected.addListener(_ -> {
            SslHandler ssl = channel.pipeline().get(SslHandler.class);
            if (!connected.isSuccess() || ssl == null) {
                Throwable cause = connected.cause();
                promise.tryFailure(cause == null ? new IllegalStateException("no TLS handler") : cause);
                return;
            }
            ssl.handshakeFuture().addListener(handshake -> {
                if (handshake.isSuccess()) {
                    promise.trySuccess();
                } else {
                    promise.tryFailure(handshake.cause());
                    channel.close();
                }
            });
        });
        return promise;
    }
}
