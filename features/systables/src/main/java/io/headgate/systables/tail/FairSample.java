package io.headgate.systables.tail;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;

/**
 * Chooses requests so that a rare kind is not lost among a frequent one. Stateless.
 *
 * <p>Requests are of one kind if they have the same status and their durations have the same order of magnitude. The
 * kinds take turns: a sample of 10 from 5,000 fast 200s, 3 slow 200s and one 502 has 6, 3 and 1 of them.
 */
final class FairSample {
    private static final double[] DURATION_BOUNDS_MILLIS = {10, 100, 1_000, 10_000};

    private FairSample() {}

    /** Returns the number of a kind. */
    static int kind(int status, double durationMillis) {
        int magnitude = 0;
        while (magnitude < DURATION_BOUNDS_MILLIS.length && durationMillis >= DURATION_BOUNDS_MILLIS[magnitude]) {
            magnitude++;
        }
        return magnitude * 1_000 + status;
    }

    /** Takes one item from each group in turn, up to {@code limit}. The smallest groups go first. */
    static <T> List<T> inTurns(Collection<List<T>> groups, int limit) {
        List<List<T>> rarestFirst =
                groups.stream().sorted(Comparator.comparingInt(List::size)).toList();
        int turns = rarestFirst.isEmpty() ? 0 : rarestFirst.getLast().size();
        List<T> taken = new ArrayList<>();
        for (int turn = 0; turn < turns && taken.size() < limit; turn++) {
            for (List<T> group : rarestFirst) {
                if (turn < group.size() && taken.size() < limit) {
                    taken.add(group.get(turn));
                }
            }
        }
        return taken;
    }
}
