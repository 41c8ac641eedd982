package io.headgate.dns.zone;

import static io.headgate.property.Generators.lists;
import static io.headgate.property.Generators.oneOf;
import static io.headgate.property.Generators.sampledFrom;
import static io.headgate.property.Generators.text;
import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.dns.KnotTest;
import io.headgate.dns.ResponderFixture;
import io.headgate.dns.wire.DnsName;
import io.headgate.dns.wire.ResourceRecord;
import io.headgate.dns.wire.TestZones;
import io.headgate.dns.wire.ZoneFileVariants;
import io.headgate.dns.zone.ZoneFile.Outcome;
import io.headgate.dns.zone.ZoneFile.Remark;
import io.headgate.property.Generator;
import io.headgate.property.HegelTest;
import io.headgate.property.TestCase;
import java.io.ByteArrayInputStream;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.xbill.DNS.Message;
import org.xbill.DNS.Section;
import org.xbill.DNS.Type;

public class ZoneFileTest {
    private static final String HEAD = """
            $TTL 1h
            @ SOA ns1 admin 2026122001 2h 15m 2w 5m
            @ NS ns1.other.test.
            """;

    /** Files by their names. */
    public record Texts(String name, Map<String, String> all) implements ZoneFile.Text {
        @Override
        public long octets() {
            return all.getOrDefault(name, "").length();
        }

        @Override
        public InputStream open() throws IOException {
            String text = all.get(name);
            if (text == null) {
                throw new FileNotFoundException(name);
            }
            return new ByteArrayInputStream(text.getBytes(StandardCharsets.UTF_8));
        }

        @Override
        public ZoneFile.Text included(String other) {
            return new Texts(other, all);
        }
    }

    private static Outcome read(Map<String, String> files, ResourceRecord... more) throws IOException {
        return ZoneFile.read(DnsName.parse(TestZones.APEX), new Texts("zone", files), List.of(more), List.of());
    }

    public static Outcome.Read read(String text) throws IOException {
        return switch (read(Map.of("zone", text))) {
            case Outcome.Read read -> read;
            case Outcome.Refused(var problems) -> throw new AssertionError(problems + " of\n" + text);
        };
    }

    private static List<String> problems(Map<String, String> files, ResourceRecord... more) throws IOException {
        return read(files, more) instanceof Outcome.Refused(var problems) ? shown(problems) : List.of();
    }

    private static List<String> shown(List<Remark> remarks) {
        return remarks.stream()
                .map(remark -> remark.file() + ":" + remark.line() + ":" + remark.column() + " " + remark.message())
                .toList();
    }

    /** Every set of records of a name, as another implementation shows it. */
    private static List<String> answers(Outcome.Read read, String name, int type) {
        List<String> answers = new ArrayList<>();
        ResponderFixture.plain(read.zone())
                .ask(name, type)
                .getSection(Section.ANSWER)
                .forEach(record -> answers.add(record.getTTL() + " " + record.rdataToString()));
        return answers;
    }

    /** Records that are drawn, and written in ways that are drawn, are the zone that they are without a file. */
    @HegelTest(testCases = 100)
    @Tag("slow")
    void howAFileIsWrittenDoesNotMatter(TestCase tc) throws IOException {
        List<String> records = new ArrayList<>(TestZones.drawLines(tc));
        ResponderFixture expected = ResponderFixture.plain(TestZones.zone(records.toArray(String[]::new)));
        records.addFirst(TestZones.APEX + " 3600 NS ns1.other.test.");
        records.addFirst(TestZones.APEX + " 3600 SOA ns1.example.test. admin.example.test. 1 7200 900 1209600 300");
        String text = ZoneFileVariants.draw(tc, records);
        boolean isOfWindows = tc.draw(sampledFrom(false, true), "CRLF");
        String written = isOfWindows ? "\uFEFF" + text.replace("\n", "\r\n") : text.substring(0, text.length() - 1);
        tc.note(written);
        Outcome.Read read = read(written);
        assertThat(read.warnings()).isEmpty();
        ResponderFixture asked = ResponderFixture.plain(read.zone());
        for (String name : KnotTest.interesting(records)) {
            for (int type : KnotTest.TYPES) {
                assertThat(ResponderFixture.describe(asked.ask(name, type)))
                        .as("%s %s", name, Type.string(type))
                        .isEqualTo(ResponderFixture.describe(expected.ask(name, type)));
            }
        }
    }

