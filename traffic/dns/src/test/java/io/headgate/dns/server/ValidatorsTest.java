package io.headgate.dns.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.dns.KnotTest;
import io.headgate.dns.QueryOutcome;
import io.headgate.dns.ResponderFixture;
import io.headgate.dns.SignedZones;
import io.headgate.dns.dnssec.ZoneKeys;
import io.headgate.dns.steering.SiteStates;
import io.headgate.dns.transfer.TestTransfers;
import io.headgate.dns.wire.DnsName;
import io.headgate.dns.wire.TestZones;
import io.headgate.dns.zone.Zone;
import io.headgate.property.HegelTest;
import io.headgate.property.TestCase;
import io.headgate.testkit.Counterparts;
import io.headgate.testkit.dns.Delv;
import io.headgate.testkit.dns.PrimaryServer;
import io.headgate.testkit.dns.UnboundResolver;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.xbill.DNS.CNAMERecord;
import org.xbill.DNS.ClientSubnetOption;
import org.xbill.DNS.EDNSOption;
import org.xbill.DNS.Flags;
import org.xbill.DNS.Message;
import org.xbill.DNS.Name;
import org.xbill.DNS.Record;
import org.xbill.DNS.Section;
import org.xbill.DNS.SimpleResolver;
import org.xbill.DNS.Type;

/**
 * Has Unbound and delv validate the answers of signed zones. Unbound derives denials from the NSEC records in its
 * cache, so a record that denies too much makes a later answer differ from that of the unsigned zone.
 */
@Tag("system-dns")
class ValidatorsTest {
    private static final ZoneKeys KEYS = SignedZones.keys(TestZones.APEX);
    private static final Name APEX = Name.fromConstantString(TestZones.APEX);

    /** The first is a type that no name has, so that its NSEC record is cached before the others are queried. */
    private static final List<Integer> TYPES =
            List.of(Type.HINFO, Type.A, Type.AAAA, Type.TXT, Type.MX, Type.CNAME, Type.DS, Type.SRV, Type.CAA);

    @TempDir
    Path directory;

    private static RunningDnsServer serve(Zone zone) throws IOException {
        RunningDnsServer running = RunningDnsServer.of(zone);
        running.server.publishKeys(Map.of(KEYS.apex(), KEYS));
        return running;
    }

    private UnboundResolver.Builder unbound(RunningDnsServer running) {
        return UnboundResolver.builder()
                .stub(TestZones.APEX, running.address())
                .trust(SignedZones.anchor(KEYS))
                .aggressiveNsec();
    }

    /** The names of {@link SignedZones#zone}, those around them, and some of the greatest length. */
    private static Set<String> names() {
        var names = new LinkedHashSet<>(KnotTest.interesting(SignedZones.LINES));
        String base = "." + "x".repeat(63) + "." + "y".repeat(63) + "." + "z".repeat(63);
        for (String name : List.of(
                "shop", "all", "a.tenants", "b.a.tenants", "www.old", "a".repeat(47) + base, "a".repeat(48) + base)) {
            names.add(name + "." + TestZones.APEX);
        }
        return names;
    }

    /** Unbound picks either server for each query, and derives answers from the NSEC records of both. */
    @Test
    @Tag("exhaustive")
    void unboundValidatesAMixOfOurDenialsAndThoseOfASecondary() throws Exception {
        Zone zone = Zone.of(KEYS.apex(), TestZones.records(SignedZones.LINES.toArray(String[]::new)), List.of());
        try (RunningDnsServer running = serve(zone)) {
            String text = TestTransfers.transfer(running.server.snapshot()).stream()
                    .map(Record::toString)
                    .collect(Collectors.joining("\n"));
            try (var secondary = PrimaryServer.start(
                            PrimaryServer.Software.NSD,
                            PrimaryServer.Access.NONE,
                            Map.of(TestZones.APEX, text),
                            directory);
                    UnboundResolver unbound = UnboundResolver.builder()
                            .stub(TestZones.APEX, running.address(), secondary.address())
                            .trust(SignedZones.anchor(KEYS))
                            .aggressiveNsec()
                            .start(directory)) {
                assertThat(compare(unbound, zone, names(), TYPES)).isGreaterThan(100);
                assertThat(running.stats().udp(QueryOutcome.NO_DATA)).isPositive();
            }
        }
    }

    @Test
    void unboundValidatesEveryKindOfName() throws Exception {
        try (RunningDnsServer running = serve(SignedZones.zone());
                UnboundResolver unbound = unbound(running).start(directory)) {
            int compared = compare(unbound, SignedZones.zone(), names(), TYPES);
            compared += compare(unbound, SignedZones.zone(), names(), List.of(Type.RP, Type.SVCB, Type.DNAME));

            assertThat(compared).isGreaterThan(500);
            assertThat(unbound.log()).doesNotContain("validation failure");
        }
    }

