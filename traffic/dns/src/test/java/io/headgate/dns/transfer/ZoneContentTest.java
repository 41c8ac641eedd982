package io.headgate.dns.transfer;

import static io.headgate.dns.transfer.TestTransfers.APEX;
import static io.headgate.dns.transfer.TestTransfers.content;
import static io.headgate.dns.transfer.TestTransfers.snapshot;
import static io.headgate.dns.transfer.TestTransfers.transfer;
import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.dns.DnsSnapshot;
import io.headgate.dns.ResponderFixture;
import io.headgate.dns.SignedZones;
import io.headgate.dns.dnssec.ZoneKeys;
import io.headgate.dns.steering.AllSitesDownPolicy;
import io.headgate.dns.steering.SiteConstraints;
import io.headgate.dns.steering.SiteStates;
import io.headgate.dns.steering.SteeredHost;
import io.headgate.dns.steering.SteeringPolicy;
import io.headgate.dns.wire.DnsName;
import io.headgate.dns.wire.IpAddress;
import io.headgate.dns.wire.RdataCodec;
import io.headgate.dns.wire.ResourceRecord;
import io.headgate.dns.wire.TestZones;
import io.headgate.dns.zone.Zone;
import io.headgate.property.HegelTest;
import io.headgate.property.TestCase;
import io.headgate.testkit.Counterparts;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.xbill.DNS.DNSKEYRecord;
import org.xbill.DNS.DNSSEC;
import org.xbill.DNS.NSECRecord;
import org.xbill.DNS.RRSIGRecord;
import org.xbill.DNS.RRset;
import org.xbill.DNS.Record;
import org.xbill.DNS.Type;

class ZoneContentTest {
    private static final DnsName TENANTS = DnsName.parse("*.tenants.example.test");
    private static final Map<DnsName, List<String>> CHALLENGES = Map.of(
            DnsName.parse("_acme-challenge.a.tenants.example.test"), List.of("one", "two"),
            DnsName.parse("_acme-challenge.b.jump.example.test"), List.of("three"),
            DnsName.parse("_acme-challenge.www.old.example.test"), List.of("four"),
            DnsName.parse("_acme-challenge.plain.example.test"), List.of("delegated"));

    private final DnsSnapshot plain = snapshot(SignedZones.zone());

    /** Returns a server with the transferred records, and nothing else. */
    private static ResponderFixture secondary(DnsSnapshot primary) {
        List<ResourceRecord> records = new ArrayList<>();
        for (Record record : transfer(primary)) {
            byte[] data = record.rdataToWireCanonical();
            records.add(new ResourceRecord(
                    DnsName.parse(record.getName().toString()),
                    (int) record.getTTL(),
                    RdataCodec.read(record.getType(), data, 0, data.length)));
        }
        return ResponderFixture.plain(Zone.of(APEX, records, List.of()));
    }

    private static List<String> data(DnsSnapshot snapshot, String name, int type) {
        return secondary(snapshot).ask(name + ".example.test.", type).getSection(1).stream()
                .map(Record::rdataToString)
                .sorted()
                .toList();
    }

    @HegelTest
    void aSecondaryAnswersLikeThePrimary(TestCase tc) {
        Zone zone = TestZones.zone(TestZones.drawLines(tc).toArray(String[]::new));
        ResponderFixture primary = ResponderFixture.plain(zone);
        primary.set(primary.snapshot().withSerials(Map.of(APEX, TestTransfers.SERIAL)));
        ResponderFixture secondary = secondary(primary.snapshot());
        List<String> names = new ArrayList<>(List.of(tc.draw(TestZones.names())));
        zone.forEachName((name, _) -> names.add(name.toString()));
        for (String name : names) {
            for (int type : new int[] {Type.A, Type.AAAA, Type.TXT, Type.MX, Type.NS, Type.DS, Type.SOA}) {
                assertThat(ResponderFixture.describe(secondary.ask(name, type)))
                        .isEqualTo(ResponderFixture.describe(primary.ask(name, type)));
            }
        }
    }

    @Test
    void steeredNamesFollowDrainsAndWriters() {
        assertThat(data(plain, "shop", Type.A)).containsExactly("192.0.2.8", "192.0.2.9", "198.51.100.1");
        assertThat(data(plain, "x.tenants", Type.A)).containsExactly("192.0.2.8", "192.0.2.9");

        DnsSnapshot drained = plain.with(new SiteStates(Set.of(), Map.of("east", 501), Map.of()));
        assertThat(data(drained, "shop", Type.A)).containsExactly("198.51.100.1");
        assertThat(data(drained, "x.tenants", Type.A)).containsExactly("198.51.100.1");

        var writer = new SiteConstraints(Map.of(TENANTS, "west"), Set.of(), Set.of(), Set.of());
        DnsSnapshot moved = plain.with(new SiteStates(Set.of(), Map.of(), Map.of(), writer));
        assertThat(data(moved, "x.tenants", Type.A)).containsExactly("198.51.100.1");
        assertThat(data(moved, "x.tenants", Type.AAAA)).isEmpty();
        assertThat(List.of(plain, drained, moved))
                .extracting(snapshot -> content(snapshot).digest())
                .doesNotHaveDuplicates();
    }

    @Test
    void aSiteOfWeightZeroIsTransferredOnlyAsTheLastOne() {
        var host = new SteeredHost(
                DnsName.parse("w.example.test"),
                5,
                new SteeringPolicy.Weighted(new TreeMap<>(Map.of("east", 1, "west", 0))),
                AllSitesDownPolicy.FAIL,
                Map.of("east", List.of(IpAddress.parse("192.0.2.1")), "west", List.of(IpAddress.parse("192.0.2.2"))));
        DnsSnapshot weighted = snapshot(TestZones.zone(host));
        assertThat(data(weighted, "w", Type.A)).containsExactly("192.0.2.1");
        assertThat(data(weighted.with(new SiteStates(Set.of(), Map.of("east", 1_000), Map.of())), "w", Type.A))
                .containsExactly("192.0.2.2");
    }

