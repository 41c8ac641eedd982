package io.headgate.proxy.worker;

import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.proxy.Proxy;
import io.headgate.proxy.cgi.ErrorOutputLog;
import io.headgate.proxy.filter.ExchangeListener;
import io.headgate.proxy.filter.FilterResult;
import io.headgate.proxy.filter.HttpFilter;
import io.headgate.proxy.filter.NodeBudget;
import io.headgate.proxy.filter.QueueTurn;
import io.headgate.proxy.filter.RequestQueue;
import io.headgate.proxy.filter.SharedResources;
import io.headgate.proxy.filter.WorkerLocal;
import io.headgate.proxy.io.IoTransport;
import io.headgate.proxy.message.LocalResponse;
import io.headgate.proxy.route.ProxySnapshot;
import io.headgate.proxy.stats.ListenerStats;
import io.headgate.proxy.stats.ProxyEvent;
import io.headgate.proxy.testing.Layer4Snapshot;
import io.headgate.proxy.testing.RawHttp1Connection;
import io.headgate.proxy.testing.ScriptedEndpoint;
import io.headgate.proxy.testing.SnapshotBuilder;
import io.headgate.proxy.testing.TcpEndpoint;
import io.headgate.proxy.testing.UdpEcho;
import io.headgate.proxy.upstream.Pool;
import io.headgate.testkit.Await;
import java.io.IOException;
import java.lang.ref.Reference;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

/** Tests that limits count for all workers together. With NIO, successive connections reach different workers. */
final class NodeWideLimitsTest {
    private static final int WORKERS = 8;
    private static final long HOUR_NANOS = 3_600_000_000_000L;
    private static final RequestQueue QUEUE = new RequestQueue("queue", /* requests= */ 4, /* bodyBytes= */ 8);

    private final SharedResources shared = new SharedResources(SharedResources.BASE_HEAP_BYTES);
    private final Deque<AutoCloseable> resources = new ArrayDeque<>();
    private final BlockingQueue<Executor> arrivalLoops = new LinkedBlockingQueue<>();
    private final AtomicInteger freeSlots = new AtomicInteger();
    private final BlockingQueue<String> admitted = new LinkedBlockingQueue<>();

    @AfterEach
    void close() throws Exception {
        for (AutoCloseable resource : resources) {
            resource.close();
        }
    }

    private <T extends AutoCloseable> T own(T resource) {
        resources.push(resource);
        return resource;
    }

    private Proxy serve(IoTransport transport, ProxySnapshot snapshot) throws IOException {
        Proxy proxy = own(new Proxy(WORKERS, transport, _ -> {}, shared));
        proxy.swap(snapshot);
        return proxy;
    }

    private Proxy serve(HttpFilter filter) throws IOException {
        return serve(
                IoTransport.NIO,
                SnapshotBuilder.to(own(ScriptedEndpoint.saying("ok")))
                        .filters(filter)
                        .build());
    }

    private RawHttp1Connection connect(Proxy proxy) throws IOException {
        return own(RawHttp1Connection.to(proxy.localAddress(SnapshotBuilder.LISTENER)));
    }

    private static ListenerStats stats(Proxy proxy) {
        return proxy.stats().listener(SnapshotBuilder.LISTENER);
    }

    private static String post(String path, String body) {
        return "POST " + path + " HTTP/1.1\r\nHost: a\r\nContent-Length: " + body.length() + "\r\n\r\n" + body;
    }

    /** Holds each request. One whose path starts with a digit waits for a slot, with that digit as its rank. */
    private Proxy serveQueue() throws IOException {
        var loop = new WorkerLocal<>(Executor.class, (own, _) -> own, _ -> {});
        return serve(request -> {
            String path = request.originalTarget();
            Turn turn = Character.isDigit(path.charAt(1)) ? new Turn(path) : null;
            Executor own = request.local(loop);
            own.execute(() -> arrivalLoops.add(own));
            return new FilterResult.Hold(
                    QUEUE, request.nowNanos() + HOUR_NANOS, LocalResponse.error(503, "full"), turn, turn);
        });
    }

    private final class Turn implements QueueTurn, ExchangeListener {
        private final String path;
        private boolean hasSlot;

        Turn(String path) {
            this.path = path;
        }

        @Override
        public int rank() {
            return path.charAt(1) - '0';
        }

