package io.headgate.node.delivery;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.headgate.events.EventActivity;
import io.headgate.events.EventCommand;
import io.headgate.events.EventQuery;
import io.headgate.events.EventStore;
import io.headgate.events.Publication;
import io.headgate.events.PublicationOutcome;
import io.headgate.events.SubscriptionDefinition;
import io.headgate.events.TopicDefinition;
import io.headgate.store.Bytes;
import io.headgate.store.Unavailable;
import io.headgate.testkit.Await;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the private store of a node that runs from a file. */
final class NodeEventStoreTest {
    private static final Duration DAY = Duration.ofDays(1);

    private static final EventCommand.Configure CONFIGURE = new EventCommand.Configure(
            /* revision= */ 1,
            /* quotaBytes= */ 1 << 30,
            List.of(new TopicDefinition("orders", 1, /* external= */ "", DAY, DAY, DAY)),
            List.of(new SubscriptionDefinition("billing", "orders")));

    private static NodeEventStore in(@Nullable Path directory, boolean isSuccessor) {
        return new NodeEventStore(new PrivateEventLocation(directory, isSuccessor, Duration.ofSeconds(60)));
    }

    /** Completes with the event's offset. */
    private static CompletableFuture<Long> publish(EventStore store) {
        var item = new Publication.Item(/* spread= */ 0, Bytes.EMPTY, /* fingerprint= */ 0, Bytes.of("event"));
        return store.submit(new EventCommand.Append(List.of(new Publication("orders", List.of(item)))))
                .thenApply(outcomes -> ((PublicationOutcome.Accepted) outcomes.getFirst())
                        .receipts()
                        .getFirst()
                        .position()
                        .offset());
    }

    @Test
    void bothProcessesPublishThroughoutAHandover(@TempDir Path directory) throws IOException {
        List<CompletableFuture<Long>> offsets = new ArrayList<>();
        try (NodeEventStore old = in(directory, /* isSuccessor= */ false);
                NodeEventStore next = in(directory, /* isSuccessor= */ true)) {
            old.open();
            old.submit(CONFIGURE).join();
            publish(next).join();
            offsets.addAll(List.of(publish(old), publish(next)));
            old.release();
            offsets.addAll(List.of(publish(old), publish(next)));
            next.open();
            offsets.addAll(List.of(publish(old), publish(next)));

            assertThat(offsets.stream().map(CompletableFuture::join)).containsExactlyInAnyOrder(1L, 2L, 3L, 4L, 5L, 6L);
        }
        assertThat(NodeEventStore.abandoned(directory)).contains("undelivered events (7)");
    }

    @Test
    void anUnrelatedNodeCannotUseTheStoreAndReportsThat(@TempDir Path directory) throws IOException {
        try (NodeEventStore holder = in(directory, /* isSuccessor= */ false);
                NodeEventStore other = in(directory, /* isSuccessor= */ false)) {
            holder.open();

            assertThatThrownBy(other::open).hasMessageContaining("in use by another process");
            assertThat(other.problem()).contains("in use by another process");
            assertThatThrownBy(other.submit(CONFIGURE)::join).hasMessageContaining("in use by another process");

            holder.release();
            other.open();
            assertThat(other.problem()).isNull();
        }
        assertThat(NodeEventStore.abandoned(directory)).isNull();
    }

    @Test
    void aLongPollEndsWhenTheNodeStops(@TempDir Path directory) throws IOException {
        CompletableFuture<EventActivity> polling;
        try (NodeEventStore store = in(directory, /* isSuccessor= */ false)) {
            store.open();
            store.submit(CONFIGURE).join();
            polling = pollUntilFailure(store);
            // The poll is waiting for a change once a later query has returned.
            store.query(new EventQuery.ReadUsage()).join();
            assertThat(polling).isNotDone();
        }
        assertThat(polling)
                .failsWithin(Await.LIMIT)
                .withThrowableThat()
                .havingCause()
                .isInstanceOfSatisfying(
                        Unavailable.class,
                        failure -> assertThat(failure.reason()).isEqualTo(Unavailable.Reason.STOPPED));
    }

    private static CompletableFuture<EventActivity> pollUntilFailure(EventStore store) {
        return store.query(new EventQuery.AwaitActivity(Long.MAX_VALUE)).thenCompose(_ -> pollUntilFailure(store));
    }

    @Test
    void aRehearsalStartsEmptyAndItsLongPollSeesAChange() throws IOException {
        try (NodeEventStore store = in(/* directory= */ null, /* isSuccessor= */ false)) {
            var usage = store.query(new EventQuery.ReadUsage());
            store.open();
            assertThat(usage.join().topics()).isEmpty();

            var activity = store.query(new EventQuery.AwaitActivity(0));
            store.submit(CONFIGURE).join();
            while (activity.join().counter() == 0) {
                activity = store.query(new EventQuery.AwaitActivity(0));
            }
            assertThat(activity.join().catalogVersion()).isPositive();
        }
    }
}
