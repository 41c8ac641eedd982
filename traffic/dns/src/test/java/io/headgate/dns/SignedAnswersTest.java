package io.headgate.dns;

import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.dns.dnssec.DnsKey;
import io.headgate.dns.dnssec.SignatureCache;
import io.headgate.dns.dnssec.SignatureTable;
import io.headgate.dns.dnssec.SignedZone;
import io.headgate.dns.dnssec.SigningKey;
import io.headgate.dns.dnssec.ZoneKeys;
import io.headgate.dns.steering.ClientAddress;
import io.headgate.dns.steering.SiteConstraints;
import io.headgate.dns.steering.SiteStates;
import io.headgate.dns.wire.DnsName;
import io.headgate.dns.wire.DnssecTypes;
import io.headgate.dns.wire.LookupName;
import io.headgate.dns.wire.TestZones;
import io.headgate.dns.zone.Zone;
import io.headgate.dns.zone.ZoneSet;
import java.lang.management.ManagementFactory;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.xbill.DNS.DClass;
import org.xbill.DNS.DNSKEYRecord;
import org.xbill.DNS.DNSSEC;
import org.xbill.DNS.DSRecord;
import org.xbill.DNS.ExtendedFlags;
import org.xbill.DNS.Flags;
import org.xbill.DNS.Message;
import org.xbill.DNS.NSECRecord;
import org.xbill.DNS.Name;
import org.xbill.DNS.RRSIGRecord;
import org.xbill.DNS.RRset;
import org.xbill.DNS.Rcode;
import org.xbill.DNS.Record;
import org.xbill.DNS.SOARecord;
import org.xbill.DNS.Section;
import org.xbill.DNS.Type;

/**
 * Checks the responses of a signed zone, with dnsjava as the oracle for their signatures. SVCB records are left to
 * Unbound, because dnsjava puts their target in lower case, against RFC 3597, section 7.
 */
class SignedAnswersTest {
    private static final DnsName APEX = DnsName.parse(TestZones.APEX);
    private static final ZoneKeys KEYS = SignedZones.keys(TestZones.APEX);
    private static final int COMPACT_ANSWERS_OK = 0x4000;
    private static final long DAY_SECONDS = 86_400;

    private final ResponderFixture asked = serve(SignedZones.zone());
    private final Presigner presigner = new Presigner();

