package io.headgate.events.machine;

import static io.headgate.events.DeliveryState.DEAD;
import static io.headgate.events.DeliveryState.DELIVERED;
import static io.headgate.events.DeliveryState.WAITING;
import static io.headgate.events.machine.EventFixtures.RETENTION;
import static io.headgate.events.machine.EventFixtures.assertRejected;
import static io.headgate.events.machine.EventFixtures.embedded;
import static io.headgate.events.machine.EventFixtures.item;
import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.events.EventCommand;
import io.headgate.events.EventLimits;
import io.headgate.events.EventPosition;
import io.headgate.events.EventQuery;
import io.headgate.events.EventStoreRejection.Reason;
import io.headgate.events.Publication;
import io.headgate.events.PublicationOutcome;
import io.headgate.events.PublicationOutcome.Accepted;
import io.headgate.events.TopicDefinition;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

final class EventReclamationTest {
    private static final List<TopicDefinition> TOPICS = List.of(embedded("a", 1), embedded("b", 1));

    private final EventFixtures fixtures = new EventFixtures();
    private final EventStorePair store = fixtures.store;

    @Test
    void onlyUndeliveredEventsFillTheQuota() {
        fixtures.quotaBytes = 100_000;
        fixtures.configure(TOPICS, "s:a");
        List<Publication.Item> keyed = List.of(item("key", 10_000));
        fixtures.publish("a", keyed);
        fixtures.publish("a", 8, 10_000);

        assertThat(fixtures.publish("b", List.of(item("", 1), item("", 10_000))))
                .isEqualTo(new PublicationOutcome.QuotaFull(store.usedBytes(), 100_000));
        assertThat(fixtures.storedEvents()).containsExactly(9L, 0L);
        assertThat(fixtures.publish("a", keyed)).isInstanceOf(Accepted.class);

        fixtures.pass("s", 9, DELIVERED);

        assertThat(fixtures.publish("b", 9, 10_000)).isInstanceOf(Accepted.class);
        assertThat(fixtures.storedEvents()).containsExactly(0L, 9L);
        assertThat(((Accepted) fixtures.publish("a", keyed))
                        .receipts()
                        .getFirst()
                        .isDuplicate())
                .as("the key has outlived its event")
                .isTrue();
    }

    @Test
    void aPublicationLargerThanTheQuotaEvictsNothing() {
        fixtures.quotaBytes = 100_000;
        fixtures.configure(TOPICS);
        fixtures.publish("a", 1, 10);

        assertThat(fixtures.publish("a", 1, 100_000)).isInstanceOf(PublicationOutcome.QuotaFull.class);
        assertRejected(
                Reason.INVALID, "bytes of an event", () -> fixtures.publish("a", 1, EventLimits.MAX_EVENT_BYTES + 1));
        assertThat(fixtures.storedEvents()).containsExactly(1L, 0L);
    }

    @Test
    void aNearlyFullStoreEvictsTheOldestDeliveredEvents() {
        fixtures.quotaBytes = 100_000;
        fixtures.configure(TOPICS);
        for (String topic : List.of("b", "a", "b")) {
            fixtures.publish(topic, 30, 1_000);
            fixtures.advance(Duration.ofMinutes(10));
        }

        store.reclaim();

        assertThat(store.usedBytes()).isBetween(88_000L, 90_000L);
        assertThat(fixtures.storedEvents().getFirst()).isEqualTo(30);
    }

    @Test
    void recordsOfDeliveriesExpireWhileAnotherSubscriptionHoldsTheEvents() {
        fixtures.configure(TOPICS, "fast:a", "stuck:a");
        fixtures.publish("a", 1, 10);
        fixtures.pass("fast", 1, DELIVERED);
        var find = new EventQuery.FindDelivery(fixtures.subscription("fast").id(), EventPosition.FIRST);
        fixtures.advance(RETENTION.minusMillis(1));
        store.reclaim();
        assertThat(store.read(find)).isPresent();

        fixtures.advance(Duration.ofMillis(1));
        store.reclaim();

        assertThat(store.read(find)).isEmpty();
        assertThat(fixtures.storedEvents()).containsExactly(1L, 0L);
    }

    @Test
    void aPinnedEventDoesNotHoldBackTheLog() {
        fixtures.configure(TOPICS, "s:a");
        fixtures.publish("a", 10, 10);
        fixtures.pass("s", 1, DEAD);
        fixtures.pass("s", 9, DELIVERED);
        fixtures.advance(RETENTION);

        store.reclaim();
        assertThat(fixtures.storedEvents()).containsExactly(1L, 0L);

        store.apply(new EventCommand.DiscardDeadLetters(
                fixtures.subscription("s").id(), EventPosition.FIRST, EventPosition.LAST));
        assertThat(fixtures.storedEvents()).containsExactly(0L, 0L);
    }

    @Test
    void topicsTakeTurnsAndAnIdleStoreWritesNothing() {
        fixtures.configure(TOPICS);
        fixtures.publish("a", EventLimits.STEP_ROWS, 0);
        fixtures.publish("a", EventLimits.STEP_ROWS, 0);
        fixtures.publish("a", 1, 0);
        fixtures.publish("b", 1, 0);
        fixtures.advance(RETENTION);

        store.apply(new EventCommand.Reclaim());
        assertThat(fixtures.storedEvents()).containsExactly(EventLimits.STEP_ROWS + 1L, 1L);
        store.apply(new EventCommand.Reclaim());
        assertThat(fixtures.storedEvents().getLast()).isZero();

        store.reclaim();
        List<String> rows = store.rows();
        fixtures.advance(RETENTION);
        assertThat(store.reclaim()).isEqualTo(1);
        assertThat(store.rows()).isEqualTo(rows).noneMatch(row -> row.contains("QUEUE"));
    }

    @Test
    void aLargeRemovalIsReclaimedInSteps() {
        fixtures.configure(TOPICS);
        long id = fixtures.create("s", "a").id();
        fixtures.publish("a", EventLimits.STEP_DELIVERIES + 1, 0);
        fixtures.pass("s", EventLimits.STEP_DELIVERIES + 1, WAITING);

        store.apply(new EventCommand.RemoveSubscription(id, true));
        fixtures.configure(List.of());

        assertThat(store.reclaim()).isGreaterThan(1);
        assertThat(store.usedBytes()).isZero();
    }
}
