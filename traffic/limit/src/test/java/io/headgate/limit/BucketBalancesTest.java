package io.headgate.limit;

import static io.headgate.property.Generators.integers;
import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.property.HegelTest;
import io.headgate.property.TestCase;
import org.junit.jupiter.api.Test;

class BucketBalancesTest {
    private static final long EXPIRY_NANOS = 1_000;
    private static final int BURST = 30;

    /** The places of the smallest table. */
    private static final int PLACES = 32;

    /** Returns full buckets that do not refill, and that shrink to one token at {@link #EXPIRY_NANOS}. */
    private static TokenBuckets leased() {
        var share = new RateShare(0, BURST);
        var allowance = BucketAllowance.full(share, 0);
        allowance.lease(share, EXPIRY_NANOS, new RateShare(0, 1), 0);
        return new TokenBuckets(allowance, 1);
    }

    private static int take(TokenBuckets buckets, long key, int tokens, long nowNanos) {
        var claim = new TokenClaim();
        claim.want(buckets, key, tokens);
        return claim.look(nowNanos) == 0 && claim.take() ? tokens : 0;
    }

    private static TokenAmounts recover(TokenBuckets buckets, long nowNanos) {
        return new BucketBalances(buckets, nowNanos).recoverExpired();
    }

    @Test
    void theTokensOfAnExpiredLeaseAreRecoveredOnce() {
        TokenBuckets buckets = leased();
        take(buckets, /* key= */ 1, 20, 0);

        assertThat(recover(buckets, EXPIRY_NANOS - 1).isEmpty()).isTrue();
        TokenAmounts recovered = recover(buckets, EXPIRY_NANOS);

        assertThat(recovered.others()).isEqualTo(29);
        assertThat(recovered.get(1)).isEqualTo(9);
        assertThat(recover(buckets, EXPIRY_NANOS).isEmpty()).isTrue();
    }

    @Test
    void aRequestWithAnEarlierTimeCannotTakeRecoveredTokens() {
        TokenBuckets buckets = leased();
        recover(buckets, EXPIRY_NANOS);

        assertThat(take(buckets, /* key= */ 1, 2, EXPIRY_NANOS - 1)).isZero();
    }

    @HegelTest
    void noKeyRecoversUsedTokensEvenIfItHasLostItsPlace(TestCase tc) {
        TokenBuckets buckets = leased();
        var used = new int[2 * PLACES + 1];
        for (int key = 1; key <= PLACES; key++) {
            used[key] = take(buckets, key, tc.draw(integers(1, BURST), "tokens"), 0);
        }
        for (int i = tc.draw(integers(0, PLACES), "late requests"); i > 0; i--) {
            take(buckets, tc.draw(integers(1, 2 * PLACES), "key"), 1, EXPIRY_NANOS);
        }

        TokenAmounts recovered = recover(buckets, EXPIRY_NANOS);

        // Late requests take the one token that remains in the bucket.
        for (int key = 1; key < used.length; key++) {
            assertThat(recovered.get(key)).as("key %d", key).isLessThanOrEqualTo(Math.max(0, BURST - 1 - used[key]));
        }
    }
}
