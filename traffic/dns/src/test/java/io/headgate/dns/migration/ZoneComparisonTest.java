package io.headgate.dns.migration;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import io.headgate.dns.ResponderFixture;
import io.headgate.dns.migration.ZoneComparison.OldServer;
import io.headgate.dns.steering.AllSitesDownPolicy;
import io.headgate.dns.steering.SiteMap;
import io.headgate.dns.steering.SteeredHost;
import io.headgate.dns.steering.SteeringPolicy;
import io.headgate.dns.wire.DnsMessage;
import io.headgate.dns.wire.DnsName;
import io.headgate.dns.wire.IpAddress;
import io.headgate.dns.wire.IpPrefix;
import io.headgate.dns.wire.OutgoingQuery;
import io.headgate.dns.wire.TestZones;
import io.headgate.dns.zone.Zone;
import io.headgate.dns.zone.ZoneSet;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A second responder plays the old server. {@link ZoneImportTest} has real ones. */
class ZoneComparisonTest {
    private static final DnsName APEX = DnsName.parse(TestZones.APEX);

    /** Returns a zone of records such as {@code www 60 A 192.0.2.1}, separated by commas. */
    private static Zone zone(String records, SteeredHost... hosts) {
        String[] lines = Arrays.stream(records.split(", ", -1))
                .filter(line -> !line.isEmpty())
                .map(line -> line.replaceFirst(" ", "." + TestZones.APEX + " ").replace("@.", ""))
                .toArray(String[]::new);
        return Zone.of(APEX, TestZones.records(lines), List.of(hosts));
    }

    /** Returns {@code www}, which has 192.0.2.2 for one network and 192.0.2.1 for all others. */
    private static SteeredHost geographic(String network) {
        return new SteeredHost(
                DnsName.parse("www", APEX),
                60,
                new SteeringPolicy.Nearest(
                        SiteMap.of(Map.of(IpPrefix.parse(network), List.of("west")), List.of()),
                        List.of("east", "west")),
                AllSitesDownPolicy.USE_ALL,
                Map.of("east", List.of(IpAddress.parse("192.0.2.1")), "west", List.of(IpAddress.parse("192.0.2.2"))));
    }

    private static OldServer serving(Zone... zones) {
        ResponderFixture responder = ResponderFixture.plain(zones);
        return queries -> {
            List<DnsMessage> responses = new ArrayList<>();
            for (OutgoingQuery query : queries) {
                byte[] response = responder.tcp(query.toWire(1));
                responses.add(DnsMessage.parse(response, response.length));
            }
            return responses;
        };
    }

    private static ComparisonResult compare(Zone ours, OldServer old) throws IOException {
        return new ZoneComparison(ours, ZoneSet.of(List.of(ours)), null, old).run();
    }

