package io.headgate.proxy;

import io.headgate.balance.Health;
import io.headgate.balance.PersistenceCookie;
import io.headgate.balance.PersistenceCookies;
import io.headgate.balance.Tried;
import io.headgate.http.HeadLimits;
import io.headgate.http.Http2Fields;
import io.headgate.http.RequestPath;
import io.headgate.http.ResponseHead;
import io.headgate.http.Trailers;
import io.netty.bootstrap.Bootstrap;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.AdaptiveRecvByteBufAllocator;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoop;
import io.netty.channel.IoEventLoop;
import io.netty.channel.WriteBufferWaterMark;
import io.netty.channel.epoll.EpollSocketChannel;
import io.netty.handler.codec.DecoderException;
import java.io.IOException;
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
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One event loop and everything it owns: listeners, pools, connections, timers, scratch memory, counters. Nothing in
 * here is touched by another thread; {@link Proxy} talks to it by tasks.
 */
final class Worker {
    private static final Logger log = LoggerFactory.getLogger(Worker.class);

    /** Endpoints are ours: their heads may be larger than a stranger's, but not without bound. */
    static final HeadLimits RESPONSE_HEAD_LIMITS = new HeadLimits(16 * 1024, 64 * 1024, 256);

    private static final WriteBufferWaterMark WATER_MARK = new WriteBufferWaterMark(64 * 1024, 256 * 1024);
    private static final AdaptiveRecvByteBufAllocator READS = new AdaptiveRecvByteBufAllocator(512, 2048, 128 * 1024);

    /**
     * What one system call reads of a relayed connection: large, for bulk, and in the processor's second cache all the
     * same.
     */
    static final int RELAY_BYTES = 128 * 1024;

    private static final long SAMPLED_EACH_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** Linux lets a user without privileges have 256 of that size. */
    private static final int SPLICE_PIPES = 64;

    private static final ChannelHandler NOTHING_YET = new ChannelInitializer<>() {
        @Override
        protected void initChannel(Channel channel) {}
    };

    private final int index;
    private final int count;
    private final EventLoop loop;
    private final Transport transport;
    private final Map<ChannelOption<?>, Integer> keepAlive;
    private final ProxyEvent.Sink events;
    private final Descriptors descriptors;
    private final TimerWheel wheel;
    private final LostHosts lostHosts;
    private final HeldRequests held = new HeldRequests(this);
    private boolean isTicking;
    private long recentNanos;
    private final ByteBufAllocator allocator;

    private final ByteSink headSink = new ByteSink(4096);
    private final ByteSink cookieSink = new ByteSink(256);
    private final ResponseHead responseHead = new ResponseHead(RESPONSE_HEAD_LIMITS);
    private final Http2Fields http2Fields = new Http2Fields();
    private final RequestPath requestPath = new RequestPath();
    private final Trailers trailers = new Trailers();
    private byte[] headBytes = new byte[8192];
    private byte[] pathScratch = new byte[1024];
    private long randomState;
    private final Tried nothingTried = new Tried();
    /** Made when first asked for. */
    private @Nullable ByteBuf relayBuffer;
    /** Made when first asked for. */
    private @Nullable ByteBuf datagramBuffer;

    private final SplicePipe.Pool splicePipes = new SplicePipe.Pool(SPLICE_PIPES);

    private final Map<String, WorkerListener> listeners = new HashMap<>();
    private final Map<String, TcpWorkerListener> tcpListeners = new HashMap<>();
    private final Map<String, UdpWorkerListener> udpListeners = new HashMap<>();
    private final Map<String, Entrance> entrances = new HashMap<>();
    private final Map<String, WorkerPool> pools = new HashMap<>();
    private final Map<String, ListenerStats> listenerStats = new HashMap<>();
    private final Map<EndpointKey, EndpointStats> endpointStats = new HashMap<>();
    private final Map<RouteKey, RouteStats> routeStatsByKey = new HashMap<>();
    private final IdentityHashMap<Route, RouteStats> routeStats = new IdentityHashMap<>();
    private final Set<Drainable> connections = new LinkedHashSet<>();
    private boolean draining;
    /** Told once when the last connection has closed; set while draining. */
    private @Nullable Runnable whenDrained;

    private long connectionErrors;
    private @Nullable AccessLogLines accessLog;
    private @Nullable ExchangeWatch exchangeWatch;
    /** When the next request that went well is told of. */
    private long nextSampleNanos;

