package io.headgate.rollout.analysis;

import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.configuration.rollout.RolloutSignal;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class AnomalyDetectorTest {
    private final AnomalyDetector detector = new AnomalyDetector();

    private static SignalReading reading(RolloutSignal signal, long total, long failed) {
        return SignalReading.of("host", signal, new FailureTally(total, failed));
    }

    private void repeat(int seconds, SignalReading... readings) {
        IntStream.range(0, seconds).forEach(_ -> detector.step(List.of(readings), 1));
    }

    private void activateAfter(SignalReading... usual) {
        repeat(AnomalyDetector.LEARNING_SECONDS, usual);
        detector.serve(true);
    }

    private List<String> alarms() {
        return detector.anomalies().stream()
                .filter(anomaly -> anomaly.level() == SignalAnomaly.Level.ALARM)
                .map(SignalAnomaly::subject)
                .toList();
    }

    @Test
    void aShortBurstRaisesNoAlarmHoweverLargeItIs() {
        activateAfter(reading(RolloutSignal.SERVER_ERRORS, 100_000, 0));
        repeat(6, reading(RolloutSignal.SERVER_ERRORS, 100_000, 100_000));
        assertThat(alarms()).isEmpty();
        repeat(2, reading(RolloutSignal.SERVER_ERRORS, 100_000, 100_000));
        assertThat(alarms()).containsExactly("host");
    }

    @Test
    void aBurstInThePastDoesNotHideALaterRise() {
        repeat(3, reading(RolloutSignal.SERVER_ERRORS, 100, 50));
        repeat(7, reading(RolloutSignal.SERVER_ERRORS, 100, 0));
        detector.serve(true);
        repeat(10, reading(RolloutSignal.SERVER_ERRORS, 100, 3));
        assertThat(alarms()).containsExactly("host");
    }

    @Test
    void usualFailuresAreTolerated() {
        activateAfter(reading(RolloutSignal.SERVER_ERRORS, 100, 30));
        repeat(100, reading(RolloutSignal.SERVER_ERRORS, 100, 35));
        assertThat(alarms()).isEmpty();
    }

    @Test
    void clientErrorsCountOnlyIfTheyReplaceSuccesses() {
        activateAfter(reading(RolloutSignal.CLIENT_ERRORS, 100, 0));
        repeat(100, reading(RolloutSignal.CLIENT_ERRORS, 1_100, 1_000));
        assertThat(alarms()).isEmpty();
        repeat(15, reading(RolloutSignal.CLIENT_ERRORS, 100, 60));
        assertThat(alarms()).containsExactly("host");
    }

    @Test
    void aSmallRouteIsNotHiddenByItsHost() {
        activateAfter(reading(RolloutSignal.SERVER_ERRORS, 10_000, 0));
        repeat(
                15,
                reading(RolloutSignal.SERVER_ERRORS, 10_000, 2),
                new SignalReading("new", "host", "new", RolloutSignal.SERVER_ERRORS, new FailureTally(2, 2)));
        assertThat(alarms()).containsExactly("new");
    }

    @Test
    void aNewRouteMayTakeOverTheFailuresOfItsHost() {
        activateAfter(reading(RolloutSignal.SERVER_ERRORS, 100, 5));
        repeat(
                100,
                reading(RolloutSignal.SERVER_ERRORS, 100, 5),
                new SignalReading("new", "host", "new", RolloutSignal.SERVER_ERRORS, new FailureTally(5, 5)));
        assertThat(alarms()).isEmpty();
    }

    @Test
    void aCheckThatFailedBeforeCountsOnlyAfterItHasPassed() {
        SignalReading down = reading(RolloutSignal.HEALTH, 1, 1);
        activateAfter(down);
        repeat(100, down);
        assertThat(alarms()).isEmpty();
        repeat(30);
        repeat(8, down);
        assertThat(alarms()).containsExactly("host");
    }

    @Test
    void aRevertForgetsTheCandidatesFailures() {
        activateAfter(reading(RolloutSignal.SERVER_ERRORS, 100, 0));
        repeat(10, reading(RolloutSignal.SERVER_ERRORS, 100, 100));
        detector.serve(false);
        assertThat(detector.anomalies()).isEmpty();
    }
}
