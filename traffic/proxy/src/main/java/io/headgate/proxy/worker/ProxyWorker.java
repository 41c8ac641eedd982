package io.headgate.proxy.worker;

import io.headgate.balance.StickyCookieCodec;
import io.headgate.balance.StickyCookies;
import io.headgate.balance.TriedEndpoints;
import io.headgate.http.HostTable;
import io.headgate.http.Http2HeadTranslator;
import io.headgate.http.RequestPath;
import io.headgate.http.ResponseHead;
import io.headgate.http.Trailers;
import io.headgate.proxy.accesslog.AccessLogPlan;
import io.headgate.proxy.accesslog.AccessLogWriter;
import io.headgate.proxy.accesslog.CompletedExchange;
import io.headgate.proxy.accesslog.ExchangeObserver;
import io.headgate.proxy.filter.NodeBudget;
import io.headgate.proxy.filter.SharedResources;
import io.headgate.proxy.filter.WorkerLocal;
import io.headgate.proxy.io.FileDescriptorGuard;
import io.headgate.proxy.io.IoTransport;
import io.headgate.proxy.io.SplicePipe;
import io.headgate.proxy.io.TimerWheel;
import io.headgate.proxy.io.TransferBuffers;
import io.headgate.proxy.memory.WorkerMemory;
import io.headgate.proxy.message.ByteSink;
import io.headgate.proxy.message.HeaderEdits;
import io.headgate.proxy.message.LocalResponse;
import io.headgate.proxy.route.HttpListener;
import io.headgate.proxy.route.Listener;
import io.headgate.proxy.route.ProxySnapshot;
import io.headgate.proxy.route.Route;
import io.headgate.proxy.route.VirtualHost;
import io.headgate.proxy.stats.ConnectionActivity;
import io.headgate.proxy.stats.ListenerStats;
import io.headgate.proxy.stats.ProxyEvent;
import io.headgate.proxy.stats.ProxyStats;
import io.headgate.proxy.stats.RoundTripObserver;
import io.headgate.proxy.stats.RouteStats;
import io.headgate.proxy.tls.ManagedCertificates;
import io.headgate.proxy.tls.SessionTickets;
import io.headgate.proxy.trace.RequestWatcher;
import io.headgate.proxy.trace.TracePlan;
import io.headgate.proxy.upstream.ConnectionFactory;
import io.headgate.proxy.upstream.Pool;
import io.headgate.proxy.upstream.SharedPools;
import io.headgate.proxy.upstream.TiedTraffic;
import io.headgate.proxy.upstream.UpstreamStream;
import io.headgate.proxy.upstream.WorkerPool;
import io.headgate.proxy.upstream.WorkerPools;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.Channel;
import io.netty.channel.EventLoop;
import io.netty.channel.IoEventLoop;
import io.netty.channel.epoll.EpollSocketChannel;
import io.netty.handler.codec.DecoderException;
import io.netty.util.AttributeKey;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.function.IntSupplier;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One event loop of the proxy and everything that it owns: listeners, pools, connections, timers, scratch buffers and
 * counters. No other thread touches them; {@code Proxy} submits tasks to the loop.
 */
public final class ProxyWorker {
    private static final Logger log = LoggerFactory.getLogger(ProxyWorker.class);
    private static final AttributeKey<Boolean> HAS_FAILED = AttributeKey.valueOf(ProxyWorker.class, "hasFailed");

    /** The read size for relayed connections: large enough for bulk transfers, small enough for the CPU's L2 cache. */
    static final int RELAY_BYTES = 128 * 1024;

    private static final long SAMPLE_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** Half of the 256 pipes of this size that Linux allows an unprivileged user: a handover runs two processes. */
    private static final int SPLICE_PIPES = 128;

    private static final int IDLE_PIPE_SECONDS = 5;

    private final int index;
    private final EventLoop loop;
    private final ProxyEvent.Sink events;
    private final FileDescriptorGuard descriptors;
    private final SharedResources shared;
    private final WorkerMemory memory;
    private final TransferBuffers buffers;
    private final TimerWheel wheel;
    private final HeldRequests held;
    private FilterChain filterChain = new FilterChain(this);
    private ResponsePhase responsePhase = new ResponsePhase();
    private final IdentityHashMap<WorkerLocal<?>, Object> locals = new IdentityHashMap<>();
    private boolean isTicking;
    private final ByteBufAllocator allocator;

