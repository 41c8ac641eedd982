package io.headgate.probe;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.headgate.base.ErrorText;
import io.headgate.base.WildcardAddresses;
import io.headgate.http.BodyFraming;
import io.headgate.http.ChunkedScanner;
import io.headgate.http.HeadLimits;
import io.headgate.http.RequestMethod;
import io.headgate.http.ResponseHead;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.SequenceInputStream;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import org.jspecify.annotations.Nullable;

/**
 * Sends one HTTP request on a new connection to a given address, using the URL's host name, and reads the complete
 * response. Confined to one thread, which it blocks until the deadline at most; the connection is then closed.
 */
final class PinnedHttpExchange {
    /** A page of a shop has less; who answers with more is not to fill the memory of a canary. */
    static final int MAX_BODY_BYTES = 1 << 20;

    /** Without a body they say nothing of its length. */
    private static final Set<String> BODILESS = Set.of("GET", "HEAD", "DELETE");

    private static final HeadLimits LIMITS = HeadLimits.DEFAULT;
    private static final int BLOCK_BYTES = 8 << 10;

    private final Request request;
    private final long deadlineNanos;
    /** The one that it has got through to, or tried last. */
    private @Nullable InetSocketAddress asked;

    /**
     * A request.
     *
     * @param fields all but those that frame it, without control characters
     */
    record Request(String method, URI url, List<Field> fields, String body) {}

    /** An answer. */
    record Answer(int status, List<Field> fields, String body) {
        /** What all fields of this name say. */
        List<String> values(String name) {
            return fields.stream()
                    .filter(field -> field.name().equalsIgnoreCase(name))
                    .map(Field::value)
                    .toList();
        }
    }

    /** A field line. */
    record Field(String name, String value) {}

    PinnedHttpExchange(Request request, Duration timeout) {
        this.request = request;
        deadlineNanos = System.nanoTime() + timeout.toNanos();
    }

    /** Who was asked; null before. */
    @Nullable
    InetSocketAddress asked() {
        return asked;
    }

    /**
     * Asks the first of {@code addresses} that takes a connection.
     *
     * @throws IOException saying why there is no whole answer
     */
    Answer ask(List<InetSocketAddress> addresses, ProbeTrust trust) throws IOException, InterruptedException {
        IOException refused = new IOException("no address");
        for (int i = 0; i < addresses.size(); i++) {
            asked = addresses.get(i);
            try (Socket socket = new Socket()) {
                Thread watchdog = Thread.ofVirtual().start(() -> closeLate(socket));
                try {
                    // An address where nobody answers leaves time for those after it.
                    socket.connect(
                            WildcardAddresses.toLoopback(addresses.get(i)),
                            Math.max(1, leftMillis() / (addresses.size() - i)));
                    return exchange(socket, trust);
                } catch (IOException e) {
                    if (socket.isConnected()) {
                        throw late(e);
                    }
                    refused = e;
                } finally {
                    watchdog.interrupt();
                }
            }
        }
        throw late(refused);
    }

    private IOException late(IOException e) throws InterruptedException {
        if (Thread.interrupted()) {
            throw new InterruptedException();
        }
        return leftMillis() > 0
                ? new IOException(ErrorText.of(e), e)
                : new IOException("timed out before the response was complete", e);
    }

    private int leftMillis() {
        return (int) Math.max(0, (deadlineNanos - System.nanoTime()) / 1_000_000);
    }

    private void closeLate(Socket socket) {
        try {
            TimeUnit.NANOSECONDS.sleep(Math.max(0, deadlineNanos - System.nanoTime()));
            socket.close();
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        } catch (IOException _) {
            // It is gone either way.
        }
    }

    private Answer exchange(Socket plain, ProbeTrust trust) throws IOException {
        plain.setTcpNoDelay(true);
        if (!request.url().getScheme().equalsIgnoreCase("https")) {
            return exchange(plain);
        }
        var secure = (SSLSocket) trust.context()
                .getSocketFactory()
                .createSocket(plain, request.url().getHost(), plain.getPort(), /* autoClose= */ true);
        SSLParameters parameters = secure.getSSLParameters();
        // The certificate has to have the name, as in a browser.
        parameters.setEndpointIdentificationAlgorithm("HTTPS");
        secure.setSSLParameters(parameters);
        return exchange(secure);
    }

