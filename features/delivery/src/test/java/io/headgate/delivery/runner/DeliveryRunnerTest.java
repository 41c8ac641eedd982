package io.headgate.delivery.runner;

import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.base.task.TaskSupervisor;
import io.headgate.configuration.delivery.EventFilterConfig;
import io.headgate.configuration.delivery.PaceConfig;
import io.headgate.configuration.delivery.SubscriptionConfig;
import io.headgate.delivery.model.AttemptResult;
import io.headgate.delivery.model.Event;
import io.headgate.delivery.model.EventCodec;
import io.headgate.delivery.model.EventId;
import io.headgate.delivery.model.ResolvedSubscription;
import io.headgate.delivery.model.SubscriberClient;
import io.headgate.delivery.model.SubscriptionResolver;
import io.headgate.events.EventCommand;
import io.headgate.events.EventQuery;
import io.headgate.events.Publication;
import io.headgate.events.SubscriptionDefinition;
import io.headgate.events.TopicDefinition;
import io.headgate.events.machine.MemoryEventStore;
import io.headgate.store.Bytes;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

final class DeliveryRunnerTest {
    private static final Duration DAY = Duration.ofDays(1);
    private static final SubscriptionConfig CONFIG = new SubscriptionConfig(
            "hook",
            "orders",
            new SubscriptionConfig.Target.Url(URI.create("https://subscriber.example/")),
            EventFilterConfig.ALL,
            /* ratePerSecond= */ 100,
            /* burst= */ 1,
            /* concurrency= */ 1,
            /* senders= */ 1,
            /* isOrdered= */ false,
            /* timeout= */ DAY,
            List.of(),
            /* maxAge= */ DAY,
            PaceConfig.DEFAULT,
            List.of());

    private static final SubscriptionResolver RESOLVER =
            _ -> new SubscriptionResolver.Result.Resolved(new ResolvedSubscription(CONFIG, List.of()));
    private static final Event EVENT = new Event("", "paid", "", "", List.of(), Bytes.of("42"));

    private final MemoryEventStore store = new MemoryEventStore(System::currentTimeMillis);
    private final HeldClient client = new HeldClient();

    /** A subscriber that responds when the test does. */
    private static final class HeldClient implements SubscriberClient {
        final CompletableFuture<Event> received = new CompletableFuture<>();
        final CompletableFuture<AttemptResult> response = new CompletableFuture<>();
        final CompletableFuture<Long> released = new CompletableFuture<>();

        @Override
        public CompletableFuture<AttemptResult> send(long id, ResolvedSubscription settings, EventId at, Event event) {
            received.complete(event);
            return response;
        }

        @Override
        public void release(long subscriptionId) {
            released.complete(subscriptionId);
        }

        @Override
        public void close() {}
    }

    private DeliveryRunner start(SubscriptionResolver resolver) {
        store.apply(new EventCommand.Configure(
                1,
                1 << 20,
                List.of(new TopicDefinition("orders", 1, "", DAY, DAY, DAY)),
                List.of(new SubscriptionDefinition("hook", "orders"))));
        return DeliveryRunner.start(
                "n1",
                store,
                _ -> CompletableFuture.completedFuture(Optional.empty()),
                client,
                resolver,
                _ -> {},
                new TaskSupervisor());
    }

    private void publish() {
        var item = new Publication.Item(0, Bytes.EMPTY, 0, EventCodec.encode(EVENT));
        store.apply(new EventCommand.Append(List.of(new Publication("orders", List.of(item)))));
    }

    @Test
    @Tag("slow")
    void theSenderRestartsAfterItsEngineThrows() throws Exception {
        var hasThrown = new AtomicBoolean();
        SubscriptionResolver failingOnce = entry -> {
            if (!hasThrown.getAndSet(true)) {
                throw new IllegalStateException("a simulated bug");
            }
            return RESOLVER.resolve(entry);
        };
        client.response.complete(new AttemptResult(200, 0, ""));
        try (var _ = start(failingOnce)) {
            publish();
            assertThat(client.received.get(1, TimeUnit.MINUTES)).isEqualTo(EVENT);
            assertThat(hasThrown).isTrue();
        }
    }

    @Test
    void aStopFinishesTheAttemptInFlightCommitsAndLeaves() throws Exception {
        try (var runner = start(RESOLVER)) {
            publish();
            assertThat(client.received.get(1, TimeUnit.MINUTES)).isEqualTo(EVENT);
            CompletableFuture<Void> stopped = runner.stop(Duration.ofMinutes(1));
            client.response.complete(new AttemptResult(200, 0, ""));
            stopped.get(2, TimeUnit.MINUTES);
            assertThat(runner.snapshot().successes()).isEqualTo(1);
        }
        assertThat(client.released).isCompleted();
        assertThat(store.read(new EventQuery.ListProgress(0, 1)).getFirst().delivered())
                .isEqualTo(1);
        assertThat(store.read(new EventQuery.ReadUsage()).senders()).isEmpty();
    }
}
