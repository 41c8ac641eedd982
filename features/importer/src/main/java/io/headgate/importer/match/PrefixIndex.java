package io.headgate.importer.match;

import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The positions of a list of tests, by the text with which their matches start. It finds the tests that a text may pass
 * without trying each one. Confined to one import.
 */
public final class PrefixIndex {
    /** The result of {@link #next} after the last candidate. */
    public static final int END = Integer.MAX_VALUE;

    private final NavigableMap<String, NavigableSet<Integer>> positions = new TreeMap<>();
    private final NavigableSet<Integer> all = new TreeSet<>();

    /** Adds a test. Its start is empty if any text may pass it. */
    public void add(String start, int position) {
        positions.computeIfAbsent(start, _ -> new TreeSet<>()).add(position);
        all.add(position);
    }

    /** Returns the first position, at or after {@code from}, of a test that the text may pass. */
    public int next(KnownText text, int from) {
        String start = text.start();
        if (!text.isComplete() && start.length() <= 1) {
            return first(List.of(all), from);
        }
        List<NavigableSet<Integer>> candidates = new ArrayList<>();
        for (int length = 0; length <= start.length(); length++) {
            NavigableSet<Integer> found = positions.get(start.substring(0, length));
            if (found != null) {
                candidates.add(found);
            }
        }
        if (!text.isComplete()) {
            candidates.addAll(positions
                    .subMap(start, false, start + Character.MAX_VALUE, false)
                    .values());
        }
        return first(candidates, from);
    }

    private static int first(List<NavigableSet<Integer>> candidates, int from) {
        int first = END;
        for (NavigableSet<Integer> each : candidates) {
            Integer next = each.ceiling(from);
            first = next == null ? first : Math.min(first, next);
        }
        return first;
    }
}
