package io.headgate.proxy.exchange;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.proxy.filter.BodyHandler;
import io.headgate.proxy.filter.ExchangeListener;
import io.headgate.proxy.filter.FilterResult;
import io.headgate.proxy.filter.HttpFilter;
import io.headgate.proxy.filter.RequestQueue;
import io.headgate.proxy.filter.Resumer;
import io.headgate.proxy.filter.SharedResources;
import io.headgate.proxy.message.LocalResponse;
import io.headgate.proxy.testing.RawHttp1Connection;
import io.headgate.proxy.testing.RawHttp2Connection;
import io.headgate.proxy.testing.RunningProxy;
import io.headgate.proxy.testing.SnapshotBuilder;
import io.headgate.proxy.testing.TestClient;
import io.headgate.testkit.Await;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Runs a filter that reads the request's body and responds with it. */
final class CollectedBodyTest {
    private static final String POST = "POST / HTTP/1.1\r\nHost: a\r\n";
    private static final int MAX_BYTES = FilterResult.ReadBody.MAX_BYTES;

    @AutoClose
    private final RunningProxy proxy = new RunningProxy(4);

    private final BlockingQueue<Integer> handledLengths = new LinkedBlockingQueue<>();
    private final BlockingQueue<Integer> completedStatuses = new LinkedBlockingQueue<>();
    /** Responses wait for it. */
    private volatile CompletableFuture<Boolean> gate = CompletableFuture.completedFuture(true);

    private final class Echo implements BodyHandler, ExchangeListener {
        @Override
        public CompletionStage<LocalResponse> onBody(byte[] body, Executor loop) {
            handledLengths.add(body.length);
            byte[] echoed = body.length < MAX_BYTES ? body : new byte[0];
            return gate.thenApply(_ -> LocalResponse.fixed(200, "text/plain", echoed));
        }

        @Override
        public LocalResponse tooLarge() {
            return LocalResponse.error(413, "over-the-limit");
        }

        @Override
        public LocalResponse overloaded() {
            return LocalResponse.error(503, "no-memory");
        }

        @Override
        public void onComplete(int status, long endpointNanos) {
            completedStatuses.add(status);
        }
    }

    private HttpFilter reading(int maxBytes) {
        var echo = new Echo();
        return _ -> new FilterResult.ReadBody(echo, maxBytes, echo);
    }

    private InetSocketAddress serve(HttpFilter... filters) throws IOException {
        return proxy.serve(SnapshotBuilder.to().filters(filters)).proxy().localAddress(SnapshotBuilder.LISTENER);
    }

    private static <T> T next(BlockingQueue<T> queue) throws InterruptedException {
        return Objects.requireNonNull(queue.poll(Await.LIMIT.toSeconds(), TimeUnit.SECONDS));
    }

    @ParameterizedTest
    @EnumSource(TestClient.Version.class)
    void oneConnectionCarriesBodiesOfEveryFraming(TestClient.Version version) throws IOException {
        try (TestClient client = version.connect(serve(reading(5)))) {
            assertThat(client.post("12345").answer().body()).isEqualTo("12345");
            assertThat(client.post("").answer().status()).isEqualTo(200);
            assertThat(client.postUnsized("abc").answer().body()).isEqualTo("abc");
            assertThat(client.postUnsized("123456").answer().body()).contains("over-the-limit");
        }
        assertThat(handledLengths).containsExactly(5, 0, 3);
    }

    @Test
    void pipelinedRequestsKeepTheirOrder() throws Exception {
        serve(reading(100));
        gate = new CompletableFuture<>();
        try (RawHttp1Connection client = proxy.connect()) {
            client.send(POST + "Transfer-Encoding: chunked\r\n\r\n2\r\nab\r\n1\r\nc\r\n0\r\nx: y\r\n\r\n" + POST
                    + "Content-Length: 2\r\n\r\nde");
            client.halfClose();
            next(handledLengths);
            gate.complete(true);
            assertThat(client.read().body()).isEqualTo("abc");
            assertThat(client.read().body()).isEqualTo("de");
        }
    }

    @Test
    void anHttp1ClientIsAskedOnlyForABodyThatFits() throws IOException {
        serve(reading(5));
        try (RawHttp1Connection client = proxy.connect()) {
            client.send(POST + "Expect: 100-continue\r\nContent-Length: 5\r\n\r\n");
            assertThat(client.readHead()).startsWith("HTTP/1.1 100");
            assertThat(client.send("12345").read().body()).isEqualTo("12345");
            client.send(POST + "Expect: 100-continue\r\nContent-Length: 6\r\n\r\n");
            assertThat(client.readHead()).startsWith("HTTP/1.1 413");
        }
    }

    @Test
    void anHttp2ClientIsAskedForItsBody() throws IOException {
        try (var client = RawHttp2Connection.client(serve(reading(5)))) {
            client.headers(1, /* end= */ false, RawHttp2Connection.request("POST", "/", "expect: 100-continue"));
            client.until(() -> !client.stream(1).blocks.isEmpty());
            assertThat(client.stream(1).blocks.getFirst()).contains(":status: 100");
            client.data(1, /* end= */ false, "ab".getBytes(ISO_8859_1));
            client.data(1, /* end= */ true, "c".getBytes(ISO_8859_1));
            assertThat(client.over(1).text()).isEqualTo("abc");
        }
    }

