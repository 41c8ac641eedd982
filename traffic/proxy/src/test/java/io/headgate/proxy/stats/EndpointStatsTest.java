package io.headgate.proxy.stats;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Objects;
import org.junit.jupiter.api.Test;

class EndpointStatsTest {
    @Test
    void aWorkerKeepsNoAttemptsAfterAMoveAndACopyDoesNotChange() {
        var worker = new EndpointStats();
        var total = new EndpointStats();
        var copy = new EndpointStats();

        worker.attemptEnded(200, false, 1);
        worker.moveCountersTo(total);
        total.copyCountersTo(copy);
        assertThat(worker.attempts()).isNull();

        worker.attemptEnded(200, false, 1);
        worker.moveCountersTo(total);
        assertThat(Objects.requireNonNull(total.attempts()).responses(2)).isEqualTo(2);
        assertThat(Objects.requireNonNull(copy.attempts()).responses(2)).isEqualTo(1);
    }
}
