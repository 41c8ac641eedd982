package io.headgate.proxy;

import io.headgate.balance.BalanceEvent;
import io.headgate.balance.EndpointHealth;
import io.headgate.handover.InheritedSockets;
import io.headgate.proxy.accesslog.AccessLog;
import io.headgate.proxy.accesslog.AccessLogPlan;
import io.headgate.proxy.accesslog.ExchangeObserver;
import io.headgate.proxy.exchange.OutboundRequest;
import io.headgate.proxy.filter.SharedResources;
import io.headgate.proxy.health.HealthFeed;
import io.headgate.proxy.health.HealthPeers;
import io.headgate.proxy.health.HealthProber;
import io.headgate.proxy.health.HealthUpdate;
import io.headgate.proxy.io.FileDescriptorGuard;
import io.headgate.proxy.io.IoTransport;
import io.headgate.proxy.io.TcpSyscalls;
import io.headgate.proxy.l4.Layer4Listeners;
import io.headgate.proxy.l4.UdpSessionHandover;
import io.headgate.proxy.memory.MemoryReading;
import io.headgate.proxy.memory.NodeMemory;
import io.headgate.proxy.quic.QuicServer;
import io.headgate.proxy.route.HttpListener;
import io.headgate.proxy.route.Listener;
import io.headgate.proxy.route.ProxySnapshot;
import io.headgate.proxy.stats.CanaryRouteStats;
import io.headgate.proxy.stats.ConnectionActivity;
import io.headgate.proxy.stats.ProxyEvent;
import io.headgate.proxy.stats.ProxyStats;
import io.headgate.proxy.stats.RoundTripObserver;
import io.headgate.proxy.stats.RouteStats;
import io.headgate.proxy.stats.TlsRejection;
import io.headgate.proxy.tls.ManagedCertificates;
import io.headgate.proxy.tls.SessionTickets;
import io.headgate.proxy.trace.RequestWatcher;
import io.headgate.proxy.trace.TracePlan;
import io.headgate.proxy.upstream.SharedPools;
import io.headgate.proxy.upstream.TiedTraffic;
import io.headgate.proxy.worker.ProxyWorker;
import io.netty.channel.EventLoop;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.unix.FileDescriptor;
import io.netty.util.concurrent.DefaultThreadFactory;
import io.netty.util.concurrent.Future;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The running data plane: the workers, their sockets and the configuration snapshot that they serve.
 *
 * <p>Mutating methods admit one control thread at a time ({@code synchronized}); any thread may call the read-only
 * ones. None may be called from an event loop.
 */
public final class Proxy implements AutoCloseable {
    /** Time to finish a frame plus one round trip; well within the six seconds that a process has after its drain. */
    private static final Duration CLOSE_HANDSHAKE_TIMEOUT = Duration.ofSeconds(2);

    private static final Duration FOLLOW_TIMEOUT = Duration.ofSeconds(5);

    private final IoTransport transport;
    private final MultiThreadIoEventLoopGroup group;
    private final List<ProxyWorker> workers = new ArrayList<>();
    /** By worker index. */
    private final List<Layer4Listeners> layer4;

    private final AtomicInteger outboundRequests = new AtomicInteger();

    private final ProxyEvent.Sink events;
    private final SharedResources shared;
    private final SharedPools pools = new SharedPools(this::publish);
    private final HealthFeed health = new HealthFeed();
    private final HealthProber prober;
    private final EventThrottle<HealthPeers.Endpoint> tlsFailures = new EventThrottle<>();
    private final EventThrottle<HealthPeers.Endpoint> connectFailures = new EventThrottle<>();

    /** Written by {@link #traceBy}; read by any thread. */
    private volatile @Nullable TracePlan tracePlan;

    private final EventThrottle<ProxyEvent.DatagramsDropped> drops = new EventThrottle<>();
    // Scanners send no certificate, and must not crowd out the clients that do.
    private final EventThrottle<ProxyEvent.ClientRejected> anonymousClients = new EventThrottle<>(10);
    private final EventThrottle<ProxyEvent.ClientRejected> rejectedClients = new EventThrottle<>(60);
    /** Guarded by this object's lock. */
    private final ListenSocketFactory sockets;

    /** Written under this object's lock, read by any thread. */
    private volatile ProxySnapshot snapshot = new ProxySnapshot(0, List.of(), List.of());

