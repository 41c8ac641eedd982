package io.headgate.delivery.kafka;

import io.headgate.delivery.model.PublishedEvent;
import io.headgate.events.PublicationOutcome;
import io.headgate.events.PublicationOutcome.Receipt;
import io.headgate.store.Unavailable;
import java.io.IOException;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;

/**
 * Appends events to a topic. Single events are pipelined; each batch is a transaction, and those run one at a time.
 * Thread-safe.
 */
final class KafkaWriter implements AutoCloseable {
    /** Bounds the events that wait for a broker. One request is admitted whatever its size. */
    static final int MAX_PENDING_BYTES = 8 << 20;

    /** The heap that a pending event takes beside its body and headers. */
    private static final int OVERHEAD_BYTES = 512;

    private final long topicId;
    private final KafkaClients clients;
    private final KafkaRecords records;
    private final Supplier<CompletableFuture<?>> topicCheck;
    private final KafkaWorker<KafkaAppender> singles;
    private final KafkaWorker<KafkaAppender> batches;
    private final AtomicLong pendingBytes = new AtomicLong();

    /** @param topicCheck fails if the topic does not exist. A producer cannot ask without having it created */
    KafkaWriter(long topicId, KafkaClients clients, KafkaRecords records, Supplier<CompletableFuture<?>> topicCheck) {
        this.topicId = topicId;
        this.clients = clients;
        this.records = records;
        this.topicCheck = topicCheck;
        // The id outlives a producer, so that its successor ends the transaction that it has left open.
        String transactionalId = "headgate-" + UUID.randomUUID();
        singles = new KafkaWorker<>("write", clients, () -> open(""), KafkaAppender::close);
        batches = new KafkaWorker<>("batch", clients, () -> open(transactionalId), KafkaAppender::close);
    }

    private KafkaAppender open(String transactionalId) throws IOException {
        topicCheck.get().join();
        return new KafkaAppender(clients, records, transactionalId);
    }

    CompletableFuture<PublicationOutcome> append(List<PublishedEvent> events) {
        long bytes = size(events);
        long before = pendingBytes.getAndAdd(bytes);
        CompletableFuture<List<Receipt>> receipts;
        if (before > 0 && before + bytes > MAX_PENDING_BYTES) {
            receipts = CompletableFuture.failedFuture(Unavailable.answer(
                    Unavailable.Reason.OVERLOADED,
                    /* definite= */ true,
                    clients.message(before + " bytes are waiting for the brokers. Retry later.")));
        } else if (events.size() == 1) {
            receipts = singles.submit(appender -> appender.send(events.getFirst()))
                    .thenCompose(receipt -> receipt.thenApply(List::of));
        } else {
            receipts = batches.submit(appender -> appender.commit(events));
        }
        return receipts.whenComplete((_, _) -> pendingBytes.addAndGet(-bytes))
                .thenApply(accepted -> new PublicationOutcome.Accepted(topicId, accepted));
    }

    private static long size(List<PublishedEvent> events) {
        long bytes = 0;
        for (PublishedEvent published : events) {
            bytes += OVERHEAD_BYTES + published.event().body().size();
            for (var header : published.stored().headers()) {
                bytes += header.name().length() + header.value().length();
            }
        }
        return bytes;
    }

    /** Replaces the producers, after the appends that are queued. */
    void reconnect() {
        singles.reconnect();
        batches.reconnect();
    }

    @Override
    public void close() {
        singles.close();
        batches.close();
    }
}
