package io.headgate.bench.load;

import io.netty.buffer.ByteBuf;

/**
 * Checks the status and the body length of one HTTP/3 response, as its bytes arrive. It decodes no other header, and
 * expects the status as an index into QPACK's static table, which is its shortest form. Confined to one thread.
 */
final class Http3ResponseReader {
    private static final int DATA = 0;
    private static final int HEADERS = 1;
    private static final int NONE = -1;

    /** The position of the status in a field section, after a prefix that refers to no dynamic table. */
    private static final int STATUS_AT = 2;

    private static final int INDEXED_STATUS_200 = 0xc0 | 25;

    private long type = NONE;
    private long payloadLeft;

    // The frame type or length that is being read.
    private long integer;
    private int integerBytesLeft;

    private int fieldBytes;
    private boolean is200;
    private long bodyBytes;

    void read(ByteBuf in) {
        while (in.isReadable()) {
            if (payloadLeft == 0) {
                readFrameHeader(in.readUnsignedByte());
            } else {
                readPayload(in);
            }
        }
    }

    private void readFrameHeader(int next) {
        if (integerBytesLeft == 0) {
            integerBytesLeft = 1 << (next >> 6);
            integer = next & 0x3f;
        } else {
            integer = integer << 8 | next;
        }
        if (--integerBytesLeft > 0) {
            return;
        }
        if (type == NONE) {
            type = integer;
        } else {
            expectPayload(integer);
        }
    }

    private void readPayload(ByteBuf in) {
        int count = (int) Math.min(payloadLeft, in.readableBytes());
        if (type == DATA) {
            bodyBytes += count;
        } else if (type == HEADERS) {
            if (fieldBytes <= STATUS_AT && STATUS_AT < fieldBytes + count) {
                is200 = in.getUnsignedByte(in.readerIndex() + STATUS_AT - fieldBytes) == INDEXED_STATUS_200;
            }
            fieldBytes += count;
        }
        in.skipBytes(count);
        expectPayload(payloadLeft - count);
    }

    private void expectPayload(long bytes) {
        payloadLeft = bytes;
        if (bytes == 0) {
            type = NONE;
        }
    }

    /** Returns whether the bytes so far are whole frames, with status 200 and a body of that length. */
    boolean isSuccess(int expectedBodyBytes) {
        return is200 && bodyBytes == expectedBodyBytes && type == NONE && integerBytesLeft == 0;
    }
}
