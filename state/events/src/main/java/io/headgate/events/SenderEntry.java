package io.headgate.events;

/**
 * A registered sender: a process that delivers events.
 *
 * @param renewals rises with each renewal of its lease
 */
public record SenderEntry(long id, String node, long renewals) {}
