package io.headgate.server.certificates;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.server.testing.RunningStore.Run;
import io.headgate.testkit.Await;
import io.headgate.testkit.FreePorts;
import io.headgate.testkit.acme.AcmeStandIn;
import io.headgate.testkit.acme.Pebble;
import java.math.BigInteger;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests a standalone node against Pebble, which resolves every name at that node's own DNS server. */
@Tag("system-proxy")
class AcmeNodeTest {
    @TempDir
    private Path directory;

    private CertificateNode node;
    private Pebble pebble;
    private AcmeStandIn ca;

    @BeforeEach
    void startPebble() throws Exception {
        node = new CertificateNode(directory.resolve("node"));
        pebble = Pebble.builder()
                .httpPort(node.httpPort)
                .tlsPort(node.httpsPort)
                .dnsServer(new InetSocketAddress(InetAddress.getLoopbackAddress(), node.dnsPort))
                .start(directory);
        ca = AcmeStandIn.start(pebble);
    }

    @AfterEach
    void stop() {
        node.close();
        ca.close();
        pebble.close();
    }

    /** The issuers are named after their only challenge. The allow check accepts one name, and is a route. */
    private void configure(String hosts) throws Exception {
        String pebbleIssuer = "acme: \"%s\", ca: \"%s\"".formatted(ca.directoryUrl(), pebble.directoryCaFile());
        node.configure(node.listeners() + """
                dns:
                  bind: ["127.0.0.1:%d"]
                  zones:
                    example.test:
                      name-servers: [ns.example.test]
                      records: { "*": { A: 127.0.0.1 }, ns: { A: 127.0.0.1 } }
                issuers:
                  http: { %2$s, challenges: [http-01] }
                  alpn: { %2$s, challenges: [tls-alpn-01] }
                  dns: { %2$s, challenges: [dns-01] }
                hosts:
                  127.0.0.1:
                    routes:
                      - { match: { query: { domain: customer.example.test } }, respond: { status: 200 } }
                      - { respond: { status: 404 } }
                """.formatted(node.dnsPort, pebbleIssuer) + hosts.indent(2));
    }

    /** The tcp listener forwards to the node's own http listener, which also answers the challenge. */
    @Test
    @Tag("exhaustive")
    void aTcpListenerGetsAndRenewsItsCertificateWithoutAnyHostHavingAnIssuer() throws Exception {
        node.configure("""
                listeners:
                  http: { bind: "127.0.0.1:%1$d" }
                  db:
                    bind: "127.0.0.1:%2$d"
                    protocol: tcp
                    pool: web
                    tls: { issuer: pebble, names: [db.example.test] }
                  local:
                    bind: "127.0.0.1:%6$d"
                    protocol: tcp
                    pool: web
                    tls: { issuer: local, names: [mq.internal] }
                pools: { web: { endpoints: ["127.0.0.1:%1$d"] } }
                dns:
                  bind: ["127.0.0.1:%3$d"]
                  zones:
                    example.test:
                      name-servers: [ns.example.test]
                      records: { "*": { A: 127.0.0.1 }, ns: { A: 127.0.0.1 } }
                issuers: { pebble: { acme: "%4$s", ca: "%5$s" } }
                hosts: { "*": { routes: [{ respond: { body: ok } }] } }
                """.formatted(
                        node.httpPort,
                        node.httpsPort,
                        node.dnsPort,
                        ca.directoryUrl(),
                        pebble.directoryCaFile(),
                        FreePorts.next()));
        node.start();
        node.await("mq.internal", "valid");
        node.await("db.example.test", "valid");
        var client = new VerifyingClient(pebble.rootFile());

        try (VerifyingClient.Connection open = client.connect(node, "db.example.test")) {
            BigInteger first = open.get();
            assertThat(node.headgate("certs", "renew", "db.example.test").out()).contains("renewed");
            Await.until(
                    "the new certificate",
                    () -> !client.get(node, "db.example.test").equals(first));
            assertThat(open.get()).isEqualTo(first);
        }
        assertThat(get("https://other.example.test/")).contains("unrecognized name");
        assertThat(node.metrics())
                .contains("headgate_listener_handshake_failures_total{listener=\"db\",reason=\"unrecognized-name\"} 1");
    }

    private String get(String url) throws Exception {
        Run run = node.get(url, pebble.rootFile());
        return run.exitCode() == 0 ? run.out() : run.err();
    }

