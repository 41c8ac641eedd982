package io.headgate.replica.protocol;

import io.headgate.consensus.Payload;
import java.nio.ByteBuffer;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * One part of a state transfer from {@link ClusterFormats#PAGED} on. The first part holds the metadata of a commit, and
 * the others the trees as an {@link io.headgate.pages.EntryStream}.
 *
 * <pre>
 * the cluster id, inverted 8 · transfer 8 · checksum of the body 4 · body
 * </pre>
 *
 * The inverted id tells it from the parts of a checkpoint file, see {@link CheckpointParts}.
 *
 * @param transfer a random number. Two transfers of one slot differ in their bytes, because freeing compacted versions
 *     is not replicated, so their parts must not be mixed
 */
public record StatePart(long transfer, ByteBuffer body) {
    private static final int HEADER_BYTES = 2 * Long.BYTES + Integer.BYTES;

    /** The transfer of a part that tells the receiver to start again. */
    public static final long NO_TRANSFER = 0;

    public static Payload encode(long clusterId, long transfer, byte[] body) {
        return Payload.of(ByteBuffer.allocate(HEADER_BYTES + body.length)
                .putLong(~clusterId)
                .putLong(transfer)
                .putInt(checksum(body))
                .put(body)
                .array());
    }

    public static boolean isOne(long clusterId, Payload payload) {
        return payload.size() >= HEADER_BYTES && payload.buffer().getLong() == ~clusterId;
    }

    /** Decodes a payload for which {@link #isOne} holds. Returns null if its checksum is wrong. */
    public static @Nullable StatePart decode(Payload payload) {
        ByteBuffer from = payload.buffer();
        from.getLong();
        long transfer = from.getLong();
        int checksum = from.getInt();
        byte[] body = new byte[from.remaining()];
        from.get(body);
        return checksum == checksum(body) ? new StatePart(transfer, ByteBuffer.wrap(body)) : null;
    }

    private static int checksum(byte[] body) {
        var crc = new CRC32C();
        crc.update(body);
        return (int) crc.getValue();
    }
}
