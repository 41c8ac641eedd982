package io.headgate.events.machine;

import static io.headgate.events.machine.RowKeys.field;
import static io.headgate.events.machine.RowKeys.key;
import static io.headgate.events.machine.StoredTopic.NONE;

import io.headgate.events.CatalogChanges;
import io.headgate.events.EventActivity;
import io.headgate.events.EventLimits;
import io.headgate.events.EventQuery;
import io.headgate.events.EventStoreUsage;
import io.headgate.events.SenderEntry;
import io.headgate.events.ShareHolding;
import io.headgate.events.SubscriptionEntry;
import io.headgate.events.SubscriptionProgress;
import io.headgate.events.TopicEntry;
import io.headgate.pages.EntryCursor;
import io.headgate.pages.TreeEntry;
import io.headgate.pages.TreeScan;
import java.util.ArrayList;
import java.util.List;

/** Runs the queries about topics, subscriptions and their counters. */
final class CatalogQueries {
    /** An upper bound for the numbers of one encoded item. */
    private static final int NUMBERS_BYTES = 96;

    /** The consumers that one page of progress reads; each takes up to three lookups. */
    private static final int PROGRESS_CONSUMERS = EventLimits.MAX_PAGE_ITEMS / 2;

    private final EventStoreState state;
    private final SubscriptionTable subscriptions;

    CatalogQueries(EventStoreState state) {
        this.state = state;
        subscriptions = new SubscriptionTable(state);
    }

    EventActivity activity(long after) {
        return new EventActivity(state.activity, state.catalogVersion, topics(known(after, state.activity)));
    }

    /** A caller is ahead only if the store was restored from a backup. It then starts over. */
    private static long known(long seen, long current) {
        return seen < 0 || seen > current ? 0 : seen;
    }

    private List<TopicEntry> topics(long afterActivity) {
        return state.topicsChangedAfter(afterActivity).stream()
                .map(StoredTopic::entry)
                .toList();
    }

    CatalogChanges catalog(long afterVersion) {
        long after = known(afterVersion, state.catalogVersion);
        boolean listsIds = state.removalVersion > after || after != afterVersion;
        var budget = new ResultBudget(EventLimits.MAX_PAGE_ITEMS, EventLimits.MAX_PAGE_BYTES / 2);
        List<SubscriptionEntry> changed = new ArrayList<>();
        EntryCursor cursor = state.rows.scan(EventTree.VERSIONS, TreeScan.of(key(after + 1), null));
        TreeEntry row = cursor.next();
        for (; row != null; row = cursor.next()) {
            SubscriptionEntry subscription = subscriptions.get(field(row, 1));
            if (!budget.admits(size(subscription))) {
                break;
            }
            changed.add(subscription);
        }
        long version = row == null ? state.catalogVersion : changed.getLast().version();
        return new CatalogChanges(version, row != null, topics(0), changed, listsIds ? ids() : null);
    }

    /** Reads the index of versions, which is much smaller than the subscriptions. */
    private List<Long> ids() {
        List<Long> ids = new ArrayList<>(state.subscriptions);
        EntryCursor cursor = state.rows.scan(EventTree.VERSIONS, TreeScan.ALL);
        for (TreeEntry row = cursor.next(); row != null; row = cursor.next()) {
            ids.add(field(row, 1));
        }
        ids.sort(null);
        return ids;
    }

    private static long size(SubscriptionEntry subscription) {
        return (long) NUMBERS_BYTES
                + subscription.name().length()
                + subscription.settings().size();
    }

    List<SubscriptionProgress> progress(EventQuery.ListProgress query) {
        var budget = new ResultBudget(query.limit());
        var holdings = new HoldingTable(state, new SenderTable(state));
        List<SubscriptionProgress> found = new ArrayList<>();
        int consumers = 0;
        EntryCursor cursor = subscriptions.scanFrom(query.firstSubscription());
        for (TreeEntry row = cursor.next(); row != null && consumers < PROGRESS_CONSUMERS; row = cursor.next()) {
            SubscriptionEntry subscription = SubscriptionTable.decode(row);
            List<ShareHolding> held = holdings.list(subscription.id());
            long heldBytes = held.stream()
                    .mapToLong(holding -> (long) NUMBERS_BYTES
                            + holding.node().length()
                            + holding.report().size())
                    .sum();
            if (!budget.admits(size(subscription) + heldBytes)) {
                break;
            }
            StoredTopic topic = state.referencedTopic(subscription.topic());
            found.add(progress(subscription, topic, held));
            consumers += topic.width();
        }
        return found;
    }

    private SubscriptionProgress progress(SubscriptionEntry subscription, StoredTopic topic, List<ShareHolding> held) {
        long unread = 0;
        long waiting = 0;
        long dead = 0;
        long delivered = 0;
        long failedAttempts = 0;
        long died = 0;
        long oldestMillis = NONE;
        for (StoredPartition partition : topic.partitions) {
            var deliveries = new ConsumerDeliveries(state, subscription.id(), partition);
            StoredConsumer consumer = deliveries.consumer;
            unread += consumer.unread();
            waiting += consumer.waiting;
            dead += consumer.dead;
            delivered += consumer.delivered;
            failedAttempts += consumer.failedAttempts;
            died += consumer.died;
            oldestMillis = Math.min(oldestMillis, oldestMillis(deliveries));
        }
        return new SubscriptionProgress(
                subscription, unread, waiting, dead, delivered, failedAttempts, died, orZero(oldestMillis), held);
    }

    private static long oldestMillis(ConsumerDeliveries deliveries) {
        StoredConsumer consumer = deliveries.consumer;
        StoredDelivery waiting = deliveries.firstWaiting();
        if (waiting != null) {
            return waiting.eventTimeMillis();
        }
        if (!consumer.partition.topic.isEmbedded()) {
            return consumer.headTimeMillis == 0 ? NONE : consumer.headTimeMillis;
        }
        return consumer.unread() == 0 ? NONE : StoredPartition.timeMillis(consumer.partition.event(consumer.cursor));
    }

    EventStoreUsage usage(List<SenderEntry> senders) {
        List<EventStoreUsage.Topic> topics = new ArrayList<>();
        for (StoredTopic topic : state.topicsChangedAfter(0)) {
            long oldestMillis = NONE;
            for (StoredPartition partition : topic.partitions) {
                if (topic.isEmbedded() && partition.start < partition.end) {
                    oldestMillis = Math.min(oldestMillis, StoredPartition.timeMillis(partition.event(partition.start)));
                }
            }
            topics.add(new EventStoreUsage.Topic(
                    topic.entry(), topic.events, topic.eventBytes, orZero(oldestMillis), topic.subscriptions));
        }
        return new EventStoreUsage(state.usedBytes(), state.quotaBytes, topics, senders);
    }

    private static long orZero(long millis) {
        return millis == NONE ? 0 : millis;
    }
}
