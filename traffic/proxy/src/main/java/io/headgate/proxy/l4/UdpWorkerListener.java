package io.headgate.proxy.l4;

import io.headgate.balance.BalancingPolicy;
import io.headgate.balance.EndpointOutcome;
import io.headgate.balance.TriedEndpoints;
import io.headgate.handover.InheritedSockets;
import io.headgate.proxy.filter.EvictingBudget;
import io.headgate.proxy.io.TimerWheel;
import io.headgate.proxy.memory.ConnectionMemory;
import io.headgate.proxy.memory.MemoryUse;
import io.headgate.proxy.message.ClientAccess;
import io.headgate.proxy.resolve.AddressSelector.AddressState;
import io.headgate.proxy.route.PoolShares;
import io.headgate.proxy.route.UdpListener;
import io.headgate.proxy.stats.DisconnectReason;
import io.headgate.proxy.stats.DropReason;
import io.headgate.proxy.stats.ListenerStats;
import io.headgate.proxy.stats.ProxyEvent;
import io.headgate.proxy.upstream.RelayPermit;
import io.headgate.proxy.upstream.TiedTraffic;
import io.headgate.proxy.upstream.UdpEvictionQueue;
import io.headgate.proxy.upstream.WorkerPool;
import io.headgate.proxy.worker.DownstreamConnection;
import io.headgate.proxy.worker.ProxyWorker;
import io.netty.buffer.ByteBuf;
import io.netty.channel.unix.Socket;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * One worker's state for a {@link UdpListener}: its sockets and its clients' sessions. Confined to that worker's event
 * loop. After the listener is removed from the configuration, it keeps relaying for existing sessions and ends with the
 * last one.
 */
public final class UdpWorkerListener extends TimerWheel.Timer implements ProxyWorker.Drainable {
    /** The interval at which a draining listener polls for sessions that have received their replies. */
    private static final long DRAIN_POLL_NANOS = 100_000_000L;

    /** The age at which a session of a one-way listener no longer delays its end. */
    private static final long ONE_WAY_DRAIN_NANOS = 1_000_000_000L;

    /** Keeps a flood of drops away from the event sink, which all workers share and which limits the rate further. */
    private static final long DROP_EVENT_INTERVAL_NANOS = 1_000_000_000L;

    private final ProxyWorker worker;
    private final ListenerStats stats;
    private final UdpSessionTable<UdpSession.Client, UdpSession> sessions = new UdpSessionTable<>();
    private UdpListener listener;
    private final EvictingBudget.Account budget;
    /** The listener's sockets; set once, when they open. */
    private List<UdpListenSocket> sockets = List.of();

    private final Map<DropReason, Long> lastDropEventNanos = new EnumMap<>(DropReason.class);
    /** True until an endpoint first replies. */
    private final AtomicBoolean isOneWay;

    private boolean draining;

    /** Whether the sockets must close as soon as the listener is retired. */
    private boolean skipsDrain;

    /** Whether a handover is using the sessions' descriptors. They are then neither evicted nor expired. */
    private boolean isPaused;

    /** The drain deadline; meaningful while {@link #draining}. */
    private long endNanos;

    UdpWorkerListener(ProxyWorker worker, UdpListener listener, ListenerStats stats) {
        this.worker = worker;
        this.stats = stats;
        this.listener = listener;
        isOneWay = worker.shared()
                .get(
                        AtomicBoolean.class,
                        "one-way " + listener.name() + " " + listener.bind(),
                        () -> new AtomicBoolean(true));
        budget = worker.shared()
                .evictingBudget("sessions " + listener.name() + " " + listener.bind())
                .open(
                        worker.loop(),
                        () -> isPaused ? Long.MAX_VALUE : listener().maxSessions(),
                        sessions::eldestNanos,
                        () -> evict(sessions.takeEldest()));
    }

    /** Switches to a new configuration. Sessions keep their endpoints. */
    void adopt(UdpListener next) {
        listener = next;
    }

    /**
     * Leaves new datagrams to the sockets that replace this listener's. The kernel would otherwise keep delivering
     * them here during the drain, because it prefers an IPv4 socket to a dual-stack one and one address to a wildcard.
     */
    void yieldPort() {
        for (UdpListenSocket socket : sockets) {
            skipsDrain |= !socket.stopReceiving();
        }
    }

