package io.headgate.delivery.kafka;

import io.headgate.delivery.model.PublishedEvent;
import io.headgate.events.EventPosition;
import io.headgate.events.EventStoreRejection;
import io.headgate.events.PublicationOutcome;
import io.headgate.events.PublicationOutcome.Receipt;
import io.headgate.store.Unavailable;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.common.KafkaException;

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
    private final KafkaWorker<Producer<byte[], byte[]>> singles;
    private final KafkaWorker<Producer<byte[], byte[]>> batches;
    private final AtomicLong pendingBytes = new AtomicLong();

    /** @param topicCheck fails if the topic does not exist. A producer cannot ask without having it created */
    KafkaWriter(long topicId, KafkaClients clients, KafkaRecords records, Supplier<CompletableFuture<?>> topicCheck) {
        this.topicId = topicId;
        this.clients = clients;
        this.records = records;
        this.topicCheck = topicCheck;
        // The id outlives a producer, so that its successor ends the transaction that it has left open.
        String transactionalId = "headgate-" + UUID.randomUUID();
        singles = new KafkaWorker<>("write", clients, () -> open(""), KafkaWriter::close);
        batches = new KafkaWorker<>("batch", clients, () -> open(transactionalId), KafkaWriter::close);
    }

    private Producer<byte[], byte[]> open(String transactionalId) throws IOException {
        topicCheck.get().join();
        Producer<byte[], byte[]> producer = clients.producer(transactionalId);
        try {
            if (!transactionalId.isEmpty()) {
                producer.initTransactions();
            }
            return producer;
        } catch (KafkaException failure) {
            close(producer);
            throw failure;
        }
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
            receipts = singles.submit(producer -> send(producer, events.getFirst()))
                    .thenCompose(receipt -> receipt.thenApply(List::of));
        } else {
            receipts = batches.submit(producer -> commit(producer, events));
        }
        return receipts.whenComplete((_, _) -> pendingBytes.addAndGet(-bytes))
                .thenApply(accepted -> new PublicationOutcome.Accepted(topicId, accepted));
    }

    private static long size(List<PublishedEvent> events) {
        long bytes = 0;
        for (PublishedEvent published : events) {
            bytes += OVERHEAD_BYTES + published.event().body().size();
            for (var header : published.event().headers()) {
                bytes += header.name().length() + header.value().length();
            }
        }
        return bytes;
    }

    private CompletableFuture<Receipt> send(Producer<byte[], byte[]> producer, PublishedEvent event) {
        // Without metadata, send would block just as long, but for each queued event in turn.
        producer.partitionsFor(clients.topic());
        var receipt = new CompletableFuture<Receipt>();
        producer.send(records.toRecord(event), (written, failure) -> {
            if (failure == null) {
                var position = new EventPosition(written.partition(), written.offset());
                receipt.complete(new Receipt(position, written.timestamp(), /* isDuplicate= */ false));
            } else {
                receipt.completeExceptionally(clients.writeFailure(failure));
            }
        });
        return receipt;
    }

    private List<Receipt> commit(Producer<byte[], byte[]> producer, List<PublishedEvent> events) {
        List<Receipt> receipts = new ArrayList<>();
        producer.beginTransaction();
        try {
            List<CompletableFuture<Receipt>> sent = new ArrayList<>();
            for (PublishedEvent event : events) {
                sent.add(send(producer, event));
            }
            sent.forEach(receipt -> receipts.add(receipt.join()));
        } catch (RuntimeException thrown) {
            throw abort(producer, clients.definiteFailure(thrown));
        }
        try {
            producer.commitTransaction();
        } catch (KafkaException failure) {
            throw Unavailable.answer(
                    Unavailable.Reason.TIMEOUT,
                    /* definite= */ false,
                    clients.message("the commit of a batch was not confirmed: " + failure.getMessage()));
        }
        return receipts;
    }

    /** Returns the failure to report. It is definite, because a transaction without a commit is never visible. */
    private static RuntimeException abort(Producer<byte[], byte[]> producer, RuntimeException failure) {
        String message = String.valueOf(failure.getMessage());
        try {
            producer.abortTransaction();
            if (failure instanceof EventStoreRejection) {
                return failure;
            }
        } catch (KafkaException _) {
            // The worker replaces the producer after an Unavailable, and the next one aborts the transaction.
        }
        return Unavailable.answer(
                failure instanceof Unavailable unavailable ? unavailable.reason() : Unavailable.Reason.TIMEOUT,
                /* definite= */ true,
                message);
    }

    /** Replaces the producers, after the appends that are queued. */
    void reconnect() {
        singles.reconnect();
        batches.reconnect();
    }

    private static void close(Producer<byte[], byte[]> producer) {
        producer.close(KafkaClients.TIMEOUT);
    }

    @Override
    public void close() {
        singles.close();
        batches.close();
    }
}
