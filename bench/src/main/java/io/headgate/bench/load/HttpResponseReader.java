package io.headgate.bench.load;

import io.headgate.bench.process.BlockingHttpConnection;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;

/**
 * Reads successive HTTP/1.1 responses from a non-blocking channel, as far as data is available; {@link
 * BlockingHttpConnection} is the blocking counterpart. Each head must fit into one buffer.
 */
final class HttpResponseReader {
    private static final String SUCCESS = "HTTP/1.1 200 ";

    private final ByteBuffer buffer = ByteBuffer.allocateDirect(16_384);

    /** Of the body, what is still to come; -1 while the head is not complete. */
    private long left = -1;

    /**
     * Reads what there is. Returns whether that is the end of an answer.
     *
     * @throws IOException if the connection has ended, or the answer is no success or has no length
     */
    boolean read(SocketChannel from) throws IOException {
        if (from.read(buffer) < 0) {
            throw new IOException("closed");
        }
        buffer.flip();
        if (left < 0) {
            int head = headLength();
            if (head < 0) {
                buffer.compact();
                return false;
            }
            left = length(head);
        }
        int here = (int) Math.min(left, buffer.remaining());
        left -= here;
        buffer.clear();
        if (left > 0) {
            return false;
        }
        left = -1;
        return true;
    }

    private int headLength() {
        for (int end = 4; end <= buffer.limit(); end++) {
            if (buffer.get(end - 1) == '\n' && buffer.get(end - 3) == '\n') {
                return end;
            }
        }
        return -1;
    }

    /** Takes the head out of the buffer. */
    private long length(int head) throws IOException {
        var octets = new byte[head];
        buffer.get(octets);
        var text = new String(octets, StandardCharsets.ISO_8859_1);
        var length = BlockingHttpConnection.contentLength(text);
        if (!text.startsWith(SUCCESS) || length.isEmpty()) {
            throw new IOException(text + " (expected: a success with a length)");
        }
        return length.getAsLong();
    }
}
