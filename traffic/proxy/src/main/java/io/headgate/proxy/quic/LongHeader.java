package io.headgate.proxy.quic;

import io.netty.buffer.ByteBuf;
import org.jspecify.annotations.Nullable;

/**
 * The unprotected start of a packet with a long header (RFC 9000, section 17.2).
 *
 * @param token empty unless it is an Initial packet with a token
 * @param numberAt the offset of the packet number of an Initial packet; 0 for other packets
 * @param end the offset at which an Initial packet ends. Other packets may follow in its datagram
 */
@SuppressWarnings("ArrayRecordComponent") // never compared or changed
record LongHeader(int version, byte[] destination, byte[] source, byte[] token, int numberAt, int end) {
    static final int VERSION_1 = 1;
    static final int FORM_BIT = 0x80;

    /** The offset of the length of the destination connection ID, which follows it. */
    static final int DESTINATION_LENGTH_AT = 5;

    private static final int TYPE_BITS = 0x30;
    private static final int MAX_ID_BYTES = 20;

    /** Parses the first packet of a datagram. Returns null if it is truncated or has a short header. */
    static @Nullable LongHeader read(ByteBuf datagram) {
        ByteBuf in = datagram.slice();
        try {
            int first = in.readUnsignedByte();
            int version = in.readInt();
            byte[] destination = bytes(in, in.readUnsignedByte());
            byte[] source = bytes(in, in.readUnsignedByte());
            if ((first & FORM_BIT) == 0
                    || (version == VERSION_1 && Math.max(destination.length, source.length) > MAX_ID_BYTES)) {
                return null;
            }
            if (version != VERSION_1 || (first & TYPE_BITS) != 0) {
                return new LongHeader(version, destination, source, new byte[0], 0, 0);
            }
            byte[] token = bytes(in, VarInts.readLength(in));
            int length = VarInts.readLength(in);
            return new LongHeader(version, destination, source, token, in.readerIndex(), in.readerIndex() + length);
        } catch (IndexOutOfBoundsException _) {
            return null;
        }
    }

    private static byte[] bytes(ByteBuf in, int count) {
        var bytes = new byte[count];
        in.readBytes(bytes);
        return bytes;
    }

    boolean isInitial() {
        return numberAt > 0;
    }
}