    private @Nullable HandshakeTimes handshakeTimes;
    /**
     * Connections to let pass before the next is measured: a random number, so that no client's habit can fall in with
     * it.
     */
    private int untilMeasured;

    /** A client connection that can be told to end. */
    interface Drainable {
        /** Ends as soon as what is under way is done. */
        void drain();

        /** Whether closing it would cut something off. */
        default boolean isBusy() {
            return true;
        }

        /** Whether it is an HTTP connection that has been upgraded. */
        default boolean isTunnel() {
            return false;
        }

        /** Ends now, or begins the closing handshake if its protocol has one. */
        default void goAway() {
            disconnect();
        }

        /** Ends now. */
        void disconnect();
    }

    record EndpointKey(String pool, String endpoint) {}

    record RouteKey(String host, String route) {}

    Worker(
            int index,
            int count,
            EventLoop loop,
            Transport transport,
            ProxyEvent.Sink events,
            Descriptors descriptors,
            long randomSeed) {
        this.index = index;
        this.count = count;
        this.loop = loop;
        this.transport = transport;
        keepAlive = transport.keepAlive();
        this.events = events;
        this.descriptors = descriptors;
        randomState = randomSeed;
        allocator = ByteBufAllocator.DEFAULT;
        recentNanos = System.nanoTime();
        wheel = new TimerWheel(recentNanos);
        lostHosts = new LostHosts(wheel);
    }

    /** From the first listener or pool on: until then nothing has a time, so that the loop can sleep. */
    private void beginToTick() {
        if (!isTicking) {
            isTicking = true;
            tick();
            loop.scheduleAtFixedRate(this::tick, TimerWheel.TICK_MILLIS, TimerWheel.TICK_MILLIS, TimeUnit.MILLISECONDS);
        }
    }

    /** What one timer throws must not end the task that serves them all. */
    private void tick() {
        try {
            recentNanos = System.nanoTime();
            wheel.advance(recentNanos);
        } catch (RuntimeException e) {
            connectionError(e);
        }
    }

    int index() {
        return index;
    }

    int count() {
        return count;
    }

    EventLoop loop() {
        return loop;
    }

    /** The same, for those who have handles of their own on it. */
    IoEventLoop ioLoop() {
        return (IoEventLoop) loop;
    }

    /** What time it was up to {@value TimerWheel#TICK_MILLIS} ms ago, without asking for it. */
    long recentNanos() {
        return recentNanos;
    }

    TimerWheel wheel() {
        return wheel;
    }

    HeldRequests held() {
        return held;
    }

    ByteBufAllocator allocator() {
        return allocator;
    }

    boolean draining() {
        return draining;
    }

    // -----------------------------------------------------------------------------------------------------------------
    // Configuration.

    /** Swaps to {@code next}: routes and pools at once. Listeners' sockets are {@link Proxy}'s concern. */
    void adopt(Snapshot next) {
        if (!next.listeners().isEmpty() || !next.pools().isEmpty()) {
            beginToTick();
        }
        long nowNanos = System.nanoTime();
        Map<String, WorkerPool> old = new HashMap<>(pools);
        pools.clear();
        Set<String> changed = new HashSet<>();
        for (Pool pool : next.pools()) {
            WorkerPool workerPool = old.remove(pool.name());
            if (workerPool == null) {
                workerPool = new WorkerPool(this, pool, nowNanos);
                changed.add(pool.name());
            } else if (workerPool.adopt(pool, nowNanos)) {
                changed.add(pool.name());
            }
            pools.put(pool.name(), workerPool);
        }
        for (String name : changed) {
            WorkerPool workerPool = pools.get(name);
            for (int i = 0; workerPool != null && i < workerPool.size(); i++) {
                judge(workerPool, i);
            }
        }
        changed.addAll(old.keySet());
        old.values().forEach(WorkerPool::retire);
        adoptListeners(next);
        routeStats.clear();
        markStats(next, changed);
        dropStatsOfTheGone();
        // Last, as a client that is answered may have its next request begin here.
        held.poolsAreGone(old.keySet(), nowNanos);
    }

