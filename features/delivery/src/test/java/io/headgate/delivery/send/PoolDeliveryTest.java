package io.headgate.delivery.send;

import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.configuration.ConfigReader;
import io.headgate.configuration.ConfigResult;
import io.headgate.configuration.compile.PersistenceSecretSource;
import io.headgate.configuration.compile.SnapshotCompiler;
import io.headgate.configuration.delivery.SubscriberAuth;
import io.headgate.configuration.delivery.SubscriptionConfig.Target;
import io.headgate.delivery.model.AttemptResult;
import io.headgate.delivery.model.Event;
import io.headgate.delivery.send.StubSubscriber.Request;
import io.headgate.pki.CertificateIssuer;
import io.headgate.pki.CertifiedKey;
import io.headgate.store.Bytes;
import io.headgate.testkit.FreePorts;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Sends to pools of a real proxy. */
class PoolDeliveryTest {
    @AutoClose
    private final SendFixture fixture = new SendFixture();

    @AutoClose
    private final StubSubscriber first = new StubSubscriber();

    @AutoClose
    private final StubSubscriber second = new StubSubscriber();

    PoolDeliveryTest() throws Exception {}

    private void serve(String yaml) throws Exception {
        ConfigResult result = ConfigReader.read("front.yaml", yaml);
        if (!(result instanceof ConfigResult.Valid valid)) {
            throw new AssertionError(result);
        }
        var compiler = new SnapshotCompiler("", PersistenceSecretSource.lasting(new byte[32]));
        fixture.proxy.swap(compiler.compile(valid.configuration(), /* revision= */ 1));
    }

    private void servePool(String policy, int firstPort, int secondPort) throws Exception {
        serve("""
                listeners:
                  web: { bind: "127.0.0.1:%d", protocol: http }
                hosts:
                  app.test: { routes: [{ pool: app }] }
                pools:
                  app: { policy: %s, ejection: off, limits: { connections: 1 },
                         endpoints: ["127.0.0.1:%d", "127.0.0.1:%d"] }
                """.formatted(FreePorts.next(), policy, firstPort, secondPort));
    }

    private AttemptResult send() throws Exception {
        return SendFixture.await(fixture.start(1, new Target.Pool("app", "/events?v=1")));
    }

    @Test
    void requestsAreBalancedAndNeedNoAllowedNetwork() throws Exception {
        fixture.client.reconfigure(SendFixture.config(null), Set.of());
        assertThat(send().detail()).isEqualTo("pool app: not configured");
        servePool("round-robin", first.port(), second.port());
        for (int i = 0; i < 4; i++) {
            assertThat(send().isSuccess()).isTrue();
        }
        assertThat(second.requests).hasSize(2);
        assertThat(second.connections).hasValue(1);
        Request request = first.take();
        assertThat(request.line()).isEqualTo("POST /events?v=1 HTTP/1.1");
        assertThat(request.header("host")).isEqualTo("127.0.0.1:" + first.port());
        assertThat(request.body()).asString().isEqualTo("{}");
    }

    @Test
    void aPoolGetsCredentialsAndItsTokenUrlNeedsAnAllowedNetwork() throws Exception {
        servePool("round-robin", first.port(), FreePorts.next());
        second.responds(CredentialsTest.json(200, "{\"access_token\":\"t\"}"));
        fixture.auth = CredentialsTest.client(second.url(), "s", SubscriberAuth.ClientMethod.BASIC);
        fixture.client.reconfigure(SendFixture.config(null), Set.of());
        assertThat(send().detail()).startsWith("cannot get an OAuth token: ").contains("allow-networks");
        assertThat(second.connections).hasValue(0);

        fixture.client.reconfigure(SendFixture.config(null, "127.0.0.0/8"), Set.of());
        assertThat(send().isSuccess()).isTrue();
        assertThat(first.take().header("authorization")).isEqualTo("Bearer t");
    }

    @Test
    void aConsistentHashUsesTheEventsKey() throws Exception {
        servePool("maglev", first.port(), second.port());
        for (int i = 0; i < 60; i++) {
            fixture.event = new Event("", "", "key" + i / 2, "", List.of(), Bytes.EMPTY);
            send();
        }
        List<String> firstKeys =
                first.requests.stream().map(each -> each.header("event-key")).toList();
        assertThat(firstKeys).isNotEmpty();
        assertThat(second.requests).isNotEmpty().noneMatch(each -> firstKeys.contains(each.header("event-key")));
    }

    @Test
    void anotherEndpointIsTriedOnlyIfTheRequestWasNotSent() throws Exception {
        servePool("round-robin", FreePorts.next(), second.port());
        assertThat(List.of(send(), send())).allMatch(AttemptResult::isSuccess);

        servePool("round-robin", first.port(), second.port());
        second.requests.clear();
        first.script = request -> request.socket().close();
        second.script = first.script;
        assertThat(send().detail()).isEqualTo("pool app: reset");
        assertThat(first.requests.size() + second.requests.size()).isEqualTo(1);
    }

    @Test
    void responsesAreBoundedInSizeAndTime() throws Exception {
        servePool("round-robin", first.port(), FreePorts.next());
        first.responds("HTTP/1.1 503 \r\nRetry-After: 7\r\n\r\n" + "x".repeat(SendLimits.MAX_BODY_BYTES + 1));
        assertThat(send()).isEqualTo(new AttemptResult(503, 7000, "x".repeat(SendLimits.MAX_DETAIL_BYTES)));
        first.awaitOpenConnections(0);

        first.script = StubSubscriber.HANGS;
        fixture.timeout = Duration.ofMillis(50);
        assertThat(send().status()).isZero();
    }

    @Test
    void thePoolsTlsAndHttp2AreUsed(@TempDir Path directory) throws Exception {
        CertifiedKey key = CertificateIssuer.selfSigned(
                "app", List.of("app.test"), Instant.now().minusSeconds(3600), Duration.ofDays(365));
        Path pem = Files.writeString(directory.resolve("app.pem"), key.certificatesPem() + key.keyPem());
        Path ca = Files.writeString(directory.resolve("ca.pem"), key.certificatesPem());
        // The proxy's own listener is the HTTP/2 server.
        serve("""
                listeners:
                  web: { bind: "127.0.0.1:%1$d", protocol: https, certificates: [{ cert: "%2$s" }] }
                pools:
                  app: { protocol: http2, tls: { ca: "%3$s", server-name: app.test }, endpoints: ["127.0.0.1:%1$d"] }
                  behind: { endpoints: ["127.0.0.1:%4$d"] }
                hosts:
                  app.test: { routes: [{ pool: behind }] }
                """.formatted(FreePorts.next(), pem, ca, first.port()));
        fixture.event = new Event("", "order.paid", "", "", List.of(), Bytes.wrap(new byte[100_000]));

        assertThat(send()).isEqualTo(new AttemptResult(200, 0, ""));

        Request request = first.take();
        assertThat(request.header("event-type")).isEqualTo("order.paid");
        assertThat(request.body()).hasSize(100_000);
    }
}
