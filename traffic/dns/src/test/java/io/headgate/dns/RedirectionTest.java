package io.headgate.dns;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.headgate.dns.steering.AllSitesDownPolicy;
import io.headgate.dns.steering.SteeredHost;
import io.headgate.dns.steering.SteeringPolicy;
import io.headgate.dns.wire.DnsName;
import io.headgate.dns.wire.IpAddress;
import io.headgate.dns.wire.TestZones;
import io.headgate.dns.zone.InvalidZoneException;
import io.headgate.dns.zone.Zone;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.xbill.DNS.Flags;
import org.xbill.DNS.Message;
import org.xbill.DNS.Rcode;
import org.xbill.DNS.Section;
import org.xbill.DNS.Type;

/** Tests DNAME records and zone cuts in the cases that {@link KnotTest} cannot compare with Knot. */
class RedirectionTest {
    private static Zone withHost(String host, String... lines) {
        var site = new SteeredHost(
                DnsName.parse(host),
                20,
                new SteeringPolicy.Failover(List.of("east")),
                AllSitesDownPolicy.USE_ALL,
                Map.of("east", List.of(IpAddress.parse("192.0.2.1"))));
        return Zone.of(DnsName.parse(TestZones.APEX), TestZones.records(lines), List.of(site));
    }

    private static List<String> answers(Message response) {
        return response.getSection(Section.ANSWER).stream()
                .map(record -> record.getName() + " " + Type.string(record.getType()) + " " + record.rdataToString())
                .toList();
    }

    @Test
    void aDnameLeadsToAHostAndKeepsTheCaseOfTheQuery() {
        Zone zone = withHost("shop.example.test", "old.example.test. 60 DNAME example.test.");
        assertThat(answers(ResponderFixture.plain(zone).ask("sHop.OLD.example.test.", Type.A)))
                .containsExactly(
                        "OLD.example.test. DNAME example.test.",
                        "sHop.OLD.example.test. CNAME sHop.example.test.",
                        "sHop.example.test. A 192.0.2.1");
        assertThat(zone.hostOf(DnsName.parse("shop.old.example.test"))).isPresent();
    }

    @Test
    void aHostMayHaveADnameButNotBeBelowOne() {
        String dname = "old.example.test. 60 DNAME other.test.";
        Zone zone = withHost("old.example.test", dname);
        assertThat(answers(ResponderFixture.plain(zone).ask("old.example.test.", Type.A)))
                .hasSize(1);
        assertThat(answers(ResponderFixture.plain(zone).ask("a.old.example.test.", Type.A)))
                .endsWith("a.old.example.test. CNAME a.other.test.");
        assertThat(zone.hostOf(DnsName.parse("a.old.example.test"))).isEmpty();
        assertThatExceptionOfType(InvalidZoneException.class)
                .isThrownBy(() -> withHost("a.old.example.test", dname))
                .withMessageContaining("a.old.example.test. host: hidden by the DNAME record of old.example.test.");
    }

    @Test
    void aDnameThatLeadsBelowItselfEndsAtTheAliasLimit() {
        Message response = ResponderFixture.plain(TestZones.zone("grow.example.test. 60 DNAME a.grow.example.test."))
                .ask("x.grow.example.test.", Type.A);
        assertThat(answers(response)).hasSize(1 + Zone.MAX_ALIASES);
    }

    @Test
    void aWildcardDnameDoesNotRedirectTheNamesThatMatchIt() {
        ResponderFixture asked = ResponderFixture.plain(TestZones.zone("*.example.test. 60 DNAME other.test."));
        assertThat(answers(asked.ask("a.b.example.test.", Type.A))).isEmpty();
        assertThat(answers(asked.ask("a.b.example.test.", Type.DNAME)))
                .containsExactly("a.b.example.test. DNAME other.test.");
    }

    @Test
    void aSynthesisedAnswerIsWholeOrTruncatedAtEverySize() {
        ResponderFixture asked = ResponderFixture.plain(TestZones.zone("old.example.test. 60 DNAME other.test."));
        int truncated = 0;
        for (int octets = 1; octets <= 63; octets++) {
            String name = "a".repeat(octets) + "." + ("b".repeat(56) + ".").repeat(3) + "old.example.test.";
            Message response = ResponderFixture.read(
                    asked.udp(ResponderFixture.question(name, Type.A).toWire()));
            boolean isTruncated = response.getHeader().getFlag(Flags.TC);
            assertThat(answers(response)).hasSize(isTruncated ? 0 : 2);
            assertThat(response.numBytes()).isLessThanOrEqualTo(512);
            truncated += isTruncated ? 1 : 0;
        }
        assertThat(truncated).isBetween(1, 62);
    }

    @Test
    void anAliasIntoAnUndelegatedChildZoneIsNotDenied() throws IOException {
        ResponderFixture asked = FamilyZones.serve(Map.of(
                TestZones.APEX,
                FamilyZones.HEAD + "alias CNAME www.child\n",
                "child.example.test.",
                FamilyZones.GRANDCHILD));
        Message alias = asked.ask("alias.example.test.", Type.A);
        assertThat(alias.getRcode()).isEqualTo(Rcode.NOERROR);
        assertThat(answers(alias)).containsExactly("alias.example.test. CNAME www.child.example.test.");
    }
}
