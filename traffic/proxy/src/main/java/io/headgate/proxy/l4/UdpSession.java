package io.headgate.proxy.l4;

import io.headgate.balance.EndpointHealth;
import io.headgate.balance.EndpointOutcome;
import io.headgate.balance.EndpointState;
import io.headgate.libc.Errno;
import io.headgate.proxy.io.IoTransport;
import io.headgate.proxy.resolve.AddressSelector.AddressState;
import io.headgate.proxy.route.UdpListener;
import io.headgate.proxy.stats.DisconnectReason;
import io.headgate.proxy.stats.DropReason;
import io.headgate.proxy.upstream.ConnectionPool;
import io.headgate.proxy.upstream.RelayPermit;
import io.headgate.proxy.upstream.TiedTraffic;
import io.headgate.proxy.upstream.UdpEvictionQueue;
import io.headgate.proxy.upstream.WorkerPool;
import io.headgate.proxy.worker.ProxyWorker;
import io.netty.buffer.ByteBuf;
import io.netty.channel.IoEvent;
import io.netty.channel.IoRegistration;
import io.netty.channel.epoll.EpollIoHandle;
import io.netty.channel.epoll.EpollIoOps;
import io.netty.channel.epoll.LinuxSocket;
import io.netty.channel.unix.Errors;
import io.netty.channel.unix.FileDescriptor;
import io.netty.channel.unix.Socket;
import java.io.IOException;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Relays datagrams between one client of a {@link UdpListener} and its endpoint. Each session has its own upstream
 * socket, so the kernel matches replies to clients. Confined to one event loop.
 */
final class UdpSession implements EpollIoHandle, UdpEvictionQueue.Session, ConnectionPool.Relay, TiedTraffic {
    /**
     * The key of a session.
     *
     * @param local the address that the client sent to, if {@code socket} is bound to a wildcard address
     */
    record Client(
            UdpListenSocket socket,
            InetSocketAddress address,
            @Nullable InetAddress local) {}

    /** Exceeds what a listener's socket receives per iteration, so that replies do not pile up behind requests. */
    private static final int MAX_REPLIES_PER_ITERATION = 128;

    private final ProxyWorker worker;
    private final UdpWorkerListener listener;
    private final Client client;
    private final WorkerPool pool;
    private final ConnectionPool upstream;
    private final RelayPermit permit;

    // These change together when the session moves to another address of its endpoint.
    private AddressState target;
    private Socket socket;
    private KernelDropMonitor kernelDrops;
    private @Nullable IoRegistration registration;

    /** Null unless the endpoint has several addresses and the session is new and has had no reply. */
    private @Nullable UdpFallback fallback;
    /** Counts as a request in flight; null once the session has ended. */
    private @Nullable EndpointState endpoint;

    private final AdaptiveBurst burst = new AdaptiveBurst();
    /** Whether the most recent datagram came from the client. */
    private boolean awaitsReply;

    private long requests;
    private long replies;
    private final long startNanos = System.nanoTime();
    private long lastRequestNanos = startNanos;

    private UdpSession(
            ProxyWorker worker,
            UdpWorkerListener listener,
            Client client,
            WorkerPool pool,
            RelayPermit permit,
            AddressState target,
            Socket socket) {
        this.worker = worker;
        this.listener = listener;
        this.client = client;
        this.pool = pool;
        this.socket = socket;
        this.permit = permit;
        endpoint = permit.state();
        pool.udpSessionOpened();
        upstream = permit.upstream();
        upstream.relayOpened(this);
        this.target = target;
        upstream.addresses().opened(target);
        upstream.stats().connects++;
        kernelDrops = new KernelDropMonitor(socket, worker.wheel(), this::overflowed);
    }

    private void overflowed(long datagrams) {
        listener.dropped(DropReason.RECEIVE_BUFFER, datagrams);
    }

