package io.headgate.node.delivery;

import io.headgate.configuration.delivery.TopicConfig;
import io.headgate.delivery.kafka.KafkaTopicLog;
import io.headgate.delivery.manage.BlockingEventStore;
import io.headgate.delivery.model.TopicLog;
import io.headgate.events.EventCommand;
import io.headgate.events.EventStoreRejection;
import io.headgate.events.TopicEntry;
import io.headgate.store.Unavailable;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The log of a topic in Kafka, and a thread that reports its end offsets to the event store. Thread-safe. */
final class ExternalTopic implements AutoCloseable {
    private static final Duration POLL_INTERVAL = Duration.ofSeconds(1);

    /** Every node reports, and each report is a write to the store. */
    private static final Duration REPORT_INTERVAL = Duration.ofSeconds(5);

    private final long id;
    private final TopicConfig config;
    private final BlockingEventStore store;
    private final Runnable becameReady;
    private final KafkaTopicLog log;
    private final PollingThread thread = new PollingThread("headgate-kafka-ends", this::poll);

    /** Whether the store has end offsets. Until then, a subscription would skip the events that are appended. */
    private volatile boolean isReady;

    private volatile @Nullable RuntimeException failure;

    // Confined to the thread.
    private List<Long> reported = List.of();
    private long reportedNanos;

    /** @param becameReady called once, unless the store has end offsets already */
    ExternalTopic(TopicEntry entry, TopicConfig config, BlockingEventStore store, Runnable becameReady) {
        id = entry.id();
        this.config = config;
        this.store = store;
        this.becameReady = becameReady;
        isReady = !entry.ends().isEmpty();
        log = new KafkaTopicLog(id, config);
    }

    void start() {
        thread.wake();
    }

    private Duration poll() {
        try {
            List<Long> ends = BlockingEventStore.await(log.ends());
            boolean isDue = ends.size() != reported.size()
                    || (!ends.equals(reported) && System.nanoTime() - reportedNanos >= REPORT_INTERVAL.toNanos());
            if (isDue) {
                TopicEntry _ = store.submit(new EventCommand.ReportEnds(id, ends));
                reported = ends;
                reportedNanos = System.nanoTime();
            }
            failure = null;
            if (!isReady) {
                isReady = true;
                becameReady.run();
            }
        } catch (Unavailable | EventStoreRejection e) {
            failure = e;
        }
        return POLL_INTERVAL;
    }

    /** Reports the current end offsets, at which a new subscription starts. Blocks. */
    void reportEnds() {
        TopicEntry _ = store.submit(new EventCommand.ReportEnds(id, BlockingEventStore.await(log.ends())));
    }

    TopicConfig config() {
        return config;
    }

    TopicLog log() {
        return log;
    }

    boolean isReady() {
        return isReady;
    }

    /** Returns why the latest poll failed, or null. */
    @Nullable
    String problem() {
        RuntimeException latest = failure;
        return latest == null ? null : latest.getMessage();
    }

    /** Returns the failure of the latest poll, if that was because the topic does not exist. */
    Optional<EventStoreRejection> notFound() {
        return failure instanceof EventStoreRejection rejection
                        && rejection.reason() == EventStoreRejection.Reason.NOT_FOUND
                ? Optional.of(rejection)
                : Optional.empty();
    }

    @Override
    public void close() {
        thread.close();
        log.close();
    }
}
