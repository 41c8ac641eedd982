package io.headgate.proxy.testing;

import io.headgate.balance.EndpointHealth;
import io.headgate.proxy.Proxy;
import io.headgate.proxy.filter.SharedResources;
import io.headgate.proxy.health.HealthUpdate;
import io.headgate.proxy.io.IoTransport;
import io.headgate.proxy.stats.EndpointStats;
import io.headgate.proxy.stats.ListenerStats;
import io.headgate.proxy.stats.ProxyEvent;
import io.headgate.proxy.worker.ProxyWorker;
import io.headgate.testkit.TestWorkers;
import java.io.IOException;
import java.lang.reflect.Field;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;

/** A proxy on loopback, with helper methods for tests. */
public final class RunningProxy implements AutoCloseable {
    private static final long PATIENCE_NANOS = TimeUnit.SECONDS.toNanos(20);

    private final List<ProxyEvent> events = new CopyOnWriteArrayList<>();
    private final List<HealthUpdate> verdicts = new CopyOnWriteArrayList<>();
    private final Proxy proxy;
    private boolean isClosed;

    /** Starts that many workers, unless {@link TestWorkers} has another number. */
    public RunningProxy(int workers) {
        this(TestWorkers.orElse(workers), IoTransport.AUTO);
    }

    /** Starts exactly that many workers. With {@link IoTransport#NIO}, they get connections in rotation. */
    public RunningProxy(int workers, IoTransport transport) {
        this(workers, transport, new SharedResources(SharedResources.BASE_HEAP_BYTES));
    }

    /** Starts one worker, unless {@link TestWorkers} has another number, with resources that the test prepares. */
    public RunningProxy(SharedResources shared) {
        this(TestWorkers.orElse(1), IoTransport.AUTO, shared);
    }

    private RunningProxy(int workers, IoTransport transport, SharedResources shared) {
        proxy = new Proxy(workers, transport, events::add, shared);
        proxy.health().subscribe(Runnable::run, verdicts::addAll);
    }

    /** Returns a proxy for a test that depends on the number of workers. */
    public static RunningProxy withExactly(int workers) {
        return new RunningProxy(workers, IoTransport.AUTO);
    }

    public Proxy proxy() {
        return proxy;
    }

    public RunningProxy serve(SnapshotBuilder configuration) throws IOException {
        proxy.swap(configuration.build());
        return this;
    }

    public RawHttp1Connection connect() throws IOException {
        return RawHttp1Connection.to(proxy.localAddress(SnapshotBuilder.LISTENER));
    }

    /** Sends {@code request} on a connection of its own and reads one response. */
    public RawHttp1Connection.Message exchange(String request) throws IOException {
        try (RawHttp1Connection wire = connect()) {
            return wire.send(request).read();
        }
    }

    public RawHttp1Connection.Message get(String path) throws IOException {
        return exchange("GET " + path + " HTTP/1.1\r\nHost: a\r\n\r\n");
    }

    public ListenerStats listenerStats() {
        return proxy.stats().listener(SnapshotBuilder.LISTENER);
    }

    public EndpointStats endpointStats(ScriptedEndpoint endpoint) {
        return proxy.stats().endpoint(SnapshotBuilder.POOL, SnapshotBuilder.idOf(endpoint.address()));
    }

    /** All since the beginning. */
    public List<ProxyEvent> events() {
        return events;
    }

    /** All since the beginning. */
    public List<HealthUpdate> verdicts() {
        return verdicts;
    }

    /** How often the verdict on an endpoint has changed in that way. */
    public long verdicts(InetSocketAddress endpoint, EndpointHealth from, EndpointHealth to) {
        String id = SnapshotBuilder.idOf(endpoint);
        return verdicts.stream()
                .filter(verdict -> verdict.endpoint().id().equals(id) && verdict.from() == from && verdict.to() == to)
                .count();
    }

    /** Waits until {@code condition} holds. Asks again and again: for what no latch tells. */
    public static void await(String what, BooleanSupplier condition) {
        long startNanos = System.nanoTime();
        while (!condition.getAsBoolean()) {
            if (System.nanoTime() - startNanos > PATIENCE_NANOS) {
                throw new AssertionError("waited 20 s in vain for " + what);
            }
            LockSupport.parkNanos(1_000_000);
        }
    }

    @Override
    public void close() {
        if (!isClosed) {
            isClosed = true;
            proxy.close();
        }
    }

    /** Returns the workers by reflection, because a proxy does not expose them. */
    public List<ProxyWorker> workerList() throws NoSuchFieldException, IllegalAccessException {
        Field field = Proxy.class.getDeclaredField("workers");
        field.setAccessible(true);
        return ((List<?>) field.get(proxy()))
                .stream().map(ProxyWorker.class::cast).toList();
    }
}
