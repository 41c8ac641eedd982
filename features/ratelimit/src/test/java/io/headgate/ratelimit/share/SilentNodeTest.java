package io.headgate.ratelimit.share;

import static io.headgate.ratelimit.share.ShareTestbed.SECOND;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import io.headgate.limit.BucketBalances;
import io.headgate.limit.RateShare;
import io.headgate.ratelimit.share.GlobalLimit.Away;
import io.headgate.ratelimit.share.ShareTestbed.Client;
import io.headgate.ratelimit.share.ShareTestbed.Host;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.stream.IntStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests that a daily limit keeps its tokens when one node loses its lease, and the others take over its share. */
class SilentNodeTest {
    private static final int BURST = 90;
    private static final RateShare DAILY = new RateShare(1_000 / 86_400.0, BURST);
    private static final int NODES = 3;

    private static ShareTestbed started(Away away) {
        var fleet = new ShareTestbed(DAILY, away, /* ban= */ null, 1);
        fleet.addNodes(NODES);
        fleet.run(8);
        return fleet;
    }

    private static int drain(Client client) {
        return IntStream.range(0, NODES)
                .map(node -> client.request(node, BURST))
                .sum();
    }

    private static void silenceEachNode(ShareTestbed fleet, BiConsumer<Host, Boolean> silence) {
        for (Host host : fleet.hosts) {
            silence.accept(host, true);
            fleet.run(16);
            silence.accept(host, false);
            fleet.run(10);
        }
    }

    @ParameterizedTest
    @EnumSource(Away.class)
    void anUnusedKeyKeepsItsBurstThroughPartitions(Away away) {
        try (var fleet = started(away)) {
            silenceEachNode(fleet, (host, isCut) -> host.connection.cut(isCut));

            assertThat(drain(fleet.addClient(0))).isBetween(BURST - NODES, BURST);
        }
    }

    @ParameterizedTest
    @EnumSource(Away.class)
    void anUnusedKeyKeepsItsBurstThroughPauses(Away away) {
        try (var fleet = started(away)) {
            silenceEachNode(fleet, Host::pause);

            assertThat(drain(fleet.addClient(0))).isBetween(BURST - NODES, BURST);
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"HOLD", "CLOSED"})
    void aUsedKeyKeepsOnlyItsRemainingTokensThroughPauses(Away away) {
        try (var fleet = started(away)) {
            Client client = fleet.addClient(0);
            int used = client.request(0, 20) + client.request(1, 5);

            silenceEachNode(fleet, Host::pause);

            assertThat(used).isEqualTo(25);
            assertThat(used + drain(client)).isBetween(BURST - NODES, BURST + 1);
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"HOLD", "CLOSED"})
    void aNegotiatedKeysTokensDecayFromTheEndOfTheLease(Away away) {
        long key = 7;
        var whole = new ShareFraction(ShareFraction.WHOLE, ShareFraction.WHOLE);
        var share = new LimitShare(ShareFraction.NONE, whole, new TreeMap<>(Map.of(GlobalLimit.text(key), whole)));
        var limit = new GlobalLimit(new RateShare(1, BURST), away, /* keys= */ 100, 0);
        limit.use(share, /* untilNanos= */ 100 * SECOND, 0);

        limit.use(share, /* untilNanos= */ 200 * SECOND, 120 * SECOND);

        assertThat(new BucketBalances(limit.buckets(key), 120 * SECOND).of(key)).isCloseTo(BURST - 20, within(0.01));
    }
}