    @HegelTest(testCases = 25)
    void unboundValidatesGeneratedZones(TestCase tc) throws Exception {
        List<String> lines = TestZones.drawLines(tc);
        Zone zone = TestZones.zone(lines.toArray(String[]::new));
        try (RunningDnsServer running = serve(zone);
                UnboundResolver unbound = unbound(running).start(directory)) {
            assertThat(compare(unbound, zone, KnotTest.interesting(lines), KnotTest.TYPES))
                    .isPositive();
        }
    }

    @Test
    void steeredAnswersValidateForEachClientSubnetThroughAFailoverAndSoDoChallenges() throws Exception {
        String shop = "shop." + TestZones.APEX;
        var near = new ClientSubnetOption(24, InetAddress.ofLiteral("10.1.2.0"));
        var far = new ClientSubnetOption(24, InetAddress.ofLiteral("203.0.113.0"));
        try (RunningDnsServer running = serve(SignedZones.zone());
                UnboundResolver unbound = unbound(running).forwardClientSubnet().start(directory)) {
            assertThat(data(secure(unbound, shop, Type.A, near))).containsOnly("198.51.100.1");
            assertThat(data(secure(unbound, shop, Type.A, far))).containsOnly("192.0.2.8", "192.0.2.9");
            assertThat(data(secure(unbound, shop, Type.TXT, near))).isEmpty();
            assertThat(data(secure(unbound, shop, Type.AAAA, near))).containsOnly("2001:db8:0:0:0:0:0:1");

            running.server.publish(new SiteStates(Set.of("east"), Map.of(), Map.of()));
            assertThat(data(secure(unbound, "all." + TestZones.APEX, Type.A, far)))
                    .containsOnly("198.51.100.1");

            for (String name : List.of("new", "www", "x.jump", "x.tenants")) {
                String challenge = "_acme-challenge." + name + "." + TestZones.APEX;
                running.server.publishChallenges(Map.of(DnsName.parse(challenge), List.of("token")));
                assertThat(data(secure(unbound, challenge, Type.HINFO))).isEmpty();
                assertThat(data(secure(unbound, challenge, Type.TXT))).contains("token");
            }
        }
    }

    @Test
    void delvValidatesEachKindOfResponse() throws Exception {
        try (RunningDnsServer running = serve(SignedZones.zone())) {
            List<String> names = List.of("shop", "nothing", "_udp", "x.jump", "x.wild", "www.old", "dangling");
            validateWithDelv(
                    running,
                    SignedZones.zone(),
                    names.stream().map(name -> name + "." + TestZones.APEX).toList(),
                    List.of(Type.A));
            validateWithDelv(running, SignedZones.zone(), List.of("plain." + TestZones.APEX), List.of(Type.DS));
        }
    }

    @Tag("exhaustive")
    @Test
    void delvValidatesEveryKindOfName() throws Exception {
        try (RunningDnsServer running = serve(SignedZones.zone())) {
            validateWithDelv(running, SignedZones.zone(), names(), List.of(Type.A, Type.TXT, Type.DS));
        }
    }

    @Tag("exhaustive")
    @HegelTest(testCases = 8)
    void delvValidatesGeneratedZones(TestCase tc) throws Exception {
        List<String> lines = TestZones.drawLines(tc);
        Zone zone = TestZones.zone(lines.toArray(String[]::new));
        try (RunningDnsServer running = serve(zone)) {
            validateWithDelv(running, zone, KnotTest.interesting(lines), List.of(Type.A, Type.DS));
        }
    }

