package io.headgate.events.machine;

import io.headgate.events.EventLimits;

/** Bounds the items and bytes of one query's result. The first item may have any size. */
final class ResultBudget {
    private int items;
    private long bytes;
    private boolean isFirst = true;

    ResultBudget(int limit) {
        this(limit, EventLimits.MAX_PAGE_BYTES);
    }

    /** Takes the limits of a query, or rejects them. */
    ResultBudget(int limit, int maxBytes) {
        EventCommandChecks.range("limit", limit, 0, Integer.MAX_VALUE);
        items = Math.min(limit, EventLimits.MAX_PAGE_ITEMS);
        bytes = Math.min(maxBytes, EventLimits.MAX_PAGE_BYTES);
    }

    /** Counts an item, and returns whether it belongs to the result. If not, the result ends. */
    boolean admits(long itemBytes) {
        bytes -= itemBytes;
        boolean fits = items-- > 0 && (isFirst || bytes >= 0);
        isFirst = false;
        return fits;
    }
}
