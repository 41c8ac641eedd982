package io.headgate.dns.map;

import static io.headgate.property.Generators.composite;
import static io.headgate.property.Generators.integers;
import static io.headgate.property.Generators.sampledFrom;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.within;

import io.headgate.dns.steering.ClientAddress;
import io.headgate.dns.wire.IpAddress;
import io.headgate.dns.wire.IpPrefix;
import io.headgate.property.Generator;
import io.headgate.property.HegelTest;
import io.headgate.property.TestCase;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import org.junit.jupiter.api.Test;

class FleetRoundTripsTest {
    private static final long NOW = 1_797_555_600;
    private static final List<String> SITES = List.of("east", "west");

    private static ClientAddress client(String address) {
        var client = new ClientAddress();
        switch (IpAddress.parse(address)) {
            case IpAddress.V4(int bits) -> client.setV4(bits);
            case IpAddress.V6(long high, long low) -> client.setV6(high, low);
        }
        return client;
    }

    private static <K, V> V known(Map<K, V> values, K key) {
        return Objects.requireNonNull(values.get(key), () -> "nothing of " + key);
    }

    /** A report's content follows from its node and time, as it does for real nodes. */
    private static final Generator<FleetRoundTrips> MEASUREMENTS = composite(tc -> {
        FleetRoundTrips all = FleetRoundTrips.NONE;
        int count = tc.draw(integers(0, 3));
        for (int i = 0; i < count; i++) {
            int node = tc.draw(integers(0, 2));
            int age = tc.draw(integers(0, 3));
            var sample = new NetworkSample(10 + node, 1_000 * (age + 1), age);
            all = all.merge(FleetRoundTrips.of(new RoundTripReport(
                    "n" + node,
                    SITES.get(node % 2),
                    NOW - age,
                    Map.of(IpPrefix.parse("10." + age + ".0.0/16"), sample))));
        }
        return all;
    });

    @HegelTest(testCases = 1_000)
    void reportsMergeInAnyOrderAndAnyNumberOfTimes(TestCase tc) {
        FleetRoundTrips a = tc.draw(MEASUREMENTS, "a");
        FleetRoundTrips b = tc.draw(MEASUREMENTS, "b");
        FleetRoundTrips c = tc.draw(MEASUREMENTS, "c");
        assertThat(a.merge(b)).isEqualTo(b.merge(a));
        assertThat(a.merge(b).merge(c)).isEqualTo(a.merge(b.merge(c)));
        assertThat(a.merge(a)).isEqualTo(a);
        assertThat(a.merge(b).merge(b)).isEqualTo(a.merge(b));
    }

    @HegelTest(testCases = 300)
    void aReportIsReadAsItWasWritten(TestCase tc) {
        var roundTrips = new RoundTripCollector();
        int count = tc.draw(integers(0, 20), "connections");
        for (int i = 0; i < count; i++) {
            String address = tc.draw(sampledFrom("192.0.2.1", "192.0.3.1", "198.51.100.7", "2001:db8::1"), "client");
            roundTrips.add(client(address), tc.draw(integers(0, 1_000_000), "micros"), 1, NOW + i);
        }
        var report = new RoundTripReport("n1", "east", NOW, roundTrips.samples(NOW + 1_000));
        var read = RoundTripReport.parse(report.format());
        assertThat(read.samples().keySet()).isEqualTo(report.samples().keySet());
        read.samples().forEach((network, sample) -> {
            NetworkSample written = known(report.samples(), network);
            assertThat(sample.weight()).isEqualTo(written.weight(), within(0.01 * written.weight()));
            assertThat(sample.micros()).isEqualTo(written.micros(), within(0.5));
        });
        assertThat(RoundTripReport.parse(read.format())).isEqualTo(read);
        var restarted = new RoundTripCollector();
        restarted.restore(report, NOW);
        assertThat(restarted.samples(NOW).keySet()).isEqualTo(report.samples().keySet());
    }

