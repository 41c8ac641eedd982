package io.headgate.events;

import java.util.List;
import java.util.Optional;

/**
 * A read of the event store. A result may have fewer items than its limit, but is empty only if there are none. A
 * query about a topic, partition or subscription that does not exist is rejected, unless its result is optional.
 *
 * @param <R> the result
 */
public sealed interface EventQuery<R> {
    /**
     * Returns what has changed since {@link EventActivity#counter} was {@code after}. An {@link EventStore} delays the
     * result for up to a few seconds while there is nothing.
     */
    record AwaitActivity(long after) implements EventQuery<EventActivity> {}

    /** Returns the changes of topics and subscriptions after a {@link CatalogChanges#version}; 0 for all. */
    record ReadCatalog(long afterVersion) implements EventQuery<CatalogChanges> {}

    /** Finds a subscription by name. */
    record FindSubscription(String name) implements EventQuery<Optional<SubscriptionEntry>> {}

    /** Reads an embedded topic from an offset on. Returns at least one event if there is one, whatever its size. */
    record ReadEvents(long topic, int partition, long from, int maxEvents, int maxBytes)
            implements EventQuery<EventPage> {}

    /** Finds an event that a topic retains, or that is kept for a waiting or dead delivery. */
    record FindEvent(long topic, EventPosition position) implements EventQuery<Optional<StoredEvent>> {}

    /** Returns, for each partition of an embedded topic, the first retained offset at or after a time, or the end. */
    record FindOffsets(long topic, long timeMillis) implements EventQuery<List<Long>> {}

    /** Returns the ordering keys that have waiting deliveries, in ascending signed order from {@code firstKey}. */
    record ListWaitingKeys(ConsumerId consumer, long firstKey, int limit) implements EventQuery<List<WaitingKey>> {}

    /**
     * Returns waiting deliveries by due time and then offset, after the given pair and due up to {@code untilMillis}.
     * Of those with an ordering key it returns only each key's first.
     */
    record ReadDue(
            ConsumerId consumer, long afterDueMillis, long afterOffset, long untilMillis, int limit, int maxBytes)
            implements EventQuery<DuePage> {}

    /** Returns the waiting deliveries of an ordering key by offset. */
    record ReadKey(ConsumerId consumer, long key, long afterOffset, int limit, int maxBytes)
            implements EventQuery<List<WaitingDelivery>> {}

    /** Returns a subscription's waiting or dead deliveries by position, from {@code first} on. */
    record ListDeliveries(long subscription, DeliveryState state, EventPosition first, int limit)
            implements EventQuery<List<DeliveryEntry>> {}

    /** Finds the state and the attempts of one event for one subscription. */
    record FindDelivery(long subscription, EventPosition position) implements EventQuery<Optional<DeliveryEntry>> {}

    /** Returns the progress of subscriptions by id, from {@code firstSubscription} on. */
    record ListProgress(long firstSubscription, int limit) implements EventQuery<List<SubscriptionProgress>> {}

    /** Returns the space that the store and its topics use, and the senders. */
    record ReadUsage() implements EventQuery<EventStoreUsage> {}

    /** Returns the lineage of an external topic. A member of release 0.3.0 rejects it as unsupported. */
    record ReadLineage(long topic) implements EventQuery<LogLineage> {}

    /** Returns the subscriptions that have lost events, by id. A member of release 0.3.0 rejects it likewise. */
    record ListLosses(long firstSubscription, int limit) implements EventQuery<List<SubscriptionLoss>> {}

    /** Like {@link ReadUsage}, but lists only the oldest sender. A member of release 0.3.0 rejects it likewise. */
    record ReadBriefUsage() implements EventQuery<EventStoreUsage> {}
}
