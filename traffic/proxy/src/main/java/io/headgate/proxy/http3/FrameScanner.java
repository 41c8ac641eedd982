package io.headgate.proxy.http3;

import io.netty.buffer.ByteBuf;

/**
 * Follows the frame boundaries of a request stream ahead of Netty's decoder, which skips unknown frames silently,
 * buffers the others except DATA, and accepts a stream that ends within a frame. Sans-I/O; confined to one event loop.
 */
final class FrameScanner {
    private static final int DATA = 0;
    private static final int HEADERS = 1;

    private enum Part {
        TYPE,
        LENGTH,
        PAYLOAD
    }

    private Part part = Part.TYPE;

    /** The bytes that remain of the current integer or payload; 0 before the first byte of an integer. */
    private long left;

    private long integer;
    private long type;
    private long heldBytes;

    /** Returns the number of frames that begin in {@code bytes} and carry nothing of the request. Consumes nothing. */
    int scan(ByteBuf bytes) {
        int overhead = 0;
        int at = bytes.readerIndex();
        while (at < bytes.writerIndex()) {
            if (part == Part.PAYLOAD) {
                int skipped = (int) Math.min(left, bytes.writerIndex() - at);
                at += skipped;
                left -= skipped;
                heldBytes += type == DATA ? 0 : skipped;
            } else if (!completesInteger(bytes.getUnsignedByte(at++))) {
                continue;
            } else if (part == Part.TYPE) {
                type = integer;
                part = Part.LENGTH;
            } else {
                left = integer;
                part = Part.PAYLOAD;
                overhead += left == 0 || (type != DATA && type != HEADERS) ? 1 : 0;
            }
            if (part == Part.PAYLOAD && left == 0) {
                part = Part.TYPE;
                heldBytes = 0;
            }
        }
        return overhead;
    }

    private boolean completesInteger(int next) {
        if (left == 0) {
            left = 1L << (next >> 6);
            integer = next & 0x3f;
        } else {
            integer = integer << 8 | next;
        }
        return --left == 0;
    }

    /** Returns the bytes of the current frame that the decoder may hold until the rest arrives. */
    long heldBytes() {
        return heldBytes;
    }

    boolean isWithinFrame() {
        return part != Part.TYPE || left > 0;
    }
}
