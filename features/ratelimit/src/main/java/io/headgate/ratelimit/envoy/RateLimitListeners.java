package io.headgate.ratelimit.envoy;

import io.grpc.netty.GrpcSslContexts;
import io.headgate.base.ErrorText;
import io.headgate.configuration.model.CidrBlock;
import io.headgate.configuration.model.Configuration;
import io.headgate.configuration.model.ListenerConfig;
import io.headgate.handover.InheritedSockets;
import io.headgate.pki.TrustedCas;
import io.headgate.proxy.message.CidrSet;
import io.headgate.ratelimit.RateLimits;
import io.headgate.ratelimit.envoy.RateLimitAcceptor.Admitted;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.epoll.Epoll;
import io.netty.channel.epoll.EpollIoHandler;
import io.netty.channel.nio.NioIoHandler;
import io.netty.handler.ssl.ClientAuth;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Manages a node's listeners for the Envoy rate limit service, and their event loops, which exist only while there is
 * such a listener. One thread applies configurations; any thread may read the status.
 *
 * <p>The order of a change: {@link #prepare}, then whatever else may fail, then {@link Change#commit}.
 */
public final class RateLimitListeners implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(RateLimitListeners.class);

    private final RateLimits limits;
    private final int workers;

    /** Null before the first listener. Confined to the configuring thread, as is the next one. */
    private @Nullable EventLoopGroup loops;

    private InheritedSockets handedOver = InheritedSockets.NONE;

    /** Where the data plane listens for connections. Confined to the configuring thread. */
    private Set<InetSocketAddress> others = Set.of();

    /** By name, in the order of the file. Written by the configuring thread. */
    private volatile Map<String, RateLimitServer> serving = Map.of();

    /** @param workers event loops, {@code 1..} */
    public RateLimitListeners(RateLimits limits, int workers) {
        this.limits = limits;
        this.workers = workers;
    }

    /** Goes on where another process has answered until now, whose sockets these are. */
    public void succeed(InheritedSockets sockets) {
        handedOver = sockets;
    }

    /**
     * Takes the addresses that {@code next} wants, without answering there. Those that go over to the data plane are
     * left, as that takes them before anything is committed.
     *
     * @throws IOException if one cannot be had, or a file not be read; nothing has changed
     */
    public Change prepare(Configuration next) throws IOException {
        var change = new Change(others(next));
        try {
            for (ListenerConfig listener : next.listeners()) {
                if (listener instanceof ListenerConfig.RateLimit config) {
                    change.add(config);
                }
            }
            change.giveUp(change.othersThen);
            return change;
        } catch (IOException | RuntimeException failed) {
            change.close();
            throw failed;
        }
    }

    private static Set<InetSocketAddress> others(Configuration next) {
        return next.listeners().stream()
                .filter(listener ->
                        !(listener instanceof ListenerConfig.RateLimit) && !(listener instanceof ListenerConfig.Udp))
                .map(ListenerConfig::bind)
                .collect(Collectors.toUnmodifiableSet());
    }

    /** A configuration on its way. Closing it without {@link #commit} gives new addresses back. */
    public final class Change implements AutoCloseable {
        private record Wanted(RateLimitServer server, ListenerConfig.RateLimit config, Admitted admitted) {}

        private final List<Wanted> all = new ArrayList<>();
        private final List<RateLimitServer> bound = new ArrayList<>();
        private final Set<InetSocketAddress> othersThen;

        /** The servers that were closed to free their addresses, by the names of their listeners. */
        private final Map<String, RateLimitServer> givenUp = new LinkedHashMap<>();

        private Change(Set<InetSocketAddress> othersThen) {
            this.othersThen = othersThen;
        }

        private void giveUp(Set<InetSocketAddress> addresses) {
            serving.forEach((name, server) -> {
                if (addresses.contains(server.wanted())) {
                    server.giveUp();
                    givenUp.put(name, server);
                }
            });
        }

        private void add(ListenerConfig.RateLimit config) throws IOException {
            var admitted = new Admitted(tls(config), clients(config), config.connections());
            RateLimitServer server = at(config);
            if (server == null) {
                giveUp(Set.of(config.bind())); // a server there has other IP versions
                List<Integer> sockets = config.isIpv4Only()
                        ? handedOver.take(InheritedSockets.Kind.TCP, config.bind(), /* acceptsIpv6= */ false)
                        : handedOver.take(InheritedSockets.Kind.TCP, config.bind());
                server =
                        new RateLimitServer(config, admitted, sockets, others.contains(config.bind()), loops(), limits);
                bound.add(server);
            }
            all.add(new Wanted(server, config, admitted));
        }

        /** The configuration is in force: answers by it, and no longer where it does not say. */
        public void commit() {
            bound.clear();
            givenUp.clear();
            others = othersThen;
            Map<String, RateLimitServer> next = new LinkedHashMap<>();
            all.forEach(each -> {
                each.server.open(each.config, each.admitted);
                next.put(each.config.name(), each.server);
            });
            Map<String, RateLimitServer> before = serving;
            serving = next;
            before.values().stream()
                    .filter(server -> !next.containsValue(server))
                    .forEach(RateLimitServer::leave);
        }

        @Override
        public void close() {
            bound.forEach(givenUp.isEmpty() ? RateLimitServer::leave : RateLimitServer::giveUp);
            if (!givenUp.isEmpty()) {
                answerAgain();
            }
        }

        /** The data plane has not taken the addresses after all. */
        private void answerAgain() {
            Map<String, RateLimitServer> again = new LinkedHashMap<>(serving);
            givenUp.forEach((name, server) -> {
                try {
                    again.put(name, server.again(loops(), limits));
                } catch (IOException e) {
                    LOG.warn("{} The listener stays closed until the next configuration change.", ErrorText.of(e));
                    again.remove(name);
                }
            });
            serving = again;
        }
    }

    /** Returns the server bound to the configured address, regardless of its name; null if there is none. */
    private @Nullable RateLimitServer at(ListenerConfig.RateLimit config) {
        for (RateLimitServer server : serving.values()) {
            if (server.fits(config)) {
                return server;
            }
        }
        return null;
    }

    private EventLoopGroup loops() {
        EventLoopGroup known = loops;
        if (known == null) {
            known = new MultiThreadIoEventLoopGroup(
                    workers,
                    new DefaultThreadFactory("headgate-inquiries", /* daemon= */ true),
                    Epoll.isAvailable() ? EpollIoHandler.newFactory() : NioIoHandler.newFactory());
            loops = known;
        }
        return known;
    }

    private static @Nullable CidrSet clients(ListenerConfig.RateLimit config) {
        return config.trustedProxies().isEmpty() ? null : CidrBlock.networks(config.trustedProxies());
    }

    private static @Nullable SslContext tls(ListenerConfig.RateLimit config) throws IOException {
        ListenerConfig.RateLimitTls tls = config.tls();
        if (tls == null) {
            return null;
        }
        SslContextBuilder builder = GrpcSslContexts.configure(
                        SslContextBuilder.forServer(tls.certificate().served()))
                .protocols(
                        switch (tls.minVersion()) {
                            case TLS_1_2 -> List.of("TLSv1.3", "TLSv1.2");
                            case TLS_1_3 -> List.of("TLSv1.3");
                        });
        if (tls.clientAuthority() != null) {
            builder.trustManager(TrustedCas.read(tls.clientAuthority()).certificates())
                    .clientAuth(ClientAuth.REQUIRE);
        }
        return builder.build();
    }

    /** Where a listener answers: the port that was found if the configuration said 0. */
    public InetSocketAddress address(String listener) {
        return Objects.requireNonNull(serving.get(listener), listener).address();
    }

    /** What there is to see of them, in the order of the file. */
    public List<RateLimitListenerRow> rows() {
        return serving.entrySet().stream()
                .map(each -> each.getValue().row(each.getKey()))
                .toList();
    }

    /** Leaves every address, to another process or for ever. What was asked is answered. */
    public void leave() {
        serving.values().forEach(RateLimitServer::leave);
    }

    /**
     * Answers nothing new, and waits for what is under way.
     *
     * @return whether all ended in time
     */
    public boolean drain(Duration patience) throws InterruptedException {
        long deadlineNanos = System.nanoTime() + patience.toNanos();
        leave();
        boolean isDone = true;
        for (RateLimitServer server : serving.values()) {
            isDone &= server.end(Duration.ofNanos(Math.max(0, deadlineNanos - System.nanoTime())));
        }
        return isDone;
    }

    @Override
    public void close() {
        leave();
        EventLoopGroup known = loops;
        if (known != null) {
            known.shutdownGracefully(/* quietPeriod= */ 0, /* timeout= */ 1, TimeUnit.SECONDS);
        }
    }
}
