package io.headgate.systables;

import java.util.List;
import java.util.function.Predicate;
import java.util.stream.IntStream;

/**
 * What somebody wants of a history: numbers of these names, and moments between these, both included.
 *
 * @param series whether one is wanted
 */
record HistoryWanted(Predicate<Series> series, long fromMillis, long toMillis) {
    static final HistoryWanted ALL = new HistoryWanted(_ -> true, Long.MIN_VALUE, Long.MAX_VALUE);

    /** The same, but only what is in these, too. */
    HistoryWanted where(Predicate<Series> its) {
        return new HistoryWanted(series.and(its), fromMillis, toMillis);
    }

    /** The same, but only between these moments, too. */
    HistoryWanted at(long from, long to) {
        return new HistoryWanted(series, Math.max(fromMillis, from), Math.min(toMillis, to));
    }

    boolean isAt(long millis) {
        return fromMillis <= millis && millis <= toMillis;
    }

    /** Whether a block can have something. */
    boolean isWithin(HistoryBlock.View block) {
        return block.startMillis() <= toMillis && block.lastMillis() >= fromMillis;
    }

    int[] places(List<Series> all) {
        return IntStream.range(0, all.size())
                .filter(place -> series.test(all.get(place)))
                .toArray();
    }
}
