package io.headgate.rollout.split;

import static io.headgate.rollout.split.CanaryTestbed.responses;
import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.configuration.rollout.RolloutSignal;
import io.headgate.rollout.split.BackendCanary.State;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

final class CanaryMachineTest {
    private static final PoolCounts GOOD = responses(100, 0);
    private static final PoolCounts BROKEN = responses(100, 100);

    private final CanaryTestbed bed = new CanaryTestbed(List.of(10, 50));

    @Test
    void aHealthyCanaryPassesEachStepAfterItsBakeTime() {
        assertThat(bed.run(60, GOOD, GOOD).percent()).isEqualTo(10);
        assertThat(bed.run(2, GOOD, GOOD).percent()).isEqualTo(50);
        assertThat(bed.run(58, GOOD, GOOD).percent()).isEqualTo(50);
        assertThat(bed.run(2, GOOD, GOOD).words()).isEqualTo("canary next is promoted and gets all clients");
    }

    static Stream<Arguments> harms() {
        return Stream.of(
                Arguments.of(RolloutSignal.SERVER_ERRORS, BROKEN),
                Arguments.of(
                        RolloutSignal.CLIENT_ERRORS, new PoolCounts(0, 100, 0, 0, 0, 0, GOOD.buckets(), GOOD.open())),
                Arguments.of(RolloutSignal.NOT_FOUND, new PoolCounts(0, 0, 100, 0, 0, 0, GOOD.buckets(), GOOD.open())),
                Arguments.of(RolloutSignal.REDIRECTS, new PoolCounts(0, 0, 0, 100, 0, 0, GOOD.buckets(), GOOD.open())),
                Arguments.of(RolloutSignal.RETRIES, new PoolCounts(0, 0, 0, 0, 50, 0, GOOD.buckets(), GOOD.open())),
                Arguments.of(
                        RolloutSignal.LATENCY,
                        new PoolCounts(0, 0, 0, 0, 0, 0, CanaryTestbed.inBucket(9, 100), GOOD.open())),
                Arguments.of(
                        RolloutSignal.LATENCY,
                        new PoolCounts(0, 0, 0, 0, 0, 0, GOOD.buckets(), CanaryTestbed.inBucket(9, 50))),
                Arguments.of(RolloutSignal.LATENCY, new PoolCounts(0, 0, 0, 0, 0, 50, GOOD.buckets(), GOOD.open())));
    }

    @ParameterizedTest
    @MethodSource("harms")
    void eachSignalFailsACanaryUnlessItIsIgnored(RolloutSignal signal, PoolCounts harmful) {
        BackendCanary failed = bed.run(12, responses(900, 0), harmful);

        assertThat(failed.state()).isEqualTo(State.FAILED);
        assertThat(failed.percent()).isZero();
        assertThat(failed.evidence()).extracting(CanaryEvidence::signal).containsExactly(signal);
        assertThat(new CanaryTestbed(List.of(10), signal)
                        .run(62, responses(900, 0), harmful)
                        .state())
                .isEqualTo(State.PROMOTED);
    }

    @Test
    void errorsThatAreTooSparseForAnAlarmHoldTheStepUntilTheyEnd() {
        for (int second = 0; second < 30; second++) {
            bed.run(1, responses(1, 0), responses(1, second % 4 == 0 ? 1 : 0));
        }
        assertThat(bed.run(36, responses(1, 0), responses(2, 0)).words())
                .isEqualTo("canary next holds at 10%: it has had more 5xx responses than api");
        assertThat(bed.run(4, GOOD, GOOD).percent()).isEqualTo(50);
    }

    @Test
    void withoutRequestsItHoldsAndExplains() {
        assertThat(bed.run(600, GOOD, PoolCounts.ZERO).words())
                .startsWith("canary next holds at 10%: it has had fewer than 20");
        assertThat(bed.run(2, GOOD, GOOD).words()).isEqualTo("canary next is at 50%");
    }

    @Test
    void withoutRequestsToTheOldPoolItHolds() {
        assertThat(bed.run(100, PoolCounts.ZERO, GOOD).words()).contains("holds at 10%: api has had too few requests");
    }

    @Test
    void aDeadCanaryFailsAlthoughTheOldPoolServesItsClients() {
        bed.run(30, GOOD, GOOD);

        assertThat(bed.run(10, GOOD, PoolCounts.ZERO, CanaryHealth.DOWN).evidence())
                .extracting(CanaryEvidence::words)
                .containsExactly("pool next: health: all endpoints are unhealthy or ejected");
    }

    @Test
    void aDrainedCanaryDoesNotPassOnItsEarlierRequests() {
        bed.run(10, GOOD, GOOD);

        assertThat(bed.run(300, GOOD, PoolCounts.ZERO, CanaryHealth.UNAVAILABLE).words())
                .contains("holds at 10%: its pool has no");
    }

    @Test
    void oneNodeOfThreeCannotFailACanaryByItsHealthChecks() {
        assertThat(CanaryHealth.ofNodes(List.of(CanaryHealth.DOWN, CanaryHealth.AVAILABLE, CanaryHealth.AVAILABLE)))
                .isEqualTo(CanaryHealth.UNAVAILABLE);
    }

    @Test
    void aSharedOutageNeitherPassesNorFailsAStep() {
        bed.run(30, GOOD, GOOD);

        assertThat(bed.run(300, BROKEN, BROKEN).words()).contains("holds at 10%: most requests to api fail");
    }

    @Test
    void aScannerThatSticksToTheCanaryDoesNotFailIt() {
        var scanned = new PoolCounts(0, 0, 500, 0, 0, 0, CanaryTestbed.inBucket(CanaryTestbed.FAST, 600), GOOD.open());

        assertThat(bed.run(62, responses(900, 0), scanned).percent()).isEqualTo(50);
    }

    @Test
    void aPausedCanaryStaysButCanStillFail() {
        bed.canary = bed.canary.with(State.PAUSED, 10, "");

        assertThat(bed.run(300, GOOD, GOOD).words()).isEqualTo("canary next is paused at 10%");
        assertThat(bed.run(16, GOOD, BROKEN).state()).isEqualTo(State.FAILED);
    }

    @Test
    void aNewLeaderWatchesTheStepFromItsStart() {
        bed.run(50, GOOD, GOOD);
        bed.machine = new CanaryMachine();

        assertThat(bed.run(60, GOOD, GOOD).percent()).isEqualTo(10);
        assertThat(bed.run(2, GOOD, GOOD).percent()).isEqualTo(50);
    }
}