    /** What listened on other sockets is left to its entrance, which ends it. */
    private void adoptListeners(Snapshot next) {
        Map<String, WorkerListener> oldHttp = new HashMap<>(listeners);
        Map<String, TcpWorkerListener> oldTcp = new HashMap<>(tcpListeners);
        Map<String, UdpWorkerListener> oldUdp = new HashMap<>(udpListeners);
        listeners.clear();
        tcpListeners.clear();
        udpListeners.clear();
        for (Listener listener : next.listeners()) {
            String name = listener.name();
            ListenerStats stats = listenerStats.computeIfAbsent(name, _ -> new ListenerStats());
            switch (listener) {
                case HttpListener http -> {
                    WorkerListener same = oldHttp.get(name);
                    if (same == null) {
                        same = new WorkerListener(http, stats, count);
                    } else {
                        same.adopt(http);
                    }
                    listeners.put(name, same);
                }
                case TcpListener tcp -> {
                    TcpWorkerListener same = oldTcp.get(name);
                    if (same == null || !same.listener().sharesSocketsWith(tcp)) {
                        same = new TcpWorkerListener(this, tcp, stats);
                    } else {
                        same.adopt(tcp);
                    }
                    tcpListeners.put(name, same);
                }
                case UdpListener udp -> {
                    UdpWorkerListener same = oldUdp.get(name);
                    if (same == null || !same.listener().sharesSocketsWith(udp)) {
                        same = new UdpWorkerListener(this, udp, stats);
                    } else {
                        same.adopt(udp);
                    }
                    udpListeners.put(name, same);
                }
            }
        }
    }

    /**
     * Says of each counter whether {@code next} names what it counts, so that a year of reloads does not pile counters
     * up.
     *
     * @param changed pools that are not as they were, gone ones included
     */
    private void markStats(Snapshot next, Set<String> changed) {
        Set<String> names = next.listeners().stream().map(Listener::name).collect(Collectors.toSet());
        listenerStats.forEach((name, stats) -> stats.configured = names.contains(name));
        Map<String, Set<String>> endpoints = new HashMap<>();
        for (Pool pool : next.pools()) {
            if (changed.contains(pool.name())) {
                endpoints.put(
                        pool.name(),
                        pool.endpoints().stream().map(Pool.Endpoint::id).collect(Collectors.toSet()));
            }
        }
        endpointStats.forEach((key, stats) -> {
            if (changed.contains(key.pool())) {
                stats.configured = endpoints.getOrDefault(key.pool(), Set.of()).contains(key.endpoint());
            }
        });
        Set<RouteKey> routes = new HashSet<>();
        for (Listener listener : next.listeners()) {
            if (listener instanceof HttpListener http) {
                for (VirtualHost host : http.hosts().all()) {
                    host.routes().all().forEach(route -> routes.add(new RouteKey(route.host(), route.name())));
                }
            }
        }
        routeStatsByKey.keySet().retainAll(routes);
    }

    private void dropStatsOfTheGone() {
        listenerStats.values().removeIf(ListenerStats::gone);
        endpointStats.values().removeIf(EndpointStats::gone);
    }

    /** Null when a swap has just taken it away: its socket may still accept a connection. */
    @Nullable
    WorkerListener listener(String name) {
        return listeners.get(name);
    }

    @Nullable
    TcpWorkerListener tcpListener(String name) {
        return tcpListeners.get(name);
    }

    @Nullable
    UdpWorkerListener udpListener(String name) {
        return udpListeners.get(name);
    }

    /** Null when the configuration has moved on. */
    @Nullable
    WorkerPool findPool(String name) {
        return pools.get(name);
    }

    WorkerPool pool(Pool pool) {
        WorkerPool workerPool = pools.get(pool.name());
        if (workerPool == null) {
            throw new IllegalStateException("no pool " + pool.name());
        }
        return workerPool;
    }

    /** How an endpoint stands. Unknown names are ignored: the configuration has moved on. */
    void hear(Verdict verdict) {
        WorkerPool workerPool = pools.get(verdict.endpoint().pool());
        int endpointIndex = workerPool == null
                ? -1
                : workerPool.balancer().indexOf(verdict.endpoint().id());
        if (workerPool != null && endpointIndex >= 0) {
            workerPool.upstream(endpointIndex).checked(verdict.to());
            judge(workerPool, endpointIndex);
        }
    }

