package io.headgate.ratelimit.share;

import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.limit.RateShare;
import io.headgate.ratelimit.share.ShareTestbed.Client;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests large fleets that have a token for each node, and negotiate more keys than all nodes can list. */
class YieldedKeysTest {
    private static final int NODES = 70;
    private static final int[] ALL = IntStream.range(0, NODES).toArray();

    private static ShareTestbed started(ShareTestbed fleet) {
        fleet.addNodes(NODES);
        fleet.run(6);
        return fleet;
    }

    @Test
    void aYieldedPartIsInUseUntilTheNodeConfirms() {
        var rest = new ShareFraction(10, 10);
        ShareGrant grant = ShareGrant.NOTHING;
        for (YieldedKeys keys : List.of(YieldedKeys.of(LongStream.of(7)), YieldedKeys.of(LongStream.of(7, -1, 3)))) {
            var share = new LimitShare(ShareFraction.NONE, rest, new TreeMap<>(), keys);
            grant = ShareGrant.of(
                    grant.followedBy(new TreeMap<>(Map.of("api", share)), new TreeMap<>(), grant.version(), 1)
                            .value());
        }

        assertThat(grant.inUse("api", /* confirmed= */ 1, 1).leased("3")).isEqualTo(rest);
        assertThat(grant.inUse("api", /* confirmed= */ 2, 1).leased("3")).isEqualTo(ShareFraction.NONE);
        assertThat(grant.inUse("api", /* confirmed= */ 2, 1).leased("4")).isEqualTo(rest);
    }

    @Test
    @Tag("exhaustive")
    void rejectionsAtANodeWithoutAShareYieldNoKey() {
        try (var fleet = started(new ShareTestbed(new RateShare(1_000, 1_000), 1))) {
            List<Client> modest =
                    Stream.generate(() -> fleet.addClient(0.4, ALL)).limit(100).toList();
            ShareTestbed.Host host = fleet.hosts.get((fleet.divider() + 1) % NODES);
            host.connection.cut(true);
            fleet.run(14);
            host.connection.cut(false);
            fleet.run(6);

            assertThat(modest).allMatch(client -> fleet.grantsYielding(client) == 0);
            assertThat(fleet.worstUse(modest, 3)).isGreaterThan(0.39);
        }
    }

    /** The testbed fails if the equal parts come back with more tokens than the key has left. */
    @Test
    @Tag("exhaustive")
    void aKeyGetsItsEqualPartsBackWithoutNewTokens() {
        try (var fleet = started(new ShareTestbed(new RateShare(5, 1_000), 1))) {
            List<Client> clients = fleet.addClients(80, NODES);
            clients.forEach(client -> client.load = 50);
            fleet.runChecked(12);
            assertThat(fleet.grantsYielding(clients.getFirst())).isEqualTo(NODES);
            assertThat(clients).allSatisfy(client -> assertThat(client.admitted).isGreaterThan(800));

            clients.forEach(client -> client.load = 0);
            fleet.runChecked(75);

            assertThat(fleet.grantsYielding(clients.getFirst())).isZero();
            for (Client client : clients) {
                assertThat(IntStream.of(ALL).map(node -> client.request(node, 20)))
                        .doesNotContain(0);
            }
        }
    }

    @Test
    @Tag("exhaustive")
    void lastSharesStayWithinTheBoundThroughAnOutage() {
        try (var fleet = started(new ShareTestbed(new RateShare(10, 100), GlobalLimit.Away.LAST, /* ban= */ null, 1))) {
            List<Client> clients = fleet.addClients(80, NODES);
            fleet.run(10);
            fleet.hosts.forEach(host -> host.connection.cut(true));
            fleet.run(15);
            for (int node : ALL) {
                ShareTestbed.Host host = fleet.hosts.get(node);
                fleet.threads.after(node * ShareTestbed.SECOND / 20, () -> host.connection.cut(false));
            }

            assertThat(fleet.worstUse(clients, 15)).isGreaterThanOrEqualTo(0.9);
        }
    }

    @Test
    @Tag("slow")
    void clientsThatUseAllNodesAreServedWhileOthersExceedTheLimit() {
        try (var fleet = started(new ShareTestbed(new RateShare(1_000, 1_000), 1))) {
            List<Client> busy = fleet.addClients(80, NODES);
            Stream.generate(() -> ALL).limit(10).forEach(nodes -> fleet.addClient(2, nodes));
            fleet.run(6);
            List<Client> modest =
                    Stream.generate(() -> fleet.addClient(0.4, ALL)).limit(20).toList();

            assertThat(fleet.worstUse(busy, 3)).isGreaterThanOrEqualTo(0.9);
            assertThat(modest).allSatisfy(client -> assertThat(client.admitted).isEqualTo(client.offered));
        }
    }

    @Test
    void aKeyThatBothVersionsYieldStaysFreeBeforeTheConfirmation() {
        var rest = new ShareFraction(100, 100);
        ShareGrant grant = ShareGrant.NOTHING;
        for (long other : new long[] {2, 3}) {
            var share =
                    new LimitShare(ShareFraction.NONE, rest, new TreeMap<>(), YieldedKeys.of(LongStream.of(1, other)));
            grant = grant.followedBy(
                    new TreeMap<>(Map.of("api", share)), new TreeMap<>(), grant.version(), /* with= */ 1);
        }

        LimitShare used = ShareGrant.of(grant.value()).inUse("api", /* confirmed= */ 1, /* with= */ 1);

        assertThat(List.of("1", "2", "3", "4")).map(used::leased).containsExactly(ShareFraction.NONE, rest, rest, rest);
    }
}
