package io.headgate.limit;

import static io.headgate.property.Generators.enums;
import static io.headgate.property.Generators.integers;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.within;

import io.headgate.limit.DeliveryPace.Mode;
import io.headgate.property.HegelTest;
import io.headgate.property.TestCase;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DeliveryPaceTest {
    private static final double MOST = 100;
    private static final DeliveryPace.Tuning HERMES = new DeliveryPace.Tuning(0.2, 0.01, 0.05, 1.0 / 60);
    private static final DeliveryPace LEAST = new DeliveryPace(Mode.NORMAL, HERMES.leastPerSecond());

    /** Every row of the published table, at its edges. */
    @ParameterizedTest
    @CsvSource({
        "NORMAL, 50, 99, 1, NORMAL, 60",
        "NORMAL, 50, 0, 0, NORMAL, 60",
        "NORMAL, 50, 98, 2, NORMAL, 50",
        "NORMAL, 50, 95, 5, NORMAL, 50",
        "NORMAL, 50, 94, 6, NORMAL, 40",
        "NORMAL, 50, 50, 50, NORMAL, 40",
        "NORMAL, 50, 49, 51, SLOW, 0.0166667",
        "NORMAL, 100, 100, 0, NORMAL, 100",
        "SLOW, 0.0166667, 0, 1, HEARTBEAT, 0.0166667",
        "SLOW, 0.0166667, 1, 0, NORMAL, 0.0166667",
        "SLOW, 0.0166667, 1, 1, SLOW, 0.0166667",
        "SLOW, 0.0166667, 0, 0, SLOW, 0.0166667",
        "HEARTBEAT, 0.0166667, 1, 0, SLOW, 0.0166667",
        "HEARTBEAT, 0.0166667, 0, 1, HEARTBEAT, 0.0166667",
        "HEARTBEAT, 0.0166667, 0, 0, HEARTBEAT, 0.0166667"
    })
    void thePaceFollowsWhatTheServiceAnswers(
            Mode mode, double rate, long successes, long failures, Mode next, double nextRate) {
        DeliveryPace after = new DeliveryPace(mode, rate).after(successes, failures, MOST, HERMES);
        assertThat(after.mode()).isEqualTo(next);
        assertThat(after.perSecond()).isCloseTo(nextRate, within(1e-6));
    }

    @Test
    void aServiceThatIsBackGetsNearlyAllAfterFourteenPeriods() {
        DeliveryPace pace = LEAST;
        for (int period = 1; period <= 14; period++) {
            assertThat(pace.perSecond()).isLessThan(0.95 * MOST);
            pace = pace.after(1, 0, MOST, HERMES);
        }
        assertThat(pace.perSecond()).isGreaterThan(0.95 * MOST);
    }

    @Test
    void theTuningReplacesEveryConstant() {
        var tuning = new DeliveryPace.Tuning(0.5, 0.1, 0.3, 2);
        var pace = new DeliveryPace(Mode.NORMAL, 50);
        assertThat(pace.after(90, 10, MOST, tuning).perSecond()).isEqualTo(75);
        assertThat(pace.after(70, 30, MOST, tuning).perSecond()).isEqualTo(50);
        assertThat(pace.after(69, 31, MOST, tuning).perSecond()).isEqualTo(25);
        assertThat(pace.after(0, 1, MOST, tuning).perSecond()).isEqualTo(2);
    }

    @HegelTest(testCases = 500)
    void aServiceNeverGetsMoreThanItMay(TestCase tc) {
        double most = tc.draw(integers(1, 1_000), "most") / 100.0;
        var pace = new DeliveryPace(tc.draw(enums(Mode.class), "mode"), tc.draw(integers(1, 1_000), "rate") / 10.0);
        DeliveryPace after = pace.after(
                tc.draw(integers(0, 1_000), "successes"), tc.draw(integers(0, 1_000), "failures"), most, HERMES);
        assertThat(after.perSecond()).isPositive().isLessThanOrEqualTo(most);
    }

    @Test
    void whatIsNoPaceIsRefused() {
        assertThatThrownBy(() -> new DeliveryPace(Mode.NORMAL, Double.NaN)).hasMessageContaining("expected: above 0");
        assertThatThrownBy(() -> LEAST.after(-1, 0, 1, HERMES)).hasMessageContaining("expected: 0 or more");
    }
}
