package io.headgate.proxy.quic;

import io.headgate.preamble.ClientHello;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.util.Arrays;
import java.util.BitSet;
import org.jspecify.annotations.Nullable;

/**
 * Collects a ClientHello from the CRYPTO frames of Initial packets, which may come in any order and overlap. Chrome
 * shuffles them on purpose. Sans-I/O.
 */
final class HelloAssembler {
    private static final int PADDING = 0x00;
    private static final int PING = 0x01;
    private static final int ACK = 0x02;
    private static final int ACK_WITH_ECN = 0x03;
    private static final int CRYPTO = 0x06;
    private static final int MESSAGE_HEADER_BYTES = 4;

    private final BitSet present = new BitSet();
    private byte[] message = new byte[0];
    private boolean elicitsAck;

    /** Returns false if a frame is malformed, exceeds the limit, or is one that no client sends before its hello. */
    boolean add(byte[] frames) {
        ByteBuf in = Unpooled.wrappedBuffer(frames);
        elicitsAck = false;
        try {
            while (in.isReadable()) {
                int type = in.readUnsignedByte();
                elicitsAck |= type == PING || type == CRYPTO;
                if (type == ACK || type == ACK_WITH_ECN) {
                    skipAck(in, type == ACK_WITH_ECN);
                } else if (type != PADDING && type != PING && !(type == CRYPTO && addCrypto(in))) {
                    return false;
                }
            }
            return true;
        } catch (IndexOutOfBoundsException _) {
            return false;
        }
    }

    /** Returns whether the frames that were added last ask for an acknowledgement. */
    boolean elicitsAck() {
        return elicitsAck;
    }

    private static void skipAck(ByteBuf in, boolean hasEcnCounts) {
        var _ = VarInts.read(in); // The largest number.
        var _ = VarInts.read(in); // The delay.
        for (long left = 2 * VarInts.read(in) + (hasEcnCounts ? 4 : 1); left > 0; left--) {
            var _ = VarInts.read(in);
        }
    }

    private boolean addCrypto(ByteBuf in) {
        long offset = VarInts.read(in);
        int length = VarInts.readLength(in);
        if (offset + length > ClientHello.MAX_BYTES) {
            return false;
        }
        int from = (int) offset;
        if (message.length < from + length) {
            message = Arrays.copyOf(message, Math.max(from + length, 2 * message.length));
        }
        in.readBytes(message, from, length);
        present.set(from, from + length);
        return true;
    }

    /** Returns the message in a TLS record, as it would arrive over TCP, or null while a part is missing. */
    byte @Nullable [] record() {
        int received = present.nextClearBit(0);
        if (received < MESSAGE_HEADER_BYTES) {
            return null;
        }
        int length = MESSAGE_HEADER_BYTES + Unpooled.wrappedBuffer(message).getUnsignedMedium(1);
        if (received < length) {
            return null;
        }
        byte[] header = {22, 3, 1, (byte) (length >> 8), (byte) length};
        byte[] record = Arrays.copyOf(header, header.length + length);
        System.arraycopy(message, 0, record, header.length, length);
        return record;
    }
}
