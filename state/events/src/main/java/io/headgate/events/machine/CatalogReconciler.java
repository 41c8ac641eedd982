package io.headgate.events.machine;

import io.headgate.events.EventCommand;
import io.headgate.events.EventLimits;
import io.headgate.events.SubscriptionDefinition;
import io.headgate.events.SubscriptionEntry;
import io.headgate.events.SubscriptionEntry.Origin;
import io.headgate.events.TopicDefinition;
import io.headgate.pages.EntryCursor;
import io.headgate.pages.TreeEntry;
import io.headgate.store.Bytes;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Executes one {@link EventCommand.Configure}. Removals come first, so that they make room within the limits. */
final class CatalogReconciler {
    /** Further problems are only counted, which bounds the result. */
    private static final int MAX_PROBLEMS = 100;

    private final EventStoreState state;
    private final SubscriptionTable subscriptions;
    private final List<String> problems = new ArrayList<>();
    private int problemCount;

    /** The ids of each topic's subscriptions; read only if a topic moves. */
    private final Map<Long, List<Long>> subscriptionsByTopic = new HashMap<>();

    CatalogReconciler(EventStoreState state) {
        this.state = state;
        subscriptions = new SubscriptionTable(state);
    }

    List<String> configure(EventCommand.Configure command) {
        if (command.revision() < state.revision) {
            return List.of();
        }
        state.revision = command.revision();
        state.quotaBytes = command.quotaBytes();
        Map<String, SubscriptionDefinition> missing = new LinkedHashMap<>();
        command.subscriptions().forEach(subscription -> missing.put(subscription.name(), subscription));
        retireSubscriptions(missing);
        int topics = retireTopics(command.topics());
        for (TopicDefinition definition : command.topics()) {
            StoredTopic topic = state.findTopic(definition.name());
            if (topic != null) {
                redefine(topic, definition);
            } else if (create(definition, topics)) {
                topics++;
            }
        }
        missing.values().forEach(this::create);
        if (problemCount > MAX_PROBLEMS) {
            problems.add("and " + (problemCount - MAX_PROBLEMS) + " more problems");
        }
        return List.copyOf(problems);
    }

    /** Deletes or orphans the subscriptions that are not wanted, and takes those that remain out of {@code wanted}. */
    private void retireSubscriptions(Map<String, SubscriptionDefinition> wanted) {
        EntryCursor cursor = subscriptions.scanConfigured();
        for (TreeEntry row = cursor.next(); row != null; row = cursor.next()) {
            SubscriptionEntry stored = SubscriptionTable.decode(row);
            SubscriptionDefinition definition = wanted.get(stored.name());
            String topic = state.referencedTopic(stored.topic()).definition.name();
            boolean isOrphan = definition == null || !definition.topic().equals(topic);
            if (isOrphan && subscriptions.undelivered(stored) == 0) {
                subscriptions.remove(stored);
                continue;
            }
            if (isOrphan) {
                report("subscription " + stored.name() + " has undelivered events of the topic " + topic
                        + ", so it is kept and sends nothing. Configure it as before, or remove it by force.");
            }
            if (isOrphan != stored.isOrphan()) {
                subscriptions.change(stored, stored.settings(), stored.pause(), isOrphan);
            }
            wanted.remove(stored.name());
        }
    }

    /** Deletes or orphans the topics that are not wanted, and returns the number of topics that remain. */
    private int retireTopics(List<TopicDefinition> wanted) {
        Set<String> names = new HashSet<>();
        wanted.forEach(topic -> names.add(topic.name()));
        List<StoredTopic> topics = state.topicsChangedAfter(0);
        int remaining = topics.size();
        for (StoredTopic topic : topics) {
            if (names.contains(topic.definition.name())) {
                continue;
            }
            if (topic.subscriptions == 0) {
                topic.remove();
                remaining--;
            } else {
                report("topic " + topic.definition.name()
                        + " still has subscriptions, so it is kept and accepts no events. Remove them first.");
                set(topic, topic.definition, StoredTopic.Status.ORPHAN);
            }
        }
        return remaining;
    }

    private boolean create(TopicDefinition definition, int topics) {
        String failure = "topic " + definition.name() + " was not created: ";
        if (topics >= EventLimits.MAX_TOPICS) {
            report(failure + "the store has " + EventLimits.MAX_TOPICS + " topics, which is its limit");
            return false;
        }
        if (!state.hasRoomForConsumers(width(definition))) {
            report(failure + EventCommandChecks.TOO_MANY_CONSUMERS);
            return false;
        }
        StoredTopic.create(state, ++state.lastId, definition);
        return true;
    }

