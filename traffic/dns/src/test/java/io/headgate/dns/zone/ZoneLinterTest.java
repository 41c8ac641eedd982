package io.headgate.dns.zone;

import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.dns.ResponderFixture;
import io.headgate.dns.wire.DnsName;
import io.headgate.dns.wire.DnsRecordType;
import io.headgate.dns.wire.ResourceRecord;
import io.headgate.dns.wire.TestZones;
import io.headgate.dns.zone.ZoneLinter.Finding;
import io.headgate.dns.zone.ZoneLinter.Kind;
import io.headgate.property.HegelTest;
import io.headgate.property.TestCase;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.xbill.DNS.CNAMERecord;
import org.xbill.DNS.Message;
import org.xbill.DNS.NSRecord;
import org.xbill.DNS.Rcode;
import org.xbill.DNS.Record;
import org.xbill.DNS.Section;
import org.xbill.DNS.Type;

class ZoneLinterTest {
    private static List<Finding> review(Zone... zones) {
        return new ZoneLinter(ZoneSet.of(List.of(zones))).of(zones[0]);
    }

    private static List<String> found(Zone... zones) {
        return review(zones).stream()
                .map(finding ->
                        finding.owner() + " " + finding.type() + " " + finding.kind() + ": " + finding.message())
                .sorted()
                .toList();
    }

    /** The judge is what a client gets that asks for each alias and each delegation by itself. */
    @HegelTest(testCases = 1_000)
    void whatIsFoundIsWhereClientsGetNoFurther(TestCase tc) {
        List<String> lines = TestZones.drawLines(tc);
        Zone zone = TestZones.zone(lines.toArray(String[]::new));
        ResponderFixture asked = ResponderFixture.plain(zone);
        Set<String> expected = new TreeSet<>();
        for (String line : lines) {
            String[] fields = line.split(" ", 4);
            DnsName owner = DnsName.parse(fields[0]);
            DnsName target =
                    fields[2].equals("CNAME") || fields[2].equals("NS") ? DnsName.parse(fields[3]) : DnsName.ROOT;
            if (!target.isWithin(zone.apex()) || owner.isWildcard()) {
                continue; // a client asks for names that it matches, not for itself
            }
            if (fields[2].equals("CNAME")) {
                Message answer = asked.ask(fields[0], Type.A);
                List<Record> aliases = answer.getSection(Section.ANSWER);
                if (aliases.size() == 1
                        && (answer.getRcode() == Rcode.NXDOMAIN || isEmpty(asked.ask(fields[3], Type.ANY)))) {
                    expected.add(shown(owner, Kind.MISSING));
                }
                if (aliases.getLast() instanceof CNAMERecord last
                        && DnsName.parse(last.getTarget().toString()).equals(owner)) {
                    expected.add(shown(owner, Kind.ENDLESS));
                }
            } else if (!owner.equals(zone.apex()) && target.isWithin(owner)) {
                Message referral = asked.ask("x." + fields[0], Type.A);
                boolean isDelegated = referral.getSection(Section.AUTHORITY).stream()
                        .anyMatch(record -> record instanceof NSRecord
                                && DnsName.parse(record.getName().toString()).equals(owner));
                boolean hasGlue = referral.getSection(Section.ADDITIONAL).stream()
                        .anyMatch(record ->
                                DnsName.parse(record.getName().toString()).equals(target));
                if (isDelegated && !hasGlue) {
                    expected.add(shown(owner, Kind.WITHOUT_GLUE));
                }
            }
        }
        Set<String> actual = review(zone).stream()
                .filter(finding -> finding.type() == DnsRecordType.CNAME || finding.kind() == Kind.WITHOUT_GLUE)
                .filter(finding ->
                        finding.kind() != Kind.WHOLE && !finding.owner().isWildcard())
                .map(ZoneLinterTest::shown)
                .collect(Collectors.toCollection(TreeSet::new));
        actual.forEach(finding -> tc.classify(finding.substring(finding.indexOf(' '))));
        assertThat(actual).isEqualTo(expected);
    }

    private static boolean isEmpty(Message answer) {
        return answer.getSection(Section.ANSWER).isEmpty()
                && ResponderFixture.describe(answer).contains(" 6 ");
    }

    private static String shown(Finding finding) {
        return shown(finding.owner(), finding.kind());
    }

    private static String shown(DnsName owner, Kind kind) {
        return owner.toString().toLowerCase(Locale.ROOT) + " " + kind;
    }

