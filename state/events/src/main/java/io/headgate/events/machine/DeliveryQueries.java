package io.headgate.events.machine;

import static io.headgate.events.machine.EventCommandChecks.invalid;
import static io.headgate.events.machine.RowKeys.after;
import static io.headgate.events.machine.RowKeys.field;
import static io.headgate.events.machine.RowKeys.key;
import static java.util.Objects.requireNonNull;

import io.headgate.events.ConsumerId;
import io.headgate.events.DeliveryEntry;
import io.headgate.events.DeliveryState;
import io.headgate.events.DuePage;
import io.headgate.events.EventPage;
import io.headgate.events.EventPosition;
import io.headgate.events.EventQuery;
import io.headgate.events.EventStoreRejection;
import io.headgate.events.EventStoreRejection.Reason;
import io.headgate.events.StoredEvent;
import io.headgate.events.SubscriptionEntry;
import io.headgate.events.WaitingDelivery;
import io.headgate.events.WaitingKey;
import io.headgate.events.machine.ConsumerDeliveries.KeyQueue;
import io.headgate.pages.EntryCursor;
import io.headgate.pages.TreeEntry;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Runs the queries about events and their deliveries. */
final class DeliveryQueries {
    private final EventStoreState state;
    private final EventRows rows;
    private final SubscriptionTable subscriptions;

    DeliveryQueries(EventStoreState state) {
        this.state = state;
        rows = state.rows;
        subscriptions = new SubscriptionTable(state);
    }

    EventPage readEvents(EventQuery.ReadEvents query) {
        StoredPartition partition = partition(embeddedTopic(query.topic()), query.partition());
        var budget = new ResultBudget(query.maxEvents(), query.maxBytes());
        long from = Math.max(query.from(), partition.start);
        List<StoredEvent> events = new ArrayList<>();
        EntryCursor cursor = partition.scan(Math.min(from, partition.end), partition.end);
        for (TreeEntry row = cursor.next(); row != null && budget.admits(dataBytes(row)); row = cursor.next()) {
            events.add(StoredPartition.decode(row));
        }
        return new EventPage(events, partition.start, from + events.size(), partition.end);
    }

    Optional<StoredEvent> findEvent(EventQuery.FindEvent query) {
        StoredTopic topic = state.findTopic(query.topic());
        EventPosition position = query.position();
        if (topic == null || !topic.hasPartition(position.partition())) {
            return Optional.empty();
        }
        return Optional.ofNullable(topic.partitions.get(position.partition()).find(position.offset()))
                .map(StoredPartition::decode);
    }

    List<Long> findOffsets(EventQuery.FindOffsets query) {
        return embeddedTopic(query.topic()).partitions.stream()
                .map(partition -> partition.offsetAt(query.timeMillis()))
                .toList();
    }

    List<WaitingKey> listWaitingKeys(EventQuery.ListWaitingKeys query) {
        long subscription = query.consumer().subscription();
        int partition = partition(query.consumer()).index;
        var budget = new ResultBudget(query.limit());
        List<WaitingKey> keys = new ArrayList<>();
        EntryCursor cursor = rows.scan(
                EventTree.KEY_QUEUES, key(subscription, partition, query.firstKey()), after(subscription, partition));
        for (TreeEntry row = cursor.next(); row != null && budget.admits(0); row = cursor.next()) {
            keys.add(new WaitingKey(
                    field(row, 2), KeyQueue.CODEC.decode(EventRows.value(row)).count()));
        }
        return keys;
    }

    DuePage readDue(EventQuery.ReadDue query) {
        long subscription = query.consumer().subscription();
        StoredPartition partition = partition(query.consumer());
        var page = new WaitingPage(subscription, partition, new ResultBudget(query.limit(), query.maxBytes()));
        EntryCursor cursor = rows.scan(
                EventTree.DUE,
                after(subscription, partition.index, query.afterDueMillis(), query.afterOffset()),
                after(subscription, partition.index));
        TreeEntry row = cursor.next();
        while (row != null && field(row, 2) <= query.untilMillis() && page.add(field(row, 3))) {
            row = cursor.next();
        }
        return new DuePage(page.found, row == null ? Long.MAX_VALUE : field(row, 2));
    }

