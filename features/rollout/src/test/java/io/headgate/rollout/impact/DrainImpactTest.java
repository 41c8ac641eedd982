package io.headgate.rollout.impact;

import static io.headgate.rollout.impact.ImpactFixtures.read;
import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.configuration.model.SiteDrain;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

final class DrainImpactTest {
    private static final String FILE = """
            sites:
              east: { addresses: [192.0.2.1] }
              west: { addresses: [192.0.2.2], capacity: 1000 }
              north: { addresses: [192.0.2.3], capacity: 3000 }
            data-stores: { orders: { initial-writer: east } }
            listeners: { web: { bind: "127.0.0.1:8080" } }
            dns:
              bind: ["127.0.0.1:5353"]
              zones: { a.test: { name-servers: [ns], records: { ns: { A: 127.0.0.1 } } } }
            hosts:
              www.a.test: { dns: { policy: failover, sites: [east, west, north] }, routes: [{ pool: api }] }
              pay.a.test: { dns: { policy: failover, sites: [east, west] }, follows: orders, routes: [{ pool: api }] }
            pools: { api: { endpoints: { east: ["127.0.0.1:1"], west: ["127.0.0.1:2"], north: ["127.0.0.1:3"] } } }
            """;
    private static final Map<String, Long> WWW = Map.of("host www.a.test", 9L);

    private static NodeFindings node(String site, double perSecond, double healthy, Map<String, Long> traffic) {
        return new NodeFindings(site, site, Map.of(), 600, traffic, new NodeFindings.Load(perSecond, healthy));
    }

    private static Optional<DrainImpact> impact(String file, int percent) {
        return DrainImpact.of(read(file), "east", SiteDrain.part(percent), Instant.EPOCH);
    }

    private static List<String> warnings(String file, int percent, NodeFindings... nodes) {
        return impact(file, percent).orElseThrow().warnings(List.of(nodes), Set.of(), List.of());
    }

    @Test
    void theNextSiteOfAFailoverIsOverloadedAlthoughAThirdHasRoom() {
        NodeFindings east = node("east", 400, 1, WWW);

        assertThat(warnings(FILE, 100, east, east, node("west", 300, 1, WWW)))
                .containsExactly("site west cannot carry the load: the drain of east takes it from 300 to about 1100"
                        + " connections per second, and its capacity is 1000");
        assertThat(warnings(FILE, 100, east, east, node("west", 200, 1, WWW))).isEmpty();
        assertThat(warnings(
                        FILE.replace("failover, sites: [east, west, n", "all, sites: [east, west, n"),
                        100,
                        east,
                        east,
                        node("west", 300, 1, WWW)))
                .isEmpty();
    }

    @Test
    void onlyTheClientsThatThisDrainMovesCount() {
        NodeFindings east = node("east", 3000, 1, WWW);
        String halfDrained = FILE.replace("[192.0.2.1]", "[192.0.2.1], drain: { share: 50% }");

        assertThat(warnings(FILE, 40, east)).singleElement().asString().contains("about 1200 ");
        assertThat(warnings(halfDrained, 75, east)).singleElement().asString().contains("about 1500 ");
        assertThat(impact(halfDrained, 50)).isEmpty();
    }

    @Test
    void trafficThatFollowsAWriterStays() {
        NodeFindings east = node("east", 8000, 1, Map.of("host www.a.test", 1L, "host pay.a.test", 3L));

        assertThat(warnings(FILE, 100, east)).singleElement().asString().contains("about 2000 ");
    }

    @Test
    void deadEndpointsReduceACapacityAndADeadSiteIsPassedOver() {
        assertThat(warnings(FILE, 100, node("east", 600, 1, WWW), node("west", 0, 0.5, WWW)))
                .singleElement()
                .asString()
                .endsWith("its capacity is 500 instead of 1000, because 50% of its endpoint weight is healthy");
        assertThat(warnings(FILE, 100, node("east", 2000, 1, WWW), node("west", 0, 0, WWW)))
                .isEmpty();
    }

    @Test
    void sitesWithoutServingNodesCarryNothingAndGapsAreNamed() {
        assertThat(impact(FILE, 100)
                        .orElseThrow()
                        .warnings(List.of(node("east", 5, 1, WWW)), Set.of("west", "north"), List.of("a gap")))
                .satisfiesExactly(
                        west -> assertThat(west).startsWith("site west").endsWith("none of its nodes serves"),
                        gap -> assertThat(gap).isEqualTo(DrainImpact.INCOMPLETE + "a gap"));
    }

    @Test
    void nothingIsAskedWithoutACapacity() {
        assertThat(impact(FILE.replaceAll(", capacity: [0-9]+", ""), 100)).isEmpty();
    }
}
