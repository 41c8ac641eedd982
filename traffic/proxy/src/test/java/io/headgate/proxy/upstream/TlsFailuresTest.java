package io.headgate.proxy.upstream;

import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.proxy.stats.ProxyEvent;
import io.headgate.proxy.testing.Http2Endpoint;
import io.headgate.proxy.testing.Http2ProxyFixture;
import io.headgate.proxy.testing.RawHttp2Connection;
import io.headgate.proxy.testing.RunningProxy;
import io.headgate.proxy.testing.ScriptedEndpoint;
import io.headgate.proxy.testing.SnapshotBuilder;
import io.headgate.proxy.testing.TestCertificate;
import io.headgate.proxy.tls.Alpn;
import io.netty.handler.ssl.ApplicationProtocolNames;
import io.netty.handler.ssl.SslContextBuilder;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Checks that a failed TLS handshake with an endpoint is reported with the endpoint and the reason, without any health
 * check.
 */
@Tag("slow")
class TlsFailuresTest {
    private static final TestCertificate SHOP = TestCertificate.of("shop.example.com");

    /** A busy machine must not be the reason. */
    private static final Pool.Timeouts PATIENT =
            new Pool.Timeouts(Duration.ofSeconds(20), Pool.Timeouts.DEFAULT.idle(), Pool.Timeouts.DEFAULT.response());

    @Test
    void aCertificateForAnotherNameIsToldOnceHoweverManyRequestsFail() throws Exception {
        try (RunningProxy proxy = new RunningProxy(2);
                ScriptedEndpoint endpoint = new ScriptedEndpoint(
                        SHOP.serverSockets(), 0, ScriptedEndpoint.answers(_ -> ScriptedEndpoint.ok("secret")))) {
            proxy.serve(SnapshotBuilder.to(endpoint)
                    .poolTimeouts(PATIENT)
                    .tlsToEndpoints(new UpstreamTlsLoader()
                            .load(
                                    SHOP.certificateFile(),
                                    "blog.example.com",
                                    /* verify= */ true,
                                    Pool.Protocol.HTTP1)));
            for (int i = 0; i < 10; i++) {
                assertThat(proxy.get("/").status()).isEqualTo(503);
            }
            List<ProxyEvent.TlsFailed> told = proxy.events().stream()
                    .filter(ProxyEvent.TlsFailed.class::isInstance)
                    .map(ProxyEvent.TlsFailed.class::cast)
                    .toList();
            assertThat(told).singleElement().satisfies(event -> {
                assertThat(event.pool()).isEqualTo(SnapshotBuilder.POOL);
                assertThat(event.endpoint()).isEqualTo(SnapshotBuilder.idOf(endpoint.address()));
                assertThat(event.why()).contains("blog.example.com");
            });
        }
    }

    @Test
    void anEndpointThatSpeaksNoTlsIsTold() throws Exception {
        try (ScriptedEndpoint endpoint =
                new ScriptedEndpoint((_, wire) -> wire.send("HTTP/1.1 400 Bad Request\r\n\r\n"))) {
            assertThat(whyNot(endpoint.address(), SHOP.http2Client())).isEqualTo("the peer does not speak TLS");
        }
    }

    @Test
    void anEndpointThatAgreesOnHttp1OnlyIsTold() throws Exception {
        TestCertificate local = TestCertificate.of("localhost", "127.0.0.1");
        try (Http2Endpoint endpoint = new Http2Endpoint(SslContextBuilder.forServer(
                        local.certificateFile().toFile(), local.keyFile().toFile())
                .applicationProtocolConfig(Alpn.offer(ApplicationProtocolNames.HTTP_1_1))
                .build())) {
            assertThat(whyNot(endpoint.address(), local.http2Client()))
                    .startsWith("the endpoint did not negotiate HTTP/2");
        }
    }

    private static String whyNot(InetSocketAddress endpoint, UpstreamTls tls) throws Exception {
        try (Http2ProxyFixture gate = new Http2ProxyFixture()) {
            gate.clientTls = tls;
            gate.poolTimeouts = PATIENT;
            gate.serve(endpoint);
            try (RawHttp2Connection client = gate.connect()) {
                client.get(1, "/");
                assertThat(client.over(1).blocks.getLast()).contains(":status: 503");
            }
            return gate.events.stream()
                    .filter(ProxyEvent.TlsFailed.class::isInstance)
                    .map(event -> ((ProxyEvent.TlsFailed) event).why())
                    .findFirst()
                    .orElse("");
        }
    }
}
