package io.headgate.events.machine;

import static io.headgate.events.DeliveryState.DEAD;
import static io.headgate.events.DeliveryState.DELIVERED;
import static io.headgate.events.DeliveryState.WAITING;
import static io.headgate.events.EventLimits.STEP_DELIVERIES;
import static io.headgate.events.machine.EventFixtures.TOTAL;
import static io.headgate.events.machine.EventFixtures.embedded;
import static io.headgate.events.machine.EventFixtures.external;
import static io.headgate.events.machine.EventFixtures.update;
import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.events.ConsumerCommit;
import io.headgate.events.ConsumerId;
import io.headgate.events.DeliveryEntry;
import io.headgate.events.DeliveryUpdate;
import io.headgate.events.DuePage;
import io.headgate.events.EventCommand;
import io.headgate.events.EventLimits;
import io.headgate.events.EventPosition;
import io.headgate.events.EventQuery;
import io.headgate.events.RecordedAttempt;
import io.headgate.events.StepResult;
import io.headgate.events.SubscriptionClaim;
import io.headgate.events.SubscriptionEntry;
import io.headgate.events.SubscriptionProgress;
import io.headgate.store.Bytes;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class EventDeliveriesTest {
    private final EventFixtures fixtures = new EventFixtures();
    private final EventStorePair store = fixtures.store;
    private final SubscriptionEntry subscription;

    EventDeliveriesTest() {
        fixtures.configure(List.of(embedded("own", 1), external("kafka")), "s:own", "k:kafka");
        subscription = fixtures.subscription("s");
    }

    @Test
    void eventTimesNeverDecreaseAndCanBeSearched() {
        long start = store.nowMillis;
        for (int millis : List.of(10, -5, 15)) {
            fixtures.advance(Duration.ofMillis(millis));
            fixtures.publish("own", 1, 100);
        }

        assertThat(Stream.of(0, 10, 11, 21)
                        .map(millis -> store.read(new EventQuery.FindOffsets(subscription.topic(), start + millis))
                                .getFirst()))
                .containsExactly(0L, 0L, 2L, 3L);
        assertThat(store.read(new EventQuery.ReadEvents(subscription.topic(), 0, 1, 10, /* maxBytes= */ 1))
                        .events())
                .singleElement()
                .matches(event -> event.timeMillis() == start + 10);
        assertThat(fixtures.progress("s").oldestMillis()).isEqualTo(start + 10);
    }

    @Test
    void theFirstAndTheLatestAttemptsAreKeptAcrossAReplay() {
        List<RecordedAttempt> failures = IntStream.range(100, 130)
                .mapToObj(start -> new RecordedAttempt(start, 1, 500, "x".repeat(1_000)))
                .toList();
        fixtures.publish("own", 1, 10);
        fixtures.pass("s", 1, offset -> new DeliveryUpdate(offset, 5, DELIVERED, 0, 0, 0, failures, null));
        store.apply(new EventCommand.Rewind(subscription.id(), List.of(0L)));
        fixtures.pass("s", 1, DEAD);

        DeliveryEntry entry = store.read(new EventQuery.FindDelivery(subscription.id(), EventPosition.FIRST))
                .orElseThrow();

        assertThat(entry.attemptCount()).isEqualTo(31);
        assertThat(entry.attempts())
                .map(RecordedAttempt::startMillis)
                .containsExactly(100L, 122L, 123L, 124L, 125L, 126L, 127L, 128L, 129L, 7L);
        assertThat(entry.attempts().getFirst().detail()).hasSize(EventLimits.KEPT_DETAIL_CHARS);
        assertThat(fixtures.progress("s"))
                .extracting(
                        SubscriptionProgress::delivered,
                        SubscriptionProgress::failedAttempts,
                        SubscriptionProgress::died)
                .containsExactly(1L, 31L, 1L);
    }

    @Test
    void dueDeliveriesAreReadInPages() {
        fixtures.publish("own", 4, 10);
        fixtures.pass(
                "s", 4, offset -> new DeliveryUpdate(offset, 5, WAITING, 0, 40 - 10 * offset, 0, List.of(), null));

        DuePage page = store.read(new EventQuery.ReadDue(new ConsumerId(subscription.id(), 0), 10, 3, 30, 9, 1_000));

        assertThat(page.deliveries()).map(delivery -> delivery.event().offset()).containsExactly(2L, 1L);
        assertThat(page.nextDueMillis()).isEqualTo(40);
    }

    @Test
    void aCommitThatWouldPinAMissingEventHasNoEffect() {
        SubscriptionEntry external = fixtures.subscription("k");
        store.apply(new EventCommand.ReportEnds(external.topic(), List.of(0L)));
        long sender = store.apply(new EventCommand.Join("node", 1));
        List<SubscriptionClaim> claims = Stream.of(subscription, external)
                .map(each -> new SubscriptionClaim(each.id(), List.of(0), TOTAL, TOTAL, 0, Bytes.EMPTY))
                .toList();
        store.apply(new EventCommand.Sync(sender, 1, List.of(), List.of(), claims));
        List<DeliveryUpdate> updates =
                List.of(update(0, DELIVERED), new DeliveryUpdate(1, 5, WAITING, 0, 0, 0, List.of(), null));
        List<ConsumerCommit> commits = claims.stream()
                .map(claim -> new ConsumerCommit(new ConsumerId(claim.subscription(), 0), 0, 2, updates, 0))
                .toList();

        assertThat(store.apply(new EventCommand.Sync(sender, 2, commits, List.of(), List.of()))
                        .rejected())
                .hasSize(2);
        assertThat(store.rows()).noneMatch(row -> row.contains("DELIVERED"));
    }

    @Test
    void aLargeRewindLowersTheCursorInSteps() {
        fixtures.publish("own", STEP_DELIVERIES + 10, 0);
        fixtures.pass("s", STEP_DELIVERIES + 10, offset -> update(offset, offset % 2 == 0 ? WAITING : DEAD));
        var rewind = new EventCommand.Rewind(subscription.id(), List.of(2L));

        assertThat(store.apply(rewind).isComplete()).isFalse();
        assertThat(fixtures.progress("s")).matches(each -> each.unread() == STEP_DELIVERIES && each.waiting() == 5);
        assertThat(fixtures.subscription("s").version()).isGreaterThan(subscription.version());
        assertThat(store.apply(rewind)).matches(step -> step.isComplete() && step.count() == 8);
    }

    @Test
    void manyDeadLettersAreRetriedInSteps() {
        fixtures.publish("own", STEP_DELIVERIES + 1, 0);
        fixtures.pass("s", STEP_DELIVERIES + 1, DEAD);

        StepResult first = store.apply(
                new EventCommand.RetryDeadLetters(subscription.id(), EventPosition.FIRST, EventPosition.LAST));
        StepResult second =
                store.apply(new EventCommand.RetryDeadLetters(subscription.id(), first.next(), EventPosition.LAST));

        assertThat(first).isEqualTo(new StepResult(STEP_DELIVERIES, false, new EventPosition(0, STEP_DELIVERIES)));
        assertThat(second.isComplete()).isTrue();
        assertThat(fixtures.progress("s").waiting()).isEqualTo(STEP_DELIVERIES + 1);
        assertThat(fixtures.subscription("s").version()).isGreaterThan(subscription.version());
    }
}
