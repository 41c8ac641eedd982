package io.headgate.events;

/** An ordering key and the number of its waiting deliveries. */
public record WaitingKey(long key, long count) {}