    private void redefine(StoredTopic topic, TopicDefinition wanted) {
        TopicDefinition stored = topic.definition;
        boolean isMove = !wanted.external().equals(stored.external());
        if (isMove && move(topic, wanted)) {
            return;
        }
        boolean hasWantedPartitions = !isMove && (!topic.isEmbedded() || repartition(topic, wanted.partitions()));
        var applied = new TopicDefinition(
                stored.name(),
                hasWantedPartitions ? wanted.partitions() : stored.partitions(),
                stored.external(),
                wanted.retention(),
                wanted.deadLetterRetention(),
                wanted.idempotencyWindow());
        set(topic, applied, StoredTopic.Status.ACTIVE);
    }

    private static void set(StoredTopic topic, TopicDefinition definition, StoredTopic.Status status) {
        if (!definition.equals(topic.definition) || status != topic.status) {
            topic.definition = definition;
            topic.status = status;
            topic.markRedefined();
        }
    }

    /** Gives an embedded topic a number of partitions if that is possible, and returns whether it has them now. */
    private boolean repartition(StoredTopic topic, int count) {
        int current = topic.partitions.size();
        String failure = "topic " + topic.definition.name() + " keeps " + current + " partitions instead of " + count;
        if (count < current) {
            report(failure + ": their number cannot be reduced");
        } else if (count > current && topic.hasBacklog()) {
            report(failure + " until no subscription has a backlog");
        } else if (!state.hasRoomForConsumers(topic.consumersAddedBy(count))) {
            report(failure + ": " + EventCommandChecks.TOO_MANY_CONSUMERS);
        } else {
            topic.growTo(count);
        }
        return topic.partitions.size() == count;
    }

    /** Replaces a topic and its subscriptions with new ones for another log, and returns whether that was possible. */
    private boolean move(StoredTopic topic, TopicDefinition wanted) {
        List<Long> ids = subscriptionsOf(topic);
        String failure = "topic " + wanted.name() + " keeps its previous storage";
        if (ids.stream().anyMatch(id -> subscriptions.undelivered(subscriptions.get(id)) > 0)) {
            report(failure + " until no subscription has undelivered events or dead letters");
            return false;
        }
        if (!state.hasRoomForConsumers(topic.consumersAddedBy(width(wanted)))) {
            report(failure + ": " + EventCommandChecks.TOO_MANY_CONSUMERS);
            return false;
        }
        List<SubscriptionEntry> moved = ids.stream().map(subscriptions::get).toList();
        moved.forEach(subscriptions::remove);
        topic.remove();
        StoredTopic replacement = StoredTopic.create(state, ++state.lastId, wanted);
        for (SubscriptionEntry old : moved) {
            SubscriptionEntry created = subscriptions.create(old.name(), replacement, old.origin(), old.settings());
            if (old.isPaused()) {
                subscriptions.change(created, old.settings(), old.pause(), /* isOrphan= */ false);
            }
        }
        return true;
    }

    private List<Long> subscriptionsOf(StoredTopic topic) {
        if (subscriptionsByTopic.isEmpty() && topic.subscriptions > 0) {
            EntryCursor cursor = subscriptions.scanFrom(0);
            for (TreeEntry row = cursor.next(); row != null; row = cursor.next()) {
                SubscriptionEntry subscription = SubscriptionTable.decode(row);
                subscriptionsByTopic
                        .computeIfAbsent(subscription.topic(), _ -> new ArrayList<>())
                        .add(subscription.id());
            }
        }
        return subscriptionsByTopic.getOrDefault(topic.id, List.of());
    }

    private void create(SubscriptionDefinition definition) {
        String failure = "subscription " + definition.name() + " was not created: ";
        StoredTopic topic = state.findTopic(definition.topic());
        if (topic == null) {
            report(failure + "its topic " + definition.topic() + " does not exist");
            return;
        }
        String obstacle = subscriptions.find(definition.name()) != null
                ? "a subscription of the API has its name"
                : subscriptions.exceededLimit(topic);
        if (obstacle != null) {
            report(failure + obstacle);
        } else {
            subscriptions.create(definition.name(), topic, Origin.CONFIGURATION, Bytes.EMPTY);
        }
    }

    private static int width(TopicDefinition definition) {
        return definition.external().isEmpty() ? definition.partitions() : 1;
    }

    private void report(String problem) {
        if (++problemCount <= MAX_PROBLEMS) {
            problems.add(problem);
        }
    }
}