    private final ByteSink headSink = new ByteSink(4096);
    private final ByteSink cookieSink = new ByteSink(256);
    private final ResponseHead responseHead = new ResponseHead(UpstreamStream.RESPONSE_HEAD_LIMITS);
    private final Http2HeadTranslator http2Translator = new Http2HeadTranslator();
    private final RequestPath requestPath = new RequestPath();
    private final Trailers trailers = new Trailers();
    private byte[] headBytes = new byte[8192];
    private byte[] pathScratch = new byte[1024];
    private final SplittableRandom random;
    private final TriedEndpoints nothingTried = new TriedEndpoints();
    /** Allocated on first use. */
    private @Nullable ByteBuf relayBuffer;
    /** Allocated on first use. */
    private @Nullable ByteBuf datagramBuffer;

    private final SplicePipe.Pool splicePipes;

    private final Map<String, HttpWorkerListener> listeners = new HashMap<>();
    private final Map<String, ListenSocket> listenSockets = new HashMap<>();
    private final WorkerPools pools;
    private HeaderEdits identityHeaders = HeaderEdits.NONE;
    private final Map<String, ListenerStats> listenerStats = new HashMap<>();
    private final Map<RouteKey, RouteStats> routeStatsByKey = new HashMap<>();
    private final IdentityHashMap<Route, RouteStats> routeStats = new IdentityHashMap<>();

    private long adoptedNanos;

    /** Null until a configuration has a backend canary. */
    private @Nullable WorkerCanaries canaries;

    /** Whether {@link #routeStatsByKey} may have counters of removed routes. */
    private boolean hasStaleRouteStats;

    /** The size of {@link #routeStatsByKey} when it last had none. */
    private int currentRouteStats;

    private final Set<Drainable> connections = new LinkedHashSet<>();
    private boolean draining;
    private boolean keepsRelays;
    /** Runs once when the last connection has closed; set while draining. */
    private @Nullable Runnable whenDrained;

    /** Null until the node manages certificates. Written once by {@code Proxy}, on any thread. */
    private volatile @Nullable ManagedCertificates managedCertificates;

    /** Null until the node has session ticket keys. Written once by {@code Proxy}, on any thread. */
    private volatile @Nullable SessionTickets sessionTickets;

    private long connectionErrors;
    private @Nullable AccessLogWriter accessLog;
    /** The logs that begin with the snapshot of {@link #nextLogsRevision}, which is -1 if no change is pending. */
    private @Nullable AccessLogPlan nextLogs;

    private long nextLogsRevision = -1;
    private Set<String> secretParameters = Set.of();
    private @Nullable ExchangeObserver exchangeObserver;
    private @Nullable TracePlan tracePlan;
    private @Nullable RequestWatcher requestWatcher;
    /** The earliest time at which another successful request is sampled. Shared by all workers. */
    private final AtomicLong nextSampleNanos;

    private @Nullable RoundTripObserver roundTripObserver;

    /** A client connection that takes part in a graceful shutdown. */
    public interface Drainable {
        /** Closes the connection as soon as its requests in flight have completed. */
        void drain();

        /** Returns whether closing the connection would abort work in flight. */
        default boolean isBusy() {
            return true;
        }

        /** Whether it is an HTTP connection whose listener is no longer configured. */
        default boolean isListenerRemoved() {
            return false;
        }

        /** Whether it is an HTTP connection that has been upgraded. */
        default boolean isTunnel() {
            return false;
        }

        /** Closes the connection, or begins the closing handshake if its protocol has one. */
        default void goAway() {
            disconnect();
        }

        /** Adds its requests, relays or sessions to {@code all}. */
        default void addFollowersTo(List<TiedTraffic> all) {}

        /** Adds its state to {@code total} if it is an HTTP connection. */
        default void addTo(ConnectionActivity total) {}

        /** Passes its HTTP requests in flight to {@code visitor}. */
        default void visitRequests(OpenRequestVisitor visitor) {}

        /** Closes the connection immediately. */
        void disconnect();
    }

    private record RouteKey(String host, String route) {}

