package io.headgate.proxy.upstream;

import io.headgate.http.ResponseHead;
import io.headgate.proxy.io.DeadPeerDetector;
import io.headgate.proxy.io.IoTransport;
import io.headgate.proxy.io.TimerWheel;
import io.headgate.proxy.io.TransferBuffers;
import io.headgate.proxy.stats.EndpointStats;
import io.headgate.proxy.stats.ProxyEvent;
import io.headgate.proxy.stats.ProxyStats;
import io.netty.bootstrap.Bootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoop;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The pools that one worker uses, and the event loop facilities that their connections need. Confined to that worker's
 * event loop. State is created on first use and dropped when unused, so an idle worker's memory does not grow with the
 * number of endpoints.
 */
public final class WorkerPools {
    private static final ChannelHandler NO_OP_HANDLER = new ChannelInitializer<>() {
        @Override
        protected void initChannel(Channel channel) {}
    };

    private static final long SWEEP_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(10);

    private final int workerIndex;
    private final SharedPools shared;
    private final EventLoop loop;
    private final IoTransport transport;
    private final TransferBuffers buffers;
    private final Map<ChannelOption<?>, Integer> keepAlive;
    private final TimerWheel wheel;
    private final DeadPeerDetector deadPeerDetector;
    private final ProxyEvent.Sink events;
    private final SplittableRandom random;
    private final ConnectionFactory connections;

    /** The pools of the configuration that this worker serves. */
    private Map<String, SharedPool> configured;

    private final Map<String, WorkerPool> pools = new HashMap<>();

    /** All connection pools that are not bound to a client, including those of removed endpoints, with their owners. */
    private Map<ConnectionPool, WorkerPool> upstreams = new HashMap<>();

    /** The tasks that wait for the next {@link #adopt}. */
    private final Queue<Runnable> deferred = new ArrayDeque<>(0);

    private final TimerWheel.Timer sweeper = new TimerWheel.Timer() {
        @Override
        public void expired(long nowNanos) {
            sweep();
        }
    };

    /** Allocated on first use. */
    private @Nullable ResponseHead borrowedHead;

    private final WriterSites writers = new WriterSites();
    private boolean isDraining;

    public WorkerPools(
            int workerIndex,
            SharedPools shared,
            EventLoop loop,
            IoTransport transport,
            TransferBuffers buffers,
            TimerWheel wheel,
            ProxyEvent.Sink events,
            SplittableRandom random,
            ConnectionFactory connections) {
        this.workerIndex = workerIndex;
        this.shared = shared;
        configured = shared.current();
        this.loop = loop;
        this.transport = transport;
        this.buffers = buffers;
        keepAlive = transport.keepAlive();
        this.wheel = wheel;
        deadPeerDetector = new DeadPeerDetector(wheel);
        this.events = events;
        this.random = random;
        this.connections = connections;
        shared.add(this);
    }

    /** Switches to the current pools of {@link SharedPools}, and returns the names of those that were removed. */
    public Set<String> adopt() {
        Map<String, SharedPool> before = configured;
        configured = shared.current();
        List<ConnectionPool> unusable = new ArrayList<>();
        pools.forEach((name, pool) -> pool.adopt(configured.get(name), unusable));
        pools.keySet().retainAll(configured.keySet());
        // Last, because the requests that waited there are retried at once.
        unusable.forEach(ConnectionPool::retire);
        while (!deferred.isEmpty()) {
            deferred.remove().run();
        }
        return before.keySet().stream()
                .filter(name -> !configured.containsKey(name))
                .collect(Collectors.toSet());
    }

    public WriterSites writers() {
        return writers;
    }

    /** Makes each tied pool report the state of its writer's site. */
    public void writersChanged() {
        // All workers receive the same changes, so one reports them.
        if (workerIndex == 0) {
            shared.reportOn(writers);
        }
    }

    /** Returns null if no pool of that name is configured. */
    public @Nullable WorkerPool find(String name) {
        WorkerPool pool = pools.get(name);
        SharedPool version = pool == null ? configured.get(name) : null;
        if (version != null) {
            pool = new WorkerPool(this, version);
            pools.put(name, pool);
        }
        return pool;
    }

