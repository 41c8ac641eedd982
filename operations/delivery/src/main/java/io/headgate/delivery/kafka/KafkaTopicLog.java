package io.headgate.delivery.kafka;

import io.headgate.configuration.delivery.KafkaTopicConfig;
import io.headgate.configuration.delivery.TopicConfig;
import io.headgate.delivery.model.PublishedEvent;
import io.headgate.delivery.model.TopicLog;
import io.headgate.events.EventPage;
import io.headgate.events.EventStoreRejection;
import io.headgate.events.PublicationOutcome;
import io.headgate.events.TopicDefinition;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * The events of a topic in Kafka. Thread-safe, and never blocks. The message of every failure names the Kafka topic and
 * its brokers, and is meant for operators.
 */
public final class KafkaTopicLog implements TopicLog {
    private final RecordCache cache = new RecordCache(System::nanoTime);
    private final KafkaReader reader;
    private final KafkaTail tail;
    private final KafkaWriter writer;

    /** The number of partitions that {@link #ends} saw last; 0 if the topic was missing. */
    private final AtomicInteger partitions = new AtomicInteger(-1);

    /**
     * Creates a log, which connects on first use.
     *
     * @param topicId the topic's id in the event store
     * @param config of a topic that has {@link TopicConfig#kafka}
     */
    public KafkaTopicLog(long topicId, TopicConfig config) {
        var clients = new KafkaClients(Objects.requireNonNull(config.kafka(), "kafka"), config.maxEventBytes());
        var records = new KafkaRecords(topicId, clients.topic(), config.maxEventBytes());
        reader = new KafkaReader(clients, records, cache);
        tail = new KafkaTail(clients, records, cache);
        writer = new KafkaWriter(topicId, clients, records, reader::ends);
    }

    /** Returns the {@link TopicDefinition#external} of a topic. It leaves out the brokers, which come and go. */
    public static String external(KafkaTopicConfig config) {
        return "kafka:" + config.topic();
    }

    /**
     * Returns the end offset of each partition, as a {@code read_committed} consumer sees it. Call it about once a
     * second: it also finds added partitions and a deleted topic, and frees unused records.
     */
    public CompletableFuture<List<Long>> ends() {
        cache.evictIdle();
        return reader.ends().whenComplete((ends, failure) -> {
            if (ends != null) {
                notePartitions(ends.size());
            } else if (failure instanceof EventStoreRejection rejection
                    && rejection.reason() == EventStoreRejection.Reason.NOT_FOUND) {
                notePartitions(0);
            }
        });
    }

    /** A producer would notice new partitions minutes later, and have a broker create a deleted topic again. */
    private void notePartitions(int count) {
        int previous = partitions.getAndSet(count);
        if (previous >= 0 && previous != count) {
            writer.reconnect();
        }
    }

    @Override
    public CompletableFuture<PublicationOutcome> append(List<PublishedEvent> events) {
        return writer.append(events);
    }

    @Override
    public CompletableFuture<EventPage> read(int partition, long from, int maxEvents, int maxBytes) {
        return readPresent(partition, from, maxEvents, maxBytes)
                .thenCompose(page -> page.end() == from
                        ? tail.await(partition, from)
                                .thenCompose(_ -> readPresent(partition, from, maxEvents, maxBytes))
                        : CompletableFuture.completedFuture(page));
    }

    private CompletableFuture<EventPage> readPresent(int partition, long from, int maxEvents, int maxBytes) {
        return cache.page(partition, from, maxEvents, maxBytes)
                .map(CompletableFuture::completedFuture)
                .orElseGet(() -> reader.read(partition, from, maxEvents, maxBytes));
    }

    @Override
    public CompletableFuture<List<Long>> offsetsAt(long timeMillis) {
        return reader.offsetsAt(timeMillis);
    }

    /** Closes the clients in the background. Appends that were accepted before still complete. */
    @Override
    public void close() {
        writer.close();
        tail.close();
        reader.close();
    }
}
