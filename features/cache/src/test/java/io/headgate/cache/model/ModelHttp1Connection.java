package io.headgate.cache.model;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.BufferedInputStream;
import java.io.ByteArrayOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.net.Socket;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;

/** A client's HTTP/1.1 connection, on which requests may be pipelined. */
final class ModelHttp1Connection implements ModelConnection {
    private static final int READ_BYTES = 32 << 10;

    private final Socket socket;
    private final InputStream in;
    private final Queue<ModelHead> unanswered = new ArrayDeque<>();
    private boolean isChunked;
    private boolean isReusable;

    /** The bytes that are left of the body or of its current chunk. */
    private int left;

    ModelHttp1Connection(Socket socket) throws IOException {
        this.socket = socket;
        in = new BufferedInputStream(socket.getInputStream());
    }

    @Override
    public void send(List<ModelHead> requests) throws IOException {
        unanswered.addAll(requests);
        var bytes = new ByteArrayOutputStream();
        requests.forEach(request -> bytes.writeBytes(request.toHttp1()));
        bytes.writeTo(socket.getOutputStream());
    }

    @Override
    public ModelHead readHead() throws IOException {
        ModelHead head = ModelHead.read(in);
        assertThat(head.firstLine()).startsWith("HTTP/1.1 ");
        boolean isHead = unanswered.remove().method().equals("HEAD");
        boolean hasBody = !isHead && head.status() != 204 && head.status() != 304;
        isChunked = hasBody && head.has("transfer-encoding");
        isReusable = !head.get("connection").equals("close");
        if (hasBody) {
            assertThat(head.has("content-length")).as("the framing of %s", head).isNotEqualTo(isChunked);
        }
        left = hasBody && !isChunked ? Integer.parseInt(head.get("content-length")) : 0;
        return head;
    }

    @Override
    public boolean readBody(ByteArrayOutputStream body) throws IOException {
        if (isChunked && left == 0) {
            left = Integer.parseInt(ModelHead.readLine(in), 16);
        }
        int count = Math.min(left, READ_BYTES);
        byte[] part = in.readNBytes(count);
        body.writeBytes(part);
        if (part.length < count) {
            throw new EOFException();
        }
        left -= count;
        if (isChunked && left == 0) {
            assertThat(ModelHead.readLine(in)).as("the end of a chunk").isEmpty();
        }
        return count > 0;
    }

    @Override
    public boolean abandon(boolean cancels) throws IOException {
        if (cancels) {
            close();
        }
        return false;
    }

    @Override
    public boolean isReusable() {
        return isReusable;
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
