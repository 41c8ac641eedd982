package io.headgate.bench.load;

import io.headgate.bench.process.BlockingHttpConnection;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.Locale;

/**
 * Reads successive HTTP/1.1 responses from a non-blocking channel, as far as data is available; {@link
 * BlockingHttpConnection} is the blocking counterpart. Each head must fit into one buffer.
 */
final class HttpResponseReader {
    private static final String SUCCESS = "HTTP/1.1 200 ";
    private static final String ACCEPTED = "HTTP/1.1 202 ";
    private static final int CRLF_BYTES = 2;

    private final ByteBuffer buffer;

    private final boolean expectsGzip;

    /** Of the body or its current chunk, what is still to come; -1 while the head is not complete. */
    private long left = -1;

    private boolean hasMoreChunks;
    private boolean isLast;

    /** @param expectsGzip whether responses must be compressed; only then may they be chunked */
    HttpResponseReader(boolean expectsGzip, int bufferBytes) {
        buffer = ByteBuffer.allocateDirect(bufferBytes);
        this.expectsGzip = expectsGzip;
    }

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
        do {
            int here = (int) Math.min(left, buffer.remaining());
            left -= here;
            buffer.position(buffer.position() + here);
        } while (left == 0 && hasMoreChunks && readChunkSize());
        if (left > 0 || hasMoreChunks) {
            buffer.compact();
            return false;
        }
        buffer.clear();
        left = -1;
        return true;
    }

    /** Returns whether the latest response announced that the server closes the connection. */
    boolean isLast() {
        return isLast;
    }

    /** Discards a partial response, for a new connection. */
    void reset() {
        buffer.clear();
        left = -1;
        hasMoreChunks = false;
    }

    /** Takes the line before a chunk out of the buffer. Returns false if it is not complete. */
    private boolean readChunkSize() throws IOException {
        long size = 0;
        for (int at = buffer.position(); at + 1 < buffer.limit(); at++) {
            byte next = buffer.get(at);
            if (next == '\r') {
                buffer.position(at + CRLF_BYTES);
                left = size + CRLF_BYTES;
                hasMoreChunks = size > 0;
                return true;
            }
            if (!HexFormat.isHexDigit(next)) {
                throw new IOException("byte " + next + " (expected: the size of a chunk)");
            }
            size = size * 16 + HexFormat.fromHexDigit(next);
        }
        return false;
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
        if (expectsGzip && !text.toLowerCase(Locale.ROOT).contains("\r\ncontent-encoding: gzip\r\n")) {
            throw new IOException(text + " (expected: gzip)");
        }
        isLast = text.contains("onnection: close\r\n");
        hasMoreChunks = expectsGzip && length.isEmpty();
        if (!(text.startsWith(SUCCESS) || text.startsWith(ACCEPTED)) || (length.isEmpty() && !hasMoreChunks)) {
            throw new IOException(text + " (expected: a success with a length)");
        }
        return length.orElse(0);
    }
}
