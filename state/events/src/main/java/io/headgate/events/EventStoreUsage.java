package io.headgate.events;

import java.util.List;

/** The space that the event store uses, as its quota counts it, and its senders. */
public record EventStoreUsage(long usedBytes, long quotaBytes, List<Topic> topics, List<SenderEntry> senders) {
    /**
     * The usage of one topic.
     *
     * @param events those that are retained, or kept for a waiting or dead delivery
     * @param bytes of these events
     * @param oldestMillis the time of the oldest retained event; 0 if there is none
     */
    public record Topic(TopicEntry topic, long events, long bytes, long oldestMillis, int subscriptions) {}
}
