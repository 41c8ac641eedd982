package io.headgate.ratelimit.envoy;

import io.grpc.Server;
import io.grpc.health.v1.HealthCheckResponse.ServingStatus;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.protobuf.services.HealthStatusManager;
import io.headgate.base.ErrorText;
import io.headgate.configuration.model.ListenerConfig;
import io.headgate.handover.BindRetry;
import io.headgate.ratelimit.RateLimits;
import io.headgate.ratelimit.envoy.RateLimitAcceptor.Admitted;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.ServerChannel;
import io.netty.channel.epoll.Epoll;
import io.netty.channel.epoll.EpollServerSocketChannel;
import io.netty.channel.socket.SocketProtocolFamily;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.channels.spi.SelectorProvider;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The gRPC server of one listener of the Envoy rate limit service. The thread that applies configurations changes it;
 * any thread may read its status.
 */
final class RateLimitServer {
    /** An Envoy says some hundred bytes of a request. */
    private static final int MESSAGE_BYTES = 64 << 10;

    private static final int METADATA_BYTES = 8 << 10;

    /** On one connection; an Envoy has one for each of its threads. */
    private static final int CALLS = 10_000;

    private static final Duration PING_LEAST = Duration.ofSeconds(5);

    private final InetSocketAddress wanted;
    private final boolean isIpv4Only;
    private final Server server;
    private final Queue<RateLimitAcceptor> entrances = new ConcurrentLinkedQueue<>();
    private final List<ServerChannel> channels = new CopyOnWriteArrayList<>();
    private final RateLimitListenerStats counts = new RateLimitListenerStats();

    /** Written by the configuring thread, read by the event loops; so are the descriptors. */
    private volatile Admitted admitted;

    private volatile DescriptorMatcher descriptors = DescriptorMatcher.NONE;

    /** What it answers by, or will. Confined to the configuring thread. */
    private ListenerConfig.RateLimit config;

    /**
     * Binds the address, but accepts no connections until {@link #open}.
     *
     * @param sockets the sockets that another process has bound to this address; empty if there are none to inherit
     * @param isShared whether the node's own data plane still listens on the address and is about to release it
     * @throws IOException if the address cannot be bound
     */
    RateLimitServer(
            ListenerConfig.RateLimit config,
            Admitted admitted,
            List<Integer> sockets,
            boolean isShared,
            EventLoopGroup loops,
            RateLimits limits)
            throws IOException {
        wanted = config.bind();
        isIpv4Only = config.isIpv4Only();
        this.config = config;
        this.admitted = admitted;
        var service = new RateLimitService(limits, () -> descriptors, counts, System::nanoTime);
        var health = new HealthStatusManager();
        health.setStatus(RateLimitService.NAME, ServingStatus.SERVING);
        Queue<Integer> left = new ArrayDeque<>(sockets);
        NettyServerBuilder builder = NettyServerBuilder.forAddress(wanted)
                .maxInboundMessageSize(MESSAGE_BYTES)
                .maxInboundMetadataSize(METADATA_BYTES)
                .maxConcurrentCallsPerConnection(CALLS)
                .permitKeepAliveTime(PING_LEAST.toNanos(), TimeUnit.NANOSECONDS)
                .permitKeepAliveWithoutCalls(true)
                .addService(service.definition())
                .addService(health.getHealthService())
                .channelFactory(() -> channel(left.poll(), isShared))
                .bossEventLoopGroup(loops)
                .workerEventLoopGroup(loops)
                .directExecutor();
        for (int i = 1; i < sockets.size(); i++) {
            builder.addListenAddress(wanted);
        }
        try {
            server = BindRetry.patiently(() -> builder.build().start());
        } catch (IOException e) {
            Throwable why = e.getCause() == null ? e : e.getCause();
            throw new IOException(
                    "listeners." + config.name() + ".bind: " + config.address() + ": " + ErrorText.of(why)
                            + ". Use an address of this machine and a free port.",
                    e);
        }
    }

    private ServerChannel channel(@Nullable Integer socket, boolean isShared) {
        ServerChannel channel = socket != null ? new EpollServerSocketChannel(socket) : unboundChannel();
        if (isShared && channel instanceof EpollServerSocketChannel epoll) {
            epoll.config().setReusePort(true);
        }
        channels.add(channel);
        var entrance = new RateLimitAcceptor(() -> admitted, counts, /* isBound= */ socket != null);
        channel.pipeline().addLast(entrance);
        entrances.add(entrance);
        return channel;
    }

    private ServerChannel unboundChannel() {
        if (!isIpv4Only) {
            return Epoll.isAvailable() ? new EpollServerSocketChannel() : new NioServerSocketChannel();
        }
        return Epoll.isAvailable()
                ? new EpollServerSocketChannel(SocketProtocolFamily.INET)
                : new NioServerSocketChannel(SelectorProvider.provider(), SocketProtocolFamily.INET);
    }

    /** Whether a configuration wants it where it is. */
    boolean fits(ListenerConfig.RateLimit config) {
        return config.bind().equals(wanted) && config.isIpv4Only() == isIpv4Only;
    }

    /** Answers by this configuration, and accepts if it did not yet. */
    void open(ListenerConfig.RateLimit wished, Admitted next) {
        config = wished;
        descriptors = new DescriptorMatcher(wished.descriptors());
        admitted = next;
        entrances.forEach(RateLimitAcceptor::open);
        entrances.clear();
    }

    /** Where a configuration wants it. */
    InetSocketAddress wanted() {
        return wanted;
    }

    /**
     * Starts a new server with the same configuration and address, after {@link #giveUp}.
     *
     * @throws IOException if another socket has taken the address in the meantime
     */
    RateLimitServer again(EventLoopGroup loops, RateLimits limits) throws IOException {
        var next = new RateLimitServer(config, admitted, List.of(), /* isShared= */ false, loops, limits);
        next.open(config, admitted);
        return next;
    }

    /** Where it listens: the port that was found if the configuration said 0. */
    InetSocketAddress address() {
        return (InetSocketAddress) server.getListenSockets().getFirst();
    }

    RateLimitListenerRow row(String name) {
        return counts.row(name, config.address());
    }

    /** Listens no more, and tells Envoys to ask elsewhere. Questions that are under way are answered. */
    void leave() {
        server.shutdown();
    }

    /** Like {@link #leave}, but also waits until the address is free to be bound again. */
    void giveUp() {
        leave();
        channels.forEach(channel -> channel.closeFuture().awaitUninterruptibly());
    }

    /** Waits until that is done, and then breaks off what is not; says whether nothing was. */
    boolean end(Duration patience) throws InterruptedException {
        leave();
        boolean isDone = server.awaitTermination(patience.toNanos(), TimeUnit.NANOSECONDS);
        server.shutdownNow();
        return isDone;
    }
}
