package io.headgate.delivery.node;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;
import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.base.task.TaskSupervisor;
import io.headgate.configuration.ConfigReader;
import io.headgate.configuration.ConfigResult;
import io.headgate.delivery.external.ExternalLog;
import io.headgate.delivery.external.LogObservation;
import io.headgate.delivery.manage.BlockingEventStore;
import io.headgate.delivery.manage.SecretSealer;
import io.headgate.delivery.manage.SettingsResolver;
import io.headgate.delivery.model.PublishedEvent;
import io.headgate.delivery.model.TopicLog;
import io.headgate.events.EventPage;
import io.headgate.events.PublicationOutcome;
import io.headgate.events.machine.MemoryEventStore;
import io.headgate.store.Unavailable;
import io.headgate.testkit.Await;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** Tests a node's view of a topic in Kafka, without a broker. */
final class TopicRegistryTest {
    private final MemoryEventStore events = new MemoryEventStore(() -> 1_000);
    private final BlockingEventStore store = new BlockingEventStore(events);
    private final EmptyLog kafka = new EmptyLog();
    private final CompletableFuture<ExternalLog> opened = new CompletableFuture<>();

    @AutoClose
    private final TopicRegistry registry = new TopicRegistry(
            events, (_, _) -> opened.join(), /* isRehearsal= */ false, () -> {}, new TaskSupervisor());

    TopicRegistryTest() {
        var result = (ConfigResult.Valid) ConfigReader.read("front.yaml", """
                listeners: { web: { bind: "127.0.0.1:8080" } }
                hosts: { "*": { routes: [{ publish: { topic: orders } }] } }
                topics: { orders: { kafka: { brokers: ["kafka.test:9092"], topic: orders } } }
                """);
        registry.configure(result.configuration(), /* revision= */ 1);
    }

    private TopicLog open() {
        opened.complete(kafka);
        return registry.log("orders").join();
    }

    /** After a restart, a sender finds the topic in the store before the registry has opened its log. */
    @Test
    void aSenderWaitsForALogThatIsNotOpenYet() throws Exception {
        Await.until("the store has the topic", () -> !store.topics().isEmpty());
        CompletableFuture<Optional<TopicLog>> awaited = registry.awaitExternalLog(store.topic("orders"));
        TopicLog log = open();

        assertThat(awaited.join()).containsSame(log);
    }

    @Test
    void theStatusShowsThePartitionsThatKafkaHasNow() {
        TopicLog _ = open();

        assertThat(partitionsShownAfter(observation("first", 3))).isEqualTo(3);
        assertThat(partitionsShownAfter(observation("recreated", 2))).isEqualTo(2);
        assertThat(store.topic("orders").ends()).hasSize(3);
    }

    private int partitionsShownAfter(LogObservation state) {
        kafka.state = state;
        registry.reportEnds("orders");
        var surveyor =
                new DeliverySurveyor(store, new SettingsResolver(SecretSealer.NONE), registry, InstantSource.system());
        return surveyor.survey("node").topics().getFirst().partitions();
    }

    @Test
    void aDeniedWriteIsAProblemUntilAWriteSucceeds() {
        TopicLog log = open();
        var denied = new DeliveryProblem("cannot publish to topic orders in Kafka", "no ACL");

        assertThat(problemsAfter(log, failure(Unavailable.Reason.TIMEOUT, "slow")))
                .isEmpty();
        assertThat(problemsAfter(log, failure(Unavailable.Reason.DENIED, "no ACL")))
                .containsExactly(denied);
        assertThat(problemsAfter(log, failure(Unavailable.Reason.TIMEOUT, "slow")))
                .containsExactly(denied);
        assertThat(problemsAfter(log, completedFuture(new PublicationOutcome.Accepted(1, List.of()))))
                .isEmpty();
    }

    private List<DeliveryProblem> problemsAfter(TopicLog log, CompletableFuture<PublicationOutcome> outcome) {
        kafka.outcome = outcome;
        return log.append(List.of()).handle((_, _) -> registry.problems()).join();
    }

    private static CompletableFuture<PublicationOutcome> failure(Unavailable.Reason reason, String message) {
        return failedFuture(Unavailable.answer(reason, /* definite= */ true, message));
    }

    private static LogObservation observation(String id, int partitions) {
        Map<Integer, LogObservation.PartitionBounds> bounds = new HashMap<>();
        for (int i = 0; i < partitions; i++) {
            bounds.put(i, new LogObservation.PartitionBounds(0, 0, 0));
        }
        return new LogObservation(id, partitions, bounds);
    }

    private static final class EmptyLog implements ExternalLog {
        volatile LogObservation state = observation("first", 1);
        CompletableFuture<PublicationOutcome> outcome = new CompletableFuture<>();

        @Override
        public CompletableFuture<LogObservation> observe() {
            return completedFuture(state);
        }

        @Override
        public CompletableFuture<PublicationOutcome> append(List<PublishedEvent> events) {
            return outcome;
        }

        @Override
        public CompletableFuture<Map<PartitionEpoch, Long>> endsOf(Set<PartitionEpoch> epochs) {
            return completedFuture(Map.of());
        }

        @Override
        public CompletableFuture<EventPage> read(int partition, long from, int maxEvents, int maxBytes) {
            throw new UnsupportedOperationException();
        }

        @Override
        public CompletableFuture<List<Long>> offsetsAt(long timeMillis) {
            throw new UnsupportedOperationException();
        }

        @Override
        public void restartReads(FetchListener listener) {}

        @Override
        public void close() {}
    }
}
