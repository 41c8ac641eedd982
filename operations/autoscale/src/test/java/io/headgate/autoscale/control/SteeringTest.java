package io.headgate.autoscale.control;

import static io.headgate.property.Generators.booleans;
import static io.headgate.property.Generators.integers;
import static io.headgate.property.Generators.sampledFrom;
import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.autoscale.control.Order.Stage;
import io.headgate.property.HegelTest;
import io.headgate.property.TestCase;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

class SteeringTest {
    private static final long SECOND = 1_000;

    private static final Plan COMMAND = Plans.of(
            "min-replicas: 1, max-replicas: 9, replica: { requests: 5 }, actuator: { exec: { command: [resize] } }");

    private static final Plan LOCAL = Plans.of(
            "min-replicas: 0, max-replicas: 9, replica: { requests: 5 }, actuator: { local: { command: [serve] } }");

    private static Order settled(int size, Plan plan) {
        return Order.first(size, plan, 0);
    }

    private static Order next(Order order, int needed, Standing standing, Plan plan, long seconds) {
        return Steering.next(order, new Need(needed, "why"), standing, plan, "n1", seconds * SECOND);
    }

    /** Whatever is needed, and whatever comes of it. */
    @HegelTest
    void oneChangeFollowsTheOtherAndNoneLeavesTheBounds(TestCase tc) {
        Plan plan = tc.draw(booleans()) ? COMMAND : LOCAL;
        int least = plan.config().least();
        Order order = settled(Math.max(1, least), plan);
        long seconds = 0;
        for (int step = 0; step < 60; step++) {
            seconds += tc.draw(integers(0, 400));
            Standing standing =
                    tc.draw(sampledFrom(List.of(Standing.WORKING, Standing.DONE, new Standing.Failed("broken"))));
            Order after = next(order, tc.draw(integers(least, plan.config().most())), standing, plan, seconds);
            assertThat(after.size()).isBetween(least, plan.config().most());
            assertThat(after.number()).isBetween(order.number(), order.number() + 1);
            if (after.number() > order.number() && order.stage() == Stage.GROWING) {
                assertThat(standing)
                        .as("an order that is under way is left alone")
                        .isNotEqualTo(Standing.DONE);
                assertThat(after.failures()).as("it was undone, or given again").isPositive();
            }
            order = after;
        }
    }

    @Test
    void aChangeThatDoesNotBecomeReadyIsUndoneAndTriedAgainLater() {
        Order grown = next(settled(2, COMMAND), 5, Standing.DONE, COMMAND, 10);
        assertThat(grown.stage()).isEqualTo(Stage.GROWING);
        Order undone = next(
                grown, 5, Standing.WORKING, COMMAND, 10 + Duration.ofMinutes(5).toSeconds());
        assertThat(undone.size()).isEqualTo(2);
        assertThat(undone.problem()).contains("not ready within 5m");
        Order back = next(undone, 5, Standing.DONE, COMMAND, 400);
        assertThat(back.stage()).isEqualTo(Stage.SETTLED);
        assertThat(next(back, 5, Standing.DONE, COMMAND, 429).number()).isEqualTo(back.number());
        assertThat(next(back, 5, Standing.DONE, COMMAND, 430).size()).isEqualTo(5);
    }

    @Test
    void aShrinkThatFailedIsOrderedAgainUntilItIsDone() {
        Order order = next(settled(5, COMMAND), 3, Standing.DONE, COMMAND, 10);
        order = next(order, 3, Standing.DONE, COMMAND, 40);
        Order failed = next(order, 3, new Standing.Failed("exit code 1"), COMMAND, 41);
        assertThat(failed.stage()).isEqualTo(Stage.SHRINKING);
        assertThat(failed.words()).isEqualTo("PROBLEM: exit code 1");
        assertThat(next(failed, 3, new Standing.Failed("exit code 1"), COMMAND, 70)
                        .number())
                .isEqualTo(order.number());
        Order again = next(failed, 3, new Standing.Failed("exit code 1"), COMMAND, 71);
        assertThat(again.number()).isEqualTo(order.number() + 1);
        assertThat(List.of(again.before(), again.size())).containsExactly(5, 3);
        Order done = next(again, 3, Standing.DONE, COMMAND, 72);
        assertThat(done.stage()).isEqualTo(Stage.SETTLED);
        assertThat(done.problem()).isNull();
        assertThat(next(again, 6, Standing.WORKING, COMMAND, 72).stage())
                .as("load that grows does not wait for it")
                .isEqualTo(Stage.GROWING);
    }

    @Test
    void ofReplicasThatNobodyChecksOnlyThoseAreInUseThatAreThere() {
        Order grown = next(settled(2, COMMAND), 5, Standing.DONE, COMMAND, 10);
        assertThat(grown.present()).isEqualTo(2);
        assertThat(next(grown, 5, Standing.DONE, COMMAND, 20).present()).isEqualTo(5);
    }

    @Test
    void replicasThatAreToStopKeepTheirClientsFirst() {
        Order leaving = next(settled(5, COMMAND), 3, Standing.DONE, COMMAND, 10);
        assertThat(leaving.stage()).isEqualTo(Stage.DRAINING);
        assertThat(leaving.inUse()).isEqualTo(5);
        assertThat(next(leaving, 3, Standing.DONE, COMMAND, 39).stage()).isEqualTo(Stage.DRAINING);
        assertThat(next(leaving, 3, Standing.DONE, COMMAND, 40).stage()).isEqualTo(Stage.SHRINKING);
        assertThat(next(leaving, 4, Standing.DONE, COMMAND, 20).size())
                .as("nothing has been stopped yet")
                .isEqualTo(5);
    }

    @Test
    void whoeverElseDecidesAboutTheSizeIsLeftAloneUntilTheConfigurationIsAnother() {
        Order stopped = next(settled(2, COMMAND), 5, new Standing.Contested("an HPA", 2), COMMAND, 10);
        assertThat(stopped.stage()).isEqualTo(Stage.STOPPED);
        assertThat(next(stopped, 5, Standing.DONE, COMMAND, 9_999)).isEqualTo(stopped.wanting(5));
        Plan other = Plans.of("max-replicas: 8, replica: { requests: 5 }, actuator: { exec: { command: [resize] } }");
        assertThat(next(stopped, 5, Standing.DONE, other, 9_999).stage()).isEqualTo(Stage.SETTLED);
        Order resumed = next(stopped, 5, new Standing.Contested("somebody", 3), other, 9_999);
        assertThat(resumed.stage()).isEqualTo(Stage.SETTLED);
        assertThat(resumed.size()).as("what was left there").isEqualTo(3);
    }
}
