package io.headgate.proxy.l4;

import io.headgate.balance.BalancingPolicy;
import io.headgate.balance.EndpointOutcome;
import io.headgate.balance.TriedEndpoints;
import io.headgate.base.ErrorText;
import io.headgate.preamble.ProxyProtocolHeader;
import io.headgate.proxy.io.TcpKeepAlive;
import io.headgate.proxy.io.TcpSyscalls;
import io.headgate.proxy.io.TimerWheel;
import io.headgate.proxy.memory.ConnectionMemory;
import io.headgate.proxy.resolve.AddressSelector;
import io.headgate.proxy.resolve.AddressSelector.AddressState;
import io.headgate.proxy.route.PoolShares;
import io.headgate.proxy.stats.DisconnectReason;
import io.headgate.proxy.stats.ProxyEvent;
import io.headgate.proxy.stats.TlsRejection;
import io.headgate.proxy.tls.HandshakeFailures;
import io.headgate.proxy.tls.TcpTermination;
import io.headgate.proxy.tls.TlsStream;
import io.headgate.proxy.upstream.ConnectErrors;
import io.headgate.proxy.upstream.ConnectionPool;
import io.headgate.proxy.upstream.FullBacklog;
import io.headgate.proxy.upstream.Pool;
import io.headgate.proxy.upstream.RelayPermit;
import io.headgate.proxy.upstream.TiedTraffic;
import io.headgate.proxy.upstream.UpstreamTls;
import io.headgate.proxy.upstream.WorkerPool;
import io.headgate.proxy.worker.DownstreamConnection;
import io.headgate.proxy.worker.ProxyWorker;
import io.netty.buffer.ByteBuf;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.UnixDomainSocketAddress;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Relays bytes in both directions between one client's TCP connection and its endpoint's. Confined to one event loop.
 *
 * <pre>
 *   GREETING ───► CONNECTING ───► PASSING ───► both have ended ───► CLOSED
 *     │ bad,        │   ▲ another     │                               ▲
 *     │ too slow    │   └─endpoint    │ one is gone: ENDING, until    │
 *     └─────────────┴─────────────────┴ the other has everything ─────┘
 * </pre>
 *
 * <p>GREETING reads the connection preamble, on listeners that need a PROXY header or a ClientHello to identify or
 * route the client. Apart from that, the client is not read until an endpoint has accepted, so a failed connect can be
 * retried on another endpoint without losing data.
 *
 * <p>The client's TLS handshake is part of GREETING, so no endpoint sees a client that fails it. The endpoint's is part
 * of CONNECTING. With TLS, {@code close_notify} is a half-close.
 *
 * <p>Backpressure: a socket is not read while the opposite socket has unsent data, so each direction holds at most one
 * buffer or pipe. A half-close is propagated for its direction only. A reset is propagated as a reset, after all data
 * that preceded it.
 */