    private static ResponderFixture serve(Zone zone) {
        ResponderFixture fixture = ResponderFixture.plain(zone);
        fixture.set(fixture.snapshot().withKeys(Map.of(APEX, KEYS)));
        return fixture;
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            www          | A      | A+                | ''
            WwW          | MX     | MX+               | ''
            _sip._udp    | SRV    | SRV+              | ''
            rp           | RP     | RP+               | ''
            www          | ANY    | A+                | ''
            @            | SOA    | SOA+              | ''
            @            | NS     | NS+               | ''
            @            | DNSKEY | DNSKEY+           | ''
            @            | CDS    | CDS+              | ''
            @            | CDNSKEY | CDNSKEY+         | ''
            shop         | A      | A+                | ''
            all          | A      | A+                | ''
            a.b.tenants  | AAAA   | AAAA+             | ''
            alias        | A      | CNAME+ A+         | ''
            alias        | NSEC   | NSEC+             | ''
            nothing      | NSEC   | NSEC+             | ''
            dangling     | A      | CNAME+            | SOA+ NSEC+
            x.y.wild     | TXT    | TXT+              | ''
            *.wild       | TXT    | TXT+              | ''
            *.x.wild     | TXT    | TXT+              | ''
            x.jump       | A      | CNAME+ A+         | ''
            to-wild      | TXT    | CNAME+ TXT+       | ''
            www.old      | A      | DNAME+ CNAME A+   | ''
            gone.old     | A      | DNAME+ CNAME      | SOA+ NSEC+
            other-child  | DS     | DS+               | ''
            x.other-child | A     | ''                | NS DS+
            x.plain      | A      | ''                | NS NSEC+
            to-child     | A      | CNAME+            | NS NSEC+
            """)
    void theZonesOwnRecordsAreSignedAndTheRestIsAsWithoutDnssec(
            String name, String type, String answers, String authorities) {
        for (int round = 0; round < 2; round++) {
            asked.random = round * 0x8000_0000_0000_0000L;
            Message response = ask(name, Type.value(type));

            assertThat(asked.pending != null).as("signed on demand").isEqualTo(round == 0);
            assertThat(verified(response, Section.ANSWER)).isEqualTo(answers);
            assertThat(verified(response, Section.AUTHORITY)).isEqualTo(authorities);
            assertThat(response.getRcode()).isEqualTo(Rcode.NOERROR);
            Message plain = asked.ask(absolute(name), Type.value(type));
            assertThat(verified(plain, Section.ANSWER) + verified(plain, Section.AUTHORITY))
                    .doesNotContain("+");
            for (int section : new int[] {Section.ANSWER, Section.ADDITIONAL}) {
                assertThat(ResponderFixture.records(response, section))
                        .containsAll(ResponderFixture.records(plain, section));
            }
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            nothing      | A    | \\000.nothing  | RRSIG NSEC NXNAME
            NoThInG.www  | A    | \\000.nothing.www | RRSIG NSEC NXNAME
            _udp         | A    | \\000._udp     | RRSIG NSEC
            www          | AAAA | \\000.www      | A MX RRSIG NSEC CAA
            www          | DNSKEY | \\000.www    | A MX RRSIG NSEC CAA
            @            | A    | \\000          | NS SOA RRSIG NSEC DNSKEY CDS CDNSKEY
            shop         | TXT  | \\000.shop     | A AAAA RRSIG NSEC
            x.wild       | A    | \\000.x.wild   | TXT RRSIG NSEC
            x.tenants    | MX   | \\000.x.tenants | A AAAA RRSIG NSEC
            old          | A    | \\000.old      | DNAME RRSIG NSEC
            plain        | DS   | plain\\000     | NS RRSIG NSEC
            x.y.plain    | A    | plain\\000     | NS RRSIG NSEC
            """)
    void aDenialCoversOnlyItsNameAndListsEveryTypeThatItHas(String name, String type, String next, String types) {
        NSECRecord nsec = nsec(ask(name, Type.value(type)));

        assertThat(nsec.getNext().toString()).isEqualTo(absolute(next));
        assertThat(types(nsec)).isEqualTo(types);
        assertThat(nsec.getTTL()).isEqualTo(300);
    }

    @Test
    void theNextNameOfALongNameIsStillAName() {
        String base = "." + "x".repeat(63) + "." + "y".repeat(63) + "." + "z".repeat(63);
        String most = "\\255".repeat(48);

        assertThat(next("a".repeat(46) + base)).isEqualTo("\\000." + "a".repeat(46) + base);
        assertThat(next("a".repeat(47) + base)).isEqualTo("a".repeat(47) + "\\000" + base);
        assertThat(next("a".repeat(48) + base)).isEqualTo("a".repeat(47) + "b" + base);
        assertThat(next("a".repeat(47) + "\\@" + base)).isEqualTo("a".repeat(47) + "[" + base);
        assertThat(next("a".repeat(47) + "\\255" + base)).isEqualTo("a".repeat(46) + "b" + base);
        assertThat(next(most + base)).isEqualTo("x".repeat(62) + "y" + base.substring(64));
        assertThat(next(most + ("." + "\\255".repeat(63)).repeat(3))).isEmpty();
    }

    private String next(String name) {
        return nsec(ask(name, Type.A)).getNext().toString().replaceFirst("\\.?example.test.$", "");
    }

