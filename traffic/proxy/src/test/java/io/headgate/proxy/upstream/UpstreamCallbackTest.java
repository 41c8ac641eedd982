package io.headgate.proxy.upstream;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.headgate.balance.EndpointLimits;
import io.headgate.balance.EndpointOutcome;
import io.headgate.balance.TriedEndpoints;
import io.headgate.http.RequestMethod;
import io.headgate.http.ResponseHead;
import io.headgate.http.Trailers;
import io.headgate.proxy.HttpConnectionFactory;
import io.headgate.proxy.exchange.EndpointSelector;
import io.headgate.proxy.filter.SharedResources;
import io.headgate.proxy.io.FileDescriptorGuard;
import io.headgate.proxy.io.IoTransport;
import io.headgate.proxy.message.WebSocketHandshake;
import io.headgate.proxy.route.ProxySnapshot;
import io.headgate.proxy.stats.EndpointStats;
import io.headgate.proxy.stats.ProxyStats;
import io.headgate.proxy.testing.Http2Endpoint;
import io.headgate.proxy.testing.Http2ProxyFixture;
import io.headgate.proxy.testing.Layer4Snapshot;
import io.headgate.proxy.testing.NettyHttp1Endpoint;
import io.headgate.proxy.testing.RawHttp1Connection;
import io.headgate.proxy.testing.RawHttp2Connection;
import io.headgate.proxy.testing.RunningProxy;
import io.headgate.proxy.testing.SnapshotBuilder;
import io.headgate.proxy.testing.TcpEndpoint;
import io.headgate.proxy.worker.ProxyWorker;
import io.headgate.testkit.FreePorts;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Drives a pool's connections directly, as any {@link UpstreamCallback} may. The workers share one event loop, so the
 * tasks that they exchange run in a fixed order.
 */
@EnabledOnOs(OS.LINUX)
class UpstreamCallbackTest {
    private static final Duration HOUR = Duration.ofHours(1);
    private static final int FRAME_BYTES = 16 * 1024;
    private static final int LARGE_BYTES = 16 * BorrowedStream.WINDOW_BYTES;

    private final Http2Endpoint http2 = Http2Endpoint.clearText();
    private final NettyHttp1Endpoint http1 = new NettyHttp1Endpoint();
    private final Http2ProxyFixture settings = new Http2ProxyFixture();
    private final MultiThreadIoEventLoopGroup group =
            new MultiThreadIoEventLoopGroup(1, IoTransport.AUTO.ioHandlerFactory());
    private final SharedPools pools = new SharedPools(_ -> {});
    private final ProxyWorker worker = newWorker(0);
    private final ProxyWorker other = newWorker(1);

    private ProxyWorker newWorker(int index) {
        return new ProxyWorker(
                index,
                group.next(),
                IoTransport.AUTO.resolve(),
                _ -> {},
                new FileDescriptorGuard(FileDescriptorGuard.allowed(), _ -> {}),
                pools,
                new SharedResources(SharedResources.BASE_HEAP_BYTES),
                HttpConnectionFactory::new,
                /* randomSeed= */ 1);
    }

    @AfterEach
    void stop() {
        group.shutdownGracefully(0, 5, TimeUnit.SECONDS).syncUninterruptibly();
        settings.close();
        http1.close();
        http2.close();
    }

    @ParameterizedTest
    @EnumSource(names = {"HTTP1", "HTTP2"})
    void anEndpointAnswersWhoeverCallsOnOneConnection(Pool.Protocol protocol) throws Exception {
        settings.protocol = protocol;
        InetSocketAddress endpoint = address(protocol);
        adopt(settings.pool(endpoint));
        assertThat(send("first")).isEqualTo("200 first");
        assertThat(send("second")).isEqualTo("200 second");
        EndpointStats stats = stats(endpoint);
        assertThat(stats.connects()).isEqualTo(1);
        assertThat(stats.requests()).isEqualTo(2);
        assertThat(stats.inFlight()).isZero();
    }

