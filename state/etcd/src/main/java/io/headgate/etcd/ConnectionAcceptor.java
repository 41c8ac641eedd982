package io.headgate.etcd;

import io.headgate.etcd.auth.ClientCertificateNames;
import io.headgate.grpcjson.GrpcPortHttpService;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFactory;
import io.netty.channel.ChannelHandler.Sharable;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ReflectiveChannelFactory;
import io.netty.channel.ServerChannel;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslHandler;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Sets up each accepted connection before gRPC sees it: enforces the connection limit, adds TLS, and installs the
 * {@link GrpcProtocolDetector}. Called on any event loop.
 *
 * <p>gRPC has no place for this, Netty has: a listening channel reads its accepted connections through its pipeline, at
 * the end of which gRPC sets them up. Whoever stands before that end has the connection first. gRPC is told that it
 * speaks plain text; it would only check that there is HTTP/2, which the first bytes say.
 */
@Sharable
final class ConnectionAcceptor extends ChannelInboundHandlerAdapter {
    private final @Nullable Supplier<SslContext> tls;
    private final EtcdClientConnections connections;
    private final GrpcPortHttpService http;
    private final @Nullable ClientCertificateNames certificates;
    private final @Nullable ClientGate gate;

    /**
     * @param http serves the requests that are not gRPC
     * @param certificates null if client certificates do not name users
     * @param gate null if TLS alone admits clients
     */
    ConnectionAcceptor(
            @Nullable Supplier<SslContext> tls,
            EtcdClientConnections connections,
            GrpcPortHttpService http,
            @Nullable ClientCertificateNames certificates,
            @Nullable ClientGate gate) {
        this.gate = gate;
        this.tls = tls;
        this.connections = connections;
        this.http = http;
        this.certificates = certificates;
    }

    /** Listening channels with this door. */
    ChannelFactory<ServerChannel> of(Class<? extends ServerChannel> kind) {
        var plain = new ReflectiveChannelFactory<ServerChannel>(kind);
        return () -> {
            ServerChannel listening = plain.newChannel();
            listening.pipeline().addLast(this);
            return listening;
        };
    }

    @Override
    public void channelRead(ChannelHandlerContext ctx, Object accepted) {
        var connection = (Channel) accepted;
        if (!connections.admit(connection)) {
            // It has no event loop yet that could close it.
            connection.unsafe().closeForcibly();
            return;
        }
        if (tls != null) {
            SslHandler handler = tls.get().newHandler(connection.alloc());
            connection.pipeline().addLast(handler);
            if (certificates != null) {
                certificates.track(connection, handler);
            }
            if (gate != null) {
                connection.pipeline().addLast(new ClientGateHandler(gate, handler));
            }
        }
        connection.pipeline().addLast(new GrpcProtocolDetector(http));
        ctx.fireChannelRead(connection);
    }
}
