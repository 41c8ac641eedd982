package io.headgate.dns;

import static io.headgate.property.Generators.binary;
import static io.headgate.property.Generators.booleans;
import static io.headgate.property.Generators.integers;
import static io.headgate.property.Generators.lists;
import static io.headgate.property.Generators.sampledFrom;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.headgate.dns.steering.AllSitesDownPolicy;
import io.headgate.dns.steering.ClientAddress;
import io.headgate.dns.steering.SiteMap;
import io.headgate.dns.steering.SiteStates;
import io.headgate.dns.steering.SteeredHost;
import io.headgate.dns.steering.SteeringPolicy;
import io.headgate.dns.wire.DnsName;
import io.headgate.dns.wire.OctetString;
import io.headgate.dns.wire.QueryParser;
import io.headgate.dns.wire.TestZones;
import io.headgate.dns.zone.Zone;
import io.headgate.dns.zone.ZoneSet;
import io.headgate.property.HegelTest;
import io.headgate.property.TestCase;
import java.lang.management.ManagementFactory;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.xbill.DNS.ExtendedErrorCodeOption;
import org.xbill.DNS.Flags;
import org.xbill.DNS.GenericEDNSOption;
import org.xbill.DNS.Message;
import org.xbill.DNS.Rcode;
import org.xbill.DNS.Section;
import org.xbill.DNS.Type;

class DnsResponderTest {
    private static final int COOKIE = QueryParser.OPTION_COOKIE;

    /** A zone with an answer of a bit over 512 octets, and one of over 1,232. */
    private static Zone zone() {
        return TestZones.zone(
                "www.example.test. 60 A 192.0.2.1",
                "*.w.example.test. 60 A 192.0.2.1",
                "half.example.test. 60 TXT " + "x".repeat(250) + " " + "y".repeat(250),
                "large.example.test. 60 TXT " + ("z".repeat(250) + " ").repeat(6));
    }

    private static ResponderFixture limited(int slip, boolean cookies) {
        var settings = new ResponderSettings(
                1_232,
                cookies ? new DnsCookieSecrets(ResponderFixture.SECRET, null) : null,
                new ResponseRateLimit(1, 2, slip, 24, 56, 1_024));
        return new ResponderFixture(settings, DnsSnapshot.of(ZoneSet.of(List.of(zone())), SiteStates.ALL_UP));
    }

    @Test
    void whatDoesNotFitIsTruncatedOverUdpAndWholeOverTcp() {
        ResponderFixture asked = ResponderFixture.plain(zone());
        assertTruncated(asked, ResponderFixture.question("half.example.test.", Type.TXT), /* truncated= */ true);
        assertTruncated(asked, ResponderFixture.question("half.example.test.", Type.TXT, 512), /* truncated= */ true);
        assertTruncated(
                asked, ResponderFixture.question("half.example.test.", Type.TXT, 1_232), /* truncated= */ false);
        assertTruncated(
                asked, ResponderFixture.question("large.example.test.", Type.TXT, 4_096), /* truncated= */ true);
    }

    private static void assertTruncated(ResponderFixture asked, Message query, boolean truncated) {
        Message answer = ResponderFixture.read(asked.udp(query.toWire()));
        assertThat(answer.getHeader().getFlag(Flags.TC)).isEqualTo(truncated);
        assertThat(answer.getSection(Section.ANSWER)).hasSize(truncated ? 0 : 1);
        assertThat(asked.responder.outcome()).isEqualTo(truncated ? QueryOutcome.TRUNCATED : QueryOutcome.ANSWER);
        Message whole = ResponderFixture.read(asked.tcp(query.toWire()));
        assertThat(whole.getHeader().getFlag(Flags.TC)).isFalse();
        assertThat(whole.getSection(Section.ANSWER)).hasSize(1);
    }

