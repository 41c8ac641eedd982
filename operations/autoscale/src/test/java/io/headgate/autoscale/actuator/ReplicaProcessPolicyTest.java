package io.headgate.autoscale.actuator;

import static io.headgate.property.Generators.booleans;
import static io.headgate.property.Generators.enums;
import static io.headgate.property.Generators.integers;
import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.autoscale.actuator.ReplicaProcessPolicy.Action;
import io.headgate.autoscale.actuator.ReplicaProcessPolicy.Goal;
import io.headgate.autoscale.actuator.ReplicaProcessPolicy.Observation;
import io.headgate.autoscale.actuator.ReplicaProcessPolicy.Stage;
import io.headgate.property.HegelTest;
import io.headgate.property.TestCase;
import java.time.Duration;

class ReplicaProcessPolicyTest {
    private static final long MILLI = 1_000_000;
    private static final long GRACE = 50 * MILLI;

    /** A process that obeys, or does not, and whose clients come and go. */
    @HegelTest
    void noProcessIsStartedTwiceOrStoppedUnderItsClients(TestCase tc) {
        var policy = new ReplicaProcessPolicy(GRACE, Duration.ofSeconds(1).toNanos(), /* isRunning= */ false, 0);
        boolean isAlive = false;
        long nowNanos = 0;
        for (int step = 0; step < 80; step++) {
            nowNanos += tc.draw(integers(0, 2_000)) * MILLI;
            isAlive &= !tc.draw(integers(0, 9)).equals(0);
            boolean isUsed = tc.draw(booleans());
            boolean wasServing = policy.stage() == Stage.LEAVING;
            Action action = policy.step(
                    new Observation(isAlive, tc.draw(booleans()), isUsed), tc.draw(enums(Goal.class)), nowNanos);
            switch (action) {
                case START -> {
                    assertThat(isAlive).isFalse();
                    isAlive = true;
                }
                case TERMINATE -> {
                    assertThat(isAlive).isTrue();
                    assertThat(wasServing
                                    && isUsed
                                    && nowNanos < Duration.ofMinutes(1).toNanos())
                            .as("somebody still uses it")
                            .isFalse();
                }
                case KILL -> isAlive = false;
                case NOTHING -> {}
            }
        }
        for (int step = 0; step < 200 && policy.stage() != Stage.GONE; step++) {
            nowNanos += 1_000 * MILLI;
            Action action = policy.step(new Observation(isAlive, true, /* isUsed= */ true), Goal.END, nowNanos);
            isAlive = action == Action.START || (isAlive && action != Action.KILL);
        }
        assertThat(policy.stage()).as("whoever is to end does").isEqualTo(Stage.GONE);
        assertThat(isAlive).isFalse();
    }
}