    @Test
    void nxdomainIsForClientsWithoutDoAndForThoseThatKnowCompactDenial() {
        Message restored = ask(SignedZones.query(absolute("nothing"), Type.A, ExtendedFlags.DO | COMPACT_ANSWERS_OK));
        Message empty = ask(SignedZones.query(absolute("_udp"), Type.A, ExtendedFlags.DO | COMPACT_ANSWERS_OK));

        assertThat(restored.getRcode()).isEqualTo(Rcode.NXDOMAIN);
        assertThat(restored.getOPT().getFlags()).isEqualTo(ExtendedFlags.DO | COMPACT_ANSWERS_OK);
        assertThat(types(nsec(restored))).endsWith("NXNAME");
        assertThat(empty.getRcode()).isEqualTo(Rcode.NOERROR);
        assertThat(asked.ask(absolute("nothing"), Type.A).getRcode()).isEqualTo(Rcode.NXDOMAIN);
        assertThat(ask("nothing", Type.A).getOPT().getFlags()).isEqualTo(ExtendedFlags.DO);
        assertThat(asked.responder.outcome()).isEqualTo(QueryOutcome.NAME_ERROR);
        assertThat(ask("www", DnssecTypes.NXNAME).getRcode()).isEqualTo(Rcode.FORMERR);
        assertThat(ask("www", Type.RRSIG).getRcode()).isEqualTo(Rcode.REFUSED);
    }

    @Test
    void aHostWhoseWriterHasNoIpv6AddressDeniesIt() {
        var writers = Map.of(DnsName.parse(absolute("shop")), "west");
        var constraints = new SiteConstraints(writers, Set.of(), Set.of(), Set.of());
        asked.set(asked.snapshot().with(new SiteStates(Set.of(), Map.of(), Map.of(), constraints)));

        assertThat(types(nsec(ask("shop", Type.AAAA)))).isEqualTo("A RRSIG NSEC");
        assertThat(types(nsec(ask("shop", Type.TXT)))).isEqualTo("A AAAA RRSIG NSEC");
    }

    @Test
    void challengesAreSignedAndChangeTheDenialsAroundThem() {
        assertThat(types(nsec(ask("_acme-challenge.new", Type.A)))).endsWith("NXNAME");
        for (String value : List.of("first", "second")) {
            asked.set(asked.snapshot()
                    .withChallenges(Stream.of("new", "www", "x.jump", "x.tenants")
                            .collect(Collectors.toMap(
                                    name -> DnsName.parse(absolute("_acme-challenge." + name)),
                                    _ -> List.of(value, "own")))));
            for (String name : List.of("new", "www", "x.jump", "x.tenants")) {
                Message response = ask("_acme-challenge." + name, Type.TXT);
                assertThat(verified(response, Section.ANSWER)).isEqualTo("TXT+");
                assertThat(response.toString()).contains(value);
                assertThat(Objects.requireNonNull(asked.pending).isUrgent()).isTrue();
            }
        }
        assertThat(types(nsec(ask("_acme-challenge.new", Type.A)))).isEqualTo("TXT RRSIG NSEC");
        assertThat(types(nsec(ask("new", Type.A)))).isEqualTo("RRSIG NSEC");
        assertThat(types(nsec(ask("_acme-challenge.x.jump", Type.A)))).isEqualTo("TXT RRSIG NSEC");
        assertThat(types(nsec(ask("_acme-challenge.x.tenants", Type.MX)))).isEqualTo("A TXT AAAA RRSIG NSEC");
    }

    @Test
    void onlyNamesThatAClientMakesUpAreNotUrgent() {
        Map<String, Boolean> expected = Map.of(
                "www", true, "dangling", true, "to-wild", true, "nothing", false, "y.wild", false, "y.old", false);
        expected.forEach((name, isUrgent) -> {
            ask(name, Type.TXT);
            assertThat(Objects.requireNonNull(asked.pending).isUrgent())
                    .as(name)
                    .isEqualTo(isUrgent);
        });
    }