    @Test
    void certificatesAreObtainedWithEachChallengeAndServedAfterARestartWithoutTheCa() throws Exception {
        configure("""
                shop.example.test: { tls: http, routes: [{ respond: { body: shop } }] }
                api.example.test: { tls: alpn, routes: [{ respond: { body: api } }] }
                "*.apps.example.test": { tls: dns, aliases: [apps.example.test], routes: [{ respond: { body: app } }] }
                "*":
                  tls: { issuer: http, on-demand: { ask: "http://127.0.0.1:%d/allowed" } }
                  routes: [{ respond: { body: customer } }]
                """.formatted(node.httpPort));
        node.start();
        assertThat(get("https://customer.example.test/")).isEqualToIgnoringCase("customer https");
        assertThat(get("https://unknown.example.test/")).contains("unrecognized name");
        for (String name : new String[] {"shop", "api", "*.apps", "apps"}) {
            node.await(name + ".example.test", "valid");
        }
        assertEveryHostIsServed();
        assertThat(pebble.orderCount()).isEqualTo(5);
        assertThat(node.headgate("status").out()).contains("MANAGED CERTIFICATES\n5 valid\n");
        assertThat(node.metrics())
                .contains(
                        "headgate_managed_certificate_overdue{issuer=\"dns\",name=\"*.apps.example.test\"} 0.0",
                        "headgate_on_demand_requests_total{result=\"denied\"} 1.0",
                        "headgate_listener_handshake_failures_total{listener=\"https\",reason=\"unrecognized-name\"} 1")
                .doesNotContain("customer.example.test");

        ca.close();
        node.close();
        node.start();
        assertEveryHostIsServed();
        Run renewal = node.headgate("certs", "renew", "shop.example.test");
        assertThat(renewal.exitCode()).isEqualTo(1);
        assertThat(renewal.err()).contains("shop.example.test: ", "127.0.0.1");
        assertThat(node.headgate("status").out()).contains("\nshop.example.test: ");
        assertEveryHostIsServed();
    }

    private void assertEveryHostIsServed() throws Exception {
        assertThat(get("http://shop.example.test/")).isEqualToIgnoringCase("shop https");
        assertThat(get("https://api.example.test/")).isEqualToIgnoringCase("api https");
        assertThat(get("https://one.apps.example.test/")).isEqualToIgnoringCase("app https");
        assertThat(get("https://apps.example.test/")).isEqualToIgnoringCase("app https");
        assertThat(get("https://customer.example.test/")).isEqualToIgnoringCase("customer https");
    }

    @Test
    @Tag("exhaustive")
    void noValidationFailsDuringAHandoverAndOrdersContinueAfterAFailedOne() throws Exception {
        String host = "h%d.example.test: { tls: http, routes: [{ respond: { body: ok } }] }\n";
        configure(IntStream.range(0, 150).mapToObj(host::formatted).collect(joining()));
        node.start();
        assertThat(node.process().handOver().exitCode()).isZero();
        // The orders need more processor time than a busy machine provides within the default limit.
        Await.until(
                Duration.ofMinutes(5),
                () -> "all certificates in " + node.process().said(),
                () -> node.headgate("status").out().contains("\n150 valid\n"));
        assertThat(node.process().said()).doesNotContain("http-01 failed");

        configure("invalid");
        assertThat(node.process().handOver().exitCode()).isNotZero();
        assertThat(node.headgate("certs", "renew", "h0.example.test").out()).contains("renewed");
    }

    @Test
    @Tag("exhaustive")
    void afterAHandoverTheNewProcessRenewsAndRevokes() throws Exception {
        configure("shop.example.test: { tls: http, routes: [{ respond: { body: shop } }] }");
        node.start();
        String first = node.await("shop.example.test", "valid").text("serial");
        assertThat(node.process().handOver().exitCode()).isZero();
        assertThat(get("https://shop.example.test/")).isEqualToIgnoringCase("shop https");

        Run renewal = node.headgate("certs", "renew", "shop.example.test");
        assertThat(renewal.out()).as(renewal.err()).contains("renewed").doesNotContain(first);
        String second = node.await("shop.example.test", "valid").text("serial");
        Run revocation = node.headgate("certs", "revoke", "shop.example.test", "--reason", "key-compromise");
        assertThat(revocation.out()).as(revocation.err()).contains("revoked and replaced");
        assertThat(pebble.isRevoked(second)).isTrue();
        assertThat(pebble.orderCount()).isEqualTo(3);
        Await.until("the audit event", () -> node.process().said().contains("test from 127.0.0.1: /v1/certs/revoke"));
    }
}
