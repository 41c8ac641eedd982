package io.headgate.bench.process;

import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.OptionalLong;

/**
 * One keep-alive HTTP/1.1 connection to a loopback port, with blocking calls that time out after five seconds. Supports
 * only responses with a {@code Content-Length}. Confined to one thread.
 */
public final class BlockingHttpConnection implements AutoCloseable {
    private static final int TIMEOUT_MILLIS = 5_000;
    private static final int HEAD_LIMIT_BYTES = 16 * 1024;
    private static final String LENGTH = "content-length:";

    /** The body is read as ISO 8859-1, a character per byte. */
    public record Answer(int status, String body) {}

    private final Socket socket = new Socket();
    private final int port;

    public BlockingHttpConnection(int port) throws IOException {
        this(port, InetAddress.getLoopbackAddress());
    }

    /** @param from an address of this machine */
    public BlockingHttpConnection(int port, InetAddress from) throws IOException {
        this.port = port;
        try {
            socket.setSoTimeout(TIMEOUT_MILLIS);
            socket.setTcpNoDelay(true);
            // Ports of connections that have just ended are taken again.
            socket.setReuseAddress(true);
            socket.bind(new InetSocketAddress(from, 0));
            socket.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), port), TIMEOUT_MILLIS);
        } catch (IOException failure) {
            socket.close();
            throw failure;
        }
    }

    /** Sends a GET and reads its whole answer; the connection stays open. */
    public Answer get(String path) throws IOException {
        return get("127.0.0.1:" + port, path);
    }

    /** The same with another {@code Host} header. */
    public Answer get(String host, String path) throws IOException {
        var request = "GET " + path + " HTTP/1.1\r\nHost: " + host + "\r\n\r\n";
        socket.getOutputStream().write(request.getBytes(StandardCharsets.US_ASCII));
        // Nothing is pipelined, so the buffer is empty again after each answer and need not outlive it.
        var input = new BufferedInputStream(socket.getInputStream());
        var head = readHead(input, "port " + port + path);
        int length = Math.toIntExact(contentLength(head)
                .orElseThrow(
                        () -> new IOException("port " + port + path + ": " + head + " (expected: Content-Length)")));
        var body = input.readNBytes(length);
        if (body.length < length) {
            throw new IOException("port " + port + path + ": end after " + body.length + " of " + length + " bytes");
        }
        return new Answer(Integer.parseInt(head.substring(9, 12)), new String(body, StandardCharsets.ISO_8859_1));
    }

    /**
     * The head of a request or a response, blank line included.
     *
     * @param from who sends it, for the exception when it does not end as it should
     */
    public static String readHead(InputStream input, String from) throws IOException {
        var head = new StringBuilder();
        while (head.length() < 4 || !head.substring(head.length() - 4).equals("\r\n\r\n")) {
            int next = input.read();
            if (next < 0 || head.length() == HEAD_LIMIT_BYTES) {
                throw new IOException(from + ": head ends after " + head.length()
                        + " bytes (expected: a blank line within " + HEAD_LIMIT_BYTES + ")");
            }
            head.append((char) next);
        }
        return head.toString();
    }

    /** How long the body is that follows a head; empty when it does not say. */
    public static OptionalLong contentLength(String head) {
        // A load does this for every answer, and shares its core with the backend: no stream.
        for (int line = head.indexOf('\n') + 1; line > 0; line = head.indexOf('\n', line) + 1) {
            if (head.regionMatches(true, line, LENGTH, 0, LENGTH.length())) {
                var value = head.substring(line + LENGTH.length(), head.indexOf('\n', line));
                return OptionalLong.of(Long.parseLong(value.strip()));
            }
        }
        return OptionalLong.empty();
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
