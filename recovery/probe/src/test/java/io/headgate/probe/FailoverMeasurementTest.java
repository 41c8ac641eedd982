package io.headgate.probe;

import static io.headgate.property.Generators.integers;
import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.probe.CanaryLog.Audited;
import io.headgate.probe.ProbeResult.Act;
import io.headgate.property.HegelTest;
import io.headgate.property.TestCase;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/**
 * Compares the measurements with the actual events: one site fails, another takes over, and DNS reflects the change.
 */
class FailoverMeasurementTest {
    private static final int INTERVAL = 1_000;
    private static final int END = 300_000;
    private static final Instant BEGAN = Instant.parse("2030-01-01T00:00:00Z");

    /** Milliseconds since the log's beginning, and lengths of time in milliseconds. */
    private record Truth(int down, int up, int routed, int ttl, int lag) {
        static Truth draw(TestCase tc) {
            int down = tc.draw(integers(60_000, 90_000), "down");
            int up = down + tc.draw(integers(0, 40_000), "outage");
            return new Truth(
                    down,
                    up,
                    down + tc.draw(integers(0, 60_000), "routed"),
                    tc.draw(integers(1, 30), "ttl") * INTERVAL,
                    tc.draw(integers(0, 20_000), "lag"));
        }

        private boolean isServed(String address, int at) {
            return address.equals("192.0.2.1") ? at < down : at >= up;
        }

        private String dns(int at) {
            return at < routed ? "192.0.2.1" : "198.51.100.1";
        }
    }

    /** A client, and when it could be served again. */
    private static final class Client {
        private final Truth truth;
        private final String name;
        private final int offset;
        private final List<ProbeResult> probes = new ArrayList<>();
        private String address = "";
        private int keptUntil;
        private int backAt;

        Client(Truth truth, String name, int offset) {
            this.truth = truth;
            this.name = name;
            this.offset = offset;
        }

        Client run() {
            for (int at = offset; at < END; at += INTERVAL) {
                if (name.equals("asking") || at >= keptUntil) {
                    if (!truth.dns(at).equals(address)) {
                        backAt = Math.max(
                                truth.up(),
                                name.equals("asking") ? truth.routed() : Math.max(keptUntil, truth.routed()));
                    }
                    address = truth.dns(at);
                    keptUntil = at + truth.ttl();
                }
                var act = new Act(0, truth.isServed(address, at) ? "" : "refused");
                probes.add(new ProbeResult(name, name + "-" + at, at, address + ":80", truth.ttl(), "", act, act));
            }
            return this;
        }

        boolean isLost(ProbeResult probe) {
            return probe.write().passed()
                    && probe.address().startsWith("192.0.2.1")
                    && probe.atMillis() >= truth.down() - truth.lag();
        }
    }

    private static CanaryLog log(List<Client> clients) {
        List<ProbeResult> probes =
                clients.stream().flatMap(client -> client.probes.stream()).toList();
        List<Audited> audits = probes.stream()
                .filter(probe -> probe.write().passed())
                .map(probe -> new Audited(probe.id(), END, clients.stream().noneMatch(client -> client.isLost(probe))))
                .toList();
        return new CanaryLog("shop", BEGAN, INTERVAL, probes, audits);
    }

    @Test
    void anIpv6AddressNamesItsSiteInEverySpelling() {
        var act = new ProbeResult.Act(1, "");
        for (String logged : List.of("[2001:db8::1]:80", "2001:db8:0:0:0:0:0:1:80")) {
            var probe = new ProbeResult("asking", "a", 0, ProbeResult.canonicalAddress(logged), 0, "", act, act);
            for (String given : List.of("2001:db8::1", "2001:db8:0:0:0:0:0:1", "[2001:db8::1]:80", logged)) {
                assertThat(ClientFailover.siteOf(
                                probe, FailoverFacts.of("east", "west").at("east", given)))
                        .as(logged + " by " + given)
                        .isEqualTo("east");
            }
        }
    }

    private static FailoverFacts move() {
        return FailoverFacts.of("east", "west").at("east", "192.0.2.1").at("west", "198.51.100.1");
    }

