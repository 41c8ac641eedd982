package io.headgate.dns.rollover;

import static io.headgate.dns.rollover.FakeKeys.APEX;
import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.dns.dnssec.DelegationSigner;
import io.headgate.dns.dnssec.DnsKey;
import io.headgate.dns.rollover.DelegationView.Failure;
import io.headgate.dns.rollover.DelegationView.Parent;
import io.headgate.dns.rollover.DelegationView.Server;
import io.headgate.dns.server.DnsClient;
import io.headgate.dns.wire.DnsMessage;
import io.headgate.dns.wire.DnsName;
import io.headgate.dns.wire.MessageRecord;
import io.headgate.dns.wire.OctetString;
import io.headgate.dns.wire.OutgoingQuery;
import io.headgate.dns.wire.RecordSet;
import io.headgate.testkit.dns.PrimaryServer;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.xbill.DNS.DClass;
import org.xbill.DNS.Name;
import org.xbill.DNS.Type;

/** Except with real servers on loopback, the network is a table, and no packet is sent. */
class DelegationCheckTest {
    private static final int AUTHORITATIVE = 0x8400;
    private static final int NOT_AUTHORITATIVE = 0x8000;

    private static final DnsKey KEY = new FakeKeys().get().key();
    private static final DelegationSigner DS = KEY.ds(APEX);
    private static final String SOA = "example.com. 60 SOA ns.example.com. admin.example.com. 1 1 1 1 1";
    private static final String RESOLVER = "192.0.2.53";

    private final Map<String, DnsMessage> responses = new HashMap<>();
    private Predicate<InetAddress> routes = _ -> true;
    private List<RecordSet> zone = sets("example.com. 30 NS ns.example.com.", "ns.example.com. 40 A 192.0.2.10");
    private List<RecordSet> enclosingZone = List.of();

    DelegationCheckTest() {
        answer(RESOLVER, "com. NS", "com. 9 NS a.gtld.net.");
        answer(RESOLVER, "a.gtld.net. A", "a.gtld.net. 9 A 192.0.2.1");
        answer(RESOLVER, "a.gtld.net. AAAA", "a.gtld.net. 9 AAAA 2001:db8::1");
        answer(RESOLVER, "ns.other.net. A", "ns.other.net. 9 A 192.0.2.20");
        answer(RESOLVER, "ns.other.net. AAAA");
        parent("192.0.2.1");
        parent("2001:db8:0:0:0:0:0:1");
        server("192.0.2.10");
        server("192.0.2.20");
    }

    private static List<MessageRecord> records(String... lines) {
        return Stream.of(lines).map(DelegationCheckTest::record).toList();
    }