    @Test
    void recordsAreSignedAheadAndAFailoverSignsNothing() {
        presign();
        for (Set<String> down : List.of(Set.<String>of(), Set.of("east"), Set.of("west"))) {
            asked.set(asked.snapshot().with(new SiteStates(down, Map.of(), Map.of())));
            for (String name : List.of("www", "shop", "all", "alias", "www.old", "x.other-child")) {
                Message response = ask(name, Type.A);
                assertThat(asked.pending).as(name).isNull();
                assertThat(verified(response, Section.ANSWER) + verified(response, Section.AUTHORITY))
                        .contains("+");
            }
        }
        assertThat(presign()).isZero();
        assertThat(presigner.namesLeft()).isZero();
    }

    @Test
    void aChangedZoneSignsOnlyItsChanges() {
        presign();
        ask("www", Type.AAAA);
        Zone changed = SignedZones.zone("www.example.test. 60 A 192.0.2.3", "a.example.test. 60 TXT new");
        asked.set(
                DnsSnapshot.of(ZoneSet.of(List.of(changed)), SiteStates.ALL_UP).succeeding(asked.snapshot()));

        assertThat(presign()).isEqualTo(2);
        assertThat(verified(ask("www", Type.A), Section.ANSWER)).isEqualTo("A+");
        assertThat(verified(ask("www", Type.MX), Section.ANSWER)).isEqualTo("MX+");
        assertThat(types(nsec(ask("www", Type.AAAA)))).startsWith("A MX");
        assertThat(Objects.requireNonNull(asked.pending).signed())
                .as("the SOA record")
                .isOne();
    }

    @Test
    void signaturesAreReplacedBeforeTheyExpireAndAfterAJumpOfTheClock() {
        long all = presign();
        asked.nowEpochSecond += 2 * DAY_SECONDS;
        assertThat(presign()).isZero();
        asked.nowEpochSecond += DAY_SECONDS;
        assertThat(presign()).isEqualTo(all);

        for (long jump : new long[] {0, 7 * DAY_SECONDS, -DAY_SECONDS, 400 * DAY_SECONDS}) {
            asked.nowEpochSecond += jump;
            for (String name : List.of("www", "nothing", "shop")) {
                Message response = ask(name, Type.A);
                assertThat(verified(response, Section.ANSWER) + verified(response, Section.AUTHORITY))
                        .contains("+");
            }
            var signature =
                    (RRSIGRecord) ask("www", Type.A).getSection(Section.ANSWER).getLast();
            assertThat(signature.getTimeSigned().getEpochSecond()).isEqualTo(asked.nowEpochSecond - 3_600);
            assertThat(signature.getExpire().getEpochSecond()).isEqualTo(asked.nowEpochSecond + 14 * DAY_SECONDS);
        }
    }

    @Test
    void newKeysReplaceEverySignatureAtOnce() {
        List<String> names = List.of("www", "shop", "nothing", "x.tenants");
        names.forEach(name -> ask(name, Type.A));
        ask("@", Type.DNSKEY);
        SigningKey old = KEYS.zoneSigners().getFirst();
        SigningKey ksk = SigningKey.generate(DnsKey.SECURE_ENTRY_POINT);
        SigningKey zsk = SigningKey.generate(DnsKey.ZONE);
        List<DnsKey> published = List.of(old.key(), ksk.key(), zsk.key());
        var next = new ZoneKeys(APEX, 600, published, List.of(old, ksk), List.of(zsk), List.of(), true);
        asked.set(asked.snapshot().withKeys(Map.of(APEX, next)));

        for (String name : names) {
            Message response = ask(name, Type.A);
            assertThat(verified(response, Section.ANSWER) + verified(response, Section.AUTHORITY))
                    .contains("+");
            assertThat(signers(response)).containsOnly(zsk.tag());
        }
        assertThat(verified(ask("@", Type.DNSKEY), Section.ANSWER)).isEqualTo("DNSKEY++");
        assertThat(signers(ask("@", Type.CDS))).containsExactly(old.tag(), ksk.tag());
        assertThat(ask("@", Type.CDS).getSection(Section.ANSWER).getFirst().rdataToString())
                .isEqualTo("0 0 0 00");
    }