    /**
     * Whatever is asked however: UDP gives what TCP gives, or says that it is too much, and never more than was
     * announced.
     */
    @HegelTest(testCases = 500)
    void udpGivesWhatTcpGivesOrSaysItIsTooMuch(TestCase tc) {
        var lines = TestZones.drawLines(tc).toArray(String[]::new);
        ResponderFixture asked = ResponderFixture.plain(TestZones.zone(lines));
        String name = tc.draw(TestZones.askedNames(), "name");
        int type = tc.draw(sampledFrom(Type.A, Type.TXT, Type.ANY, Type.NS, Type.AXFR), "type");
        int octets = tc.draw(integers(0, 700), "octets");
        Message query =
                octets == 0 ? ResponderFixture.question(name, type) : ResponderFixture.question(name, type, octets);
        byte[] udp = asked.udp(query.toWire());
        assertThat(udp).hasSizeBetween(12, Math.max(512, octets));
        Message answer = ResponderFixture.read(udp);
        assertThat(answer.getHeader().getID()).isEqualTo(query.getHeader().getID());
        assertThat(answer.getOPT() != null).isEqualTo(octets != 0);
        if (answer.getHeader().getFlag(Flags.TC)) {
            assertThat(answer.getSection(Section.ANSWER)).isEmpty();
        } else {
            assertThat(udp).isEqualTo(asked.tcp(query.toWire()));
        }
    }

    @HegelTest(testCases = 300)
    void theCaseOfTheQuestionIsEchoedAndChangesNothing(TestCase tc) {
        ResponderFixture asked = ResponderFixture.plain(zone());
        String name = tc.draw(sampledFrom("www.example.test.", "x.w.example.test.", "nothing.example.test."), "name");
        var mixed = new StringBuilder();
        for (int i = 0; i < name.length(); i++) {
            char c = name.charAt(i);
            mixed.append(tc.draw(booleans()) ? Character.toUpperCase(c) : c);
        }
        byte[] query = ResponderFixture.question(mixed.toString(), Type.A).toWire();
        byte[] response = asked.udp(query);
        assertThat(Arrays.copyOfRange(response, 12, query.length))
                .isEqualTo(Arrays.copyOfRange(query, 12, query.length));
        assertThat(ResponderFixture.describe(ResponderFixture.read(response)))
                .isEqualTo(ResponderFixture.describe(asked.ask(name.toLowerCase(Locale.ROOT), Type.A)));
    }

    /** Anything at all: nothing is thrown, nothing is written beside, what comes out is a response to what came in. */
    @HegelTest(testCases = 1_000)
    void anyOctetsAreAnsweredOrDropped(TestCase tc) {
        ResponderFixture asked = limited(1, /* cookies= */ true);
        byte[] message = ResponderFixture.question(
                        "www.example.test.", Type.A, 1_232, new GenericEDNSOption(COOKIE, new byte[8]))
                .toWire();
        for (byte[] change : tc.draw(lists(binary().minSize(2).maxSize(2)).maxSize(6), "changes")) {
            message[(change[0] & 0xFF) % message.length] = change[1];
        }
        message = Arrays.copyOf(message, tc.draw(integers(0, message.length), "length"));
        byte[] response = asked.udp(message);
        tc.classify(asked.responder.outcome().toString());
        if (response.length == 0) {
            assertThat(asked.responder.outcome()).isEqualTo(QueryOutcome.DROPPED);
        } else {
            Message read = ResponderFixture.read(response);
            assertThat(read.getHeader().getFlag(Flags.QR)).isTrue();
            assertThat(Arrays.copyOf(response, 2)).isEqualTo(Arrays.copyOf(message, 2));
        }
    }

    /**
     * After the first rounds, in which classes are initialised, nothing at all: compiled or not, there is no {@code
     * new} on the way.
     */
    @Test
    void answeringAllocatesNothing() {
        var settings = new ResponderSettings(
                1_232, new DnsCookieSecrets(ResponderFixture.SECRET, null), ResponseRateLimit.of(1_000));
        var host = new SteeredHost(
                DnsName.parse("host.example.test."),
                20,
                new SteeringPolicy.Nearest(SiteMap.of(Map.of(), List.of()), List.of("east")),
                AllSitesDownPolicy.USE_ALL,
                Map.of("east", TestZones.addresses(3)));
        Zone zone = Zone.of(
                DnsName.parse(TestZones.APEX),
                TestZones.records(
                        "a.example.test. 60 CNAME host.example.test.", "d.example.test. 60 NS ns.d.example.test."),
                List.of(host));
        var snapshot = DnsSnapshot.of(ZoneSet.of(List.of(zone)), SiteStates.ALL_UP);
        var responder = new DnsResponder(settings, ResponderFixture.SECRET);
        var client = new ClientAddress();
        var response = new byte[1_232];
        byte[][] queries = Stream.of("host", "a", "x.d", "nothing")
                .map(name -> ResponderFixture.question(
                        name + ".example.test.", Type.A, 1_232, new GenericEDNSOption(COOKIE, new byte[8])))
                .map(Message::toWire)
                .toArray(byte[][]::new);
        var threads = (com.sun.management.ThreadMXBean) ManagementFactory.getThreadMXBean();
        long allocated = 0;
        for (int round = 0; round < 20; round++) {
            long before = threads.getCurrentThreadAllocatedBytes();
            for (int i = 0; i < 1_000; i++) {
                responder.begin(snapshot, i, i);
                byte[] query = queries[i % queries.length];
                responder.respondUdp(query, 0, query.length, client, i, response, 0);
            }
            allocated = threads.getCurrentThreadAllocatedBytes() - before;
        }
        assertThat(allocated).as("octets for 1,000 queries").isLessThan(1_000);
    }