    @HegelTest
    void timesAreRightToWithinOneProbeAtEitherEndAndLostWritesToTheLast(TestCase tc) {
        Truth truth = Truth.draw(tc);
        List<Client> clients = List.of(
                new Client(truth, "asking", tc.draw(integers(0, INTERVAL - 1), "offset")).run(),
                new Client(truth, "keeping-1", tc.draw(integers(0, INTERVAL - 1), "offset")).run());
        FailoverFacts move = move().ending(
                        FailoverPhase.FENCE, BEGAN.plusMillis(truth.down() + (truth.up() - truth.down()) / 2))
                .ending(FailoverPhase.PROMOTE, BEGAN.plusMillis(truth.up()))
                .ending(FailoverPhase.ROUTE, BEGAN.plusMillis(Math.max(truth.up(), truth.routed())));
        FailoverMeasurement measured = FailoverMeasurement.of(log(clients), move);

        int last = 0;
        for (int i = 0; i < clients.size(); i++) {
            FailoverMeasurement.Client seen = measured.clients().get(i);
            int back = clients.get(i).backAt;
            last = Math.max(last, back);
            assertThat(seen.lastAtOld())
                    .isBetween(BEGAN.plusMillis(truth.down() - INTERVAL), BEGAN.plusMillis(truth.down()));
            assertThat(seen.steadyAtNew()).isBetween(BEGAN.plusMillis(back), BEGAN.plusMillis(back + INTERVAL));
            assertThat((long) (back - truth.down())).isBetween(seen.rtoAtLeastMillis(), seen.rtoMillis());
        }
        assertThat(measured.rtoMillis())
                .isEqualTo(measured.phaseMillis().values().stream()
                        .mapToLong(Long::longValue)
                        .sum());
        assertThat(measured.phaseMillis().values()).allMatch(millis -> millis >= 0);
        assertThat(measured.errorSeconds() * 1e3)
                .isBetween(last - truth.down() - 2.0 * INTERVAL, last - truth.down() + 2.0 * INTERVAL);
        assertThat(measured.lost().ids())
                .containsExactlyInAnyOrderElementsOf(clients.stream()
                        .flatMap(client -> client.probes.stream().filter(client::isLost))
                        .map(ProbeResult::id)
                        .toList());
        if (!measured.lost().ids().isEmpty()) {
            assertThat(measured.lost().rpoMillis())
                    .isBetween(truth.lag() - (long) INTERVAL, truth.lag() + (long) INTERVAL);
        }
        assertThat(measured.stalePercent()).isEqualTo(0.0);
    }

    @Test
    void aClientThatBelievesAnAddressForTooLongIsSeen() {
        Truth truth = new Truth(60_000, 60_000, 60_000, 5_000, 0);
        Client keeping = new Client(truth, "keeping-1", 500).run();
        keeping.probes.replaceAll(probe -> new ProbeResult(
                "keeping-1", probe.id(), probe.atMillis(), "192.0.2.1:80", 5_000, "", probe.write(), probe.read()));
        FailoverMeasurement measured =
                FailoverMeasurement.of(log(List.of(new Client(truth, "asking", 0).run(), keeping)), move());
        assertThat(measured.stalePercent()).isEqualTo(100.0);
        assertThat(measured.rtoMillis()).as("one client is still not there").isNull();
    }

    @Test
    void whatTheFrontDoorHoldsIsTimeThatItsClientsWaitAndNoError() {
        List<ProbeResult> probes = new ArrayList<>();
        for (int at = 0; at < 30_000; at += INTERVAL) {
            boolean isHeld = at >= 10_000 && at < 14_000;
            var act = new Act(isHeld ? 14_000 - at : 0, "");
            probes.add(new ProbeResult(
                    "asking", "a" + at, at, "192.0.2.1:80", 0, at < 10_000 ? "east" : "west", act, act));
        }
        FailoverMeasurement measured = FailoverMeasurement.of(
                new CanaryLog("shop", BEGAN, INTERVAL, probes, List.of()), FailoverFacts.of("east", "west"));
        assertThat(measured.rtoMillis()).isEqualTo(5_000);
        assertThat(measured.errorSeconds()).isZero();
        assertThat(measured.slowSeconds()).isEqualTo(3);
        assertThat(measured.outages()).isEmpty();
        assertThat(measured.lost().unknown()).as("nobody has looked").isEqualTo(30);
    }

