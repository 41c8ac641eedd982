package io.headgate.ratelimit.envoy;

import io.headgate.proxy.message.CidrSet;
import io.netty.channel.Channel;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelHandler.Sharable;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelPromise;
import io.netty.handler.ssl.SslContext;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Accepts connections to the Envoy rate limit service ahead of gRPC, which has no hook for this: rejects clients that
 * are not allowed, terminates TLS, and accepts nothing until the configuration is active. Confined to the listening
 * socket's event loop.
 */
final class RateLimitAcceptor extends ChannelDuplexHandler {
    /**
     * The conditions for accepting a connection.
     *
     * @param tls null for plain text
     * @param clients the allowed client networks; null allows all
     * @param connections the maximum number of concurrent connections
     */
    record Admitted(@Nullable SslContext tls, @Nullable CidrSet clients, int connections) {}

    /** Closes connections whose TLS handshake fails. gRPC would log a stack trace for each. */
    @Sharable
    private static final class TlsFailures extends ChannelInboundHandlerAdapter {
        private final RateLimitListenerStats counts;

        TlsFailures(RateLimitListenerStats counts) {
            this.counts = counts;
        }

        @Override
        public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
            counts.turnedAway();
            ctx.close();
        }
    }

    private final Supplier<Admitted> admitted;
    private final RateLimitListenerStats counts;
    private final TlsFailures failures;

    /** Whether another process has bound the socket. */
    private final boolean isBound;

    private boolean isOpen;

    /** Whether gRPC has asked for connections before it was open. */
    private boolean isAsked;

    private @Nullable ChannelHandlerContext context;

    RateLimitAcceptor(Supplier<Admitted> admitted, RateLimitListenerStats counts, boolean isBound) {
        this.admitted = admitted;
        this.counts = counts;
        failures = new TlsFailures(counts);
        this.isBound = isBound;
    }

    @Override
    public void handlerAdded(ChannelHandlerContext ctx) {
        context = ctx;
    }

    @Override
    public void bind(ChannelHandlerContext ctx, SocketAddress address, ChannelPromise promise) {
        if (isBound) {
            promise.setSuccess();
        } else {
            ctx.bind(address, promise);
        }
    }

    @Override
    public void read(ChannelHandlerContext ctx) {
        if (isOpen) {
            ctx.read();
        } else {
            isAsked = true;
        }
    }

    /** Accepts from now on. Any thread, once the socket is bound. */
    void open() {
        ChannelHandlerContext ctx = context;
        if (ctx != null) {
            ctx.executor().execute(() -> {
                isOpen = true;
                if (isAsked) {
                    ctx.read();
                }
            });
        }
    }

    @Override
    public void channelRead(ChannelHandlerContext ctx, Object accepted) {
        var connection = (Channel) accepted;
        Admitted now = admitted.get();
        if (!isFrom(now.clients, connection) || !counts.opened(now.connections)) {
            counts.turnedAway();
            // It has no event loop yet that could close it.
            connection.unsafe().closeForcibly();
            return;
        }
        connection.closeFuture().addListener(_ -> counts.closed());
        if (now.tls != null) {
            connection.pipeline().addLast(now.tls.newHandler(connection.alloc()), failures);
        }
        ctx.fireChannelRead(connection);
    }

    private static boolean isFrom(@Nullable CidrSet clients, Channel connection) {
        return clients == null
                || (connection.remoteAddress() instanceof InetSocketAddress from
                        && clients.contains(from.getAddress().getAddress()));
    }
}