    @Test
    void strangersDriveOutStrangersAndNotWhereManyClientsAre() {
        var roundTrips = new RoundTripCollector();
        for (int i = 0; i < 1_000; i++) {
            roundTrips.add(client("192.0.2.1"), 20_000, 1, NOW);
        }
        var random = new Random(1);
        var stranger = new ClientAddress();
        for (int i = 0; i < 1_000_000; i++) {
            stranger.setV6(0x2001_0db8_0000_0000L | random.nextLong() >>> 32, 0);
            roundTrips.add(stranger, 1, 1, NOW);
        }
        Map<IpPrefix, NetworkSample> samples = roundTrips.samples(NOW);
        assertThat(samples).hasSizeLessThanOrEqualTo(RoundTripReport.MAX_NETWORKS);
        NetworkSample busy = known(samples, IpPrefix.parse("192.0.2.0/24"));
        assertThat(busy.micros()).isEqualTo(20_000, within(20.0));
        assertThat(busy.weight()).isEqualTo(1_000, within(1.0));
    }

    @Test
    void whereSamplesAreFewTheWiderNetworkAnswersAndNothingWider() {
        var east = new RoundTripCollector();
        var west = new RoundTripCollector();
        for (int i = 0; i < 20; i++) {
            east.add(client("192.0.2." + i), 10_000, 1, NOW);
            east.add(client("192.0." + (100 + i) + ".1"), 30_000, 1, NOW);
            west.add(client("192.0." + (200 + i) + ".1"), 80_000, 1, NOW);
            west.add(client("198.51.100." + i), 5_000, 1, NOW);
        }
        var all = FleetRoundTrips.of(new RoundTripReport("e", "east", NOW, east.samples(NOW)))
                .merge(FleetRoundTrips.of(new RoundTripReport("w", "west", NOW, west.samples(NOW))));
        var networks = new HashMap<String, MapProblem.Network>();
        all.networks(SITES, NOW)
                .forEach(network -> networks.put(network.prefix().toString(), network));

        assertThat(networks).containsOnlyKeys("192.0.2.0/24", "192.0.0.0/16", "198.51.100.0/24");
        MapProblem.Network busy = known(networks, "192.0.2.0/24");
        assertThat(busy.millis(0)).isEqualTo(10, within(0.1));
        assertThat(busy.millis(1)).as("of the /16").isEqualTo(80, within(0.1));
        assertThat(known(networks, "198.51.100.0/24").millis(0)).isNaN();
        assertThat(known(networks, "192.0.0.0/16").demand())
                .as("without the /24 that stands for itself")
                .isEqualTo(2 * busy.demand(), within(0.01 * busy.demand()));
    }

    @Test
    void aNodeServesWhomItLastReportedUntilItHasBeenSilentForLong() {
        var sample = new NetworkSample(100, 20_000, 600);
        var all = FleetRoundTrips.of(
                new RoundTripReport("e", "east", NOW, Map.of(IpPrefix.parse("192.0.2.0/24"), sample)));
        assertThat(all.networks(SITES, NOW + FleetRoundTrips.SILENCE_SECONDS)
                        .getFirst()
                        .demand())
                .isEqualTo(sample.connectionsPerSecond());
        assertThat(all.networks(SITES, NOW + FleetRoundTrips.SILENCE_SECONDS + 1))
                .isEmpty();
    }

    @Test
    void demandIsForgottenInMinutesAndTheWayInDays() {
        var roundTrips = new RoundTripCollector();
        for (int second = 0; second < 36_000; second++) {
            roundTrips.add(client("192.0.2.1"), 10_000, /* connections= */ 16, NOW + second);
        }
        IpPrefix network = IpPrefix.parse("192.0.2.0/24");
        NetworkSample busy = known(roundTrips.samples(NOW + 36_000), network);
        NetworkSample later = known(roundTrips.samples(NOW + 36_000 + 3_600), network);
        assertThat(busy.connectionsPerSecond()).isEqualTo(16, within(0.1));
        assertThat(later.connectionsPerSecond()).isEqualTo(16 / 64.0, within(0.01));
        assertThat(later.weight()).isGreaterThan(0.9 * busy.weight());
    }

    @Test
    void whatIsNoReportIsRefusedWithItsLine() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> RoundTripReport.parse("hello"))
                .withMessage("line 1: invalid header (expected: headgate-round-trips 1 NODE SITE SECONDS)");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> RoundTripReport.parse("headgate-round-trips 1 n east 5\n192.0.2.0/24 1 1\n"))
                .withMessage("line 2: 3 fields (expected: 4)");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> RoundTripReport.parse("headgate-round-trips 1 n east 5\n192.0.2.0/25 1 1 1\n"))
                .withMessage("network: 192.0.2.0/25 (expected: /24 or /16 for IPv4, /48 or /32 for IPv6)");
    }
}
