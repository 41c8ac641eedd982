package io.headgate.bubble;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.headgate.bubble.HttpTalk.Request;
import io.headgate.http.HeadLimits;
import io.headgate.http.HpackDecoder;
import io.headgate.http.HpackEncoder;
import io.headgate.http.Http2Fields;
import io.headgate.http.RequestHead;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.SequenceInputStream;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.Queue;
import org.jspecify.annotations.Nullable;

/**
 * Requests of HTTP/2 on one connection (RFC 9113), answered one after the other in the order in which they were whole.
 * Confined to one thread.
 */
final class Http2Talk {
    private static final byte[] PREFACE = "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n".getBytes(US_ASCII);

    // Frames.
    private static final int DATA = 0;
    private static final int HEADERS = 1;
    private static final int RST_STREAM = 3;
    private static final int SETTINGS = 4;
    private static final int PING = 6;
    private static final int WINDOW_UPDATE = 8;
    private static final int CONTINUATION = 9;

    // Their flags.
    private static final int ACK = 0x1;
    private static final int END_STREAM = 0x1;
    private static final int END_HEADERS = 0x4;
    private static final int PADDED = 0x8;
    private static final int PRIORITY = 0x20;

    private static final int INITIAL_WINDOW_SIZE = 4;
    private static final int PRIORITY_BYTES = 5;

    /** What neither side has changed by its settings. */
    private static final int MOST_FRAME_BYTES = 16 << 10;

    private static final int WINDOW_BYTES = (64 << 10) - 1;

    /** Requests that have begun and are not answered. Whoever has more speaks to nobody any more. */
    private static final int MOST_STREAMS = 1_000;

    private final DataInputStream in;
    private final OutputStream out;
    private final HpackDecoder decoder = new HpackDecoder(HpackDecoder.DEFAULT_TABLE_BYTES);
    private final Http2Fields fields = new Http2Fields();
    private final Map<Integer, Stream> streams = new HashMap<>();
    private final Queue<Asked> whole = new ArrayDeque<>();
    private boolean isGreeted;

    /** Octets that may be sent, to all streams together and to a new one. */
    private long window = WINDOW_BYTES;

    private long streamWindow = WINDOW_BYTES;

    /** A request that is whole. */
    record Asked(int stream, Request request) {}

    private static final class Stream {
        private final Request head;
        private final ByteArrayOutputStream content = new ByteArrayOutputStream();
        private long window;

        Stream(Request head, long window) {
            this.head = head;
            this.window = window;
        }
    }

    private record Frame(int type, int flags, int stream, ByteBuffer payload) {
        boolean has(int flag) {
            return (flags & flag) != 0;
        }

        /** What is there without padding and priority. */
        byte[] content() throws IOException {
            ByteBuffer left = payload.duplicate();
            int padding = has(PADDED) && left.hasRemaining() ? left.get() & 0xff : 0;
            int skipped = type == HEADERS && has(PRIORITY) ? PRIORITY_BYTES : 0;
            if (padding + skipped > left.remaining()) {
                throw new IOException("a frame that is shorter than its padding");
            }
            byte[] content = new byte[left.remaining() - padding - skipped];
            left.position(left.position() + skipped).get(content);
            return content;
        }
    }

    /** @param first what has been received before */
    Http2Talk(InputStream in, OutputStream out, byte[] first) {
        this.in = new DataInputStream(new SequenceInputStream(new ByteArrayInputStream(first), in));
        this.out = out;
    }

    /** Whether a connection that begins so speaks HTTP/2. */
    static boolean begins(byte[] first) {
        int length = Math.min(first.length, PREFACE.length);
        return length > "PRI".length() && Arrays.equals(first, 0, length, PREFACE, 0, length);
    }

    /** Null at the end, or where the other side does not keep to the protocol. */
    @Nullable
    Asked next() throws IOException {
        if (!isGreeted) {
            isGreeted = true;
            send(SETTINGS, 0, 0, new byte[0]);
            in.readFully(new byte[PREFACE.length]);
        }
        while (whole.isEmpty()) {
            if (!take()) {
                return null;
            }
        }
        return whole.remove();
    }

    private @Nullable Frame read() throws IOException {
        int first = in.read();
        if (first < 0) {
            return null;
        }
        int length = first << 16 | in.readUnsignedShort();
        int type = in.readUnsignedByte();
        int flags = in.readUnsignedByte();
        int stream = in.readInt() & Integer.MAX_VALUE;
        if (length > MOST_FRAME_BYTES) {
            return null;
        }
        byte[] payload = new byte[length];
        in.readFully(payload);
        return new Frame(type, flags, stream, ByteBuffer.wrap(payload));
    }

    /** Takes a frame. Returns false if none comes after it. */
    private boolean take() throws IOException {
        Frame frame = read();
        if (frame == null) {
            return false;
        }
        switch (frame.type()) {
            case HEADERS -> {
                return head(frame);
            }
            case DATA -> content(frame);
            case RST_STREAM -> streams.remove(frame.stream());
            case SETTINGS -> {
                if (!frame.has(ACK)) {
                    settings(frame.payload());
                    send(SETTINGS, ACK, 0, new byte[0]);
                }
            }
            case PING -> {
                if (!frame.has(ACK)) {
                    send(PING, ACK, 0, frame.content());
                }
            }
            case WINDOW_UPDATE -> {
                long more = frame.payload().remaining() == Integer.BYTES
                        ? frame.payload().getInt() & Integer.MAX_VALUE
                        : 0;
                Stream stream = streams.get(frame.stream());
                if (frame.stream() == 0) {
                    window += more;
                } else if (stream != null) {
                    stream.window += more;
                }
            }
            default -> {} // Nothing that has to be known to answer.
        }
        return true;
    }