    @ParameterizedTest
    @EnumSource(names = {"HTTP1", "HTTP2"})
    void aCallerIsToldThatThereIsNoConnection(Pool.Protocol protocol) throws Exception {
        settings.protocol = protocol;
        InetSocketAddress nobody = FreePorts.nextAddress();
        adopt(settings.pool(nobody));
        assertThatThrownBy(() -> send("event")).hasMessageContaining("CONNECT");
        assertThat(stats(nobody).inFlight()).isZero();
    }

    @Test
    void borrowedUploadPausesWhileTheEndpointStalls() throws Exception {
        try (var endpoint = new TcpEndpoint();
                RawHttp2Connection wire = openOnlyConnection(endpoint)) {
            Sender sender = new Sender(other, "x".repeat(LARGE_BYTES)).start();
            assertThat(settled(wire, () -> sender.sentBytes)).isBetween(BorrowedStream.WINDOW_BYTES, LARGE_BYTES / 4);

            wire.window(0, LARGE_BYTES);
            wire.window(3, LARGE_BYTES);
            assertThat(wire.over(3).body.size()).isEqualTo(LARGE_BYTES);
        }
    }

    @Test
    void borrowedDownloadPausesWhileTheClientStalls() throws Exception {
        try (var endpoint = new TcpEndpoint();
                RawHttp2Connection wire = openOnlyConnection(endpoint)) {
            Sender sender = new Sender(other, "x").start();
            RawHttp2Connection.Seen stream = wire.over(3);
            onLoop(() -> sender.stream().pauseResponse());
            wire.headers(3, /* end= */ false, ":status: 200");
            int initialWindowBytes = 256 * 1024;
            var sentBytes = new AtomicInteger();
            Callable<Integer> fillWindow = () -> {
                while (sentBytes.get() + FRAME_BYTES <= Math.min(LARGE_BYTES, initialWindowBytes + stream.window)) {
                    wire.data(3, /* end= */ sentBytes.addAndGet(FRAME_BYTES) == LARGE_BYTES, new byte[FRAME_BYTES]);
                }
                return sentBytes.get();
            };
            assertThat(settled(wire, fillWindow)).isLessThanOrEqualTo(initialWindowBytes + BorrowedStream.WINDOW_BYTES);

            onLoop(() -> sender.stream().resumeResponse());
            while (fillWindow.call() < LARGE_BYTES) {
                assertThat(wire.read()).isNotNull();
            }
            assertThat(sender.response().length()).isEqualTo("200 ".length() + LARGE_BYTES);
        }
    }

    @Test
    void connectionThatClosesBehindAPausedResponseIsNotReused() throws Exception {
        try (var endpoint = new TcpEndpoint()) {
            adopt(pool(endpoint.address(), Pool.Protocol.HTTP1, 1));
            Sender slow = new Sender(worker, "slow").start();
            try (var wire = new RawHttp1Connection(endpoint.take())) {
                wire.read();
                new Sender(worker, "queued").start();
                onLoop(() -> slow.stream().pauseResponse());
                runTasks();
                wire.send("HTTP/1.1 200 OK\r\ncontent-length: 4\r\n\r\ndone");
            }

            onLoop(() -> slow.stream().resumeResponse());

            assertThat(slow.response()).isEqualTo("200 done");
            try (var next = new RawHttp1Connection(endpoint.take())) {
                assertThat(next.read().body()).isEqualTo("queued");
            }
        }
    }

    /** Returns the endpoint's side of the only connection allowed, on which {@link #worker} has used stream 1. */
    private RawHttp2Connection openOnlyConnection(TcpEndpoint endpoint) throws Exception {
        adopt(pool(endpoint.address(), Pool.Protocol.HTTP2, 1));
        Sender first = new Sender(worker, "x").start();
        var wire = RawHttp2Connection.silentServer(endpoint.take());
        wire.sendSettings();
        wire.over(1);
        wire.headers(1, /* end= */ true, ":status: 200");
        first.response();
        return wire;
    }

