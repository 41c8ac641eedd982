package io.headgate.cache.model;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.http.HpackDecoder;
import io.headgate.proxy.http2.Http2Constants;
import java.io.BufferedInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.TreeMap;
import javax.net.ssl.SSLSocket;
import org.jspecify.annotations.Nullable;

/** A client's HTTP/2 connection. A stalled stream gets no more credit, and stays open beside later ones. */
final class ModelHttp2Connection implements ModelConnection {
    private static final int INITIAL_WINDOW_SIZE = 4;

    /** The connection is replaced long before it could reach the proxy's limits on open or cancelled streams. */
    private static final int MAX_STREAMS = 40;

    private final Socket socket;
    private final DataInputStream in;
    private final HpackDecoder decoder = new HpackDecoder(HpackDecoder.DEFAULT_TABLE_BYTES);
    private int stream = -1;
    private boolean hasEnded;

    /** The head of the current stream, once it has arrived. */
    private @Nullable ModelHead head;

    ModelHttp2Connection(Socket socket, int streamWindowBytes) throws IOException {
        this.socket = socket;
        in = new DataInputStream(new BufferedInputStream(socket.getInputStream()));
        socket.getOutputStream().write("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n".getBytes(ISO_8859_1));
        byte[] window = ByteBuffer.allocate(6)
                .putShort((short) INITIAL_WINDOW_SIZE)
                .putInt(streamWindowBytes)
                .array();
        write(Http2Constants.SETTINGS, 0, 0, window);
        write(Http2Constants.WINDOW_UPDATE, 0, 0, number(1 << 30));
    }

    @Override
    public void send(List<ModelHead> requests) throws IOException {
        ModelHead request = requests.getFirst();
        stream += 2;
        head = null;
        hasEnded = false;
        var block = new ByteArrayOutputStream();
        literal(block, ":method", request.method());
        literal(block, ":scheme", socket instanceof SSLSocket ? "https" : "http");
        literal(block, ":authority", request.get("host"));
        literal(block, ":path", request.target());
        request.headers().forEach((name, value) -> {
            if (!name.equals("host")) {
                literal(block, name, value);
            }
        });
        write(
                Http2Constants.HEADERS,
                Http2Constants.END_HEADERS | Http2Constants.END_STREAM,
                stream,
                block.toByteArray());
    }

    /** Encodes a header whose name and value are each shorter than 127 bytes. */
    private static void literal(ByteArrayOutputStream block, String name, String value) {
        block.writeBytes(("\0" + (char) name.length() + name + (char) value.length() + value).getBytes(ISO_8859_1));
    }

    @Override
    public ModelHead readHead() throws IOException {
        var early = new ByteArrayOutputStream();
        while (head == null) {
            readFrame(early);
        }
        assertThat(early.size()).as("data before the head").isZero();
        return head;
    }

    @Override
    public boolean readBody(ByteArrayOutputStream body) throws IOException {
        if (!hasEnded) {
            readFrame(body);
        }
        return !hasEnded;
    }

    private void readFrame(ByteArrayOutputStream body) throws IOException {
        int lengthAndType = in.readInt();
        int flags = in.readUnsignedByte();
        boolean isCurrent = in.readInt() == stream;
        var payload = new byte[lengthAndType >>> 8];
        in.readFully(payload);
        int type = lengthAndType & 0xff;
        if (type == Http2Constants.HEADERS) {
            // The heads of abandoned streams change the decoder's table too.
            ModelHead decoded = decode(payload);
            head = isCurrent ? decoded : head;
        } else if (type == Http2Constants.SETTINGS && flags != Http2Constants.ACK) {
            write(Http2Constants.SETTINGS, Http2Constants.ACK, 0, new byte[0]);
        } else if (type == Http2Constants.GOAWAY || (type == Http2Constants.RST_STREAM && isCurrent)) {
            throw new IOException("frame " + type + " with " + Arrays.toString(payload));
        } else if (type == Http2Constants.DATA && isCurrent && payload.length > 0) {
            body.writeBytes(payload);
            if ((flags & Http2Constants.END_STREAM) == 0) {
                write(Http2Constants.WINDOW_UPDATE, 0, stream, number(payload.length));
            }
        }
        hasEnded = isCurrent && type <= Http2Constants.HEADERS && (flags & Http2Constants.END_STREAM) != 0;
    }

    private ModelHead decode(byte[] block) {
        var fields = new ModelHead("", new TreeMap<>());
        boolean isValid = decoder.decode(
                block,
                0,
                block.length,
                (name, nameFrom, nameTo, value, from, to) -> fields.add(
                        new String(name, nameFrom, nameTo - nameFrom, ISO_8859_1),
                        new String(value, from, to - from, ISO_8859_1)));
        assertThat(isValid).as("a valid header block").isTrue();
        return new ModelHead("HTTP/2.0 " + fields.get(":status"), fields.headers());
    }

    @Override
    public boolean abandon(boolean cancels) throws IOException {
        if (cancels && !hasEnded) {
            write(Http2Constants.RST_STREAM, 0, stream, number(Http2Constants.CANCEL));
        }
        return isReusable();
    }

    @Override
    public boolean isReusable() {
        return stream / 2 < MAX_STREAMS;
    }

    private void write(int type, int flags, int id, byte[] payload) throws IOException {
        var frame = ByteBuffer.allocate(9 + payload.length);
        frame.putInt(payload.length << 8 | type).put((byte) flags).putInt(id).put(payload);
        socket.getOutputStream().write(frame.array());
    }

    private static byte[] number(int value) {
        return ByteBuffer.allocate(4).putInt(value).array();
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