    /**
     * Opens a session with the endpoint {@code index} of {@code pool}.
     *
     * @throws IOException if the endpoint has no address, or the process is out of file descriptors
     */
    static UdpSession open(
            ProxyWorker worker, UdpWorkerListener listener, Client client, WorkerPool pool, RelayPermit permit)
            throws IOException {
        List<AddressState> addresses = permit.upstream().addresses().order(worker.recentNanos());
        if (addresses.isEmpty()) {
            throw new IOException(
                    "no address for " + permit.upstream().endpoint().label());
        }
        AddressState target = addresses.getFirst();
        UdpSession session = new UdpSession(worker, listener, client, pool, permit, target, connect(worker, target));
        if (addresses.size() > 1) {
            session.fallback = new UdpFallback(addresses.subList(1, addresses.size()));
        }
        session.listen();
        return session;
    }

    private static Socket connect(ProxyWorker worker, AddressState target) throws IOException {
        if (!(target.address() instanceof InetSocketAddress address)) {
            throw new IOException("cannot send datagrams to the Unix socket " + target.address());
        }
        LinuxSocket socket = LinuxSocket.newSocketDgram(address.getAddress() instanceof Inet6Address);
        if (!worker.descriptors().admits(socket.intValue())) {
            socket.close();
            throw new IOException("no file descriptor left for a new client");
        }
        try {
            socket.connect(address);
        } catch (IOException e) {
            // There is no route. The first send fails too, and is handled like any other failure of the endpoint.
            worker.connectionError(e);
        }
        return socket;
    }

    /**
     * Continues a session inherited from another process.
     *
     * @param socket connected to {@code target}; the session takes ownership
     * @param awaitsReply whether a reply is outstanding
     */
    static UdpSession adopt(
            ProxyWorker worker,
            UdpWorkerListener listener,
            Client client,
            WorkerPool pool,
            int index,
            AddressState target,
            Socket socket,
            boolean awaitsReply) {
        UdpSession session = new UdpSession(worker, listener, client, pool, pool.inheritRelay(index), target, socket);
        session.awaitsReply = awaitsReply;
        session.requests = 1;
        session.replies = awaitsReply ? 0 : 1;
        session.kernelDrops.skipPast();
        session.upstream.evictionQueue().update(session);
        session.listen();
        return session;
    }

    private void listen() {
        IoRegistration registered = worker.ioLoop().register(this).getNow();
        registration = registered;
        registered.submit(EpollIoOps.EPOLLIN);
    }

    /** Starts or stops reading the endpoint's replies. */
    void listen(boolean reads) {
        if (registration != null) {
            registration.submit(reads ? EpollIoOps.EPOLLIN : EpollIoOps.NONE);
        }
    }

    Client client() {
        return client;
    }

    WorkerPool pool() {
        return pool;
    }

    /** Returns the session's endpoint; empty once the session has ended. */
    Optional<EndpointState> endpoint() {
        return Optional.ofNullable(endpoint);
    }

    boolean isOpen() {
        return endpoint != null;
    }

    /** Whether a reply is awaited. A stub resolver sends its A and AAAA queries together and awaits both. */
    boolean awaitsReply() {
        return awaitsReply || (requests > replies && requests <= UdpEvictionQueue.SHORT_SESSION_DATAGRAMS);
    }

    long startNanos() {
        return startNanos;
    }

    @Override
    public long requests() {
        return requests;
    }

    @Override
    public long replies() {
        return replies;
    }

    @Override
    public long lastRequestNanos() {
        return lastRequestNanos;
    }

    @Override
    public boolean isOneWay() {
        return listener.isOneWay();
    }

    @Override
    public void evict() {
        if (worker.loop().inEventLoop()) {
            listener.evict(this);
        } else {
            permit.release();
            worker.loop().execute(this::evict);
        }
    }

    @Override
    public void endpointDown() {
        listener.disconnectSession(this, DisconnectReason.ENDPOINT_DOWN);
    }

    @Override
    public void followWriter() {
        if (isOpen() && pool.mustLeave(upstream.endpoint(), /* ofRoute= */ null)) {
            listener.disconnectSession(this, DisconnectReason.WRITER_CHANGED);
        }
    }

