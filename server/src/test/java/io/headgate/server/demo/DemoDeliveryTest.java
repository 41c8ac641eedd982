package io.headgate.server.demo;

import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.server.testing.RunningStore;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Runs the delivery demo with its real node. */
@Tag("exhaustive")
@Tag("system-delivery")
final class DemoDeliveryTest {
    @Test
    void aSubscriberSlowsDownDiesAndRecoversAndNothingIsLost() {
        RunningStore.Run run = RunningStore.headgate("demo", "delivery", "--duration", "5s");

        assertThat(run.exitCode()).as(run.out() + run.err()).isZero();
        assertThat(run.out())
                .containsSubsequence("1. The subscriber is healthy", "2. It slows", "3. It dies", " down ", "4. It")
                .containsPattern("[1-9][0-9]* events were acknowledged, and the subscriber has them all: 0 lost");
    }
}
