package io.headgate.sql.execute.runtime;

import java.util.Collections;
import java.util.Comparator;
import java.util.List;

/**
 * The quicksort of Bentley and McIlroy ("Engineering a Sort Function", 1993), with a check for sorted input.
 *
 * <p>PostgreSQL uses this algorithm, so the same input leaves rows with equal keys in the same order. SQL does not
 * promise that order, but it shows in results such as {@code row_number} and {@code string_agg}. The JDK's stable sort
 * would give other ones. The worst case is quadratic, so the comparator must notice a cancellation.
 */
final class Quicksort<T> {
    private static final int SMALL = 7;
    private static final int LARGE = 40;

    private final List<T> items;
    private final Comparator<T> order;

    Quicksort(List<T> items, Comparator<T> order) {
        this.items = items;
        this.order = order;
    }

    /** Sorts the items from {@code start} up to, but without, {@code end}. */
    void sort(int start, int end) {
        int from = start;
        int to = end;
        while (to - from >= SMALL) {
            if (isSorted(from, to)) {
                return;
            }
            Collections.swap(items, from, pivot(from, to));
            Sides sides = partition(from, to);
            // Recursing only into the smaller side bounds the depth of the stack.
            if (sides.smaller() <= sides.greater()) {
                sort(from, from + sides.smaller());
                from = to - sides.greater();
            } else {
                sort(to - sides.greater(), to);
                to = from + sides.smaller();
            }
        }
        for (int next = from + 1; next < to; next++) {
            for (int i = next; i > from && compare(i - 1, i) > 0; i--) {
                Collections.swap(items, i - 1, i);
            }
        }
    }

    private boolean isSorted(int from, int to) {
        for (int i = from + 1; i < to; i++) {
            if (compare(i - 1, i) > 0) {
                return false;
            }
        }
        return true;
    }

    /** Returns the middle item, the median of three, or for a large range the median of three such medians. */
    private int pivot(int from, int to) {
        int size = to - from;
        int middle = from + size / 2;
        int last = to - 1;
        if (size <= LARGE) {
            return size == SMALL ? middle : median(from, middle, last);
        }
        int step = size / 8;
        return median(
                median(from, from + step, from + 2 * step),
                median(middle - step, middle, middle + step),
                median(last - 2 * step, last - step, last));
    }

    private int median(int a, int b, int c) {
        boolean isAscending = compare(a, b) < 0;
        int second = compare(b, c);
        if (isAscending ? second < 0 : second > 0) {
            return b;
        }
        return (compare(a, c) < 0) == isAscending ? c : a;
    }

    /** The numbers of items on either side of those that equal the pivot. */
    private record Sides(int smaller, int greater) {}

    /** Partitions around the first item. Equal items are collected at both ends, and then moved to the middle. */
    private Sides partition(int from, int to) {
        int equalBelow = from + 1;
        int equalAbove = to - 1;
        int low = equalBelow;
        int high = equalAbove;
        while (true) {
            for (; low <= high; low++) {
                int side = compare(low, from);
                if (side > 0) {
                    break;
                } else if (side == 0) {
                    Collections.swap(items, equalBelow++, low);
                }
            }
            for (; low <= high; high--) {
                int side = compare(high, from);
                if (side < 0) {
                    break;
                } else if (side == 0) {
                    Collections.swap(items, high, equalAbove--);
                }
            }
            if (low > high) {
                break;
            }
            Collections.swap(items, low++, high--);
        }
        var sides = new Sides(low - equalBelow, equalAbove - high);
        swapEnds(from, low, Math.min(equalBelow - from, sides.smaller()));
        swapEnds(low, to, Math.min(to - 1 - equalAbove, sides.greater()));
        return sides;
    }

    /** Exchanges the first and the last {@code count} items of a range. */
    private void swapEnds(int from, int to, int count) {
        for (int i = 0; i < count; i++) {
            Collections.swap(items, from + i, to - count + i);
        }
    }

    private int compare(int left, int right) {
        return order.compare(items.get(left), items.get(right));
    }
}