    /** Makes all workers receive changes of the writers in the same order. */
    private final Object writersLock = new Object();

    /** Written under {@link #writersLock}, read by any thread. */
    private volatile Map<String, String> recordedWriters = Map.of();

    /** Separate from this object's lock, which a drain holds for as long as it lasts. */
    private final Object certificatesLock = new Object();
    /** Null until it is first requested. Guarded by {@link #certificatesLock}. */
    private @Nullable ManagedCertificates managedCertificates;
    /** Null until it is first requested. Guarded by {@link #certificatesLock}. */
    private @Nullable SessionTickets sessionTickets;

    /**
     * @param workers the number of event loops, {@code 1..}; each is one thread
     * @param events receives the events for the operator's log; called on any thread
     * @throws IllegalStateException if the transport cannot be used on this machine
     */
    public Proxy(int workers, IoTransport transport, ProxyEvent.Sink events) {
        this(
                workers,
                transport,
                events,
                new SharedResources(Runtime.getRuntime().maxMemory()));
    }

    /** Creates a proxy whose memory budgets are those of {@code shared}. */
    public Proxy(int workers, IoTransport transport, ProxyEvent.Sink events, SharedResources shared) {
        if (workers < 1) {
            throw new IllegalArgumentException("workers: " + workers + " (expected: 1..)");
        }
        synchronized (IoTransport.INIT_LOCK) {
            String unavailability = transport.unavailability();
            if (!unavailability.isEmpty()) {
                throw new IllegalStateException("transport " + transport + ": " + unavailability);
            }
            this.transport = transport.resolve();
            this.events = events;
            this.shared = shared;
            group = new MultiThreadIoEventLoopGroup(
                    workers, new DefaultThreadFactory("headgate-worker"), this.transport.ioHandlerFactory());
            SecureRandom seeds = new SecureRandom();
            FileDescriptorGuard descriptors = new FileDescriptorGuard(FileDescriptorGuard.allowed(), events);
            for (int i = 0; i < workers; i++) {
                EventLoop loop = group.next();
                this.workers.add(new ProxyWorker(
                        i,
                        loop,
                        this.transport,
                        this::publish,
                        descriptors,
                        pools,
                        shared,
                        HttpConnectionFactory::new,
                        seeds.nextLong()));
            }
            layer4 = this.workers.stream().map(Layer4Listeners::new).toList();
            sockets = new ListenSocketFactory(this.workers, layer4, this.transport, group);
            health.subscribe(Runnable::run, this::updatePools);
            prober = new HealthProber(health, this::recovered, this.transport);
        }
    }

    public IoTransport transport() {
        return transport;
    }

    /** Returns the account of the node's memory. */
    public NodeMemory memory() {
        return shared.memory();
    }

    /** Applies a measurement to {@link #memory}. Never blocks; one thread at a time may call this. */
    public void measured(MemoryReading reading, long nowNanos) {
        shared.update(reading, nowNanos);
    }

    /** Returns the workers' event loops. Never blocks; any thread may call this. */
    public List<EventLoop> eventLoops() {
        return workers.stream().map(ProxyWorker::loop).toList();
    }

    /** Returns the table of managed certificates and ACME challenges, which all listeners consult from then on. */
    public ManagedCertificates managedCertificates() {
        synchronized (certificatesLock) {
            if (managedCertificates == null) {
                var created = new ManagedCertificates();
                workers.forEach(worker -> worker.serve(created));
                managedCertificates = created;
            }
            return managedCertificates;
        }
    }

    /** Returns the session ticket keys, which all listeners use from then on instead of the TLS library's own. */
    public SessionTickets sessionTickets() {
        synchronized (certificatesLock) {
            if (sessionTickets == null) {
                var created = new SessionTickets();
                workers.forEach(worker -> worker.use(created));
                sessionTickets = created;
            }
            return sessionTickets;
        }
    }

    /** The snapshot that every worker serves. */
    public ProxySnapshot snapshot() {
        return snapshot;
    }

    /**
     * Inherits state from the previous process. From the next swap on, listeners reuse the {@code sockets} that match
     * their addresses, and endpoints start with the health status that the process reported. Requires epoll.
     *
     * @param sockets remain owned by the caller, which must close those that no listener has taken
     */
    public synchronized void inherit(InheritedSockets sockets, Map<HealthPeers.Endpoint, EndpointHealth> found) {
        if (transport != IoTransport.EPOLL) {
            throw new IllegalStateException(
                    "a socket handover needs the epoll transport, but the transport is " + transport);
        }
        this.sockets.inherit(sockets);
        prober.inherit(found);
    }