    @Test
    void eachFindingSaysWhatIsWrongAndWhatIsExpected() {
        assertThat(found(TestZones.zone(
                        "a.example.test. 60 CNAME b.example.test.",
                        "b.example.test. 60 CNAME a.example.test.",
                        "into.example.test. 60 CNAME a.example.test.",
                        "*.w.example.test. 60 CNAME home.w.example.test.",
                        "lost.example.test. 60 CNAME gone.example.test.",
                        "mail.example.test. 60 MX 10 text.example.test.",
                        "mail.example.test. 60 MX 20 sub.example.test.",
                        "none.example.test. 60 MX 0 .",
                        "text.example.test. 60 TXT x",
                        "sub.example.test. 60 NS ns.sub.example.test.",
                        "web.example.test. 60 HTTPS 1 .",
                        "shop.eu.example.test. 60 A 192.0.2.1",
                        "buy.example.test. 60 CNAME shop.eu.",
                        "any.example.test. 60 CNAME home.w.",
                        "net.example.test. 60 NS ns1.other.test.",
                        "far.example.test. 60 CNAME www.other.net.",
                        "child.example.test. 60 NS ns.child.")))
                .containsExactlyInAnyOrder(
                        "*.w.example.test. CNAME ENDLESS: CNAME loop: home.w.example.test."
                                + " leads back to *.w.example.test.",
                        "a.example.test. CNAME ENDLESS: CNAME loop: b.example.test. leads back to a.example.test.",
                        "b.example.test. CNAME ENDLESS: CNAME loop: a.example.test. leads back to b.example.test.",
                        "any.example.test. CNAME WHOLE: home.w. contains a dot, so it is treated as fully"
                                + " qualified. Write home.w.example.test. for the name in this zone,"
                                + " or home.w. with the trailing dot to confirm.",
                        "buy.example.test. CNAME WHOLE: shop.eu. contains a dot, so it is treated as fully"
                                + " qualified. Write shop.eu.example.test. for the name in this zone,"
                                + " or shop.eu. with the trailing dot to confirm.",
                        "child.example.test. NS WHOLE: ns.child. contains a dot, so it is treated as fully"
                                + " qualified. Write ns.child.example.test. for the name in this zone,"
                                + " or ns.child. with the trailing dot to confirm.",
                        "lost.example.test. CNAME MISSING: gone.example.test. does not exist."
                                + " Add records for it, or correct the name.",
                        "mail.example.test. MX MISSING: text.example.test. has no address in the zone."
                                + " Add an A or AAAA record.",
                        "sub.example.test. NS WITHOUT_GLUE: ns.sub.example.test. has no glue record, so"
                                + " resolvers cannot reach sub.example.test. at all."
                                + " Add an A or AAAA record for ns.sub.example.test.",
                        "web.example.test. HTTPS MISSING: web.example.test. has no address in the zone."
                                + " Add an A or AAAA record.");
    }

    @Test
    void aWildcardForAllNamesMakesNoNameOneOfTheZone() {
        assertThat(found(TestZones.zone("*.example.test. 60 A 192.0.2.1", "far.example.test. 60 CNAME www.other.net.")))
                .isEmpty();
    }

    @Test
    void aNameMayBeInAnotherZone() {
        Zone shop =
                TestZones.zone("a.example.test. 60 CNAME www.other.test.", "b.example.test. 60 CNAME gone.other.test.");
        DnsName apex = DnsName.parse("other.test.");
        var records = new ArrayList<ResourceRecord>();
        records.add(TestZones.record("other.test. 60 SOA a.root. admin.root. 1 1 1 1 1"));
        records.add(TestZones.record("other.test. 60 NS a.root."));
        records.add(TestZones.record("ns1.other.test. 60 A 192.0.2.53"));
        records.add(TestZones.record("www.other.test. 60 A 192.0.2.1"));
        assertThat(found(shop)).as("nothing is known of other.test.").isEmpty();
        assertThat(found(shop, Zone.of(apex, records, List.of())))
                .containsExactly("b.example.test. CNAME MISSING: gone.other.test. does not exist."
                        + " Add records for it, or correct the name.");
    }

    @Test
    void aChainThatIsTooLongIsTold() {
        int aliases = Zone.MAX_ALIASES + 1;
        var lines = new String[aliases + 1];
        Arrays.setAll(lines, i -> "n" + i + ".example.test. 60 CNAME n" + (i + 1) + ".example.test.");
        lines[aliases] = "n" + aliases + ".example.test. 60 A 192.0.2.1";
        assertThat(found(TestZones.zone(lines)))
                .containsExactly("n0.example.test. CNAME ENDLESS: the CNAME chain is longer than 16 aliases."
                        + " Shorten it, or resolvers will give up.");
    }
}
