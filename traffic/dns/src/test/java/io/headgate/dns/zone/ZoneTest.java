package io.headgate.dns.zone;

import static io.headgate.property.Generators.lists;
import static io.headgate.property.Generators.sampledFrom;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.headgate.dns.QueryOutcome;
import io.headgate.dns.ResponderFixture;
import io.headgate.dns.wire.DnsName;
import io.headgate.dns.wire.ResourceRecord;
import io.headgate.dns.wire.TestZones;
import io.headgate.property.HegelTest;
import io.headgate.property.TestCase;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.xbill.DNS.Message;
import org.xbill.DNS.Rcode;
import org.xbill.DNS.Section;
import org.xbill.DNS.Type;

class ZoneTest {
    @HegelTest(testCases = 1_500)
    void aZoneAnswersAsTheModelDoes(TestCase tc) {
        List<String> lines = TestZones.drawLines(tc);
        var model = new ReferenceResponder(lines);
        ResponderFixture asked = ResponderFixture.plain(TestZones.zone(lines.toArray(String[]::new)));
        for (String name : tc.draw(lists(TestZones.names()).minSize(1).maxSize(8), "names")) {
            int type = tc.draw(sampledFrom(Type.A, Type.A, Type.MX, Type.CNAME, Type.NS, Type.TXT, Type.DS), "type");
            Message answer = asked.ask(name, type);
            tc.classify(asked.responder.outcome().toString());
            assertThat(ResponderFixture.describe(answer))
                    .as("%s %s of %s", name, Type.string(type), lines)
                    .isEqualTo(ResponderFixture.describe(model.answer(name, type)));
        }
    }

    @HegelTest(testCases = 500)
    void everyNameIsShownOnce(TestCase tc) {
        Zone zone = TestZones.zone(TestZones.drawLines(tc).toArray(String[]::new));
        List<Integer> nodes = new ArrayList<>();

        zone.forEachNode(nodes::add);

        assertThat(nodes).hasSize(zone.size()).doesNotHaveDuplicates().contains(zone.apexNode());
    }

    @Test
    void aNameMayHaveAsManyTypesAsAreTaken() {
        List<Integer> types = IntStream.range(1_000, 1_255).boxed().toList();
        ResponderFixture asked = ResponderFixture.plain(TestZones.zone(types.stream()
                .map(type -> "many.example.test. 60 TYPE" + type + " \\# 1 2a")
                .toArray(String[]::new)));

        assertThat(types)
                .allMatch(type -> asked.ask("many.example.test.", type)
                                .getSection(Section.ANSWER)
                                .size()
                        == 1);
    }

    @Test
    void aNameBelongsToTheZoneWithTheLongestApex() {
        Zone parent = TestZones.zone("a.b.example.test. 60 TXT parent", "c.example.test. 60 TXT parent");
        List<ResourceRecord> records = new ArrayList<>();
        records.add(TestZones.record("b.example.test. 60 SOA ns1.other.test. admin.other.test. 1 1 1 1 1"));
        records.add(TestZones.record("b.example.test. 60 NS ns1.other.test."));
        records.add(TestZones.record("a.b.example.test. 60 TXT child"));
        Zone child = Zone.of(DnsName.parse("B.example.test"), records, List.of());
        ResponderFixture asked = ResponderFixture.plain(parent, child);
        assertThat(text(asked, "a.b.example.test.")).contains("child");
        assertThat(text(asked, "c.example.test.")).contains("parent");
        assertThat(asked.ask("x.test.", Type.TXT).getRcode()).isEqualTo(Rcode.REFUSED);
        assertThatThrownBy(() -> ZoneSet.of(List.of(child, child)))
                .hasMessageContaining("zone B.example.test.: defined twice");
    }

    private static String text(ResponderFixture asked, String name) {
        return asked.ask(name, Type.TXT).getSection(Section.ANSWER).toString();
    }

    @Test
    void theRootCanBeServed() {
        List<ResourceRecord> records = new ArrayList<>();
        records.add(TestZones.record(". 60 SOA a.root. admin.root. 1 1 1 1 1"));
        records.add(TestZones.record(". 60 NS a.root."));
        records.add(TestZones.record("a.root. 60 A 192.0.2.1"));
        records.add(TestZones.record("test. 60 NS ns.test."));
        records.add(TestZones.record("ns.test. 60 A 192.0.2.2"));
        records.add(TestZones.record("alias. 60 CNAME x.test."));
        ResponderFixture asked = ResponderFixture.plain(Zone.of(DnsName.ROOT, records, List.of()));
        assertThat(ResponderFixture.describe(asked.ask(".", Type.NS))).contains("an . 60 2 ");
        assertThat(ResponderFixture.describe(asked.ask("nothing.", Type.A))).contains("NXDOMAIN aa", "au . 1 6 ");
        assertThat(ResponderFixture.describe(asked.ask("x.test.", Type.A)))
                .contains("au test. 60 2 ", "ad ns.test. 60 1 c0000202");
        assertThat(ResponderFixture.describe(asked.ask("alias.", Type.A)))
                .contains("an alias. 60 5 ", "au test. 60 2 ", "ad ns.test. 60 1 c0000202");
    }

