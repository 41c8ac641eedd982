package io.headgate.fleet;

import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.limit.Claims;
import io.headgate.limit.Share;
import java.util.Collections;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** A limit as one node applies it, at chosen times. */
class ShareLimitTest {
    private static final long SECOND = TimeUnit.SECONDS.toNanos(1);
    private static final long CLIENT = -5;
    private static final long OTHER = 7;
    private static final SharePart HALF = new SharePart(SharePart.WHOLE / 2, SharePart.WHOLE / 2);

    private final ShareLimit limit = new ShareLimit(new Share(10, 20), ShareLimit.Away.HOLD, 100, 0);
    private final Claims claims = new Claims();

    private int admitted(long key, int requests, long nowNanos) {
        int admitted = 0;
        for (int i = 0; i < requests; i++) {
            claims.clear();
            claims.add(limit.buckets(key), key, 1);
            boolean isAdmitted = claims.take(nowNanos) < 0;
            limit.count(key, isAdmitted, nowNanos);
            admitted += isAdmitted ? 1 : 0;
        }
        return admitted;
    }

    private void use(SharePart rest, Map<String, SharePart> keys, long nowNanos) {
        limit.use(new ShareOfLimit(SharePart.NONE, rest, new TreeMap<>(keys)), 1_000 * SECOND, nowNanos);
    }

    @Test
    void aNodeThatHasNothingYetAdmitsNothing() {
        assertThat(admitted(CLIENT, 3, SECOND)).isZero();
    }

    @Test
    void everyKeyHasThePartOfItsOwn() {
        use(HALF, Map.of(), 0);

        assertThat(admitted(CLIENT, 50, 100 * SECOND)).isEqualTo(10);
        assertThat(admitted(OTHER, 50, 100 * SECOND)).isEqualTo(10);
    }

    /** Its bucket among the others is full, but it has had a share of its own meanwhile. */
    @Test
    void aKeyThatIsNegotiatedAndLikeAnyOtherAgainHasNoSecondBurst() {
        use(HALF, Map.of(), 0);
        assertThat(admitted(CLIENT, 1, 100 * SECOND)).isEqualTo(1);
        use(HALF, Map.of(ShareLimit.text(CLIENT), HALF), 100 * SECOND);
        assertThat(admitted(CLIENT, 50, 100 * SECOND)).as("keeps its tokens").isEqualTo(9);
        assertThat(admitted(CLIENT, 50, 200 * SECOND)).isEqualTo(10);

        use(HALF, Map.of(), 200 * SECOND);

        assertThat(admitted(CLIENT, 50, 200 * SECOND)).isZero();
        assertThat(admitted(OTHER, 50, 200 * SECOND)).isEqualTo(10);
    }

    /** Within a quarter of an hour, in which a thousandth is nine requests. */
    @Test
    void aFastClockAdmitsNoMoreThanTheLimit() {
        use(new SharePart(SharePart.WHOLE, SharePart.WHOLE), Map.of(), 0);
        long endNanos = 900 * SECOND;
        int admitted = 0;

        for (long trueNanos = 0; trueNanos < endNanos; trueNanos += SECOND) {
            long shownNanos = trueNanos + trueNanos / 1_000_000 * ShareNode.DRIFT_PPM;
            limit.use(
                    new ShareOfLimit(
                            SharePart.NONE,
                            new SharePart(SharePart.WHOLE, SharePart.WHOLE),
                            Collections.emptySortedMap()),
                    shownNanos + SECOND * 10,
                    shownNanos);
            admitted += admitted(CLIENT, 15, shownNanos);
        }

        // The bucket has begun empty, so there is no burst to hide it.
        assertThat(admitted).isBetween(10 * 900 - 20, 10 * 900);
    }

    @Test
    void whatIsRefusedIsWanted() {
        use(HALF, Map.of(), 0);
        limit.wanted(99 * SECOND);
        admitted(CLIENT, 40, 100 * SECOND);

        assertThat(limit.wanted(101 * SECOND))
                .hasEntrySatisfying(
                        ShareLimit.text(CLIENT), wanted -> assertThat(wanted).isGreaterThan(SharePart.WHOLE));
        assertThat(limit.wanted(200 * SECOND)).isEmpty();
    }
}
