package io.headgate.proxy.l4;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.headgate.proxy.filter.EvictingBudget;
import io.headgate.proxy.filter.NodeBudget;
import io.headgate.proxy.io.TcpSyscalls;
import io.headgate.proxy.io.TimerWheel;
import io.headgate.proxy.memory.ConnectionMemory;
import io.headgate.proxy.message.ClientAccess;
import io.headgate.proxy.route.PoolShares;
import io.headgate.proxy.route.TcpListener;
import io.headgate.proxy.stats.DisconnectReason;
import io.headgate.proxy.stats.ListenerStats;
import io.headgate.proxy.stats.ProxyEvent;
import io.headgate.proxy.stats.TlsRejection;
import io.headgate.proxy.worker.ProxyWorker;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.LinkedHashMap;
import java.util.SequencedMap;
import org.jspecify.annotations.Nullable;

/**
 * One worker's state for a {@link TcpListener}: admits connections and starts their relays. Confined to that worker's
 * event loop. Lives while the listener keeps its name and its port on some address, and then until its last
 * connection has closed.
 */
public final class TcpWorkerListener extends TimerWheel.Timer {
    /**
     * At most one in this many allowed connections may be waiting for its preamble. Such connections hold memory before
     * the client has sent anything valid.
     */
    private static final int PREAMBLE_LIMIT_DIVISOR = 4;

    /**
     * The least such limit of a listener that terminates TLS. Handshakes take a round trip or two, so a client that
     * fills its connection pool has many at once.
     */
    private static final int MIN_HANDSHAKE_LIMIT = 1024;

    private final ProxyWorker worker;
    private final ListenerStats stats;
    private TcpListener listener;
    private final NodeBudget connections;
    private final EvictingBudget.Account preambles;
    private long headNanos;
    private long idleNanos;
    /** The connections whose preamble or handshake is incomplete, oldest first, with the times at which they began. */
    private final SequencedMap<TcpRelay, Long> pendingPreamble = new LinkedHashMap<>();

    TcpWorkerListener(ProxyWorker worker, TcpListener listener, ListenerStats stats) {
        this.worker = worker;
        this.stats = stats;
        this.listener = listener;
        connections = worker.listenerConnections(listener.name());
        preambles = worker.shared()
                .evictingBudget("preambles " + listener.name() + " " + listener.bind())
                .open(
                        worker.loop(),
                        this::preambleLimit,
                        () -> pendingPreamble.firstEntry().getValue(),
                        this::evictOldestPreamble);
        adopt(listener);
    }

    private int preambleLimit() {
        return Math.max(
                listener.tls() == null ? 1 : MIN_HANDSHAKE_LIMIT, listener.maxConnections() / PREAMBLE_LIMIT_DIVISOR);
    }

    /** Switches to a new configuration. Established connections keep their endpoints. */
    void adopt(TcpListener next) {
        listener = next;
        headNanos = next.head().toNanos();
        idleNanos = next.idle().toNanos();
    }

    /** Takes a slot for a new connection, which must then be passed to {@link #accepted}, or counts its rejection. */
    boolean admits(int descriptor, InetAddress peer) {
        // The client behind a trusted proxy is checked after the PROXY header.
        if (!allows(peer) && !listener.proxyProtocol().trusts(peer)) {
            stats.disconnected(DisconnectReason.ACCESS_DENIED);
            return false;
        }
        boolean admitted = worker.descriptors().admits(descriptor)
                && worker.memory().admits(kind())
                && connections.tryAcquire(1, listener.maxConnections());
        stats.refused += admitted ? 0 : 1;
        return admitted;
    }

    ConnectionMemory.Kind kind() {
        return listener.tls() == null ? ConnectionMemory.Kind.TCP : ConnectionMemory.Kind.TCP_WITH_TLS;
    }

    boolean allows(InetAddress client) {
        ClientAccess access = listener.access();
        return access == null || access.allows(client.getAddress());
    }

    /** Counts a failed handshake, and reports {@code certificateProblem} if there is one. */
    void handshakeFailed(
            InetAddress client, String serverName, TlsRejection reason, @Nullable String certificateProblem) {
        stats.handshakeFailed(reason);
        if (certificateProblem != null) {
            worker.publish(new ProxyEvent.ClientRejected(
                    listener.name(), client, serverName.isEmpty() ? null : serverName, reason, certificateProblem));
        }
    }

    /** Starts the relay of an admitted connection, and takes ownership of {@code descriptor}. */
    void accepted(int descriptor, InetSocketAddress peer, TcpSyscalls libc) {
        stats.accepted++;
        stats.open++;
        new TcpRelay(worker, this, libc, descriptor, peer).start(System.nanoTime());
    }

    /** Relays a connection that an HTTPS listener has admitted. The caller still has to close {@code descriptor}. */
    void takeOver(int descriptor, InetSocketAddress client, TcpPreambleReader preamble, TcpSyscalls libc) {
        int own = libc.duplicate(descriptor);
        if (own < 0) {
            stats.refused++;
            return;
        }
        stats.open++;
        connections.acquire(1);
        new TcpRelay(worker, this, libc, own, client).start(preamble);
    }

    /** Returns a reader for the preamble that this peer must send before it is routed, or null if none is needed. */
    @Nullable
    TcpPreambleReader pendingPreamble(InetAddress peer) {
        boolean header = listener.proxyProtocol().reads(peer);
        boolean hello = listener.tls() != null || listener.target() instanceof TcpListener.Target.ByServerName;
        return header || hello
                ? new TcpPreambleReader(header, listener.proxyProtocol().trusts(peer), hello)
                : null;
    }

    void preambleStarted(TcpRelay relay) {
        if (pendingPreamble.putIfAbsent(relay, System.nanoTime()) == null) {
            preambles.added(1);
        }
    }

    private void evictOldestPreamble() {
        TcpRelay oldest = pendingPreamble.firstEntry().getKey();
        preambleComplete(oldest);
        oldest.disconnectWith(DisconnectReason.HEAD_TIMEOUT);
    }

    void preambleComplete(TcpRelay relay) {
        if (pendingPreamble.remove(relay) != null) {
            preambles.removed(1);
        }
    }

    /** Returns the pools for {@code serverName}, which is empty without SNI, or null if none matches. */
    @Nullable
    PoolShares shares(String serverName) {
        return switch (listener.target()) {
            case TcpListener.Target.ToPools(var pools) -> pools;
            case TcpListener.Target.ByServerName(var pools) -> {
                byte[] name = serverName.getBytes(ISO_8859_1);
                yield pools.find(name, 0, name.length);
            }
        };
    }

    void closed(TcpRelay relay) {
        preambleComplete(relay);
        stats.open--;
        connections.release(1);
    }

    /** Starts the drain timeout of a removed listener. Its connections continue until that expires. */
    void retire(long nowNanos) {
        worker.wheel().arm(this, nowNanos + listener.drain().toNanos());
    }

    @Override
    public void expired(long nowNanos) {
        if (worker.keepsRelays()) {
            return;
        }
        for (ProxyWorker.Drainable connection : worker.connections()) {
            if (connection instanceof TcpRelay relay && relay.listener() == this) {
                relay.disconnectWith(DisconnectReason.DRAIN);
            }
        }
        preambles.close();
    }

    TcpListener listener() {
        return listener;
    }

    ListenerStats stats() {
        return stats;
    }

    long headNanos() {
        return headNanos;
    }

    long idleNanos() {
        return idleNanos;
    }
}