    @Test
    void theDigestIgnoresHealthSmallDrainsAndTheOrderOfRecords() {
        var lost = new SiteConstraints(Map.of(), Set.of(), Set.of("east"), Set.of(IpAddress.parse("192.0.2.9")));
        var local = new SiteStates(Set.of("east"), Map.of("east", 500), Map.of(TENANTS, Set.of("east")), lost);
        Zone reversed = Zone.of(
                APEX,
                TestZones.records(SignedZones.LINES.toArray(String[]::new)).reversed(),
                SignedZones.hosts());
        String digest = content(plain).digest();
        assertThat(content(plain.with(local)).digest()).isEqualTo(digest);
        assertThat(content(snapshot(reversed)).digest()).isEqualTo(digest);
        assertThat(content(snapshot(SignedZones.zone("ns.plain.example.test. 60 A 192.0.2.55")))
                        .digest())
                .isNotEqualTo(digest);
    }

    @Test
    void aChallengeIsTransferredAndHidesNoWildcard() {
        DnsSnapshot challenged = plain.withChallenges(CHALLENGES);
        assertThat(data(challenged, "_acme-challenge.a.tenants", Type.TXT)).containsExactly("one", "two");
        assertThat(data(challenged, "_acme-challenge.b.jump", Type.TXT)).containsExactly("three");
        assertThat(data(challenged, "_acme-challenge.www", Type.TXT)).containsExactly("four", "own");
        for (String name : List.of("a.tenants", "x.a.tenants", "x._acme-challenge.a.tenants", "b.jump", "x.b.jump")) {
            assertThat(data(challenged, name, Type.A)).as(name).isNotEmpty().isEqualTo(data(plain, name, Type.A));
        }
        assertThat(content(challenged).hasChallenge("four")).isTrue();
        assertThat(content(challenged).hasChallenge("delegated")).isFalse();
    }

    private DnsSnapshot signed() {
        return plain.withChallenges(CHALLENGES).withKeys(Map.of(APEX, SignedZones.keys(TestZones.APEX)));
    }

    @Test
    void aSignedZoneHasAClosedChainAndSignaturesThatOutlastItsExpiry() throws Exception {
        List<Record> records = transfer(signed());
        var key = (DNSKEYRecord) records.stream()
                .filter(record -> record.getType() == Type.DNSKEY)
                .findFirst()
                .orElseThrow();
        Map<String, RRset> sets = new TreeMap<>();
        records.forEach(record -> sets.computeIfAbsent(
                        record.getName().toString().replace(TestZones.APEX, "") + Type.string(record.getRRsetType()),
                        _ -> new RRset())
                .addRR(record));
        // dnsjava puts the target of an SVCB record in lower case, against RFC 3597. dnssec-verify checks that one.
        sets.remove("svc.SVCB");
        Instant late = Instant.now().plus(Duration.ofDays(14 + 3));
        for (RRset set : sets.values()) {
            for (RRSIGRecord signature : set.sigs()) {
                DNSSEC.verify(set, signature, key, late);
            }
        }
        assertThat(sets.keySet().stream()
                        .filter(name ->
                                sets.getOrDefault(name, new RRset()).sigs().isEmpty()))
                .containsExactly("a.b.other-child.A", "ns.plain.A", "ns.plain.AAAA", "other-child.NS", "plain.NS");
        List<NSECRecord> chain = records.stream()
                .filter(NSECRecord.class::isInstance)
                .map(NSECRecord.class::cast)
                .sorted()
                .toList();
        for (int i = 0; i < chain.size(); i++) {
            assertThat(chain.get(i).getNext())
                    .isEqualTo(chain.get((i + 1) % chain.size()).getName());
            assertThat(chain.get(i).getTTL()).isEqualTo(300);
        }
        assertThat(chain)
                .extracting(nsec -> nsec.getName() + Arrays.toString(nsec.getTypes()))
                .contains("plain.example.test.[2, 46, 47]", "shop.example.test.[1, 28, 46, 47]")
                .noneMatch(text -> text.startsWith("_udp") || text.startsWith("ns.plain"));
    }

    @Test
    void anotherSignerChangesTheDigestEvenIfThePublishedKeysStay() {
        ZoneKeys one = SignedZones.keys(TestZones.APEX);
        ZoneKeys two = SignedZones.keys(TestZones.APEX);
        var other = new ZoneKeys(
                APEX, one.ttlSeconds(), one.published(), one.keySigners(), two.zoneSigners(), one.offered(), false);
        assertThat(content(plain.withKeys(Map.of(APEX, one))).digest())
                .isNotEqualTo(content(plain.withKeys(Map.of(APEX, other))).digest());
    }

    @Test
    @Tag("slow")
    void dnssecVerifyAcceptsASignedTransfer(@TempDir Path directory) throws Exception {
        Counterparts.require("dnssec-verify");
        Path file = Files.write(
                directory.resolve("zone"),
                transfer(signed()).stream().map(Record::toString).toList());
        Process verify = new ProcessBuilder("dnssec-verify", "-z", "-o", TestZones.APEX, file.toString())
                .redirectErrorStream(true)
                .start();
        String output = new String(verify.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(verify.waitFor()).as(output).isZero();
        assertThat(output).contains("Zone fully signed");
    }
}
