package io.headgate.replica;

import io.headgate.events.EventCommand;
import io.headgate.events.Publication;
import io.headgate.events.TopicDefinition;
import io.headgate.events.codec.EventStoreCodec;
import io.headgate.events.machine.EventStateMachine;
import io.headgate.pages.EntryCursor;
import io.headgate.pages.PageFile;
import io.headgate.pages.TreeEntry;
import io.headgate.pages.TreeScan;
import io.headgate.replica.protocol.CommandBatch;
import io.headgate.store.Bytes;
import io.headgate.store.KeyspaceView;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.zip.CRC32C;

/** Commands for an event store with one topic, whose events can be reclaimed at once. */
final class EventSamples {
    private static final Duration RETENTION = Duration.ofMillis(1);

    static final EventCommand.Configure CONFIGURE = new EventCommand.Configure(
            /* revision= */ 1,
            /* quotaBytes= */ 1 << 30,
            List.of(new TopicDefinition("topic", 1, /* external= */ "", RETENTION, RETENTION, RETENTION)),
            List.of());

    private EventSamples() {}

    static EventCommand.Append append(byte[] data) {
        var item = new Publication.Item(/* spread= */ 0, Bytes.EMPTY, /* fingerprint= */ 0, Bytes.wrap(data));
        return new EventCommand.Append(List.of(new Publication("topic", List.of(item))));
    }

    static CompletableFuture<Object> submit(Replica replica, EventCommand<?> command, long nowNanos) {
        long wallMillis = 1_800_000_000_000L + nowNanos / 1_000_000 % 1_000_000_000L;
        return replica.submit(
                new CommandBatch.Content.ForEvents(wallMillis, Bytes.wrap(EventStoreCodec.encodeCommand(command))),
                /* appendedEvents= */ command instanceof EventCommand.Append ? 1 : 0);
    }

    /** Returns a hash of all entries in a member's event store. */
    static long hash(Replica replica) {
        var hash = new CRC32C();
        try (KeyspaceView view = replica.keyspace().view()) {
            for (int tree = EventStateMachine.FIRST_TREE; tree < PageFile.TREES; tree++) {
                EntryCursor cursor = view.extension().scan(tree, TreeScan.ALL);
                for (TreeEntry entry = cursor.next(); entry != null; entry = cursor.next()) {
                    hash.update(ByteBuffer.allocate(Long.BYTES).putLong(0, entry.stamp() + tree));
                    hash.update(entry.key());
                    hash.update(entry.data(), entry.from(), entry.to() - entry.from());
                }
            }
        }
        return hash.getValue();
    }
}
