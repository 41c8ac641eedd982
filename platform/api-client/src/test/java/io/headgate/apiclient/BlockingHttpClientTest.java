package io.headgate.apiclient;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatIOException;

import io.headgate.apiclient.BlockingHttpClient.Request;
import io.headgate.testkit.Await;
import io.headgate.testkit.FreePorts;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpRequest;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Test;

class BlockingHttpClientTest {
    private static final String OK = "HTTP/1.1 200 OK\r\nContent-Length: 4\r\n\r\n";
    private static final RemoteApiTls TLS =
            RemoteApiTls.ofFiles(Path.of("src/test/resources/io/headgate/apiclient/localhost.pem"), null, null);

    private static BlockingHttpClient client(OutboundProxySource proxy) {
        return new BlockingHttpClient(TLS.context(), Await.LIMIT, proxy);
    }

    private static OutboundProxySource proxyAt(String url) {
        return () -> Optional.of(new OutboundProxy(URI.create(url), new ApiCredentials.Anonymous(), _ -> false));
    }

    @Test
    void aBodyMayReachTheLimitButNotExceedIt() throws Exception {
        try (var server = MisbehavingServer.saying(OK + "four");
                var client = client(OutboundProxySource.NONE)) {
            var request = Request.get(URI.create(server.address()));
            assertThat(client.send(request, Await.LIMIT, 4).body()).isEqualTo("four");
            assertThatIOException()
                    .isThrownBy(() -> client.send(request, Await.LIMIT, 3))
                    .withMessage("the response exceeds 3 bytes");
        }
    }

    @Test
    void theDeadlineCoversTheBodyUnlessOnlyTheStatusIsNeeded() throws Exception {
        var end = new CountDownLatch(1);
        try (var server = new MisbehavingServer(out -> {
                    out.write(OK.getBytes(StandardCharsets.US_ASCII));
                    out.flush();
                    end.await();
                });
                var client = client(OutboundProxySource.NONE)) {
            var request = Request.get(URI.create(server.address()));
            assertThat(client.status(request, Await.LIMIT)).isEqualTo(200);
            assertThatIOException()
                    .isThrownBy(() -> client.send(request, Duration.ofMillis(200), 4))
                    .withMessage("timed out");
        } finally {
            end.countDown();
        }
    }

    @Test
    void theWildcardAddressMeansLoopback() throws Exception {
        var request = HttpRequest.newBuilder(URI.create("http://0.0.0.0:81/a?b=0.0.0.0"))
                .build();
        assertThat(new OutboundRoute(/* proxy= */ null, /* usesJvmProxy= */ false)
                        .authorize(request)
                        .uri())
                .hasToString("http://127.0.0.1:81/a?b=0.0.0.0");
    }

    @Test
    void plainHttpDoesNotUseTheProxy() throws Exception {
        try (var server = MisbehavingServer.saying(OK + "four");
                var client = client(proxyAt("http://127.0.0.1:" + FreePorts.next()))) {
            assertThat(client.status(Request.get(URI.create(server.address())), Await.LIMIT))
                    .isEqualTo(200);
        }
    }

    @Test
    void bothClientsNameAProxyThatOpensNoTunnel() throws Exception {
        assertNoTunnel("http://127.0.0.1:" + FreePorts.next(), "cannot connect to");
        for (int status : List.of(403, 407)) {
            try (var proxy = MisbehavingServer.saying("HTTP/1.1 " + status + " No\r\nContent-Length: 0\r\n\r\n")) {
                assertNoTunnel(proxy.address(), "status " + status);
            }
        }
    }

    private static void assertNoTunnel(String proxy, String reason) throws IOException {
        String origin = "https://127.0.0.1:" + FreePorts.next();
        try (var client = client(proxyAt(proxy));
                var api = JsonApiClient.multiplexed(origin, new ApiCredentials.Anonymous(), TLS, proxyAt(proxy))) {
            assertThatIOException()
                    .isThrownBy(() -> client.send(Request.get(URI.create(origin)), Await.LIMIT, 1))
                    .withMessageContainingAll("the outbound proxy " + proxy, reason);
            assertThatExceptionOfType(RemoteApiException.class)
                    .isThrownBy(() -> api.json(JsonApiClient.Request.get("/", Await.LIMIT)))
                    .withMessageContainingAll("the outbound proxy " + proxy, reason)
                    .matches(e -> e.outcome() == RemoteApiException.Outcome.REFUSED);
        }
    }
}
