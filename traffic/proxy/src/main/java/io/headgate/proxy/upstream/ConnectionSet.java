package io.headgate.proxy.upstream;

import io.headgate.proxy.io.DeadPeerDetector;
import io.headgate.proxy.resolve.AddressSelector.AddressState;
import io.headgate.proxy.stats.EndpointStats;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandler;
import java.net.SocketAddress;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The connections of one {@link ConnectionPool}, which report to this object. Each holds a permit of the endpoint's
 * {@link ConnectionLimiter}. Confined to one event loop.
 */
public abstract sealed class ConnectionSet permits ExclusiveConnections, MultiplexedConnections {
    private record Established(Channel channel, AddressState address) {}

    /** The delay from reusing a connection to {@link #checkDelivery}. TCP recovers from one lost packet sooner. */
    public static final long DELIVERY_CHECK_NANOS = 1_000_000_000L;

    final ConnectionPool owner;

    private final IdentityHashMap<Object, Established> established = new IdentityHashMap<>(2);

    /** The connections that are open or being opened. */
    private int size;

    /** The idle connections that are closing to make room for a waiting request. */
    private int reclaiming;

    /** Incremented by {@link #abort}, so that connections that were being opened then are discarded. */
    private int generation;

    /** Whether {@link #rebalance} is opening a connection. It opens one at a time. */
    private boolean isRebalancing;

    ConnectionSet(ConnectionPool owner) {
        this.owner = owner;
    }

    public final Pool pool() {
        return owner.pool();
    }

    public final Pool.Endpoint endpoint() {
        return owner.endpoint();
    }

    public final EndpointStats stats() {
        return owner.stats();
    }

    /** Returns the number of requests that {@link #begin} can start now. */
    abstract int capacity();

    /** Returns the number of further requests that the connections being opened will take. */
    int upcoming() {
        return 0;
    }

    abstract int idle();

    /** See {@link ConnectionLimiter.Offer#responsive}. */
    boolean isResponsive() {
        return false;
    }

    /** Starts a request on an established connection. There must be {@link #capacity}. */
    abstract void begin(UpstreamCallback callback);

    /** Assigns a request to a connection that is being opened. Returns false if none has room. */
    abstract boolean join(UpstreamCallback callback);

    /** Opens a connection for {@code callback} or, if that is null, for any later request. Takes over a permit. */
    abstract void connect(@Nullable UpstreamCallback callback);

    /** Closes one of the {@link #idle} connections. */
    abstract void closeIdle();

    /** Stops reusing the selected connections, and closes those that are idle. */
    abstract void retire(Predicate<Object> selected);

    /** Closes those of the selected connections that are {@link #idle}. */
    abstract void retireIdle(Predicate<Object> selected);

    /** Returns whether a request waits here for a connection's set-up. */
    boolean awaitsSetup(UpstreamCallback callback) {
        return false;
    }

    /** Removes a request if it {@link #awaitsSetup}. */
    void cancel(UpstreamCallback callback) {}

    /** Fails each request that {@link #awaitsSetup}. */
    void failWaiting() {}

    final boolean isEmpty() {
        return size == 0;
    }

    /** Carries out a {@link ConnectionLimiter.Task.Reclaim}. */
    final void reclaim() {
        reclaiming++;
        closeIdle();
    }

    /** Opens a connection in the background to an address that has too few. */
    final void rebalance() {
        if (owner.rotatesConnections()
                && !isRebalancing
                && owner.addresses().isUneven(owner.worker().recentNanos())
                && owner.limiter().tryAcquire()) {
            isRebalancing = true;
            connect(null);
        }
    }

    final boolean hasStaleAddress(Object connection) {
        Established found = owner.addresses().hasStaleConnections() ? established.get(connection) : null;
        return found != null && found.address.isGone();
    }

    /**
     * Checks whether a request without a response has reached the endpoint's host. If not, a firewall has probably
     * dropped the idle connections to that address too. All workers then close theirs, or each would delay a request.
     * The evidence comes from TCP, so that a slow endpoint or an impatient client cannot cause reconnects.
     *
     * @return false if it is too early to decide
     */
    public final boolean checkDelivery(Object connection) {
        Established found = established.get(connection);
        if (found == null) {
            return true;
        }
        DeadPeerDetector.Delivery delivery = owner.worker().deadPeerDetector().delivery(found.channel);
        if (delivery == DeadPeerDetector.Delivery.STALLED) {
            SocketAddress address = found.address.address();
            // At once on this worker, where a retry may follow.
            closeSilent(address);
            owner.worker().onAllWorkers(owner, each -> each.connections().closeSilent(address));
        }
        return delivery != DeadPeerDetector.Delivery.IN_FLIGHT;
    }

    private void closeSilent(SocketAddress address) {
        retireIdle(connection -> {
            Established found = established.get(connection);
            return found != null
                    && found.address.address().equals(address)
                    && owner.worker().deadPeerDetector().lacksRecentAck(found.channel);
        });
        owner.publishOffer();
    }

    /** Closes all connections, busy ones too, and returns their number. */
    int abort() {
        generation++;
        List<Established> all = List.copyOf(established.values());
        retire(_ -> true);
        all.forEach(connection -> connection.channel.close());
        return all.size();
    }

    /** Returns whether an established channel can carry this set's protocol. */
    boolean isUsable(Channel channel) {
        return true;
    }

    /** Opens a connection. Either callback runs once, and in both cases {@link #removed} must follow. */
    final void dial(
            Object connection,
            ChannelHandler handler,
            boolean isBackground,
            Consumer<Channel> onConnected,
            Runnable onFailed) {
        size++;
        stats().openConnections++;
        int generationBefore = generation;
        Dialer.connect(owner.worker(), owner, handler, new Dialer.Outcome() {
            @Override
            public void connected(Channel channel, AddressState address) {
                if (generation != generationBefore || !isUsable(channel)) {
                    owner.addresses().closed(address);
                    failed();
                    channel.close();
                    return;
                }
                isRebalancing &= !isBackground;
                stats().connects++;
                established.put(connection, new Established(channel, address));
                onConnected.accept(channel);
            }

            @Override
            public void failed() {
                isRebalancing &= !isBackground;
                owner.recordConnectFailure();
                onFailed.run();
            }
        });
    }

    /** Returns the permit of a connection that has closed or failed. */
    final void removed(Object connection) {
        Established found = established.remove(connection);
        if (found != null) {
            owner.addresses().closed(found.address);
        }
        size--;
        stats().openConnections--;
        if (reclaiming > 0) {
            reclaiming--;
            owner.limiter().reclaimed();
        } else {
            owner.limiter().release();
        }
    }
}
