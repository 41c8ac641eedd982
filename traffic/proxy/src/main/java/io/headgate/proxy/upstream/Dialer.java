package io.headgate.proxy.upstream;

import io.headgate.base.ErrorText;
import io.headgate.proxy.io.HttpChannelOptions;
import io.headgate.proxy.resolve.AddressSelector;
import io.headgate.proxy.resolve.AddressSelector.AddressState;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandler;
import java.net.UnixDomainSocketAddress;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * Opens one connection to an endpoint: tries its addresses in order until one accepts, then sends the PROXY header and
 * does the TLS handshake if the pool uses them. All of it counts as one attempt, within the pool's connect timeout.
 * Confined to one event loop.
 */
final class Dialer {
    /** Receives the result, exactly once. */
    interface Outcome {
        /** Called when the connection is ready. The callee must decrement the address's count when it closes. */
        void connected(Channel channel, AddressState address);

        /** Called if no address has accepted the connection, or if the TLS handshake has failed. */
        void failed();
    }

    private final WorkerPools pools;
    private final Pool pool;
    private final ConnectionPool owner;
    private final AddressSelector addresses;
    private final ChannelHandler handler;
    private final Outcome outcome;
    private final List<AddressState> order;
    private final long startNanos;
    private final long deadlineNanos;
    /** The number of addresses in {@link #order} that have been tried. */
    private int tried;

    /** Why the last address failed. */
    private String error = ConnectErrors.NO_ADDRESS;

    private Dialer(WorkerPools pools, ConnectionPool owner, ChannelHandler handler, Outcome outcome) {
        this.pools = pools;
        this.owner = owner;
        pool = owner.pool();
        addresses = owner.addresses();
        this.handler = handler;
        this.outcome = outcome;
        startNanos = System.nanoTime();
        order = addresses.order(startNanos);
        deadlineNanos = startNanos + pool.timeouts().connect().toNanos();
    }

    /** Starts to connect. {@code handler} is added to the pipeline once an address has accepted. */
    static void connect(WorkerPools pools, ConnectionPool owner, ChannelHandler handler, Outcome outcome) {
        new Dialer(pools, owner, handler, outcome).next();
    }

    private void next() {
        long leftNanos = deadlineNanos - System.nanoTime();
        if (tried == order.size() || leftNanos <= 0) {
            owner.reportConnectError(error);
            fail();
            return;
        }
        AddressState address = order.get(tried++);
        addresses.opened(address);
        long timeoutNanos = AddressSelector.attemptTimeoutNanos(leftNanos, tried == order.size());
        // Netty dispatches a batch of events by descriptor number. A socket that is opened during the batch can reuse
        // the number of one that has just been closed, and would get its event.
        pools.loop().execute(() -> dial(address, timeoutNanos));
    }

    private void dial(AddressState address, long timeoutNanos) {
        ChannelFuture connected = pools.connect(address.address(), timeoutNanos);
        connected.addListener(_ -> {
            if (connected.isSuccess()) {
                addresses.accepted(address);
                sendProxyHeader(connected, address);
            } else if (address.address() instanceof UnixDomainSocketAddress
                    && FullBacklog.isCauseOf(connected.cause())) {
                addresses.closed(address);
                error = ConnectErrors.BACKLOG_FULL;
                tried--;
                pools.loop()
                        .schedule(
                                this::next,
                                FullBacklog.delayNanos(System.nanoTime() - startNanos),
                                TimeUnit.NANOSECONDS);
            } else {
                error = ErrorText.of(connected.cause());
                addresses.refused(address, System.nanoTime());
                addresses.closed(address);
                next();
            }
        });
    }

    private void sendProxyHeader(ChannelFuture connected, AddressState address) {
        Channel channel = connected.channel();
        byte[] header = owner.proxyHeader(channel);
        if (header == null) {
            accepted(connected, address);
            return;
        }
        ChannelFuture sent = channel.writeAndFlush(Unpooled.wrappedBuffer(header));
        sent.addListener(_ -> {
            if (sent.isSuccess()) {
                accepted(sent, address);
            } else {
                error = ErrorText.of(sent.cause());
                owner.reportConnectError(error);
                abandon(channel, address);
            }
        });
    }

    private void abandon(Channel opened, AddressState address) {
        opened.close();
        addresses.closed(address);
        fail();
    }

    private void fail() {
        // Netty's connect timeout is rounded down to milliseconds.
        owner.connectEnded(error, /* timedOut= */ deadlineNanos - System.nanoTime() < TimeUnit.MILLISECONDS.toNanos(1));
        outcome.failed();
    }

    private void accepted(ChannelFuture connected, AddressState address) {
        Channel channel = connected.channel();
        pools.deadPeerDetector().watch(channel);
        HttpChannelOptions.apply(channel, pools.buffers());
        channel.pipeline().addLast(new UpstreamChannelInitializer(handler, pool, address.address()));
        ChannelFuture ready = pool.tls() == null ? connected : UpstreamChannelInitializer.afterHandshake(connected);
        ready.addListener(_ -> {
            if (ready.isSuccess()) {
                owner.connectEnded(/* error= */ null, /* timedOut= */ false);
                outcome.connected(channel, address);
            } else {
                error = "TLS handshake failed: " + ErrorText.of(ready.cause());
                abandon(channel, address);
            }
        });
    }
}
