package io.headgate.dns;

import static org.assertj.core.api.Assertions.assertThat;

import com.code_intelligence.jazzer.junit.FuzzTest;
import io.headgate.dns.dnssec.ZoneKeys;
import io.headgate.dns.steering.AllSitesDownPolicy;
import io.headgate.dns.steering.SiteMap;
import io.headgate.dns.steering.SiteStates;
import io.headgate.dns.steering.SteeredHost;
import io.headgate.dns.steering.SteeringPolicy;
import io.headgate.dns.wire.DnsName;
import io.headgate.dns.wire.IpAddress;
import io.headgate.dns.wire.IpPrefix;
import io.headgate.dns.wire.TestZones;
import io.headgate.dns.zone.Zone;
import io.headgate.dns.zone.ZoneSet;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.xbill.DNS.Flags;
import org.xbill.DNS.Message;

/**
 * Checks that, for arbitrary octets, {@link DnsResponder} never throws, never writes out of bounds, and sends only
 * responses that another implementation parses completely. Runs the inputs under {@code
 * src/test/resources/io/headgate/dns/DnsResponderFuzzTestInputs}. To fuzz for five minutes: {@code JAZZER_FUZZ=1 ./mvnw
 * -pl traffic/dns test -Dtest=DnsResponderFuzzTest}.
 */
class DnsResponderFuzzTest {
    private static final Zone ZONE = Zone.of(
            DnsName.parse(TestZones.APEX),
            TestZones.records(
                    "www.example.test. 60 CNAME h.example.test.",
                    "far.example.test. 60 CNAME x.d.example.test.",
                    "*.w.example.test. 60 TXT " + "x".repeat(250) + " " + "y".repeat(250),
                    "o.example.test. 60 DNAME example.test.",
                    "d.example.test. 60 NS ns.d.example.test.",
                    "ns.d.example.test. 60 A 192.0.2.1"),
            List.of(new SteeredHost(
                    DnsName.parse("h.example.test."),
                    20,
                    new SteeringPolicy.Nearest(
                            SiteMap.of(Map.of(IpPrefix.parse("10.0.0.0/8"), List.of("west")), List.of()),
                            List.of("east", "west")),
                    AllSitesDownPolicy.USE_ALL,
                    new LinkedHashMap<>(
                            Map.of("east", TestZones.addresses(2), "west", List.of(new IpAddress.V6(1, 2)))))));

    private static final ZoneKeys KEYS = SignedZones.keys(TestZones.APEX);

    @FuzzTest(maxDuration = "5m")
    void anyOctetsAreAnsweredOrDropped(byte[] input) {
        DnsSnapshot unsigned = DnsSnapshot.of(ZoneSet.of(List.of(ZONE)), SiteStates.ALL_UP);
        check(unsigned, input);
        check(unsigned.withKeys(Map.of(KEYS.apex(), KEYS)), input);
    }

    private static void check(DnsSnapshot snapshot, byte[] input) {
        var settings = new ResponderSettings(1_232, new DnsCookieSecrets(ResponderFixture.SECRET, null), null);
        var asked = new ResponderFixture(settings, snapshot);
        byte[] udp = asked.udp(input);
        QueryOutcome outcome = asked.responder.outcome();
        byte[] tcp = asked.tcp(input);
        if (udp.length == 0) {
            assertThat(outcome).isEqualTo(QueryOutcome.DROPPED);
            assertThat(tcp).isEmpty();
            return;
        }
        Message read = ResponderFixture.read(udp);
        assertThat(read.getHeader().getFlag(Flags.QR)).isTrue();
        assertThat(Arrays.copyOf(udp, 2)).isEqualTo(Arrays.copyOf(input, 2));
        assertThat(ResponderFixture.read(tcp).getHeader().getFlag(Flags.TC)).isFalse();
        if (!read.getHeader().getFlag(Flags.TC)) {
            assertThat(udp).isEqualTo(tcp);
        }
    }
}
