package io.headgate.dns;

import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.dns.steering.SiteStates;
import io.headgate.dns.wire.DnsName;
import io.headgate.dns.wire.TestZones;
import io.headgate.dns.zone.Zone;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.xbill.DNS.Flags;
import org.xbill.DNS.Message;
import org.xbill.DNS.Rcode;
import org.xbill.DNS.Section;
import org.xbill.DNS.Type;

/** Tests the responses while DNS-01 challenges are published. */
class ChallengeRecordsTest {
    private static final String NAME = "_acme-challenge.shop.example.test.";

    private static ResponderFixture publishing(List<String> values, Zone... zones) {
        ResponderFixture server = ResponderFixture.plain(zones);
        server.set(server.snapshot().withChallenges(Map.of(DnsName.parse(NAME), values)));
        return server;
    }

    private static ResponderFixture publishingIn(String... lines) {
        return publishing(List.of("one"), TestZones.zone(lines));
    }

    private static Zone emptyZone(String apex) {
        return Zone.of(
                DnsName.parse(apex),
                List.of(
                        TestZones.record(apex + " 60 SOA ns.other.test. admin.other.test. 1 7200 900 1209600 300"),
                        TestZones.record(apex + " 60 NS ns.other.test.")),
                List.of());
    }

    private static List<String> answers(Message response) {
        return response.getSection(Section.ANSWER).stream()
                .map(record -> record.getName() + " " + record.getTTL() + " " + record.rdataToString())
                .toList();
    }

    private static void assertNoData(Message response) {
        assertThat(response.getRcode()).isEqualTo(Rcode.NOERROR);
        assertThat(answers(response)).isEmpty();
        assertThat(response.getSection(Section.AUTHORITY)).hasSize(1);
    }

    @Test
    void twoValuesAreServedInTheCaseOfTheQuery() {
        String asked = "_aCme-Challenge.SHOP.example.tEst.";
        Message response =
                publishing(List.of("one", "two"), emptyZone(TestZones.APEX)).ask(asked, Type.TXT);
        assertThat(answers(response)).containsExactly(asked + " 1 one", asked + " 1 two");
        assertThat(response.getHeader().getFlag(Flags.AA)).isTrue();
    }

    @Test
    void theRecordsOfTheZoneAreKeptAndShareTheShortTtl() {
        ResponderFixture server = publishingIn(NAME + " 300 TXT a", NAME + " 300 TXT b", NAME + " 300 A 192.0.2.1");
        assertThat(answers(server.ask(NAME, Type.TXT)))
                .containsExactlyInAnyOrder(NAME + " 1 a", NAME + " 1 b", NAME + " 1 one");
        assertThat(answers(server.ask(NAME, Type.A))).containsExactly(NAME + " 300 192.0.2.1");
        server.set(server.snapshot().withChallenges(Map.of()));
        assertThat(answers(server.ask(NAME, Type.TXT))).containsExactlyInAnyOrder(NAME + " 300 a", NAME + " 300 b");
    }

    @Test
    void namesAboveAChallengeExistAndOthersDoNot() {
        ResponderFixture server = publishingIn();
        assertNoData(server.ask("shop.example.test.", Type.A));
        assertNoData(server.ask("shop.example.test.", Type.TXT));
        assertNoData(server.ask(NAME, Type.A));
        assertThat(server.ask("www.shop.example.test.", Type.A).getRcode()).isEqualTo(Rcode.NXDOMAIN);
        assertThat(server.ask("below." + NAME, Type.TXT).getRcode()).isEqualTo(Rcode.NXDOMAIN);
    }

    @Test
    void aWildcardKeepsAnsweringForTheNameThatIsBeingCertified() {
        ResponderFixture server = publishingIn("*.example.test. 60 A 192.0.2.1", "*.example.test. 60 TXT spf");
        assertThat(answers(server.ask("shop.example.test.", Type.A))).hasSize(1);
        assertThat(answers(server.ask("www.shop.example.test.", Type.A))).hasSize(1);
        assertThat(answers(server.ask(NAME, Type.TXT))).containsExactly(NAME + " 1 one");
    }

    @Test
    void aChallengeHidesAWildcardAliasAtItsOwnName() {
        ResponderFixture server = publishingIn("*.example.test. 60 CNAME cdn.other.test.");
        assertThat(answers(server.ask(NAME, Type.TXT))).containsExactly(NAME + " 1 one");
        assertNoData(server.ask(NAME, Type.A));
        assertThat(answers(server.ask("shop.example.test.", Type.A))).hasSize(1);
    }

    @Test
    void theValueIsAtTheEndOfTheAliases() {
        assertThat(answers(publishingIn(NAME + " 60 CNAME a.b.example.test.").ask(NAME, Type.TXT)))
                .containsExactly(NAME + " 60 a.b.example.test.", "a.b.example.test. 1 one");
        assertThat(answers(publishingIn("shop.example.test. 60 DNAME new.example.test.")
                        .ask(NAME, Type.TXT)))
                .endsWith("_acme-challenge.new.example.test. 1 one");
        ResponderFixture twoZones =
                publishing(List.of("one"), TestZones.zone(NAME + " 60 CNAME shop.acme.test."), emptyZone("acme.test."));
        assertThat(answers(twoZones.ask(NAME, Type.TXT))).containsExactly(NAME + " 60 shop.acme.test.");
        assertThat(answers(twoZones.ask("shop.acme.test.", Type.TXT))).containsExactly("shop.acme.test. 1 one");
    }

    @Test
    void theNameMayBeAZoneOfItsOwn() {
        assertThat(answers(publishing(List.of("one"), emptyZone(NAME)).ask(NAME, Type.TXT)))
                .containsExactly(NAME + " 1 one");
    }

    @Test
    void nothingIsPublishedForANameThatOtherServersAnswer() {
        for (String line : List.of(
                "shop.example.test. 60 NS ns.other.test.",
                NAME + " 60 CNAME a.other.test.",
                NAME + " 60 CNAME " + NAME)) {
            assertThat(publishingIn(line).snapshot().overlays().challenges())
                    .as(line)
                    .isNull();
        }
    }

    @Test
    void challengesSurviveChangesOfZonesAndSiteStates() {
        ResponderFixture server = publishing(List.of("one"), emptyZone("other.test."));
        server.set(server.snapshot()
                .with(ResponderFixture.plain(emptyZone(TestZones.APEX))
                        .snapshot()
                        .zones())
                .with(SiteStates.ALL_UP));
        assertThat(answers(server.ask(NAME, Type.TXT))).hasSize(1);
    }

    @Test
    void valuesThatDoNotFitADatagramTruncateIt() {
        List<String> values =
                IntStream.range(0, 20).mapToObj(i -> "v".repeat(41) + i).toList();
        ResponderFixture server = publishing(values, emptyZone(TestZones.APEX));
        Message response = ResponderFixture.read(
                server.udp(ResponderFixture.question(NAME, Type.TXT).toWire()));
        assertThat(response.getHeader().getFlag(Flags.TC)).isTrue();
        assertThat(answers(server.ask(NAME, Type.TXT))).hasSize(20);
    }
}
