package io.headgate.events.machine;

import static io.headgate.events.DeliveryState.DEAD;
import static io.headgate.events.DeliveryState.DELIVERED;
import static io.headgate.events.DeliveryState.WAITING;
import static io.headgate.events.machine.EventFixtures.assertRejected;
import static io.headgate.events.machine.EventFixtures.embedded;
import static io.headgate.events.machine.EventFixtures.external;
import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.events.CatalogChanges;
import io.headgate.events.EventActivity;
import io.headgate.events.EventCommand;
import io.headgate.events.EventLimits;
import io.headgate.events.EventQuery;
import io.headgate.events.EventStoreRejection.Reason;
import io.headgate.events.PublicationOutcome;
import io.headgate.events.SubscriptionDefinition;
import io.headgate.events.SubscriptionEntry;
import io.headgate.events.SubscriptionEntry.Pause;
import io.headgate.events.TopicDefinition;
import io.headgate.store.Bytes;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class EventCatalogTest {
    private static final List<TopicDefinition> ORDERS = List.of(embedded("orders", 1));

    private final EventFixtures fixtures = new EventFixtures();
    private final EventStorePair store = fixtures.store;

    @Test
    void aRepeatedOrOlderConfigurationChangesNothing() {
        var configure =
                new EventCommand.Configure(7, 1 << 20, ORDERS, List.of(new SubscriptionDefinition("a", "orders")));
        store.apply(configure);
        List<String> rows = store.rows();

        store.apply(configure);
        store.apply(new EventCommand.Configure(6, 0, List.of(), List.of()));

        assertThat(store.rows()).isEqualTo(rows);
    }

    @Test
    void onlySubscriptionsWithUndeliveredEventsOutliveTheConfiguration() {
        fixtures.configure(ORDERS, "done:orders", "dead:orders", "unread:orders");
        fixtures.publish("orders", 1, 10);
        fixtures.pass("done", 1, DELIVERED);
        fixtures.pass("dead", 1, DEAD);
        long unread = fixtures.subscription("unread").id();
        assertRejected(
                Reason.INVALID,
                "belongs to the configuration",
                () -> store.apply(new EventCommand.RemoveSubscription(unread, true)));

        assertThat(fixtures.configure(List.of())).hasSize(3);

        assertThat(store.read(new EventQuery.FindSubscription("done"))).isEmpty();
        assertThat(fixtures.subscription("dead").isOrphan()).isTrue();
        assertThat(fixtures.publish("orders", 1, 10)).isEqualTo(new PublicationOutcome.UnknownTopic());

        fixtures.configure(ORDERS, "unread:orders");

        assertThat(fixtures.subscription("unread")).matches(entry -> entry.id() == unread && !entry.isOrphan());
        assertThat(fixtures.topic("orders").isOrphan()).isFalse();
    }

    @Test
    void aSubscriptionOfTheApiKeepsItsNameAndItsTopic() {
        fixtures.configure(ORDERS);
        SubscriptionEntry created = fixtures.create("a", "orders");
        var removeTopic = new EventCommand.RemoveTopic(created.topic());
        fixtures.publish("orders", 2, 10);

        assertThat(fixtures.configure(ORDERS, "a:orders"))
                .containsExactly("subscription a was not created: a subscription of the API has its name");
        assertRejected(Reason.ALREADY_EXISTS, "a exists", () -> fixtures.create("a", "orders"));
        fixtures.configure(List.of());

        assertThat(fixtures.subscription("a")).isEqualTo(created);
        assertRejected(Reason.NOT_FOUND, "no topic orders", () -> fixtures.create("b", "orders"));
        assertRejected(Reason.INVALID, "still has subscriptions", () -> store.apply(removeTopic));
        store.apply(new EventCommand.RemoveSubscription(created.id(), true));
        assertThat(store.apply(removeTopic)).isEqualTo(2);
        assertThat(fixtures.topics()).isEmpty();
    }

    @Test
    void anUpdateNeedsTheCurrentVersion() {
        fixtures.configure(ORDERS);
        SubscriptionEntry created = fixtures.create("a", "orders");
        var pause = new EventCommand.UpdateSubscription(
                created.id(), created.version(), Bytes.of("new"), Pause.BY_OPERATOR);

        assertThat(store.apply(pause))
                .matches(entry -> entry.isPaused() && entry.settings().text().equals("new"));
        assertRejected(Reason.VERSION_CONFLICT, "has changed", () -> store.apply(pause));
    }

    @Test
    void aSubscriptionMovesToAnotherTopicOnlyWithoutABacklog() {
        List<TopicDefinition> both = List.of(embedded("orders", 1), embedded("other", 1));
        fixtures.configure(both, "a:orders");
        fixtures.publish("orders", 1, 10);

        assertThat(fixtures.configure(both, "a:other")).hasSize(1);
        assertThat(fixtures.subscription("a").isOrphan()).isTrue();
        fixtures.pass("a", 1, DELIVERED);

        assertThat(fixtures.configure(both, "a:other")).isEmpty();
        assertThat(fixtures.subscription("a").topic())
                .isEqualTo(fixtures.topic("other").id());
    }

    @Test
    void partitionsAreAddedOnlyWithoutABacklogAndNeverRemoved() {
        List<TopicDefinition> wider = List.of(embedded("orders", 3));
        fixtures.configure(ORDERS, "a:orders");
        fixtures.publish("orders", 1, 10);
        assertThat(fixtures.configure(wider, "a:orders"))
                .singleElement()
                .asString()
                .contains("backlog");
        fixtures.pass("a", 1, WAITING);
        assertThat(fixtures.configure(wider, "a:orders"))
                .singleElement()
                .asString()
                .contains("backlog");
        store.apply(new EventCommand.Rewind(fixtures.subscription("a").id(), List.of(0L)));
        fixtures.pass("a", 1, DEAD);

        assertThat(fixtures.configure(wider, "a:orders")).isEmpty();
        assertThat(fixtures.configure(ORDERS, "a:orders"))
                .singleElement()
                .asString()
                .contains("cannot be reduced");
        assertThat(fixtures.topic("orders").ends()).containsExactly(1L, 0L, 0L);
    }

    @Test
    void aDrainedTopicMovesToKafkaWithItsSubscriptions() {
        List<TopicDefinition> moved = List.of(external("orders"));
        fixtures.configure(ORDERS);
        SubscriptionEntry old = fixtures.create("a", "orders");
        store.apply(new EventCommand.UpdateSubscription(old.id(), old.version(), old.settings(), Pause.BY_SUBSCRIBER));
        fixtures.publish("orders", 1, 10);
        assertThat(fixtures.configure(moved)).singleElement().asString().contains("keeps its previous storage");
        fixtures.pass("a", 1, DELIVERED);

        assertThat(fixtures.configure(moved)).isEmpty();

        assertThat(fixtures.topic("orders").definition()).isEqualTo(moved.getFirst());
        assertThat(fixtures.subscription("a"))
                .matches(entry ->
                        entry.pause() == Pause.BY_SUBSCRIBER && entry.settings().equals(old.settings()))
                .matches(entry -> entry.topic() == fixtures.topic("orders").id() && entry.topic() != old.topic());
        store.reclaim();
        store.audit();
    }

    @Test
    void subscriptionsOfAnExternalTopicStartAtTheReportedEnds() {
        fixtures.configure(List.of(external("orders")), "early:orders");
        long topic = fixtures.topic("orders").id();
        store.apply(new EventCommand.ReportEnds(topic, List.of(100L)));
        store.apply(new EventCommand.ReportEnds(topic, List.of(110L)));
        fixtures.create("late", "orders");

        store.apply(new EventCommand.ReportEnds(topic, List.of(111L, 5L)));

        assertThat(fixtures.progress("early").unread()).isEqualTo(11 + 5);
        assertThat(fixtures.progress("late").unread()).isEqualTo(1 + 5);
    }

    @Test
    void partitionsTimesSubscriptionsAreLimited() {
        int fitting = EventLimits.MAX_CONSUMERS / EventLimits.MAX_PARTITIONS - 1;
        String[] names =
                IntStream.range(0, fitting).mapToObj(i -> i + ":orders").toArray(String[]::new);
        assertThat(fixtures.configure(List.of(external("orders")), names)).isEmpty();
        List<Long> ends =
                IntStream.range(0, EventLimits.MAX_PARTITIONS).mapToObj(i -> 9L).toList();

        store.apply(new EventCommand.ReportEnds(fixtures.topic("orders").id(), ends));

        assertThat(store.rows()).noneMatch(row -> row.contains("CONSUMERS"));
        assertRejected(Reason.INVALID, "limit of 400000", () -> fixtures.create("more", "orders"));
    }

    @Test
    void theCatalogIsReadInPagesAndReportsRemovals() {
        fixtures.configure(ORDERS);
        List<SubscriptionEntry> created = new ArrayList<>();
        for (int i = 0; i < 20; i++) {
            var settings = Bytes.wrap(new byte[EventLimits.MAX_SETTINGS_BYTES]);
            created.add(store.apply(
                    new EventCommand.CreateSubscription(new SubscriptionDefinition("s" + i, "orders"), settings)));
        }

        CatalogChanges first = store.read(new EventQuery.ReadCatalog(0));
        CatalogChanges second = store.read(new EventQuery.ReadCatalog(first.version()));
        assertThat(List.of(first.hasMore(), second.hasMore())).containsExactly(true, false);
        assertThat(List.of(first, second)).flatMap(CatalogChanges::changed).isEqualTo(created);
        assertThat(second.remaining()).isNull();

        store.apply(new EventCommand.RemoveSubscription(created.removeFirst().id(), false));
        CatalogChanges third = store.read(new EventQuery.ReadCatalog(second.version()));
        assertThat(third.changed()).isEmpty();
        assertThat(third.remaining())
                .isEqualTo(created.stream().map(SubscriptionEntry::id).toList());
    }

    @Test
    void aWaitEndsWithTheTopicsThatHaveChanged() {
        var memory = new MemoryEventStore(() -> 1);
        memory.apply(new EventCommand.Configure(0, 1 << 20, List.of(external("a"), external("b")), List.of()));
        EventActivity before = memory.read(new EventQuery.AwaitActivity(0));
        CompletableFuture<EventActivity> wait = memory.query(new EventQuery.AwaitActivity(before.counter()));
        memory.apply(new EventCommand.Reclaim());
        assertThat(wait).isNotDone();

        var reported = memory.apply(
                new EventCommand.ReportEnds(before.topics().getLast().id(), List.of(3L)));

        assertThat(wait)
                .isCompletedWithValueMatching(activity -> activity.topics().equals(List.of(reported)));
    }

    @Test
    void aBackupWithoutEventsKeepsDefinitionsAndOffsets() {
        List<TopicDefinition> topics = List.of(embedded("orders", 1), external("kafka"));
        assertThat(store.withoutEvents().rows()).isEmpty();
        store.apply(new EventCommand.Configure(99, 1 << 20, topics, List.of()));
        SubscriptionEntry own = fixtures.create("own", "orders");
        SubscriptionEntry foreign = fixtures.create("foreign", "kafka");
        store.apply(new EventCommand.ReportEnds(foreign.topic(), List.of(0L)));
        store.apply(new EventCommand.ReportEnds(foreign.topic(), List.of(10L)));
        fixtures.publish("orders", 3, 10);
        fixtures.pass("own", 1, WAITING);
        fixtures.pass("foreign", 4, DELIVERED);
        fixtures.pass("foreign", 2, WAITING);

        var restored = new EventFixtures(store.withoutEvents());

        restored.store.audit();
        assertThat(restored.topics()).isEqualTo(fixtures.topics());
        assertThat(restored.storedEvents()).containsExactly(0L, 0L);
        assertThat(restored.subscription("own")).isEqualTo(own);
        assertThat(restored.progress("own").backlog()).isZero();
        assertThat(restored.progress("foreign").unread()).isEqualTo(6);
        restored.configure(topics, "new:orders");
        assertThat(restored.subscription("new").id()).isGreaterThan(foreign.id());
    }
}