    public ProxyWorker(
            int index,
            EventLoop loop,
            IoTransport transport,
            ProxyEvent.Sink events,
            FileDescriptorGuard descriptors,
            SharedPools sharedPools,
            SharedResources shared,
            Function<ProxyWorker, ConnectionFactory> upstreamConnections,
            long randomSeed) {
        this.index = index;
        this.loop = loop;
        this.events = events;
        this.descriptors = descriptors;
        this.shared = shared;
        memory = new WorkerMemory(shared.memory(), System.nanoTime());
        buffers = new TransferBuffers(shared.memory());
        held = new HeldRequests(this, shared);
        splicePipes = shared.get(SplicePipe.Pool.class, "relays", () -> new SplicePipe.Pool(SPLICE_PIPES));
        nextSampleNanos = shared.get(AtomicLong.class, "next sample", () -> new AtomicLong(System.nanoTime()));
        random = new SplittableRandom(randomSeed);
        allocator = ByteBufAllocator.DEFAULT;
        wheel = new TimerWheel(System.nanoTime());
        pools = new WorkerPools(
                index, sharedPools, loop, transport, buffers, wheel, events, random, upstreamConnections.apply(this));
    }

    /** Starts the timer wheel. No timers exist before the first listener or pool, so the loop can sleep until then. */
    private void startTicking() {
        if (!isTicking) {
            isTicking = true;
            tick();
            loop.scheduleAtFixedRate(this::tick, TimerWheel.TICK_MILLIS, TimerWheel.TICK_MILLIS, TimeUnit.MILLISECONDS);
            if (index == 0) {
                loop.scheduleWithFixedDelay(splicePipes::trim, IDLE_PIPE_SECONDS, IDLE_PIPE_SECONDS, TimeUnit.SECONDS);
            }
        }
    }

    /** Advances the timer wheel. An exception from one timer must not cancel the periodic task that drives all. */
    private void tick() {
        try {
            long nowNanos = System.nanoTime();
            memory.tick(nowNanos);
            wheel.advance(nowNanos);
        } catch (RuntimeException e) {
            connectionError(e);
        }
    }

    public int index() {
        return index;
    }

    public SharedResources shared() {
        return shared;
    }

    public WorkerMemory memory() {
        return memory;
    }

    public TransferBuffers buffers() {
        return buffers;
    }

    public EventLoop loop() {
        return loop;
    }

    /** Returns {@link #loop} for callers that register their own I/O handles. */
    public IoEventLoop ioLoop() {
        return (IoEventLoop) loop;
    }

    /** Returns a cached monotonic time, up to {@value TimerWheel#TICK_MILLIS} ms old, without reading the clock. */
    public long recentNanos() {
        return wheel.recentNanos();
    }

    public TimerWheel wheel() {
        return wheel;
    }

    public WorkerPools pools() {
        return pools;
    }

    public HeldRequests held() {
        return held;
    }

    public FilterChain filterChain() {
        return filterChain;
    }

    public ResponsePhase responsePhase() {
        return responsePhase;
    }

    /** Returns this worker's state for {@code key}, which is created at the first call. */
    public <T> T local(WorkerLocal<T> key) {
        Object state = locals.get(key);
        if (state == null) {
            state = key.create(loop, shared);
            locals.put(key, state);
        }
        return key.cast(state);
    }

    public @Nullable ManagedCertificates managedCertificates() {
        return managedCertificates;
    }

    /** Makes this worker's listeners serve these certificates and challenges. Any thread may call this. */
    public void serve(ManagedCertificates certificates) {
        managedCertificates = certificates;
    }

    public @Nullable SessionTickets sessionTickets() {
        return sessionTickets;
    }

    /** Makes this worker's listeners use these session ticket keys. Any thread may call this. */
    public void use(SessionTickets tickets) {
        sessionTickets = tickets;
    }

    public ByteBufAllocator allocator() {
        return allocator;
    }

    public boolean draining() {
        return draining;
    }

    // -----------------------------------------------------------------------------------------------------------------
    // Configuration.

    /** Swaps to {@code next}: routes and pools at once. {@code Proxy} handles sockets and layer 4. */
    public void adopt(ProxySnapshot next) {
        if (!next.listeners().isEmpty() || !next.pools().isEmpty()) {
            startTicking();
        }
        long nowNanos = System.nanoTime();
        adoptedNanos = nowNanos;
        boolean tiesChanged = pools.writers().adopt(next.ties());
        Set<String> removedPools = pools.adopt();
        // Both refer to the route of their last request, so an idle worker would keep its maps in memory.
        filterChain = new FilterChain(this);
        responsePhase = new ResponsePhase();
        identityHeaders = next.identityHeaders();
        secretParameters = next.secretParameters();
        if (next.revision() == nextLogsRevision) {
            logBy(nextLogs);
        }
        maskSecretParameters();
        List<HostTable<VirtualHost>> hostsBefore = hostTables();
        adoptListeners(next);
        dropUnconfiguredListenerStats(next);
        if (!hostTables().equals(hostsBefore)) {
            hostsChanged();
        }
        // These steps come last, because responding to a client may start its next request synchronously.
        if (tiesChanged) {
            enforceTies();
        }
        held.poolsRemoved(removedPools, nowNanos);
    }

