package io.headgate.events;

import java.util.List;

/**
 * Consecutive events of a partition.
 *
 * @param start the oldest retained offset. The events begin there if the read began before it
 * @param next the offset at which to continue. The offsets of an external topic may have gaps
 * @param end the offset that the partition's next event will get
 */
public record EventPage(List<StoredEvent> events, long start, long next, long end) {}