    /**
     * Returns the secret of this node's QUIC connection IDs and tokens. The next process needs it to pass packets on to
     * this one, and to reset the connections that a crash has ended. Other nodes must not have it.
     */
    public synchronized byte[] quicKey() {
        return sockets.quicKey();
    }

    /** Adopts the {@link #quicKey} of an earlier process. Must precede the first snapshot with HTTP/3. */
    public synchronized void useQuicKey(byte[] key) {
        sockets.useQuicKey(key);
    }

    /** Returns the health status of each checked endpoint, for the handover to the next process. */
    public Map<HealthPeers.Endpoint, EndpointHealth> healthStatuses() {
        return prober.statuses();
    }

    /**
     * Makes {@code next} the active configuration: new listeners are bound first, then every worker swaps between two
     * events, then removed listeners are closed. Connections of the remaining listeners are unaffected.
     *
     * @throws IOException if a new listener cannot be bound; the previous configuration then stays active
     */
    public void swap(ProxySnapshot next) throws IOException {
        swap(next, Duration.ZERO);
    }

    /**
     * Like {@link #swap(ProxySnapshot)}, and {@linkplain #awaitFirstHealth waits for the first health checks} before
     * new listeners accept. Clients that connect in the meantime wait in the sockets' backlog.
     */
    public synchronized void swap(ProxySnapshot next, Duration firstHealthTimeout) throws IOException {
        ProxySnapshot before = snapshot;
        List<Listener> ports = ports(next);
        int listeners = ports.size();
        String shortage = FileDescriptorGuard.shortage(
                listeners, listeners * (transport.sharesPorts() ? workers.size() : 1), FileDescriptorGuard.allowed());
        if (shortage != null) {
            throw new IOException("listeners: " + shortage);
        }
        Map<String, Listener> old = new HashMap<>();
        List<Listener> opened = new ArrayList<>();
        List<Listener> closed = ports(before);
        closed.forEach(listener -> old.put(listener.name(), listener));
        for (Listener listener : ports) {
            Listener same = old.get(listener.name());
            if (same != null && same.sharesSocketsWith(listener)) {
                closed.remove(same);
            } else {
                opened.add(listener);
            }
        }
        for (Listener listener : opened) {
            sockets.requireFree(listener, closed);
        }
        List<ListenSocketFactory.Bound> bound = new ArrayList<>();
        // A listener that changes address keeps its name, so its new sockets are registered with the workers only after
        // the old ones have been closed.
        try {
            for (Listener listener : opened) {
                sockets.bind(listener, bound);
            }
        } catch (IOException e) {
            bound.forEach(socket -> await(socket.worker().loop().submit(socket.socket()::close)));
            sockets.files().retain(before.listeners());
            throw e;
        }
        if (transport.servesLayer4() && next.listeners().stream().anyMatch(Proxy::passesThrough)) {
            // Linking the native calls takes tens of milliseconds the first time, too long for an event loop.
            var _ = new TcpSyscalls();
        }
        pools.adopt(next.pools());
        onEachWorker(worker -> {
            worker.adopt(next);
            layer4(worker).adopt(next);
        });
        for (Listener listener : closed) {
            onEachWorker(worker -> worker.stopListening(listener.name()));
        }
        sockets.files().retain(next.listeners());
        // The pools must have adopted an endpoint before they receive a health update for it.
        health.setPools(next.pools());
        prober.adopt(next);
        if (!bound.isEmpty() || firstHealthTimeout.isPositive()) {
            awaitKnownHealth(firstHealthTimeout);
        }
        for (ListenSocketFactory.Bound socket : bound) {
            await(socket.worker().loop().submit(() -> socket.worker().open(socket.listener(), socket.socket())));
        }
        snapshot = next;
    }

    /** Returns a snapshot's listeners, and the UDP side of those with HTTP/3. */
    private static List<Listener> ports(ProxySnapshot snapshot) {
        List<Listener> ports = new ArrayList<>(snapshot.listeners());
        for (Listener listener : snapshot.listeners()) {
            if (listener instanceof HttpListener http && http.quic() != null) {
                ports.add(http.quic());
            }
        }
        return ports;
    }

