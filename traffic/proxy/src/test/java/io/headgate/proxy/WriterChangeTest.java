package io.headgate.proxy;

import static io.headgate.balance.WriterTie.Elsewhere.FORWARD;
import static io.headgate.balance.WriterTie.Elsewhere.REJECT;
import static io.headgate.balance.WriterTie.NO_WRITER;
import static io.headgate.proxy.testing.TiedSnapshots.STORE;
import static io.headgate.proxy.testing.TiedSnapshots.tied;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.headgate.balance.EndpointLimits;
import io.headgate.http.ResponseHead;
import io.headgate.proxy.exchange.OutboundRequest;
import io.headgate.proxy.filter.FilterResult;
import io.headgate.proxy.filter.HttpFilter;
import io.headgate.proxy.filter.RequestQueue;
import io.headgate.proxy.route.ProxySnapshot;
import io.headgate.proxy.stats.DisconnectReason;
import io.headgate.proxy.stats.DropReason;
import io.headgate.proxy.testing.Http2ScriptedEndpoint;
import io.headgate.proxy.testing.Layer4Snapshot;
import io.headgate.proxy.testing.RawHttp1Connection;
import io.headgate.proxy.testing.RawHttp2Connection;
import io.headgate.proxy.testing.RunningProxy;
import io.headgate.proxy.testing.ScriptedEndpoint;
import io.headgate.proxy.testing.SnapshotBuilder;
import io.headgate.proxy.testing.TcpEndpoint;
import io.headgate.proxy.testing.TiedSnapshots;
import io.headgate.proxy.testing.UdpEcho;
import io.headgate.proxy.upstream.Pool;
import io.netty.buffer.ByteBuf;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Changes the writer under each kind of traffic. The first endpoint of a pool is at east, the initial writer. */
@Tag("slow")
final class WriterChangeTest {
    private static final String GET = "GET / HTTP/1.1\r\nHost: a\r\n\r\n";

    private final RunningProxy proxy = new RunningProxy(1);
    private final ScriptedEndpoint east = ScriptedEndpoint.saying("east");
    private final ScriptedEndpoint west = ScriptedEndpoint.saying("west");

    /** Reads one request, and reports the end of the connection without responding. */
    private final ScriptedEndpoint silent = new ScriptedEndpoint((self, wire) -> {
        self.receive(wire);
        self.arrived("ended: " + wire.ended());
    });

    WriterChangeTest() throws IOException {}

    @AfterEach
    void stop() {
        proxy.close();
        List.of(east, west, silent).forEach(ScriptedEndpoint::close);
    }

    private void serve(ProxySnapshot snapshot) throws IOException {
        proxy.proxy().swap(tied(snapshot, FORWARD));
    }

    private void writer(String site) {
        proxy.proxy().followWriters(Map.of(STORE, site));
    }

    private InetSocketAddress address() {
        return proxy.proxy().localAddress(SnapshotBuilder.LISTENER);
    }

    private void awaitQueued(InetSocketAddress atEast) {
        String id = "east/" + SnapshotBuilder.idOf(atEast);
        RunningProxy.await(
                "a queued request", () -> proxy.proxy().stats().endpoint(SnapshotBuilder.POOL, id).pending == 1);
    }

    @Test
    void allOf32WorkersFollowOnceTheCallReturns() throws Exception {
        try (var large = RunningProxy.withExactly(32)) {
            large.proxy().followWriters(Map.of(STORE, "west"));
            large.proxy().swap(tied(SnapshotBuilder.to(east, west).build(), FORWARD));
            assertThat(large.get("/").body()).isEqualTo("west");
            for (String site : List.of("east", "west")) {
                large.proxy().followWriters(Map.of(STORE, site));
                for (int i = 0; i < 64; i++) {
                    assertThat(large.get("/").body()).isEqualTo(site);
                }
            }
            large.proxy().followWriters(Map.of());
            assertThat(large.get("/").body()).isEqualTo("east");
        }
    }

    @Test
    void aRetryDoesNotLeaveTheWritersSite() throws Exception {
        serve(SnapshotBuilder.to(east, west).build());
        east.close();
        assertThat(proxy.get("/").status()).isEqualTo(503);
        assertThat(west.accepted()).isZero();
    }

