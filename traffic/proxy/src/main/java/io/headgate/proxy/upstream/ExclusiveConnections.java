package io.headgate.proxy.upstream;

import java.util.ArrayDeque;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The connections of one {@link ConnectionPool} that carry one request at a time. Confined to one event loop.
 *
 * <p>With a single address, idle connections are reused in LIFO order, so that surplus ones time out. If the endpoint's
 * name resolves to several addresses, the order is FIFO, so that each address receives its share of the requests.
 */
public final class ExclusiveConnections extends ConnectionSet {
    /** A connection that is being opened, since a {@link System#nanoTime}. */
    private record Opening(ExclusiveConnection connection, long startedNanos) {}

    /** An older connection attempt has probably lost a packet, so a request is better off with its own. */
    private static final long ADOPTABLE_NANOS = 1_000_000_000L;

    private final ArrayDeque<ExclusiveConnection> idle = new ArrayDeque<>(2);

    /** Connections that are being opened for requests that were cancelled, in the order of the cancellations. */
    private final ArrayDeque<Opening> abandoned = new ArrayDeque<>(0);

    ExclusiveConnections(ConnectionPool owner) {
        super(owner);
    }

    @Override
    int capacity() {
        return idle.size();
    }

    @Override
    int idle() {
        return idle.size();
    }

    @Override
    void begin(UpstreamCallback callback) {
        stats().idleConnections--;
        (owner.rotatesConnections() ? idle.removeFirst() : idle.removeLast()).begin(callback);
    }

    /** A client that keeps cancelling therefore has no more connections opened than it has requests in flight. */
    @Override
    boolean join(UpstreamCallback callback) {
        for (Opening opening = abandoned.pollLast(); opening != null; opening = abandoned.pollLast()) {
            if (System.nanoTime() - opening.startedNanos < ADOPTABLE_NANOS) {
                opening.connection.reserve(callback);
                callback.connecting(opening.connection);
                return true;
            }
        }
        return false;
    }

    @Override
    void connect(@Nullable UpstreamCallback callback) {
        ExclusiveConnection connection = owner.worker().connections().exclusive(this);
        if (callback != null) {
            connection.reserve(callback);
            callback.connecting(connection);
        }
        dial(
                connection,
                connection,
                /* isBackground= */ callback == null,
                channel -> {
                    opened(connection);
                    connection.connected(channel);
                },
                () -> {
                    opened(connection);
                    connection.connectFailed();
                });
    }

    /** Called when a request is cancelled while its connection, started at {@code startedNanos}, is still opening. */
    public void abandoned(ExclusiveConnection connection, long startedNanos) {
        abandoned.addLast(new Opening(connection, startedNanos));
    }

    private void opened(ExclusiveConnection connection) {
        if (!abandoned.isEmpty()) {
            abandoned.removeIf(opening -> opening.connection.equals(connection));
        }
    }

    /** Takes back a reusable connection whose request has completed. */
    public void release(ExclusiveConnection connection) {
        if (hasStaleAddress(connection) || !owner.reusesConnections()) {
            connection.close();
            return;
        }
        idle.addLast(connection);
        stats().idleConnections++;
        connection.becameIdle();
        owner.update();
    }

    /** Called when a connection has closed. {@code wasIdle} is set if it was awaiting reuse. */
    public void closed(ExclusiveConnection connection, boolean wasIdle) {
        if (wasIdle && idle.remove(connection)) {
            stats().idleConnections--;
        }
        removed(connection);
        owner.update();
    }

    @Override
    void closeIdle() {
        stats().idleConnections--;
        idle.removeFirst().close();
    }

    @Override
    void retire(Predicate<Object> selected) {
        retireIdle(selected);
    }

    @Override
    void retireIdle(Predicate<Object> selected) {
        List<ExclusiveConnection> closing = idle.stream().filter(selected).toList();
        idle.removeAll(Set.copyOf(closing));
        stats().idleConnections -= closing.size();
        closing.forEach(ExclusiveConnection::close);
    }

    @Override
    int abort() {
        abandoned.clear();
        return super.abort();
    }
}