    /** Returns {@code progress} once the frames and tasks in flight no longer change it. */
    private int settled(RawHttp2Connection wire, Callable<Integer> progress) throws Exception {
        while (true) {
            int before = progress.call();
            wire.roundTrip();
            runTasks();
            wire.roundTrip();
            if (progress.call() == before) {
                return before;
            }
        }
    }

    /** Waits for more consecutive tasks than any exchange between the workers takes. */
    private void runTasks() throws Exception {
        for (int i = 0; i < 8; i++) {
            onLoop(() -> {});
        }
    }

    @ParameterizedTest
    @CsvSource({"HTTP1, true", "HTTP1, false", "HTTP2, true", "HTTP2, false"})
    void lostReservedConnectionIsReplaced(Pool.Protocol protocol, boolean isPermitFree) throws Exception {
        Sender sender = borrower(protocol);
        // A closed connection returns its permit in a task, which runs before or after the one that carries the head.
        Runnable lose = () -> upstream(worker).connections().abort();
        if (isPermitFree) {
            sender.beforeHead = lose;
        } else {
            sender.afterHead = lose;
        }
        assertThat(sender.start().response()).isEqualTo("200 borrowed");
        assertThat(send("next")).isEqualTo("200 next");
        assertThat(stats(address(protocol)).connects()).isEqualTo(2);
        assertThat(limiter(0).connections()).isEqualTo(1);
    }

    @ParameterizedTest
    @EnumSource(names = {"HTTP1", "HTTP2"})
    void reservedConnectionIsNotReplacedIfClosedAsDown(Pool.Protocol protocol) throws Exception {
        Sender sender = borrower(protocol);
        sender.afterHead = () -> {
            upstream(worker).shared().closedAsDown(true);
            upstream(worker).closeAsDown();
        };
        assertThatThrownBy(sender.start()::response).hasMessageContaining("REFUSED");
        awaitAllClosed(limiter(0));
    }

    @ParameterizedTest
    @EnumSource(names = {"HTTP1", "HTTP2"})
    void reservedConnectionServesItsRequestAfterAReload(Pool.Protocol protocol) throws Exception {
        Sender sender = borrower(protocol);
        ConnectionLimiter<?> limiter = limiter(0);
        sender.afterHead = () -> reload(List.of());
        assertThat(sender.start().response()).isEqualTo("200 borrowed");
        awaitAllClosed(limiter);
    }

    /** Returns a request of {@link #other} that will have to use the connection of {@link #worker}. */
    private Sender borrower(Pool.Protocol protocol) throws Exception {
        adopt(pool(address(protocol), protocol, 1));
        send("first");
        return new Sender(other, "borrowed");
    }

    @Test
    void http2ConnectionThatCompletesAfterAReloadReturnsItsPermit() throws Exception {
        try (var endpoint = new TcpEndpoint()) {
            adopt(pool(endpoint.address(), Pool.Protocol.HTTP2, 1));
            Sender sender = new Sender(worker, "x");
            onLoop(() -> {
                sender.begin();
                reload(List.of(pool(endpoint.address(), Pool.Protocol.HTTP1, 1)));
                new Sender(other, "x").begin();
                assertThat(limiter(0).hasWaiters()).isTrue();
            });
            assertThatThrownBy(sender::response).hasMessageContaining("CONNECT");
            try (var late = RawHttp2Connection.silentServer(endpoint.take());
                    var next = new RawHttp1Connection(endpoint.take())) {
                late.untilClosed();
                assertThat(late.opened).isEmpty();
                assertThat(next.read().body()).isEqualTo("x");
            }
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"HTTP1", "HTTP2"})
    void drainClosesIdleConnectionsAndThenBusyOnes(Pool.Protocol protocol) throws Exception {
        connectBothWorkers(protocol);
        Sender busy = new Sender(other, "busy");
        busy.afterHead = () -> List.of(worker, other).forEach(ProxyWorker::drain);
        assertThat(busy.start().response()).isEqualTo("200 busy");
        awaitAllClosed(limiter(0));
        assertThat(send("late")).isEqualTo("200 late");
        awaitAllClosed(limiter(0));
    }

