package io.headgate.drill.routing;

import static io.headgate.drill.routing.ReportingFleet.EAST;
import static io.headgate.drill.routing.ReportingFleet.TIED;
import static io.headgate.drill.routing.ReportingFleet.UNTIED;
import static io.headgate.drill.routing.ReportingFleet.WEST;
import static io.headgate.drill.routing.ReportingFleet.plan;
import static io.headgate.drill.routing.ReportingFleet.traffic;
import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.base.Json;
import io.headgate.drill.plan.DrillPlan;
import io.headgate.drill.plan.ProxyConfigSnapshot;
import io.headgate.writer.WriterRecord;
import io.headgate.writer.WriterRepository;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class NameServerAuditTest {
    private final ReportingFleet fleet = new ReportingFleet();

    @AfterEach
    void stop() {
        fleet.close();
    }

    private List<String> check(String... nameServers) throws InterruptedException {
        DrillPlan plan = plan("stores: { orders: { commands: { sites: [east, west], standing: [role] } } }\n"
                        + "steps: { a: { shift: 100% } }\n"
                        + (nameServers.length == 0 ? "" : "name-servers: " + Json.line(nameServers)))
                .plan();
        return new NameServerAudit(plan, ProxyConfigSnapshot.read(plan, fleet.store, Path.of("/")), fleet.store, "east")
                .check().stream()
                        .map(check -> check.server() + " " + check.status())
                        .toList();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            # policy                                | drained | returns east | returns west
            failover, sites: [east, west]           | 100     | STALE        | CURRENT
            failover, sites: [east, west]           | 5       | UNKNOWN      | UNKNOWN
            failover, sites: [east, west]           | 0       | CURRENT      | STALE
            failover, sites: [west, east]           | 0       | UNKNOWN      | UNKNOWN
            failover, sites: [east]                 | 100     | UNKNOWN      | UNKNOWN
            all, sites: [east, west]                | 100     | STALE        | CURRENT
            all, sites: [east, west]                | 0       | CURRENT      | STALE
            weighted, weights: { east: 1, west: 1 } | 100     | STALE        | UNKNOWN
            """)
    void aLostNodeIsJudgedByItsAnswers(String policy, int percent, String east, String west) throws Exception {
        fleet.apply(UNTIED.replace("failover, sites: [east, west]", policy));
        fleet.lose(fleet.report("east", traffic(Map.of(), fleet.nameServer(EAST))));
        fleet.lose(fleet.report("west", traffic(Map.of(), fleet.nameServer(WEST))));
        if (percent > 0) {
            fleet.drainEast(percent);
        }

        assertThat(check()).containsExactly("east-1 " + east, "west-1 " + west);
    }

    @Test
    void anOlderNodeIsJudgedByItsRevision() throws Exception {
        fleet.apply(UNTIED);
        fleet.report("east", null);
        fleet.drainEast(5);
        fleet.report("west", null);

        assertThat(check()).containsExactly("east-1 STALE", "west-1 REPORTED");
    }

    @Test
    void thePlansServersAreQueriedOnce() throws Exception {
        fleet.apply(UNTIED);
        fleet.drainEast(100);
        String own = fleet.nameServer(WEST);
        String stale = fleet.nameServer(EAST);
        String refusing = fleet.nameServer(null);
        fleet.report("west", traffic(Map.of(), own));

        assertThat(check(own, stale, refusing))
                .containsExactlyInAnyOrder("west-1 CURRENT", stale + " STALE", refusing + " UNKNOWN");
    }

    @Test
    void theSecondariesOfAHostsZoneAreQueried() throws Exception {
        String current = fleet.nameServer(WEST);
        String stale = fleet.nameServer(EAST);
        String transfers = "transfers: { a: { allow: [127.0.0.1], notify: %s } }";
        String zones = "zones: { example.org: { name-servers: [ns.example.net], %s }, example.com: { %s,"
                .formatted(
                        transfers.formatted(Json.line(List.of(fleet.nameServer(null)))),
                        transfers.formatted(Json.line(List.of(current, stale))));
        fleet.apply(UNTIED.replace("zones: { example.com: {", zones));
        fleet.drainEast(100);

        assertThat(check()).containsExactlyInAnyOrder(current + " CURRENT", stale + " STALE");
    }

    @Test
    void theLoopbackAddressOfAnotherMachineIsNotQueried() throws Exception {
        fleet.apply(UNTIED.replace(WEST, "192.0.2.12"));
        fleet.drainEast(100);
        fleet.report("west", traffic(Map.of(), fleet.nameServer(EAST)));

        assertThat(check()).containsExactly("west-1 REPORTED");
    }

    @Test
    void aTiedHostMovesWithTheWriterAndNotWithTheDrain() throws Exception {
        fleet.apply(TIED);
        fleet.drainEast(100);
        fleet.lose(fleet.report("east", traffic(Map.of(), fleet.nameServer(EAST))));
        assertThat(check()).containsExactly("east-1 CURRENT");

        WriterRecord record = new WriterRepository(fleet.store).set("orders", "west", Instant.EPOCH);
        fleet.report("west", traffic(Map.of(), fleet.nameServer(WEST)));
        assertThat(check()).containsExactly("east-1 STALE", "west-1 STALE");

        fleet.report("west", traffic(Map.of("orders", record), fleet.nameServer(WEST)));
        assertThat(check()).containsExactly("east-1 STALE", "west-1 CURRENT");
    }
}
