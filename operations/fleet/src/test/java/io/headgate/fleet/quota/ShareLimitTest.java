package io.headgate.fleet.quota;

import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.limit.Claims;
import io.headgate.limit.Share;
import io.headgate.limit.Tokens;
import java.util.Collections;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;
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
    void aClientIsToldToRetrySoonWhileTheNodeCannotHoldAToken() {
        long day = TimeUnit.DAYS.toNanos(1);
        assertThat(limit.retryNanos(CLIENT, day, 0)).as("no share").isEqualTo(3 * SECOND);

        use(new SharePart(1, 1), Map.of(), 0);
        assertThat(limit.retryNanos(CLIENT, day, 0)).as("less than a token").isEqualTo(3 * SECOND);

        use(new SharePart(SharePart.WHOLE, SharePart.WHOLE), Map.of(), 0);
        assertThat(limit.retryNanos(CLIENT, day, 0)).as("the whole limit").isEqualTo(day);
    }

    @Test
    void tokensThatArriveBeforeTheirLimitIsConfiguredAreKept() {
        var limits = new ShareLimits();
        var share = new ShareOfLimit(SharePart.NONE, HALF, new TreeMap<>());
        var delivery = new ShareDelivery(TokenParcel.of(Tokens.of(0.5)), false, new TreeMap<>());
        limits.adopt(
                new ShareNode.Effect.Adopt(
                        new ShareNode.Effect.Use(new TreeMap<>(Map.of("api", share)), 1_000 * SECOND),
                        new TreeMap<>(Map.of("api", delivery)),
                        /* mayRelease= */ true),
                0);

        limits.set(Map.of("api", limit), 0);

        assertThat(admitted(CLIENT, 50, 0)).isEqualTo(10);
    }

    @Test
    void aKeyThatFoundNoPlaceInTheTableIsNotSavedAsUnused() {
        use(HALF, Map.of(), 0);
        for (long key = 1; key <= 5_000; key++) {
            admitted(key * 0x9e3779b97f4a7c15L, 10, 100 * SECOND);
        }

        Tokens saved = limit.tokens(100 * SECOND);

        assertThat(LongStream.rangeClosed(1, 5_000)
                        .mapToDouble(key -> saved.get(key * 0x9e3779b97f4a7c15L))
                        .max())
                .hasValue(0);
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