    /**
     * Applies {@code action} to this worker's connection pool for an endpoint, if it has one. Any thread may call this.
     * During a reload it waits for the new balancer, because the old one could select the endpoint again.
     */
    @SuppressWarnings("ReferenceEquality") // each configuration has its own map
    void ifInUse(String poolName, SharedEndpoint endpoint, Consumer<ConnectionPool> action) {
        Runnable task = () -> {
            WorkerPool pool = pools.get(poolName);
            if (pool != null) {
                pool.ifInUse(endpoint, action);
            }
        };
        execute(() -> {
            if (configured == shared.current()) {
                task.run();
            } else {
                deferred.add(task);
            }
        });
    }

    /** Schedules {@code action} for every worker's common connection pool to the endpoint of {@code own}. */
    void onAllWorkers(ConnectionPool own, Consumer<ConnectionPool> action) {
        shared.onAllWorkers(own.pool().name(), own.shared(), action);
    }

    /** Closes idle connections from now on, to leave the endpoints' capacity to the next process. */
    public void drain() {
        isDraining = true;
        List.copyOf(upstreams.keySet()).forEach(ConnectionPool::update);
    }

    /** Closes idle connections now, and busy ones when their requests end. */
    public void retire() {
        List.copyOf(upstreams.keySet()).forEach(ConnectionPool::retire);
    }

    void created(ConnectionPool upstream, WorkerPool owner) {
        upstreams.put(upstream, owner);
        scheduleSweep();
    }

    private void scheduleSweep() {
        if (!upstreams.isEmpty() && !sweeper.armed()) {
            wheel.arm(sweeper, recentNanos() + SWEEP_INTERVAL_NANOS);
        }
    }

    /** Drops the connection pools that are not in use. */
    private void sweep() {
        // A new map, because a hash table never shrinks.
        Map<ConnectionPool, WorkerPool> used = new HashMap<>();
        upstreams.forEach((upstream, owner) -> {
            if (upstream.isUnused()) {
                upstream.discard();
                owner.forget(upstream);
            } else {
                used.put(upstream, owner);
            }
        });
        upstreams = used;
        scheduleSweep();
    }

    /** Adds this worker's connections and requests to {@code total}, and hands its counters to the endpoints. */
    public void addTo(ProxyStats total) {
        sweep();
        for (ConnectionPool upstream : upstreams.keySet()) {
            EndpointStats row =
                    total.endpoint(upstream.pool().name(), upstream.endpoint().id());
            upstream.stats().addGaugesTo(row);
            upstream.shared().takeCounters(upstream.stats());
            upstream.shared().copyCountersTo(row);
        }
    }

    // -----------------------------------------------------------------------------------------------------------------
    // For the pools and their connections.

    /** Connects to an address of an endpoint; the channel has no handler yet. */
    ChannelFuture connect(SocketAddress address, long timeoutNanos) {
        long timeoutMillis = Math.max(1, TimeUnit.NANOSECONDS.toMillis(timeoutNanos));
        Bootstrap bootstrap = transport
                .connectingTo(address, new Bootstrap())
                .group(loop)
                .option(ChannelOption.CONNECT_TIMEOUT_MILLIS, (int) Math.min(Integer.MAX_VALUE, timeoutMillis))
                .handler(NO_OP_HANDLER);
        if (address instanceof InetSocketAddress) {
            keepAlive.forEach((option, value) -> set(bootstrap, option, value));
        }
        return bootstrap.connect();
    }

    public DeadPeerDetector deadPeerDetector() {
        return deadPeerDetector;
    }

    @SuppressWarnings("unchecked") // all of them are integers
    private static void set(Bootstrap bootstrap, ChannelOption<?> option, Integer value) {
        bootstrap.option((ChannelOption<Integer>) option, value);
    }

    ConnectionFactory connections() {
        return connections;
    }

    /** Runs a task on this worker's event loop. Any thread may call this. */
    void execute(Runnable task) {
        try {
            loop.execute(task);
        } catch (RejectedExecutionException _) {
            // The proxy is closed, and with it all connections.
        }
    }

    /** Returns the parser for the response heads of borrowed connections; valid until the next use. */
    ResponseHead borrowedHead() {
        if (borrowedHead == null) {
            borrowedHead = new ResponseHead(UpstreamStream.RESPONSE_HEAD_LIMITS);
        }
        return borrowedHead;
    }

    void publishEvents(SharedPool pool) {
        pool.publishEvents(events, workerIndex);
    }

    EventLoop loop() {
        return loop;
    }

    long recentNanos() {
        return wheel.recentNanos();
    }

    long random() {
        return random.nextLong();
    }

    boolean isDraining() {
        return isDraining;
    }

    void publish(ProxyEvent event) {
        events.accept(event);
    }

    TransferBuffers buffers() {
        return buffers;
    }
}
