package io.headgate.proxy.upstream;

import io.headgate.preamble.ProxyProtocolHeader;
import io.headgate.proxy.resolve.AddressSelector;
import io.headgate.proxy.resolve.EndpointDestination;
import io.headgate.proxy.stats.DisconnectReason;
import io.headgate.proxy.stats.EndpointStats;
import io.headgate.proxy.stats.ProxyEvent;
import io.netty.channel.Channel;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Objects;
import java.util.SequencedMap;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Provides one worker's requests with connections to one endpoint. Confined to that worker's event loop; exists only
 * while the worker uses the endpoint.
 *
 * <p>A request reuses one of the worker's connections or opens another. Near the endpoint's limit it waits in the
 * {@link ConnectionLimiter}, and may then run on another worker's connection, as a {@link BorrowedStream}.
 *
 * <p>A worker has one common connection pool for an endpoint, and one more for each client that is bound to it ({@link
 * #bind}). They share addresses, counters and limits, but never connections.
 */
public final class ConnectionPool {
    /** A TCP connection or UDP session that has its own socket to the endpoint. */
    public interface Relay {
        /** Closes the socket to the endpoint, which has turned unhealthy. */
        void endpointDown();
    }

    /** A request of this connection pool that has entered the limiter's queue. */
    final class QueuedRequest implements ConnectionLimiter.Waiter {
        private final ConnectionPool home = ConnectionPool.this;
        private final UpstreamCallback callback;

        private QueuedRequest(UpstreamCallback callback) {
            this.callback = callback;
        }

        @Override
        public boolean isBound() {
            return home.isBound();
        }

        @Override
        public void permitted() {
            worker.execute(() -> {
                if (stopWaiting() && !connections.join(callback)) {
                    connections.connect(callback);
                } else {
                    limiter.release();
                }
                update();
            });
        }

        private void startWaiting() {
            queued.put(callback, this);
            stats.pending++;
            callback.waiting(home);
        }

        /** Returns false if the request was cancelled. Its callback may be waiting again, for a later attempt. */
        private boolean stopWaiting() {
            boolean wasWaiting = queued.remove(callback, this);
            stats.pending -= wasWaiting ? 1 : 0;
            return wasWaiting;
        }
    }

    /** Keeps a flood of failures away from the log's own rate limit, which all workers share. */
    private static final long REPORT_INTERVAL_NANOS = 1_000_000_000L;

    private final WorkerPools worker;
    private final SharedEndpoint shared;
    private final ConnectionLimiter<QueuedRequest> limiter;
    private final ConnectionLimiter.Offer offer;
    private final EndpointStats stats;
    private final AddressSelector addresses;
    private final ConnectionSet connections;

    /** The worker's common connection pool if this one is bound to a client; otherwise null. */
    private final @Nullable ConnectionPool parent;

    /** Common to the worker's connection pools for the endpoint; null until the first client is bound. */
    private @Nullable BoundConnectionPools bound;

    /** The client that the PROXY headers of these connections name; null if they name none. */
    private @Nullable ProxiedAddresses client;

    /** The requests in the limiter's queue, and those whose permit or borrowed connection is on its way. */
    private final SequencedMap<UpstreamCallback, QueuedRequest> queued = new LinkedHashMap<>();

    /** The capacity that is reserved for requests of other workers, which have not arrived yet. */
    private int promised;

    /** Tracked in every pool, because a reload may enable {@link Pool#closesWhenDown} while they are open. */
    private final Set<Relay> relays = new HashSet<>();

    private Pool pool;
    private boolean retired;
    private boolean lastConnectTimedOut;
    /** Null unless the latest connection attempt has failed. */
    private @Nullable String lastConnectError;

    /** Whether {@link #serveQueue} is running. Starting a request can cause further updates. */
    private boolean isServing;

    /** Null until the first UDP session. */
    private @Nullable UdpEvictionQueue evictionQueue;

    /** When a failed connection was last reported; null before the first. */
    private @Nullable Long reportedNanos;

    ConnectionPool(WorkerPools worker, Pool pool, SharedEndpoint shared) {
        this(worker, pool, shared, /* parent= */ null);
        limiter.add(offer);
    }

    private ConnectionPool(WorkerPools worker, Pool pool, SharedEndpoint shared, @Nullable ConnectionPool parent) {
        this.worker = worker;
        this.pool = pool;
        this.shared = shared;
        this.parent = parent;
        limiter = shared.limiter();
        offer = parent == null ? new ConnectionLimiter.Offer(() -> worker.execute(this::wokenUp)) : parent.offer;
        stats = parent == null ? new EndpointStats() : parent.stats;
        addresses = parent == null ? new AddressSelector(shared.addresses()) : parent.addresses;
        connections = pool.protocol() == Pool.Protocol.HTTP2
                ? new MultiplexedConnections(this)
                : new ExclusiveConnections(this);
    }

    void configure(Pool pool) {
        this.pool = pool;
        forEachBound(upstream -> upstream.configure(pool));
    }

    public Pool.Endpoint endpoint() {
        return shared.endpoint();
    }

    public Pool pool() {
        return pool;
    }

    public EndpointStats stats() {
        return stats;
    }

    WorkerPools worker() {
        return worker;
    }

    SharedEndpoint shared() {
        return shared;
    }

    ConnectionLimiter<QueuedRequest> limiter() {
        return limiter;
    }

    ConnectionSet connections() {
        return connections;
    }

    boolean retired() {
        return retired;
    }

    // -----------------------------------------------------------------------------------------------------------------
    // Requests.

    /**
     * Requests a connection for {@code callback}. Either {@link UpstreamCallback#attach} or
     * {@link UpstreamCallback#attemptFailed} follows, possibly inside this call.
     */
    public void acquire(UpstreamCallback callback) {
        boolean isFirst = isBound() || !limiter.hasWaiters();
        if (isFirst && connections.capacity() > promised && !prefersNewConnection(callback)) {
            connections.begin(callback);
            connections.rebalance();
        } else if (!isFirst || !connections.join(callback)) {
            boolean mayOpen = isBound() || !limiter.isNearLimit() || prefersNewConnection(callback);
            if (mayOpen && limiter.tryAcquire()) {
                connections.connect(callback);
            } else {
                enqueue(callback);
            }
        }
        update();
    }

    private boolean prefersNewConnection(UpstreamCallback callback) {
        return callback.wantsNewConnection() && connections instanceof ExclusiveConnections && limiter.hasCapacity();
    }

    private void enqueue(UpstreamCallback callback) {
        QueuedRequest request = new QueuedRequest(callback);
        if (limiter.enqueue(request)) {
            request.startWaiting();
        } else {
            callback.attemptFailed(AttemptFailure.OVERLOADED);
        }
    }

    /** Returns whether a waiting request waits for a connection's set-up rather than for capacity. */
    public boolean isConnectingFor(UpstreamCallback callback) {
        return connections.awaitsSetup(callback) || (!isBound() && limiter.isOpening());
    }

    /** Removes a cancelled request, if it is waiting. */
    public void cancelPending(UpstreamCallback callback) {
        QueuedRequest request = queued.get(callback);
        if (request != null && request.stopWaiting()) {
            limiter.dequeue(request);
        } else {
            connections.cancel(callback);
        }
        update();
    }

    private void failPending() {
        List<QueuedRequest> failing = List.copyOf(queued.values());
        failing.forEach(limiter::dequeue);
        connections.failWaiting();
        for (QueuedRequest request : failing) {
            if (request.stopWaiting()) {
                request.callback.attemptFailed(AttemptFailure.CONNECT);
                request.callback.flushResponse();
            }
        }
    }

    /** Returns whether a connection stays open after its request. */
    boolean reusesConnections() {
        boolean isWanted = retired ? !queued.isEmpty() || promised > 0 : !worker.isDraining() || limiter.hasWaiters();
        return isWanted && !limiter.isExceeded();
    }

    // -----------------------------------------------------------------------------------------------------------------
    // The queue of all workers.

    /** Offers spare capacity to waiting requests. Must follow every change of the connections or of the queue. */
    void update() {
        if (parent != null && bound != null) {
            serveOwnRequests();
            bound.update(this, /* hasEnded= */ connections.isEmpty() && queued.isEmpty());
            parent.update();
            return;
        }
        publishOffer();
        if (limiter.hasTasks() && !isServing) {
            serveQueue();
        }
        if ((retired || worker.isDraining()) && promised == 0 && !isServing) {
            connections.retireIdle(_ -> true);
            publishOffer();
        }
    }

    void publishOffer() {
        if (!isBound()) {
            offer.responsive(connections.isResponsive());
            offer.set(
                    Math.max(0, connections.capacity() - promised),
                    Math.max(0, connections.idle() - promised),
                    connections.upcoming(),
                    bound == null ? ConnectionLimiter.NO_BINDING : bound.oldestIdle());
        }
    }

    boolean isAnotherWorkerResponsive() {
        return !isBound() && limiter.isAnotherResponsive(offer);
    }

    private void wokenUp() {
        offer.awake();
        update();
    }

    private void serveQueue() {
        isServing = true;
        try {
            for (var task = limiter.next(offer); task != null; task = limiter.next(offer)) {
                switch (task) {
                    case ConnectionLimiter.Task.Serve(var request) -> serve(request);
                    case ConnectionLimiter.Task.Reclaim(var isBound) -> {
                        if (isBound) {
                            Objects.requireNonNull(bound).reclaim();
                        } else {
                            connections.reclaim();
                        }
                    }
                }
                publishOffer();
            }
        } finally {
            isServing = false;
        }
        limiter.dispatch();
    }

    private void serve(QueuedRequest request) {
        WorkerPools borrower = request.home.worker;
        if (borrower.equals(worker)) {
            if (request.stopWaiting()) {
                connections.begin(request.callback);
            }
            return;
        }
        promised++;
        borrower.execute(() -> {
            if (request.stopWaiting()) {
                BorrowedStream.start(borrower, request.callback, this);
            } else {
                worker.execute(() -> {
                    promised--;
                    update();
                });
            }
        });
    }

    /** Starts the request of another worker that capacity was reserved for. */
    void lend(LentStream stream) {
        promised--;
        if (connections.capacity() > 0) {
            connections.begin(stream);
        } else if (!connections.join(stream)) {
            replaceReserved(stream);
        }
        update();
    }

    /** Finds another connection for a request whose reserved one has closed, without sending it to the back. */
    private void replaceReserved(LentStream stream) {
        if (shared.isClosedAsDown()) {
            stream.attemptFailed(AttemptFailure.CONNECT);
        } else if (limiter.takePermit()) {
            connections.connect(stream);
        } else if (retired) {
            stream.attemptFailed(AttemptFailure.CONNECT);
        } else {
            QueuedRequest request = new QueuedRequest(stream);
            limiter.requeue(request);
            request.startWaiting();
        }
    }

    // -----------------------------------------------------------------------------------------------------------------
    // Bindings.

    private boolean isBound() {
        return parent != null;
    }

    /**
     * Returns a new connection pool to the same endpoint, for one client. {@link #acquire} must follow.
     *
     * @param addresses the client's, for the PROXY headers of its connections; null if the pool sends none
     * @param whenEnded called once it has neither connections nor pending requests; it is not used afterwards
     */
    ConnectionPool bind(@Nullable ProxiedAddresses addresses, Consumer<ConnectionPool> whenEnded) {
        if (bound == null) {
            bound = new BoundConnectionPools();
        }
        ConnectionPool own = new ConnectionPool(worker, pool, shared, this);
        own.bound = bound;
        own.retired = retired;
        own.client = addresses;
        bound.add(own, whenEnded);
        return own;
    }

    /** Returns the PROXY header with which a new connection begins, or null if the pool sends none. */
    byte @Nullable [] proxyHeader(Channel channel) {
        ProxyProtocolHeader.Version version = pool.proxyHeader();
        if (version == null) {
            return null;
        }
        return client == null
                ? ProxiedAddresses.ownHeader(version, channel.localAddress(), channel.remoteAddress())
                : client.header(version);
    }

    /** Takes no new requests: idle connections close now, busy ones when their request ends. */
    void unbind() {
        retired = true;
        connections.retire(_ -> true);
        update();
    }

    /** An idle connection must make room for older requests of other clients. A busy one could not. */
    private void serveOwnRequests() {
        while (!queued.isEmpty() && connections.capacity() > 0) {
            QueuedRequest first = queued.firstEntry().getValue();
            if (!(connections.idle() > 0 ? limiter.dequeueIfFirst(first) : limiter.dequeue(first))) {
                return;
            }
            serve(first);
        }
    }

    private void forEachBound(Consumer<ConnectionPool> action) {
        if (bound != null && !isBound()) {
            bound.forEach(action);
        }
    }

    // -----------------------------------------------------------------------------------------------------------------
    // Addresses.

    /** Returns the selector of addresses for new connections. */
    public AddressSelector addresses() {
        return addresses;
    }

    /** Whether requests rotate through the connections. A bound client stays on the one that it has authenticated. */
    boolean rotatesConnections() {
        return addresses.hasSeveral() && !isBound();
    }

    /** Closes the connections to removed addresses: idle ones now, busy ones when their requests end. */
    void closeStaleConnections() {
        if (addresses.hasStaleConnections()) {
            connections.retire(connections::hasStaleAddress);
            forEachBound(ConnectionPool::closeStaleConnections);
            update();
        }
    }

    /** Counts a connect failure, and asks to resolve the endpoint's name again in case its addresses have changed. */
    public void recordConnectFailure() {
        stats.connectFailures++;
        if (endpoint().destination() instanceof EndpointDestination.Named(var name, var _)) {
            name.requestRefresh();
        }
    }

    /** Logs why a connection could not be opened, unless that was done recently. */
    public void reportConnectError(String reason) {
        long nowNanos = System.nanoTime();
        if (reportedNanos == null || nowNanos - reportedNanos >= REPORT_INTERVAL_NANOS) {
            reportedNanos = nowNanos;
            worker.publish(new ProxyEvent.ConnectFailed(pool.name(), endpoint().label(), reason));
        }
    }

    // -----------------------------------------------------------------------------------------------------------------
    // Relays.

    /** Registers a relay until {@link #relayClosed}. */
    public void relayOpened(Relay relay) {
        relays.add(relay);
        stats.openConnections++;
    }

    public void relayClosed(Relay relay) {
        if (relays.remove(relay)) {
            stats.openConnections--;
        }
    }

    public UdpEvictionQueue evictionQueue() {
        if (evictionQueue == null) {
            evictionQueue = new UdpEvictionQueue();
            shared.evictionQueues().add(evictionQueue);
        }
        return evictionQueue;
    }

    // -----------------------------------------------------------------------------------------------------------------
    // Closing.

    /** Closes everything that uses the endpoint, which has turned unhealthy. */
    void closeAsDown() {
        List<Relay> relaying = List.copyOf(relays);
        int aborted = connections.abort();
        stats.closedWhenDown += aborted + relaying.size();
        failPending();
        forEachBound(ConnectionPool::closeAsDown);
        relaying.forEach(Relay::endpointDown);
        update();
    }

    /**
     * Returns the reason to log for a failed attempt, which distinguishes {@link Pool#closesWhenDown} from other
     * resets.
     */
    public String reasonFor(AttemptFailure failure) {
        return shared.isClosedAsDown() && failure == AttemptFailure.RESET
                ? DisconnectReason.ENDPOINT_DOWN.code()
                : failure.reason();
    }

    /** Records the result of a connection attempt; {@code error} is null if it has succeeded. */
    void connectEnded(@Nullable String error, boolean timedOut) {
        lastConnectError = error;
        lastConnectTimedOut = timedOut;
    }

    /** Returns the cause of a failed attempt in words, or null if its reason code is all that is known. */
    public @Nullable String describe(AttemptFailure failure, boolean timedOut) {
        return switch (failure) {
            case CONNECT -> timedOut ? ConnectErrors.TIMED_OUT : lastConnectError;
            case OVERLOADED -> "All connections that the pool allows to the endpoint are in use";
            default -> null;
        };
    }

    /** Returns whether the latest connection attempt timed out. It may have begun before the request that awaits it. */
    public boolean lastConnectTimedOut() {
        return lastConnectTimedOut;
    }

    /** Retires the connection pool: idle connections close now, and busy ones when their requests end. */
    void retire() {
        retired = true;
        // A request keeps its reserved connection: its body may be on the way, so it could not be retried.
        if (promised == 0) {
            connections.retire(_ -> true);
        }
        failPending();
        forEachBound(ConnectionPool::retire);
        update();
    }

    /** Returns whether no connection, request or bound client refers to this connection pool. */
    boolean isUnused() {
        return stats.isUnused() && promised == 0;
    }

    /** Leaves the endpoint's shared state, which keeps the counters. The connection pool must be {@link #isUnused}. */
    void discard() {
        limiter.remove(offer);
        if (evictionQueue != null) {
            shared.evictionQueues().remove(evictionQueue);
        }
        shared.takeCounters(stats);
    }

    /** Returns whether another request would have to wait for a connection. */
    public boolean isFull() {
        return !shared().limiter().admitsRelay();
    }
}
