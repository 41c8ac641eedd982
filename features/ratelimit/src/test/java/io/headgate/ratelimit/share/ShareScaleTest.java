package io.headgate.ratelimit.share;

import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.limit.RateShare;
import io.headgate.ratelimit.share.ShareTestbed.Client;
import io.headgate.ratelimit.share.SimulatedShareStore.Traffic;
import io.headgate.testkit.MeasurementTable;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.IntPredicate;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Measures a global limit with 1,000 busy keys on 5, 50 and 500 nodes of a {@link ShareTestbed}. */
@Tag("exhaustive")
class ShareScaleTest {
    private static final int KEYS = 1_000;
    private static final int WINDOW_SECONDS = 10;

    private final MeasurementTable table = new MeasurementTable();

    /** A missed goal must not cut the table short. */
    private final SoftAssertions goals = new SoftAssertions();

    @Test
    void aLimitPerSecond() {
        measure(100, 100);
    }

    @Test
    void aLimitPerMinuteWithItsDefaultBurst() {
        measure(10, 10);
    }

    @Test
    void aLimitPerMinuteWithATokenForEveryNode() {
        measure(10, 600);
    }

    private void measure(int perSecond, int burst) {
        List<Traffic> idle = new ArrayList<>();
        try {
            for (int nodes : new int[] {5, 50, 500}) {
                try (var fleet = new ShareTestbed(new RateShare(perSecond, burst), /* seed= */ nodes)) {
                    table.column(nodes);
                    fleet.addNodes(nodes);
                    fleet.run(10);
                    idle.add(measureIdle(fleet));
                    measureNewKey(fleet, "Only key");
                    List<Client> clients = measureLoad(fleet);
                    measureNewKey(fleet, "Key 1,001");
                    measureLightClients(fleet);
                    measureLoss(fleet, clients);
                }
            }
        } finally {
            table.print(perSecond + "/s, burst " + burst);
        }
        goals.assertAll();
        assertThat(idle).allSatisfy(traffic -> {
            assertThat((double) traffic.bytes())
                    .isLessThan(1.2 * idle.getFirst().bytes());
            assertThat((double) traffic.operations())
                    .isLessThan(1.2 * idle.getFirst().operations());
        });
    }

    private double row(String name, double value) {
        table.add(name, "%.1f", value);
        return value;
    }

    private void row(String name, Traffic traffic) {
        row(name + ", operations/s", (double) traffic.operations() / WINDOW_SECONDS);
        row(name + ", kB/s", traffic.bytes() / 1e3 / WINDOW_SECONDS);
    }

    /** Returns the traffic of the last node, which has no clients, and reports that of the divider and the store. */
    private Traffic measureTraffic(ShareTestbed fleet, String phase, Runnable window) {
        List<Supplier<Traffic>> counters = List.of(
                fleet.hosts.getLast().connection::traffic,
                fleet.hosts.get(fleet.divider()).connection::traffic,
                fleet.store::traffic);
        List<Traffic> before = counters.stream().map(Supplier::get).toList();
        long written = fleet.store.writtenBytes();
        window.run();
        Traffic node = counters.get(0).get().minus(before.get(0));
        row(phase + ": idle node", node);
        row(phase + ": divider", counters.get(1).get().minus(before.get(1)));
        row(phase + ": store", counters.get(2).get().minus(before.get(2)));
        row(phase + ": written, kB/s", (fleet.store.writtenBytes() - written) / 1e3 / WINDOW_SECONDS);
        return node;
    }

    private Traffic measureIdle(ShareTestbed fleet) {
        assertThat(fleet.divider()).isLessThan(fleet.hosts.size() - 1);
        return measureTraffic(fleet, "No load", () -> fleet.run(WINDOW_SECONDS));
    }

    /** The clients begin with a burst, because a key is negotiated only once it has been rejected. */
    private static List<Client> addBusyClients(ShareTestbed fleet, int count) {
        List<Client> clients = fleet.addClients(count, fleet.hosts.size() - 1);
        int requests = (int) fleet.settings.whole().burst() / 3;
        clients.forEach(client -> Arrays.stream(client.nodes).forEach(node -> client.request(node, requests)));
        return clients;
    }

