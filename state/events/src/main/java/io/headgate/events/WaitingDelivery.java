package io.headgate.events;

/** A waiting delivery with its event. {@link DeliveryUpdate} describes the fields. */
public record WaitingDelivery(StoredEvent event, long key, long dueMillis, int failures) {}