    @Test
    void aCookieIsAnsweredWithOneThatIsValid() {
        ResponderFixture asked = limited(0, /* cookies= */ true);
        byte[] clientCookie = HexFormat.of().parseHex("0102030405060708");
        byte[] given = cookie(asked, clientCookie);
        assertThat(given).hasSize(24).startsWith(clientCookie);
        for (int i = 0; i < 10; i++) {
            assertThat(cookie(asked, given)).as("a valid cookie knows no limit").hasSize(24);
        }
        byte[] forged = given.clone();
        forged[23] ^= 1;
        assertThat(cookie(asked, forged)).as("the second without a cookie").hasSize(24);
        assertThat(asked.udp(
                        ResponderFixture.question("www.example.test.", Type.A).toWire()))
                .as("the third")
                .isEmpty();
        assertThat(asked.responder.outcome()).isEqualTo(QueryOutcome.LIMITED);
    }

    private static byte[] cookie(ResponderFixture asked, byte[] cookie) {
        Message query =
                ResponderFixture.question("www.example.test.", Type.A, 1_232, new GenericEDNSOption(COOKIE, cookie));
        byte[] wire = ResponderFixture.read(asked.udp(query.toWire()))
                .getOPT()
                .getOptions(COOKIE)
                .getFirst()
                .toWire();
        return Arrays.copyOfRange(wire, 4, wire.length);
    }

    @Test
    void limitedResponsesSlipTruncatedAndTcpHasNoLimit() {
        ResponderFixture asked = limited(1, /* cookies= */ false);
        byte[] query =
                ResponderFixture.question("www.example.test.", Type.A, 1_232).toWire();
        asked.udp(query);
        asked.udp(query);
        assertThat(asked.responder.outcome()).isEqualTo(QueryOutcome.ANSWER);
        Message slipped = ResponderFixture.read(asked.udp(query));
        assertThat(asked.responder.outcome()).isEqualTo(QueryOutcome.SLIPPED);
        assertThat(ResponderFixture.describe(slipped)).isEqualTo("NOERROR aa tc\n");
        assertThat(slipped.getOPT()).isNotNull();
        asked.tcp(query);
        assertThat(asked.responder.outcome()).isEqualTo(QueryOutcome.ANSWER);
        asked.nowNanos += 1_000_000_000L;
        asked.udp(query);
        assertThat(asked.responder.outcome()).isEqualTo(QueryOutcome.ANSWER);
    }

    /** Names that one wildcard or one denial answers share an account, others do not; and so do networks. */
    @Test
    void accountsAreOfWhatIsAnswered() {
        ResponderFixture asked = limited(0, /* cookies= */ false);
        assertThat(outcomes(asked, "a.w", "b.w", "c.w", "www"))
                .containsExactly(QueryOutcome.ANSWER, QueryOutcome.ANSWER, QueryOutcome.LIMITED, QueryOutcome.ANSWER);
        assertThat(outcomes(asked, "n1", "n2", "n3"))
                .containsExactly(QueryOutcome.NAME_ERROR, QueryOutcome.NAME_ERROR, QueryOutcome.LIMITED);
        asked.client.setV4(0x7F00_01FF);
        assertThat(outcomes(asked, "d.w", "n4")).containsExactly(QueryOutcome.ANSWER, QueryOutcome.NAME_ERROR);
    }

    private static List<QueryOutcome> outcomes(ResponderFixture asked, String... names) {
        return Arrays.stream(names)
                .map(name -> {
                    asked.udp(ResponderFixture.question(name + ".example.test.", Type.A)
                            .toWire());
                    return asked.responder.outcome();
                })
                .toList();
    }

    private static final int NAME_SERVER = QueryParser.OPTION_NAME_SERVER;
    private static final int EXTENDED_ERROR = 15;