    /** Returns whether a time is before the last {@link #adopt}. */
    public boolean isBeforeSwap(long nanos) {
        return nanos - adoptedNanos < 0;
    }

    /** Applies {@code Proxy.followWriters}. */
    public void followWriters(Map<String, String> siteByDataStore) {
        if (pools.writers().record(siteByDataStore)) {
            enforceTies();
        }
    }

    private void enforceTies() {
        List<TiedTraffic> followers = new ArrayList<>();
        connections.forEach(connection -> connection.addFollowersTo(followers));
        pools.writers().enforce(followers, this::connectionError);
        pools.writersChanged();
    }

    /** Returns the {@link ProxySnapshot#identityHeaders} of the active snapshot. */
    public HeaderEdits identityHeaders() {
        return identityHeaders;
    }

    private void adoptListeners(ProxySnapshot next) {
        Map<String, HttpWorkerListener> old = new HashMap<>(listeners);
        listeners.clear();
        for (Listener listener : next.listeners()) {
            if (listener instanceof HttpListener http) {
                HttpWorkerListener same = old.remove(http.name());
                if (same == null) {
                    same = new HttpWorkerListener(http, listenerStats(http.name()), listenerConnections(http.name()));
                } else {
                    same.adopt(http);
                }
                listeners.put(http.name(), same);
            }
        }
        if (!old.isEmpty()) {
            // Otherwise a client could keep using the removed routes indefinitely over a busy connection.
            old.values().forEach(HttpWorkerListener::remove);
            connections().stream().filter(Drainable::isListenerRemoved).forEach(Drainable::drain);
        }
    }

    /** Keeps counters from piling up over reloads. A removed listener's stay until its last connection has closed. */
    private void dropUnconfiguredListenerStats(ProxySnapshot next) {
        Set<String> names = next.listeners().stream().map(Listener::name).collect(Collectors.toSet());
        names.forEach(this::listenerStats);
        listenerStats.forEach((name, stats) -> stats.configured = names.contains(name));
        listenerStats.values().removeIf(ListenerStats::gone);
    }

    /**
     * Finding the counters of removed routes visits every route, which is too slow for the event loop when thousands of
     * routes change often. It waits until the counters are read or their number has doubled.
     */
    private void hostsChanged() {
        if (canaries != null) {
            canaries.hostsChanged();
        }
        routeStats.clear();
        hasStaleRouteStats = true;
        if (routeStatsByKey.size() > 2 * currentRouteStats) {
            dropUnconfiguredRouteStats();
        }
    }

    private void dropUnconfiguredRouteStats() {
        // Only routes that have had a request have counters.
        Set<RouteKey> gone = new HashSet<>(routeStatsByKey.keySet());
        for (HostTable<VirtualHost> table : hostTables()) {
            for (VirtualHost host : table.all()) {
                if (!gone.isEmpty()) {
                    host.routes().all().forEach(route -> gone.remove(new RouteKey(route.host(), route.name())));
                    host.byName().values().forEach(route -> gone.remove(new RouteKey(route.host(), route.name())));
                }
            }
        }
        gone.forEach(routeStatsByKey::remove);
        hasStaleRouteStats = false;
        currentRouteStats = routeStatsByKey.size();
    }

    private List<HostTable<VirtualHost>> hostTables() {
        return listeners.values().stream().map(each -> each.listener().hosts()).toList();
    }

    /** Returns the count of a listener's connections on all workers. */
    public NodeBudget listenerConnections(String name) {
        return shared.budget("connections " + name);
    }

    public ListenerStats listenerStats(String name) {
        return listenerStats.computeIfAbsent(name, _ -> new ListenerStats());
    }

    /** Returns the listener, or null if a swap has just removed it; its socket may still accept a connection. */
    public @Nullable HttpWorkerListener listener(String name) {
        return listeners.get(name);
    }

    /** Returns the pool, or null if the active configuration no longer has it. */
    public @Nullable WorkerPool findPool(String name) {
        return pools.find(name);
    }