    /**
     * The name of an endpoint stands for other addresses than before, or has been looked for the first time. A worker
     * does not wait for the verdict that follows from it.
     */
    void moved(Upstream upstream) {
        WorkerPool workerPool = pools.get(upstream.pool().name());
        int endpointIndex = workerPool == null
                ? -1
                : workerPool.balancer().indexOf(upstream.endpoint().id());
        if (workerPool != null && endpointIndex >= 0) {
            judge(workerPool, endpointIndex);
        }
    }

    /** Has the balancer go by what is known of an endpoint. */
    private void judge(WorkerPool workerPool, int endpointIndex) {
        Health known = workerPool.balancer().endpoint(endpointIndex).health();
        workerPool
                .balancer()
                .health(endpointIndex, workerPool.upstream(endpointIndex).health(known), System.nanoTime());
        workerPool.publishEvents();
    }

    RouteStats routeStats(Route route) {
        RouteStats stats = routeStats.get(route);
        if (stats == null) {
            stats = routeStatsByKey.computeIfAbsent(new RouteKey(route.host(), route.name()), _ -> new RouteStats());
            routeStats.put(route, stats);
        }
        return stats;
    }

    EndpointStats endpointStats(String pool, String endpoint) {
        return endpointStats.computeIfAbsent(new EndpointKey(pool, endpoint), _ -> new EndpointStats());
    }

    void publish(ProxyEvent event) {
        events.accept(event);
    }

    // -----------------------------------------------------------------------------------------------------------------
    // Sockets.

    /** Lets clients in by {@code entrance}, which the listener's name stands for from now on. */
    void open(String listener, Entrance entrance) {
        entrances.put(listener, entrance);
        entrance.open();
    }

    @Nullable
    InetSocketAddress localAddress(String listener) {
        Entrance entrance = entrances.get(listener);
        return entrance == null ? null : entrance.localAddress();
    }

    /** The listener is no longer configured, or elsewhere. */
    void stopListening(String listener) {
        Entrance entrance = entrances.remove(listener);
        if (entrance != null) {
            entrance.close();
        }
    }

    /** Leaves what clients of UDP listeners and their endpoints say unread, and adds these clients to {@code all}. */
    void pauseDatagrams(List<UdpClient> all) {
        for (UdpWorkerListener listener : udpListeners.values()) {
            listener.listen(false);
            listener.addClientsTo(all);
        }
    }

    /** Takes those of {@code all} that are this worker's, removes them there, and reads datagrams from now on. */
    void resumeDatagrams(List<UdpClient> all) {
        for (UdpWorkerListener listener : udpListeners.values()) {
            listener.takeClients(all);
            listener.listen(true);
        }
    }

    /** Another process has the entrances, and the clients of UDP listeners. */
    void leave() {
        udpListeners.values().forEach(UdpWorkerListener::disconnect);
        closeEntrances();
    }

    /** Lets nobody in any more; the addresses are still known. */
    void closeEntrances() {
        entrances.values().forEach(Entrance::close);
    }

    /** Options of every connection, from clients and to endpoints. */
    static void configure(Channel channel) {
        channel.config().setOption(ChannelOption.TCP_NODELAY, true);
        channel.config().setOption(ChannelOption.ALLOW_HALF_CLOSURE, true);
        channel.config().setOption(ChannelOption.SO_KEEPALIVE, true);
        channel.config().setWriteBufferWaterMark(WATER_MARK);
        channel.config().setRecvByteBufAllocator(READS);
    }

    /** Connects to an address of an endpoint; the channel has no handler yet. */
    ChannelFuture connect(InetSocketAddress address, long patienceNanos) {
        long patienceMillis = Math.max(1, TimeUnit.NANOSECONDS.toMillis(patienceNanos));
        Bootstrap bootstrap = new Bootstrap()
                .group(loop)
                .channel(transport.socketChannel())
                .option(ChannelOption.CONNECT_TIMEOUT_MILLIS, (int) Math.min(Integer.MAX_VALUE, patienceMillis))
                .handler(NOTHING_YET);
        keepAlive.forEach((option, value) -> set(bootstrap, option, value));
        return bootstrap.connect(address);
    }

    LostHosts lostHosts() {
        return lostHosts;
    }

    @SuppressWarnings("unchecked") // all of them are integers
    private static void set(Bootstrap bootstrap, ChannelOption<?> option, Integer value) {
        bootstrap.option((ChannelOption<Integer>) option, value);
    }

