package io.headgate.bubble;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.headgate.http.ChunkedScanner;
import io.headgate.http.HeadLimits;
import io.headgate.http.Method;
import io.headgate.http.RequestHead;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Requests of HTTP/1 on one connection, one after the other. Confined to one thread. */
final class HttpTalk {
    private static final int MAX_METHOD = 20;
    /** A method and what follows it. HTTP/2 begins with {@code PRI *}, and is not spoken here. */
    private static final Pattern BEGINNING = Pattern.compile("(?!PRI)[A-Z]{3," + MAX_METHOD + "} [!-~]");

    private static final Pattern PORT = Pattern.compile(":0*(\\d{1,5})$");

    private final InputStream in;
    private final OutputStream out;
    private final RequestHead head = new RequestHead(HeadLimits.DEFAULT);
    private final byte[] buffer = new byte[2 * HeadLimits.DEFAULT.headBytes()];
    /** What has been received and not read lies between them. */
    private int at;

    private int end;

    /**
     * A request whose body has been read.
     *
     * @param host without the port; empty if the request names none
     * @param proxiedPort the destination port of a request to a forward proxy; 0 for a request to an origin server
     * @param content the beginning of the body
     */
    record Request(String method, String host, int proxiedPort, String target, String content, boolean keepAlive) {}

    /** @param first what has been received before, at most {@link HeadLimits#headBytes} */
    HttpTalk(InputStream in, OutputStream out, byte[] first) {
        this.in = in;
        this.out = out;
        System.arraycopy(first, 0, buffer, 0, first.length);
        end = first.length;
    }

    /** Whether a connection that begins so speaks HTTP/1. */
    static boolean begins(byte[] first) {
        return BEGINNING
                .matcher(new String(first, 0, Math.min(first.length, MAX_METHOD + 2), ISO_8859_1))
                .lookingAt();
    }

    /** Null at the end, or if it is none. */
    @Nullable
    Request next() throws IOException {
        System.arraycopy(buffer, at, buffer, 0, end - at);
        end -= at;
        at = 0;
        head.reset();
        int past = head.parse(buffer, 0, end);
        while (past == RequestHead.INCOMPLETE) {
            if (!receive()) {
                return null;
            }
            past = head.parse(buffer, 0, end);
        }
        if (past == RequestHead.INVALID) {
            return null;
        }
        at = past;
        String method = new String(buffer, head.methodStart(), head.methodEnd() - head.methodStart(), ISO_8859_1);
        String host = new String(buffer, head.hostStart(), head.hostEnd() - head.hostStart(), ISO_8859_1);
        String target = new String(buffer, head.pathStart(), head.targetEnd() - head.pathStart(), ISO_8859_1);
        int proxiedPort = proxiedPort();
        if (head.expectContinue()) {
            write("HTTP/1.1 100 Continue\r\n\r\n");
        }
        boolean keepAlive = head.keepAlive();
        String content = head.method() == Method.CONNECT ? "" : content();
        return new Request(method, host, proxiedPort, target.isEmpty() ? "/" : target, content, keepAlive);
    }

    /** Clients send CONNECT and absolute URLs only to forward proxies (RFC 9112, section 3.2). */
    private int proxiedPort() {
        return switch (head.targetForm()) {
            case ORIGIN, ASTERISK -> 0;
            case AUTHORITY, ABSOLUTE -> {
                var target = new String(buffer, head.targetStart(), head.targetEnd() - head.targetStart(), ISO_8859_1);
                Matcher port = PORT.matcher(
                        new String(buffer, head.hostEnd(), head.authorityEnd() - head.hostEnd(), ISO_8859_1));
                boolean isHttps = target.toLowerCase(Locale.ROOT).startsWith("https://");
                yield port.find() ? Integer.parseInt(port.group(1)) : isHttps ? 443 : 80;
            }
        };
    }

    /** What was received behind a request that makes this connection another's. */
    byte[] rest() {
        return Arrays.copyOfRange(buffer, at, end);
    }

    private boolean receive() throws IOException {
        if (end == buffer.length) {
            return false;
        }
        int received = in.read(buffer, end, buffer.length - end);
        end += Math.max(received, 0);
        return received > 0;
    }

    private String content() throws IOException {
        byte[] kept = new byte[Said.MAX_OCTETS];
        int length = switch (head.framing()) {
            case NONE, UNTIL_CLOSE -> 0;
            case LENGTH -> counted(kept);
            case CHUNKED -> chunked(kept);
        };
        return Said.text(kept, length);
    }

    private int counted(byte[] kept) throws IOException {
        long left = head.contentLength();
        int length = 0;
        while (left > 0) {
            if (at == end && !refill()) {
                break;
            }
            int some = (int) Math.min(left, end - at);
            length += keep(kept, length, at, some);
            at += some;
            left -= some;
        }
        return length;
    }

    private int chunked(byte[] kept) throws IOException {
        var scanner = new ChunkedScanner();
        int length = 0;
        while (true) {
            ChunkedScanner.Step step = scanner.step(ByteBuffer.wrap(buffer), at, end);
            if (step == ChunkedScanner.Step.DATA) {
                length += keep(kept, length, scanner.dataStart(), scanner.dataEnd() - scanner.dataStart());
            }
            at = scanner.next();
            if (step == ChunkedScanner.Step.END || step == ChunkedScanner.Step.INVALID) {
                return length;
            }
            if (at == end && !refill()) {
                return length;
            }
        }
    }

    private int keep(byte[] kept, int length, int from, int count) {
        int some = Math.min(kept.length - length, count);
        System.arraycopy(buffer, from, kept, length, some);
        return some;
    }

    /** All has been read: what comes next may take its place. */
    private boolean refill() throws IOException {
        at = 0;
        end = 0;
        return receive();
    }

    void answer(Request request, SinkAnswer answer) throws IOException {
        byte[] body = answer.body().getBytes(UTF_8);
        boolean hasBody = !request.method().equals("HEAD") && answer.status() != 204 && answer.status() != 304;
        write("HTTP/1.1 " + answer.status() + " Rehearsed\r\ncontent-type: " + answer.contentType()
                + "\r\ncontent-length: " + body.length + (request.keepAlive() ? "" : "\r\nconnection: close")
                + "\r\n\r\n" + (hasBody ? answer.body() : ""));
    }

    /** One write: whoever gets anything gets all. */
    void write(String text) throws IOException {
        out.write(text.getBytes(UTF_8));
        out.flush();
    }
}