    public WorkerPool pool(String name) {
        WorkerPool workerPool = pools.find(name);
        if (workerPool == null) {
            throw new IllegalStateException("no pool " + name);
        }
        return workerPool;
    }

    public RouteStats routeStats(Route route) {
        RouteStats stats = routeStats.get(route);
        if (stats == null) {
            stats = routeStatsByKey.computeIfAbsent(new RouteKey(route.host(), route.name()), _ -> new RouteStats());
            routeStats.put(route, stats);
        }
        return stats;
    }

    public WorkerCanaries canaries() {
        if (canaries == null) {
            canaries = new WorkerCanaries();
        }
        return canaries;
    }

    public void publish(ProxyEvent event) {
        events.accept(event);
    }

    // -----------------------------------------------------------------------------------------------------------------
    // Sockets.

    /** Registers the socket under the listener's name and starts accepting on it. */
    public void open(String listener, ListenSocket listenSocket) {
        listenSockets.put(listener, listenSocket);
        listenSocket.open();
    }

    public @Nullable InetSocketAddress localAddress(String listener) {
        ListenSocket listenSocket = listenSockets.get(listener);
        return listenSocket == null ? null : listenSocket.localAddress();
    }

    /** Closes the socket of a listener that was removed or has changed address. */
    public void stopListening(String listener) {
        ListenSocket listenSocket = listenSockets.remove(listener);
        if (listenSocket != null) {
            listenSocket.remove();
        }
    }

    /** Stops accepting on all listeners. {@link #localAddress} still returns their addresses. */
    public void closeListenSockets() {
        listenSockets.values().forEach(ListenSocket::close);
    }

    /** Returns a copy of the open client connections. */
    public List<Drainable> connections() {
        return List.copyOf(connections);
    }

    /** Passes all HTTP requests in flight to {@code visitor}. Visits each connection. */
    public void visitRequests(OpenRequestVisitor visitor) {
        connections.forEach(connection -> connection.visitRequests(visitor));
    }

    public void opened(Drainable connection) {
        connections.add(connection);
    }

    public void closed(Drainable connection) {
        connections.remove(connection);
        notifyIfDrained();
    }

    /** Logs an error and counts its connection, but only once: a broken connection fails each of its queued writes. */
    public void connectionError(Channel connection, Throwable cause) {
        if (connection.attr(HAS_FAILED).setIfAbsent(true) == null) {
            connectionErrors++;
        }
        logError(cause);
    }

    /** Logs and counts an error that no connection's pipeline reports, such as a failed accept. */
    public void connectionError(Throwable cause) {
        connectionErrors++;
        logError(cause);
    }

    private static void logError(Throwable cause) {
        // Errors that a peer can trigger are logged at debug level, so that it cannot flood the log.
        if (cause instanceof IOException || cause instanceof DecoderException) {
            log.debug("connection error", cause);
        } else {
            log.warn("connection error", cause);
        }
    }

    /** Stops taking new work on every connection. */
    public void drain() {
        draining = true;
        pools.drain();
        for (Drainable connection : List.copyOf(connections)) {
            connection.drain();
        }
    }

    /** Lets TCP connections outlast the drain timeouts of their listeners, until {@link #goAway}. */
    public void keepRelays() {
        keepsRelays = true;
    }

    public boolean keepsRelays() {
        return keepsRelays;
    }

    /** Runs {@code whenDone} on this loop, once, when no connection is open; it replaces an earlier callback. */
    public void whenDrained(Runnable whenDone) {
        whenDrained = whenDone;
        notifyIfDrained();
    }

    private void notifyIfDrained() {
        Runnable callback = whenDrained;
        if (callback != null && connections.isEmpty()) {
            whenDrained = null;
            callback.run();
        }
    }

    /** Calls {@link Drainable#goAway} on the selected connections, and returns whether any was busy. */
    public boolean goAway(Predicate<Drainable> selected) {
        List<Drainable> leaving = connections.stream().filter(selected).toList();
        boolean anyBusy = leaving.stream().anyMatch(Drainable::isBusy);
        leaving.forEach(Drainable::goAway);
        return anyBusy;
    }

    public void closeConnections() {
        for (Drainable connection : List.copyOf(connections)) {
            connection.disconnect();
        }
        pools.retire();
    }

    // -----------------------------------------------------------------------------------------------------------------
    // Round trips.