    /** Waits until the pools have the inherited health statuses, and then for the first checks. */
    private void awaitKnownHealth(Duration firstHealthTimeout) {
        prober.awaitAdopted();
        try {
            awaitFirstHealth(firstHealthTimeout);
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    private static boolean passesThrough(Listener listener) {
        return listener instanceof HttpListener http && http.passthrough() != null;
    }

    /**
     * Returns a listener's bound address, with its actual port. Any thread except an event loop may call this, also
     * during a drain.
     */
    public InetSocketAddress localAddress(String listener) {
        List<InetSocketAddress> found = new ArrayList<>();
        onEachWorker(worker -> {
            InetSocketAddress address = worker.localAddress(listener);
            if (address != null) {
                found.add(address);
            }
        });
        if (found.isEmpty()) {
            throw new IllegalArgumentException("no listener " + listener);
        }
        return found.getFirst();
    }

    /** Returns the feed of endpoint health updates. The pools are its first subscriber. */
    public HealthFeed health() {
        return health;
    }

    /**
     * Waits until the first check of every endpoint has completed and every subscriber of {@link #health} has received
     * the results.
     *
     * @return false if the timeout expired first
     */
    public boolean awaitFirstHealth(Duration maxWait) throws InterruptedException {
        long deadlineNanos = System.nanoTime() + maxWait.toNanos();
        return prober.awaitFirstResults(maxWait)
                && health.awaitDelivered(Duration.ofNanos(Math.max(0, deadlineNanos - System.nanoTime())));
    }

    /** Shares health checks with peer nodes, from the next swap on. */
    public void shareHealth(HealthPeers peers) {
        prober.share(peers);
    }

    /** Makes this node check the endpoints of these pools itself and keep the results, from the next swap on. */
    public void unshareHealth(Set<String> pools) {
        prober.unshare(pools);
    }

    /** Notifies the prober that peer nodes have new results for these endpoints. Does not block. */
    public void peerHealthChanged(Set<HealthPeers.Endpoint> endpoints) {
        prober.peerHealthChanged(endpoints);
    }

    /** Reassigns the shared health checks after a membership change. Does not block. */
    public void reassignHealthChecks() {
        prober.reassign();
    }

    /** Publishes a worker's event, throttling repeated failures. Ejections are also passed to the prober. */
    private void publish(ProxyEvent event) {
        switch (event) {
            case ProxyEvent.Balance(var pool, var _, BalanceEvent.Ejected(var endpoint, var _, var duration)) ->
                prober.ejected(new HealthPeers.Endpoint(pool, endpoint), duration);
            case ProxyEvent.TlsFailed(var pool, var endpoint, var _)
            when !tlsFailures.admits(new HealthPeers.Endpoint(pool, endpoint), System.nanoTime()) -> {
                return;
            }
            case ProxyEvent.ConnectFailed(var pool, var endpoint, var _)
            when !connectFailures.admits(new HealthPeers.Endpoint(pool, endpoint), System.nanoTime()) -> {
                return;
            }
            case ProxyEvent.DatagramsDropped dropped
            when !drops.admits(dropped, System.nanoTime()) -> {
                return;
            }
            case ProxyEvent.ClientRejected rejected
            when !admits(rejected) -> {
                return;
            }
            default -> {}
        }
        events.accept(event);
    }

    private boolean admits(ProxyEvent.ClientRejected event) {
        boolean isAnonymous = event.reason() == TlsRejection.CLIENT_CERTIFICATE_REQUIRED;
        return (isAnonymous ? anonymousClients : rejectedClients).admits(event, System.nanoTime());
    }

    private void updatePools(List<HealthUpdate> updates) {
        for (HealthUpdate update : updates) {
            pools.healthChecked(update.endpoint().pool(), update.endpoint().id(), update.to(), update.reason());
        }
    }

    /**
     * Releases all requests that filters hold in the named queue.
     * Any thread except an event loop may call this, also during a drain.
     */
    public void admit(String queue) {
        onEachWorker(worker -> worker.held().admit(queue, System.nanoTime()));
    }

    /**
     * Sets the sites that tied traffic goes to, and closes tied connections to other sites. Any thread except an event
     * loop may call this, also before the first snapshot and during a drain. It waits up to five seconds for the
     * workers; one that is stalled for longer applies the change when it continues.
     *
     * @param siteByDataStore the empty string for no writer; an absent data store has its initial writer
     */
    public void followWriters(Map<String, String> siteByDataStore) {
        Map<String, String> sites = Map.copyOf(siteByDataStore);
        List<Future<?>> applied = new ArrayList<>();
        synchronized (writersLock) {
            recordedWriters = sites;
            try {
                workers.forEach(worker -> applied.add(worker.loop().submit(() -> worker.followWriters(sites))));
            } catch (RejectedExecutionException _) {
                return; // The proxy is closed.
            }
        }
        long deadlineNanos = System.nanoTime() + FOLLOW_TIMEOUT.toNanos();
        applied.forEach(each -> each.awaitUninterruptibly(deadlineNanos - System.nanoTime(), TimeUnit.NANOSECONDS));
    }

    /** Returns the last argument of {@link #followWriters}. */
    public Map<String, String> recordedWriters() {
        return recordedWriters;
    }

    /**
     * Sets the share of each backend canary, {@code 0..100}, on all splits that have its pool as their canary. An
     * absent one gets no clients. Any thread except an event loop may call this, also before the first snapshot.
     */
    public void steerCanaries(Map<String, Integer> percentByPool) {
        Map<String, Integer> percents = Map.copyOf(percentByPool);
        onEachWorker(worker -> worker.canaries().steer(percents));
    }

    /** Returns what the routes with a canary have counted since the last call. Any thread except an event loop. */
    public Map<CanaryRouteStats.Key, CanaryRouteStats> takeCanaryStats() {
        Map<CanaryRouteStats.Key, CanaryRouteStats> total = new HashMap<>();
        onEachWorker(worker -> worker.canaries().moveTo(total, worker::visitRequests));
        return total;
    }

    /** Returns the state of each pool's balancer, without the cost of {@link #stats}. */
    public Map<String, ProxyStats.PoolView> poolViews() {
        var total = new ProxyStats();
        pools.addTo(total);
        return total.pools();
    }

    /** Sends a request to a pool, on the next event loop in turn. Never blocks; any thread may call this. */
    public void send(OutboundRequest request) {
        request.startOn(workers.get(Math.floorMod(outboundRequests.getAndIncrement(), workers.size())));
    }

    private void recovered(HealthPeers.Endpoint endpoint, long startNanos) {
        pools.checkPassed(endpoint.pool(), endpoint.id(), startNanos);
    }

    /** Logs every request to {@code log} as JSON. */
    public void logTo(AccessLog log) {
        logBy(AccessLogPlan.json(log));
    }

    /**
     * Switches to the access logs of {@code plan}; null disables logging. Buffered lines have been flushed to the
     * previous logs when this returns.
     */
    public synchronized void logBy(@Nullable AccessLogPlan plan) {
        onEachWorker(worker -> worker.logBy(plan));
    }

    /** Switches to {@code plan} together with the snapshot of that revision, unless {@link #logBy} comes first. */
    public synchronized void logFrom(long revision, @Nullable AccessLogPlan plan) {
        onEachWorker(worker -> worker.logFrom(revision, plan));
    }

    /** Traces the requests that arrive from now on by {@code plan}; null disables tracing. */
    public synchronized void traceBy(@Nullable TracePlan plan) {
        tracePlan = plan;
        onEachWorker(worker -> worker.traceBy(plan));
    }

    /** Returns the plan of {@link #traceBy}. Never blocks; any thread may call this. */
    public @Nullable TracePlan tracePlan() {
        return tracePlan;
    }

    /** Offers the requests that arrive from now on to {@code watcher}; null removes it. Not for an event loop. */
    public synchronized void watchRequests(@Nullable RequestWatcher watcher) {
        onEachWorker(worker -> worker.watchRequests(watcher));
    }

    /** Sets the observer of completed requests. */
    public synchronized void observeExchanges(ExchangeObserver observer) {
        onEachWorker(worker -> worker.observeExchanges(observer));
    }

    /**
     * Reports the handshake RTT of one in {@value RoundTripObserver#SAMPLED} connections to {@code observer}; null
     * disables sampling. Only the epoll transport provides the RTT.
     */
    public synchronized void measureHandshakes(@Nullable RoundTripObserver observer) {
        onEachWorker(worker -> worker.measureHandshakes(observer));
    }

    /** Returns the current counters. Any thread except an event loop may call this, also during a drain. */
    public ProxyStats stats() {
        ProxyStats total = new ProxyStats();
        onEachWorker(worker -> worker.addTo(total));
        pools.addTo(total);
        return total;
    }

    /** Like {@link #stats}, with each route's {@link RouteStats#openBuckets}. Visits each client connection. */
    public ProxyStats statsWithOpenRequests() {
        ProxyStats total = new ProxyStats();
        onEachWorker(worker -> {
            worker.addTo(total);
            long nowNanos = System.nanoTime();
            worker.visitRequests((route, _, startNanos, hasResponse) -> {
                RouteStats stats = total.route(route.host(), route.name());
                stats.addOpen(nowNanos - startNanos, 1);
                if (!hasResponse) {
                    stats.addUnanswered(nowNanos - startNanos);
                }
            });
        });
        pools.addTo(total);
        return total;
    }

    /** Counts the HTTP client connections by their state. Visits each of them, and waits for the event loops. */
    public ConnectionActivity connectionActivity() {
        var total = new ConnectionActivity();
        onEachWorker(worker -> worker.connections().forEach(connection -> connection.addTo(total)));
        return total;
    }

    /**
     * Stops reading datagrams from UDP clients and endpoints until {@link #resumeDatagrams}. Returns the open sessions,
     * whose sockets this process still owns.
     */
    public synchronized List<UdpSessionHandover> pauseDatagrams() {
        List<UdpSessionHandover> clients = new ArrayList<>();
        // All pause first: a worker that still reads could evict a listed session, whose descriptor is then reused.
        onEachWorker(worker -> layer4(worker).pauseDatagrams());
        readQuic(false);
        onEachWorker(worker -> layer4(worker).addSessionsTo(clients));
        return List.copyOf(clients);
    }

    /**
     * Resumes reading datagrams, or starts reading them after {@link #inherit}.
     *
     * @param clients the sessions of another process; this proxy takes ownership of their sockets. A client whose
     *     endpoint was removed gets a new session with its next datagram
     */
    public synchronized void resumeDatagrams(List<UdpSessionHandover> clients) {
        List<UdpSessionHandover> left = new ArrayList<>(clients);
        // Least recently active first, regardless of the worker that owned the session.
        left.sort(Comparator.comparingLong(UdpSessionHandover::idleMillis).reversed());
        onEachWorker(worker -> layer4(worker).resumeDatagrams(left));
        readQuic(true);
        for (UdpSessionHandover client : left) {
            try {
                new FileDescriptor(client.descriptor()).close();
            } catch (IOException _) {
                // The descriptor is released even if close fails.
            }
        }
    }

    private void readQuic(boolean reads) {
        QuicServer quic = sockets.quic();
        if (quic != null) {
            onEachWorker(worker -> quic.setReading(worker, reads));
        }
    }

    /**
     * Stops accepting after a handover. Only this process's descriptors are closed, so the successor serves the clients
     * in the backlog. Requests in flight continue; call {@link #drain} next.
     */
    public synchronized void releaseSockets() {
        onEachWorker(worker -> {
            layer4(worker).releaseSessions();
            worker.closeListenSockets();
        });
        sockets.files().closeForHandover();
    }

    /**
     * Stops accepting, signals every client to disconnect ({@code Connection: close}, GOAWAY), and waits until all
     * connections have closed. An HTTP/1 client gets the signal with its next response, so the drain also waits for
     * idle connections.
     *
     * @param maxWait connections that are still open after this are closed
     * @return true if no request or tunnel was aborted
     */
    public synchronized boolean drain(Duration maxWait) throws InterruptedException {
        boolean requestsEnded = drainRequests(maxWait);
        return drainTunnels(Duration.ZERO) && requestsEnded;
    }

    /** Like {@link #drain}, but leaves WebSockets and other tunnels open for {@link #drainTunnels}. */
    public synchronized boolean drainRequests(Duration timeout) throws InterruptedException {
        beginDrain();
        return awaitDrained(timeout) || closeRequests();
    }

    /**
     * The first step of {@link #drainRequests}, for a caller that keeps changing the endpoints of pools during the
     * drain. {@link #awaitDrained} and {@link #closeRequests} follow.
     */
    public synchronized void beginDrain() {
        onEachWorker(ProxyWorker::closeListenSockets);
        sockets.files().retain(List.of());
        onEachWorker(ProxyWorker::drain);
    }

    /** Closes all connections except tunnels, and returns whether none had a request in flight. */
    public synchronized boolean closeRequests() {
        return !goAway(connection -> !connection.isTunnel());
    }

    /**
     * Lets TCP connections outlast the drain timeouts of their listeners, until {@link #closeRequests}. The process has
     * left its peers by then, so it probes every endpoint itself.
     */
    public synchronized void keepRelays() {
        prober.share(HealthPeers.NONE);
        prober.reassign();
        onEachWorker(ProxyWorker::keepRelays);
    }

    /**
     * Closes the connections, except tunnels, that follow a data store, because a replaced process no longer
     * learns its writer. Returns whether there were none.
     */
    public synchronized boolean closeTied() {
        return !goAway(connection -> {
            List<TiedTraffic> traffic = new ArrayList<>();
            connection.addFollowersTo(traffic);
            return !connection.isTunnel() && traffic.stream().anyMatch(TiedTraffic::mayHaveToLeave);
        });
    }

    /** Closes the connections that have no request in flight, and returns whether any but tunnels remain. */
    public synchronized boolean closeIdle() {
        boolean _ = goAway(connection -> !connection.isTunnel() && !connection.isBusy());
        AtomicBoolean remains = new AtomicBoolean();
        onEachWorker(worker -> {
            if (worker.connections().stream().anyMatch(connection -> !connection.isTunnel())) {
                remains.set(true);
            }
        });
        return remains.get();
    }

    /** Begins to close the tunnels, and returns whether there were none. */
    public synchronized boolean closeTunnels() {
        return !goAway(ProxyWorker.Drainable::isTunnel);
    }

    /**
     * Waits for the tunnels that {@link #drainRequests} has left, then closes them. A WebSocket first gets a Close
     * frame with the status 1001, and up to two more seconds for the closing handshake.
     *
     * @return whether all ended by themselves
     */
    public synchronized boolean drainTunnels(Duration timeout) throws InterruptedException {
        return drainTunnels(timeout, CLOSE_HANDSHAKE_TIMEOUT);
    }

    synchronized boolean drainTunnels(Duration timeout, Duration handshakeTimeout) throws InterruptedException {
        boolean ended = awaitDrained(timeout) || closeTunnels();
        if (!ended) {
            awaitDrained(handshakeTimeout);
        }
        onEachWorker(ProxyWorker::closeConnections);
        return ended;
    }

    /** Returns whether all connections closed within the timeout. */
    public boolean awaitDrained(Duration timeout) throws InterruptedException {
        CountDownLatch busy = new CountDownLatch(workers.size());
        onEachWorker(worker -> worker.whenDrained(busy::countDown));
        return busy.await(timeout.toNanos(), TimeUnit.NANOSECONDS);
    }

    /** Returns whether any of the selected connections was busy. */
    private boolean goAway(Predicate<ProxyWorker.Drainable> selected) {
        AtomicBoolean anyBusy = new AtomicBoolean();
        onEachWorker(worker -> {
            if (worker.goAway(selected)) {
                anyBusy.set(true);
            }
        });
        return anyBusy.get();
    }

    /** Closes all sockets and connections without draining, and stops the event loops. */
    @Override
    public synchronized void close() {
        prober.close();
        pools.close();
        onEachWorker(worker -> {
            worker.closeListenSockets();
            worker.closeConnections();
            worker.flushAccessLog();
            worker.release();
        });
        sockets.files().retain(List.of());
        group.shutdownGracefully(0, 5, TimeUnit.SECONDS).awaitUninterruptibly(10, TimeUnit.SECONDS);
    }

    private Layer4Listeners layer4(ProxyWorker worker) {
        return layer4.get(worker.index());
    }

    /** Runs on each worker's loop, one after another, and waits. */
    private void onEachWorker(Consumer<ProxyWorker> task) {
        for (ProxyWorker worker : workers) {
            await(worker.loop().submit(() -> task.accept(worker)));
        }
    }

    private static void await(Future<?> future) {
        boolean interrupted = false;
        try {
            while (true) {
                try {
                    future.get();
                    return;
                } catch (InterruptedException _) {
                    interrupted = true;
                } catch (ExecutionException e) {
                    throw new IllegalStateException(e.getCause());
                }
            }
        } finally {
            if (interrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }
}