    private void settings(ByteBuffer settings) {
        while (settings.remaining() >= Short.BYTES + Integer.BYTES) {
            int name = settings.getShort();
            long value = settings.getInt() & 0xffff_ffffL;
            if (name == INITIAL_WINDOW_SIZE) {
                long more = value - streamWindow;
                streams.values().forEach(stream -> stream.window += more);
                streamWindow = value;
            }
        }
    }

    private boolean head(Frame begin) throws IOException {
        var block = new ByteArrayOutputStream();
        block.writeBytes(begin.content());
        for (Frame last = begin; !last.has(END_HEADERS); ) {
            last = read();
            if (last == null || last.type() != CONTINUATION || block.size() > HeadLimits.DEFAULT.headBytes()) {
                return false;
            }
            block.writeBytes(last.content());
        }
        Stream known = streams.get(begin.stream());
        if (known == null) {
            fields.startRequest(HeadLimits.DEFAULT.headBytes());
        } else {
            fields.startTrailers(HeadLimits.DEFAULT.headBytes());
        }
        if (!decoder.decode(block.toByteArray(), 0, block.size(), fields) || streams.size() >= MOST_STREAMS) {
            return false;
        }
        if (known == null) {
            Request request = request(begin.has(END_STREAM));
            if (request == null) {
                return false;
            }
            streams.put(begin.stream(), new Stream(request, streamWindow));
        }
        if (begin.has(END_STREAM)) {
            complete(begin.stream());
        }
        return true;
    }

    private @Nullable Request request(boolean isWhole) {
        var head = new RequestHead(HeadLimits.DEFAULT);
        byte[] bytes = fields.finishRequest(isWhole) == Http2Fields.Outcome.GOOD ? fields.bytes() : new byte[0];
        if (bytes.length == 0 || head.parse(bytes, 0, fields.length()) < 0) {
            return null;
        }
        String target = new String(bytes, head.pathStart(), head.targetEnd() - head.pathStart(), ISO_8859_1);
        return new Request(
                new String(bytes, head.methodStart(), head.methodEnd() - head.methodStart(), ISO_8859_1),
                new String(bytes, head.hostStart(), head.hostEnd() - head.hostStart(), ISO_8859_1),
                /* proxiedPort= */ 0,
                target.isEmpty() ? "/" : target,
                /* content= */ "",
                /* keepAlive= */ true);
    }

    private void content(Frame frame) throws IOException {
        Stream stream = streams.get(frame.stream());
        byte[] content = frame.content();
        if (stream != null) {
            stream.content.write(content, 0, Math.min(content.length, Said.MAX_OCTETS - stream.content.size()));
        }
        int size = frame.payload().remaining();
        if (size > 0) {
            byte[] more = ByteBuffer.allocate(Integer.BYTES).putInt(size).array();
            send(WINDOW_UPDATE, 0, 0, more);
            send(WINDOW_UPDATE, 0, frame.stream(), more);
        }
        if (frame.has(END_STREAM)) {
            complete(frame.stream());
        }
    }

    private void complete(int id) {
        Stream stream = streams.get(id);
        if (stream != null) {
            Request head = stream.head;
            byte[] content = stream.content.toByteArray();
            whole.add(new Asked(
                    id,
                    new Request(
                            head.method(),
                            head.host(),
                            head.proxiedPort(),
                            head.target(),
                            Said.text(content, content.length),
                            head.keepAlive())));
        }
    }

    /** Answers as fast as the other side takes it; not at all if that has taken its request back. */
    void answer(Asked asked, SinkAnswer answer) throws IOException {
        Stream stream = streams.get(asked.stream());
        if (stream == null) {
            return;
        }
        byte[] body = answer.body().getBytes(UTF_8);
        boolean hasBody = body.length > 0
                && !asked.request().method().equals("HEAD")
                && answer.status() != 204
                && answer.status() != 304;
        byte[] type = ("content-type" + answer.contentType()).getBytes(ISO_8859_1);
        byte[] size = ("content-length" + body.length).getBytes(US_ASCII);
        byte[] block = new byte[type.length + size.length + 4 * HpackEncoder.OVERHEAD];
        block[0] = HpackEncoder.NO_TABLE;
        int end = HpackEncoder.status(block, 1, answer.status());
        end = HpackEncoder.field(block, end, type, 0, "content-type".length(), "content-type".length(), type.length);
        end = HpackEncoder.field(
                block, end, size, 0, "content-length".length(), "content-length".length(), size.length);
        send(HEADERS, END_HEADERS | (hasBody ? 0 : END_STREAM), asked.stream(), Arrays.copyOf(block, end));
        for (int sent = 0; hasBody && stream != null && sent < body.length; ) {
            int some = (int) Math.min(Math.min(window, stream.window), Math.min(body.length - sent, MOST_FRAME_BYTES));
            if (some <= 0) {
                if (!take()) {
                    return;
                }
                stream = streams.get(asked.stream());
                continue;
            }
            window -= some;
            stream.window -= some;
            int flags = sent + some == body.length ? END_STREAM : 0;
            send(DATA, flags, asked.stream(), Arrays.copyOfRange(body, sent, sent + some));
            sent += some;
        }
        streams.remove(asked.stream());
    }

    /** One write: whoever gets anything gets all. */
    private void send(int type, int flags, int stream, byte[] payload) throws IOException {
        ByteBuffer frame = ByteBuffer.allocate(9 + payload.length);
        frame.put((byte) (payload.length >> 16)).putShort((short) payload.length);
        frame.put((byte) type).put((byte) flags).putInt(stream).put(payload);
        out.write(frame.array());
        out.flush();
    }
}
