package io.headgate.server.traffic;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.configuration.compile.PersistenceSecretSource;
import io.headgate.configuration.compile.SnapshotCompiler;
import io.headgate.proxy.Proxy;
import io.headgate.proxy.io.IoTransport;
import io.headgate.proxy.stats.CanaryRouteStats;
import io.headgate.proxy.stats.RouteStats;
import io.headgate.server.testing.RunningNode;
import io.headgate.testkit.Await;
import io.headgate.testkit.FreePorts;
import io.headgate.testkit.StubBackend;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** The counts of requests in flight, by which rollouts and canaries detect a backend that never responds. */
final class OpenRequestsTest {
    private final Semaphore arrivals = new Semaphore(0);
    private final Semaphore responses = new Semaphore(0);
    private final StubBackend backend = StubBackend.start(_ -> {
        arrivals.release();
        responses.acquire();
        return StubBackend.Reply.of(500);
    });

    /** A proxy without a node, whose canary component would also steer it and take its counts. */
    private final Proxy proxy = new Proxy(RunningNode.WORKERS, IoTransport.AUTO, _ -> {});

    private final SnapshotCompiler compiler = new SnapshotCompiler("", PersistenceSecretSource.lasting(new byte[32]));
    private final HttpClient http =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private final int port = FreePorts.next();
    private long revision;

    @AfterEach
    void stop() {
        responses.release(10);
        http.shutdownNow();
        proxy.close();
        backend.close();
    }

    private void apply(String route) throws Exception {
        String yaml = """
                listeners: { web: { bind: "127.0.0.1:%3$d" } }
                hosts: { "*": { routes: [{ name: all, %s }] } }
                pools:
                  old: { health: { tcp: true }, endpoints: ["127.0.0.1:%2$d"] }
                  next: { endpoints: ["127.0.0.1:%2$d"] }
                """.formatted(route, backend.port(), port);
        proxy.swap(compiler.compile(RunningNode.read(yaml), ++revision));
    }

    /** Returns when the backend has the request. */
    private CompletableFuture<HttpResponse<Void>> send() throws InterruptedException {
        var uri = URI.create("http://127.0.0.1:" + proxy.localAddress("web").getPort());
        var response = http.sendAsync(HttpRequest.newBuilder(uri).build(), HttpResponse.BodyHandlers.discarding());
        arrivals.acquire();
        return response;
    }

    private void finish(CompletableFuture<HttpResponse<Void>> response) {
        responses.release();
        assertThat(response.join().statusCode()).isEqualTo(500);
    }

    private RouteStats route() {
        return proxy.statsWithOpenRequests().route("*", "all");
    }

    private static long open(RouteStats stats) {
        return Arrays.stream(stats.openBuckets()).sum();
    }

    /** Returns what both pools have counted since the last call. */
    private RouteStats takeSplit() {
        var both = new RouteStats();
        for (CanaryRouteStats stats : proxy.takeCanaryStats().values()) {
            stats.oldPool().addTo(both);
            stats.canary().addTo(both);
        }
        return both;
    }

    @Test
    void aRequestIsOpenUntilItEndsAndItsErrorBelongsToTheConfigurationThatRoutedIt() throws Exception {
        apply("pool: old");
        var earlier = send();
        assertThat(open(route())).isOne();
        Await.until("an older request", () -> route().openBuckets()[0] == 0 && open(route()) == 1);

        apply("pool: next");
        finish(earlier);
        finish(send());

        assertThat(open(route())).isZero();
        assertThat(route().responses(5)).isEqualTo(2);
        assertThat(route().earlierErrors()).isOne();
    }

    @Test
    void eachStreamOfAnHttp2ConnectionIsAnOpenRequest() throws Exception {
        apply("pool: old");
        InetSocketAddress address = proxy.localAddress("web");
        try (var client = new Socket(address.getAddress(), address.getPort())) {
            client.getOutputStream().write("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n".getBytes(US_ASCII));
            // Empty SETTINGS, then HEADERS with GET http://a/ on the streams 1 and 3.
            String frames = "000000040000000000" + "000006010500000001828684010161" + "000006010500000003828684010161";
            client.getOutputStream().write(HexFormat.of().parseHex(frames));
            arrivals.acquire(2);

            assertThat(open(route())).isEqualTo(2);
        }
        Await.until("the end of both", () -> open(route()) == 0);
    }

    @Test
    void aCanaryCountsTheChangeInOpenRequestsButNoneFromBeforeItsStart() throws Exception {
        apply("split: { old: 100, next: 0 }, canary: next");
        proxy.steerCanaries(Map.of());
        var before = send();
        proxy.steerCanaries(Map.of("next", 50));
        assertThat(open(takeSplit())).isZero();
        finish(before);

        var during = send();
        RouteStats first = takeSplit();
        assertThat(open(first)).isOne();
        assertThat(first.responses()).isZero();
        assertThat(open(takeSplit())).isZero();
        finish(during);

        RouteStats last = takeSplit();
        assertThat(open(last)).isEqualTo(-1);
        assertThat(last.responses(5)).isOne();
    }
}
