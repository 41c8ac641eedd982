package io.headgate.dns;

import io.headgate.dns.dnssec.DnsKey;
import io.headgate.dns.dnssec.SigningKey;
import io.headgate.dns.dnssec.ZoneKeys;
import io.headgate.dns.steering.AllSitesDownPolicy;
import io.headgate.dns.steering.SiteMap;
import io.headgate.dns.steering.SteeredHost;
import io.headgate.dns.steering.SteeringPolicy;
import io.headgate.dns.wire.DnsName;
import io.headgate.dns.wire.IpAddress;
import io.headgate.dns.wire.IpPrefix;
import io.headgate.dns.wire.TestZones;
import io.headgate.dns.zone.Zone;
import java.util.List;
import java.util.Map;
import org.xbill.DNS.EDNSOption;
import org.xbill.DNS.ExtendedFlags;
import org.xbill.DNS.Message;
import org.xbill.DNS.OPTRecord;
import org.xbill.DNS.Section;

/** Keys, a zone and queries for tests of DNSSEC. */
public final class SignedZones {
    static final List<String> SITES = List.of("east", "west");

    /** The lines of {@link #zone}. */
    public static final List<String> LINES = List.of(
            "www.example.test. 60 A 192.0.2.2",
            "www.example.test. 60 A 192.0.2.1",
            "www.example.test. 60 MX 10 MAIL.Example.Test.",
            "www.example.test. 60 CAA 0 issue \"ca.example.net\"",
            "_sip._udp.example.test. 60 SRV 0 0 5060 WWW.example.test.",
            "rp.example.test. 60 RP Admin.example.test. WWW.example.test.",
            "svc.example.test. 60 SVCB 1 WWW.example.test. port=1",
            "alias.example.test. 60 CNAME shop.example.test.",
            "dangling.example.test. 60 CNAME gone.example.test.",
            "*.wild.example.test. 60 TXT wild",
            "*.jump.example.test. 60 CNAME www.example.test.",
            "to-wild.example.test. 60 CNAME x.wild.example.test.",
            "old.example.test. 60 DNAME example.test.",
            "plain.example.test. 60 NS ns.plain.example.test.",
            "plain.example.test. 60 NS a.b.other-child.example.test.",
            "ns.plain.example.test. 60 A 192.0.2.53",
            "ns.plain.example.test. 60 AAAA 2001:db8::53",
            "other-child.example.test. 60 NS a.b.other-child.example.test.",
            "other-child.example.test. 60 DS 1 13 2 " + "0123456789abcdef".repeat(4),
            "a.b.other-child.example.test. 60 A 192.0.2.54",
            "to-child.example.test. 60 CNAME x.plain.example.test.",
            "_acme-challenge.www.example.test. 60 TXT own");

    private SignedZones() {}

    /** Returns the keys of a zone with one new combined key. */
    public static ZoneKeys keys(String apex) {
        SigningKey key = SigningKey.generate(DnsKey.SECURE_ENTRY_POINT);
        return new ZoneKeys(
                DnsName.parse(apex),
                /* ttlSeconds= */ 600,
                List.of(key.key()),
                List.of(key),
                List.of(key),
                List.of(key.key()),
                /* requestsRemoval= */ false);
    }

    /** Returns the DS record that validators trust. */
    public static String anchor(ZoneKeys keys) {
        return keys.apex() + " IN DS " + keys.published().getFirst().ds(keys.apex());
    }

    /** Returns a zone with every kind of name, and with these further lines. */
    public static Zone zone(String... more) {
        var records = TestZones.records(LINES.toArray(String[]::new));
        List.of(more).forEach(line -> records.add(TestZones.record(line)));
        return Zone.of(DnsName.parse(TestZones.APEX), records, hosts());
    }

    /** Clients in 10.0.0.0/8 are nearest to west, which has no IPv6 address. */
    public static List<SteeredHost> hosts() {
        var map = SiteMap.of(Map.of(IpPrefix.parse("10.0.0.0/8"), List.of("west")), List.of());
        return List.of(
                host("shop", new SteeringPolicy.Nearest(map, SITES)),
                host("all", new SteeringPolicy.All(SITES)),
                host("*.tenants", new SteeringPolicy.Failover(SITES)));
    }

    private static SteeredHost host(String name, SteeringPolicy policy) {
        return new SteeredHost(
                DnsName.parse(name + "." + TestZones.APEX),
                /* ttlSeconds= */ 20,
                policy,
                AllSitesDownPolicy.USE_ALL,
                Map.of(
                        "east",
                        List.of(
                                IpAddress.parse("192.0.2.9"),
                                IpAddress.parse("192.0.2.8"),
                                IpAddress.parse("2001:db8::1")),
                        "west",
                        List.of(IpAddress.parse("198.51.100.1"))));
    }

    /** Returns a query with the DO bit. */
    public static Message query(String name, int type, EDNSOption... options) {
        return query(name, type, ExtendedFlags.DO, options);
    }

    static Message query(String name, int type, int flags, EDNSOption... options) {
        Message message = ResponderFixture.question(name, type);
        message.addRecord(new OPTRecord(1_232, 0, 0, flags, List.of(options)), Section.ADDITIONAL);
        return message;
    }
}
