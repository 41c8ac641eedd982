package io.headgate.dns.measured;

import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.dns.measured.SimulatedDay.Outcome;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class SimulatedDayTest {
    private static final int NETWORKS = 300;

    @Test
    @Tag("exhaustive")
    void aMeasuredMapIsNearTheOptimumWithoutOverloadOrOscillation() {
        var day = new SimulatedDay(NETWORKS, /* seed= */ 1, /* isMeasured= */ true);
        Outcome measured = day.run();
        assertThat(measured.meanMillis()).isLessThan(1.1 * measured.optimumMillis());
        assertThat(measured.overload()).isLessThan(0.005);
        assertThat(day.world().rejections).isEmpty();

        day.setHour(20);
        double _ = day.world().run(Duration.ofHours(1));
        assertThat(day.world().run(Duration.ofHours(1)))
                .as("share moved in an hour")
                .isLessThan(0.05);
    }

    @Test
    void theSameDayOverloadsAGeographicMap() {
        Outcome geographic = new SimulatedDay(NETWORKS, /* seed= */ 1, /* isMeasured= */ false).run();
        assertThat(geographic.overload()).isGreaterThan(0.03);
    }
}