    private static final Generator<String> PIECES = oneOf(
            sampledFrom(
                    "\n",
                    " ",
                    "\t",
                    "(",
                    ")",
                    "\"",
                    ";",
                    "\\",
                    "\\#",
                    "@",
                    ".",
                    "$",
                    "IN",
                    "CH",
                    "3600",
                    "1h",
                    "A",
                    "AAAA",
                    "MX",
                    "TXT",
                    "SOA",
                    "NS",
                    "CNAME",
                    "SVCB",
                    "TYPE99",
                    "TYPE255",
                    "RRSIG",
                    "DNAME",
                    "LOC",
                    "IPSECKEY",
                    "WKS",
                    "www",
                    "*",
                    "a.b",
                    "other.test.",
                    "192.0.2.1",
                    "::1",
                    "10",
                    "alpn=h2",
                    "\n$ORIGIN ",
                    "\n$TTL ",
                    "\n$INCLUDE zone",
                    "\n$INCLUDE other",
                    "\n$GENERATE 1-3 n$ A 10.0.0.$",
                    "\nwww A 192.0.2.1\n",
                    "\n  TXT ",
                    "\r\n",
                    "${0,2,n}",
                    "\u0000",
                    "\u00fc"),
            text().maxSize(5));

    /** Whatever stands in a file: a zone, or errors with their places. */
    @HegelTest(testCases = 1_000)
    void anyTextIsAZoneOrRefused(TestCase tc) throws IOException {
        String text = String.join("", tc.draw(lists(PIECES).maxSize(25), "pieces"));
        switch (read(Map.of("zone", HEAD + text, "other", "x A 192.0.2.9\n"))) {
            case Outcome.Read(var zone, var soa, var _, var _) -> {
                tc.classify("a zone");
                assertThat(soa.serial()).isEqualTo(2026122001);
                ResponderFixture.plain(zone).ask("www.example.test.", Type.A);
            }
            case Outcome.Refused(var problems) ->
                assertThat(problems)
                        .isNotEmpty()
                        .allSatisfy(problem -> assertThat(problem.message())
                                .isNotBlank()
                                .doesNotContain("For input string", "out of bounds"));
        }
    }

    @Test
    void theZoneHasItsOwnSoaRecord() throws IOException {
        Outcome.Read read = read(HEAD);
        assertThat(read.soa().serial()).isEqualTo(2026122001);
        assertThat(read.soa().expireSeconds()).isEqualTo(1_209_600);
        assertThat(read.nameServers()).containsExactly(DnsName.parse("ns1.other.test"));
        assertThat(answers(read, "example.test.", Type.SOA))
                .containsExactly("3600 ns1.example.test. admin.example.test. 2026122001 7200 900 1209600 300");
    }

    @Test
    void aRecordWithoutATimeHasTheOneThatIsMeant() throws IOException {
        Outcome.Read read = read("""
                @ SOA ns1 admin 1 2h 15m 2w 5m ; has its own minimum, as there is nothing else
                @ NS ns1.other.test.
                a 7 A 192.0.2.1
                b A 192.0.2.2
                $TTL 1h30m
                c A 192.0.2.3
                d 9 A 192.0.2.4
                e A 192.0.2.5
                """);
        assertThat(answers(read, "example.test.", Type.SOA).getFirst()).startsWith("300 ");
        assertThat(answers(read, "b.example.test.", Type.A)).containsExactly("300 192.0.2.2");
        assertThat(answers(read, "c.example.test.", Type.A)).containsExactly("5400 192.0.2.3");
        assertThat(answers(read, "e.example.test.", Type.A)).containsExactly("5400 192.0.2.5");

        Outcome.Read before =
                read("@ 60 SOA ns1 admin 1 2 3 4 5\n@ NS ns1.other.test.\na 7 A 192.0.2.1\nb A 192.0.2.2\n");
        assertThat(answers(before, "example.test.", Type.NS).getFirst()).startsWith("60 ");
        assertThat(answers(before, "b.example.test.", Type.A)).containsExactly("7 192.0.2.2");

        assertThat(problems(Map.of("zone", "www A 192.0.2.1\n" + HEAD)))
                .containsExactly(
                        "zone:1:7 the record has no TTL. Give it one, or add a line such as $TTL 1h before the first"
                                + " record.");
    }

    @Test
    void anIncludedFileChangesNothingForWhatFollows() throws IOException {
        var files = Map.of("zone", HEAD + """
                        a A 192.0.2.1
                        $INCLUDE more sub
                          TXT "of a"
                        b A 192.0.2.2
                        $INCLUDE more
                        """, "more", "x A 192.0.2.3\n$ORIGIN deep\ny A 192.0.2.4\n");
        var read = (Outcome.Read) read(files);
        assertThat(answers(read, "a.example.test.", Type.TXT)).containsExactly("3600 \"of a\"");
        assertThat(answers(read, "b.example.test.", Type.A)).hasSize(1);
        assertThat(answers(read, "x.sub.example.test.", Type.A)).hasSize(1);
        assertThat(answers(read, "y.deep.sub.example.test.", Type.A)).hasSize(1);
        assertThat(answers(read, "y.deep.example.test.", Type.A)).hasSize(1);
    }

