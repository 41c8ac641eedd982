package io.headgate.bench.overload;

import java.math.BigDecimal;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * The results of a series of requests. Immutable.
 *
 * @param failures for each cause, the seconds of the run at which the failed requests started
 */
record RequestTally(long succeeded, Map<String, List<Integer>> failures) {
    static final RequestTally NONE = new RequestTally(0, Map.of());

    RequestTally {
        failures = Map.copyOf(failures);
    }

    RequestTally withSuccess() {
        return new RequestTally(succeeded + 1, failures);
    }

    RequestTally withFailure(String cause, int second) {
        var more = new HashMap<>(failures);
        more.merge(
                cause,
                List.of(second),
                (earlier, last) ->
                        Stream.concat(earlier.stream(), last.stream()).toList());
        return new RequestTally(succeeded, more);
    }

    long failed() {
        return failures.values().stream().mapToLong(List::size).sum();
    }

    /** Returns the share of successes, rounded down so that a missed target never looks met. */
    String percent() {
        long all = succeeded + failed();
        return all == 0 ? "-" : BigDecimal.valueOf(10_000 * succeeded / all, 2).toString();
    }

    /** Returns a line for each cause, such as {@code timeout: 41 at 3-5, 9 s}. */
    List<String> describeFailures() {
        return new TreeMap<>(failures)
                .entrySet().stream()
                        .map(each -> each.getKey() + ": " + each.getValue().size() + " at "
                                + ranges(new TreeSet<>(each.getValue())) + " s")
                        .toList();
    }

    private static String ranges(SortedSet<Integer> seconds) {
        var text = new StringBuilder();
        for (int second : seconds) {
            if (!seconds.contains(second - 1)) {
                text.append(text.isEmpty() ? "" : ", ").append(second);
            } else if (!seconds.contains(second + 1)) {
                text.append('-').append(second);
            }
        }
        return text.toString();
    }
}
