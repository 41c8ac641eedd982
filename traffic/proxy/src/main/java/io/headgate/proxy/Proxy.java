package io.headgate.proxy;

import io.headgate.balance.BalanceEvent;
import io.headgate.balance.EndpointHealth;
import io.headgate.handover.InheritedSockets;
import io.headgate.proxy.accesslog.AccessLog;
import io.headgate.proxy.accesslog.ExchangeObserver;
import io.headgate.proxy.exchange.OutboundRequest;
import io.headgate.proxy.health.HealthFeed;
import io.headgate.proxy.health.HealthPeers;
import io.headgate.proxy.health.HealthProber;
import io.headgate.proxy.health.HealthUpdate;
import io.headgate.proxy.io.FileDescriptorGuard;
import io.headgate.proxy.io.IoTransport;
import io.headgate.proxy.io.TcpSyscalls;
import io.headgate.proxy.l4.Layer4Listeners;
import io.headgate.proxy.l4.UdpSessionHandover;
import io.headgate.proxy.route.HttpListener;
import io.headgate.proxy.route.Listener;
import io.headgate.proxy.route.ProxySnapshot;
import io.headgate.proxy.route.UdpListener;
import io.headgate.proxy.stats.ProxyEvent;
import io.headgate.proxy.stats.ProxyStats;
import io.headgate.proxy.stats.RoundTripObserver;
import io.headgate.proxy.stats.TlsRejection;
import io.headgate.proxy.tls.ManagedCertificates;
import io.headgate.proxy.upstream.WorkerPool;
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
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The running data plane: the workers, their sockets and the configuration snapshot that they serve.
 *
 * <p>Methods that change something are for one control thread at a time ({@code synchronized}); those that only look
 * are for any thread. None may be called from an event loop.
 */
public final class Proxy implements AutoCloseable {
    /** For the rest of a frame and a round trip; well within the six seconds that a process has after its drain. */
    private static final Duration CLOSE_HANDSHAKE_TIMEOUT = Duration.ofSeconds(2);

    private static final Duration FOLLOW_TIMEOUT = Duration.ofSeconds(5);

    private final IoTransport transport;
    private final MultiThreadIoEventLoopGroup group;
    private final List<ProxyWorker> workers = new ArrayList<>();
    /** By worker index. */
    private final List<Layer4Listeners> layer4;

    private final AtomicInteger outboundRequests = new AtomicInteger();

    private final ProxyEvent.Sink events;
    private final HealthFeed health = new HealthFeed();
    private final HealthProber prober;
    private final EventThrottle<HealthPeers.Endpoint> tlsFailures = new EventThrottle<>();
    private final EventThrottle<HealthPeers.Endpoint> connectFailures = new EventThrottle<>();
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

    /**
     * @param workers event loops, {@code 1..}; each is one thread
     * @param events receives what an operator wants to read about; called on any thread
     * @throws IllegalStateException if the transport cannot be used on this machine
     */
    public Proxy(int workers, IoTransport transport, ProxyEvent.Sink events) {
        if (workers < 1) {
            throw new IllegalArgumentException("workers: " + workers + " (expected: 1..)");
        }
        synchronized (IoTransport.BEGINNING) {
            String unavailability = transport.unavailability();
            if (!unavailability.isEmpty()) {
                throw new IllegalStateException("transport " + transport + ": " + unavailability);
            }
            this.transport = transport.resolve();
            this.events = events;
            group = new MultiThreadIoEventLoopGroup(
                    workers, new DefaultThreadFactory("headgate-worker"), this.transport.ioHandlerFactory());
            SecureRandom seeds = new SecureRandom();
            FileDescriptorGuard descriptors = new FileDescriptorGuard(FileDescriptorGuard.allowed(), events);
            for (int i = 0; i < workers; i++) {
                EventLoop loop = group.next();
                this.workers.add(new ProxyWorker(
                        i,
                        workers,
                        loop,
                        this.transport,
                        this::tell,
                        descriptors,
                        HttpConnectionFactory::new,
                        seeds.nextLong()));
            }
            layer4 = this.workers.stream().map(Layer4Listeners::new).toList();
            sockets = new ListenSocketFactory(this.workers, layer4, this.transport, group);
            health.listen(Runnable::run, this::tellWorkers);
            prober = new HealthProber(health, this::acquitted, this.transport);
        }
    }