    @Test
    void theCdsRecordIsTheDigestOfTheKey() {
        var key =
                (DNSKEYRecord) ask("@", Type.DNSKEY).getSection(Section.ANSWER).getFirst();
        Record cds = ask("@", Type.CDS).getSection(Section.ANSWER).getFirst();

        var expected = new DSRecord(key.getName(), DClass.IN, 600, DNSSEC.Digest.SHA256, key);
        assertThat(cds.rdataToString()).isEqualTo(expected.rdataToString());
    }

    @Test
    void aReplacedSerialIsSignedInAnswersAndDenials() {
        for (long serial : new long[] {4_000_000_000L, 7}) {
            asked.set(asked.snapshot().withSerials(Map.of(APEX, serial)));
            Message answer = ask("@", Type.SOA);
            Message denial = ask("nothing", Type.A);

            assertThat(verified(answer, Section.ANSWER)).isEqualTo("SOA+");
            assertThat(verified(denial, Section.AUTHORITY)).isEqualTo("SOA+ NSEC+");
            assertThat(((SOARecord) answer.getSection(Section.ANSWER).getFirst()).getSerial())
                    .isEqualTo(serial);
            assertThat(((SOARecord) denial.getSection(Section.AUTHORITY).getFirst()).getSerial())
                    .isEqualTo(serial);
        }
    }

    @Test
    void aNodeWithoutTheKeysFailsValidatorsInsteadOfAnsweringUnsigned() {
        asked.set(asked.snapshot().withKeys(Map.of(APEX, ZoneKeys.unavailable(APEX))));

        assertThat(presign()).isZero();
        assertThat(ask("www", Type.A).getRcode()).isEqualTo(Rcode.SERVFAIL);
        assertThat(asked.ask(absolute("www"), Type.A).getSection(Section.ANSWER))
                .hasSize(2);
    }

    @Test
    void aResponseWhoseSignaturesDoNotFitIsTruncatedAndSignsNothing() {
        String text = (" " + "x".repeat(220)).repeat(5);
        ResponderFixture large = serve(SignedZones.zone("large.example.test. 60 TXT" + text));
        Message plain = ResponderFixture.read(large.udp(
                ResponderFixture.question(absolute("large"), Type.TXT, 1_232).toWire()));
        Message signed = ResponderFixture.read(
                large.udp(SignedZones.query(absolute("large"), Type.TXT).toWire()));

        assertThat(plain.getHeader().getFlag(Flags.TC)).isFalse();
        assertThat(signed.getHeader().getFlag(Flags.TC)).isTrue();
        assertThat(signed.getSection(Section.ANSWER)).isEmpty();
        assertThat(large.pending).isNull();
    }

    @Test
    void aFloodOfNamesDoesNotEvictTheSignaturesOfAPopularOne() {
        ask("popular.tenants", Type.A);
        ask("popular.tenants", Type.A);
        SignatureCache cache = asked.snapshot().overlays().cache();
        SignatureTable table =
                SignedZone.of(SignedZones.zone(), KEYS, /* previous= */ null).table();
        var name = new LookupName();
        for (int i = 0; i < 200_000; i++) {
            byte[] wire = DnsName.parse(absolute("n" + i)).toWire();
            name.read(wire, 0, wire.length);
            cache.slot(table, 0, name, wire, 0, 0).put(wire, asked.nowEpochSecond);
        }

        assertThat(verified(ask("popular.tenants", Type.A), Section.ANSWER)).isEqualTo("A+");
        assertThat(asked.pending).isNull();
    }