    List<TcpRelay> relaysOf(TcpWorkerListener listener) {
        List<TcpRelay> relays = new ArrayList<>();
        for (Drainable connection : connections) {
            if (connection instanceof TcpRelay relay && relay.listener() == listener) {
                relays.add(relay);
            }
        }
        return relays;
    }

    void opened(Drainable connection) {
        connections.add(connection);
    }

    void closed(Drainable connection) {
        connections.remove(connection);
        tellIfDrained();
    }

    void connectionError(Throwable cause) {
        connectionErrors++;
        // What a peer can cause at will is counted, not shouted about.
        if (cause instanceof IOException || cause instanceof DecoderException) {
            log.debug("connection error", cause);
        } else {
            log.warn("connection error", cause);
        }
    }

    /** Stops taking new work on every connection. */
    void drain() {
        draining = true;
        for (Drainable connection : List.copyOf(connections)) {
            connection.drain();
        }
    }

    /** Runs {@code whenDone} on this loop, once, when no connection is open; it replaces an earlier callback. */
    void whenDrained(Runnable whenDone) {
        whenDrained = whenDone;
        tellIfDrained();
    }

    private void tellIfDrained() {
        Runnable tell = whenDrained;
        if (tell != null && connections.isEmpty()) {
            whenDrained = null;
            tell.run();
        }
    }

    /** Tells the selected connections to go away, and returns whether that cut something off. */
    boolean goAway(Predicate<Drainable> selected) {
        List<Drainable> leaving = connections.stream().filter(selected).toList();
        boolean anyBusy = leaving.stream().anyMatch(Drainable::isBusy);
        leaving.forEach(Drainable::goAway);
        return anyBusy;
    }

    void closeConnections() {
        for (Drainable connection : List.copyOf(connections)) {
            connection.disconnect();
        }
        pools.values().forEach(WorkerPool::retire);
    }

    // -----------------------------------------------------------------------------------------------------------------
    // Round trips.

    void measureHandshakes(@Nullable HandshakeTimes times) {
        handshakeTimes = times;
    }

    /** Measures a client's connection that has just been accepted, if it is its turn. */
    void accepted(Channel channel) {
        HandshakeTimes times = handshakeTimes;
        if (times != null && channel instanceof EpollSocketChannel socket && --untilMeasured < 0) {
            untilMeasured = (int) (random() & 2 * HandshakeTimes.SAMPLED - 1);
            int micros = (int) socket.tcpInfo().rtt();
            if (micros > 0) {
                times.took(socket.remoteAddress().getAddress(), micros);
            }
        }
    }

    // -----------------------------------------------------------------------------------------------------------------
    // The access log.

    /** Moves to another log, or to none. */
    void logTo(@Nullable AccessLog log) {
        AccessLogLines before = accessLog;
        if (before != null) {
            before.flush();
            wheel.remove(before);
        }
        accessLog = log == null ? null : new AccessLogLines(wheel, log);
    }

    @Nullable
    AccessLogLines accessLog() {
        return accessLog;
    }

    void flushAccessLog() {
        AccessLogLines log = accessLog;
        if (log != null) {
            log.flush();
        }
    }

    void watchExchanges(ExchangeWatch watch) {
        exchangeWatch = watch;
        nextSampleNanos = recentNanos;
    }

    /** Null if nobody wants to hear how requests end. */
    @Nullable
    ExchangeWatch exchangeWatch() {
        return exchangeWatch;
    }

    /** Whether a request that has gone well is to be told of: the first one in each second. */
    boolean isSampleDue() {
        if (recentNanos - nextSampleNanos < 0) {
            return false;
        }
        nextSampleNanos = recentNanos + SAMPLED_EACH_NANOS;
        return true;
    }

    /** Logs a request whose head could not be read. */
    void logUnreadable(HttpListener listener, ClientConnection client, String protocol, int status, String reason) {
        ExchangeWatch watch = exchangeWatch;
        if (watch != null) {
            watch.ended(new EndedExchange(
                    listener.name(), client.client().keptAddress(), null, null, null, status, reason, 0));
        }
        AccessLogLines log = accessLog;
        if (log != null) {
            ByteSink line = new ByteSink(256);
            log.unreadable(line, listener, client.client(), protocol);
            log.end(line, new AccessLogLines.End(status, reason, null, null, null, 0, 0, 0, 0, 0));
        }
    }

    // -----------------------------------------------------------------------------------------------------------------
    // Scratch: valid until the next use by the same loop.