    private Answer exchange(Socket socket) throws IOException {
        byte[] body = request.body().getBytes(UTF_8);
        var head = new StringBuilder(request.method())
                .append(' ')
                .append(target())
                .append(" HTTP/1.1\r\nHost: ")
                .append(request.url().getRawAuthority())
                .append("\r\nConnection: close\r\n");
        request.fields()
                .forEach(field -> head.append(field.name())
                        .append(": ")
                        .append(field.value())
                        .append("\r\n"));
        if (body.length > 0 || !BODILESS.contains(request.method())) {
            head.append("Content-Length: ").append(body.length).append("\r\n");
        }
        var whole = new ByteArrayOutputStream();
        whole.writeBytes(head.append("\r\n").toString().getBytes(UTF_8));
        whole.writeBytes(body);
        socket.getOutputStream().write(whole.toByteArray());
        return answer(socket.getInputStream());
    }

    private String target() {
        String path = request.url().getRawPath();
        String query = request.url().getRawQuery();
        return (path.isEmpty() ? "/" : path) + (query == null ? "" : "?" + query);
    }

    private Answer answer(InputStream in) throws IOException {
        var head = new ResponseHead(LIMITS);
        byte[] octets = new byte[LIMITS.headBytes() * 2];
        RequestMethod method = request.method().equals("HEAD") ? RequestMethod.HEAD : RequestMethod.GET;
        int from = 0;
        int received = 0;
        while (true) {
            int past = head.parse(octets, from, received, method);
            if (past == ResponseHead.INVALID) {
                throw new IOException("invalid HTTP response: " + head.error().reason());
            }
            if (past >= 0 && head.status() >= 200) {
                InputStream rest = new SequenceInputStream(new ByteArrayInputStream(octets, past, received - past), in);
                return new Answer(head.status(), fields(head), new String(body(head, rest), UTF_8));
            }
            if (past >= 0) {
                // An interim answer: the real one follows.
                from = past;
                head.reset();
                continue;
            }
            int more = received == octets.length ? -1 : in.read(octets, received, octets.length - received);
            if (more < 0) {
                throw new EOFException("the connection closed after " + received + " bytes of the response");
            }
            received += more;
        }
    }

    private static List<Field> fields(ResponseHead head) {
        List<Field> fields = new ArrayList<>();
        for (int i = 0; i < head.headerCount(); i++) {
            byte[] octets = head.bytes();
            int name = head.nameStart(i);
            int value = head.valueStart(i);
            fields.add(new Field(
                    new String(octets, name, head.nameEnd(i) - name, UTF_8),
                    new String(octets, value, head.valueEnd(i) - value, UTF_8)));
        }
        return fields;
    }

    private static byte[] body(ResponseHead head, InputStream in) throws IOException {
        byte[] body = switch (head.framing()) {
            case NONE -> new byte[0];
            case LENGTH -> in.readNBytes((int) Math.min(head.contentLength(), MAX_BODY_BYTES + 1L));
            case UNTIL_CLOSE -> in.readNBytes(MAX_BODY_BYTES + 1);
            case CHUNKED -> chunks(in);
        };
        if (body.length > MAX_BODY_BYTES) {
            throw new IOException("the response body exceeds " + MAX_BODY_BYTES + " bytes");
        }
        if (head.contentLength() > body.length && head.framing() == BodyFraming.LENGTH) {
            throw new EOFException(
                    "the response body ended after " + body.length + " of " + head.contentLength() + " bytes");
        }
        return body;
    }

    private static byte[] chunks(InputStream in) throws IOException {
        var body = new ByteArrayOutputStream();
        var scanner = new ChunkedScanner();
        byte[] block = new byte[BLOCK_BYTES];
        while (body.size() <= MAX_BODY_BYTES) {
            int length = in.read(block);
            if (length < 0) {
                throw new EOFException("the chunked response body was cut off after " + body.size() + " bytes");
            }
            ByteBuffer buffer = ByteBuffer.wrap(block);
            int at = 0;
            while (at < length) {
                switch (scanner.step(buffer, at, length)) {
                    case DATA -> body.write(block, scanner.dataStart(), scanner.dataEnd() - scanner.dataStart());
                    case EXTENSION, TRAILERS, MORE -> {}
                    case END -> {
                        return body.toByteArray();
                    }
                    case INVALID ->
                        throw new IOException(
                                "invalid chunked encoding: " + scanner.error().reason());
                }
                at = scanner.next();
            }
        }
        return body.toByteArray();
    }
}