    private void measureNewKey(ShareTestbed fleet, String name) {
        Client client = addBusyClients(fleet, 1).getFirst();
        double first = row(name + ": first request, s", fleet.secondsUntil(() -> client.admitted > 0));
        goals.assertThat(row(name + ": 90% share, s", first + fleet.secondsUntil(client::hasShare)))
                .isLessThan(10);
    }

    private List<Client> measureLoad(ShareTestbed fleet) {
        List<Client> clients = addBusyClients(fleet, KEYS);
        row("1,000 new keys: 90% share for all, s", awaitShares(fleet, clients));
        fleet.run(WINDOW_SECONDS);
        measureTraffic(
                fleet,
                "1,000 keys",
                () -> goals.assertThat(
                                row("1,000 keys: worst key, % of rate", 100 * fleet.worstUse(clients, WINDOW_SECONDS)))
                        .isGreaterThanOrEqualTo(90));
        return clients;
    }

    /** Each sends one request a second. */
    private void measureLightClients(ShareTestbed fleet) {
        int nodes = fleet.hosts.size() - 1;
        double load = 1 / fleet.settings.whole().perSecond();
        List<Client> sticky = Stream.generate(() -> fleet.addClient(load, fleet.threeOf(0, nodes)))
                .limit(10)
                .toList();
        List<Client> roaming = Stream.generate(
                        () -> fleet.addClient(load, IntStream.range(0, nodes).toArray()))
                .limit(10)
                .toList();
        measureTraffic(fleet, "Changing keys", () -> fleet.run(WINDOW_SECONDS));
        row("1/s on three nodes: first 10 s, % admitted", percentAdmitted(sticky));
        sticky.forEach(Client::resetCounts);
        fleet.run(WINDOW_SECONDS);
        goals.assertThat(row("1/s on three nodes: next 10 s, % admitted", percentAdmitted(sticky)))
                .isGreaterThanOrEqualTo(90);
        row("1/s on random nodes, % admitted", percentAdmitted(roaming));
        Stream.concat(sticky.stream(), roaming.stream()).forEach(client -> client.load = 0);
    }

    private static double percentAdmitted(List<Client> clients) {
        return 100.0
                * clients.stream().mapToLong(client -> client.admitted).sum()
                / clients.stream().mapToLong(client -> client.offered).sum();
    }

    /** Cuts off the divider and a third of the nodes. Their clients keep trying them, and add other nodes. */
    private void measureLoss(ShareTestbed fleet, List<Client> clients) {
        int nodes = fleet.hosts.size();
        int divider = fleet.divider();
        IntPredicate isLost = node -> Math.floorMod(node - divider, nodes) < Math.ceilDiv(nodes, 3);
        int[] left = IntStream.range(0, nodes).filter(isLost.negate()).toArray();
        IntStream.range(0, nodes)
                .filter(isLost)
                .forEach(node -> fleet.hosts.get(node).connection.cut(true));
        for (Client client : clients) {
            IntStream others = Arrays.stream(fleet.threeOf(0, left.length)).map(i -> left[i]);
            IntStream reachable = IntStream.concat(Arrays.stream(client.nodes).filter(isLost.negate()), others)
                    .distinct()
                    .limit(3);
            client.nodes = IntStream.concat(
                            reachable, Arrays.stream(client.nodes).filter(isLost))
                    .toArray();
            client.load = 2.0 * client.nodes.length / 3;
        }
        // Until their leases end, the lost nodes still serve their shares.
        fleet.run(11);
        row("A third and the divider lost: 90% share for all, s", 11 + awaitShares(fleet, clients));
        fleet.hosts.forEach(host -> host.connection.cut(false));
        for (int second = 0; second < WINDOW_SECONDS; second++) {
            fleet.run(1);
            clients.subList(0, 50).forEach(Client::assertSharesFit);
        }
        goals.assertThat(row(
                        "After their return: worst key, % of rate", 100 * fleet.worstUse(clients, 2 * WINDOW_SECONDS)))
                .isGreaterThanOrEqualTo(90);
    }

    private static double awaitShares(ShareTestbed fleet, List<Client> clients) {
        // Shares keep following the random load, so at any moment a few of 1,000 keys have a part in transit.
        List<Client> waiting = new ArrayList<>(clients);
        return fleet.secondsUntil(() -> {
            waiting.removeIf(Client::hasShare);
            return waiting.isEmpty();
        });
    }
}