    @Test
    void aCircleOfAliasesEndsWhenItComesRound() {
        ResponderFixture asked = ResponderFixture.plain(TestZones.zone(
                "a.example.test. 60 CNAME b.example.test.",
                "b.example.test. 60 CNAME A.example.test.",
                "into.example.test. 60 CNAME a.example.test.",
                "self.example.test. 60 CNAME self.example.test.",
                "*.w.example.test. 60 CNAME home.w.example.test."));
        Map.of("a", 2, "b", 2, "into", 3, "self", 1, "home.w", 1, "x.w", 2).forEach((name, aliases) -> {
            Message answer = asked.ask(name + ".example.test.", Type.A);
            assertThat(answer.getSection(Section.ANSWER)).as(name).hasSize(aliases);
            assertThat(asked.responder.outcome()).isEqualTo(QueryOutcome.ANSWER);
        });
    }

    @Test
    void soManyAliasesAreFollowed() {
        var lines = new String[2 * Zone.MAX_ALIASES];
        Arrays.setAll(lines, i -> "n" + i + ".example.test. 60 CNAME n" + (i + 1) + ".example.test.");
        assertThat(ResponderFixture.plain(TestZones.zone(lines))
                        .ask("n0.example.test.", Type.A)
                        .getSection(Section.ANSWER))
                .hasSize(Zone.MAX_ALIASES);
    }

    @Test
    void anyIsAnsweredWithOneSetOfRecords() {
        ResponderFixture asked = ResponderFixture.plain(TestZones.zone(
                "a.example.test. 60 TXT one",
                "a.example.test. 60 MX 1 b.example.test.",
                "a.example.test. 60 MX 2 c.test."));
        assertThat(asked.ask("a.example.test.", Type.ANY).getSection(Section.ANSWER))
                .hasSize(2)
                .allMatch(record -> record.getType() == Type.MX);
    }

    @Test
    void everythingWrongIsToldWithItsPlace() {
        assertThatThrownBy(() -> TestZones.zone(
                        "other.test. 60 A 192.0.2.1",
                        "a.example.test. 60 CNAME b.test.",
                        "a.example.test. 60 TXT x",
                        "b.example.test. 60 SOA a. b. 1 1 1 1 1",
                        "*.c.example.test. 60 NS b.test.",
                        "d.example.test. 60 NS b.test.",
                        "d.example.test. 60 TXT x",
                        "x.d.example.test. 60 MX 1 a.",
                        "e.example.test. 60 TXT x",
                        "e.example.test. 61 TXT y",
                        "e.example.test. 60 TXT x"))
                .isInstanceOfSatisfying(
                        InvalidZoneException.class,
                        e -> assertThat(e.problems())
                                .extracting(InvalidZoneException.Problem::message)
                                .containsExactlyInAnyOrder(
                                        "other.test. A: outside the zone (expected: a name at or below example.test.)",
                                        "a.example.test. CNAME: a name with a CNAME record cannot have other records",
                                        "b.example.test. SOA: 1 records (expected: one, at example.test.)",
                                        "*.c.example.test. NS: a wildcard name cannot be delegated",
                                        "d.example.test. TXT: hidden by a delegation (expected: only A and AAAA"
                                                + " at or below a delegation, and DS at it)",
                                        "x.d.example.test. MX: hidden by a delegation (expected: only A and AAAA"
                                                + " at or below a delegation, and DS at it)",
                                        "e.example.test. TXT ttl: 61 (expected: 60, like the other records of this name"
                                                + " and type; RFC 2181, section 5.2)",
                                        "e.example.test. TXT: duplicate record"));
        assertThatThrownBy(() -> Zone.of(DnsName.parse("a.test"), List.of(), List.of()))
                .hasMessageContaining("a.test. NS: missing")
                .hasMessageContaining("a.test. SOA: 0 records");
    }

    @Test
    void aSetThatFitsIntoNoMessageIsRefused() {
        var lines = new String[300];
        for (int i = 0; i < lines.length; i++) {
            lines[i] = "a.example.test. 60 TXT " + "x".repeat(240) + i;
        }
        assertThatThrownBy(() -> TestZones.zone(lines))
                .hasMessageContaining("a.example.test. TXT: the records exceed 60000 octets");
    }

    @Test
    void aNameWithAnAddressTakesLessThanAHundredOctets() {
        var records = TestZones.records();
        int names = 10_000;
        for (int i = 0; i < names; i++) {
            records.add(TestZones.record("host" + i + ".example.test. 60 A 192.0.2.1"));
        }
        Zone zone = Zone.of(DnsName.parse(TestZones.APEX), records, List.of());
        assertThat(zone.size()).isEqualTo(names + 1);
        assertThat(zone.bytes() / names).isLessThan(100);
    }
}
