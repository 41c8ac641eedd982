package io.headgate.proxy;

import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.proxy.route.ProxySnapshot;
import io.headgate.proxy.testing.RawHttp1Connection;
import io.headgate.proxy.testing.RunningProxy;
import io.headgate.proxy.testing.ScriptedEndpoint;
import io.headgate.proxy.testing.SnapshotBuilder;
import io.headgate.proxy.testing.TestClient;
import io.headgate.proxy.upstream.Pool;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** Checks that a proxy drains and shuts down without losing a request. */
class DrainTest {
    private static final String GET = "GET / HTTP/1.1\r\nHost: a\r\n\r\n";

    @AutoClose
    private final RunningProxy proxy = new RunningProxy(2);

    @AutoClose
    private final ExecutorService control = Executors.newVirtualThreadPerTaskExecutor();

    @Test
    void everyConnectionGetsOneMoreAnswerAndNewOnesAreRefused() throws Exception {
        CountDownLatch go = new CountDownLatch(1);
        List<RawHttp1Connection> idle = new ArrayList<>();
        try (ScriptedEndpoint endpoint = ScriptedEndpoint.answering(request -> {
                    awaitIf(request.head().startsWith("GET /slow "), go);
                    return ScriptedEndpoint.ok("done");
                });
                RawHttp1Connection busy =
                        proxy.serve(SnapshotBuilder.to(endpoint)).connect();
                RawHttp1Connection begun = proxy.connect()) {
            for (int i = 0; i < 8; i++) {
                RawHttp1Connection client = proxy.connect();
                client.send(GET).read();
                idle.add(client);
            }
            idle.add(proxy.connect());
            busy.send(GET.replace("/ ", "/slow "));
            begun.send("GET /beg");
            RunningProxy.await(
                    "the slow request to arrive",
                    () -> endpoint.requests().stream()
                            .anyMatch(request -> request.head().startsWith("GET /slow ")));
            RunningProxy.await("all to be open", () -> proxy.listenerStats().open() == 11);
            InetSocketAddress address = proxy.proxy().localAddress(SnapshotBuilder.LISTENER);
            Future<Boolean> drained = control.submit(() -> proxy.proxy().drain(Duration.ofSeconds(20)));
            RunningProxy.await("nobody to be let in", () -> isRefused(address));
            for (RawHttp1Connection client : idle) {
                RawHttp1Connection.Message last = client.send(GET).read();
                while (last.field("connection").isEmpty()) {
                    // Entrances close before connections are told.
                    last = client.send(GET).read();
                }
                assertThat(last.body()).isEqualTo("done");
                assertThat(last.field("connection")).contains("close");
                assertThat(client.ended()).isTrue();
                client.close();
            }
            assertThat(drained.isDone()).isFalse();
            begun.send("un HTTP/1.1\r\nHost: a\r\n\r\n");
            RawHttp1Connection.Message answered = begun.read();
            assertThat(answered.body()).isEqualTo("done");
            assertThat(answered.field("connection")).contains("close");
            go.countDown();
            RawHttp1Connection.Message finished = busy.read();
            assertThat(finished.body()).isEqualTo("done");
            assertThat(finished.field("connection")).contains("close");
            assertThat(busy.ended()).isTrue();
            assertThat(drained.get()).isTrue();
        }
    }

    @Test
    void aConnectionOfARemovedListenerGetsOneMoreResponse() throws Exception {
        try (ScriptedEndpoint endpoint = ScriptedEndpoint.saying("done");
                RawHttp1Connection client =
                        proxy.serve(SnapshotBuilder.to(endpoint)).connect()) {
            assertThat(client.send(GET).read().field("connection")).isEmpty();
            removeListener(endpoint);

            RawHttp1Connection.Message last = client.send(GET).read();
            assertThat(last.body()).isEqualTo("done");
            assertThat(last.field("connection")).contains("close");
            assertThat(client.ended()).isTrue();
        }
    }

