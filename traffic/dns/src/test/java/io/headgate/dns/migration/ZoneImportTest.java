package io.headgate.dns.migration;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import io.headgate.dns.server.DnsClient;
import io.headgate.dns.server.DnsQueryPipeline;
import io.headgate.dns.server.TransferClient;
import io.headgate.dns.transfer.TsigKey;
import io.headgate.dns.wire.DnsName;
import io.headgate.dns.wire.RdataFormatterTest;
import io.headgate.dns.wire.TestZones;
import io.headgate.dns.zone.Zone;
import io.headgate.dns.zone.ZoneFileTest;
import io.headgate.dns.zone.ZoneSet;
import io.headgate.property.HegelTest;
import io.headgate.property.TestCase;
import io.headgate.testkit.dns.PrimaryServer;
import io.headgate.testkit.dns.PrimaryServer.Access;
import io.headgate.testkit.dns.PrimaryServer.Software;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.slf4j.LoggerFactory;
import org.xbill.DNS.Master;
import org.xbill.DNS.Name;
import org.xbill.DNS.Record;
import org.xbill.DNS.ZoneTransferIn;

/** Imports zones from Knot, NSD and BIND. Oracles for the written file are dnsjava and BIND. */
@Tag("system-dns")
class ZoneImportTest {
    private static final DnsClient CLIENT = new DnsClient(Duration.ofSeconds(60), 1, null);
    private static final TsigKey KEY = TsigKeyFile.parse(PrimaryServer.KEY_NAME + ":" + PrimaryServer.KEY_SECRET);

    private static final String HEAD = """
            $TTL 300
            @ SOA ns1.other.test. admin 4294967295 7200 900 1209600 300
            @ 3600 NS ns1.other.test.
            """;

    private static final String STRUCTURE = """
            *.wild MX 1 mail
            *.alias CNAME a.b.c
            a.b.c TXT deep
            dangling CNAME nothing
            loop CNAME loop
            into CNAME x.child
            child NS ns.child
            child NS ns.sibling
            child DS 1 13 2 0123456789abcdef0123456789abcdef0123456789abcdef0123456789abcdef
            ns.child A 192.0.2.1
            sibling NS ns.sibling
            ns.sibling AAAA 2001:db8::1
            old 60 DNAME c
            \\$a\\.b\\032\\000\\255\\"\\;.\\@ TXT escaped
            MiXed 0 A 192.0.2.2
            """;

    @TempDir
    private Path directory = Path.of("");

    @BeforeAll
    static void silenceTheOracle() {
        ((Logger) LoggerFactory.getLogger(ZoneTransferIn.class)).setLevel(Level.INFO);
    }

    @ParameterizedTest
    @EnumSource
    void aZoneWithEveryTypeSurvivesASignedTransferOfManyMessages(Software software) throws Exception {
        var text = new StringBuilder(HEAD + STRUCTURE);
        List<String> usual = RdataFormatterTest.usualRecords();
        for (int i = 0; i < usual.size(); i++) {
            if (software != Software.KNOT || !usual.get(i).startsWith("PX ")) {
                text.append("t" + i + " " + usual.get(i) + "\n");
            }
        }
        for (int i = 0; i < 200; i++) {
            text.append("large TXT " + i + "x".repeat(250) + "\nn" + i + " TXT " + "y".repeat(250) + "\n");
        }
        try (var old = serve(software, Access.KEY, text.toString())) {
            TransferredZone zone = fetch(old, TestZones.APEX, KEY);
            assertAnswersAgree(zone, old);
            try (var bind = serve(Software.BIND, Access.LOOPBACK, file(zone))) {
                assertThat(file(fetch(bind, TestZones.APEX, null)).lines())
                        .containsExactlyInAnyOrderElementsOf(file(zone).lines().toList());
            }
            assertThat(file(zone)).contains("\\$a\\.b\\032\\000\\255\\\"\\;.\\@ ");
            if (software == Software.BIND) {
                // The others change the case of names.
                assertThat(file(zone).lines().filter(line -> line.startsWith("t")))
                        .map(line -> line.replaceFirst(".*? IN ", "").replace(" ; APL", ""))
                        .containsExactlyInAnyOrderElementsOf(usual);
            }
        }
    }

