package io.headgate.dns;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assumptions.assumeThat;

import io.headgate.dns.wire.DnsName;
import io.headgate.dns.wire.TestZones;
import io.headgate.dns.wire.ZoneFileVariants;
import io.headgate.dns.zone.ZoneFileTest;
import io.headgate.property.HegelTest;
import io.headgate.property.TestCase;
import io.headgate.testkit.Counterparts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.xbill.DNS.Flags;
import org.xbill.DNS.Message;
import org.xbill.DNS.Name;
import org.xbill.DNS.Record;
import org.xbill.DNS.Section;
import org.xbill.DNS.Type;

/**
 * Serves generated zone files from both Knot and Headgate, and checks that every relevant query gets the same response
 * from both.
 */
@Tag("system-dns")
public class KnotTest {
    public static final List<Integer> TYPES = List.of(
            Type.A,
            Type.AAAA,
            Type.NS,
            Type.CNAME,
            Type.SOA,
            Type.MX,
            Type.TXT,
            Type.SRV,
            Type.DS,
            Type.HTTPS,
            Type.NAPTR,
            Type.TLSA,
            Type.SSHFP,
            Type.SVCB,
            Type.CAA,
            Type.DNAME,
            65_280);

    /** Of all questions of all zones. */
    private static final Map<QueryOutcome, Integer> outcomes = new EnumMap<>(QueryOutcome.class);

    @TempDir
    Path folder;

    @BeforeEach
    void requireKnot() {
        Counterparts.require("knotd");
    }

    /** Guards against a generator whose zones leave out a kind of response. */
    @AfterAll
    static void everyKindOfResponseWasCompared() {
        assumeThat(outcomes).isNotEmpty();
        assertThat(outcomes.keySet())
                .contains(QueryOutcome.ANSWER, QueryOutcome.NO_DATA, QueryOutcome.NAME_ERROR, QueryOutcome.REFERRAL);
    }

    @HegelTest(testCases = 40)
    void knotAnswersWhatWeAnswer(TestCase tc) throws IOException, InterruptedException {
        List<String> lines = TestZones.drawLines(tc);
        // The zone that it is without a file is compared with that of a file elsewhere, in many more test cases.
        String text = ZoneFileVariants.draw(tc, withApex(lines));
        tc.note(text);
        assertKnotAgrees(text, lines);
    }

    /**
     * Knot expands a wildcard to add an address for a name server outside the delegation. That address is not glue (RFC
     * 9471), so it is optional, and a resolver gets it with a query of its own.
     */
    @Test
    void aReferralOmitsTheAddressOfAServerThatOnlyAWildcardCovers() throws IOException, InterruptedException {
        List<String> lines = List.of("a.example.test. 60 NS a.*.example.test.", "*.*.example.test. 60 A 192.0.2.1");
        ResponderFixture asked = ResponderFixture.plain(TestZones.zone(lines.toArray(String[]::new)));

        Message referral = asked.ask("x.a.example.test.", Type.A);
        assertThat(referral.getSection(Section.AUTHORITY)).hasSize(1);
        assertThat(ResponderFixture.records(referral, Section.ADDITIONAL)).isEmpty();
        assertThat(asked.ask("a.*.example.test.", Type.A).getSection(Section.ANSWER))
                .hasSize(1);
        assertKnotAgrees(String.join("\n", withApex(lines)) + "\n", lines);
    }

    @Test
    void aParentAndItsChildrenOnOneServerAnswerAsInKnot() throws IOException, InterruptedException {
        Map<String, String> files = Map.of(
                TestZones.APEX,
                FamilyZones.PARENT,
                "signed.example.test.",
                FamilyZones.CHILD,
                "plain.example.test.",
                FamilyZones.CHILD,
                "inner.signed.example.test.",
                FamilyZones.GRANDCHILD,
                "undelegated.example.test.",
                FamilyZones.GRANDCHILD,
                "below.elsewhere.example.test.",
                FamilyZones.GRANDCHILD);
        assertKnotAgrees(files, """
                @ www nothing to-apex to-www to-nothing to-ns x.moved www.moved moved
                signed ns.signed www.signed stale.signed nothing.signed up.signed down.signed www.back.signed
                plain ns.plain www.plain nothing.plain inner.plain x.inner.plain
                inner.signed www.inner.signed nothing.inner.signed
                undelegated www.undelegated elsewhere below.elsewhere www.below.elsewhere""");
    }