    @Test
    void theLimitOfAnEarlierFilterApplies() throws IOException {
        HttpFilter limit = request -> {
            request.limitBody(2);
            return FilterResult.CONTINUE;
        };
        try (TestClient client = TestClient.Version.HTTP1.connect(serve(limit, reading(5)))) {
            assertThat(client.postUnsized("abc").answer().body()).contains("body-too-large");
        }
    }

    @Test
    void aBodyThatArrivesDuringASuspensionIsKept() throws Exception {
        BlockingQueue<Resumer> suspended = new LinkedBlockingQueue<>();
        HttpFilter suspend = request -> {
            suspended.add(request.resumer());
            return new FilterResult.Suspend(
                    new RequestQueue("auth", 1, 1 << 20),
                    request.nowNanos() + Await.LIMIT.toNanos(),
                    LocalResponse.error(503, "queue-full"),
                    /* listener= */ null);
        };
        serve(suspend, reading(1 << 20));
        try (RawHttp1Connection client = proxy.connect()) {
            // All of the first body arrives before the request is resumed. Reading of the second pauses.
            for (String body : new String[] {"abc", "0123456789".repeat(10_000)}) {
                client.send(POST + "Content-Length: " + body.length() + "\r\n\r\n" + body);
                next(suspended).resume(_ -> FilterResult.CONTINUE);
                assertThat(client.read().body()).isEqualTo(body);
            }
        }
    }

    @Test
    void aBodyThatStopsOrIsCutOffIsNeverHandled() throws Exception {
        proxy.serve(SnapshotBuilder.to()
                .filters(reading(5))
                .listenerTimeouts(Await.LIMIT, Await.LIMIT, /* body= */ Duration.ofMillis(50)));
        assertThat(proxy.exchange(POST + "Content-Length: 5\r\n\r\nab").status())
                .isEqualTo(408);
        assertThat(next(completedStatuses)).isEqualTo(408);
        try (RawHttp1Connection client = proxy.connect()) {
            client.send(POST + "Content-Length: 5\r\n\r\nab");
        }
        next(completedStatuses);
        assertThat(handledLengths).isEmpty();
    }

    /** Waits for the fixed limit of two minutes. */
    @Test
    @Tag("exhaustive")
    void aBodyHasATimeLimitEvenIfNoGapReachesTheListenersTimeout() throws Exception {
        Duration never = Duration.ofHours(1);
        proxy.serve(SnapshotBuilder.to().filters(reading(5)).listenerTimeouts(never, never, /* body= */ never));
        try (RawHttp1Connection client = proxy.connect()) {
            client.send(POST + "Content-Length: 5\r\n\r\nab");
            assertThat(completedStatuses.take()).isEqualTo(408);
            assertThat(client.read().body()).contains("body-timeout");
        }
        assertThat(handledLengths).isEmpty();
    }

    @Test
    void aBodyKeepsItsMemoryUntilItsHandlerHasFinishedEvenIfTheClientLeaves() throws Exception {
        InetSocketAddress address = serve(reading(MAX_BYTES));
        gate = new CompletableFuture<>();
        String body = "x".repeat(MAX_BYTES);
        for (long fitting = SharedResources.BASE_HEAP_BYTES / 8 / (MAX_BYTES + CollectedBody.REQUEST_BYTES);
                fitting > 0;
                fitting--) {
            TestClient client = TestClient.Version.HTTP1.connect(address).post(body);
            next(handledLengths);
            client.leave(TestClient.Leaving.RESET);
        }
        try (TestClient client = TestClient.Version.HTTP1.connect(address)) {
            assertThat(client.post(body).answer().body()).contains("no-memory");
        }
        gate.complete(true);
        try (TestClient client = TestClient.Version.HTTP1.connect(address)) {
            assertThat(client.post(body).answer().status()).isEqualTo(200);
        }
    }

    @Test
    void aFailedHandlerGives500() throws IOException {
        gate = CompletableFuture.failedFuture(new IOException("expected by the test"));
        try (TestClient client = TestClient.Version.HTTP1.connect(serve(reading(5)))) {
            assertThat(client.post("a").answer().status()).isEqualTo(500);
        }
    }

    @ParameterizedTest
    @EnumSource(TestClient.Version.class)
    void aDrainWaitsForTheResponse(TestClient.Version version) throws Exception {
        gate = new CompletableFuture<>();
        try (TestClient client = version.connect(serve(reading(5)))) {
            client.post("a");
            next(handledLengths);
            Thread draining = Thread.startVirtualThread(this::drain);
            Await.until("the drain waits", () -> draining.getState() == Thread.State.TIMED_WAITING);
            gate.complete(true);
            assertThat(client.answer().body()).isEqualTo("a");
        }
    }

    private void drain() {
        try {
            proxy.proxy().drain(Await.LIMIT);
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }
}
