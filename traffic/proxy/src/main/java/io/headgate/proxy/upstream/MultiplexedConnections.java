package io.headgate.proxy.upstream;

import io.netty.channel.Channel;
import io.netty.handler.ssl.SslHandler;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** The connections of one {@link ConnectionPool} that carry concurrent requests. Confined to one event loop. */
public final class MultiplexedConnections extends ConnectionSet {
    /** The requests that wait for an endpoint's first connection: the least limit that RFC 9113, 6.5.2 recommends. */
    private static final int EXPECTED_STREAMS = 100;

    /** The connections that accept new streams, now or once they have capacity. */
    private final ArrayList<MultiplexedConnection> active = new ArrayList<>(1);

    /** The requests that wait for a connection to be established, or for its settings. */
    private final ArrayDeque<UpstreamCallback> setup = new ArrayDeque<>(0);

    private int opening;

    /** Incremented for every stream, to rotate through the connections. */
    private int roundRobinIndex;

    MultiplexedConnections(ConnectionPool owner) {
        super(owner);
    }

    /** Returns the endpoint's last advertised stream limit, or {@link MultiplexedConnection#UNKNOWN_STREAMS}. */
    public int streamsAllowed() {
        return owner.shared().streamsAllowed();
    }

    public void streamsAllowed(int advertised) {
        owner.shared().streamsAllowed(advertised);
    }

    /** Returns whether requests can do without a suspect connection: another one responds, or can be opened. */
    public boolean canReplace() {
        return isResponsive() || owner.limiter().hasCapacity() || owner.isAnotherWorkerResponsive();
    }

    @Override
    boolean isResponsive() {
        for (int i = 0; i < active.size(); i++) {
            if (!active.get(i).isSuspect()) {
                return true;
            }
        }
        return opening > 0;
    }

    @Override
    int capacity() {
        int free = 0;
        for (int i = 0; i < active.size(); i++) {
            free += active.get(i).freeStreams();
        }
        return Math.max(0, free - setup.size());
    }

    @Override
    int upcoming() {
        return Math.max(0, -excess());
    }

    /** Returns how many more requests wait than the connections being opened will take. */
    private int excess() {
        int unsettled = opening;
        for (int i = 0; i < active.size(); i++) {
            unsettled += active.get(i).awaitsStreamLimit() ? 1 : 0;
        }
        int streams = streamsAllowed();
        return setup.size()
                - unsettled
                        * (streams == MultiplexedConnection.UNKNOWN_STREAMS ? EXPECTED_STREAMS : Math.max(1, streams));
    }

    @Override
    int idle() {
        int idle = 0;
        for (int i = 0; i < active.size() && setup.isEmpty(); i++) {
            idle += active.get(i).isIdle() ? 1 : 0;
        }
        return idle;
    }

    @Override
    void begin(UpstreamCallback callback) {
        MultiplexedConnection connection = findWithCapacity();
        if (connection != null && connection.isReadyFor(callback)) {
            connection.begin(callback);
        } else {
            await(callback);
            onStreamCapacity();
        }
    }

    private @Nullable MultiplexedConnection findWithCapacity() {
        int first =
                owner.rotatesConnections() && !active.isEmpty() ? Math.floorMod(roundRobinIndex++, active.size()) : 0;
        for (int i = 0; i < active.size(); i++) {
            MultiplexedConnection connection = active.get((first + i) % active.size());
            if (connection.freeStreams() > 0) {
                return connection;
            }
        }
        return null;
    }

    @Override
    boolean join(UpstreamCallback callback) {
        if (upcoming() == 0) {
            return false;
        }
        await(callback);
        return true;
    }

    private void await(UpstreamCallback callback) {
        setup.addLast(callback);
        stats().pending++;
        callback.waiting(owner);
    }

    private UpstreamCallback takeFirst() {
        stats().pending--;
        return setup.removeFirst();
    }

    @Override
    void connect(@Nullable UpstreamCallback callback) {
        opening++;
        if (callback != null) {
            await(callback);
        }
        // Before the system calls, during which requests of other workers may already count on this connection.
        owner.publishOffer();
        MultiplexedConnection connection = owner.worker().connections().multiplexed(this);
        dial(
                connection,
                connection.handler(),
                /* isBackground= */ callback == null,
                _ -> {
                    opening--;
                    active.add(connection);
                    connection.connected();
                    onStreamCapacity();
                },
                () -> {
                    opening--;
                    removed(connection);
                    if (callback != null || active.isEmpty()) {
                        fail(excess());
                    }
                    onStreamCapacity();
                });
    }

    @Override
    boolean isUsable(Channel channel) {
        SslHandler ssl = channel.pipeline().get(SslHandler.class);
        return channel.isActive() && (ssl == null || UpstreamChannelInitializer.negotiatedHttp2(ssl));
    }

    /** Starts waiting requests when a connection may have capacity for more streams. */
    public void onStreamCapacity() {
        while (!setup.isEmpty()) {
            MultiplexedConnection connection = findWithCapacity();
            if (connection != null && connection.isReadyFor(setup.getFirst())) {
                connection.begin(takeFirst());
            } else if (connection == null && excess() > 0) {
                // The connection that it waited for has closed, or allows fewer streams than expected.
                owner.acquire(takeFirst());
            } else {
                break;
            }
        }
        owner.update();
        if (owner.retired() && setup.isEmpty() && !owner.reusesConnections()) {
            // Established after the connection pool was retired. It would hold its permit until the idle timeout.
            retire(_ -> true);
            owner.update();
        }
    }

    /** Stops assigning new streams to a connection. */
    public void markDraining(MultiplexedConnection connection) {
        active.remove(connection);
    }

    /** Called when an established connection has closed. */
    public void closed(MultiplexedConnection connection) {
        active.remove(connection);
        removed(connection);
        if (active.isEmpty() && !setup.isEmpty() && !connection.isReadyFor(setup.getFirst())) {
            // The endpoint closed the connection before its settings, and would do so again.
            owner.reportConnectError("The endpoint closed the connection without sending HTTP/2 settings");
            owner.recordConnectFailure();
            failWaiting();
        }
        onStreamCapacity();
    }

    @Override
    boolean awaitsSetup(UpstreamCallback callback) {
        return setup.contains(callback);
    }

    @Override
    void cancel(UpstreamCallback callback) {
        if (setup.remove(callback)) {
            stats().pending--;
        }
    }

    @Override
    void failWaiting() {
        fail(setup.size());
    }

    private void fail(int count) {
        for (int left = count; left > 0 && !setup.isEmpty(); left--) {
            UpstreamCallback first = takeFirst();
            first.attemptFailed(AttemptFailure.CONNECT);
            first.flushResponse();
        }
    }

    @Override
    void closeIdle() {
        retire(active.stream().filter(MultiplexedConnection::isIdle).findFirst().orElseThrow()::equals);
    }

    @Override
    void retireIdle(Predicate<Object> selected) {
        if (idle() > 0) {
            retire(active.stream()
                    .filter(MultiplexedConnection::isIdle)
                    .filter(selected)
                    .toList()::contains);
        }
    }

    @Override
    void retire(Predicate<Object> selected) {
        List<MultiplexedConnection> closing = active.stream().filter(selected).toList();
        active.removeIf(selected);
        closing.forEach(MultiplexedConnection::retire);
    }
}
