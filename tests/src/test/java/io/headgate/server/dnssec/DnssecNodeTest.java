package io.headgate.server.dnssec;

import static io.headgate.server.dnssec.DnssecNode.WWW;
import static io.headgate.server.dnssec.DnssecNode.ZONE;
import static io.headgate.server.dnssec.DnssecNode.isSigned;
import static io.headgate.server.dnssec.DnssecNode.settings;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.base.Json;
import io.headgate.server.testing.RunningStore.Run;
import io.headgate.testkit.FreePorts;
import io.headgate.testkit.acme.Pebble;
import io.headgate.testkit.dns.Delv;
import io.headgate.testkit.dns.UnboundResolver;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests a standalone node against delv, Unbound, and Knot as its parent or previous provider. */
@Tag("system-dns")
class DnssecNodeTest {
    private static final int SERVFAIL = 2;

    @TempDir
    private Path directory;

    private DnssecNode node;

    @BeforeEach
    void createNode() throws IOException {
        node = new DnssecNode(directory.resolve("node"));
    }

    @AfterEach
    void stopNode() {
        node.close();
    }

    private void configure(String dnssec) throws IOException {
        node.configure(DnssecNode.dnsKey(node.dns, dnssec));
    }

    private Delv delv(String ds) throws IOException {
        return Delv.trusting(ZONE + ". IN DS " + ds, node.dns, directory);
    }

    private void assertValidates(String ds) throws Exception {
        for (String name : List.of(WWW, "missing." + ZONE)) {
            Delv.Result result = delv(ds).query(name, "A");
            assertThat(result.isSecure()).as(result.output()).isTrue();
        }
    }

    private Path keyFile() throws IOException {
        try (Stream<Path> files = Files.list(node.data().resolve("dnssec"))) {
            return files.filter(file -> file.getFileName().toString().startsWith("keys_"))
                    .findFirst()
                    .orElseThrow();
        }
    }

    /** Signs the zone, and returns its DS record once the parent has it. */
    private String signBelow(SigningKnot parent) throws Exception {
        configure(settings(parent.address, node.dns));
        node.start();
        String ds = node.awaitDs();
        parent.setDs(ds);
        node.awaitZone("the DS record", row -> row.flag("isSecure"));
        return ds;
    }

    @Test
    void oneSettingSignsAZoneWhichStaysSignedWithoutItAndShowsNoPrivateKey() throws Exception {
        configure("");
        node.start();
        assertThat(isSigned(node.queryWww())).isFalse();
        assertThat(node.data().resolve("dnssec")).doesNotExist();
        assertThat(node.ok("dnssec", "status")).isEqualTo("no signed zones\n");

        configure(settings(/* parent= */ null, node.dns));
        String ds = node.awaitDs();
        assertValidates(ds);
        assertThat(node.ok("dnssec", "status", ZONE))
                .contains("example.test. IN DS " + ds, "key tag:", "example.test. IN DNSKEY 257 3 13 ");
        assertThat(node.admin("/metrics")).contains("headgate_dnssec_state{state=\"active\",zone=\"example.test\"} 1");
        Run unsign = node.headgate("dnssec", "unsign", ZONE);
        assertThat(unsign.exitCode()).isOne();
        assertThat(unsign.err()).contains("example.test still has dnssec in the configuration");

        var secret =
                (String) Json.read(Files.readAllBytes(keyFile()), Map.class).get("secret");
        assertThat(Files.getPosixFilePermissions(keyFile())).isEqualTo(PosixFilePermissions.fromString("rw-------"));
        assertThat(node.process().said() + node.admin("/status") + node.admin("/v1/dnssec") + node.ok("status"))
                .contains("DNSSEC")
                .doesNotContain(secret.substring(secret.length() - 24));

        node.close();
        configure("");
        assertThat(isSigned(node.startAndCatchFirstResponse())).isTrue();
        assertValidates(ds);
        node.awaitWarning("The zone stays signed");
    }

    @Test
    @Tag("exhaustive")
    void aRolloverContinuesAcrossAHandoverAndEveryAnswerValidates() throws Exception {
        try (var parent = SigningKnot.parent(directory)) {
            String first = signBelow(parent);
            try (var client = new ValidatingClient(directory, parent, node.dns)) {
                client.assertAlwaysSecure();
                node.ok("dnssec", "roll", ZONE);
                assertThat(node.process().handOver().exitCode()).isZero();
                node.process().awaitEndOfThoseBefore();

                String second = node.awaitDs(first);
                assertThat(node.ok("dnssec", "status", ZONE)).contains("Next step: At the parent or registrar, add");
                client.assertAlwaysSecure();
                parent.setDs(second);
                assertThat(node.awaitState("active").texts("keys")).hasSize(1);
                client.assertAlwaysSecure();
            }
        }
    }

