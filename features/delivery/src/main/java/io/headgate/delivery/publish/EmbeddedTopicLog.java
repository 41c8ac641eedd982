package io.headgate.delivery.publish;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.headgate.base.Sha256;
import io.headgate.delivery.model.EventCodec;
import io.headgate.delivery.model.PublishedEvent;
import io.headgate.delivery.model.TopicLog;
import io.headgate.events.EventPage;
import io.headgate.events.EventQuery;
import io.headgate.events.EventStore;
import io.headgate.events.Publication;
import io.headgate.events.PublicationOutcome;
import io.headgate.store.Bytes;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The log of a topic in the event store. Thread-safe, and never blocks.
 *
 * <p>The hashes of ordering keys, idempotency keys and events are part of the stored format: all nodes of all releases
 * have to compute the same. Each is a prefix of SHA-256, so that no publisher can make its key collide with another's.
 */
public final class EmbeddedTopicLog implements TopicLog {
    private static final int IDEMPOTENCY_KEY_BYTES = 16;

    private final EventStore store;
    private final AppendBatcher batcher;
    private final String name;
    private final long id;
    /** Spreads the events without an ordering key over the partitions in turn. */
    private final AtomicLong unkeyed = new AtomicLong();

    /** Creates the log of a stored topic. All topics of a node share one {@code batcher}. */
    public EmbeddedTopicLog(EventStore store, AppendBatcher batcher, String name, long id) {
        this.store = store;
        this.batcher = batcher;
        this.name = name;
        this.id = id;
    }

    @Override
    public CompletableFuture<PublicationOutcome> append(List<PublishedEvent> events) {
        List<Publication.Item> items = new ArrayList<>(events.size());
        for (PublishedEvent event : events) {
            items.add(item(event));
        }
        return batcher.append(new Publication(name, items));
    }

    private Publication.Item item(PublishedEvent published) {
        Bytes data = EventCodec.encode(published.stored());
        String key = published.event().key();
        long spread = key.isEmpty() ? unkeyed.getAndIncrement() : hash(UTF_8.encode(key));
        if (published.idempotencyKey().isEmpty()) {
            return new Publication.Item(spread, Bytes.EMPTY, /* fingerprint= */ 0, data);
        }
        byte[] idempotencyKey = Arrays.copyOf(sha256(UTF_8.encode(published.idempotencyKey())), IDEMPOTENCY_KEY_BYTES);
        Bytes identity = published.traceHeaders().isEmpty() ? data : EventCodec.encode(published.event());
        long fingerprint = published.mayVary() ? 0 : hash(identity.buffer());
        return new Publication.Item(spread, Bytes.wrap(idempotencyKey), fingerprint, data);
    }

    private static long hash(ByteBuffer bytes) {
        return ByteBuffer.wrap(sha256(bytes)).getLong();
    }

    private static byte[] sha256(ByteBuffer bytes) {
        MessageDigest digest = Sha256.newDigest();
        digest.update(bytes);
        return digest.digest();
    }

    @Override
    public CompletableFuture<EventPage> read(int partition, long from, int maxEvents, int maxBytes) {
        return store.query(new EventQuery.ReadEvents(id, partition, from, maxEvents, maxBytes));
    }

    @Override
    public CompletableFuture<List<Long>> offsetsAt(long timeMillis) {
        return store.query(new EventQuery.FindOffsets(id, timeMillis));
    }

    /** Does nothing: the store and the batcher belong to the node. */
    @Override
    public void close() {}
}
