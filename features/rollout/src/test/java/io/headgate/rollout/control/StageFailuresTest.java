package io.headgate.rollout.control;

import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.configuration.rollout.RolloutSignal;
import io.headgate.rollout.analysis.FailureTally;
import io.headgate.rollout.analysis.SignalReading;
import java.util.List;
import org.junit.jupiter.api.Test;

final class StageFailuresTest {
    private static final List<SignalReading> ABANDONED =
            List.of(SignalReading.of("route", RolloutSignal.LATENCY, FailureTally.FAILING));

    private final StageFailures failures = new StageFailures();

    @Test
    void anAbandonedRequestCountsOnlyIfNoneHasSucceeded() {
        failures.add(ABANDONED, /* isCandidate= */ true);

        assertThat(failures.worst(/* hasSuccesses= */ false)).hasSize(1);
        assertThat(failures.worst(/* hasSuccesses= */ true)).isEmpty();
    }

    @Test
    void aRouteWhoseClientsAlwaysGiveUpDoesNotCount() {
        failures.add(ABANDONED, /* isCandidate= */ false);
        failures.add(ABANDONED, /* isCandidate= */ true);

        assertThat(failures.worst(/* hasSuccesses= */ false)).isEmpty();
    }
}