    @Test
    @Tag("exhaustive")
    void unsigningCanBeCancelledAndWaitsUntilTheDsRecordHasExpired() throws Exception {
        try (var parent = SigningKnot.parent(directory)) {
            signBelow(parent);
            try (var client = new ValidatingClient(directory, parent, node.dns)) {
                configure("");
                node.awaitWarning("The zone stays signed");
                assertThat(node.ok("dnssec", "unsign", ZONE)).contains(": unsigning");
                assertThat(node.ok("dnssec", "sign", ZONE)).contains(": active");
                node.ok("dnssec", "unsign", ZONE);
                node.awaitZone("the parent", row -> row.text("waitingFor").equals("parent"));
                client.assertAlwaysSecure();

                parent.setDs();
                node.awaitState("unsigned");
                client.assertInsecureButNeverBogus();
            }
            node.close();
            assertThat(isSigned(node.startAndCatchFirstResponse())).isFalse();
            assertThat(keyFile()).content().contains("\"secret\":null");
        }
    }

    @Test
    @Tag("exhaustive")
    void aDamagedKeyFileGivesServfailAndALostDirectoryALoudWarning() throws Exception {
        try (var parent = SigningKnot.parent(directory)) {
            String ds = signBelow(parent);
            node.close();
            Path file = keyFile();
            byte[] intact = Files.readAllBytes(file);
            Files.writeString(file, new String(intact, UTF_8).replace("ACTIVE", "ACTIVA"));
            assertThat(node.startAndCatchFirstResponse().rcode()).isEqualTo(SERVFAIL);
            node.awaitWarning(file + " is damaged");
            assertThat(node.headgate("dnssec", "roll", ZONE).err()).contains("cannot read the zone's DNSSEC keys");

            node.close();
            Files.write(file, intact);
            node.start();
            assertValidates(ds);

            // A running node still has the keys, and writes them back.
            Files.delete(file);
            Files.delete(file.resolveSibling("changes"));
            node.process().await("has written them back");
            assertThat(file).exists();

            node.close();
            Files.move(node.data(), directory.resolve("lost"));
            node.start();
            node.process().await("problem: zone example.test: The parent has DS records for");
            node.await(
                    "the metric",
                    () -> node.admin("/metrics").contains("headgate_dnssec_bogus{zone=\"example.test\"} 1"));
        }
    }

    @Test
    @Tag("exhaustive")
    void aZoneMovesInFromKnotWithItsKeysAndNeverGoesInsecure() throws Exception {
        try (var parent = SigningKnot.parent(directory);
                var previous = SigningKnot.provider(directory)) {
            parent.setDs(previous.ds());
            String oldDs = previous.ds();
            node.configure("listeners: { web: { bind: \"127.0.0.1:%d\" } }\n".formatted(FreePorts.next())
                    + "hosts: { \"*\": { routes: [{ respond: { body: ok } }] } }\n");
            node.start();
            Path published = Files.write(
                    directory.resolve("dnskeys"),
                    previous.keys().stream()
                            .map(key -> ZONE + ". 2 IN DNSKEY " + key)
                            .toList());
            List<String> command = new ArrayList<>(List.of("dnssec", "import", ZONE, published.toString()));
            previous.privateKeyFiles().forEach(file -> command.add(file.toString()));
            assertThat(node.ok(command.toArray(String[]::new)))
                    .contains(": moving", "imported", "Next step: Add the zone");

            node.close();
            configure(settings(parent.address, previous.address, node.dns));
            assertThat(isSigned(node.startAndCatchFirstResponse())).isTrue();
            assertValidates(oldDs);
            try (var client = new ValidatingClient(directory, parent, previous.address, node.dns)) {
                node.awaitZone("the next step", row -> row.text("nextStep").contains("Change the NS records"));
                client.assertAlwaysSecure();

                previous.stop();
                configure(settings(parent.address, node.dns));
                parent.setDs(node.awaitDs(oldDs));
                assertThat(node.awaitState("active").texts("keys"))
                        .singleElement()
                        .asString()
                        .contains("generated");
                client.assertAlwaysSecure();
            }
            for (Path file : previous.privateKeyFiles()) {
                assertThat(node.process().said())
                        .doesNotContain(Files.readAllLines(file).get(2));
            }
        }
    }

    @Test
    @Tag("exhaustive")
    void aCertificateIsObtainedWithDns01ThroughAValidatingResolver() throws Exception {
        configure(settings(/* parent= */ null, node.dns));
        node.start();
        String ds = node.awaitDs();
        try (var unbound = UnboundResolver.builder()
                        .stub(ZONE + ".", node.dns)
                        .trust(ZONE + ". IN DS " + ds)
                        .start(directory);
                var pebble = Pebble.builder().dnsServer(unbound.address()).start(directory)) {
            node.configure(DnssecNode.dnsKey(node.dns, settings(/* parent= */ null, node.dns))
                    + """
                    listeners: { https: { bind: "127.0.0.1:%d", protocol: https } }
                    issuers: { pebble: { acme: "%s", ca: "%s", challenges: [dns-01] } }
                    hosts: { "*.apps.example.test": { tls: pebble, routes: [{ respond: { body: ok } }] } }
                    """.formatted(FreePorts.next(), pebble.directoryUrl(), pebble.directoryCaFile()));

            node.await(
                    "the certificate",
                    () -> node.headgate("certs", "list").out().contains(" valid "));
            assertThat(pebble.certificateCount()).isOne();
            assertThat(unbound.log()).doesNotContain("validation failure");
        }
    }
}
