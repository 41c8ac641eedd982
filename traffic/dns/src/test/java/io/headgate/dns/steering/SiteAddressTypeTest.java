package io.headgate.dns.steering;

import static io.headgate.property.Generators.integers;
import static io.headgate.property.Generators.sampledFrom;
import static io.headgate.property.Generators.subsets;
import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.dns.ResponderFixture;
import io.headgate.dns.wire.DnsName;
import io.headgate.dns.wire.DnsRecordType;
import io.headgate.dns.wire.IpAddress;
import io.headgate.dns.wire.IpPrefix;
import io.headgate.dns.wire.TestZones;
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

    private static SteeringPolicy drawPolicy(TestCase tc) {
        SequencedMap<String, Integer> weights = new LinkedHashMap<>();
        SITES.forEach(site -> weights.put(site, tc.draw(integers(0, 3), "weight")));
        return tc.draw(
                sampledFrom(
                        new SteeringPolicy.Failover(SITES),
                        new SteeringPolicy.All(SITES),
                        new SteeringPolicy.Nearest(MAP, SITES),
                        new SteeringPolicy.Weighted(weights)),
                "policy");
    }

    private static List<IpAddress> only(Map<String, List<IpAddress>> addresses, String site, DnsRecordType type) {
        return addresses.getOrDefault(site, List.of()).stream()
                .filter(address -> address.type() == type)
                .toList();
    }

    private static SteeringPolicy only(SteeringPolicy policy, List<String> sites) {
        return switch (policy) {
            case SteeringPolicy.Failover _ -> new SteeringPolicy.Failover(sites);
            case SteeringPolicy.All _ -> new SteeringPolicy.All(sites);
            case SteeringPolicy.Nearest(var map, var _) -> new SteeringPolicy.Nearest(map, sites);
            case SteeringPolicy.Weighted weighted -> {
                SequencedMap<String, Integer> weights = weighted.weights();
                weights.keySet().retainAll(sites);
                yield new SteeringPolicy.Weighted(weights);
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
        var whenAllDown = tc.draw(sampledFrom(AllSitesDownPolicy.values()), "when all are down");
        var whole = new SteeredHost(DnsName.parse(HOST), 20, drawPolicy(tc), whenAllDown, addresses);
        var states = new SiteStates(
                Set.copyOf(tc.draw(subsets(SITES), "down")),
                tc.draw(subsets(SITES), "drained").stream()
                        .collect(Collectors.toMap(site -> site, _ -> tc.draw(integers(1, 1_000), "thousandths"))),
                Map.of());
        IpAddress client = IpAddress.parse(tc.draw(sampledFrom("10.1.2.3", "10.9.0.1", "192.0.2.1"), "client"));
        long random = (long) tc.draw(integers(), "random") << 32 | tc.draw(integers(0, Integer.MAX_VALUE), "random");

        for (DnsRecordType type : List.of(DnsRecordType.A, DnsRecordType.AAAA)) {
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
            var alone = new SteeredHost(whole.name(), 20, only(whole.policy(), having), whenAllDown, its);
            assertThat(ResponderFixture.describe(answer))
                    .isEqualTo(ResponderFixture.describe(answer(alone, states, client, random, type)));
            assertThat(answer.getRcode() == Rcode.SERVFAIL)
                    .isEqualTo(answer.getSection(Section.ANSWER).isEmpty());
            SiteChoice explained = SiteChoice.of(whole, states, client, type);
            SiteChoice ofAlone = SiteChoice.of(alone, states, client, type);
            assertThat(explained.shares()).isEqualTo(ofAlone.shares());
            assertThat(explained.total()).isEqualTo(ofAlone.total());
        }
    }

    private static Message answer(
            SteeredHost host, SiteStates states, IpAddress client, long random, DnsRecordType type) {
        ResponderFixture asked = ResponderFixture.plain(TestZones.zone(host));
        asked.set(asked.snapshot().with(states));
        asked.client.setV4(((IpAddress.V4) client).bits());
        asked.random = random;
        return asked.ask(HOST, type.code());
    }
}
