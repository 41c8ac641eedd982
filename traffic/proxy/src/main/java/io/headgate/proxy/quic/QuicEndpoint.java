package io.headgate.proxy.quic;

import io.headgate.proxy.io.TimerWheel;
import io.headgate.proxy.route.Listener;
import io.headgate.proxy.stats.DropReason;
import io.headgate.proxy.worker.HttpWorkerListener;
import io.headgate.proxy.worker.ListenSocket;
import io.headgate.proxy.worker.ProxyWorker;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.unix.Socket;
import io.netty.util.collection.IntObjectHashMap;
import io.netty.util.collection.IntObjectMap;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.security.GeneralSecurityException;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * One worker's sockets and connections for one listener. It routes each packet to its connection, wherever that is.
 * Created on any thread; then confined to the worker's loop, except for {@link #post}.
 */
final class QuicEndpoint implements ListenSocket {
    /** Holds the bursts of many connections. The kernel caps it at {@code net.core.wmem_max}. */
    private static final int SEND_BUFFER_BYTES = 4 << 20;

    /** Bounds the packets that wait for this endpoint's loop after other workers have read them. */
    private static final int MAX_POSTED_PACKETS = 1024;

    // A stateless reset is shorter than its cause, so that two servers cannot exchange them forever.
    private static final int MIN_RESET_BYTES = 21;
    private static final int MAX_RESET_BYTES = 43;

    private final QuicServer server;
    private final int id;
    private final ProxyWorker worker;
    private final String listenerName;
    private final InetSocketAddress address;
    private final List<QuicSocket> sockets;
    private final ConnectionIds ids;
    private final PacketSender sender;
    private final PacketRelay relay;
    private final QuicAcceptor acceptor;
    private final IntObjectMap<QuicConnection> connections = new IntObjectHashMap<>();
    private final Queue<Runnable> posted = new ConcurrentLinkedQueue<>();

    /** Rises after a packet is added to {@link #posted}. While it is above 0, {@link #readPosted} is scheduled. */
    private final AtomicInteger postedPackets = new AtomicInteger();

    /** The connections that hold back their output until {@link #flush}. */
    private final ArrayDeque<QuicConnection> active = new ArrayDeque<>();

    private final Runnable flush = this::flush;
    private final Lingering lingering = new Lingering();

    /** Null before {@link #open}. */
    private @Nullable HttpWorkerListener listener;

    private int lastConnection;
    private boolean isPaused;
    private boolean isFlushScheduled;

    /** Whether it accepts no more connections, and closes after the last. */
    private boolean isRetired;

    private boolean isClosed;

    QuicEndpoint(
            QuicServer server,
            int id,
            ProxyWorker worker,
            String listenerName,
            List<Socket> bound,
            ConnectionIds ids,
            boolean isPaused)
            throws IOException, GeneralSecurityException {
        this.server = server;
        this.id = id;
        this.worker = worker;
        this.listenerName = listenerName;
        this.ids = ids;
        this.isPaused = isPaused;
        address = bound.getFirst().localAddress();
        bound.getFirst().setSendBufferSize(SEND_BUFFER_BYTES);
        sockets = bound.stream()
                .map(socket ->
                        new QuicSocket(worker, socket, this::read, count -> dropped(DropReason.RECEIVE_BUFFER, count)))
                .toList();
        sender = new PacketSender(bound.getFirst(), this::dropped);
        relay = new PacketRelay(worker);
        acceptor = new QuicAcceptor(this, worker, ids);
    }

    ProxyWorker worker() {
        return worker;
    }

    QuicServer server() {
        return server;
    }

    ConnectionIds ids() {
        return ids;
    }

    // -----------------------------------------------------------------------------------------------------------------
    // The life of the sockets.

    @Override
    public InetSocketAddress localAddress() {
        return address;
    }

    @Override
    public void open() {
        listener = worker.listener(listenerName);
        sockets.forEach(socket -> socket.setReading(!isPaused));
    }

    void setReading(boolean reads) {
        isPaused = !reads;
        sockets.forEach(socket -> socket.setReading(reads));
        try {
            if (!reads) {
                relay.listen(id, this::passed);
            }
        } catch (IOException e) {
            worker.connectionError(new IllegalStateException("QUIC connections cannot outlast this handover", e));
        }
    }