    @Tag("exhaustive")
    @Test
    void dnsvizReportsNoError() throws Exception {
        Counterparts.require("dnsviz");
        ZoneKeys rootKeys = SignedZones.keys(".");
        Path keys = Files.writeString(
                directory.resolve("keys"), ". IN DNSKEY " + rootKeys.published().getFirst() + "\n");
        Path responses = directory.resolve("responses.json");
        Zone root = Zone.of(
                DnsName.ROOT,
                Stream.of(
                                ". 3600 SOA ns1.other.test. admin.other.test. 1 7200 900 1209600 300",
                                ". 3600 NS ns1.other.test.",
                                "ns1.other.test. 3600 A 127.0.0.1",
                                TestZones.APEX + " 3600 NS ns1.other.test.",
                                SignedZones.anchor(KEYS).replace(" IN ", " 3600 "))
                        .map(TestZones::record)
                        .toList(),
                List.of());
        try (RunningDnsServer running = serve(SignedZones.zone());
                RunningDnsServer parent = RunningDnsServer.of(root)) {
            parent.server.publishKeys(Map.of(DnsName.ROOT, rootKeys));
            var probe = new ArrayList<>(List.of("probe", "-A", "-a", ".", "-4", "-b", "127.0.0.1"));
            String at = ":ns1.other.test=127.0.0.1:";
            probe.addAll(List.of("-x", "." + at + parent.address().getPort()));
            probe.addAll(List.of("-x", TestZones.APEX + at + running.address().getPort()));
            probe.addAll(List.of("-o", responses.toString()));
            probe.add(TestZones.APEX);
            for (String name : "www shop alias nothing _udp x.wild x.jump x.tenants www.old dangling".split(" ", -1)) {
                probe.add(name + "." + TestZones.APEX);
            }
            dnsviz(probe);
        }
        List<String> grok = List.of("grok", "-P", "-t", keys.toString(), "-r", responses.toString());

        assertThat(dnsviz(grok))
                .contains("\"SECURE\"", "\"NSEC\"")
                .doesNotContain("\"errors\"", "BOGUS", "INSECURE", "INVALID");
    }

    private static String dnsviz(List<String> arguments) throws IOException, InterruptedException {
        var command = new ProcessBuilder("dnsviz").redirectErrorStream(true);
        command.command().addAll(arguments);
        Process process = command.start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(process.waitFor()).as(output).isZero();
        return output;
    }

    private void validateWithDelv(RunningDnsServer running, Zone zone, Collection<String> names, List<Integer> types)
            throws Exception {
        Delv delv = Delv.trusting(SignedZones.anchor(KEYS), running.address(), directory);
        ResponderFixture unsigned = ResponderFixture.plain(zone);
        for (String name : names) {
            for (int type : types) {
                Message expected = unsigned.ask(name, type);
                if (endsInTheZone(expected)) {
                    Delv.Result result = delv.query(name, Type.string(type));
                    assertThat(result.isSecure())
                            .as("%s %s: %s", name, type, result.output())
                            .isTrue();
                    assertThat(result.isDenial())
                            .as(result.output())
                            .isEqualTo(!expected.getSection(Section.AUTHORITY).isEmpty());
                }
            }
        }
    }

    /** Compares Unbound's answers with those of the unsigned zone, and returns their number. */
    private static int compare(UnboundResolver unbound, Zone zone, Collection<String> names, List<Integer> types)
            throws IOException {
        ResponderFixture unsigned = ResponderFixture.plain(zone);
        int compared = 0;
        for (int type : types) {
            for (String name : names) {
                Message expected = unsigned.ask(name, type);
                if (endsInTheZone(expected)) {
                    assertThat(data(secure(unbound, name, type)))
                            .as("%s %s", name, Type.string(type))
                            .isEqualTo(data(expected));
                    compared++;
                }
            }
        }
        return compared;
    }

    /** Returns false if a resolver needs another server for the answer, or runs into a loop. */
    private static boolean endsInTheZone(Message response) {
        List<Record> answers = response.getSection(Section.ANSWER);
        List<Record> authorities = response.getSection(Section.AUTHORITY);
        boolean leadsToApex = response.getQuestion().getName().equals(APEX)
                || answers.stream()
                        .anyMatch(record -> record instanceof CNAMERecord alias
                                && alias.getTarget().equals(APEX));
        if (response.getQuestion().getType() == Type.DS && leadsToApex) {
            return false;
        }
        if (!authorities.isEmpty()) {
            return authorities.getFirst().getType() == Type.SOA;
        }
        return answers.getLast().getType() == response.getQuestion().getType();
    }

    private static Message secure(UnboundResolver unbound, String name, int type, EDNSOption... options)
            throws IOException {
        var client = new SimpleResolver(unbound.address());
        client.setTimeout(RunningDnsServer.PATIENCE);
        Message response = client.send(SignedZones.query(name, type, options));
        assertThat(response.getHeader().getFlag(Flags.AD))
                .withFailMessage(() -> "not secure:\n" + response + "\n" + unbound.log())
                .isTrue();
        return response;
    }

    /** Returns the data of the answer's records, without signatures. */
    private static Set<String> data(Message response) {
        return response.getSection(Section.ANSWER).stream()
                .filter(record -> record.getType() != Type.RRSIG)
                .map(record -> record.rdataToString().toLowerCase(Locale.ROOT))
                .collect(Collectors.toSet());
    }
}