    @Test
    void whatIsWrongInAnIncludedFileIsToldThere() throws IOException {
        var files = Map.of(
                "zone", HEAD + "$INCLUDE more\n$INCLUDE gone\nx A 192.0.2\n$INCLUDE round\nb CNAME c\n",
                "more", "\nb A 192.0.2.1\nc MX mail\n",
                "round", "$INCLUDE zone\n");
        assertThat(problems(files))
                .containsExactly(
                        "more:3:6 MX preference: mail (expected: 0..65535)",
                        "zone:5:10 cannot read zone file gone: gone",
                        "zone:6:5 A address: 192.0.2 (expected: an IPv4 address)",
                        "round:1:10 zone includes itself. Remove the $INCLUDE cycle.");
        assertThat(problems(Map.of("zone", HEAD + "$INCLUDE more\nb CNAME c\n", "more", "\nb A 192.0.2.1\n")))
                .containsExactly(
                        "zone:5:1 b.example.test. CNAME: a name with a CNAME record cannot have other records");
    }

    @Test
    void recordsAreGeneratedAsBindDoes() throws IOException {
        Outcome.Read read = read(HEAD + """
                $GENERATE 1-3 host-$ A 192.0.2.$
                $GENERATE 0-10/5 ${10,4,d}x 60 IN MX "${-0} mail$"
                $GENERATE 10-11 ${0,3,x} CNAME v${0,3,n}.$$.\\$
                $GENERATE 1-2 t$ TXT "number $"
                $GENERATE 1-1 @ TXT "of $"
                """);
        assertThat(answers(read, "host-3.example.test.", Type.A)).containsExactly("3600 192.0.2.3");
        assertThat(answers(read, "host-4.example.test.", Type.A)).isEmpty();
        assertThat(answers(read, "0015x.example.test.", Type.MX)).containsExactly("60 5 mail5.example.test.");
        assertThat(answers(read, "00b.example.test.", Type.CNAME)).containsExactly("3600 vb.0.\\$.\\$.example.test.");
        assertThat(answers(read, "t2.example.test.", Type.TXT)).containsExactly("3600 \"number 2\"");
        assertThat(answers(read, "example.test.", Type.TXT)).containsExactly("3600 \"of 1\"");
    }

    @Test
    void whatOtherServersLeaveOutIsToldAndLeftOut() throws IOException {
        Outcome.Read read = read(HEAD + """
                www A 192.0.2.1
                www.other.net. A 192.0.2.2
                www 60 A 192.0.2.3
                www A 192.0.2.1
                sub NS ns.sub
                ns.sub A 192.0.2.4
                ns.sub TXT hidden
                www RRSIG A 13 3 3600 20300101000000 20260101000000 1 example.test. AAAA
                @ DNSKEY 257 3 13 AAAA
                @ SOA ns1 admin 2026122001 2h 15m 2w 5m
                """);
        assertThat(shown(read.warnings()))
                .containsExactly(
                        "zone:5:1 www.other.net.: outside the zone, ignored"
                                + " (expected: a name at or below example.test.)",
                        "zone:1:1 DNSSEC records ignored: {DNSKEY=1, RRSIG=1}. If the parent has a DS record for this"
                                + " zone, run headgate dnssec import and set dnssec.",
                        "zone:6:1 www.example.test. A ttl: 60 (expected: 3600, like the other records of this name"
                                + " and type; RFC 2181, section 5.2)",
                        "zone:10:1 ns.sub.example.test. TXT: hidden by a delegation (expected: only A and AAAA"
                                + " at or below a delegation, and DS at it)");
        assertThat(answers(read, "www.example.test.", Type.A)).containsExactly("3600 192.0.2.1", "3600 192.0.2.3");
    }