    public void measureHandshakes(@Nullable RoundTripObserver rttObserver) {
        roundTripObserver = rttObserver;
    }

    /** Reports the handshake RTT of a newly accepted connection, if it is sampled. */
    public void accepted(Channel channel) {
        if (roundTripObserver != null && channel instanceof EpollSocketChannel socket) {
            sampleHandshake(channel, socket.remoteAddress().getAddress(), () ->
                    (int) socket.tcpInfo().rtt());
        }
    }

    /** Reports the round trip of a new connection if it is among those that are sampled. */
    public void sampleHandshake(Channel channel, InetAddress client, IntSupplier roundTripMicros) {
        RoundTripObserver rttObserver = roundTripObserver;
        if (rttObserver != null && random() % RoundTripObserver.SAMPLED == 0) {
            int micros = roundTripMicros.getAsInt();
            if (micros > 0) {
                new HandshakeSample(rttObserver, client, micros).hold(channel);
            }
        }
    }

    // -----------------------------------------------------------------------------------------------------------------
    // The access log.

    /** Calls {@link #logBy} when the snapshot of that revision is adopted. */
    public void logFrom(long revision, @Nullable AccessLogPlan plan) {
        nextLogsRevision = revision;
        nextLogs = plan;
    }

    /** Flushes the current access logs and switches to those of {@code plan}; null disables logging. */
    public void logBy(@Nullable AccessLogPlan plan) {
        logFrom(-1, /* plan= */ null);
        AccessLogWriter before = accessLog;
        if (before != null) {
            before.flush();
            wheel.remove(before);
        }
        accessLog = plan == null ? null : new AccessLogWriter(wheel, plan);
        maskSecretParameters();
    }

    private void maskSecretParameters() {
        if (accessLog != null) {
            accessLog.maskParameters(secretParameters);
        }
    }

    public @Nullable AccessLogWriter accessLog() {
        return accessLog;
    }

    public void flushAccessLog() {
        AccessLogWriter log = accessLog;
        if (log != null) {
            log.flush();
        }
    }

    public void observeExchanges(ExchangeObserver observer) {
        exchangeObserver = observer;
    }

    /** Returns the observer of completed requests, or null if none is set. */
    public @Nullable ExchangeObserver exchangeObserver() {
        return exchangeObserver;
    }

    public void traceBy(@Nullable TracePlan plan) {
        tracePlan = plan;
    }

    public @Nullable TracePlan tracePlan() {
        return tracePlan;
    }

    public void watchRequests(@Nullable RequestWatcher watcher) {
        requestWatcher = watcher;
    }

    public @Nullable RequestWatcher requestWatcher() {
        return requestWatcher;
    }

    /** Returns the {@link ProxySnapshot#secretParameters} of the active snapshot. */
    public Set<String> secretParameters() {
        return secretParameters;
    }

    /** Returns whether to report a successful request to the observer: at most one per second on the node. */
    public boolean isSampleDue() {
        long dueNanos = nextSampleNanos.get();
        return recentNanos() - dueNanos >= 0
                && nextSampleNanos.compareAndSet(dueNanos, recentNanos() + SAMPLE_INTERVAL_NANOS);
    }

    /** Logs a request whose head could not be read. Of an HTTP/1 head, {@code received[0..length)} has arrived. */
    public void logUnreadable(
            HttpListener listener,
            DownstreamConnection client,
            String protocol,
            int status,
            String reason,
            byte[] received,
            int length) {
        ExchangeObserver observer = exchangeObserver;
        if (observer != null) {
            observer.ended(new CompletedExchange(
                    listener.name(),
                    client.client().retainableAddress(),
                    null,
                    null,
                    null,
                    status,
                    reason,
                    0,
                    CompletedExchange.Request.UNKNOWN,
                    /* detail= */ null));
        }
        AccessLogWriter log = accessLog;
        if (log != null) {
            LocalResponse response = listener.withErrorPage(LocalResponse.error(status, reason));
            log.unreadable(listener, client, protocol, response, received, length);
        }
    }

    // -----------------------------------------------------------------------------------------------------------------
    // Scratch: valid until the next use by the same loop.

    /** Returns the read buffer of layer 4 relays: {@value #RELAY_BYTES} bytes of direct memory. */
    public ByteBuf relayBuffer() {
        ByteBuf buffer = relayBuffer;
        if (buffer == null) {
            buffer = allocator.directBuffer(RELAY_BYTES, RELAY_BYTES);
            relayBuffer = buffer;
        }
        return buffer;
    }

