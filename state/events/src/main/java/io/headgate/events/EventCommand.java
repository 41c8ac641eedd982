package io.headgate.events;

import io.headgate.store.Bytes;
import java.util.List;

/**
 * A change of the event store. Each is atomic, does a bounded amount of work, and depends only on the earlier commands
 * and the time of its log entry.
 *
 * @param <R> the result
 */
public sealed interface EventCommand<R> {
    /**
     * Makes the topics, and the subscriptions of {@link SubscriptionEntry.Origin#CONFIGURATION}, match a configuration.
     * A subscription that is no longer listed, or has moved to another topic, is deleted if it has neither a backlog
     * nor dead letters. Otherwise it is kept as an orphan until it is listed again or removed by force. So is a topic
     * that subscriptions still use. Returns what could not be applied, for operators; a repetition tries that again.
     *
     * <p>Subscriptions of the API are not changed, with one exception. A topic whose {@link TopicDefinition#external}
     * has changed is replaced once none of its subscriptions has a backlog or dead letters. The topic and all its
     * subscriptions then get new ids, and keep their names and settings.
     *
     * @param revision the command is ignored if that of an earlier one was higher
     * @param subscriptions each names one of {@code topics}
     */
    record Configure(
            long revision, long quotaBytes, List<TopicDefinition> topics, List<SubscriptionDefinition> subscriptions)
            implements EventCommand<List<String>> {}

    /** Appends the publications in order, each completely or not at all, and returns an outcome for each. */
    record Append(List<Publication> publications) implements EventCommand<List<PublicationOutcome>> {}

    /**
     * Records the end offsets of an external topic's partitions. New subscriptions start there. Those that were created
     * before the first report start at that report, and all start at 0 in a partition that is added later. After a
     * {@link TrackLog} it only adds partitions.
     */
    record ReportEnds(long topic, List<Long> ends) implements EventCommand<TopicEntry> {}

    /** Creates a subscription of {@link SubscriptionEntry.Origin#API}, which starts at the end of its topic. */
    record CreateSubscription(SubscriptionDefinition definition, Bytes settings)
            implements EventCommand<SubscriptionEntry> {}

    /** Replaces a subscription's settings and pauses or resumes it, if it still has {@code version}. */
    record UpdateSubscription(long subscription, long version, Bytes settings, SubscriptionEntry.Pause pause)
            implements EventCommand<SubscriptionEntry> {}

    /**
     * Removes a subscription of the API or an orphan, and returns the number of its unread, waiting and dead events.
     * Unless it is forced, that must be 0.
     */
    record RemoveSubscription(long subscription, boolean isForced) implements EventCommand<Long> {}

    /** Removes an orphaned topic without subscriptions, and returns the number of events that it retained. */
    record RemoveTopic(long topic) implements EventCommand<Long> {}

    /**
     * Moves a subscription's cursors back to an offset for each partition, or to the oldest retained event. Waiting and
     * dead deliveries from there on are dropped, because their events will be read again. It works in steps, each of
     * which starts a new {@link ConsumerState#generation} and gives the subscription a new version: the caller repeats
     * it until it is complete. A step counts the offsets by which the cursors have moved. It is rejected if it would
     * drop a delivery whose event was cut from an external log.
     */
    record Rewind(long subscription, List<Long> offsets) implements EventCommand<StepResult> {}

    /**
     * Makes the dead letters from {@code first} through {@code last} due, without an ordering key and with a new retry
     * schedule, and gives the subscription a new version. Works in steps.
     */
    record RetryDeadLetters(long subscription, EventPosition first, EventPosition last)
            implements EventCommand<StepResult> {}

    /** Deletes the dead letters from {@code first} through {@code last}. Works in steps. */
    record DiscardDeadLetters(long subscription, EventPosition first, EventPosition last)
            implements EventCommand<StepResult> {}

    /**
     * Registers a sender, and returns its id. Ids ascend, with gaps, and are never reused.
     *
     * @param token random; a repeated command returns the same id while that sender is registered
     */
    record Join(String node, long token) implements EventCommand<Long> {}

    /**
     * Renews a sender's lease and applies, in this order, its commits, the expiry of other senders, and its claims. The
     * quota never rejects it. A sender has one in flight, and repeats it unchanged until it gets a result.
     *
     * @param sequence 1 for a sender's first, then one more each time. A repetition only renews the lease, and gets a
     *     result from the current state, with the same rejected commits; an older one is rejected
     * @param expired senders that the caller has seen unchanged for a whole lease. Each is removed, which frees its
     *     consumers and shares, unless it has renewed since
     * @param claims at most one for each subscription
     */
    record Sync(
            long sender,
            long sequence,
            List<ConsumerCommit> commits,
            List<SenderEntry> expired,
            List<SubscriptionClaim> claims)
            implements EventCommand<SyncResult> {}

    /** Removes a sender that has stopped sending, and returns whether it was registered. */
    record Leave(long sender) implements EventCommand<Boolean> {}

    /**
     * Frees some of what is no longer needed: delivered events and their attempts after the topic's retention, or
     * earlier if the quota is nearly full; expired idempotency keys and dead letters; the data of removed objects. It
     * never frees an event that a subscription has still to deliver. The caller repeats it until it is complete.
     */
    record Reclaim() implements EventCommand<StepResult> {}

    /** A command that needs cluster format 3. Without it, the command is rejected as unsupported. */
    sealed interface SinceFormat3 permits TrackLog, RecordLoss, AcknowledgeLoss, TrackClock, BriefSync {}

    /**
     * Applies a report to the lineage of an external topic whose ends have been reported, and returns the lineage. It
     * is rejected with a version conflict if the lineage has changed since the reporter read it.
     */
    record TrackLog(long topic, ExternalLogReport report) implements EventCommand<LogLineage>, SinceFormat3 {}

    /**
     * Counts the events from a consumer's cursor up to an offset as lost, and returns how many had been neither counted
     * nor read before. The sender moves the cursor afterwards.
     */
    record RecordLoss(ConsumerId consumer, long until) implements EventCommand<Long>, SinceFormat3 {}

    /** Acknowledges a subscription's lost events, and returns how many had not been acknowledged before. */
    record AcknowledgeLoss(long subscription) implements EventCommand<Long>, SinceFormat3 {}

    /** Returns the store's clock. From the first of these commands on, the store's ages leave out the clock's gaps. */
    record TrackClock() implements EventCommand<EventClock>, SinceFormat3 {}

    /**
     * A {@link Sync} whose result lists only the {@code watched} senders, unless a sender has joined or left since the
     * caller's last complete list. Ids ascend, so the size and the highest id of that list identify it. Either command
     * may repeat the other.
     *
     * @param watched ids of other senders. The caller therefore recognizes a complete list by its own entry
     */
    record BriefSync(Sync sync, int knownSenders, long newestSender, List<Long> watched)
            implements EventCommand<SyncResult>, SinceFormat3 {}
}
