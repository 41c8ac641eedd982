package io.headgate.replica;

import io.headgate.consensus.EntryKind;
import io.headgate.consensus.LogEntry;
import io.headgate.consensus.PaxosMessage;
import io.headgate.consensus.Payload;
import io.headgate.disk.Disk;
import io.headgate.replica.protocol.BatchCodec;
import io.headgate.replica.protocol.BatchId;
import io.headgate.replica.protocol.ClusterFormats;
import io.headgate.replica.protocol.PeerMessage;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.stream.Stream;

/**
 * Checks that data is readable by a release that supports only format 0. {@link FormatSamplesTest} compares the bytes
 * of each item with those that such a release wrote. Stateless.
 */
final class FormatZeroChecker {
    private static final BatchId NAME = new BatchId(1, 1, 1);

    /** Where the version stands in a segment of the log. */
    private static final int VERSION = 8;

    private FormatZeroChecker() {}

    /** Whether a message has nothing that came later, and neither have the entries in it. */
    static boolean isOfFormatZero(PeerMessage message) {
        return ClusterFormats.since(message) == 0 && batches(message).allMatch(FormatZeroChecker::isBatchOfFormatZero);
    }

    private static Stream<Payload> batches(PeerMessage message) {
        return switch (message) {
            case PeerMessage.Relayed(var _, var _, var inner) -> batches(inner);
            case PeerMessage.Forward(var _, var contents) -> {
                byte[] bytes = new byte[contents.size()];
                contents.buffer().get(bytes);
                yield Stream.of(Payload.of(BatchCodec.join(NAME, 0, bytes)));
            }
            case PeerMessage.Consensus(PaxosMessage.Accept accept) -> batches(accept.entries());
            case PeerMessage.Consensus(PaxosMessage.Learn learn) -> batches(learn.entries());
            case PeerMessage.Consensus(PaxosMessage.Promise promise) ->
                batches(promise.votes().stream()
                        .filter(LogEntry.class::isInstance)
                        .map(LogEntry.class::cast)
                        .toList());
            default -> Stream.empty();
        };
    }

    private static Stream<Payload> batches(List<LogEntry> entries) {
        return entries.stream()
                .filter(entry -> entry.kind() == EntryKind.COMMANDS)
                .map(LogEntry::payload);
    }

    private static boolean isBatchOfFormatZero(Payload batch) {
        return BatchCodec.decode(batch.buffer(), _ -> null).contents().stream()
                .allMatch(content -> ClusterFormats.since(content) == 0);
    }

    /** Whether a release that knows formats up to this one does not refuse the log in a folder. Today's never does. */
    static boolean canOpen(Disk disk, int newestFormat) {
        return newestFormat == ClusterFormats.NEWEST
                || disk.list().stream()
                        .filter(name -> name.matches("log-\\d{10}"))
                        .allMatch(name -> version(disk, name) <= ClusterFormats.version(newestFormat));
    }

    private static int version(Disk disk, String name) {
        ByteBuffer begin = ByteBuffer.allocate(VERSION + Integer.BYTES);
        disk.open(name).read(0, begin);
        return begin.getInt(VERSION);
    }
}