    UdpListener listener() {
        return listener;
    }

    /** Returns whether no endpoint has ever replied, as with syslog. */
    boolean isOneWay() {
        return isOneWay.get();
    }

    /** Takes ownership of the listener's sockets. Reading starts with {@link #setReading}. */
    void open(List<UdpListenSocket> opened) {
        sockets = opened;
        sockets.forEach(socket -> socket.open(this));
        worker.opened(this);
    }

    /** Starts or stops reading from clients and endpoints. Unread datagrams stay queued in the kernel. */
    void setReading(boolean reads) {
        isPaused = !reads;
        sockets.forEach(socket -> socket.read(reads));
        sessions.all().forEach(session -> session.listen(reads));
    }

    // -----------------------------------------------------------------------------------------------------------------
    // Handover.

    private static String name(UdpListenSocket socket) {
        try {
            return InheritedSockets.name(socket.fd().intValue());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Exports the sessions for the next process, longest idle first. */
    void addClientsTo(List<UdpSessionHandover> all) {
        long nowNanos = System.nanoTime();
        Map<UdpListenSocket, String> names = new HashMap<>();
        sockets.forEach(socket -> names.put(socket, name(socket)));
        sessions.forEach((session, lastActivityNanos) -> session.endpoint()
                .filter(endpoint -> endpoint.index() >= 0)
                .ifPresent(endpoint -> all.add(new UdpSessionHandover(
                        listener.name(),
                        names.getOrDefault(session.client().socket(), ""),
                        session.client().local(),
                        session.client().address(),
                        endpoint.id(),
                        TimeUnit.NANOSECONDS.toMillis(Math.max(0, nowNanos - lastActivityNanos)),
                        session.awaitsReply(),
                        session.fd().intValue()))));
    }

    /**
     * Adopts the inherited sessions that belong to a socket of this listener and whose endpoint still exists, and
     * removes them from {@code all}.
     */
    void takeClients(List<UdpSessionHandover> all) {
        for (PoolShares.Share share : listener.pools().shares()) {
            WorkerPool pool = share.pool() == null ? null : worker.findPool(share.pool());
            if (pool != null) {
                takeClients(all, pool);
            }
        }
    }

    private void takeClients(List<UdpSessionHandover> all, WorkerPool pool) {
        long nowNanos = System.nanoTime();
        for (UdpListenSocket socket : sockets) {
            String name = name(socket);
            all.removeIf(client -> client.listener().equals(listener.name())
                    && client.socketName().equals(name)
                    && take(client, socket, pool, nowNanos));
        }
    }

    private boolean take(UdpSessionHandover handover, UdpListenSocket listenSocket, WorkerPool pool, long nowNanos) {
        int index = pool.balancer().indexOf(handover.endpoint());
        Socket socket = new Socket(handover.descriptor());
        AddressState target = index < 0 || !pool.selection(/* ofRoute= */ null).contains(index)
                ? null
                : pool.upstream(index).addresses().find(socket.remoteAddress()).orElse(null);
        if (target == null || !worker.descriptors().admits(handover.descriptor())) {
            return false;
        }
        var client = new UdpSession.Client(listenSocket, handover.address(), handover.local());
        if (!handover.awaitsReply()) {
            isOneWay.set(false);
        }
        add(
                client,
                UdpSession.adopt(worker, this, client, pool, index, target, socket, handover.awaitsReply()),
                nowNanos - TimeUnit.MILLISECONDS.toNanos(handover.idleMillis()));
        return true;
    }

    // -----------------------------------------------------------------------------------------------------------------
    // Datagrams.

    /** Relays a client's datagram, which is at {@code index} of {@code buffer}. */
    void received(UdpSession.Client client, ByteBuf buffer, int index, int length) {
        long nowNanos = worker.recentNanos();
        stats.received += length;
        UdpSession session = sessions.touch(client, nowNanos);
        if (session != null && session.shouldMove(keyHash(client, session.pool()), nowNanos)) {
            removeSession(session, EndpointOutcome.CANCELLED);
        }
        if (session == null || !session.isOpen()) {
            session = begin(client, worker.nothingTried(), nowNanos);
        }
        if (session != null && !session.send(buffer, index, length)) {
            // This datagram has not been sent, so it can be retried on another endpoint.
            TriedEndpoints tried = new TriedEndpoints();
            session.endpoint().ifPresent(tried::add);
            failed(session);
            session = begin(client, tried, nowNanos);
            if (session != null && !session.send(buffer, index, length)) {
                failed(session);
                dropped(DropReason.UNREACHABLE, 1);
            }
        }
    }

    /** Opens a session for a datagram, or counts the datagram as dropped and returns null. */
    private @Nullable UdpSession begin(UdpSession.Client client, TriedEndpoints tried, long nowNanos) {
        ClientAccess access = listener.access();
        if (access != null && !access.allows(client.address().getAddress().getAddress())) {
            // Not logged, because this loss is intended.
            stats.dropped(DropReason.ACCESS_DENIED, 1);
            return null;
        }
        String chosen = listener.pools().choose(worker.random());
        WorkerPool pool = chosen == null ? null : worker.findPool(chosen);
        if (draining || pool == null) {
            dropped(chosen == null ? DropReason.NO_ENDPOINT : DropReason.DRAIN, 1);
            return null;
        }
        DisconnectReason rejection = pool.rejection(/* ofRoute= */ null);
        if (rejection != null) {
            stats.disconnected(rejection);
            dropped(rejection == DisconnectReason.NO_WRITER ? DropReason.NO_WRITER : DropReason.WRITER_ELSEWHERE, 1);
            return null;
        }
        if (!worker.memory().admits(ConnectionMemory.Kind.UDP)) {
            dropped(DropReason.MEMORY, 1);
            return null;
        }
        RelayPermit permit = pool.acquireRelay(keyHash(client, pool), tried, nowNanos);
        if (permit == null) {
            pool.publishEvents();
            boolean isFull = !pool.selection(/* ofRoute= */ null).isEmpty();
            stats.disconnected(isFull ? DisconnectReason.OVERLOADED : DisconnectReason.NO_ENDPOINT);
            dropped(isFull ? DropReason.OVERLOADED : DropReason.NO_ENDPOINT, 1);
            return null;
        }
        UdpSession session;
        try {
            session = UdpSession.open(worker, this, client, pool, permit);
        } catch (IOException e) {
            permit.release();
            worker.connectionError(e);
            dropped(permit.upstream().addresses().isEmpty() ? DropReason.NO_ENDPOINT : DropReason.NO_SOCKET, 1);
            return null;
        }
        // By the cached time, the new session could seem older than those of other workers.
        add(client, session, System.nanoTime());
        return session;
    }

    private void add(UdpSession.Client client, UdpSession session, long lastActivityNanos) {
        stats.accepted++;
        stats.open++;
        if (sessions.size() == 0) {
            worker.wheel().arm(this, lastActivityNanos + listener.idle().toNanos());
        }
        sessions.add(client, session, lastActivityNanos);
        worker.memory().add(MemoryUse.CONNECTIONS, ConnectionMemory.Kind.UDP.bytes());
        budget.added(1);
    }

    private static long keyHash(UdpSession.Client client, WorkerPool pool) {
        return pool.pool().plan().config().policy() instanceof BalancingPolicy.Maglev
                ? DownstreamConnection.hashOf(
                        client.address().getAddress().getAddress(), pool.pool().sourceKey())
                : 0;
    }

    /** Sends an endpoint's reply to its client. Takes ownership of {@code datagram}. */
    void sendReply(UdpSession.Client client, ByteBuf datagram) {
        sessions.touch(client, worker.recentNanos());
        if (isOneWay()) {
            isOneWay.set(false);
        }
        stats.sent += datagram.readableBytes();
        client.socket().send(client, datagram);
    }

    /** Counts lost datagrams and reports them to the log. */
    void dropped(DropReason reason, long count) {
        stats.dropped(reason, count);
        long nowNanos = worker.recentNanos();
        Long lastNanos = lastDropEventNanos.get(reason);
        if (lastNanos == null || nowNanos - lastNanos >= DROP_EVENT_INTERVAL_NANOS) {
            lastDropEventNanos.put(reason, nowNanos);
            worker.publish(new ProxyEvent.DatagramsDropped(listener.name(), reason));
        }
    }

    /** Ends a session to make room for a new one. */
    void evict(UdpSession session) {
        if (session.requests() > session.replies()) {
            session.receiveBacklog();
        }
        if (session.isOpen()) {
            stats.disconnected(DisconnectReason.EVICTED);
            countLostReply(session, DropReason.EVICTED);
            removeSession(session, EndpointOutcome.CANCELLED);
        }
    }

    /** Ends a session that may no longer use its endpoint. */
    void disconnectSession(UdpSession session, DisconnectReason reason) {
        stats.disconnected(reason);
        removeSession(session, EndpointOutcome.CANCELLED);
    }

    /** Counts the reply that a closing session still expects: it will arrive at a closed port. */
    private void countLostReply(UdpSession session, DropReason reason) {
        long waitedNanos = worker.recentNanos() - session.lastRequestNanos();
        if (!isOneWay() && session.awaitsReply() && waitedNanos < UdpEvictionQueue.REPLY_TIMEOUT_NANOS) {
            dropped(reason, 1);
        }
    }

    /** Ends a session whose endpoint is unreachable, and counts a connect failure. */
    void failed(UdpSession session) {
        removeSession(session, EndpointOutcome.CONNECT_FAILURE);
    }

    private void removeSession(UdpSession session, EndpointOutcome outcome) {
        if (session.isOpen()) {
            sessions.remove(session.client());
            session.end(outcome, System.nanoTime());
            stats.open--;
            worker.memory().add(MemoryUse.CONNECTIONS, -ConnectionMemory.Kind.UDP.bytes());
            budget.removed(1);
        }
    }

    // -----------------------------------------------------------------------------------------------------------------
    // Session expiry and draining.

    @Override
    public void expired(long nowNanos) {
        if (draining) {
            endSessions(nowNanos);
            return;
        }
        if (isPaused) {
            worker.wheel().arm(this, nowNanos + DRAIN_POLL_NANOS);
            return;
        }
        long idleNanos = listener.idle().toNanos();
        sessions.expire(nowNanos, idleNanos, session -> removeSession(session, EndpointOutcome.CANCELLED));
        if (sessions.size() > 0) {
            worker.wheel().arm(this, sessions.eldestNanos() + idleNanos);
        }
    }

    /** Drains the listener: it opens no new sessions, and existing ones may await replies until the drain timeout. */
    void retire(long nowNanos) {
        sockets.forEach(UdpListenSocket::receiveBacklog);
        draining = true;
        endNanos = skipsDrain ? nowNanos : nowNanos + listener.drain().toNanos();
        endSessions(nowNanos);
    }

    private void endSessions(long nowNanos) {
        boolean over = endNanos - nowNanos <= 0;
        for (UdpSession session : sessions.all()) {
            boolean awaitsReply =
                    session.awaitsReply() && !(isOneWay() && nowNanos - session.startNanos() >= ONE_WAY_DRAIN_NANOS);
            if (over) {
                stats.disconnected(DisconnectReason.DRAIN);
                countLostReply(session, DropReason.DRAIN);
            }
            if (over || !awaitsReply) {
                removeSession(session, EndpointOutcome.CANCELLED);
            }
        }
        if (sessions.size() == 0) {
            disconnect();
        } else {
            worker.wheel().arm(this, nowNanos + DRAIN_POLL_NANOS);
        }
    }

    /** Does nothing, because {@link #retire} drains the listener. */
    @Override
    public void drain() {}

    @Override
    public void addFollowersTo(List<TiedTraffic> all) {
        all.addAll(sessions.all());
    }

    @Override
    public void disconnect() {
        for (UdpSession session : sessions.all()) {
            removeSession(session, EndpointOutcome.CANCELLED);
        }
        sockets.forEach(UdpListenSocket::close);
        worker.wheel().remove(this);
        budget.close();
        worker.closed(this);
    }
}
