package io.headgate.drill.run;

import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.failover.ReplicationStatus.Role;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.Test;

class DataStoreFailoverTest {
    private final PairedStore orders = new PairedStore("orders", "east", "west");
    private final DataStoreFailover moves = new DataStoreFailover(orders, "east", "west");
    private final Map<String, String> facts = new HashMap<>();

    private void done(StepOutcome outcome) {
        assertThat(outcome).isInstanceOf(StepOutcome.Done.class);
        facts.putAll(((StepOutcome.Done) outcome).facts());
    }

    private void promote() {
        done(moves.fence(DrillRunner.epoch(1, 1), /* isPresumedGone= */ false));
        done(moves.promote(DrillRunner.epoch(1, 2), facts, Duration.ZERO));
    }

    @Test
    void aPromotionOfWhichNobodyHasHeardIsPutBack() {
        promote();
        done(moves.demote(DrillRunner.epoch(1, 3), Map.of()));
        done(moves.unfence(DrillRunner.epoch(1, 4), /* isPresumedGone= */ false, facts));
        assertThat(orders.roles()).isEqualTo(Map.of("east", Role.PRIMARY, "west", Role.STANDBY));
    }

    @Test
    void whatWasPutBackIsPromotedAgainWhenThereIsNoWayBack() {
        promote();
        done(moves.demote(DrillRunner.epoch(1, 3), facts));
        done(moves.fence(DrillRunner.epoch(1, 4), /* isPresumedGone= */ false));
        done(moves.promote(DrillRunner.epoch(1, 5), facts, Duration.ZERO));
        assertThat(orders.roles()).isEqualTo(Map.of("east", Role.FENCED, "west", Role.PRIMARY));
    }

    @Test
    void aFailoverFromASiteThatFollowsIsPutBackAtOnce() {
        var wrong = new DataStoreFailover(orders, "west", "east");
        assertThat(wrong.fence(DrillRunner.epoch(1, 1), /* isPresumedGone= */ false)
                        .words())
                .contains("headgate drill failback");
        done(wrong.unfence(DrillRunner.epoch(1, 2), /* isPresumedGone= */ false, facts));
        assertThat(orders.roles()).isEqualTo(Map.of("east", Role.PRIMARY, "west", Role.STANDBY));
    }
}