public final class TcpRelay extends TimerWheel.Timer
        implements ProxyWorker.Drainable, ConnectionPool.Relay, TiedTraffic {
    /** The relay yields to the loop's other connections after moving this many bytes in a row. */
    private static final int BYTES_PER_ITERATION = 1 << 20;

    /** A read of this size belongs to a transfer that could fill the kernel's send queue. */
    private static final int BULK_BYTES = 1024;

    /** The maximum number of connect attempts for one client, subject to the pool's retry budget. */
    private static final int MAX_ATTEMPTS = 5;

    /** The time that the remaining peer has to acknowledge outstanding data after the other connection has failed. */
    private static final long ENDING_NANOS = 60_000_000_000L;

    /** The delay before the first poll for that acknowledgement. Later polls back off exponentially. */
    private static final long FIRST_CHECK_NANOS = 20_000_000L;

    /** The interval at which a client looks for an endpoint while the pool's first health checks run. */
    private static final long UNCHECKED_POLL_NANOS = 20_000_000L;

    private enum State {
        GREETING,
        CONNECTING,
        PASSING,
        ENDING,
        CLOSED
    }

    private final ProxyWorker worker;
    private final TcpWorkerListener listener;
    private final TcpSyscalls libc;
    private final TcpSocket client;
    private final ConnectionMemory memory;
    private State state = State.CONNECTING;
    /** The client's address: the peer's, or the source in a trusted peer's PROXY header. */
    private InetSocketAddress source;
    /** The destination in a trusted peer's PROXY header, or null. */
    private @Nullable InetSocketAddress destination;

    /** The bytes read before connecting. Null if the listener needs no preamble, and once they have been forwarded. */
    private @Nullable TcpPreambleReader preamble;

    /** Null unless the client's TLS handshake is in progress. */
    private TcpTermination.Start.@Nullable Handshake handshake;

    private @Nullable WorkerPool pool;
    private long keyHash;
    private int attempts;
    /** The endpoints whose connect failed; null until the first failure. */
    private @Nullable TriedEndpoints tried;

    // The endpoint; from CONNECTING on.
    private @Nullable ConnectionPool upstream;
    /** The endpoint's addresses, in the order in which they are tried for this client. */
    private List<AddressState> addresses = List.of();
    /** The number of {@link #addresses} that have been tried. */
    private int triedAddresses;
    /** The address that {@link #endpoint} connects to. */
    private @Nullable AddressState target;

    private @Nullable TcpSocket endpoint;

    /** Null while the relay has no endpoint. */
    private @Nullable RelayPermit permit;

    /** The start of the current attempt or, before the first, of the wait for the first health checks. */
    private long connectStartNanos;

    // PASSING.
    /** The time of the last event on either socket. */
    private long lastActivityNanos;
    /** Whether the last event was on the client's socket. */
    private boolean wasClientActiveLast;
    /** Whether TCP keepalive has been enabled on the endpoint's socket. */
    private boolean keepsAlive;

    // ENDING.
    private boolean passesReset;
    private long endingSinceNanos;

    TcpRelay(ProxyWorker worker, TcpWorkerListener listener, TcpSyscalls libc, int descriptor, InetSocketAddress peer) {
        this.worker = worker;
        this.listener = listener;
        this.libc = libc;
        source = peer;
        memory = worker.memory().open(listener.kind(), this::shed);
        client = TcpSocket.accepted(descriptor, libc, this, memory);
    }

    TcpWorkerListener listener() {
        return listener;
    }

    void start(long nowNanos) {
        worker.opened(this);
        client.register(worker);
        preamble = listener.pendingPreamble(source.getAddress());
        if (preamble == null) {
            connectTo(listener.shares(""), nowNanos);
        } else {
            state = State.GREETING;
            listener.preambleStarted(this);
            worker.wheel().arm(this, nowNanos + listener.headNanos());
        }
    }

    /** Starts with a connection whose preamble has already been read. */
    void start(TcpPreambleReader reader) {
        worker.opened(this);
        client.register(worker);
        preamble = reader;
        preambleComplete(reader);
    }

    /** Handles an epoll event on {@code socket}. */
    void ready(TcpSocket socket, boolean writable, boolean broken) {
        switch (state) {
            case GREETING -> {
                if (handshake == null) {
                    readPreamble();
                } else {
                    continueClientHandshake(handshake);
                }
            }
            case CONNECTING -> {
                if (socket == client) {
                    // The end of a TLS handshake may be unsent.
                    if (broken || !client.writeUnsent()) {
                        close();
                    }
                } else if (socket.tls() != null) {
                    continueEndpointHandshake();
                } else if (broken) {
                    addressFailed(ConnectErrors.describe(socket.pendingError()), System.nanoTime());
                } else if (writable) {
                    connected(System.nanoTime());
                }
            }
            case PASSING -> {
                lastActivityNanos = worker.recentNanos();
                wasClientActiveLast = socket == client;
                relay(socket, socket == client ? requireEndpoint() : client, writable);
            }
            case ENDING -> {
                if (broken) {
                    close();
                } else {
                    endIfDelivered(System.nanoTime());
                }
            }
            case CLOSED -> {}
        }
    }

    @Override
    public void expired(long nowNanos) {
        switch (state) {
            case GREETING -> preambleTimedOut();
            case CONNECTING -> {
                if (attempts == 0) {
                    pool = Objects.requireNonNullElse(
                            worker.findPool(requirePool().pool().name()), requirePool());
                    connectOnceChecked(requirePool(), nowNanos);
                } else if (endpoint != null && endpoint.tls() != null) {
                    endpointHandshakeFailed("the handshake timed out");
                } else {
                    addressFailed(ConnectErrors.TIMED_OUT, nowNanos);
                }
            }
            case PASSING -> checkLiveness(nowNanos);
            case ENDING -> endIfDelivered(nowNanos);
            case CLOSED -> {}
        }
    }

    // -----------------------------------------------------------------------------------------------------------------
    // Reading the preamble and connecting.

    private void readPreamble() {
        TcpPreambleReader reader = preamble;
        ByteBuf buffer = worker.relayBuffer();
        while (reader != null && client.readable()) {
            int length = client.receive(buffer.memoryAddress(), Math.min(buffer.capacity(), reader.room()));
            if (length < 0) {
                countIncompleteHandshake(TlsRejection.OTHER);
                close();
                return;
            }
            if (length == 0) {
                return;
            }
            listener.stats().received += length;
            switch (reader.add(buffer, length)) {
                case TcpPreambleReader.Step.Incomplete() -> {}
                case TcpPreambleReader.Step.Refused(var reason) -> {
                    disconnectWith(reason);
                    return;
                }
                case TcpPreambleReader.Step.Complete() -> {
                    preambleComplete(reader);
                    return;
                }
            }
        }
    }

    /** A silent client goes to the default pool: in protocols such as SMTP and MySQL the server sends first. */
    private void preambleTimedOut() {
        TcpPreambleReader reader = preamble;
        if (reader != null && reader.isSilent() && !terminatesTls() && listener.shares("") != null) {
            preambleComplete(reader);
        } else {
            countIncompleteHandshake(TlsRejection.TIMEOUT);
            disconnectWith(DisconnectReason.HEAD_TIMEOUT);
        }
    }

    private void preambleComplete(TcpPreambleReader reader) {
        destination = reader.destination();
        InetSocketAddress named = reader.source();
        source = named == null ? source : named;
        TcpTermination tls = listener.listener().tls();
        if (!listener.allows(source.getAddress())) {
            disconnectWith(DisconnectReason.ACCESS_DENIED);
        } else if (tls != null) {
            startClientHandshake(tls, reader);
        } else {
            route();
        }
    }

    private void route() {
        listener.preambleComplete(this);
        connectTo(listener.shares(serverName()), System.nanoTime());
    }

    /** Returns the client's SNI name, or the empty string. Valid until the endpoint is ready. */
    private String serverName() {
        return preamble == null ? "" : preamble.serverName();
    }

    private void connectTo(@Nullable PoolShares shares, long nowNanos) {
        String chosen = shares == null ? null : shares.choose(worker.random());
        WorkerPool found = chosen == null ? null : worker.findPool(chosen);
        if (found == null) {
            disconnectWith(
                    shares != null && chosen == null ? DisconnectReason.NO_ENDPOINT : DisconnectReason.SERVER_NAME);
            return;
        }
        pool = found;
        memory.requestStarted();
        keyHash = found.pool().plan().config().policy() instanceof BalancingPolicy.Maglev
                ? DownstreamConnection.hashOf(
                        source.getAddress().getAddress(), found.pool().sourceKey())
                : 0;
        found.retryBudget().requestStarted(nowNanos);
        connectStartNanos = nowNanos;
        connectOnceChecked(found, nowNanos);
    }

    /** Waits for up to the connect timeout while a pool has no usable endpoint only because none has been checked. */
    private void connectOnceChecked(WorkerPool to, long nowNanos) {
        if (to.selection(/* ofRoute= */ null).awaitsFirstCheck()
                && nowNanos - connectStartNanos < to.pool().timeouts().connect().toNanos()) {
            state = State.CONNECTING;
            worker.wheel().arm(this, nowNanos + UNCHECKED_POLL_NANOS);
        } else {
            connect(to, nowNanos);
        }
    }

    /** Tries the next endpoint. */
    private void connect(WorkerPool to, long nowNanos) {
        state = State.CONNECTING;
        DisconnectReason rejection = to.rejection(/* ofRoute= */ null);
        if (rejection != null) {
            disconnectWith(rejection);
            return;
        }
        attempts++;
        permit = to.acquireRelay(keyHash, tried == null ? worker.nothingTried() : tried, nowNanos);
        if (permit == null) {
            to.publishEvents();
            disconnectWith(
                    !to.selection(/* ofRoute= */ null).isEmpty()
                            ? DisconnectReason.OVERLOADED
                            : attempts > 1 ? DisconnectReason.CONNECT_FAILURE : DisconnectReason.NO_ENDPOINT);
            return;
        }
        permit.exempt();
        ConnectionPool chosen = permit.upstream();
        upstream = chosen;
        chosen.relayOpened(this);
        addresses = chosen.addresses().order(nowNanos);
        triedAddresses = 0;

        connectStartNanos = nowNanos;
        connectToNextAddress(chosen, ConnectErrors.NO_ADDRESS, nowNanos);
    }

    /** @param error reported if no address or no time is left */
    private void connectToNextAddress(ConnectionPool to, String error, long nowNanos) {
        long leftNanos = connectStartNanos + to.pool().timeouts().connect().toNanos() - nowNanos;
        if (triedAddresses == addresses.size() || leftNanos <= 0) {
            connectFailed(error, nowNanos);
            return;
        }
        AddressState next = addresses.get(triedAddresses++);
        target = next;
        to.addresses().opened(next);
        boolean isLast = triedAddresses == addresses.size();
        worker.wheel().arm(this, nowNanos + AddressSelector.attemptTimeoutNanos(leftNanos, isLast));
        if (next.address() instanceof UnixDomainSocketAddress unix) {
            connectToSocket(unix, nowNanos);
            return;
        }
        try {
            TcpSocket connecting = TcpSocket.connecting((InetSocketAddress) next.address(), libc, this, memory);
            endpoint = connecting;
            connecting.register(worker);
        } catch (IOException e) {
            connectFailed(ErrorText.of(e), nowNanos);
        }
    }

    private void connectToSocket(UnixDomainSocketAddress address, long nowNanos) {
        TcpSocket socket;
        try {
            socket = TcpSocket.connected(address, libc, this, memory);
        } catch (IOException e) {
            if (FullBacklog.isCauseOf(e)) {
                // When the timer expires, the same address is next again.
                triedAddresses--;
                worker.wheel().arm(this, nowNanos + FullBacklog.delayNanos(nowNanos - connectStartNanos));
            } else {
                connectFailed(ErrorText.of(e), nowNanos);
            }
            return;
        }
        endpoint = socket;
        socket.register(worker);
        connected(nowNanos);
    }

    /** Tries the endpoint's next address. This does not count as a retry. */
    private void addressFailed(String error, long nowNanos) {
        ConnectionPool at = upstream;
        AddressState refusing = target;
        if (at == null || refusing == null) {
            throw new IllegalStateException(state + " without an address");
        }
        at.addresses().refused(refusing, nowNanos);
        releaseAddress();
        connectToNextAddress(at, error, nowNanos);
    }

    /** @param error null if it has been reported */
    private void connectFailed(@Nullable String error, long nowNanos) {
        WorkerPool from = requirePool();
        RelayPermit failed = permit;
        if (upstream != null) {
            if (error != null) {
                upstream.reportConnectError(error);
            }
            upstream.recordConnectFailure();
        }
        releaseEndpoint(EndpointOutcome.CONNECT_FAILURE, nowNanos);
        from.publishEvents();
        if (failed != null) {
            TriedEndpoints avoided = tried == null ? new TriedEndpoints() : tried;
            avoided.add(failed.state());
            tried = avoided;
        }
        if (attempts < MAX_ATTEMPTS && from.retryBudget().tryRetry(nowNanos)) {
            connect(from, nowNanos);
        } else {
            disconnectWith(DisconnectReason.CONNECT_FAILURE);
        }
    }

    private void connected(long nowNanos) {
        Pool to = requirePool().pool();
        AddressState address = Objects.requireNonNull(target);
        Objects.requireNonNull(upstream).addresses().accepted(address);
        UpstreamTls tls = to.tls();
        if (tls == null) {
            startPassing(to.proxyHeader(), nowNanos);
        } else {
            startEndpointHandshake(to, tls, address);
        }
    }

    /** @param proxyHeader the version of the PROXY header that is still to be sent, or null */
    private void startPassing(ProxyProtocolHeader.@Nullable Version proxyHeader, long nowNanos) {
        WorkerPool to = requirePool();
        TcpSocket accepted = requireEndpoint();
        state = State.PASSING;
        if (permit != null) {
            permit.upstream().stats().connects++;
            // Report success now, with the connect latency: the connection's lifetime is no measure of the endpoint.
            to.balancer().record(permit.state(), EndpointOutcome.SUCCESS, nowNanos - connectStartNanos, nowNanos);
        }
        lastActivityNanos = nowNanos;
        worker.wheel().arm(this, nowNanos + Math.min(listener.idleNanos(), TcpKeepAlive.POLL_NANOS));
        tried = null;
        if (sendPreamble(proxyHeader, accepted)) {
            // Both sockets may already have data, for which edge-triggered epoll reports no further event.
            relay(client, accepted, /* writable= */ false);
            if (state == State.PASSING) {
                accepted.endHandshake();
                relay(accepted, client, /* writable= */ false);
            }
        }
    }

    /** Sends the PROXY header and the buffered preamble. Returns false if the write failed, which ends the relay. */
    private boolean sendPreamble(ProxyProtocolHeader.@Nullable Version version, TcpSocket to) {
        ByteBuf buffer = worker.relayBuffer().clear();
        if (version != null) {
            buffer.writeBytes(ProxyProtocolHeader.write(version, source, destinationAddress()));
        }
        TcpPreambleReader reader = preamble;
        if (reader != null) {
            buffer.writeBytes(reader.takeRest());
            preamble = null;
        }
        if (buffer.isReadable() && !to.write(buffer, buffer.readableBytes(), /* isLast= */ false, worker.allocator())) {
            end(client, /* reset= */ true, System.nanoTime());
            return false;
        }
        return true;
    }

    /** Returns the address that the client connected to. A client of a Unix socket has port 0. */
    private InetSocketAddress destinationAddress() {
        if (destination != null) {
            return destination;
        }
        return source.getPort() == 0 ? listener.listener().bind() : client.localAddress();
    }

    // -----------------------------------------------------------------------------------------------------------------
    // TLS handshakes.

    private boolean terminatesTls() {
        return handshake != null || listener.listener().tls() != null;
    }

    private void startClientHandshake(TcpTermination tls, TcpPreambleReader reader) {
        switch (tls.start(
                reader.takeRest(),
                reader.serverName(),
                worker.managedCertificates(),
                worker.sessionTickets(),
                destinationAddress().getAddress(),
                worker.allocator())) {
            case TcpTermination.Start.Handshake started -> {
                handshake = started;
                client.startTls(worker, started.stream());
                continueClientHandshake(started);
            }
            case TcpTermination.Start.Rejected(var reason) -> {
                ByteBuf alert = worker.relayBuffer().clear().writeBytes(HandshakeFailures.alert(reason));
                var _ = client.sendOrQueue(alert, /* isMoreDue= */ false, worker.allocator());
                clientHandshakeFailed(reason, /* certificateProblem= */ null);
            }
        }
    }

    private void continueClientHandshake(TcpTermination.Start.Handshake started) {
        try {
            if (!Objects.requireNonNull(client.tls()).handshake()) {
                return;
            }
        } catch (IOException e) {
            clientHandshakeFailed(HandshakeFailures.reasonOf(e), HandshakeFailures.certificateProblem(e));
            return;
        }
        handshake = null;
        if (started.isChallenge()) {
            client.sendCloseNotify();
            close();
            return;
        }
        TcpTermination current = listener.listener().tls();
        TlsRejection rejection = current == null ? null : current.check(started, System.currentTimeMillis());
        if (rejection == null) {
            route();
        } else {
            clientHandshakeFailed(rejection, "its certificate does not satisfy the listener's current policy");
        }
    }

    private void clientHandshakeFailed(TlsRejection reason, @Nullable String certificateProblem) {
        listener.handshakeFailed(source.getAddress(), serverName(), reason, certificateProblem);
        close();
    }

    private void countIncompleteHandshake(TlsRejection reason) {
        if (terminatesTls() && preamble != null && !preamble.awaitsHeader()) {
            listener.stats().handshakeFailed(reason);
        }
    }

    private void startEndpointHandshake(Pool to, UpstreamTls tls, AddressState address) {
        TcpSocket socket = requireEndpoint();
        worker.wheel().arm(this, connectStartNanos + to.timeouts().connect().toNanos());
        ProxyProtocolHeader.Version version = to.proxyHeader();
        if (version != null) {
            byte[] header = ProxyProtocolHeader.write(version, source, destinationAddress());
            // After a failed write, the handshake fails too.
            var _ = socket.sendOrQueue(
                    worker.relayBuffer().clear().writeBytes(header), /* isMoreDue= */ true, worker.allocator());
        }
        socket.startTls(worker, new TlsStream(tls.newEngine(worker.allocator(), address.address())));
        continueEndpointHandshake();
    }

    private void continueEndpointHandshake() {
        try {
            if (!Objects.requireNonNull(requireEndpoint().tls()).handshake()) {
                return;
            }
        } catch (IOException e) {
            endpointHandshakeFailed(ErrorText.of(e));
            return;
        }
        startPassing(/* proxyHeader= */ null, System.nanoTime());
    }

    private void endpointHandshakeFailed(String reason) {
        reportEndpointTls(reason);
        connectFailed(/* error= */ null, System.nanoTime());
    }

    private void reportEndpointTls(String reason) {
        String label = Objects.requireNonNull(upstream).endpoint().label();
        worker.publish(new ProxyEvent.TlsFailed(requirePool().pool().name(), label, reason));
    }

    // -----------------------------------------------------------------------------------------------------------------
    // Relaying.

    /**
     * Enforces the idle timeout and detects a dead endpoint. The first call enables TCP keepalive; most connections
     * close before that and save its system calls.
     */
    private void checkLiveness(long nowNanos) {
        long leftNanos = listener.idleNanos() - (nowNanos - lastActivityNanos);
        TcpSocket server = requireEndpoint();
        if (leftNanos <= 0) {
            // With unsent data, a stream is incomplete and must not appear to have ended.
            if (!client.blocked() && !server.blocked()) {
                client.sendCloseNotify();
                server.sendCloseNotify();
            }
            disconnectWith(DisconnectReason.IDLE);
        } else if (wasClientActiveLast && server.isLost()) {
            end(client, /* reset= */ true, nowNanos);
        } else {
            if (!keepsAlive) {
                keepsAlive = true;
                server.keepAlive();
            }
            worker.wheel().arm(this, nowNanos + Math.min(leftNanos, TcpKeepAlive.POLL_NANOS));
        }
    }

    /** Flushes the unsent data of {@code ready} if it is writable, relays its input, and propagates half-closes. */
    private void relay(TcpSocket ready, TcpSocket other, boolean writable) {
        if (writable && ready.blocked()) {
            if (!ready.writeUnsent()) {
                ready.markWriteFailed();
            }
            move(other, ready);
        }
        if (state == State.PASSING) {
            move(ready, other);
        }
        if (state == State.PASSING) {
            propagateShutdown();
        }
    }

    /** Relays data until {@code from} has no more or {@code to} would block. */
    private void move(TcpSocket from, TcpSocket to) {
        ByteBuf buffer = worker.relayBuffer();
        int moved = 0;
        while (from.readable() && !to.blocked() && !to.outputEnded()) {
            if (moved >= BYTES_PER_ITERATION) {
                // Continue in a task, because edge-triggered epoll does not report the remaining data again.
                worker.loop().execute(() -> {
                    if (state == State.PASSING) {
                        relay(from, to, /* writable= */ false);
                    }
                });
                return;
            }
            int length = from.shouldSplice(to) ? from.splice(to, worker.splicePipes()) : 0;
            boolean taken = length != TcpSocket.BROKEN;
            if (length > 0) {
                listener.stats().spliced += length;
            } else if (length == 0) {
                length = from.read(buffer);
                if (length == TcpSocket.BROKEN) {
                    inputFailed(from, to);
                    return;
                }
                if (from.tls() != null) {
                    // Records can be nearly all padding, so the work does not follow from their data.
                    moved += buffer.capacity() - Math.max(0, length);
                    if (length == TcpSocket.NO_DATA_YET) {
                        continue;
                    }
                }
                if (length <= 0) {
                    return;
                }
                taken = to.write(buffer, length, /* isLast= */ from.inputEnded(), worker.allocator());
            }
            if (!taken) {
                to.markWriteFailed();
                move(to, from);
                return;
            }
            if (length >= BULK_BYTES) {
                to.limitUnsent();
            }
            moved += length;
            count(from, length);
        }
    }

    private void inputFailed(TcpSocket from, TcpSocket to) {
        TlsTransport tls = from.tls();
        // In TLS 1.3, an endpoint rejects the pool's certificate only after the handshake. An alert that follows our
        // FIN is no news: OpenSSL sends one if the client has omitted close_notify.
        if (to == client && tls != null && tls.failure() != null && !from.outputEnded()) {
            reportEndpointTls(ErrorText.of(tls.failure()));
        }
        end(to, /* reset= */ true, System.nanoTime());
    }

    private void count(TcpSocket from, int length) {
        if (from == client) {
            listener.stats().received += length;
        } else {
            listener.stats().sent += length;
        }
    }

    /** Propagates the half-close of each direction, and closes the relay when both have ended. */
    private void propagateShutdown() {
        TcpSocket server = requireEndpoint();
        server.passCloseNotify(client);
        client.passCloseNotify(server);
        boolean clientFinished = client.inputEnded() && !server.blocked();
        boolean serverFinished = server.inputEnded() && !client.blocked();
        if (clientFinished && serverFinished) {
            close();
        } else if (serverFinished && server.writeFailed()) {
            end(client, /* reset= */ false, System.nanoTime());
        } else if (clientFinished && client.writeFailed()) {
            end(server, /* reset= */ false, System.nanoTime());
        } else if (clientFinished && !server.outputEnded()) {
            server.endOutput();
        } else if (serverFinished && !client.outputEnded()) {
            client.endOutput();
        }
    }

    /** Enters ENDING after one connection failed. {@code remaining} is closed or reset once its data is delivered. */
    private void end(TcpSocket remaining, boolean reset, long nowNanos) {
        state = State.ENDING;
        (remaining == client ? requireEndpoint() : client).close();
        passesReset = reset;
        endingSinceNanos = nowNanos;
        endIfDelivered(nowNanos);
    }

    private void endIfDelivered(long nowNanos) {
        TcpSocket server = requireEndpoint();
        TcpSocket remaining = server.isOpen() ? server : client;
        boolean gone = !remaining.writeUnsent();
        long waitedNanos = nowNanos - endingSinceNanos;
        if (gone || remaining.delivered() || waitedNanos >= ENDING_NANOS) {
            if (passesReset) {
                remaining.reset();
            }
            close();
            return;
        }
        if (!passesReset && !remaining.blocked() && !remaining.outputEnded()) {
            remaining.endOutput();
        }
        worker.wheel().arm(this, nowNanos + Math.max(FIRST_CHECK_NANOS, waitedNanos));
    }

    // -----------------------------------------------------------------------------------------------------------------
    // Closing.

    /** Closes a connection whose preamble is incomplete. One with a TLS handshake or an endpoint may finish. */
    @Override
    public void drain() {
        if (state == State.GREETING && !terminatesTls()) {
            close();
        }
    }

    @Override
    public void disconnect() {
        close();
    }

    @Override
    public void goAway() {
        disconnectWith(DisconnectReason.DRAIN);
    }

    /** A client that is still connecting tries another endpoint. Others are reset: their stream is incomplete. */
    @Override
    public void endpointDown() {
        switch (state) {
            case CONNECTING -> connectFailed("The endpoint turned unhealthy", System.nanoTime());
            case PASSING -> {
                client.reset();
                disconnectWith(DisconnectReason.ENDPOINT_DOWN);
            }
            case GREETING, ENDING, CLOSED -> {}
        }
    }

    @Override
    public void addFollowersTo(List<TiedTraffic> all) {
        all.add(this);
    }

    @Override
    public boolean mayHaveToLeave() {
        return pool != null && pool.mayHaveToLeave(/* ofRoute= */ null);
    }

    /** Resets both sockets, so that the kernel also discards what it has not yet delivered to the former writer. */
    @Override
    public void followWriter() {
        if (state == State.CLOSED
                || upstream == null
                || !requirePool().mustLeave(upstream.endpoint(), /* ofRoute= */ null)) {
            return;
        }
        if (state == State.CONNECTING) {
            long nowNanos = System.nanoTime();
            releaseEndpoint(EndpointOutcome.CANCELLED, nowNanos);
            connect(requirePool(), nowNanos);
            return;
        }
        resetSockets();
        disconnectWith(DisconnectReason.WRITER_CHANGED);
    }

    private void shed() {
        resetSockets();
        disconnectWith(DisconnectReason.MEMORY);
    }

    private void resetSockets() {
        if (client.isOpen()) {
            client.reset();
        }
        if (endpoint != null && endpoint.isOpen()) {
            endpoint.reset();
        }
    }

    /** Disconnects the client and counts the reason. */
    void disconnectWith(DisconnectReason reason) {
        listener.stats().disconnected(reason);
        close();
    }

    private void close() {
        if (state == State.CLOSED) {
            return;
        }
        state = State.CLOSED;
        client.close();
        releaseEndpoint(EndpointOutcome.CANCELLED, System.nanoTime());
        worker.wheel().remove(this);
        memory.release();
        listener.closed(this);
        worker.closed(this);
    }

    private void releaseAddress() {
        if (endpoint != null) {
            endpoint.close();
            endpoint = null;
        }
        if (target != null && upstream != null) {
            upstream.addresses().closed(target);
            target = null;
        }
    }

    private void releaseEndpoint(EndpointOutcome outcome, long nowNanos) {
        releaseAddress();
        if (upstream != null) {
            upstream.relayClosed(this);
        }
        RelayPermit held = permit;
        if (held != null) {
            permit = null;
            held.release();
            requirePool().balancer().record(held.state(), outcome, nowNanos - connectStartNanos, nowNanos);
        }
    }

    private WorkerPool requirePool() {
        if (pool == null) {
            throw new IllegalStateException(state + " without a pool");
        }
        return pool;
    }

    private TcpSocket requireEndpoint() {
        if (endpoint == null) {
            throw new IllegalStateException(state + " without an endpoint");
        }
        return endpoint;
    }
}
