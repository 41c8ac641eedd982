package io.headgate.ratelimit.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.property.Mutant;
import java.io.IOException;
import java.nio.file.Path;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Checks by mutation testing that the simulation detects the removal of code that enforces the limit. Each mutant is a
 * class of this package, recompiled with one change in its source, under which some run of {@link ShareFaults} or
 * {@link TokenFaults} must admit too many requests.
 */
@Execution(ExecutionMode.CONCURRENT)
@Tag("exhaustive")
class ShareMutantsTest {
    private static final int RUNS = 80;
    private static final int TOKEN_RUNS = 120;

    enum Change {
        OLDER_SHARES_DO_NOT_COUNT("ShareGrant", "confirmed >= version ? given :", "true ? given :"),
        WHAT_IS_UNCONFIRMED_IS_FORGOTTEN("ShareGrant", "still.put(name, used.beyond(given));", ""),
        SHARES_MOVE_BEFORE_LEASES_END("ShareGrant", "with != 0 && with == lease ? most :", "false ? most :"),
        SHARES_ARE_GIVEN_TWICE("ShareRebalancer", "whole - Arrays.stream(inUse).sum()", "whole"),
        FLOORS_ARE_NOT_KEPT_FREE("DivisionRound", "leftBy(reserved.most(sum(floorsInUse)))", "leftBy(floor)"),
        SHARES_OUTLIVE_THE_LEASE("ShareHolder", "isHeld ? untilNanos : nowNanos", "nowNanos + FLOOR_NANOS"),
        LEASES_COUNT_FROM_THE_ANSWER("ShareHolder", "nowNanos + leftNanos -", "nowNanos + 2 * ttlNanos -"),
        SHARES_ARE_THOSE_OF_ANY_LEASE("ShareHolder", "lease == given.lease() &&", ""),
        NEWS_IS_CONFIRMED_BUT_NOT_USED(
                "ShareHolder",
                "return List.of(new Effect.Adopt(use(nowNanos), given.deliveries(), mayRelease));",
                "break;"),
        A_NEW_BUCKET_IS_FULL(
                "ShareBuckets", "TokenAmounts.of(Math.max(0, tokens))", "TokenAmounts.of(share.burst() * scale)"),
        BURSTS_ARE_NOT_DIVIDED("GlobalLimit", "its.burst() * part.burst() / ShareFraction.WHOLE", "its.burst()"),
        A_GROWN_BUCKET_IS_FULL(
                "GlobalLimit", "delivery.tokens().tokens().min(after.minus(before))", "after.minus(before)"),
        RELEASED_TOKENS_ARE_ALSO_SAVED("GlobalLimit", "taken.minus(released.tokens())", "taken"),
        RELEASED_TOKENS_STAY_IN_THE_BUCKET(
                "GlobalLimit",
                "buckets.withdraw(toRelease(next, before, after, delivery, nowNanos), nowNanos)",
                "toRelease(next, before, after, delivery, nowNanos)"),
        A_RELEASE_IS_COLLECTED_AGAIN("TokenPool", " && isNew", ""),
        A_NEW_DIVIDER_COLLECTS_OLD_RELEASES(
                "TokenPool", "before = collected;", "before = collected == null ? Map.of() : collected;"),
        DELIVERED_TOKENS_STAY_IN_THE_POOL("TokenPool", "pool = pool.minus(delivered);", ""),
        EVERY_DELIVERY_IS_FULL("TokenPool", "growth > tokens ? tokens / growth : 1", "1"),
        A_LIMIT_IS_ALWAYS_NEW("ShareDivider", "!view.registry.limits().contains(limit.name)", "true"),
        SAVINGS_DO_NOT_DECAY("SavedTokens", "Math.max(0, nowNanos - sinceNanos)", "0"),
        SAVINGS_ARE_NOT_USED_UP("SavedTokens", "saved = saved.minus(moved);", ""),
        A_SNAPSHOT_DOES_NOT_AGE("GlobalLimit", "refill(ageNanos)", "refill(0)");

        private final String type;
        private final String from;
        private final String to;

        Change(String type, String from, String to) {
            this.type = type;
            this.from = from;
            this.to = to;
        }

        Mutant mutant() throws IOException {
            return Mutant.of(Path.of("src/main/java/io/headgate/ratelimit/share", type + ".java"), from, to);
        }
    }

    @ParameterizedTest
    @EnumSource(Change.class)
    void everyMutantAdmitsTooMuchInSomeRun(Change change) throws Exception {
        Mutant mutant = change.mutant();

        assertThat(isCaught(mutant.load(TokenFaults.class), TOKEN_RUNS)
                        || isCaught(mutant.load(ShareFaults.class), RUNS))
                .isTrue();
    }

    private static boolean isCaught(Class<?> faults, int runs) throws ReflectiveOperationException {
        var overshoot = faults.getDeclaredMethod("overshoot", int.class);
        overshoot.setAccessible(true);
        for (int run = 0; run < runs; run++) {
            if ((double) overshoot.invoke(null, run) > 0) {
                return true;
            }
        }
        return false;
    }

    @Test
    void theSameRunsAdmitNothingTooMuchWithoutAMutant() {
        assertThat(IntStream.range(0, RUNS).mapToDouble(ShareFaults::overshoot)).containsOnly(0.0);
        assertThat(IntStream.range(0, TOKEN_RUNS).mapToDouble(TokenFaults::overshoot))
                .containsOnly(0.0);
    }
}
