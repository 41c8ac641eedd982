package io.headgate.delivery.kafka;

import io.headgate.base.ErrorText;
import io.headgate.delivery.model.PublishedEvent;
import io.headgate.events.EventPosition;
import io.headgate.events.EventStoreRejection;
import io.headgate.events.PublicationOutcome.Receipt;
import io.headgate.store.Unavailable;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.common.KafkaException;

/** A producer that writes events. Its methods block; confined to the thread of a {@link KafkaWorker}. */
final class KafkaAppender {
    private static final int TINY_BYTES = 32;

    private final KafkaClients clients;
    private final KafkaRecords records;
    private final Producer<byte[], byte[]> producer;
    private boolean hasSentLargeRecord;

    /** @param transactionalId empty for an appender that only sends single events */
    KafkaAppender(KafkaClients clients, KafkaRecords records, String transactionalId) throws IOException {
        this.clients = clients;
        this.records = records;
        producer = clients.producer(transactionalId);
        try {
            if (!transactionalId.isEmpty()) {
                producer.initTransactions();
            }
        } catch (KafkaException failure) {
            close();
            throw failure;
        }
    }

    /** Queues an event in the producer. */
    CompletableFuture<Receipt> send(PublishedEvent event) {
        // Without metadata, send would block just as long, but for each queued event in turn.
        producer.partitionsFor(clients.topic());
        separateFromLargeRecord(event.event().body().size());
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

    /**
     * A record that needs a Kafka batch of its own leaves a few spare bytes there, which a tiny record can take. If the
     * broker rejects that batch as too large, the producer splits it into the same batch again until it times out.
     */
    private void separateFromLargeRecord(int bodyBytes) {
        if (hasSentLargeRecord && bodyBytes < TINY_BYTES) {
            producer.flush();
            hasSentLargeRecord = false;
        }
        hasSentLargeRecord |= bodyBytes > KafkaClients.BATCH_BYTES / 2;
    }

    /** Writes events in a transaction, and waits for its end. */
    List<Receipt> commit(List<PublishedEvent> events) {
        List<Receipt> receipts = new ArrayList<>();
        producer.beginTransaction();
        try {
            List<CompletableFuture<Receipt>> sent = new ArrayList<>();
            for (PublishedEvent event : events) {
                sent.add(send(event));
            }
            sent.forEach(receipt -> receipts.add(receipt.join()));
        } catch (RuntimeException thrown) {
            throw abort(clients.definiteFailure(thrown));
        }
        try {
            producer.commitTransaction();
        } catch (KafkaException failure) {
            throw Unavailable.answer(
                    Unavailable.Reason.TIMEOUT,
                    /* definite= */ false,
                    clients.message("the commit of a batch was not confirmed: " + ErrorText.of(failure)));
        }
        return receipts;
    }

    /** Returns the failure to report. It is definite, because a transaction without a commit is never visible. */
    private RuntimeException abort(RuntimeException failure) {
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

    /** Waits a few seconds for the queued events, and fails the rest. */
    void close() {
        producer.close(KafkaClients.TIMEOUT);
    }
}
