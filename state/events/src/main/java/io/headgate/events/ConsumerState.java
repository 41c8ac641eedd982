package io.headgate.events;

/**
 * The stored progress of a consumer.
 *
 * @param generation rises when an operator moves the cursor; commits of an earlier generation are rejected
 * @param cursor every event before this offset is delivered, filtered out, waiting or dead. No waiting or dead delivery
 *     is at or after it
 * @param waiting the number of waiting deliveries
 * @param rewoundMillis the time of the latest {@link EventCommand.Rewind}; 0 if there was none
 */
public record ConsumerState(int partition, long generation, long cursor, long waiting, long rewoundMillis) {}