    @Test
    void aBoundConnectionDoesNotKeepAClientAtTheFormerWriter() throws Exception {
        serve(SnapshotBuilder.to(east, west).build());
        try (var client = proxy.connect()) {
            client.send("GET / HTTP/1.1\r\nHost: a\r\nAuthorization: NTLM TlRMTVNTUAABAAAA\r\n\r\n");
            assertThat(client.read().body()).isEqualTo("east");
            writer("west");
            assertThat(client.send(GET).read().body()).isEqualTo("west");
        }
    }

    @Test
    void aSentRequestFailsAndAQueuedOneMovesWithItsBody() throws Exception {
        serve(SnapshotBuilder.to(silent, west)
                .endpointLimits(new EndpointLimits(1, 10, 10))
                .build());
        try (var sent = proxy.connect().send(GET);
                var queued = proxy.connect()) {
            silent.awaitRequest();
            queued.send("POST / HTTP/1.1\r\nHost: a\r\nContent-Length: 5\r\n\r\norder");
            awaitQueued(silent.address());
            writer("west");
            assertThat(sent.read().status()).isEqualTo(502);
            assertThat(queued.read().body()).isEqualTo("west");
            assertThat(west.requests())
                    .extracting(RawHttp1Connection.Message::body)
                    .containsExactly("order");
            assertThat(silent.awaitRequest().body()).isEqualTo("ended: true");
            assertThat(sent.send(GET).read().body()).isEqualTo("west");
        }
    }

    @Test
    void aCancelledStreamDoesNotLetAQueuedRequestReachTheFormerWriter() throws Exception {
        var isBusy = new CompletableFuture<Boolean>();
        Http2ScriptedEndpoint.Script holding = (_, wire) -> {
            wire.until(() -> !wire.opened.isEmpty());
            wire.roundTrip();
            isBusy.complete(true);
            wire.untilClosed();
        };
        int maxConcurrentStreams = 3;
        try (var former = new Http2ScriptedEndpoint(holding, maxConcurrentStreams, 1);
                var next = new Http2ScriptedEndpoint((_, wire) -> Http2ScriptedEndpoint.answerAll(wire))) {
            serve(SnapshotBuilder.to()
                    .endpoint(former.address(), /* draining= */ false)
                    .endpoint(next.address(), /* draining= */ false)
                    .protocol(Pool.Protocol.HTTP2)
                    .endpointLimits(new EndpointLimits(1, 10, 10))
                    .build());
            try (var client = RawHttp2Connection.client(address())) {
                client.get(1, "/");
                isBusy.get(20, TimeUnit.SECONDS);
                client.get(3, "/");
                awaitQueued(former.address());
                writer("west");
                assertThat(client.over(1).blocks.getFirst()).contains(":status: 502");
                assertThat(client.over(3).blocks.getFirst()).contains(":status: 200");
            }
        }
    }

    @Test
    void aHeldRequestGoesToTheWriterAtItsRelease() throws Exception {
        var queue = new RequestQueue("held", 10, 1024, 100);
        var rejections = new LinkedBlockingQueue<Boolean>();
        HttpFilter holding = request -> {
            rejections.add(request.isRejectedByTie());
            return new FilterResult.Hold(
                    queue, request.nowNanos() + TimeUnit.HOURS.toNanos(1), /* rejection= */ null, /* listener= */ null);
        };
        serve(SnapshotBuilder.to(east, west).filters(holding).build());
        try (var before = proxy.connect().send(GET);
                var during = proxy.connect()) {
            assertThat(rejections.poll(20, TimeUnit.SECONDS)).isFalse();
            writer(NO_WRITER);
            during.send(GET);
            assertThat(rejections.poll(20, TimeUnit.SECONDS)).isTrue();
            writer("west");
            proxy.proxy().admit("held");
            assertThat(List.of(before.read().body(), during.read().body())).containsOnly("west");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"101 OK\r\nConnection: upgrade\r\nUpgrade: websocket", "200 OK\r\nContent-Length: 9"})
    void aFenceClosesTunnelsAndStreams(String response) throws Exception {
        try (var former = new TcpEndpoint()) {
            serve(SnapshotBuilder.to()
                    .endpoint(former.address(), /* draining= */ false)
                    .build());
            try (var client = proxy.connect()
                            .send("GET / HTTP/1.1\r\nHost: a\r\nConnection: upgrade\r\nUpgrade: websocket\r\n\r\n");
                    var server = new RawHttp1Connection(former.take())) {
                server.readHead();
                server.send("HTTP/1.1 " + response + "\r\n\r\n");
                client.readHead();
                writer(NO_WRITER);
                assertThat(client.readRest()).isEmpty();
                assertThat(server.readRest()).isEmpty();
            }
        }
    }

