package io.headgate.server.admin;

import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.admin.CertificateExpiry;
import io.headgate.admin.CertificateMonitor;
import io.headgate.base.task.TaskSupervisor;
import io.headgate.configuration.ConfigReader;
import io.headgate.configuration.ConfigResult;
import io.headgate.configuration.model.Configuration;
import io.headgate.configuration.model.HostPattern;
import io.headgate.configuration.model.ListenerConfig;
import io.headgate.configuration.model.NamedObjects;
import io.headgate.configuration.yaml.SourcePosition;
import io.headgate.member.TlsFiles;
import io.headgate.pki.CertificateIssuer;
import io.headgate.pki.CertifiedKey;
import io.headgate.server.testing.RunningStore;
import io.headgate.telemetry.EventLog;
import io.headgate.telemetry.NodeEvent;
import io.headgate.testkit.Await;
import io.headgate.testkit.OpenSslCa;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class CertificateMonitorTest {
    /** A node's certificate for 90 days and the authority's for ten years, 70 days after both were made. */
    @Test
    void aCertificateThatNobodyRenewsIsAnEventAndTheAuthoritysIsNone(@TempDir Path folder) throws Exception {
        assertThat(RunningStore.headgate("certs", "init", folder.toString()).exitCode())
                .isZero();
        assertThat(RunningStore.headgate("certs", "issue", folder.toString(), "edge-1", "127.0.0.1", "--days", "90")
                        .exitCode())
                .isZero();
        var files = new TlsFiles(folder.resolve("ca.pem"), folder.resolve("edge-1.pem"), folder.resolve("edge-1.key"));
        InstantSource later = () -> Instant.now().plus(Duration.ofDays(70));
        var events = new EventLog(later);
        try (var watch = new CertificateMonitor(events, later, new TaskSupervisor())) {
            watch.read(() -> TlsFiles.expiries(files, "store"));
            Await.until("the certificate is told of", () -> !events.since(0).isEmpty());
            assertThat(watch.ends())
                    .extracting(CertificateExpiry::file)
                    .containsExactly(
                            folder.resolve("edge-1.pem").toString(),
                            folder.resolve("ca.pem").toString());
        }
        List<NodeEvent> told = events.since(0);
        assertThat(told).hasSize(1);
        assertThat(told.getFirst().kind()).isEqualTo(NodeEvent.Kind.CERTIFICATE);
        assertThat(told.getFirst().message())
                .matches(".*edge-1[.]pem of store expires at 20[0-9-]+T.*Z")
                .doesNotContain("ca.pem");
    }

    @Test
    void theCertificatesOfPoolsAndTheirChecksAreTracked(@TempDir Path folder) throws Exception {
        for (String name : List.of("pool", "check")) {
            CertifiedKey key = CertificateIssuer.selfSigned(name, List.of(name), Instant.now(), Duration.ofDays(90));
            Files.writeString(folder.resolve(name + ".pem"), key.certificatesPem() + key.keyPem());
        }
        var read = (ConfigResult.Valid) ConfigReader.read("front.yaml", """
                listeners: { web: { bind: "127.0.0.1:8080" } }
                hosts: { "*": { routes: [{ pool: app }] } }
                pools:
                  app:
                    tls: { cert: pool.pem }
                    health: { http: /, tls: { cert: check.pem } }
                    endpoints: ["127.0.0.1:9000"]
                """, folder, Instant.now());

        assertThat(CertificateExpiry.of(read.configuration()))
                .extracting(expiry -> folder.relativize(Path.of(expiry.file())) + " of " + expiry.use())
                .containsExactlyInAnyOrder("pool.pem of pool app", "check.pem of pool app");
    }

    @Test
    @Tag("slow")
    void theFirstExpiryOfEachCaFileAndCrlIsTracked(@TempDir Path folder) throws Exception {
        Instant now = Instant.now().truncatedTo(ChronoUnit.SECONDS);
        OpenSslCa staff = OpenSslCa.selfSigned(folder, "staff", OpenSslCa.CA);
        Instant nextUpdate = now.plus(Duration.ofHours(12));
        Files.writeString(folder.resolve("staff.crl"), staff.crl(now.plusSeconds(600)) + staff.crl(nextUpdate));
        Instant lastYear = now.minus(Duration.ofDays(365));
        String expired = CertificateIssuer.create("old", lastYear, Duration.ofDays(1))
                .own()
                .certificatesPem();
        Files.writeString(folder.resolve("clients.pem"), Files.readString(staff.certificate()) + expired);
        var read = (ConfigResult.Valid) ConfigReader.read("front.yaml", """
                hosts:
                  a.test:
                    tls: { issuer: local, client-auth: { ca: clients.pem, crl: staff.crl } }
                    routes: [{ pool: app }]
                pools: { app: { tls: { ca: staff.pem }, endpoints: ["127.0.0.1:9000"] } }
                """, folder, now);

        List<CertificateExpiry> ends = CertificateExpiry.of(read.configuration());

        assertThat(ends)
                .extracting(expiry -> folder.relativize(Path.of(expiry.file())) + " of " + expiry.use())
                .containsExactly("clients.pem of host a.test", "staff.crl of host a.test", "staff.pem of pool app");
        assertThat(ends.getFirst().end()).isBefore(now);
        assertThat(ends.get(1).end()).isEqualTo(nextUpdate);
    }

    @Test
    void anExpiredCaInAChainSetsItsEndAndGetsOneEvent(@TempDir Path folder) throws Exception {
        Instant from = Instant.now().minus(Duration.ofDays(7)).truncatedTo(ChronoUnit.SECONDS);
        CertificateIssuer ca = CertificateIssuer.create("old", from, Duration.ofDays(1));
        CertifiedKey leaf = ca.issue("a", List.of("a.test"), from, Duration.ofDays(90));
        Path file = Files.writeString(
                folder.resolve("a.pem"),
                leaf.keyPem() + leaf.certificatesPem() + ca.own().certificatesPem());
        var events = new EventLog(InstantSource.system());
        var looks = new AtomicInteger();

        try (var monitor = new CertificateMonitor(events, InstantSource.system(), new TaskSupervisor())) {
            for (int look = 1; look <= 3; look++) {
                int wanted = look;
                monitor.read(() -> {
                    looks.incrementAndGet();
                    return CertificateExpiry.read(file, /* key= */ null, /* authority= */ null, "store");
                });
                Await.until("the next look", () -> looks.get() >= wanted);
            }
            assertThat(monitor.ends())
                    .extracting(CertificateExpiry::end)
                    .containsExactly(from.plus(Duration.ofDays(1)));
        }
        assertThat(events.since(0))
                .filteredOn(event -> event.message().contains("its CA certificate CN=old expired at"))
                .hasSize(1);
    }

    @Test
    void aLookThatFailsIsNotTheLast() throws Exception {
        var looks = new AtomicInteger();
        var end = new CertificateExpiry("web.pem", "store", Instant.MAX, Instant.MAX);
        try (var watch = new CertificateMonitor(
                new EventLog(InstantSource.system()), InstantSource.system(), new TaskSupervisor())) {
            watch.read(() -> {
                if (looks.incrementAndGet() == 1) {
                    throw new IllegalStateException("nobody has thought of this file");
                }
                return List.of(end);
            });
            Await.until("the first look", () -> looks.get() == 1);
            watch.serve(List.of());
            Await.until("the second one", () -> watch.ends().equals(List.of(end)));
        }
    }

    @Test
    void aCertificateForSniNamesIsListedOnceUnderItsFirstName() throws Exception {
        Instant from = Instant.parse("2030-01-01T00:00:00Z");
        List<CertifiedKey> keys =
                List.of(CertificateIssuer.selfSigned("a", List.of("a.example"), from, Duration.ofDays(9)));
        var names = new ListenerConfig.TlsNames(
                List.of(
                        new ListenerConfig.NamedCertificate(new HostPattern.Exact("a.example"), keys),
                        new ListenerConfig.NamedCertificate(new HostPattern.Any(), keys)),
                List.of(),
                /* isolated= */ false);
        var tls = new ListenerConfig.Transport.Tls(
                List.of(), ListenerConfig.TlsVersion.TLS_1_2, List.of(), List.of(), /* clientAuth= */ null, names);
        SourcePosition source = SourcePosition.wholeFile("model");
        var listener = ListenerConfig.Http.builder(
                        source, "web", new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), tls)
                .build();
        var configuration = new Configuration(
                source,
                new NamedObjects(Map.of()),
                /* admin= */ null,
                /* sql= */ null,
                /* accessLog= */ null,
                /* outboundProxy= */ null,
                Duration.ZERO,
                Duration.ZERO,
                Duration.ZERO,
                /* dns= */ null,
                /* delivery= */ null,
                List.of(listener),
                List.of(),
                List.of());

        assertThat(CertificateExpiry.of(configuration))
                .map(each -> each.words(from))
                .containsExactly("web/a.example of listener web expires at 2030-01-10T00:00:00Z");
    }
}
