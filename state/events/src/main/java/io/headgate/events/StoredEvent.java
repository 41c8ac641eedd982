package io.headgate.events;

import io.headgate.store.Bytes;

/**
 * An event in a partition.
 *
 * @param timeMillis when it was appended; in an embedded topic it never decreases with the offset
 */
public record StoredEvent(long offset, long timeMillis, Bytes data) {}