    @ParameterizedTest
    @EnumSource(names = {"HTTP1", "HTTP2"})
    @Tag("slow")
    void droppedConnectionsDelayOnlyOneWorker(Pool.Protocol protocol) throws Exception {
        connectBothWorkers(protocol);
        http1.loseConnections();
        http2.awaitAcknowledgements();
        http2.loseConnections();
        new Sender(worker, "delayed").start();
        // TCP keep-alive would take longer than this waits.
        RunningProxy.await("the idle connection to close", () -> limiter(0).connections() < 2);
        assertThat(new Sender(other, "prompt").start().response()).isEqualTo("200 prompt");
    }

    private void connectBothWorkers(Pool.Protocol protocol) throws Exception {
        adopt(pool(address(protocol), protocol, 100));
        new Sender(other, "first").start().response();
        send("second");
        assertThat(limiter(0).connections()).isEqualTo(2);
    }

    @Test
    void relayThatLosesTheLastConnectionDoesNotUseTheBackup() throws Exception {
        adopt(poolWithBackup());
        onLoop(() -> {
            WorkerPool pool = worker.pool("pool");
            RelayPermit atBackup = pool.inheritRelay(1);
            pool.udpSessionOpened();
            // The eviction at the backup runs after the relay has seen room at the primary, and before it takes that.
            atBackup.upstream().evictionQueue().update(new FinishedSession(() -> {
                atBackup.release();
                other.pool("pool").inheritRelay(0);
            }));
            assertThat(pool.acquireRelay(0, worker.nothingTried(), System.nanoTime()))
                    .isNull();
            assertThat(limiter(0).connections()).isEqualTo(1);
            assertThat(limiter(1).connections()).isZero();

            var failed = new TriedEndpoints();
            failed.add(pool.balancer().endpoint(0));
            assertThat(pool.acquireRelay(0, failed, System.nanoTime())).isNotNull();
            assertThat(limiter(1).connections()).isEqualTo(1);
        });
    }

    private record FinishedSession(
            long requests, long replies, long lastRequestNanos, boolean isOneWay, Runnable onEvict)
            implements UdpEvictionQueue.Session {
        FinishedSession(Runnable onEvict) {
            this(1, 1, 0, false, onEvict);
        }

        @Override
        public void evict() {
            onEvict.run();
        }
    }

    private Pool poolWithBackup() {
        return Layer4Snapshot.to(http1.address())
                .backup(http2.address())
                .endpointConnections(1)
                .tcp()
                .pools()
                .getFirst();
    }

    private static Pool pool(InetSocketAddress endpoint, Pool.Protocol protocol, int connections) {
        return SnapshotBuilder.to()
                .endpoint(endpoint, /* draining= */ false)
                .protocol(protocol)
                .endpointLimits(new EndpointLimits(connections, 1000, 1000))
                .poolTimeouts(new Pool.Timeouts(HOUR, HOUR, HOUR))
                .build()
                .pools()
                .getFirst();
    }

    private InetSocketAddress address(Pool.Protocol protocol) {
        return protocol == Pool.Protocol.HTTP2 ? http2.address() : http1.address();
    }

    private static ConnectionPool upstream(ProxyWorker of) {
        return of.pool("pool").upstream(0);
    }

    private ConnectionLimiter<?> limiter(int endpoint) {
        return Objects.requireNonNull(pools.current().get("pool"))
                .endpoints()
                .get(endpoint)
                .limiter();
    }

    private static void awaitAllClosed(ConnectionLimiter<?> limiter) {
        RunningProxy.await("all connections to close", () -> limiter.connections() == 0);
    }

    private void onLoop(Runnable task) throws Exception {
        group.submit(task).get();
    }

    private void adopt(Pool pool) throws Exception {
        onLoop(() -> reload(List.of(pool)));
    }

    private void reload(List<Pool> next) {
        pools.adopt(next);
        List.of(worker, other).forEach(each -> each.adopt(new ProxySnapshot(/* revision= */ 1, List.of(), next)));
    }

