package io.headgate.dns.steering;

import static io.headgate.property.Generators.integers;
import static io.headgate.property.Generators.sampledFrom;
import static io.headgate.property.Generators.subsets;
import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.dns.Asked;
import io.headgate.dns.wire.DnsName;
import io.headgate.dns.wire.IpAddress;
import io.headgate.dns.wire.IpPrefix;
import io.headgate.dns.wire.RecordType;
import io.headgate.dns.wire.Zones;
import io.headgate.property.HegelTest;
import io.headgate.property.TestCase;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import java.util.Set;
import java.util.stream.Collectors;
import org.xbill.DNS.Message;
import org.xbill.DNS.Rcode;
import org.xbill.DNS.Section;

/** Sites that have addresses of one type only, or of both. */
class SiteAddressTypeTest {
    private static final String HOST = "www.example.test.";
    private static final List<String> SITES = List.of("east", "north", "west");
    private static final SiteMap MAP = SiteMap.of(
            Map.of(
                    IpPrefix.parse("10.0.0.0/8"), List.of("west", "east"),
                    IpPrefix.parse("10.1.0.0/16"), List.of("north")),
            List.of("west"));

    private static List<IpAddress> drawAddresses(TestCase tc, String site) {
        int number = SITES.indexOf(site);
        var v4 = new IpAddress.V4(0xC000_0200 + number);
        var v6 = new IpAddress.V6(0x2001_0DB8_0000_0000L, number);
        return tc.draw(sampledFrom(List.<IpAddress>of(v4), List.<IpAddress>of(v6), List.of(v4, v6)), site);
    }

    private static SitePolicy drawPolicy(TestCase tc) {
        SequencedMap<String, Integer> weights = new LinkedHashMap<>();
        SITES.forEach(site -> weights.put(site, tc.draw(integers(0, 3), "weight")));
        return tc.draw(
                sampledFrom(
                        new SitePolicy.Failover(SITES),
                        new SitePolicy.All(SITES),
                        new SitePolicy.Nearest(MAP, SITES),
                        new SitePolicy.Weighted(weights)),
                "policy");
    }

    private static List<IpAddress> only(Map<String, List<IpAddress>> addresses, String site, RecordType type) {
        return addresses.getOrDefault(site, List.of()).stream()
                .filter(address -> address.type() == type)
                .toList();
    }

    private static SitePolicy only(SitePolicy policy, List<String> sites) {
        return switch (policy) {
            case SitePolicy.Failover _ -> new SitePolicy.Failover(sites);
            case SitePolicy.All _ -> new SitePolicy.All(sites);
            case SitePolicy.Nearest(var map, var _) -> new SitePolicy.Nearest(map, sites);
            case SitePolicy.Weighted weighted -> {
                SequencedMap<String, Integer> weights = weighted.weights();
                weights.keySet().retainAll(sites);
                yield new SitePolicy.Weighted(weights);
            }
        };
    }

    /**
     * What is asked for is answered as if the sites that have none of it were not there, whatever is up and whoever
     * asks.
     */
    @HegelTest(testCases = 1_000)
    void eachTypeOfAddressHasTheSitesThatHaveOne(TestCase tc) {
        Map<String, List<IpAddress>> addresses = new LinkedHashMap<>();
        SITES.forEach(site -> addresses.put(site, drawAddresses(tc, site)));
        var whenAllDown = tc.draw(sampledFrom(WhenAllDown.values()), "when all are down");
        var whole = new SiteHost(DnsName.parse(HOST), 20, drawPolicy(tc), whenAllDown, addresses);
        var states = new SiteStates(
                Set.copyOf(tc.draw(subsets(SITES), "down")),
                tc.draw(subsets(SITES), "drained").stream()
                        .collect(Collectors.toMap(site -> site, _ -> tc.draw(integers(1, 1_000), "thousandths"))),
                Map.of());
        IpAddress client = IpAddress.parse(tc.draw(sampledFrom("10.1.2.3", "10.9.0.1", "192.0.2.1"), "client"));
        long random = (long) tc.draw(integers(), "random") << 32 | tc.draw(integers(0, Integer.MAX_VALUE), "random");

        for (RecordType type : List.of(RecordType.A, RecordType.AAAA)) {
            List<String> having = SITES.stream()
                    .filter(site -> !only(addresses, site, type).isEmpty())
                    .toList();
            Message answer = answer(whole, states, client, random, type);
            tc.classify(type + " " + having.size() + " of 3 sites, " + Rcode.string(answer.getRcode()));
            if (having.isEmpty()) {
                assertThat(answer.getRcode()).isEqualTo(Rcode.NOERROR);
                assertThat(answer.getSection(Section.ANSWER)).isEmpty();
                assertThat(SiteChoice.of(whole, states, client, type).shares()).isEmpty();
                continue;
            }
            Map<String, List<IpAddress>> its =
                    having.stream().collect(Collectors.toMap(site -> site, site -> only(addresses, site, type)));
            var alone = new SiteHost(whole.name(), 20, only(whole.policy(), having), whenAllDown, its);
            assertThat(Asked.describe(answer)).isEqualTo(Asked.describe(answer(alone, states, client, random, type)));
            assertThat(answer.getRcode() == Rcode.SERVFAIL)
                    .isEqualTo(answer.getSection(Section.ANSWER).isEmpty());
            SiteChoice explained = SiteChoice.of(whole, states, client, type);
            SiteChoice ofAlone = SiteChoice.of(alone, states, client, type);
            assertThat(explained.shares()).isEqualTo(ofAlone.shares());
            assertThat(explained.total()).isEqualTo(ofAlone.total());
        }
    }

    private static Message answer(SiteHost host, SiteStates states, IpAddress client, long random, RecordType type) {
        Asked asked = Asked.plain(Zones.zone(host));
        asked.set(asked.snapshot().with(states));
        asked.client.setV4(((IpAddress.V4) client).bits());
        asked.random = random;
        return asked.ask(HOST, type.code());
    }
}
