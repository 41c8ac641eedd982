package io.headgate.bench.harness;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;

/**
 * Divides a benchmark round into short time slices in which the subjects alternate. On a virtual machine the cost of an
 * operation varies by a fifth from second to second; subjects that alternate several times per second see the same
 * conditions.
 *
 * @param count turns of each subject
 * @param nanos how long each lasts
 */
public record TimeSlices(int count, long nanos) {
    private static final int PER_SECOND = 10;

    /** So many seconds for each subject, a tenth at a time. */
    public static TimeSlices shortOnes(int seconds) {
        return new TimeSlices(seconds * PER_SECOND, TimeUnit.SECONDS.toNanos(1) / PER_SECOND);
    }

    /** So many seconds for each subject, in one piece. */
    public static TimeSlices one(int seconds) {
        return new TimeSlices(1, TimeUnit.SECONDS.toNanos(seconds));
    }

    /** One subject's part of a round. */
    public interface Taker extends AutoCloseable {
        void takeTurn(long nanos) throws IOException, InterruptedException;

        /** Of all its turns. */
        RoundMeasurement measurement() throws IOException;

        @Override
        void close() throws IOException;
    }

    /** Makes a subject ready for its first turn. */
    public interface Opening<S> {
        Taker open(S subject) throws IOException;
    }

    /**
     * A round of all, whose measurements are in their order. That of the turns changes, or what happens once a second
     * would meet the same one every time.
     */
    public <S> List<RoundMeasurement> measure(List<S> subjects, Opening<S> opening, long seed)
            throws IOException, InterruptedException {
        var takers = new ArrayList<Taker>();
        try {
            for (var subject : subjects) {
                takers.add(opening.open(subject));
            }
            var order = new ArrayList<>(takers);
            var random = new Random(seed);
            for (int turn = 0; turn < count; turn++) {
                for (var taker : order) {
                    taker.takeTurn(nanos);
                }
                Collections.shuffle(order, random);
            }
            var measurements = new ArrayList<RoundMeasurement>();
            for (var taker : takers) {
                measurements.add(taker.measurement());
            }
            return measurements;
        } finally {
            for (var taker : takers) {
                taker.close();
            }
        }
    }
}