    List<WaitingDelivery> readKey(EventQuery.ReadKey query) {
        long subscription = query.consumer().subscription();
        StoredPartition partition = partition(query.consumer());
        var page = new WaitingPage(subscription, partition, new ResultBudget(query.limit(), query.maxBytes()));
        EntryCursor cursor = rows.scan(
                EventTree.KEY_ORDER,
                after(subscription, partition.index, query.key(), query.afterOffset()),
                after(subscription, partition.index, query.key()));
        TreeEntry row = cursor.next();
        while (row != null && page.add(field(row, 3))) {
            row = cursor.next();
        }
        return page.found;
    }

    /** Collects waiting deliveries with their events. */
    private final class WaitingPage {
        final List<WaitingDelivery> found = new ArrayList<>();

        private final ConsumerDeliveries deliveries;
        private final ResultBudget budget;

        WaitingPage(long subscription, StoredPartition partition, ResultBudget budget) {
            deliveries = new ConsumerDeliveries(state, subscription, partition);
            this.budget = budget;
        }

        /** Returns false if the page is full. */
        boolean add(long offset) {
            TreeEntry event = deliveries.consumer.partition.event(offset);
            if (!budget.admits(dataBytes(event))) {
                return false;
            }
            StoredDelivery delivery = requireNonNull(deliveries.find(DeliveryState.WAITING, offset));
            found.add(new WaitingDelivery(
                    StoredPartition.decode(event), delivery.key(), delivery.dueMillis(), delivery.failures()));
            return true;
        }
    }

    List<DeliveryEntry> listDeliveries(EventQuery.ListDeliveries query) {
        if (query.state() == DeliveryState.DELIVERED) {
            throw invalid("state: DELIVERED (expected: WAITING or DEAD)");
        }
        long subscription = subscriptions.get(query.subscription()).id();
        long code = ConsumerDeliveries.code(query.state());
        var budget = new ResultBudget(query.limit());
        List<DeliveryEntry> found = new ArrayList<>();
        EntryCursor cursor = rows.scan(
                EventTree.UNDELIVERED,
                key(subscription, code, query.first().partition(), query.first().offset()),
                after(subscription, code));
        for (TreeEntry row = cursor.next(); row != null && budget.admits(EventRows.cost(row)); row = cursor.next()) {
            found.add(StoredDelivery.decode(row).entry(ConsumerDeliveries.positionOf(row), query.state()));
        }
        return found;
    }

    Optional<DeliveryEntry> findDelivery(EventQuery.FindDelivery query) {
        EventPosition position = query.position();
        StoredTopic topic = topicOf(subscriptions.find(query.subscription()));
        if (topic == null || !topic.hasPartition(position.partition())) {
            return Optional.empty();
        }
        var deliveries =
                new ConsumerDeliveries(state, query.subscription(), topic.partitions.get(position.partition()));
        for (DeliveryState deliveryState : DeliveryState.values()) {
            StoredDelivery delivery = deliveries.find(deliveryState, position.offset());
            if (delivery != null) {
                return Optional.of(delivery.entry(position, deliveryState));
            }
        }
        return Optional.empty();
    }

    private @Nullable StoredTopic topicOf(@Nullable SubscriptionEntry subscription) {
        return subscription == null ? null : state.referencedTopic(subscription.topic());
    }

    private static int dataBytes(TreeEntry event) {
        return event.to() - event.from() - Long.BYTES;
    }

    private StoredTopic embeddedTopic(long id) {
        StoredTopic topic = state.topic(id);
        if (!topic.isEmbedded()) {
            throw invalid("topic " + topic.definition.name() + " is external (expected: an embedded topic)");
        }
        return topic;
    }

    private StoredPartition partition(ConsumerId consumer) {
        return partition(
                state.referencedTopic(subscriptions.get(consumer.subscription()).topic()), consumer.partition());
    }

    private static StoredPartition partition(StoredTopic topic, int index) {
        if (!topic.hasPartition(index)) {
            throw new EventStoreRejection(
                    Reason.NOT_FOUND, "topic " + topic.definition.name() + " has no partition " + index);
        }
        return topic.partitions.get(index);
    }
}