    @Test
    void writesThatWereLookedForBeforeTheMoveAreNotKnownAfterIt() {
        Truth truth = new Truth(60_000, 61_000, 60_000, 1_000, 5_000);
        Client asking = new Client(truth, "asking", 0).run();
        CanaryLog whole = log(List.of(asking));
        List<Audited> early = whole.audits().stream()
                .map(audited -> new Audited(audited.id(), 50_000, true))
                .toList();
        FailoverMeasurement measured =
                FailoverMeasurement.of(new CanaryLog("shop", BEGAN, INTERVAL, whole.probes(), early), move());
        assertThat(measured.lost().unknown()).isEqualTo(measured.lost().acknowledged());
        assertThat(FailoverMeasurement.of(whole, move()).lost())
                .isEqualTo(new FailoverMeasurement.Lost(
                        measured.lost().acknowledged(),
                        List.of("asking-55000", "asking-56000", "asking-57000", "asking-58000", "asking-59000"),
                        0,
                        5_000L));
        assertThat(Map.copyOf(measured.phaseMillis())).containsOnlyKeys(FailoverPhase.WARM_UP);
    }

    @Test
    void anRpoOfZeroNeedsEveryWriteFromBeforeTheMoveToBeReadBack() {
        List<ProbeResult> probes = new ArrayList<>();
        var passed = new Act(0, "");
        for (int at = 0; at < 30_000; at += INTERVAL) {
            probes.add(new ProbeResult(
                    "asking", "a" + at, at, "192.0.2.1:80", 0, at < 10_000 ? "east" : "west", passed, passed));
        }
        IntFunction<FailoverMeasurement.Lost> afterReading = count -> FailoverMeasurement.of(
                        new CanaryLog(
                                "shop",
                                BEGAN,
                                INTERVAL,
                                probes,
                                probes.stream()
                                        .limit(count)
                                        .map(probe -> new Audited(probe.id(), 25_000, true))
                                        .toList()),
                        FailoverFacts.of("east", "west"))
                .lost();

        assertThat(afterReading.apply(7).unknown()).isEqualTo(3);
        assertThat(afterReading.apply(7).rpoMillis()).isNull();
        assertThat(afterReading.apply(25)).isEqualTo(new FailoverMeasurement.Lost(25, List.of(), 0, 0L));
    }

    @Test
    void aCanaryWithMoreWritesThanAnAuditCoversMeasuresTheNewest() {
        var passed = new Act(0, "");
        int count = Canary.MAX_KNOWN + 500;
        List<ProbeResult> probes = IntStream.range(0, count)
                .mapToObj(i -> new ProbeResult(
                        "asking",
                        "a" + i,
                        (long) i * INTERVAL,
                        "192.0.2.1:80",
                        0,
                        i < count - 9 ? "east" : "west",
                        passed,
                        passed))
                .toList();
        List<Audited> audits = probes.stream()
                .skip(500)
                .map(probe -> new Audited(probe.id(), (long) count * INTERVAL, true))
                .toList();

        assertThat(FailoverMeasurement.of(
                                new CanaryLog("shop", BEGAN, INTERVAL, probes, audits),
                                FailoverFacts.of("east", "west"))
                        .lost())
                .isEqualTo(new FailoverMeasurement.Lost(Canary.MAX_KNOWN, List.of(), 0, 0L));
    }

    @Test
    void theRtoOfTiedTrafficIsTheOutageAlthoughTheOldSitesNodeForwardsAfterIt() {
        List<ProbeResult> probes = new ArrayList<>();
        for (int at = 0; at < 30_000; at += INTERVAL) {
            var act = new Act(0, at >= 10_000 && at < 15_000 ? "503" : "");
            probes.add(new ProbeResult(
                    "asking", "a" + at, at, at < 20_000 ? "192.0.2.1:80" : "192.0.2.2:80", 0, "", act, act));
        }
        FailoverFacts move = FailoverFacts.of("east", "west")
                .at("east", "192.0.2.1")
                .at("west", "192.0.2.2")
                .ending(FailoverPhase.FENCE, BEGAN.plusSeconds(11));
        var log = new CanaryLog("shop", BEGAN, INTERVAL, probes, List.of());

        assertThat(FailoverMeasurement.of(log.followingWriter(move), move).rtoMillis())
                .isEqualTo(6_000);
    }
}
