package io.headgate.configuration.compile;

import static io.headgate.configuration.compile.ModelTestbed.connect;
import static io.headgate.configuration.compile.ModelTestbed.endpoint;
import static io.headgate.configuration.compile.ModelTestbed.freeAddress;
import static io.headgate.configuration.compile.ModelTestbed.host;
import static io.headgate.configuration.compile.ModelTestbed.https;
import static io.headgate.configuration.compile.ModelTestbed.pattern;
import static io.headgate.configuration.compile.ModelTestbed.pool;
import static io.headgate.configuration.compile.ModelTestbed.respond;
import static io.headgate.configuration.compile.TlsTestbed.certificate;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.headgate.configuration.model.ListenerConfig;
import io.headgate.configuration.model.ListenerConfig.HttpsRedirect;
import io.headgate.configuration.model.ListenerConfig.NamedCertificate;
import io.headgate.configuration.model.ListenerConfig.ServerName;
import io.headgate.configuration.model.ListenerConfig.TlsNames;
import io.headgate.configuration.model.ListenerConfig.Transport;
import io.headgate.testkit.Await;
import java.net.InetSocketAddress;
import java.util.List;
import javax.net.ssl.SSLException;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the certificates and the passthrough that an HTTPS listener has for particular SNI names. */
final class TlsNamesTest {
    @AutoClose
    private final ModelTestbed bed = new ModelTestbed();

    private final InetSocketAddress front = freeAddress();

    private static NamedCertificate named(String pattern, String subject) throws Exception {
        return new NamedCertificate(pattern(pattern), List.of(certificate(subject, "unrelated.example")));
    }

    private void serve(boolean isolated, NamedCertificate... certificates) throws Exception {
        var names = new TlsNames(List.of(certificates), List.of(), isolated);
        bed.serve(List.of(https("front", front, names)), List.of(host("*", "front", respond("front"))), List.of());
    }

    private String subject(String serverName) throws Exception {
        try (TlsTestClient client = connect(front, serverName, "http/1.1")) {
            return client.subject();
        }
    }

    @Test
    void theMostExactPatternSelectsTheCertificateAndAChangeAppliesAtOnce() throws Exception {
        NamedCertificate wildcard = named("*.a.example", "wildcard");
        serve(
                /* isolated= */ false,
                wildcard,
                named("x.a.example", "exact"),
                new NamedCertificate(pattern("off.a.example"), List.of()));

        assertThat(subject("x.a.example")).isEqualTo("CN=exact");
        assertThat(subject("y.a.example")).isEqualTo("CN=wildcard");
        assertThatThrownBy(() -> subject("off.a.example")).isInstanceOf(SSLException.class);
        assertThatThrownBy(() -> subject("b.example")).isInstanceOf(SSLException.class);

        serve(/* isolated= */ false, wildcard, named("x.a.example", "renewed"), named("*", "default"));

        assertThat(subject("x.a.example")).isEqualTo("CN=renewed");
        assertThat(subject("b.example")).isEqualTo("CN=default");
    }

    @ParameterizedTest
    @ValueSource(strings = {"http/1.1", "h2"})
    void anIsolatedNameServesNoHostOfAnother(String protocol) throws Exception {
        NamedCertificate wildcard = named("*.a.example", "shared");
        var exact = new NamedCertificate(pattern("x.a.example"), wildcard.keys());
        serve(/* isolated= */ false, wildcard, exact);
        try (TlsTestClient client = connect(front, "y.a.example", protocol)) {
            assertThat(client.get("x.a.example")).isEqualTo("200 front");

            serve(/* isolated= */ true, wildcard, exact);

            assertThat(client.get("z.a.example")).isEqualTo("200 front");
            assertThat(client.get("b.example")).isEqualTo("200 front");
            assertThat(client.get("x.a.example")).startsWith("421");
        }
    }

    @EnabledOnOs(OS.LINUX)
    @Test
    void plainHttpIsRedirectedOnAPortThatPassesNamesThrough() throws Exception {
        InetSocketAddress back = freeAddress();
        var names = new TlsNames(
                List.of(named("*", "front")),
                List.of(new ServerName(pattern("raw.example"), "back")),
                /* isolated= */ false);
        ListenerConfig.Http plain = https("front", front, names);
        ListenerConfig.Http redirecting = plain.toBuilder()
                .transport(((Transport.Tls) plain.transport()).withRedirect(new HttpsRedirect(301, 8443)))
                .build();
        bed.serve(
                List.of(
                        redirecting,
                        https(
                                "back",
                                back,
                                new TlsNames(List.of(named("*", "back")), List.of(), /* isolated= */ false))),
                List.of(host("*", "front", respond("front"))),
                List.of(pool("back", endpoint(back.getPort()))));

        assertThat(ModelTestbed.exchange(redirecting, "GET /a?b", "", ""))
                .startsWith("HTTP/1.1 301")
                .contains("https://a.example:8443/a?b");
        assertThat(subject("raw.example")).isEqualTo("CN=back");
        assertThat(subject("www.example")).isEqualTo("CN=front");
    }

    @EnabledOnOs(OS.LINUX)
    @ParameterizedTest
    @ValueSource(strings = {"http/1.1", "h2"})
    void aNameIsPassedThroughOnThePortThatTerminatesOthers(String protocol) throws Exception {
        InetSocketAddress back = freeAddress();
        var names = new TlsNames(
                List.of(named("*", "front")),
                List.of(new ServerName(pattern("raw.example"), "back")),
                /* isolated= */ false);
        String large = "x".repeat(60_000);
        bed.serve(
                List.of(
                        https("front", front, names),
                        https(
                                "back",
                                back,
                                new TlsNames(List.of(named("*", "back")), List.of(), /* isolated= */ false))),
                List.of(host("*", "front", respond("front")), host("raw.example", "back", respond(large))),
                List.of(pool("back", endpoint(back.getPort()))));

        try (TlsTestClient passed = connect(front, "raw.example", protocol);
                TlsTestClient terminated = connect(front, "www.example", protocol)) {
            assertThat(passed.subject()).isEqualTo("CN=back");
            assertThat(passed.get("raw.example")).isEqualTo("200 " + large);
            assertThat(terminated.subject()).isEqualTo("CN=front");
            assertThat(terminated.get("www.example")).isEqualTo("200 front");
            assertThat(terminated.get("raw.example")).startsWith("421");
            assertThat(bed.proxy().stats().listener("front").open).isEqualTo(2);
        }
        Await.until("both connections to close", () -> bed.proxy().stats().listener("front").open == 0);
    }
}
