package io.headgate.events;

/** The state of an event for one subscription, once its cursor has passed. The order is part of the stored format. */
public enum DeliveryState {
    /** Awaits a retry, the result of an attempt, or an earlier event of its ordering key. */
    WAITING,
    DELIVERED,
    DEAD
}
