package io.headgate.events;

/** Identifies a consumer: the progress of one subscription in one partition. At most one sender holds it. */
public record ConsumerId(long subscription, int partition) {}