    @Test
    void answeringFromStoredSignaturesAllocatesNothing() {
        byte[][] queries = Stream.of("shop", "alias", "x.plain", "nothing", "x.tenants", "_udp")
                .map(name -> SignedZones.query(absolute(name), Type.A).toWire())
                .toArray(byte[][]::new);
        Arrays.stream(queries).forEach(asked::udp);
        var client = new ClientAddress();
        var response = new byte[1_232];
        var threads = (com.sun.management.ThreadMXBean) ManagementFactory.getThreadMXBean();
        long allocated = 0;
        int incomplete = 0;
        for (int round = 0; round < 5; round++) {
            long before = threads.getCurrentThreadAllocatedBytes();
            for (int i = 0; i < 1_000; i++) {
                byte[] query = queries[i % queries.length];
                asked.responder.respondUdp(query, 0, query.length, client, i, response, 0);
                incomplete += asked.responder.pending() == null ? 0 : 1;
            }
            allocated = threads.getCurrentThreadAllocatedBytes() - before;
        }
        assertThat(incomplete).isZero();
        assertThat(allocated).as("octets for 1,000 queries").isLessThan(1_000);
    }

    /** Returns the number of RRsets that were signed. */
    private long presign() {
        long before = presigner.signed();
        boolean hasMore = true;
        while (hasMore) {
            hasMore = presigner.step(asked.snapshot(), asked.nowEpochSecond);
        }
        return presigner.signed() - before;
    }

    private static String absolute(String name) {
        return name.equals("@") ? TestZones.APEX : name + "." + TestZones.APEX;
    }

    private Message ask(String name, int type) {
        return ask(SignedZones.query(absolute(name), type));
    }

    private Message ask(Message query) {
        return ResponderFixture.read(asked.tcp(query.toWire()));
    }

    private NSECRecord nsec(Message response) {
        assertThat(verified(response, Section.AUTHORITY)).endsWith("NSEC+");
        return (NSECRecord)
                response.getSectionRRsets(Section.AUTHORITY).getLast().first();
    }

    private static String types(NSECRecord nsec) {
        return Arrays.stream(nsec.getTypes())
                .mapToObj(type -> type == DnssecTypes.NXNAME ? "NXNAME" : Type.string(type))
                .collect(Collectors.joining(" "));
    }

    private static List<Integer> signers(Message response) {
        return Stream.of(Section.ANSWER, Section.AUTHORITY)
                .flatMap(section -> response.getSectionRRsets(section).stream())
                .flatMap(set -> set.sigs().stream())
                .map(RRSIGRecord::getFootprint)
                .toList();
    }

    /** Verifies all signatures of a section, and returns the types of its RRsets, with a plus for each signature. */
    private String verified(Message response, int section) {
        List<String> sets = new ArrayList<>();
        for (RRset set : response.getSectionRRsets(section)) {
            for (RRSIGRecord signature : set.sigs()) {
                assertThat(signature.getLabels())
                        .as("signed as if the name existed")
                        .isEqualTo(set.getName().labels() - (set.getName().isWild() ? 2 : 1));
                assertThat(signature.getTTL()).isEqualTo(set.getTTL());
                verify(set, signature);
            }
            sets.add(Type.string(set.getType()) + "+".repeat(set.sigs().size()));
        }
        return String.join(" ", sets);
    }

    private void verify(RRset set, RRSIGRecord signature) {
        DnsKey key = Objects.requireNonNull(asked.snapshot().keys().get(APEX)).published().stream()
                .filter(published -> published.tag() == signature.getFootprint())
                .findFirst()
                .orElseThrow();
        var record = (DNSKEYRecord) Record.newRecord(
                Name.fromConstantString(TestZones.APEX),
                Type.DNSKEY,
                DClass.IN,
                0,
                key.data().toByteArray());
        try {
            DNSSEC.verify(set, signature, record, Instant.ofEpochSecond(asked.nowEpochSecond));
        } catch (DNSSEC.DNSSECException e) {
            throw new AssertionError(set.toString(), e);
        }
    }
}
