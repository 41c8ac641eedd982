package io.headgate.autoscale.actuator;

import static io.headgate.property.Generators.booleans;
import static io.headgate.property.Generators.enums;
import static io.headgate.property.Generators.integers;
import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.autoscale.actuator.ReplicaProcessPolicy.Action;
import io.headgate.autoscale.actuator.ReplicaProcessPolicy.Goal;
import io.headgate.autoscale.actuator.ReplicaProcessPolicy.Liveness;
import io.headgate.autoscale.actuator.ReplicaProcessPolicy.Observation;
import io.headgate.autoscale.actuator.ReplicaProcessPolicy.Stage;
import io.headgate.property.HegelTest;
import io.headgate.property.TestCase;
import org.junit.jupiter.api.Test;

class ReplicaProcessPolicyTest {
    private static final long MILLI = 1_000_000;
    private static final long SECOND = 1_000 * MILLI;
    private static final long GRACE = 50 * MILLI;

    @Test
    void anAdoptedReplicaIsNotStoppedUnderTheRequestsOfTheOldProcess() {
        var policy = new ReplicaProcessPolicy(GRACE, SECOND, /* isRunning= */ true, 0);
        var used = new Observation(Liveness.ALIVE, /* answers= */ true, /* isUsed= */ true);
        var idle = new Observation(Liveness.ALIVE, /* answers= */ true, /* isUsed= */ false);

        assertThat(policy.step(used, Goal.END, 0)).isEqualTo(Action.NOTHING);
        assertThat(policy.step(used, Goal.END, SECOND)).isEqualTo(Action.NOTHING);
        assertThat(policy.step(idle, Goal.END, 2 * SECOND)).isEqualTo(Action.TERMINATE);
    }

    /** The replica ignores SIGTERM, may exit or leave orphans at any time, and its clients come and go. */
    @HegelTest
    void noReplicaIsStartedTwiceLeakedOrStoppedUnderItsClients(TestCase tc) {
        var policy = new ReplicaProcessPolicy(GRACE, SECOND, /* isRunning= */ false, 0);
        Liveness liveness = Liveness.EXITED;
        long nowNanos = 0;
        for (int step = 0; step < 80; step++) {
            nowNanos += tc.draw(integers(0, 2_000)) * MILLI;
            liveness = switch (tc.draw(integers(0, 14))) {
                case 0 -> Liveness.EXITED;
                case 1 -> liveness == Liveness.ALIVE ? Liveness.ORPHANS : liveness;
                default -> liveness;
            };
            boolean isUsed = tc.draw(booleans());
            boolean hasClients = policy.stage() == Stage.LEAVING && liveness == Liveness.ALIVE && isUsed;
            Action action = policy.step(
                    new Observation(liveness, tc.draw(booleans()), isUsed), tc.draw(enums(Goal.class)), nowNanos);
            switch (action) {
                case START -> assertThat(liveness).isEqualTo(Liveness.EXITED);
                case TERMINATE -> {
                    assertThat(liveness).isNotEqualTo(Liveness.EXITED);
                    assertThat(hasClients && nowNanos < 60 * SECOND)
                            .as("stopped under its clients")
                            .isFalse();
                }
                case ABANDON -> throw new AssertionError("SIGKILL worked");
                case KILL, NOTHING -> {}
            }
            liveness = after(action, liveness);
        }
        for (int step = 0; step < 200 && policy.stage() != Stage.GONE; step++) {
            nowNanos += SECOND;
            Action action = policy.step(new Observation(liveness, true, /* isUsed= */ true), Goal.END, nowNanos);
            liveness = after(action, liveness);
        }
        assertThat(policy.stage()).isEqualTo(Stage.GONE);
        assertThat(liveness).isEqualTo(Liveness.EXITED);
    }

    private static Liveness after(Action action, Liveness before) {
        return action == Action.START ? Liveness.ALIVE : action == Action.KILL ? Liveness.EXITED : before;
    }

    @Test
    void anOrphanThatCannotBeKilledDoesNotPreventTheRestart() {
        var policy = new ReplicaProcessPolicy(GRACE, SECOND, /* isRunning= */ true, 0);
        var orphans = new Observation(Liveness.ORPHANS, /* answers= */ false, /* isUsed= */ false);
        assertThat(policy.step(orphans, Goal.SERVE, 0)).isEqualTo(Action.TERMINATE);
        assertThat(policy.step(orphans, Goal.SERVE, SECOND)).isEqualTo(Action.KILL);
        assertThat(policy.step(orphans, Goal.SERVE, 30 * SECOND)).isEqualTo(Action.NOTHING);
        assertThat(policy.step(orphans, Goal.SERVE, 31 * SECOND)).isEqualTo(Action.ABANDON);
        assertThat(policy.stage()).isEqualTo(Stage.PAUSED);
    }
}