    private static List<String> shown(ComparisonResult result) {
        return result.findings().stream()
                .map(found -> String.join(
                        " ",
                        found.name().replace(".example.test", ""),
                        found.type(),
                        found.result() + ":",
                        String.join(" or ", found.old()),
                        "/",
                        found.headgate()))
                .toList();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            a 60 TXT x      | a 60 TXT X         | a TXT differs: 60 TXT "x" / 60 TXT "X"
            a 60 TXT x      | a 61 TXT x         | a TXT differs: 60 TXT "x" / 61 TXT "x"
            @ 60 AAAA ::1   | ''                 | example.test AAAA differs: 60 AAAA ::1 / no records
            * 60 A 10.0.0.1 | ''                 | no-such-name A differs: 60 A 10.0.0.1 / NXDOMAIN
            ''              | *.w 60 TXT x       | no-such-name.w TXT differs: NXDOMAIN / 60 TXT "x"
            ''              | a.b 60 TXT x       | b A differs: NXDOMAIN / no records
            d 60 DNAME a.   | d 60 DNAME b.      | no-such-name.d A differs: 60 DNAME a. / 60 DNAME b.
            a 60 CNAME b.   | a 60 CNAME c.      | a CNAME differs: 60 CNAME b. / 60 CNAME c.
            c 60 NS a.      | c 60 NS b.         | c NS differs: referral: 60 NS a. / referral: 60 NS b.
            c 60 NS a., c 60 DS 1 1 9 AB | c 60 NS a. | c DS differs: 60 DS 1 1 9 AB / no records
            """)
    void eachKindOfDifferenceIsFound(String theirs, String ours, String finding) throws IOException {
        ComparisonResult result = compare(zone(ours), serving(zone(theirs)));

        assertThat(shown(result)).contains(finding);
        assertThat(result.agrees()).isFalse();
    }

    @Test
    void missingGlueIsADifference() throws IOException {
        String delegation = "c 60 NS ns.c.example.test.";

        assertThat(shown(compare(zone(delegation), serving(zone(delegation + ", ns.c 60 A 10.0.0.1")))))
                .anyMatch(finding -> finding.startsWith("c NS differs: referral: 60 A 10.0.0.1"));
    }

    @Test
    void orderAndCaseAreIgnored() throws IOException {
        ComparisonResult result = compare(
                zone("a 60 MX 1 ONE.test., a 60 MX 2 two.test."),
                serving(zone("A 60 MX 2 TWO.test., A 60 MX 1 one.test.")));

        assertThat(result.findings()).isEmpty();
        assertThat(result.agrees()).isTrue();
    }

    @Test
    void aTransferRevealsANameThatOnlyTheOldServerHas() throws IOException {
        Zone ours = zone("");
        OldServer old = serving(zone("new 60 TXT x"));
        TransferredZone transferred = IncomingTransferTest.transfer("new 60 IN TXT x");

        assertThat(compare(ours, old).findings()).isEmpty();
        assertThat(shown(new ZoneComparison(ours, ZoneSet.of(List.of(ours)), transferred, old).run()))
                .contains("new TXT differs: 60 TXT \"x\" / NXDOMAIN");
    }

    @Test
    void anAnswerByLocationIsFoundAlthoughItMatchesFromHere() throws IOException {
        Zone ours = zone("www 60 A 192.0.2.1");

        assertThat(shown(compare(ours, serving(zone("", geographic("202.0.0.0/8"))))))
                .containsExactly("www A varies: 60 A 192.0.2.1 or 60 A 192.0.2.2 / 60 A 192.0.2.1");
        ComparisonResult unsampled = compare(ours, serving(zone("", geographic("10.0.0.0/8"))));
        assertThat(unsampled.findings()).isEmpty();
        assertThat(unsampled.scopedNames()).containsExactly("www.example.test");
    }

    @Test
    void aSteeredHostMayDifferButMayNotLoseAnAddressType() throws IOException {
        String alias = "shop 60 CNAME www.example.test.";
        Zone ours = zone(alias, geographic("10.0.0.0/8"));

        ComparisonResult result = compare(ours, serving(zone(alias + ", www 300 A 10.0.0.1")));
        assertThat(shown(result))
                .containsExactly("www A steered: 300 A 10.0.0.1 / 60 A 192.0.2.1 (east), 192.0.2.2 (west)");
        assertThat(result.agrees()).isTrue();
        assertThat(compare(ours, serving(zone(alias + ", www 300 CNAME cdn.test.")))
                        .agrees())
                .isTrue();
        assertThat(shown(compare(ours, serving(zone(alias + ", www 300 AAAA ::1")))))
                .contains("www AAAA differs: 300 AAAA ::1 / no records");
    }

    @Test
    void aChildZoneOnTheOldServerIsNamedInsteadOfCompared() throws IOException {
        Zone parent = zone("c 60 NS a.");
        Zone child = Zone.of(
                DnsName.parse("c", APEX),
                List.of(
                        TestZones.record("c.example.test. 5 SOA a. b. 1 2 3 4 5"),
                        TestZones.record("c.example.test. 5 NS a.")),
                List.of());

        ComparisonResult result = compare(parent, serving(parent, child));
        assertThat(result.findings()).isEmpty();
        assertThat(result.childZones()).containsExactly("c.example.test");
    }

    @Test
    void theWrongServerGetsFewQueries() throws IOException {
        Zone ours = zone(String.join(
                ", ",
                IntStream.range(0, 600)
                        .mapToObj(i -> "n" + i + " 60 A 10.0.0.1")
                        .toList()));

        ComparisonResult result = compare(ours, serving(zone("")));
        assertThat(result.complete()).isFalse();
        assertThat(result.queries()).isBetween((long) ZoneComparison.MAX_DIFFERENCES, 1_199L);
        assertThatIOException().isThrownBy(() -> compare(ours, serving())).withMessageContaining("SOA query: REFUSED");
    }
}
