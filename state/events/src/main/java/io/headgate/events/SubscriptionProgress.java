package io.headgate.events;

import java.util.List;

/**
 * The counters of a subscription, summed over its partitions.
 *
 * @param unread events at or after the cursors, including any that the filter will skip
 * @param dead the dead letters that are kept
 * @param delivered since it was created; a replay counts again
 * @param failedAttempts since it was created
 * @param died deliveries that have become dead letters since it was created
 * @param oldestMillis the time of the oldest unread or waiting event; 0 if there is none
 */
public record SubscriptionProgress(
        SubscriptionEntry subscription,
        long unread,
        long waiting,
        long dead,
        long delivered,
        long failedAttempts,
        long died,
        long oldestMillis,
        List<ShareHolding> holdings) {
    /** Returns the number of events that are neither delivered nor dead. */
    public long backlog() {
        return unread + waiting;
    }
}
