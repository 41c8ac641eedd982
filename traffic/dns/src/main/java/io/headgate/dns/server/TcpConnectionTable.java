package io.headgate.dns.server;

import io.headgate.dns.steering.ClientAddress;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SequencedSet;

/**
 * Tracks the open DNS-over-TCP connections by client network, and chooses the one to evict at a connection limit.
 * Confined to the event loop of a {@link DnsTcpWorker}.
 *
 * <p>First go connections that are idle: all that was asked over them is answered, and their clients open others when
 * they need them. Then go those whose clients have not asked yet, not wholly, or do not take their answers. Of each
 * kind that one goes for whose client the server has waited longest. So whoever stalls keeps nobody out, however many
 * connections it has, and a client that has just come has the time to ask. Every method takes constant time, but for
 * {@link #all}.
 */
final class TcpConnectionTable {
    /** An IPv4 address, or the /64 that one customer has in IPv6. */
    record Network(boolean v6, long high) {
        static Network of(ClientAddress client) {
            return new Network(client.isV6(), client.high());
        }
    }

    /** Each kind in the order in which the server has begun to wait. */
    private static final class Waiting {
        final SequencedSet<DnsTcpConnection> idle = new LinkedHashSet<>();
        final SequencedSet<DnsTcpConnection> others = new LinkedHashSet<>();

        int size() {
            return idle.size() + others.size();
        }

        void put(DnsTcpConnection connection, boolean isIdle) {
            (isIdle ? others : idle).remove(connection);
            (isIdle ? idle : others).addLast(connection);
        }

        boolean contains(DnsTcpConnection connection) {
            return idle.contains(connection) || others.contains(connection);
        }

        boolean remove(DnsTcpConnection connection) {
            return idle.remove(connection) || others.remove(connection);
        }

        DnsTcpConnection first() {
            return idle.isEmpty() ? others.getFirst() : idle.getFirst();
        }
    }

    private final Waiting all = new Waiting();
    private final Map<Network, Waiting> byNetwork = new HashMap<>();

    int size() {
        return all.size();
    }

    /** How many connections come from a client's network. */
    int size(Network network) {
        Waiting its = byNetwork.get(network);
        return its == null ? 0 : its.size();
    }

    /** A client that has just come. */
    void add(DnsTcpConnection connection) {
        all.put(connection, /* isIdle= */ false);
        byNetwork.computeIfAbsent(connection.network(), _ -> new Waiting()).put(connection, /* isIdle= */ false);
    }

    /** The server waits for a connection's client from now on. Does nothing if the connection has been removed. */
    void waitFor(DnsTcpConnection connection, boolean isIdle) {
        Waiting its = byNetwork.get(connection.network());
        if (its != null && its.contains(connection)) {
            all.put(connection, isIdle);
            its.put(connection, isIdle);
        }
    }

    /**
     * Forgets a connection.
     *
     * @return whether it was there
     */
    boolean remove(DnsTcpConnection connection) {
        byNetwork.computeIfPresent(connection.network(), (_, its) -> {
            its.remove(connection);
            return its.size() == 0 ? null : its;
        });
        return all.remove(connection);
    }

    /** Who gives way to a client of another network; there has to be somebody. */
    DnsTcpConnection first() {
        return all.first();
    }

    /** Who gives way to a client of this network, which has to have connections. */
    DnsTcpConnection first(Network network) {
        return Objects.requireNonNull(byNetwork.get(network)).first();
    }

    /** A copy, idle ones first. */
    List<DnsTcpConnection> all() {
        var copy = new ArrayList<DnsTcpConnection>(all.idle);
        copy.addAll(all.others);
        return copy;
    }
}