    @Test
    void aTtlOf32BitsIsServedAsZeroButAnSoaRecordKeepsItsTimes() throws IOException {
        Outcome.Read read = read("""
                @ 60 SOA ns1 admin 1 2 3 4294967295 2147483648
                @ NS ns1.other.test.
                www 2147483648 A 192.0.2.1
                """);
        assertThat(shown(read.warnings()))
                .containsExactly("zone:3:5 ttl: 2147483648 is served as 0 (expected: 0..2147483647)");
        assertThat(answers(read, "www.example.test.", Type.A)).containsExactly("0 192.0.2.1");
        assertThat(answers(read, "example.test.", Type.SOA))
                .containsExactly("60 ns1.example.test. admin.example.test. 1 2 3 4294967295 2147483648");
        assertThat(read.soa().expireSeconds()).isEqualTo(4_294_967_295L);
        Message denial = ResponderFixture.plain(read.zone()).ask("nothing.example.test.", Type.A);
        assertThat(denial.getSection(Section.AUTHORITY).getFirst().getTTL()).isEqualTo(60);
    }

    @Test
    void everyMistakeIsToldWithItsPlace() throws IOException {
        assertThat(problems(Map.of("zone", "  A 192.0.2.1\n" + HEAD + """
                a CH A 192.0.2.1
                b ( 3600 ; an address follows
                    A 192.0.2.x )
                c LOC 52 22 23.000 N 4 53 32.000 E
                d ALIAS e
                e TXT "a" b"c
                """)))
                .containsExactly(
                        "zone:1:3 the first record has no owner name. Start the line with a name or @.",
                        "zone:5:3 class: CH (expected: IN)",
                        "zone:7:7 A address: 192.0.2.x (expected: an IPv4 address)",
                        "zone:8:34 LOC location: 52 22 23.000 N 4 53 32.000 E (expected: latitude, longitude and"
                                + " altitude, such as 48 8 14.5 N 11 34 31 E 519m)",
                        "zone:9:3 type: ALIAS (expected: A, AAAA or CNAME; provider-specific aliases are not"
                                + " supported)",
                        "zone:10:12 missing closing quote in \"c");
        assertThat(problems(Map.of("zone", HEAD + "a TXT ( b\nc\n"))).containsExactly("zone:4:7 unclosed parenthesis");
        assertThat(problems(Map.of("zone", "a 60 A 192.0.2.1\n")))
                .containsExactly(
                        ":0:0 example.test. NS: missing. The zone needs at least one NS record.",
                        ":0:0 example.test. SOA: 0 records (expected: one, at example.test.)");
    }

    @Test
    void recordsThatAreNotServedAreReportedWithoutRejectingTheZone() throws IOException {
        Outcome.Read read = read(HEAD + """
                a WKS 192.0.2.1 6 25
                old DNAME other.test.
                www.old A 192.0.2.1
                sub NS www.old
                deep.sub NS ns.other.test.
                """);
        assertThat(shown(read.warnings()))
                .containsExactly(
                        "zone:4:3 WKS record is not served: this type is supported only in the generic form"
                                + " (expected: \\# NUMBER-OF-OCTETS HEXADECIMAL-DIGITS)",
                        "zone:6:1 www.old.example.test. A: hidden by the DNAME record of old.example.test."
                                + ". A DNAME owner cannot have names below it.",
                        "zone:8:1 deep.sub.example.test. NS: hidden by a delegation (expected: only A and AAAA"
                                + " at or below a delegation, and DS at it)");
        assertThat(ResponderFixture.plain(read.zone())
                        .ask("sub.example.test.", Type.A)
                        .getSection(Section.ADDITIONAL))
                .isEmpty();
        assertThat(new ZoneLinter(ZoneSet.of(List.of(read.zone()))).of(read.zone()))
                .isEmpty();
    }

    @Test
    void anSoaOwnerWithoutItsTrailingDotIsExplained() throws IOException {
        assertThat(problems(Map.of("zone", "example.test 60 SOA ns1 admin 1 2 3 4 5\n@ NS ns1.other.test.\n")))
                .contains("zone:1:1 example.test.example.test. SOA: 1 records (expected: one, at example.test.)."
                        + " A name without a trailing dot is relative to the zone: write example.test. or @");
    }

    /** Configurations have such records, and these octets are not a valid SPF record. */
    @Test
    void genericDataOfAnUncommonTypeAreNotChecked() throws IOException {
        assertThat(problems(Map.of("zone", HEAD + "a TYPE99 \\# 4 0a000001\n"))).isEmpty();
    }

    /** Records that stand in the configuration, too. */
    @Test
    void aSetOfRecordsIsInTheFileOrElsewhere() throws IOException {
        var files = Map.of("zone", HEAD + "www A 192.0.2.1\n");
        assertThat(problems(files, TestZones.record("www.example.test. 60 TXT x")))
                .isEmpty();
        assertThat(problems(files, TestZones.record("WWW.example.test. 60 A 192.0.2.2")))
                .containsExactly(":0:0 www.example.test. A: defined in both the zone file and the configuration."
                        + " Keep them in one place.");
    }
}
