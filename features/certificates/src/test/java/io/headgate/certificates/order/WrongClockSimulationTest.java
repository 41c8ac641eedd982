package io.headgate.certificates.order;

import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.apiclient.OutboundProxySource;
import io.headgate.certificates.Issuers;
import io.headgate.certificates.ca.PemCertificates;
import io.headgate.certificates.local.LocalAuthority;
import io.headgate.configuration.model.IssuerConfig;
import io.headgate.fleet.clock.ClockReading;
import io.headgate.fleet.clock.FleetClock;
import io.headgate.telemetry.EventLog;
import io.headgate.testkit.TestLevel;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Nodes with the real local CA and wrong clocks. The oracle: every certificate served is valid by the true time. */
class WrongClockSimulationTest {
    private static final String NAME = "shop.example";
    private static final Duration POLL = Duration.ofSeconds(2);
    private static final Duration LIFETIME = Duration.ofHours(2);

    /** A world of machines that can have wrong clocks. */
    private static final class Fleet {
        final OrderWorld world;
        final List<Machine> machines = new ArrayList<>();
        final SortedMap<String, ClockReading.Peer> reports = new TreeMap<>();

        /** Without {@code comparesClocks}, each node trusts its own clock, as one without peers does. */
        Fleet(int size, long seed, boolean comparesClocks) {
            world = new OrderWorld(size, seed);
            for (int i = 0; i < size; i++) {
                machines.add(new Machine(this, i, comparesClocks));
            }
        }

        void run(Duration length, List<Machine> checked) {
            for (long i = 0; i < length.dividedBy(POLL); i++) {
                world.run(POLL);
                machines.forEach(Machine::poll);
                checked.stream().filter(machine -> machine.node.isLive()).forEach(Machine::check);
            }
        }
    }

    private static final class Machine {
        final Fleet fleet;
        final String name;
        final OrderWorld.Node node;
        final Issuer issuer;
        final boolean comparesClocks;
        FleetClock clock;
        Duration error = Duration.ZERO;

        Machine(Fleet fleet, int index, boolean comparesClocks) {
            this.fleet = fleet;
            this.comparesClocks = comparesClocks;
            name = "n" + index;
            node = fleet.world.node(index);
            clock = newClock();
            node.clock = () -> comparesClocks ? clock.instant() : systemTime();
            issuer = Issuers.of(
                    new IssuerConfig.Local("local", IssuerConfig.KeyType.DEFAULT, LIFETIME),
                    OutboundProxySource.NONE,
                    node.clock);
            node.onStart = this::start;
            start();
        }

        private Instant systemTime() {
            return fleet.world.now().plus(error);
        }

        private FleetClock newClock() {
            return new FleetClock(
                    name,
                    /* site= */ null,
                    new EventLog(this::systemTime),
                    this::systemTime,
                    () -> Duration.between(OrderWorld.START, fleet.world.now()).toNanos());
        }

        private void start() {
            clock = newClock();
            clock.connect(List.copyOf(fleet.reports.values()));
            node.configure(List.of(new ManagedName(NAME, issuer, List.of())));
            node.manager().pause();
            poll();
        }

        void restart() {
            fleet.reports.remove(name);
            node.crash();
        }

        void poll() {
            if (node.isLive()) {
                boolean _ = clock.poll(List.copyOf(fleet.reports.values()), List::of);
                fleet.reports.put(name, new ClockReading.Peer(name, /* site= */ null, clock.reading()));
                if (clock.isSettled() || !comparesClocks) {
                    node.manager().resume();
                }
            }
        }

        void check() {
            fleet.world.check(node.served.containsKey(NAME), name + " has no certificate");
            fleet.world.checkValid(node);
        }
    }

    @Test
    void oneWrongClockAtATimeHarmsNoNode() {
        for (int size = 2; size <= 3; size++) {
            var fleet = new Fleet(size, TestLevel.seed() + size, /* comparesClocks= */ true);
            fleet.run(Duration.ofMinutes(1), List.of());
            for (int episode = 0; episode < 8; episode++) {
                Machine wrong = fleet.machines.get(fleet.world.random.nextInt(size));
                wrong.error = Duration.ofDays((1 + fleet.world.random.nextInt(400)) * (episode % 2 == 0 ? 1L : -1L));
                if (episode % 4 >= 2) {
                    wrong.restart();
                }
                fleet.run(Duration.ofMinutes(40), fleet.machines);
                assertThat(fleet.machines)
                        .filteredOn(machine -> machine.clock.reading().problem() != null)
                        .containsExactly(wrong);

                wrong.error = Duration.ZERO;
                fleet.run(Duration.ofMinutes(1), fleet.machines);
                assertThat(fleet.machines)
                        .allMatch(machine -> machine.clock.reading().problem() == null);
            }
            // Five and a half hours, in which a certificate is due every 57 minutes and a half.
            assertThat(fleet.world.outcomes()).hasSize(6).containsOnly("issued");
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {10, -10})
    void aNodeKeepsItsValidCertificateWhileAnotherObtainsInvalidOnes(int days) {
        var fleet = new Fleet(2, 0, /* comparesClocks= */ false);
        fleet.run(Duration.ofMinutes(1), List.of());

        fleet.machines.getFirst().error = Duration.ofDays(days);
        fleet.run(Duration.ofMinutes(10), List.of(fleet.machines.getLast()));
        assertThat(fleet.world.outcomes()).hasSizeBetween(3, 30);

        fleet.machines.getFirst().error = Duration.ZERO;
        fleet.run(Duration.ofMinutes(1), List.of(fleet.machines.getLast()));
        fleet.run(Duration.ofMinutes(1), fleet.machines);
    }

    @ParameterizedTest
    @ValueSource(ints = {40, -40, -20_000})
    void aSingleNodeReplacesItsRootAndCertificateOnceItsClockIsCorrected(int days) throws Exception {
        var fleet = new Fleet(1, 0, /* comparesClocks= */ true);
        Machine only = fleet.machines.getFirst();
        only.error = Duration.ofDays(days);
        fleet.run(Duration.ofMinutes(1), List.of());

        only.error = Duration.ZERO;
        if (days > 0) {
            CertificateRow row = only.node.row(NAME);
            assertThat(row.state()).isEqualTo(CertificateRow.State.RENEWING);
            assertThat(row.lastError()).contains("not valid until");
        }
        fleet.run(Duration.ofSeconds(10), List.of());
        fleet.run(Duration.ofMinutes(1), fleet.machines);

        var root = PemCertificates.first(
                LocalAuthority.rootPem(only.node.manager().account(only.issuer).orElseThrow()));
        assertThat(fleet.world.now())
                .isBetween(root.getNotBefore().toInstant(), root.getNotAfter().toInstant());
    }
}
