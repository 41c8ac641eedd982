package io.headgate.events.machine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.headgate.events.ConsumerCommit;
import io.headgate.events.ConsumerId;
import io.headgate.events.DeliveryState;
import io.headgate.events.DeliveryUpdate;
import io.headgate.events.EventCommand;
import io.headgate.events.EventQuery;
import io.headgate.events.EventStoreRejection;
import io.headgate.events.Publication;
import io.headgate.events.PublicationOutcome;
import io.headgate.events.RecordedAttempt;
import io.headgate.events.SenderShare;
import io.headgate.events.SubscriptionClaim;
import io.headgate.events.SubscriptionDefinition;
import io.headgate.events.SubscriptionEntry;
import io.headgate.events.SubscriptionProgress;
import io.headgate.events.TopicDefinition;
import io.headgate.events.TopicEntry;
import io.headgate.store.Bytes;
import java.time.Duration;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.function.LongFunction;
import java.util.stream.LongStream;

/** A store, and short ways to send it the usual commands. */
final class EventFixtures {
    static final Duration RETENTION = Duration.ofHours(1);
    static final Duration WINDOW = Duration.ofHours(2);
    static final Duration DEAD_RETENTION = Duration.ofHours(3);
    static final SenderShare TOTAL = new SenderShare(SenderShare.FULL_RATE, 10, 10);

    final EventStorePair store;
    long quotaBytes = 1L << 30;

    EventFixtures() {
        this(new EventStorePair());
    }

    EventFixtures(EventStorePair store) {
        this.store = store;
    }

    static TopicDefinition embedded(String name, int partitions) {
        return new TopicDefinition(name, partitions, "", RETENTION, DEAD_RETENTION, WINDOW);
    }

    static TopicDefinition external(String name) {
        return new TopicDefinition(name, 1, "kafka/" + name, RETENTION, DEAD_RETENTION, WINDOW);
    }

    static Publication.Item item(String idempotencyKey, int bytes) {
        return new Publication.Item(0, Bytes.of(idempotencyKey), bytes, Bytes.wrap(new byte[bytes]));
    }

    static DeliveryUpdate update(long offset, DeliveryState state) {
        var attempt = new RecordedAttempt(7, 20, state == DeliveryState.DELIVERED ? 204 : 503, "");
        return new DeliveryUpdate(offset, 5, state, 0, 9, 1, List.of(attempt), Bytes.of("copy"));
    }

    static void assertRejected(EventStoreRejection.Reason reason, String message, Runnable request) {
        assertThatThrownBy(request::run)
                .hasMessageContaining(message)
                .isInstanceOfSatisfying(
                        EventStoreRejection.class,
                        rejection -> assertThat(rejection.reason()).isEqualTo(reason));
    }

    /** Configures topics, and subscriptions that are written as {@code name:topic}. */
    List<String> configure(List<TopicDefinition> topics, String... subscriptions) {
        List<SubscriptionDefinition> definitions = Arrays.stream(subscriptions)
                .map(text -> text.split(":", -1))
                .map(parts -> new SubscriptionDefinition(parts[0], parts[1]))
                .toList();
        return store.apply(new EventCommand.Configure(0, quotaBytes, topics, definitions));
    }

    SubscriptionEntry create(String name, String topic) {
        return store.apply(
                new EventCommand.CreateSubscription(new SubscriptionDefinition(name, topic), Bytes.of("{}")));
    }

    PublicationOutcome publish(String topic, List<Publication.Item> items) {
        return store.apply(new EventCommand.Append(List.of(new Publication(topic, items))))
                .getFirst();
    }

    PublicationOutcome publish(String topic, int events, int bytes) {
        return publish(topic, Collections.nCopies(events, item("", bytes)));
    }

    /** Lets a new sender pass the next events of partition 0, and leave. */
    void pass(String subscription, int events, DeliveryState state) {
        pass(subscription, events, offset -> update(offset, state));
    }

    void pass(String subscription, int events, LongFunction<DeliveryUpdate> updates) {
        long id = subscription(subscription).id();
        long sender = store.apply(new EventCommand.Join("node", 0));
        var claim = new SubscriptionClaim(id, List.of(0), TOTAL, TOTAL, 0, Bytes.EMPTY);
        var consumer = store.apply(new EventCommand.Sync(sender, 1, List.of(), List.of(), List.of(claim)))
                .grants()
                .getFirst()
                .consumers()
                .getFirst();
        long end = consumer.cursor() + events;
        var commit = new ConsumerCommit(
                new ConsumerId(id, 0),
                consumer.generation(),
                end,
                LongStream.range(consumer.cursor(), end).mapToObj(updates).toList(),
                0);
        assertThat(store.apply(new EventCommand.Sync(sender, 2, List.of(commit), List.of(), List.of()))
                        .rejected())
                .isEmpty();
        store.apply(new EventCommand.Leave(sender));
    }

    void advance(Duration duration) {
        store.nowMillis += duration.toMillis();
    }

    SubscriptionEntry subscription(String name) {
        return store.read(new EventQuery.FindSubscription(name)).orElseThrow();
    }

    SubscriptionProgress progress(String name) {
        return store.read(new EventQuery.ListProgress(subscription(name).id(), 1))
                .getFirst();
    }

    List<TopicEntry> topics() {
        return store.read(new EventQuery.AwaitActivity(0)).topics();
    }

    TopicEntry topic(String name) {
        return topics().stream()
                .filter(topic -> topic.definition().name().equals(name))
                .findFirst()
                .orElseThrow();
    }

    /** Returns the number of stored events of each topic. */
    List<Long> storedEvents() {
        return store.read(new EventQuery.ReadUsage()).topics().stream()
                .map(topic -> topic.events())
                .toList();
    }
}