    /** Returns whether a new connection to {@code local} belongs here. */
    boolean accepts(InetSocketAddress local) {
        return listener != null
                && !isRetired
                && local.getPort() == address.getPort()
                && Listener.covers(address.getAddress(), local.getAddress());
    }

    /** Stops accepting. The sockets stay open for the connections that use them. */
    @Override
    public void close() {
        if (!isRetired) {
            isRetired = true;
            acceptor.dropUnanswered();
            lingering.start();
        }
        closeIfUnused();
    }

    @Override
    public void remove() {
        List.copyOf(connections.values()).forEach(QuicConnection::drain);
        close();
    }

    private void closeIfUnused() {
        if (isRetired && !isClosed && !lingering.isActive && connections.isEmpty()) {
            isClosed = true;
            server.closed(id);
            acceptor.close();
            sender.close();
            relay.close();
            sockets.forEach(QuicSocket::close);
        }
    }

    /**
     * Keeps a retired endpoint and its process for the clients that have had a reply but have no connection yet. They
     * use one of this endpoint's connection IDs, so no other can complete their handshakes.
     */
    private final class Lingering extends TimerWheel.Timer implements ProxyWorker.Drainable {
        private static final long POLL_NANOS = 250_000_000L;

        private boolean isActive;

        void start() {
            long nowNanos = System.nanoTime();
            if (acceptor.expectsClients(nowNanos)) {
                isActive = true;
                worker.opened(this);
                worker.wheel().arm(this, nowNanos + POLL_NANOS);
            }
        }

        @Override
        public void expired(long nowNanos) {
            if (acceptor.expectsClients(nowNanos)) {
                worker.wheel().arm(this, nowNanos + POLL_NANOS);
            } else {
                disconnect();
            }
        }

        @Override
        public void drain() {}

        @Override
        public boolean isBusy() {
            return false;
        }

        @Override
        public void disconnect() {
            isActive = false;
            worker.wheel().remove(this);
            acceptor.dropUnfinished();
            closeIfUnused();
            worker.closed(this);
        }
    }

    // -----------------------------------------------------------------------------------------------------------------
    // Incoming packets.

    private void read(InetSocketAddress from, InetAddress local, ByteBuf packet) {
        long route = routeOf(packet);
        if (route == ConnectionIds.FOREIGN || ConnectionIds.endpointOf(route) == id) {
            deliver(route, from, local, packet);
            return;
        }
        QuicEndpoint owner = server.endpoint(ConnectionIds.endpointOf(route));
        if (owner != null) {
            owner.post(from, local, ByteBufUtil.getBytes(packet));
        } else if (relay.forward(ConnectionIds.endpointOf(route), from, local, packet)) {
            flushSoon();
        } else if (isShort(packet)) {
            reset(from, local, packet);
        } else {
            acceptor.refuse(from, local, packet);
        }
    }

    /** Hands a packet to this endpoint from another loop. */
    private void post(InetSocketAddress from, InetAddress local, byte[] packet) {
        if (postedPackets.get() < MAX_POSTED_PACKETS) {
            posted.add(() -> passed(from, local, Unpooled.wrappedBuffer(packet)));
            if (postedPackets.getAndIncrement() == 0) {
                readPostedSoon();
            }
        }
    }

    private void readPostedSoon() {
        try {
            worker.loop().execute(this::readPosted);
        } catch (RejectedExecutionException _) {
            // The proxy is closing.
        }
    }

    /**
     * Reads the endpoint's own sockets first. A copy of a packet from another address would otherwise overtake its
     * original there, and look like a migration.
     */
    private void readPosted() {
        int count = postedPackets.get();
        try {
            if (!isClosed) {
                sockets.forEach(QuicSocket::read);
            }
        } finally {
            for (int i = 0; i < count; i++) {
                posted.remove().run();
            }
            if (postedPackets.addAndGet(-count) > 0) {
                readPostedSoon();
            }
        }
    }

    /** Handles a packet that another worker or process has read. */
    private void passed(InetSocketAddress from, InetAddress local, ByteBuf packet) {
        long route = routeOf(packet);
        if (ConnectionIds.endpointOf(route) == id) {
            deliver(route, from, local, packet);
        }
    }

    private static boolean isShort(ByteBuf packet) {
        return packet.isReadable() && (packet.getByte(0) & LongHeader.FORM_BIT) == 0;
    }

