package io.headgate.bench.harness;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;

/**
 * Measures several running subjects: a warm-up for each, then rounds in which they alternate in {@link TimeSlices}, so
 * that a slow period of the machine affects all of them.
 *
 * @param count rounds that are figures
 * @param seconds load of one round
 */
public record RoundRunner(BenchArguments arguments, int count, int seconds) {
    /** Options that this class knows. */
    static final Set<String> OPTIONS = Set.of("rounds", "seconds", "warmup");

    public static RoundRunner of(BenchArguments arguments) {
        return new RoundRunner(
                arguments,
                arguments.number("rounds", /* minimum= */ 1, 3),
                arguments.number("seconds", /* minimum= */ 1, 8));
    }

    /** What can be put under load for some seconds. */
    public interface Measured {
        BenchSubject contender();

        /** Has it alone under the load, for no figure. */
        void warmUp(int seconds) throws IOException, InterruptedException;
    }

    /** One round of all that run; rounds count from 1. */
    public interface RoundOfAll {
        List<RoundMeasurement> measure(int round, int seconds) throws IOException, InterruptedException;
    }

    /** One row. */
    public List<RoundMeasurement> interleave(String row, List<? extends Measured> running, RoundOfAll all)
            throws IOException, InterruptedException {
        for (var each : running) {
            int warmUp = arguments.number(
                    "warmup", /* minimum= */ 1, each.contender().warmUpSeconds());
            BenchProgress.say(row + " " + each.contender().name() + " warms up for " + warmUp + " s");
            // As the rounds go: what java has compiled before the first connection ends is compiled anew after it.
            for (int left = warmUp; left > 0; left -= seconds) {
                each.warmUp(Math.min(left, seconds));
            }
        }
        var measurements = new ArrayList<RoundMeasurement>();
        for (int round = 1; round <= count; round++) {
            for (var measurement : all.measure(round, seconds)) {
                BenchProgress.say(String.format(
                        Locale.ROOT,
                        "%s %s round %d of %d: %.2f µs of CPU each, %.0f/s%s",
                        row,
                        measurement.subject(),
                        round,
                        count,
                        measurement.cpuMicros(),
                        measurement.load().requestsPerSecond(),
                        measurement.isFigure() ? "" : ", void: " + measurement.problems()));
                measurements.add(measurement);
            }
        }
        return measurements;
    }
}