    /** Returns the buffer that UDP listeners receive into, which has a memory address and at least that size. */
    public ByteBuf datagramBuffer(int size) {
        if (datagramBuffer == null || datagramBuffer.capacity() < size) {
            if (datagramBuffer != null) {
                datagramBuffer.release();
            }
            datagramBuffer = allocator.directBuffer(size, size);
        }
        return datagramBuffer;
    }

    public FileDescriptorGuard descriptors() {
        return descriptors;
    }

    public SplicePipe.Pool splicePipes() {
        return splicePipes;
    }

    /** Returns an empty set of tried endpoints, for a first attempt. */
    public TriedEndpoints nothingTried() {
        nothingTried.clear();
        return nothingTried;
    }

    /** Releases the worker's local state, pipes and buffers at shutdown. */
    public void release() {
        locals.forEach(WorkerLocal::close);
        locals.clear();
        splicePipes.close();
        if (datagramBuffer != null) {
            datagramBuffer.release();
            datagramBuffer = null;
        }
        ByteBuf buffer = relayBuffer;
        if (buffer != null) {
            relayBuffer = null;
            buffer.release();
        }
    }

    public byte[] headBytes(int length) {
        if (headBytes.length < length) {
            headBytes = new byte[Math.max(length, headBytes.length * 2)];
        }
        return headBytes;
    }

    public byte[] pathScratch(int length) {
        if (pathScratch.length < length) {
            pathScratch = new byte[Math.max(length, pathScratch.length * 2)];
        }
        return pathScratch;
    }

    public ResponseHead responseHead() {
        return responseHead;
    }

    public Http2HeadTranslator http2Translator() {
        return http2Translator;
    }

    /** Returns the path of the request whose head is being handled. */
    public RequestPath requestPath() {
        return requestPath;
    }

    /** Returns the scratch object for response trailers, which are sent immediately. */
    public Trailers trailers() {
        return trailers;
    }

    public ByteSink headSink() {
        headSink.clear();
        return headSink;
    }

    public ByteBuf copyToDirect(ByteSink sink) {
        return allocator.directBuffer(sink.length()).writeBytes(sink.bytes(), 0, sink.length());
    }

    /** Returns a new buffer with the bytes of both arguments, and releases them. */
    public ByteBuf append(ByteBuf first, ByteBuf second) {
        ByteBuf both = allocator.directBuffer(first.readableBytes() + second.readableBytes());
        both.writeBytes(first).writeBytes(second);
        first.release();
        second.release();
        return both;
    }

    public long epochSeconds() {
        return System.currentTimeMillis() / 1000;
    }

    public ByteSink persistenceCookie(
            StickyCookies cookies, Pool.Persistence.SignedCookie signed, String endpointId, boolean secure) {
        ByteSink out = cookieSink;
        out.clear();
        out.put(signed.name());
        out.put('=');
        out.ensure(StickyCookieCodec.LENGTH);
        Duration ttl = signed.ttl();
        long ttlSeconds = (ttl == null ? Pool.Persistence.SignedCookie.SESSION : ttl).toSeconds();
        out.advance(cookies.write(endpointId, epochSeconds() + ttlSeconds, out.bytes(), out.length()) - out.length());
        out.put(signed.attributes());
        if (secure || signed.alwaysSecure()) {
            out.put("; Secure");
        }
        if (ttl != null) {
            out.put("; Max-Age=");
            out.putDecimal(ttlSeconds);
        }
        return out;
    }

    /** Returns the source of {@link #random}. */
    public RandomGenerator randomSource() {
        return random;
    }

    /** Returns random bits for load balancing and ids, not for secrets. */
    public long random() {
        return random.nextLong();
    }

    // -----------------------------------------------------------------------------------------------------------------
    // Counters.

    /** Adds this worker's counters to {@code total}. Drops those of removed objects that have no open connections. */
    public void addTo(ProxyStats total) {
        listenerStats.values().removeIf(ListenerStats::gone);
        listenerStats.forEach((name, stats) -> stats.addTo(total.listener(name)));
        if (hasStaleRouteStats) {
            dropUnconfiguredRouteStats();
        }
        routeStatsByKey.forEach((key, stats) -> stats.addTo(total.route(key.host(), key.route())));
        pools.addTo(total);
        total.addConnectionErrors(connectionErrors);
    }
}