    @Test
    void whatIsNotAnsweredSaysWhy() {
        var host = new SteeredHost(
                DnsName.parse("host.example.test."),
                20,
                new SteeringPolicy.Failover(List.of("east")),
                AllSitesDownPolicy.FAIL,
                Map.of("east", TestZones.addresses(1)));
        ResponderFixture asked = ResponderFixture.plain(TestZones.zone(host));
        asked.set(asked.snapshot().with(new SiteStates(Set.of("east"), Map.of(), Map.of())));
        assertThat(error(asked, "host.example.test.", Type.A)).isEqualTo("EDE 0 no site is up");
        assertThat(error(asked, "other.", Type.A)).isEqualTo("EDE 20 ");
        assertThat(error(asked, "example.test.", Type.AXFR)).isEqualTo("EDE 21 ");
        assertThat(error(asked, "example.test.", Type.SOA)).isEmpty();
    }

    private static String error(ResponderFixture asked, String name, int type) {
        Message answer = ResponderFixture.read(
                asked.udp(ResponderFixture.question(name, type, 512).toWire()));
        return answer.getOPT().getOptions(EXTENDED_ERROR).stream()
                .map(ExtendedErrorCodeOption.class::cast)
                .map(option -> "EDE " + option.getErrorCode() + " " + Objects.requireNonNullElse(option.getText(), ""))
                .collect(Collectors.joining());
    }

    @Test
    void whoAsksIsToldWhichServerAnswers() {
        var settings = new ResponderSettings(1_232, null, null, OctetString.ofText("edge-1"));
        var asked = new ResponderFixture(settings, DnsSnapshot.of(ZoneSet.of(List.of(zone())), SiteStates.ALL_UP));
        Message query = ResponderFixture.question(
                "www.example.test.", Type.A, 1_232, new GenericEDNSOption(NAME_SERVER, new byte[0]));
        byte[] told = ResponderFixture.read(asked.udp(query.toWire()))
                .getOPT()
                .getOptions(NAME_SERVER)
                .getFirst()
                .toWire();
        assertThat(new String(told, 4, told.length - 4, StandardCharsets.US_ASCII))
                .isEqualTo("edge-1");
        assertThat(ResponderFixture.read(asked.udp(ResponderFixture.question("www.example.test.", Type.A, 1_232)
                                .toWire()))
                        .getOPT()
                        .getOptions())
                .isEmpty();
        assertThat(ResponderFixture.read(ResponderFixture.plain(zone()).udp(query.toWire()))
                        .getOPT()
                        .getOptions())
                .isEmpty();
    }

    /** No other implementation at hand reads this family, though some clients send it. */
    @Test
    void theEmptyPrefixOfNoFamilyIsEchoed() {
        byte[] option = HexFormat.of().parseHex("0008000400000000");
        byte[] query =
                ResponderFixture.question("www.example.test.", Type.A, 1_232).toWire();
        byte[] longer = Arrays.copyOf(query, query.length + option.length);
        System.arraycopy(option, 0, longer, query.length, option.length);
        longer[query.length - 1] = (byte) option.length;
        byte[] response = ResponderFixture.plain(zone()).udp(longer);
        assertThat(response).endsWith(option);
    }

    @Test
    void aSnapshotTakesEffectWithTheNextBatch() {
        ResponderFixture asked = ResponderFixture.plain(zone());
        assertThat(asked.ask("new.example.test.", Type.A).getRcode()).isEqualTo(Rcode.NXDOMAIN);
        asked.set(asked.snapshot().with(ZoneSet.of(List.of(TestZones.zone("new.example.test. 60 A 192.0.2.1")))));
        assertThat(asked.ask("new.example.test.", Type.A).getRcode()).isEqualTo(Rcode.NOERROR);
        asked.set(asked.snapshot().with(ZoneSet.of(List.of())));
        assertThat(asked.ask("new.example.test.", Type.A).getRcode()).isEqualTo(Rcode.REFUSED);
    }

    @Test
    void settingsOutOfRangeAreRefused() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> new ResponderSettings(511, null, null))
                .withMessage("UDP octets: 511 (expected: 512..4096)");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> new DnsCookieSecrets(OctetString.of(new byte[15]), null))
                .withMessage("secret: 15 octets (expected: 16)");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> new ResponseRateLimit(0, 1, 1, 24, 56, 4))
                .withMessage("responses per second: 0 (expected: 1..1000000)");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> new DnsResponder(ResponderSettings.PLAIN, OctetString.of(new byte[1])));
    }
}