    private static MessageRecord record(String line) {
        String[] fields = line.split(" ", 4);
        int type = Type.value(fields[2]);
        int ttl = Integer.parseInt(fields[1]);
        try {
            byte[] data = org.xbill.DNS.Record.fromString(Name.root, type, DClass.IN, ttl, fields[3], Name.root)
                    .rdataToWireCanonical();
            return new MessageRecord(DnsName.parse(fields[0]), type, DClass.IN, ttl, OctetString.of(data), 0);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static List<RecordSet> sets(String... lines) {
        return records(lines).stream().map(one -> RecordSet.of(List.of(one))).toList();
    }

    private void respond(String server, String query, int flags, List<MessageRecord> answers, String... authorities) {
        responses.put(server + " " + query, new DnsMessage(0, flags, null, answers, records(authorities), List.of()));
    }

    private void answer(String server, String query, String... answers) {
        respond(server, query, AUTHORITATIVE, records(answers));
    }

    private void parent(String address) {
        answer(address, "example.com. DS", "example.com. 86400 DS " + DS);
        respond(address, "example.com. NS", NOT_AUTHORITATIVE, List.of(), "example.com. 172800 NS ns.other.net.");
    }

    private static String signature(String type, int tag) {
        return "example.com. 60 RRSIG " + type + " 13 2 60 20300101000000 20200101000000 " + tag + " example.com. AAAA";
    }

    private void server(String address) {
        answer(address, "example.com. SOA", SOA, signature("SOA", 40_000));
        answer(address, "example.com. DNSKEY", "example.com. 300 DNSKEY " + KEY, signature("DNSKEY", 2_001));
        answer(address, "example.com. CDS", "example.com. 300 CDS 0 0 0 00");
        answer(address, "example.com. NS", "example.com. 30 NS ns.example.com.");
    }

    private DelegationView check(RolloverSettings settings) {
        var querier = new DnsQuerier() {
            @Override
            public DnsMessage query(InetSocketAddress server, DnsName name, int type, Mode mode) throws IOException {
                String host = server.getAddress().getHostAddress();
                DnsMessage response = responses.get(host + " " + name + " " + Type.string(type));
                if (response == null || host.equals(RESOLVER) != (mode == Mode.RECURSIVE)) {
                    throw new IOException("no response");
                }
                return response;
            }

            @Override
            public boolean hasRoute(InetAddress address) {
                return routes.test(address);
            }
        };
        List<InetSocketAddress> resolvers = Stream.of("192.0.2.52", RESOLVER)
                .map(host -> new InetSocketAddress(InetAddress.ofLiteral(host), 53))
                .toList();
        return DelegationCheck.run(APEX, settings, resolvers, zone, enclosingZone, querier);
    }

    private DelegationView check() {
        return check(RolloverSettings.DEFAULT);
    }

    private static RolloverSettings settings(boolean hasParent, List<String> parents, List<String> servers) {
        return new RolloverSettings(0, 60, 0, hasParent, parents, servers, 53);
    }

    private static Server expected(String name, String address) {
        return new Server(
                address,
                name + " (" + address + ")",
                Set.of(KEY),
                Set.of(2_001),
                Set.of(40_000),
                Set.of(DelegationView.REMOVAL),
                300,
                60);
    }

    @Test
    void everyAddressOfTheParentAndOfBothNsSetsIsQueried() {
        assertThat(check())
                .isEqualTo(new DelegationView(
                        List.of(
                                new Parent("a.gtld.net (192.0.2.1:53)", Set.of(DS), 86_400),
                                new Parent("a.gtld.net ([2001:db8::1]:53)", Set.of(DS), 86_400)),
                        List.of(),
                        List.of(expected("ns.example.com", "192.0.2.10:53"), expected("ns.other.net", "192.0.2.20:53")),
                        List.of(),
                        List.of(),
                        172_800));
    }

    @Test
    void silentLameAndUnresolvableServersAreNamed() {
        responses.remove("2001:db8:0:0:0:0:0:1 example.com. DS");
        respond("192.0.2.10", "example.com. DNSKEY", NOT_AUTHORITATIVE | 2, List.of());
        respond("192.0.2.20", "example.com. SOA", NOT_AUTHORITATIVE, records(SOA));
        assertThat(check().parentFailures()).containsExactly("a.gtld.net ([2001:db8::1]:53): no response");
        assertThat(check().serverFailures())
                .extracting(Failure::message)
                .containsExactly(
                        "ns.example.com (192.0.2.10:53): it returns SERVFAIL to the DNSKEY query",
                        "ns.other.net (192.0.2.20:53): its response to the SOA query is not authoritative");
        answer(RESOLVER, "ns.other.net. A");
        assertThat(check().serverFailures()).contains(new Failure("ns.other.net.", "ns.other.net: it has no address"));
    }

    @Test
    void aFamilyWithoutARouteIsSkippedButASingleAddressIsNot() {
        responses.keySet().removeIf(key -> key.startsWith("2001:") || key.startsWith("192.0.2.20"));
        routes = address ->
                address instanceof Inet4Address && !address.getHostAddress().equals("192.0.2.20");
        zone = sets("example.com. 30 NS ns.example.com.", "ns.example.com. 40 AAAA 2001:db8::10");
        answer(RESOLVER, "ns.other.net. A", "ns.other.net. 9 A 192.0.2.20", "ns.other.net. 9 A 192.0.2.10");
        DelegationView view = check();
        assertThat(view.parentFailures()).isEmpty();
        assertThat(view.unchecked()).containsExactly("ns.example.com");
        assertThat(view.serverFailures()).extracting(Failure::address).containsExactly("192.0.2.20:53");

        routes = _ -> false;
        assertThat(check().parentFailures()).isNotEmpty();
    }

    @Test
    void theParentIsTheNearestAncestorWithNsRecordsOfItsOwn() {
        answer(RESOLVER, "com. NS", "com. 9 CNAME net.", "net. 9 NS wrong.net.");
        answer(RESOLVER, ". NS", ". 9 NS a.gtld.net.");
        assertThat(check().parents()).hasSize(2);
        responses.remove(RESOLVER + " . NS");
        assertThat(check().parentFailures()).singleElement().asString().startsWith("cannot find the parent zone");
    }

    @Test
    void aParentThatHeadgateServesNeedsNoResolver() {
        responses.keySet().removeIf(key -> key.startsWith(RESOLVER));
        enclosingZone = sets("com. 9 NS ns.com.", "ns.com. 9 A 192.0.2.10", "example.com. 500 NS ns.example.com.");
        answer("192.0.2.10", "example.com. DS", "example.com. 77 DS " + DS);
        DelegationView view = check();
        assertThat(view.parents()).containsExactly(new Parent("ns.com (192.0.2.10:53)", Set.of(DS), 77));
        assertThat(view.servers()).hasSize(1);
        assertThat(view.ttlSeconds()).isEqualTo(500);
    }

    @Test
    void onlyTheParentZoneCanDenyTheDsRecord() {
        RolloverSettings settings = settings(true, List.of("192.0.2.1:53"), List.of());
        respond("192.0.2.1", "example.com. DS", AUTHORITATIVE, List.of(), SOA);
        assertThat(check(settings).parentFailures()).singleElement().asString().contains("from the zone itself");
        respond("192.0.2.1", "example.com. DS", NOT_AUTHORITATIVE, List.of(), "example.com. 9 NS ns.other.net.");
        assertThat(check(settings).parents()).isEmpty();
        respond("192.0.2.1", "example.com. DS", AUTHORITATIVE | 3, List.of(), SOA.substring("example.".length()));
        assertThat(check(settings).parents()).containsExactly(new Parent("192.0.2.1:53", Set.of(), 0));
    }

    @Test
    void configuredServersReplaceTheDiscoveredOnes() {
        server("2001:db8:0:0:0:0:0:7");
        DelegationView view = check(settings(false, List.of(), List.of("[2001:db8::7]:5353")));
        assertThat(view.parents()).isEmpty();
        assertThat(view.servers()).extracting(Server::address).containsExactly("[2001:db8::7]:5353");
    }

    @Test
    void aMalformedRecordIsAFailure() {
        var record = new MessageRecord(APEX, Type.DNSKEY, DClass.IN, 1, OctetString.of((byte) 1), 0);
        respond("192.0.2.10", "example.com. DNSKEY", AUTHORITATIVE, List.of(record));
        assertThat(check().serverFailures().getFirst().message()).endsWith("it returns a malformed DNSKEY record");
    }

    @Tag("slow")
    @ParameterizedTest
    @EnumSource(PrimaryServer.Software.class)
    void aRealParentIsRead(PrimaryServer.Software software, @TempDir Path directory) throws Exception {
        String text = """
                com. 60 SOA ns.com. admin.com. 1 60 60 60 60
                com. 60 NS ns.com.
                ns.com. 60 A 127.0.0.1
                example.com. 700 NS ns.example.com.
                ns.example.com. 700 A 127.0.0.1
                unsigned.com. 700 NS ns.example.com.
                example.com. 600 DS\s""" + DS;
        var loopback = new DnsQuerier() {
            @Override
            public DnsMessage query(InetSocketAddress server, DnsName name, int type, Mode mode) throws IOException {
                return DnsClient.DEFAULT.query(
                        server, OutgoingQuery.of(name, type).withDnssec());
            }

            @Override
            public boolean hasRoute(InetAddress address) {
                return true;
            }
        };
        try (var parent = PrimaryServer.start(software, PrimaryServer.Access.NONE, Map.of("com.", text), directory)) {
            int port = parent.address().getPort();
            String address = "127.0.0.1:" + port;
            var settings = new RolloverSettings(0, 60, 0, true, List.of(address), List.of(), port);
            DelegationView view = DelegationCheck.run(APEX, settings, List.of(), List.of(), List.of(), loopback);
            assertThat(view.parents()).containsExactly(new Parent(address, Set.of(DS), 600));
            assertThat(view.ttlSeconds()).isEqualTo(700);
            // The glue leads back to the parent, which only refers.
            assertThat(view.serverFailures().getFirst().message())
                    .isEqualTo("ns.example.com (" + address + "): its response to the SOA query is not authoritative");
            for (String name : List.of("unsigned.com", "undelegated.com")) {
                assertThat(DelegationCheck.run(DnsName.parse(name), settings, List.of(), List.of(), List.of(), loopback)
                                .parents())
                        .containsExactly(new Parent(address, Set.of(), 0));
            }
        }
    }
}