    private EndpointStats stats(InetSocketAddress endpoint) throws Exception {
        var total = new ProxyStats();
        group.submit(() -> worker.addTo(total)).get();
        pools.addTo(total);
        return total.endpoint("pool", "127.0.0.1:" + endpoint.getPort());
    }

    private String send(String event) throws Exception {
        return new Sender(worker, event).start().response();
    }

    /** Sends one event to any endpoint of the pool. Confined to the worker's loop, but for the answer. */
    private static final class Sender implements UpstreamCallback {
        private final String event;
        private final EndpointSelector choice;
        private final ProxyWorker worker;
        private final StringBuilder text = new StringBuilder();
        final CompletableFuture<String> answer = new CompletableFuture<>();
        Runnable beforeHead = () -> {};
        Runnable afterHead = () -> {};
        volatile int sentBytes;
        private @Nullable UpstreamStream stream;

        Sender(ProxyWorker worker, String event) {
            this.worker = worker;
            this.event = event;
            choice = new EndpointSelector(worker);
        }

        Sender start() {
            worker.loop().execute(this::begin);
            return this;
        }

        String response() throws Exception {
            return answer.get(20, TimeUnit.SECONDS);
        }

        UpstreamStream stream() {
            return Objects.requireNonNull(stream);
        }

        void begin() {
            choice.begin(Objects.requireNonNull(worker.findPool("pool")));
            assertThat(choice.next(System.nanoTime())).isNotNegative();
            choice.upstream().acquire(this);
        }

        @Override
        public void attach(UpstreamStream back) {
            String head = "POST /echo HTTP/1.1\r\nhost: events\r\ncontent-length: " + event.length() + "\r\n\r\n";
            stream = back;
            beforeHead.run();
            back.sendHead(Unpooled.copiedBuffer(head, ISO_8859_1), /* end= */ false);
            afterHead.run();
            upstreamWritable();
        }

        @Override
        public void responseHead(ResponseHead response, ByteBuf in, int bodyFrom, int bodyLength, boolean end) {
            text.append(response.status()).append(' ').append(in.toString(bodyFrom, bodyLength, ISO_8859_1));
            if (end) {
                responseEnd(null);
            }
        }

        @Override
        public void responseData(ByteBuf data) {
            text.append(data.toString(ISO_8859_1));
            data.release();
        }

        @Override
        public void responseEnd(@Nullable Trailers trailers) {
            choice.end(EndpointOutcome.SUCCESS, /* headLatencyNanos= */ 1, System.nanoTime());
            answer.complete(text.toString());
        }

        @Override
        public void attemptFailed(AttemptFailure failure) {
            choice.end(EndpointOutcome.CONNECT_FAILURE, /* headLatencyNanos= */ 0, System.nanoTime());
            answer.completeExceptionally(new IllegalStateException(failure.name()));
        }

        @Override
        public RequestMethod method() {
            return RequestMethod.POST;
        }

        @Override
        public @Nullable WebSocketHandshake webSocket() {
            return null;
        }

        @Override
        public boolean upgradeRequested() {
            return false;
        }

        @Override
        public boolean wantsNewConnection() {
            return false;
        }

        @Override
        public boolean rawRequest() {
            return false;
        }

        @Override
        public boolean encodeRequestChunks() {
            return false;
        }

        @Override
        public boolean rawResponse() {
            return false;
        }

        @Override
        public void connecting(UpstreamStream back) {}

        @Override
        public void waiting(ConnectionPool upstream) {}

        @Override
        public void upstreamWritable() {
            while (sentBytes < event.length() && stream().writable()) {
                int from = sentBytes;
                int to = Math.min(event.length(), from + FRAME_BYTES);
                sentBytes = to;
                stream().sendData(Unpooled.copiedBuffer(event.substring(from, to), ISO_8859_1));
                if (to == event.length()) {
                    stream().sendEnd(null);
                }
            }
            stream().flush();
        }

        @Override
        public void flushResponse() {}
    }
}