        @Override
        public Answer poll(long nowNanos) {
            hasSlot = freeSlots.getAndUpdate(free -> Math.max(0, free - 1)) > 0;
            if (hasSlot) {
                admitted.add(path);
            }
            return hasSlot ? Answer.GO : Answer.ALL_WAIT;
        }

        @Override
        public boolean hasWaiters() {
            return hasSlot;
        }

        @Override
        public void onComplete(int status, long endpointNanos) {
            if (hasSlot) {
                freeSlots.incrementAndGet();
            }
        }
    }

    private RawHttp1Connection enqueue(Proxy proxy, String path, String body) throws Exception {
        RawHttp1Connection client = connect(proxy).send(post(path, body));
        arrivalLoops.take();
        return client;
    }

    @Test
    void aQueueHasOneCapacityForRequestsAndBodies() throws Exception {
        Proxy proxy = serveQueue();
        List<RawHttp1Connection> held = new ArrayList<>(List.of(enqueue(proxy, "/a", "12345678")));
        assertThat(enqueue(proxy, "/a", "9").read().body()).contains("overloaded");
        while (held.size() < QUEUE.requests()) {
            held.add(enqueue(proxy, "/a", ""));
        }
        assertThat(enqueue(proxy, "/a", "").read().body()).contains("full");
        proxy.admit(QUEUE.name());
        for (RawHttp1Connection client : held) {
            assertThat(client.read().status()).isEqualTo(200);
        }
    }

    @Test
    void requestsAreAdmittedInOrderOfArrivalAndEvictedByRank() throws Exception {
        Proxy proxy = serveQueue();
        RawHttp1Connection unimportant = enqueue(proxy, "/3", "");
        List<String> paths = List.of("/1a", "/1b", "/1c", "/1d");
        List<RawHttp1Connection> held = new ArrayList<>();
        for (String path : paths) {
            held.add(enqueue(proxy, path, ""));
        }
        assertThat(unimportant.read().body()).contains("full");
        freeSlots.set(1);
        for (RawHttp1Connection client : held) {
            assertThat(client.read().status()).isEqualTo(200);
        }
        assertThat(admitted).containsExactlyElementsOf(paths);
    }

    @Test
    void aStalledWorkerKeepsItsTurnAndDelaysNoOther() throws Exception {
        Proxy proxy = serveQueue();
        RawHttp1Connection first = connect(proxy).send(post("/0a", ""));
        Executor loop = arrivalLoops.take();
        RawHttp1Connection second = enqueue(proxy, "/0b", "");
        var stall = new Semaphore(0);
        loop.execute(() -> {
            freeSlots.set(2);
            stall.acquireUninterruptibly();
        });
        try {
            assertThat(second.read().status()).isEqualTo(200);
            assertThat(admitted).containsExactly("/0a", "/0b");
        } finally {
            stall.release();
        }
        assertThat(first.read().status()).isEqualTo(200);
    }

    @Test
    void mirroredRequestsOfAllWorkersAreChargedToOneBudget() throws Exception {
        Proxy proxy = serve(request -> {
            request.mirror(SnapshotBuilder.POOL);
            return FilterResult.CONTINUE;
        });
        NodeBudget requests = shared.budget("mirrored requests");
        List<RawHttp1Connection> clients = List.of(connect(proxy), connect(proxy));
        for (RawHttp1Connection client : clients) {
            client.send("POST / HTTP/1.1\r\nHost: a\r\nContent-Length: 1\r\n\r\n");
        }
        Await.until("both copies", () -> requests.used() == 2);
        for (RawHttp1Connection client : clients) {
            client.send("x").read();
        }
        Await.until(
                "the refunds",
                () -> requests.used() == 0 && shared.budget("mirrored bytes").used() == 0);
    }

    @Test
    void oneRequestASecondIsSampled() throws Exception {
        Proxy proxy = serve(_ -> FilterResult.CONTINUE);
        var samples = new AtomicLong();
        long startNanos = System.nanoTime();
        proxy.observeExchanges(_ -> samples.incrementAndGet());
        for (int i = 0; i < WORKERS; i++) {
            connect(proxy).send(post("/", "")).read();
        }
        assertThat(stats(proxy).requests()).isEqualTo(WORKERS);
        assertThat(samples.get()).isBetween(1L, 2 + (System.nanoTime() - startNanos) / 1_000_000_000L);
    }

