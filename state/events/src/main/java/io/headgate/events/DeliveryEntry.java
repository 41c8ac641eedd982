package io.headgate.events;

import java.util.List;

/**
 * A stored delivery. {@link DeliveryUpdate} describes the fields.
 *
 * @param attemptCount all attempts, including those that are no longer listed
 */
public record DeliveryEntry(
        EventPosition position,
        long eventTimeMillis,
        DeliveryState state,
        long dueMillis,
        int attemptCount,
        List<RecordedAttempt> attempts) {}