    @Test
    void dnameRecordsAreAnsweredAsInKnot() throws IOException, InterruptedException {
        String label = "x".repeat(63);
        String zone = FamilyZones.HEAD + """
                old 60 DNAME new
                old MX 1 mail.other.test.
                www.new A 192.0.2.1
                alias.new CNAME www.old
                *.any.new TXT wild
                sub.new NS ns.sub.new
                ns.sub.new A 192.0.2.2
                older 30 DNAME old
                away DNAME other.test.
                root DNAME .
                into CNAME www.older
                ping DNAME pong
                pong DNAME ping
                long DNAME %1$s.%1$s.%1$s.other.test.
                """.formatted(label);
        assertKnotAgrees(
                Map.of(TestZones.APEX, zone, "apex.example.test.", FamilyZones.HEAD + "@ DNAME other.test.\n"),
                """
                old www.old WwW.OLD nothing.old any.old a.b.any.old alias.old alias.new sub.old a.sub.old *.old
                www.older a.away a.root into a.ping www.apex a.b.apex
                %s.long %s.long""".formatted("y".repeat(50), "y".repeat(51)));
    }

    /** @param names relative to {@link TestZones#APEX}, separated by white space */
    private void assertKnotAgrees(Map<String, String> files, String names) throws IOException, InterruptedException {
        ResponderFixture asked = FamilyZones.serve(files);
        try (KnotServer knot = KnotServer.serve(folder, files)) {
            for (String relative : names.split("\\s+", -1)) {
                String name =
                        DnsName.parse(relative, DnsName.parse(TestZones.APEX)).toString();
                for (int type :
                        new int[] {Type.A, Type.NS, Type.CNAME, Type.SOA, Type.MX, Type.TXT, Type.DS, Type.DNAME}) {
                    Message query = ResponderFixture.question(name, type, 1_232);
                    assertThat(comparable(ResponderFixture.read(asked.tcp(query.toWire()))))
                            .as("%s %s", name, Type.string(type))
                            .isEqualTo(comparable(knot.ask(query)));
                }
            }
        }
    }

    private static List<String> withApex(List<String> lines) {
        List<String> all = new ArrayList<>(lines);
        all.addFirst(TestZones.APEX + " 3600 SOA ns1.example.test. admin.example.test. 1 7200 900 1209600 300");
        all.add(TestZones.APEX + " 3600 NS ns1.other.test.");
        return all;
    }

    /** Serves the zone file {@code text}, which has these records below its apex, and compares all responses. */
    private void assertKnotAgrees(String text, List<String> lines) throws IOException, InterruptedException {
        ResponderFixture asked = ResponderFixture.plain(ZoneFileTest.read(text).zone());
        Set<Name> owners = new HashSet<>();
        for (String line : lines) {
            owners.add(Name.fromString(line.split(" ", 2)[0]));
        }
        try (KnotServer knot =
                KnotServer.serve(Files.createTempDirectory(folder, "knot"), Map.of(TestZones.APEX, text))) {
            for (String name : interesting(lines)) {
                for (int type : TYPES) {
                    Message query = ResponderFixture.question(name, type, 1_232);
                    Message answer = ResponderFixture.read(asked.tcp(query.toWire()));
                    outcomes.merge(asked.responder.outcome(), 1, Integer::sum);
                    assertThat(comparable(answer))
                            .as("%s %s of %s", name, Type.string(type), lines)
                            .isEqualTo(comparable(withoutWildcardAddresses(knot.ask(query), owners)));
                }
            }
        }
    }

    /** Removes the additional records of names that are not in the zone file: Knot expanded a wildcard for them. */
    private static Message withoutWildcardAddresses(Message message, Set<Name> owners) {
        for (Record record : List.copyOf(message.getSection(Section.ADDITIONAL))) {
            if (record.getType() != Type.OPT && !owners.contains(record.getName())) {
                message.removeRecord(record, Section.ADDITIONAL);
            }
        }
        return message;
    }

    /** Owners and targets, what is above and below them, and what is next to them. */
    public static Set<String> interesting(List<String> lines) {
        var names = new LinkedHashSet<String>();
        names.add(TestZones.APEX);
        names.add("nothing." + TestZones.APEX);
        for (String line : lines) {
            String[] fields = line.split(" ", -1);
            for (String text : List.of(fields[0], fields[fields.length - 1])) {
                if (!text.endsWith(TestZones.APEX)) {
                    continue;
                }
                names.add(text);
                names.add("Q." + text);
                names.add("*." + text);
                names.add("x.y." + text);
                DnsName parent = DnsName.parse(text).parent();
                if (parent.isWithin(DnsName.parse(TestZones.APEX))) {
                    names.add(parent.toString());
                    names.add("q." + parent);
                }
            }
        }
        return names;
    }

    /** Additional records beyond glue are a server's choice, and we send none. */
    private static String comparable(Message message) {
        if (message.getHeader().getFlag(Flags.AA)) {
            message.removeAllRecords(Section.ADDITIONAL);
        }
        return ResponderFixture.describe(message);
    }
}