    /**
     * Returns whether the client should get a new session: its endpoint is unhealthy or ejected and another is
     * available, or the endpoint's host name no longer resolves to this address. Removed and draining endpoints keep
     * their sessions.
     */
    boolean shouldMove(long keyHash, long nowNanos) {
        EndpointState at = endpoint;
        if (at == null
                || at.index() < 0
                || (at.health() != EndpointHealth.UNHEALTHY && !at.ejected() && !target.isGone())) {
            return false;
        }
        // During a reload, the index in the newest balancer may not be this worker's yet.
        int index = pool.balancer().indexOf(at.id());
        if (!target.isGone() && pool.selection(/* ofRoute= */ null).accepts(index, /* persisted= */ false)) {
            return false; // The balancer still uses the endpoint, as in panic mode.
        }
        int better = pool.pick(keyHash, worker.nothingTried(), nowNanos);
        return better >= 0 && (better != index || target.isGone());
    }

    /**
     * Sends a datagram to the endpoint, or counts it as dropped.
     *
     * @param buffer holds the datagram at {@code index}, and has a memory address
     * @return false if the endpoint is unreachable; the datagram is then neither sent nor counted
     */
    boolean send(ByteBuf buffer, int index, int length) {
        while (!transmit(buffer.memoryAddress() + index, length)) {
            if (!recoverFromUnreachable()) {
                return false;
            }
        }
        if (fallback != null && !fallback.keep(buffer, index, length, worker.recentNanos())) {
            fallback = null;
        }
        awaitsReply = true;
        lastRequestNanos = worker.recentNanos();
        if (++requests == UdpEvictionQueue.SHORT_SESSION_DATAGRAMS + 1) {
            enlargeBuffers();
        }
        upstream.evictionQueue().update(this);
        return true;
    }

    /** Returns false if the present address is unreachable. Counts a datagram that is lost for another reason. */
    private boolean transmit(long memoryAddress, int length) {
        try {
            if (socket.sendAddress(memoryAddress, 0, length) == 0 && length > 0) {
                listener.dropped(DropReason.SEND_BUFFER, 1);
            }
        } catch (IOException e) {
            DropReason reason = reasonOf(e);
            if (reason == DropReason.UNREACHABLE) {
                return false;
            }
            listener.dropped(reason, 1);
        }
        return true;
    }

    /** Repeats the datagrams sent so far at another address of the endpoint, or counts their loss and returns false. */
    private boolean recoverFromUnreachable() {
        UdpFallback kept = fallback;
        if (kept != null) {
            for (AddressState next = kept.nextAddress(); next != null; next = kept.nextAddress()) {
                if (moveTo(next) && resend(kept.datagrams())) {
                    return true;
                }
            }
        }
        if (requests > 0) {
            // The ICMP error concerns at least one earlier datagram.
            listener.dropped(DropReason.UNREACHABLE, kept == null ? 1 : requests);
        }
        return false;
    }

    /** Returns false if no socket can be opened. */
    private boolean moveTo(AddressState next) {
        Socket opened;
        try {
            opened = connect(worker, next);
        } catch (IOException e) {
            worker.connectionError(e);
            return false;
        }
        upstream.addresses().refused(target, worker.recentNanos());
        closeSocket();
        target = next;
        socket = opened;
        kernelDrops = new KernelDropMonitor(opened, worker.wheel(), this::overflowed);
        upstream.addresses().opened(next);
        listen();
        return true;
    }

    private boolean resend(List<byte[]> datagrams) {
        ByteBuf buffer = worker.relayBuffer();
        for (byte[] datagram : datagrams) {
            if (!transmit(buffer.setBytes(0, datagram).memoryAddress(), datagram.length)) {
                return false;
            }
        }
        return true;
    }

    /** Separates errors that a single datagram causes from failures of the endpoint, which count towards ejection. */
    private static DropReason reasonOf(IOException error) {
        int errno = error instanceof Errors.NativeIoException known ? -known.expectedErr() : 0;
        return switch (errno) {
            case Errno.EMSGSIZE -> DropReason.TOO_LARGE;
            case Errno.ENOBUFS -> DropReason.SEND_BUFFER;
            default -> DropReason.UNREACHABLE;
        };
    }