    @Test
    void aBodyThatIsBeingSpooledNeverReachesAFormerFastCgiWriter() throws Exception {
        serve(SnapshotBuilder.to(east, west).protocol(Pool.Protocol.FASTCGI).build());
        try (var client = proxy.connect()) {
            client.send("POST / HTTP/1.1\r\nHost: a\r\nExpect: 100-continue\r\nTransfer-Encoding: chunked\r\n\r\n");
            assertThat(client.readHead()).startsWith("HTTP/1.1 100");
            writer("west");
            client.send("0\r\n\r\n");
            RunningProxy.await("the new writer's connection", () -> west.accepted() == 1);
            assertThat(east.accepted()).isZero();
        }
    }

    @Test
    void aRequestWithoutAClientFollowsItsPool() throws Exception {
        serve(SnapshotBuilder.to(silent, west).build());
        CompletableFuture<String> inFlight = deliver();
        silent.awaitRequest();
        writer(NO_WRITER);
        assertThat(inFlight.get()).endsWith("writer-changed");
        assertThat(deliver().get()).endsWith("no-writer");
        writer("west");
        assertThat(deliver().get()).isEqualTo("delivered");
    }

    private CompletableFuture<String> deliver() {
        var result = new CompletableFuture<String>();
        var receiver = new OutboundRequest.Receiver() {
            @Override
            public void onHead(ResponseHead head) {}

            @Override
            public boolean onBody(ByteBuf data, int from, int length) {
                return true;
            }

            @Override
            public void onEnd() {
                result.complete("delivered");
            }

            @Override
            public void onFailure(String reason) {
                result.complete(reason);
            }
        };
        long deadlineNanos = System.nanoTime() + TimeUnit.SECONDS.toNanos(20);
        proxy.proxy()
                .send(new OutboundRequest(
                        SnapshotBuilder.POOL,
                        "/",
                        "content-length: 0\r\n",
                        ByteBuffer.allocate(0),
                        "key",
                        deadlineNanos,
                        receiver));
        return result;
    }

    @Test
    void aTcpConnectionIsResetEvenIfItIsOlderThanTheTie() throws Exception {
        proxy.proxy()
                .swap(TiedSnapshots.atSites(Layer4Snapshot.to(east.address()).tcp()));
        ProxySnapshot both = Layer4Snapshot.to(east.address(), west.address()).tcp();
        try (var client = proxy.connect()) {
            assertThat(client.send(GET).read().body()).isEqualTo("east");
            serve(both);
            assertThat(client.send(GET).read().body()).isEqualTo("east");
            writer("west");
            assertThatThrownBy(client::read).hasMessageContaining("reset");
        }
        assertThat(proxy.get("/").body()).isEqualTo("west");
        proxy.proxy().swap(tied(both, REJECT));
        try (var client = proxy.connect()) {
            assertThat(client.readRest()).isEmpty();
        }
        assertThat(proxy.listenerStats().disconnects())
                .containsOnlyKeys(DisconnectReason.WRITER_CHANGED, DisconnectReason.WRITER_ELSEWHERE);
    }

    @Test
    void aUdpClientMovesToTheNewWriter() throws Exception {
        try (var former = new UdpEcho("east");
                var next = new UdpEcho("west")) {
            serve(Layer4Snapshot.to(former.address(), next.address()).udp());
            try (var client = UdpEcho.client(address())) {
                assertThat(UdpEcho.ask(client, "1")).isEqualTo("east1");
                writer(NO_WRITER);
                UdpEcho.send(client, "2");
                RunningProxy.await("a drop", () -> proxy.listenerStats().drops().containsKey(DropReason.NO_WRITER));
                writer("west");
                assertThat(UdpEcho.ask(client, "3")).isEqualTo("west3");
            }
        }
    }
}