    /** Where layer 4 reads what it passes on; {@value #RELAY_BYTES} bytes with an address. */
    ByteBuf relayBuffer() {
        ByteBuf buffer = relayBuffer;
        if (buffer == null) {
            buffer = allocator.directBuffer(RELAY_BYTES, RELAY_BYTES);
            relayBuffer = buffer;
        }
        return buffer;
    }

    /** Returns the buffer that UDP listeners receive into, which has a memory address. */
    ByteBuf datagramBuffer() {
        if (datagramBuffer == null) {
            datagramBuffer = allocator.directBuffer(UdpListenSocket.BATCH_BYTES, UdpListenSocket.BATCH_BYTES);
        }
        return datagramBuffer;
    }

    /** By which layer 4 passes on what comes in bulk. */
    Descriptors descriptors() {
        return descriptors;
    }

    SplicePipe.Pool splicePipes() {
        return splicePipes;
    }

    /** For a choice without a past. */
    Tried nothingTried() {
        nothingTried.clear();
        return nothingTried;
    }

    /** The worker ends. */
    void release() {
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

    byte[] headBytes(int length) {
        if (headBytes.length < length) {
            headBytes = new byte[Math.max(length, headBytes.length * 2)];
        }
        return headBytes;
    }

    byte[] pathScratch(int length) {
        if (pathScratch.length < length) {
            pathScratch = new byte[Math.max(length, pathScratch.length * 2)];
        }
        return pathScratch;
    }

    ResponseHead responseHead() {
        return responseHead;
    }

    Http2Fields http2Fields() {
        return http2Fields;
    }

    /** That of the request whose head is being handled. */
    RequestPath requestPath() {
        return requestPath;
    }

    /** Trailers of a response, which go out at once. */
    Trailers trailers() {
        return trailers;
    }

    ByteSink headSink() {
        headSink.clear();
        return headSink;
    }

    ByteBuf copyToDirect(ByteSink sink) {
        return allocator.directBuffer(sink.length()).writeBytes(sink.bytes(), 0, sink.length());
    }

    /** One buffer with the bytes of both; owns both. */
    ByteBuf append(ByteBuf first, ByteBuf second) {
        ByteBuf both = allocator.directBuffer(first.readableBytes() + second.readableBytes());
        both.writeBytes(first).writeBytes(second);
        first.release();
        second.release();
        return both;
    }

    long epochSeconds() {
        return System.currentTimeMillis() / 1000;
    }

    ByteSink persistenceCookie(
            PersistenceCookies cookies, Pool.Persistence.SignedCookie signed, String endpointId, boolean secure) {
        ByteSink out = cookieSink;
        out.clear();
        out.put(signed.name());
        out.put('=');
        out.ensure(PersistenceCookie.LENGTH);
        Duration ttl = signed.ttl();
        long ttlSeconds = (ttl == null ? Pool.Persistence.SignedCookie.SESSION : ttl).toSeconds();
        out.advance(cookies.write(endpointId, epochSeconds() + ttlSeconds, out.bytes(), out.length()) - out.length());
        out.put("; Path=/; HttpOnly; SameSite=Lax");
        if (secure) {
            out.put("; Secure");
        }
        if (ttl != null) {
            out.put("; Max-Age=");
            out.putDecimal(ttlSeconds);
        }
        return out;
    }

    /** SplitMix64 (Steele, Lea, Flood, OOPSLA 2014): for load balancing and ids, not for secrets. */
    long random() {
        randomState += 0x9E3779B97F4A7C15L;
        long z = randomState;
        z = (z ^ (z >>> 30)) * 0xBF58476D1CE4E5B9L;
        z = (z ^ (z >>> 27)) * 0x94D049BB133111EBL;
        return z ^ (z >>> 31);
    }

    // -----------------------------------------------------------------------------------------------------------------
    // Counters.

    /** Adds what this worker counted to {@code total}; forgets what is not configured any more and has nothing open. */
    void addTo(ProxyStats total) {
        dropStatsOfTheGone();
        listenerStats.forEach((name, stats) -> stats.addTo(total.listener(name)));
        routeStatsByKey.forEach((key, stats) -> stats.addTo(total.route(key)));
        endpointStats.forEach((key, stats) -> stats.addTo(total.endpoint(key)));
        pools.forEach((name, pool) -> total.pool(name, index, pool));
        total.addConnectionErrors(connectionErrors);
    }
}
