package io.headgate.limit;

import static io.headgate.property.Generators.integers;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.headgate.property.HegelTest;
import io.headgate.property.TestCase;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class BucketAllowanceTest {
    private static final long SECOND = 1_000_000_000L;
    private static final long MILLI = SECOND / 1000;

    private static boolean take(TokenBuckets buckets, long key, int tokens, long nowNanos) {
        var claim = new TokenClaim();
        claim.want(buckets, key, tokens);
        return claim.look(nowNanos) == 0 && claim.take();
    }

    private static TokenBuckets single(BucketAllowance allowance) {
        return new TokenBuckets(allowance, 0);
    }

    @Test
    void theWorkedNumberIsRight() {
        var allowance = BucketAllowance.full(new RateShare(10, 3), 0);
        var used = single(allowance);
        var unused = single(allowance);
        long now = 100 * SECOND;
        assertThat(take(used, 1, 3, now)).isTrue();
        assertThat(take(used, 1, 1, now + 99 * MILLI)).isFalse();
        assertThat(take(used, 1, 1, now + 100 * MILLI)).isTrue();

        allowance.set(new RateShare(10, 5), now + 100 * MILLI);
        assertThat(take(unused, 1, 4, now + 100 * MILLI)).isFalse();
        assertThat(take(unused, 1, 5, now + 299 * MILLI)).isFalse();
        assertThat(take(unused, 1, 5, now + 300 * MILLI)).isTrue();
    }

    @Test
    void aShareThatMovesHereBeginsEmpty() {
        var allowance = BucketAllowance.empty(0);
        var buckets = single(allowance);
        assertThat(take(buckets, 1, 1, 50 * SECOND)).isFalse();
        allowance.set(new RateShare(1, 10), 100 * SECOND);
        assertThat(take(buckets, 1, 1, 101 * SECOND - 1)).isFalse();
        assertThat(take(buckets, 1, 1, 101 * SECOND)).isTrue();
    }

    @Test
    void aLeaseEndsWithoutAnybodysHelp() {
        var allowance = BucketAllowance.empty(0);
        var buckets = single(allowance);
        allowance.lease(new RateShare(10, 10), SECOND, RateShare.NOTHING, 0);
        assertThat(allowance.share(SECOND - 1)).isEqualTo(new RateShare(10, 10));
        assertThat(take(buckets, 1, 5, SECOND - 1)).isTrue();
        assertThat(allowance.share(SECOND)).isEqualTo(RateShare.NOTHING);
        assertThat(take(buckets, 1, 1, SECOND)).isFalse();
        assertThat(take(buckets, 1, 1, 100 * SECOND)).isFalse();
    }

    @Test
    void aSlowRateIsNotLostByFrequentChanges() {
        var allowance = BucketAllowance.empty(0);
        var buckets = single(allowance);
        var perDay = new RateShare(1 / 86_400.0, 1);
        for (long second = 0; second < 86_400; second++) {
            allowance.set(perDay, second * SECOND);
        }
        assertThat(take(buckets, 1, 1, 86_401 * SECOND)).isTrue();
    }

    /**
     * A slow, obvious bucket beside ours, while the share changes, with leases too. Where they differ, a request came
     * within a thousandth of a token of the other answer.
     */
    @HegelTest(testCases = 500)
    void aBucketHoldsWhatAnObviousOneHolds(TestCase tc) {
        long now = tc.draw(integers(-3, 3)) * SECOND;
        RateShare share = share(tc);
        var allowance = BucketAllowance.full(share, now);
        var buckets = single(allowance);
        double level = share.burst();
        for (int i = 0; i < 40; i++) {
            long elapsed = tc.draw(integers(0, 40), "twentieths") * SECOND / 20;
            level = Math.min(share.burst(), level + share.perSecond() * elapsed / SECOND);
            now += elapsed;
            if (tc.draw(integers(0, 4)) == 0) {
                share = share(tc);
                allowance.set(share, now);
                level = Math.min(share.burst(), level);
            }
            int tokens = tc.draw(integers(1, 4), "tokens");
            boolean taken = take(buckets, 1, tokens, now);
            if (Math.abs(level - tokens) > 0.002 * (i + 1)) {
                assertThat(taken).as("request %d", i).isEqualTo(level > tokens);
            }
            level -= taken ? tokens : 0;
        }
    }

    private static RateShare share(TestCase tc) {
        return new RateShare(tc.draw(integers(0, 8), "rate") / 2.0, tc.draw(integers(0, 10), "burst") / 2.0);
    }

    private record Admitted(long atNanos, int tokens) {}

    /** Shares move between nodes, a part always given up before it is taken over. */
    @HegelTest(testCases = 300)
    void nodesTogetherStayWithinTheLimitWhileTheirSharesMove(TestCase tc) {
        int nodes = 3;
        int rate = tc.draw(integers(1, 20), "rate");
        int burst = tc.draw(integers(1, 12), "burst");
        double[] parts = {1, 0, 0};
        long now = 0;
        List<BucketAllowance> allowances = new ArrayList<>();
        List<TokenBuckets> buckets = new ArrayList<>();
        for (int node = 0; node < nodes; node++) {
            var allowance = BucketAllowance.full(part(parts[node], rate, burst), now);
            allowances.add(allowance);
            buckets.add(single(allowance));
        }
        List<Admitted> admitted = new ArrayList<>();
        for (int i = 0; i < 80; i++) {
            now += tc.draw(integers(0, 10)) * SECOND / 20;
            int from = tc.draw(integers(0, nodes - 1));
            int to = tc.draw(integers(0, nodes - 1));
            if (tc.draw(integers(0, 2)) == 0 && from != to) {
                double moved = parts[from] * tc.draw(integers(1, 4)) / 4;
                parts[from] -= moved;
                allowances.get(from).set(part(parts[from], rate, burst), now);
                parts[to] += moved;
                allowances.get(to).set(part(parts[to], rate, burst), now);
            }
            while (take(buckets.get(to), 1, 1, now)) {
                admitted.add(new Admitted(now, 1));
            }
        }
        for (int first = 0; first < admitted.size(); first++) {
            for (int last = first; last < admitted.size(); last++) {
                double window = (double) (admitted.get(last).atNanos()
                                - admitted.get(first).atNanos())
                        / SECOND;
                assertThat((double) last - first + 1).isLessThanOrEqualTo(rate * window + burst + 0.01);
            }
        }
    }

    private static RateShare part(double part, int rate, int burst) {
        return new RateShare(Math.max(0, part) * rate, Math.max(0, part) * burst);
    }

    @Test
    void impossibleSharesAreRefused() {
        for (double wrong : new double[] {-1, Double.NaN, Double.POSITIVE_INFINITY, 1e10}) {
            assertThatThrownBy(() -> new RateShare(wrong, 1)).hasMessageContaining("perSecond: " + wrong);
            assertThatThrownBy(() -> new RateShare(1, wrong)).hasMessageContaining("burst: " + wrong);
        }
    }
}
