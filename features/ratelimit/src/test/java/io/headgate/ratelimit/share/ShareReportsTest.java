package io.headgate.ratelimit.share;

import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.limit.KeyBans;
import io.headgate.limit.RateShare;
import io.headgate.limit.TokenAmounts;
import io.headgate.ratelimit.share.ShareDivider.LimitKey;
import io.headgate.ratelimit.share.ShareDivider.Node;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Checks how the divider reads reports that overlap, or that arrive late or out of order. */
class ShareReportsTest {
    private static final long LEASE = 1;
    private static final String KEY = GlobalLimit.text(42);
    private static final ShareDivider.Limit LIMIT = new ShareDivider.Limit(
            "api",
            new GlobalQuotas(new RateShare(0.001, 5), new TreeMap<>()),
            new KeyBans.Policy(/* nanos= */ 1, /* countsFailures= */ true, /* isShared= */ true),
            GlobalLimit.Away.HOLD);

    private static Node node(long confirmed, long clockMillis, ShareActivity activity, double released) {
        return new Node(
                new ShareGrant(2, LEASE, new TreeMap<>(), new TreeMap<>(), new TreeMap<>(), true),
                LEASE,
                new ShareDemand(
                        confirmed,
                        clockMillis,
                        new TreeMap<>(),
                        new TreeMap<>(Map.of("api", activity)),
                        new TreeMap<>(Map.of("api", TokenTransfer.of(TokenAmounts.of(released)))),
                        /* isStarting= */ false,
                        true));
    }

    @ParameterizedTest
    @CsvSource({"other, true", "edge@4711, false"})
    void talliesAddUpBetweenNodesButNotBetweenTheProcessesOfAHandover(String second, boolean isBanned) {
        var tally = new KeyBans.Tally(/* audit= */ 0, /* used= */ 3, /* isRejected= */ true);
        Node node = node(
                2, 0, new ShareActivity(new TreeSet<>(), new TreeSet<>(), false, new TreeMap<>(Map.of(KEY, tally))), 0);
        Set<LimitKey> offenders = new HashSet<>();

        new BanAuditor().step(LIMIT, Set.of(KEY), Map.of("edge", node, second, node), offenders, /* nowNanos= */ 0);

        assertThat(offenders.contains(new LimitKey("api", KEY))).isEqualTo(isBanned);
    }

    @Test
    void aReleaseIsCollectedOnceEvenIfAnOlderReportComesBetween() {
        var pool = new TokenPool();
        for (long confirmed : new long[] {1, 2, 1, 2}) {
            pool.collect(new TreeMap<>(Map.of("edge", node(confirmed, 0, ShareActivity.NONE, 0.25))), Set.of("api"));
        }
        var all = new LimitShare(
                ShareFraction.NONE, new ShareFraction(ShareFraction.WHOLE, ShareFraction.WHOLE), new TreeMap<>());

        List<TokenTransfer> parcels = pool.distribute(LIMIT, List.of(LimitShare.NOTHING), List.of(all), _ -> true);

        assertThat(parcels.getFirst().others()).isEqualTo(0.25);
    }

    @ParameterizedTest
    @CsvSource({"0, 1", "10, 10", "10, 25"})
    void reportsThatAreLateForAWhileAreNoDrift(int fromSecond, int toSecond) {
        var drift = new ClockDriftDetector();
        for (long second = 0; second < 30; second++) {
            long delayMillis = second >= fromSecond && second <= toSecond ? 2 * ClockDriftDetector.JITTER_MILLIS : 0;
            Node node = node(2, 100_000 + 1_000 * second - delayMillis, ShareActivity.NONE, 0);

            assertThat(drift.step(Map.of("edge", node), TimeUnit.SECONDS.toNanos(second)))
                    .isEmpty();
        }
    }

    @Test
    void aRemainderOfTheRateDoesNotEndAJoiningNodesWait() {
        try (var fleet = new ShareTestbed(new RateShare(100, 100), 1)) {
            fleet.addNodes(7);
            fleet.run(6);

            assertThat(fleet.burstOfJoiningNode()).isGreaterThan(1.5);
        }
    }
}
