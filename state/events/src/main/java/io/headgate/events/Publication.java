package io.headgate.events;

import io.headgate.store.Bytes;
import java.util.List;

/** The events of one request to an embedded topic, which are accepted or rejected together. */
public record Publication(String topic, List<Item> items) {
    /**
     * One event.
     *
     * @param spread chooses the partition, as its unsigned remainder by the number of partitions
     * @param idempotencyKey at most 32 bytes; empty for none
     * @param fingerprint a hash of the event, which a repetition of the key must match
     */
    public record Item(long spread, Bytes idempotencyKey, long fingerprint, Bytes data) {}
}