    @HegelTest(testCases = 25)
    void aGeneratedZoneIsImportedAsDnsjavaTransfersIt(TestCase tc) throws Exception {
        // BIND does not load a primary zone that contains one of its name servers without an address.
        String text = HEAD
                + TestZones.drawLines(tc).stream()
                        .filter(line -> !line.matches("(?i)example\\.test\\. \\d+ NS .*example\\.test\\."))
                        .collect(Collectors.joining("\n"));
        tc.note(text);
        for (Software software : Software.values()) {
            try (var old = serve(software, Access.LOOPBACK, text)) {
                TransferredZone zone = fetch(old, TestZones.APEX, null);
                var oracle = ZoneTransferIn.newAXFR(Name.fromString(TestZones.APEX), old.address(), null);
                oracle.run();
                Set<String> expected = new HashSet<>();
                oracle.getAXFR().forEach(record -> expected.add(record.toString()));
                assertThat(parsed(file(zone))).as(software.name()).isEqualTo(expected);
                // BIND responds with NXDOMAIN if a wildcard is an empty non-terminal, unlike RFC 4592, section 4.9.
                if (software != Software.BIND || !text.matches("(?s).*\n\\S*\\.\\*.*")) {
                    tc.note(software.name());
                    assertAnswersAgree(zone, old);
                }
            }
        }
    }

    @ParameterizedTest
    @EnumSource
    void aDeniedTransferIsExplained(Software software) throws Exception {
        try (var old = serve(software, Access.KEY, HEAD)) {
            assertThatIOException()
                    .isThrownBy(() -> fetch(old, TestZones.APEX, null))
                    .withMessageMatching("the server responded with (REFUSED|NOTAUTH).* needs a TSIG key.");
            assertThatIOException()
                    .isThrownBy(() -> fetch(old, "other.test.", null))
                    .withMessageContaining("Check that it is authoritative for other.test");
            assertThatIOException()
                    .isThrownBy(() -> fetch(old, TestZones.APEX, TsigKeyFile.parse(PrimaryServer.KEY_NAME + ":AAAA")))
                    .withMessageContaining("BADSIG. Check the secret");
            assertThatIOException()
                    .isThrownBy(() -> fetch(old, TestZones.APEX, TsigKeyFile.parse("other:AAAA")))
                    .withMessageContaining(software == Software.KNOT ? "transfers with this key" : "BADKEY");
        }
    }

    private PrimaryServer serve(Software software, Access access, String text) throws Exception {
        return PrimaryServer.start(software, access, Map.of(TestZones.APEX, text), directory);
    }

    private static TransferredZone fetch(PrimaryServer server, String apex, @Nullable TsigKey key) throws IOException {
        var transfer = new IncomingTransfer(DnsName.parse(apex), key, IncomingTransfer.Limits.DEFAULT);
        return TransferClient.fetch(CLIENT, server.address(), transfer);
    }

    private static String file(TransferredZone zone) throws IOException {
        var text = new StringBuilder();
        zone.write(text);
        return text.toString();
    }

    private static Set<String> parsed(String file) throws IOException {
        Set<String> records = new HashSet<>();
        try (var master = new Master(new ByteArrayInputStream(file.getBytes(StandardCharsets.US_ASCII)))) {
            for (Record record = master.nextRecord(); record != null; record = master.nextRecord()) {
                records.add(record.toString());
            }
        }
        return records;
    }

    private static void assertAnswersAgree(TransferredZone transferred, PrimaryServer old) throws IOException {
        Zone zone = ZoneFileTest.read(file(transferred)).zone();
        try (var pipeline = new DnsQueryPipeline(CLIENT, old.address(), 1_000_000, Duration.ofMillis(1))) {
            ComparisonResult result =
                    new ZoneComparison(zone, ZoneSet.of(List.of(zone)), transferred, pipeline::ask).run();
            assertThat(result.findings()).isEmpty();
            assertThat(result.scopedNames()).isEmpty();
            assertThat(result.serial()).isEqualTo(4_294_967_295L);
            assertThat(result.agrees()).isTrue();
        }
    }
}