    private long routeOf(ByteBuf packet) {
        int at = isShort(packet) ? 1 : LongHeader.DESTINATION_LENGTH_AT + 1;
        boolean hasOurLength = packet.readableBytes() >= at + ConnectionIds.ID_BYTES
                && (at == 1 || packet.getByte(at - 1) == ConnectionIds.ID_BYTES);
        return hasOurLength ? ids.route(packet, at) : ConnectionIds.FOREIGN;
    }

    private void deliver(long route, InetSocketAddress from, InetAddress local, ByteBuf packet) {
        if (isClosed || listener == null) {
            return;
        }
        try {
            QuicConnection connection =
                    route == ConnectionIds.FOREIGN ? null : connections.get(ConnectionIds.connectionOf(route));
            if (connection != null) {
                connection.received(from, packet);
            } else if (!isShort(packet)) {
                accept(listener, route, from, local, packet);
            } else if (route != ConnectionIds.FOREIGN) {
                reset(from, local, packet);
            }
        } catch (RuntimeException e) {
            worker.connectionError(e);
        }
    }

    private void accept(HttpWorkerListener own, long route, InetSocketAddress from, InetAddress local, ByteBuf packet) {
        if (!isRetired || route != ConnectionIds.FOREIGN) {
            acceptor.received(own, route, from, local, packet);
            return;
        }
        // After a reload, this socket can share its port with that of another listener.
        QuicEndpoint successor = server.accepting(worker, new InetSocketAddress(local, address.getPort()));
        if (acceptor.passToConnection(from, packet)) {
            return;
        }
        if (successor != null) {
            successor.deliver(route, from, local, packet);
        } else {
            acceptor.refuse(from, local, packet);
        }
    }

    /** Tells the sender of a packet that its connection no longer exists (RFC 9000, section 10.3). */
    private void reset(InetSocketAddress from, InetAddress local, ByteBuf packet) {
        int length = Math.min(packet.readableBytes() - 1, MAX_RESET_BYTES);
        if (length >= MIN_RESET_BYTES) {
            var reply = new byte[length];
            worker.randomSource().nextBytes(reply);
            reply[0] = (byte) ((reply[0] & 0x3f) | 0x40);
            byte[] token = ids.resetToken(packet.nioBuffer(1, ConnectionIds.ID_BYTES));
            System.arraycopy(token, 0, reply, length - token.length, token.length);
            send(Unpooled.wrappedBuffer(reply), from, local);
        }
    }

    // -----------------------------------------------------------------------------------------------------------------
    // Connections.

    /** Returns a route that no connection has. */
    long newRoute() {
        do {
            lastConnection++;
        } while (connections.containsKey(lastConnection));
        return ConnectionIds.route(id, lastConnection);
    }

    boolean isRetired() {
        return isRetired;
    }

    void opened(long route, QuicConnection connection) {
        connections.put(ConnectionIds.connectionOf(route), connection);
    }

    void closed(long route) {
        connections.remove(ConnectionIds.connectionOf(route));
        flushSoon();
    }

    // -----------------------------------------------------------------------------------------------------------------
    // Outgoing packets.

    /** Returns the recipient of a packet that the codec is writing to {@code alias}, or null if it has none. */
    @Nullable
    InetSocketAddress resolve(InetSocketAddress alias) {
        QuicConnection connection = connections.get(ConnectionPaths.connectionOf(alias));
        return connection == null ? null : connection.recipient();
    }

    /** Copies a packet, and sends it within this iteration of the loop. */
    void send(ByteBuf packet, InetSocketAddress to, InetAddress local) {
        if (!isClosed) {
            sender.add(packet, to, address.getAddress().isAnyLocalAddress() ? local : null);
            flushSoon();
        }
    }

    /** Has a connection send its packets at the end of this iteration of the loop. */
    void sendSoon(QuicConnection connection) {
        active.add(connection);
        flushSoon();
    }

    private void flushSoon() {
        if (!isFlushScheduled) {
            isFlushScheduled = true;
            worker.loop().execute(flush);
        }
    }

    private void flush() {
        for (int left = active.size(); left > 0; left--) {
            try {
                active.remove().send();
            } catch (RuntimeException e) {
                worker.connectionError(e);
            }
        }
        isFlushScheduled = false;
        if (!isClosed) {
            sender.flush();
            relay.flush();
            closeIfUnused();
        }
        if (!active.isEmpty()) {
            flushSoon();
        }
    }

    private void dropped(DropReason reason, long count) {
        if (listener != null) {
            listener.stats().dropped(reason, count);
        }
    }
}
