package io.headgate.limit;

import static io.headgate.property.Generators.integers;
import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.property.HegelTest;
import io.headgate.property.TestCase;
import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.Test;

class TokenBucketsTest {
    private static final long SECOND = 1_000_000_000L;

    private final TokenClaims claims = new TokenClaims();

    private boolean take(TokenBuckets buckets, long key, long nowNanos) {
        claims.clear();
        claims.add(buckets, key, 1);
        return claims.take(nowNanos) < 0;
    }

    private static long key(int number) {
        return new SecretHash(new byte[16]).begin().add(number).end();
    }

    /** The table is too small for all keys at once, so that places change hands all the time. */
    @HegelTest(testCases = 200)
    void aKeyHasTheSameBucketWhereverItStands(TestCase tc) {
        var allowance = BucketAllowance.full(new RateShare(2, tc.draw(integers(1, 4), "burst")), 0);
        var table = new TokenBuckets(allowance, 8);
        Map<Integer, TokenBuckets> alone = new HashMap<>();
        long now = 0;
        for (int i = 0; i < 200; i++) {
            now += tc.draw(integers(0, 4)) * SECOND / 8;
            int number = tc.draw(integers(0, 99));
            boolean expected = take(alone.computeIfAbsent(number, _ -> new TokenBuckets(allowance, 0)), 1, now);
            boolean taken = take(table, key(number), now);
            if (table.crowdedOut() > 0) {
                break;
            }
            assertThat(taken).as("request %d", i).isEqualTo(expected);
            table.checkInvariants();
        }
    }

    @Test
    void aBucketThatIsInUseIsNeverForgotten() {
        var buckets = new TokenBuckets(BucketAllowance.full(new RateShare(1, 2), 0), 8);
        assertThat(take(buckets, key(0), 0)).isTrue();
        assertThat(take(buckets, key(0), 0)).isTrue();
        int admitted = 0;
        for (int i = 1; i <= 1000; i++) {
            admitted += take(buckets, key(i), 0) ? 1 : 0;
        }
        assertThat(take(buckets, key(0), 0)).as("its tokens are used").isFalse();
        assertThat(admitted)
                .as("31 keys with a place, and 2 tokens for all others")
                .isEqualTo(33);
        assertThat(buckets.crowdedOut()).isEqualTo(969);
        assertThat(buckets.inUse(0)).as("with the shared one").isEqualTo(33);
        assertThat(buckets.inUse(2 * SECOND)).isZero();
        assertThat(take(buckets, key(1000), 3 * SECOND)).isTrue();
        assertThat(buckets.crowdedOut()).as("there is room again").isEqualTo(969);
    }

    @Test
    void aTableWithAllItsKeysCrowdsOutHardlyAny() {
        var buckets = new TokenBuckets(BucketAllowance.full(new RateShare(1, 2), 0), 1 << 17);
        for (int i = 0; i < 1 << 17; i++) {
            assertThat(take(buckets, key(i), 0)).isTrue();
        }
        assertThat(buckets.crowdedOut()).isLessThanOrEqualTo(2);
    }

    @Test
    void whatOneLimitRefusesUsesUpNoOther() {
        var many = new TokenBuckets(BucketAllowance.full(new RateShare(1, 3), 0), 8);
        var few = new TokenBuckets(BucketAllowance.full(new RateShare(0.5, 1), 0), 8);
        for (int i = 0; i < 5; i++) {
            claims.clear();
            claims.add(many, 1, 1);
            claims.add(few, 1, 1);
            assertThat(claims.take(0)).isEqualTo(i == 0 ? -1 : 1);
            assertThat(claims.waitNanos()).isEqualTo(i == 0 ? 0 : 2 * SECOND);
        }
        assertThat(take(many, 1, 0)).isTrue();
        assertThat(take(many, 1, 0)).isTrue();
        assertThat(take(many, 1, 0)).isFalse();
    }

    @Test
    void whatIsGivenBackCanBeTakenAgainUnlessItHasBeenRefilled() {
        var buckets = new TokenBuckets(BucketAllowance.full(new RateShare(1, 2), 0), 8);
        var claim = new TokenClaim();
        claim.want(buckets, 1, 2);
        assertThat(claim.look(0)).isZero();
        assertThat(claim.take()).isTrue();
        claim.giveBack(0);
        assertThat(claim.look(0)).isZero();
        assertThat(claim.take()).isTrue();

        // At 2 s the bucket is full again by itself: what is given back then would run over.
        assertThat(take(buckets, 1, 2 * SECOND)).isTrue();
        claim.giveBack(2 * SECOND);
        assertThat(take(buckets, 1, 2 * SECOND)).isTrue();
        assertThat(take(buckets, 1, 2 * SECOND)).isFalse();
    }

    @Test
    void whatWasUsedBeforeItWasThereIsOwedAndComesBack() {
        var buckets = new TokenBuckets(BucketAllowance.full(new RateShare(10, 5), 0), 8);
        var claim = new TokenClaim();
        claim.want(buckets, 1, 25);
        assertThat(claim.charge(60 * SECOND, 0)).as("the bucket holds it").isFalse();
        assertThat(claim.fullNanos(0)).isEqualTo(5 * SECOND / 2);
        assertThat(take(buckets, 1, 2 * SECOND)).isFalse();
        assertThat(take(buckets, 1, 2 * SECOND + SECOND / 10)).isTrue();

        claim.want(buckets, 2, 1_000);
        claim.charge(3 * SECOND, 0);
        claim.charge(3 * SECOND, 0);
        assertThat(take(buckets, 2, 3 * SECOND)).as("more than 3 s are owed").isFalse();
        assertThat(take(buckets, 2, 3 * SECOND + SECOND / 10)).isTrue();
    }

    @Test
    void whatIsThereIsChargedAsIfItWasTaken() {
        var buckets = new TokenBuckets(BucketAllowance.full(new RateShare(10, 5), 0), 8);
        var claim = new TokenClaim();
        claim.want(buckets, 1, 3);
        assertThat(claim.charge(SECOND, 0)).isTrue();
        assertThat(claim.left()).isEqualTo(2);
        assertThat(take(buckets, 1, 0)).isTrue();
        assertThat(take(buckets, 1, 0)).isTrue();
        assertThat(take(buckets, 1, 0)).isFalse();
    }
}
