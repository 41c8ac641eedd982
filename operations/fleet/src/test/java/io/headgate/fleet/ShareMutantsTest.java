package io.headgate.fleet;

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
 * Whether the simulation would notice if something that keeps the limit was left out of the code. Each mutant is a
 * class of this package with one change in its text, compiled anew, under which some run of {@link ShareFaults} has to
 * admit too much.
 */
@Execution(ExecutionMode.CONCURRENT)
@Tag("exhaustive")
class ShareMutantsTest {
    private static final int RUNS = 40;

    enum Change {
        OLDER_SHARES_DO_NOT_COUNT("ShareGiven", "confirmed >= version ? given :", "true ? given :"),
        WHAT_IS_UNCONFIRMED_IS_FORGOTTEN("ShareGiven", "still.put(name, used);", ""),
        SHARES_MOVE_BEFORE_LEASES_END("ShareGiven", "with != 0 && with == lease ? most :", "false ? most :"),
        SHARES_ARE_GIVEN_TWICE("ShareColumn", "whole - Arrays.stream(inUse).sum()", "whole"),
        FLOORS_ARE_NOT_KEPT_FREE(
                "ShareDivider", "leftBy(reserved.most(sum(floorsInUse)))", "leftBy(new SharePart(FLOOR_RATE / 4, 0))"),
        SHARES_OUTLIVE_THE_LEASE("ShareNode", "isHeld ? untilNanos : nowNanos", "nowNanos + FLOOR_NANOS"),
        LEASES_COUNT_FROM_THE_ANSWER("ShareNode", "nowNanos + leftNanos -", "nowNanos + 2 * ttlNanos -"),
        SHARES_ARE_THOSE_OF_ANY_LEASE("ShareNode", "lease == given.lease() &&", ""),
        NEWS_IS_CONFIRMED_BUT_NOT_USED(
                "ShareNode", "given = newest;\n                    effects.add(use(nowNanos));", "given = newest;"),
        A_NEW_BUCKET_IS_FULL("ShareLimit", "Allowance allowance = Allowance.empty(nowNanos);", """
                Allowance allowance = Allowance.full(whole, nowNanos);"""),
        BURSTS_ARE_NOT_DIVIDED("ShareLimit", "its.burst() * part.burst() / SharePart.WHOLE", "its.burst()");

        private final String type;
        private final String from;
        private final String to;

        Change(String type, String from, String to) {
            this.type = type;
            this.from = from;
            this.to = to;
        }

        Mutant mutant() throws IOException {
            return Mutant.of(Path.of("src/main/java/io/headgate/fleet", type + ".java"), from, to);
        }
    }

    @ParameterizedTest
    @EnumSource(Change.class)
    void everyMutantAdmitsTooMuchInSomeRun(Change change) throws Exception {
        var overshoot = change.mutant().load(ShareFaults.class).getDeclaredMethod("overshoot", int.class);
        overshoot.setAccessible(true);

        boolean isCaught = false;
        for (int run = 0; run < RUNS && !isCaught; run++) {
            isCaught = (double) overshoot.invoke(null, run) > 0;
        }

        assertThat(isCaught).isTrue();
    }

    @Test
    void theSameRunsAdmitNothingTooMuchWithoutAMutant() {
        assertThat(IntStream.range(0, RUNS).mapToDouble(ShareFaults::overshoot)).containsOnly(0.0);
    }
}