    @Test
    void anHttpListenerAdmitsExactlyItsConnections() throws Exception {
        assertAdmitsThree(
                serve(IoTransport.AUTO, SnapshotBuilder.to().maxConnections(3).build()));
    }

    @Test
    @EnabledOnOs(OS.LINUX)
    void aTcpListenerAdmitsExactlyItsConnections() throws Exception {
        InetSocketAddress endpoint = own(ScriptedEndpoint.saying("ok")).address();
        assertAdmitsThree(serve(
                IoTransport.EPOLL, Layer4Snapshot.to(endpoint).maxConnections(3).tcp()));
    }

    private void assertAdmitsThree(Proxy proxy) throws Exception {
        List<RawHttp1Connection> clients = new ArrayList<>();
        for (int i = 0; i < 16; i++) {
            clients.add(connect(proxy));
        }
        Await.until(
                "the rejections",
                () -> stats(proxy).refused() == 13 && stats(proxy).open() == 3);
        for (RawHttp1Connection client : clients) {
            client.close();
        }
        Await.until("the connections to close", () -> stats(proxy).open() == 0);
        connect(proxy);
        Await.until("a freed slot to be used", () -> stats(proxy).open() == 1);
    }

    @Test
    @EnabledOnOs(OS.LINUX)
    void aQuarterOfTheConnectionsMayAwaitTheirPreamble() throws Exception {
        var snapshot = new Layer4Snapshot()
                .serverName("*", own(ScriptedEndpoint.saying("ok")).address());
        Proxy proxy = serve(
                IoTransport.EPOLL,
                snapshot.head(Duration.ofHours(1)).maxConnections(8).tcp());
        for (int i = 1; i <= 10; i++) {
            connect(proxy);
            awaitOpen(proxy, i, Math.min(i, 2));
        }
    }

    @Test
    @EnabledOnOs(OS.LINUX)
    void aNewUdpSessionEvictsOnlyAtTheListenersLimit() throws Exception {
        InetSocketAddress endpoint = own(new UdpEcho("a")).address();
        Proxy proxy = serve(
                IoTransport.EPOLL, Layer4Snapshot.to(endpoint).maxConnections(3).udp());
        for (int i = 1; i <= 12; i++) {
            var client = own(UdpEcho.client(proxy.localAddress(SnapshotBuilder.LISTENER)));
            assertThat(UdpEcho.ask(client, "1")).isEqualTo("a1");
            awaitOpen(proxy, i, Math.min(i, 3));
        }
    }

    private static void awaitOpen(Proxy proxy, int accepted, int open) throws Exception {
        Await.until(
                open + " open of " + accepted,
                () -> stats(proxy).accepted() == accepted && stats(proxy).open() == open);
    }

    @Test
    void allWorkersWriteErrorOutputThroughOneThrottle() throws Exception {
        List<ProxyEvent> events = new CopyOnWriteArrayList<>();
        ErrorOutputLog log = shared.get(ErrorOutputLog.class, "cgi", () -> new ErrorOutputLog(events::add));
        TcpEndpoint application = own(new TcpEndpoint());
        HttpFilter variables = request -> {
            request.setCgiVariables(Map.of("REQUEST_METHOD", "POST"));
            return FilterResult.CONTINUE;
        };
        var snapshot = SnapshotBuilder.to().endpoint(application.address(), /* draining= */ false);
        Proxy proxy = serve(
                IoTransport.NIO,
                snapshot.protocol(Pool.Protocol.FASTCGI).filters(variables).build());
        byte[] stderrRecord = {1, 7, 0, 1, 0, 1, 0, 0, 'x'};
        for (int i = 0; i < 2; i++) {
            connect(proxy).send(post("/", ""));
            own(application.take()).getOutputStream().write(stderrRecord);
        }
        try {
            Await.until("both messages", () -> events.size() == 2);
        } finally {
            Reference.reachabilityFence(log);
        }
    }

    @Test
    void memoryBudgetsGrowWithTheHeapWithinBounds() {
        assertThat(new SharedResources(256 << 20).scaled(10)).isEqualTo(5);
        assertThat(new SharedResources(2L << 30).scaled(10)).isEqualTo(40);
        assertThat(new SharedResources(Long.MAX_VALUE).scaled(10)).isEqualTo(320);
    }
}