    public IoTransport transport() {
        return transport;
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

    /** The snapshot that every worker serves. */
    public ProxySnapshot snapshot() {
        return snapshot;
    }

    /**
     * Goes on where another process has been until now: from the next swap on, listeners whose addresses are among its
     * {@code sockets} take these, and endpoints begin with the health that it has found. Needs epoll.
     *
     * @param sockets stay the caller's, who closes those that nobody has taken
     */
    public synchronized void succeed(InheritedSockets sockets, Map<HealthPeers.Endpoint, EndpointHealth> found) {
        if (transport != IoTransport.EPOLL) {
            throw new IllegalStateException(
                    "a socket handover needs the epoll transport, but the transport is " + transport);
        }
        this.sockets.succeed(sockets);
        prober.begin(found);
    }

    /** What the health checks have found of each endpoint, for the process that comes after this one. */
    public Map<HealthPeers.Endpoint, EndpointHealth> foundHealth() {
        return prober.found();
    }

    /**
     * Makes {@code next} the configuration in force: new listeners are bound first, then every worker swaps between two
     * events, then listeners that are gone are closed. Connections of listeners that stay are not touched.
     *
     * @throws IOException if a new listener cannot be bound; then nothing has changed
     */
    public void swap(ProxySnapshot next) throws IOException {
        swap(next, Duration.ZERO);
    }

    /**
     * Like {@link #swap(ProxySnapshot)}, and {@linkplain #awaitFirstHealth waits for the first health checks} before
     * new listeners accept. Clients that connect in the meantime wait in the sockets' backlog.
     */
    public void swap(ProxySnapshot next, Duration firstHealthTimeout) throws IOException {
        adopt(next, firstHealthTimeout);
        events.accept(new ProxyEvent.Swapped(next.revision()));
    }

    /**
     * As {@link #swap}, for the configuration in force whose pools have other endpoints: that is no news for people.
     *
     * @throws IOException as there
     */
    public void refill(ProxySnapshot next) throws IOException {
        adopt(next, Duration.ZERO);
    }

    private synchronized void adopt(ProxySnapshot next, Duration firstHealthTimeout) throws IOException {
        ProxySnapshot before = snapshot;
        int listeners = next.listeners().size();
        String shortage = FileDescriptorGuard.shortage(
                listeners, listeners * (transport.sharesPorts() ? workers.size() : 1), FileDescriptorGuard.allowed());
        if (shortage != null) {
            throw new IOException("listeners: " + shortage);
        }
        Map<String, Listener> old = new HashMap<>();
        before.listeners().forEach(listener -> old.put(listener.name(), listener));
        List<Listener> opened = new ArrayList<>();
        List<Listener> closed = new ArrayList<>(before.listeners());
        for (Listener listener : next.listeners()) {
            Listener same = old.get(listener.name());
            if (same != null && same.sharesSocketsWith(listener)) {
                closed.remove(same);
            } else {
                opened.add(listener);
            }
        }
        for (Listener listener : opened) {
            if (before.listeners().stream().noneMatch(other -> isOnPortOf(other, listener))) {
                sockets.requireFree(listener);
            }
        }
        List<ListenSocketFactory.Bound> bound = new ArrayList<>();
        // A listener that moves keeps its name, so its old sockets are remembered before the new ones take their place.
        try {
            for (Listener listener : opened) {
                sockets.bind(listener, bound);
            }
        } catch (IOException e) {
            bound.forEach(socket -> await(socket.worker().loop().submit(socket.entrance()::close)));
            sockets.files().retain(before.listeners());
            throw e;
        }
        if (transport.servesLayer4() && next.listeners().stream().anyMatch(Proxy::passesThrough)) {
            // Linking takes tens of milliseconds the first time, which no event loop has.
            var _ = new TcpSyscalls();
        }
        onEachWorker(worker -> {
            worker.adopt(next);
            layer4(worker).adopt(next);
        });
        for (Listener listener : closed) {
            onEachWorker(worker -> worker.stopListening(listener.name()));
        }
        sockets.files().retain(next.listeners());
        // Every worker has to know an endpoint before it is told of it.
        health.cover(next.pools());
        prober.adopt(next);
        if (!bound.isEmpty() || firstHealthTimeout.isPositive()) {
            awaitKnownHealth(firstHealthTimeout);
        }
        for (ListenSocketFactory.Bound socket : bound) {
            await(socket.worker().loop().submit(() -> socket.worker().open(socket.listener(), socket.entrance())));
        }
        snapshot = next;
    }

    /** Waits until the workers know the health that a previous process found, and then for the first checks. */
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

    /** A port of UDP is another than that of TCP. */
    private static boolean isOnPortOf(Listener other, Listener listener) {
        return other.bind().equals(listener.bind()) && other instanceof UdpListener == listener instanceof UdpListener;
    }

    /**
     * The address a listener is bound to, with its real port. For any thread but an event loop, also while draining.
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

    /** Tells whoever listens how endpoints stand, the workers first. */
    public HealthFeed health() {
        return health;
    }

    /**
     * Waits until the first check of every endpoint has been answered, and everybody who listens to {@link #health} has
     * heard what that has shown, at most {@code patience}.
     *
     * @return whether it is so
     */
    public boolean awaitFirstHealth(Duration patience) throws InterruptedException {
        long deadlineNanos = System.nanoTime() + patience.toNanos();
        boolean all = prober.awaitFirstAnswers(patience)
                && health.awaitHeard(Duration.ofNanos(Math.max(0, deadlineNanos - System.nanoTime())));
        // A verdict reaches a worker as a task: behind this one every worker knows.
        onEachWorker(_ -> {});
        return all;
    }

    /** Shares health checks with others, from the next swap on. */
    public void shareHealth(HealthPeers peers) {
        prober.share(peers);
    }

    /** Others have found something new of these endpoints. Does not wait. */
    public void hearOfHealth(Set<HealthPeers.Endpoint> endpoints) {
        prober.hear(endpoints);
    }

    /** Other nodes are there than before: who checks what is asked anew. Does not wait. */
    public void divideHealthChecks() {
        prober.divide();
    }

    /** What workers tell: to the prober what it has to know, to people what they have not just heard. */
    private void tell(ProxyEvent event) {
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

    /** In the order in which they are found: each loop takes its tasks in turn. */
    private void tellWorkers(List<HealthUpdate> verdicts) {
        for (ProxyWorker worker : workers) {
            worker.loop().execute(() -> {
                for (HealthUpdate verdict : verdicts) {
                    HealthPeers.Endpoint endpoint = verdict.endpoint();
                    worker.pools().healthChecked(endpoint.pool(), endpoint.id(), verdict.to(), verdict.why());
                }
            });
        }
    }

    /**
     * Releases requests that filters hold in the queue of that name: up to {@code most} on each event loop, in order of
     * arrival. Any thread except an event loop may call this, also during a drain.
     */
    public void admit(String queue, int most) {
        onEachWorker(worker -> worker.held().admit(queue, most, System.nanoTime()));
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

    /** Sends a request to a pool, on the next event loop in turn. Never blocks; any thread may call this. */
    public void send(OutboundRequest request) {
        request.startOn(workers.get(Math.floorMod(outboundRequests.getAndIncrement(), workers.size())));
    }

    private void acquitted(HealthPeers.Endpoint endpoint, long begunNanos) {
        for (ProxyWorker worker : workers) {
            worker.loop().execute(() -> {
                WorkerPool pool = worker.findPool(endpoint.pool());
                if (pool != null) {
                    pool.checkPassed(endpoint.id(), begunNanos);
                }
            });
        }
    }

    /**
     * Logs requests to {@code log} from now on, or nowhere. What went to the log before has been handed over when this
     * returns.
     */
    public synchronized void logTo(@Nullable AccessLog log) {
        onEachWorker(worker -> worker.logTo(log));
    }

    /** Has each event loop tell a watch of its own how requests end, from now on. */
    public synchronized void watchExchanges(Supplier<ExchangeObserver> each) {
        onEachWorker(worker -> worker.watchExchanges(each.get()));
    }

    /**
     * Tells {@code times} of one in {@value RoundTripObserver#SAMPLED} connections from now on, or nobody. Needs epoll:
     * the others do not say.
     */
    public synchronized void measureHandshakes(@Nullable RoundTripObserver times) {
        onEachWorker(worker -> worker.measureHandshakes(times));
    }

    /** Counters as of now. For any thread but an event loop, also while draining. */
    public ProxyStats stats() {
        ProxyStats total = new ProxyStats();
        onEachWorker(worker -> worker.addTo(total));
        return total;
    }

    /**
     * Reads no datagrams of UDP listeners any more, nor of their endpoints, until {@link #resumeDatagrams}. Gives their
     * clients, whose sockets stay this process's.
     */
    public synchronized List<UdpSessionHandover> pauseDatagrams() {
        List<UdpSessionHandover> clients = new ArrayList<>();
        onEachWorker(worker -> layer4(worker).pauseDatagrams(clients));
        return List.copyOf(clients);
    }

    /**
     * Reads datagrams again, or for the first time after {@link #succeed}.
     *
     * @param clients of another process, whose sockets are owned from now on; a client whose endpoint is not there any
     *     more gets another one with its next datagram
     */
    public synchronized void resumeDatagrams(List<UdpSessionHandover> clients) {
        List<UdpSessionHandover> left = new ArrayList<>(clients);
        // As they were heard of, whichever worker had them.
        left.sort(Comparator.comparingLong(UdpSessionHandover::idleMillis).reversed());
        onEachWorker(worker -> layer4(worker).resumeDatagrams(left));
        for (UdpSessionHandover client : left) {
            try {
                new FileDescriptor(client.descriptor()).close();
            } catch (IOException _) {
                // It is gone, as it should be.
            }
        }
    }

    /**
     * Leaves every address to the process that has taken its sockets over: accepts nobody any more, and closes nothing
     * that clients wait at. What is under way goes on; {@link #drain} is due next.
     */
    public synchronized void leave() {
        onEachWorker(worker -> {
            layer4(worker).releaseSessions();
            worker.closeEntrances();
        });
        sockets.files().leave();
    }

    /**
     * Stops accepting, tells every client to go elsewhere ({@code Connection: close}, GOAWAY), and waits until all have
     * gone. An HTTP/1 client is told with its next response, so that one that is idle is waited for as well.
     *
     * @param patience connections that are still open after this are closed
     * @return whether nothing was cut off
     */
    public synchronized boolean drain(Duration patience) throws InterruptedException {
        boolean requestsEnded = drainRequests(patience);
        return drainTunnels(Duration.ZERO) && requestsEnded;
    }

    /** Like {@link #drain}, but leaves WebSockets and other tunnels open for {@link #drainTunnels}. */
    public synchronized boolean drainRequests(Duration timeout) throws InterruptedException {
        onEachWorker(ProxyWorker::closeEntrances);
        sockets.files().retain(List.of());
        onEachWorker(ProxyWorker::drain);
        return awaitDrained(timeout) || !goAway(connection -> !connection.isTunnel());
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
        boolean ended = awaitDrained(timeout) || !goAway(ProxyWorker.Drainable::isTunnel);
        if (!ended) {
            awaitDrained(handshakeTimeout);
        }
        onEachWorker(ProxyWorker::closeConnections);
        return ended;
    }

    /** Returns whether all connections closed within the timeout. */
    private boolean awaitDrained(Duration timeout) throws InterruptedException {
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

    /** Closes everything at once. */
    @Override
    public synchronized void close() {
        prober.close();
        onEachWorker(worker -> {
            worker.closeEntrances();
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
