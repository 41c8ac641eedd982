package io.headgate.proxy.upstream;

import io.headgate.proxy.resolve.EndpointDestination;
import io.netty.buffer.ByteBufAllocator;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslHandler;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;
import javax.net.ssl.SSLEngine;
import org.jspecify.annotations.Nullable;

/**
 * The TLS client configuration for a pool's endpoints. Shared by all workers; immutable except for the last failure.
 * Two are equal if they were loaded from the same settings and file contents.
 */
public final class UpstreamTls {
    private final SslContext context;
    private final UpstreamTlsLoader.Settings settings;
    private final @Nullable String serverName;

    /** The last unreported failure, or null. Any worker sets it, and the next one that publishes events clears it. */
    private final AtomicReference<@Nullable Failure> failure = new AtomicReference<>();

    /** A TLS failure at an endpoint that has accepted the connection. */
    record Failure(SocketAddress address, String reason) {}

    UpstreamTls(SslContext context, UpstreamTlsLoader.Settings settings, @Nullable String serverName) {
        this.context = context;
        this.settings = settings;
        this.serverName = serverName;
    }

    SslContext context() {
        return context;
    }

    UpstreamTlsLoader.Settings settings() {
        return settings;
    }

    /** Returns the configured server name; null if each endpoint's own name or address is used. */
    public @Nullable String serverName() {
        return serverName;
    }

    public SslHandler newHandler(ByteBufAllocator allocator, String address, int port) {
        return context.newHandler(allocator, serverName == null ? address : serverName, port);
    }

    /** Creates the handler for a connection to an IP address or a Unix socket. */
    public SslHandler newHandler(ByteBufAllocator allocator, SocketAddress address) {
        return address instanceof InetSocketAddress ip
                ? newHandler(allocator, ip.getHostString(), ip.getPort())
                : newHandler(allocator, EndpointDestination.Unix.HOST, /* port= */ -1);
    }

    /** Like {@link #newHandler}, for a connection without a channel. The caller must release the engine. */
    public SSLEngine newEngine(ByteBufAllocator allocator, SocketAddress address) {
        String host = address instanceof InetSocketAddress ip ? ip.getHostString() : EndpointDestination.Unix.HOST;
        int port = address instanceof InetSocketAddress ip ? ip.getPort() : -1;
        return context.newEngine(allocator, serverName == null ? host : serverName, port);
    }

    /** Describes the settings in a way that is equal on all nodes, whose CA files and certificates may differ. */
    public String describe() {
        UpstreamTlsLoader.Verification verification = settings.verification();
        return (verification == null ? "unverified" : "verified")
                + (verification == null || verification.sans().isEmpty() ? "" : " " + verification.sans())
                + (serverName == null ? "" : " " + serverName)
                + (settings.clientKey() == null ? "" : " with certificate");
    }

    /** Records a TLS failure for {@link #takeFailure}, replacing any earlier one. */
    void failed(SocketAddress address, String reason) {
        failure.set(new Failure(address, reason));
    }

    /** Returns and clears the last unreported failure; null if there is none. */
    @Nullable
    Failure takeFailure() {
        return failure.get() == null ? null : failure.getAndSet(null);
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof UpstreamTls tls
                && tls.settings.equals(settings)
                && Objects.equals(tls.serverName, serverName);
    }

    @Override
    public int hashCode() {
        return Objects.hash(settings, serverName);
    }

    @Override
    public String toString() {
        return "ClientTls[serverName=" + serverName + ", " + settings + "]";
    }
}