    /** The default buffers hold about 250 datagrams, fewer than a forwarding resolver may have in flight. */
    private void enlargeBuffers() {
        try {
            socket.setReceiveBufferSize(UdpSockets.RECEIVE_BUFFER_BYTES);
            socket.setSendBufferSize(UdpSockets.RECEIVE_BUFFER_BYTES);
        } catch (IOException e) {
            worker.connectionError(e);
        }
    }

    @Override
    public FileDescriptor fd() {
        return socket;
    }

    @Override
    public void handle(IoRegistration from, IoEvent event) {
        if (receive(Math.clamp(requests - replies, burst.size(), MAX_REPLIES_PER_ITERATION))) {
            burst.recordFull();
        } else {
            burst.recordShort();
        }
    }

    /** Relays the replies that have already arrived. Ends the session if an error has arrived instead. */
    void receiveBacklog() {
        receive(MAX_REPLIES_PER_ITERATION);
    }

    /** Relays up to {@code max} replies, and returns whether there were that many. */
    private boolean receive(int max) {
        ByteBuf buffer = worker.relayBuffer();
        for (int i = 0; i < max; i++) {
            int length;
            try {
                length = isOpen() ? socket.recvAddress(buffer.memoryAddress(), 0, IoTransport.MAX_DATAGRAM_BYTES) : 0;
            } catch (IOException e) {
                DropReason reason = reasonOf(e);
                if (reason != DropReason.UNREACHABLE) {
                    listener.dropped(reason, 1);
                } else if (!recoverFromUnreachable()) {
                    listener.failed(this);
                }
                return false;
            }
            if (length == 0) {
                return false;
            }
            replied();
            // Netty returns -1 for an empty datagram, and an empty buffer may have no memory address.
            ByteBuf reply = worker.allocator().directBuffer(Math.max(1, length));
            listener.sendReply(client, reply.writeBytes(buffer, 0, Math.max(0, length)));
        }
        return true;
    }

    private void replied() {
        awaitsReply = false;
        if (++replies == 1) {
            fallback = null;
            reportSuccess();
        } else {
            // A buffer that has held only one datagram cannot have overflowed.
            kernelDrops.pollSoon(worker.recentNanos());
        }
        upstream.evictionQueue().update(this);
    }

    /** Resets the endpoint's consecutive failures and records its latency. The session stays in flight. */
    private void reportSuccess() {
        upstream.addresses().accepted(target);
        EndpointState at = endpoint;
        if (at != null && at.index() >= 0) {
            long nowNanos = System.nanoTime();
            pool.balancer().record(at, EndpointOutcome.SUCCESS, nowNanos - startNanos, nowNanos);
        }
    }

    /** Ends the session and reports its outcome to the balancer. Idempotent. */
    void end(EndpointOutcome outcome, long nowNanos) {
        EndpointState counted = endpoint;
        if (counted == null) {
            return;
        }
        endpoint = null;
        permit.release();
        pool.balancer().record(counted, outcome, 0, nowNanos);
        upstream.evictionQueue().remove(this);
        upstream.relayClosed(this);
        closeSocket();
        if (outcome == EndpointOutcome.CONNECT_FAILURE) {
            upstream.addresses().refused(target, nowNanos);
            upstream.reportConnectError("Destination unreachable");
            upstream.recordConnectFailure();
            pool.publishEvents();
        }
    }

    private void closeSocket() {
        kernelDrops.finish();
        upstream.addresses().closed(target);
        // Deregister before closing: if another process shares the socket, it would stay in the epoll set forever.
        if (registration != null) {
            registration.cancel();
        }
        try {
            socket.close();
        } catch (IOException e) {
            worker.connectionError(e);
        }
    }

    /** Called by Netty when the event loop shuts down. */
    @Override
    public void close() {
        end(EndpointOutcome.CANCELLED, System.nanoTime());
    }
}
