package io.headgate.log;

import java.nio.ByteBuffer;
import java.util.zip.CRC32C;

/**
 * Computes a CRC32C over bytes together with their owner and position, so that intact bytes from another cluster,
 * member, segment or offset fail verification. Confined to one owner.
 */
final class PositionalChecksum {
    private final CRC32C crc = new CRC32C();
    private final ByteBuffer place = ByteBuffer.allocate(4 * Long.BYTES);

    PositionalChecksum(LogIdentity identity) {
        place.putLong(0, identity.clusterId()).putLong(Long.BYTES, identity.memberId());
    }

    /**
     * The checksum of a range of a buffer.
     *
     * @param segment to which the bytes belong
     * @param offset in the segment, where they belong
     * @param bytes cleared afterwards
     * @param from where they begin in the buffer
     * @param to where they end
     */
    int of(int segment, int offset, ByteBuffer bytes, int from, int to) {
        crc.reset();
        crc.update(place.putLong(2 * Long.BYTES, segment)
                .putLong(3 * Long.BYTES, offset)
                .clear());
        crc.update(bytes.clear().limit(to).position(from));
        bytes.clear();
        return (int) crc.getValue();
    }
}
