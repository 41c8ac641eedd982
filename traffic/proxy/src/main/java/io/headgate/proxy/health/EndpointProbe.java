package io.headgate.proxy.health;

import io.headgate.proxy.io.IoTransport;
import io.headgate.proxy.resolve.AddressSelector;
import io.headgate.proxy.upstream.Pool;
import io.netty.channel.EventLoop;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Probes the addresses of an endpoint one after another until one passes: an endpoint is healthy while requests can
 * reach any of its addresses. Confined to the prober's event loop.
 */
final class EndpointProbe {
    private final EventLoop loop;
    private final IoTransport transport;
    private final Pool pool;
    private final Pool.HealthCheck check;
    private final long deadlineNanos;
    private final Consumer<@Nullable String> result;

    private EndpointProbe(
            EventLoop loop,
            IoTransport transport,
            Pool pool,
            Pool.HealthCheck check,
            Duration timeout,
            Consumer<@Nullable String> result) {
        this.loop = loop;
        this.transport = transport;
        this.pool = pool;
        this.check = check;
        this.result = result;
        deadlineNanos = System.nanoTime() + timeout.toNanos();
    }

    /**
     * As {@link ConnectionProbe#send}.
     *
     * @param result gets null when the endpoint passed, otherwise why the last address did not; once, on {@code loop}
     */
    static void send(
            EventLoop loop,
            IoTransport transport,
            Pool pool,
            Pool.Endpoint endpoint,
            Pool.HealthCheck check,
            Duration timeout,
            Consumer<@Nullable String> result) {
        List<InetSocketAddress> addresses = endpoint.destination().addresses();
        if (addresses.isEmpty()) {
            loop.execute(() -> result.accept(endpoint.whereabouts()));
        } else {
            new EndpointProbe(loop, transport, pool, check, timeout, result).next(addresses);
        }
    }

    /** @param left at least one address */
    private void next(List<InetSocketAddress> left) {
        long leftNanos = deadlineNanos - System.nanoTime();
        boolean isLast = left.size() == 1;
        Duration patience = Duration.ofNanos(Math.max(0, AddressSelector.patienceNanos(leftNanos, isLast)));
        probe(target(left.getFirst()), patience, failure -> {
            if (failure == null || isLast || deadlineNanos - System.nanoTime() <= 0) {
                result.accept(failure);
            } else {
                next(left.subList(1, left.size()));
            }
        });
    }

    private InetSocketAddress target(InetSocketAddress address) {
        Integer port = check.port();
        return port == null ? address : new InetSocketAddress(address.getAddress(), port);
    }

    private void probe(InetSocketAddress address, Duration timeout, Consumer<@Nullable String> done) {
        switch (check.probe()) {
            case Pool.HealthCheck.Probe.Stream stream ->
                ConnectionProbe.send(loop, transport, pool, address, stream, check.proxyHeader(), timeout, done);
            case Pool.HealthCheck.Probe.Udp udp -> DatagramProbe.of(udp).send(loop, transport, address, timeout, done);
            case Pool.HealthCheck.Probe.Dns dns -> DatagramProbe.of(dns).send(loop, transport, address, timeout, done);
        }
    }
}