    @Test
    void anHttp2ConnectionOfARemovedListenerIsClosed() throws Exception {
        try (ScriptedEndpoint endpoint = ScriptedEndpoint.saying("done");
                TestClient client = TestClient.Version.HTTP2.connect(
                        proxy.serve(SnapshotBuilder.to(endpoint)).proxy().localAddress(SnapshotBuilder.LISTENER))) {
            assertThat(client.post("").answer().status()).isEqualTo(200);
            removeListener(endpoint);

            RunningProxy.await(
                    "the connection to close", () -> proxy.listenerStats().open() == 0);
        }
    }

    private void removeListener(ScriptedEndpoint endpoint) throws IOException {
        List<Pool> pools = SnapshotBuilder.to(endpoint).build().pools();
        proxy.proxy().swap(new ProxySnapshot(/* revision= */ 2, List.of(), pools));
    }

    @Test
    void whatTakesLongerThanThePatienceIsCutOff() throws Exception {
        CountDownLatch never = new CountDownLatch(1);
        try (ScriptedEndpoint endpoint = ScriptedEndpoint.answering(_ -> {
                    awaitIf(true, never);
                    return "";
                });
                RawHttp1Connection busy =
                        proxy.serve(SnapshotBuilder.to(endpoint)).connect()) {
            busy.send(GET);
            endpoint.awaitRequest();
            assertThat(proxy.proxy().drain(Duration.ofMillis(100))).isFalse();
            assertThat(busy.ended()).isTrue();
            never.countDown();
        }
    }

    @Test
    void aClientThatStaysIdleIsNotCutOffWhenTheTimeIsOver() throws Exception {
        try (ScriptedEndpoint endpoint = ScriptedEndpoint.saying("done");
                RawHttp1Connection idle =
                        proxy.serve(SnapshotBuilder.to(endpoint)).connect()) {
            idle.send(GET).read();
            assertThat(proxy.proxy().drain(Duration.ofMillis(100))).isTrue();
            assertThat(idle.ended()).isTrue();
        }
    }

    @Test
    void anIdleProxyDrainsAtOnceAndTwice() throws Exception {
        assertThat(proxy.proxy().drain(Duration.ZERO)).isTrue();
        assertThat(proxy.proxy().drain(Duration.ZERO)).isTrue();
    }

    @Test
    void aSlowReaderGetsAllOfAResponseThatTheEndpointHasFinished() throws Exception {
        String large = "x".repeat(8 << 20);
        try (ScriptedEndpoint endpoint = ScriptedEndpoint.saying(large);
                Socket socket = new Socket()) {
            // The system's buffer for it would otherwise grow until it has room for the whole response.
            socket.setReceiveBufferSize(64 << 10);
            proxy.serve(SnapshotBuilder.to(endpoint));
            socket.connect(proxy.proxy().localAddress(SnapshotBuilder.LISTENER));
            var client = new RawHttp1Connection(socket);
            client.send(GET);
            String head = client.readHead();
            // All but what the kernel and the proxy's write buffer still hold.
            int before = large.length() - (6 << 20);
            assertThat(client.read(before)).hasSize(before);
            InetSocketAddress address = proxy.proxy().localAddress(SnapshotBuilder.LISTENER);
            Future<Boolean> drained = control.submit(() -> proxy.proxy().drain(Duration.ofSeconds(20)));
            RunningProxy.await("the drain to begin", () -> isRefused(address));
            assertThat(head).startsWith("HTTP/1.1 200");
            assertThat(client.read(6 << 20)).hasSize(6 << 20);
            // If the response ended before its connection was drained, the proxy would wait for one more request.
            client.close();
            assertThat(drained.get()).isTrue();
        }
    }

    private static boolean isRefused(InetSocketAddress address) {
        try {
            RawHttp1Connection.to(address).close();
            return false;
        } catch (IOException _) {
            return true;
        }
    }

    private static void awaitIf(boolean condition, CountDownLatch latch) {
        if (condition) {
            try {
                latch.await();
            } catch (InterruptedException e) {
                throw new IllegalStateException(e);
            }
        }
    }
}
