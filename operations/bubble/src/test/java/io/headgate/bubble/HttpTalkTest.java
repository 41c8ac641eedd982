package io.headgate.bubble;

import static io.headgate.property.Generators.integers;
import static io.headgate.property.Generators.lists;
import static io.headgate.property.Generators.sampledFrom;
import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.bubble.HttpTalk.Request;
import io.headgate.property.HegelTest;
import io.headgate.property.TestCase;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;

class HttpTalkTest {
    /** The network may cut them anywhere. */
    private static final class Pieces extends ByteArrayInputStream {
        private final int size;

        Pieces(byte[] all, int size) {
            super(all);
            this.size = size;
        }

        @Override
        public synchronized int read(byte[] buffer, int offset, int length) {
            return super.read(buffer, offset, Math.min(length, size));
        }
    }

    private static String written(Request request, boolean chunked) {
        String head = request.method() + " " + request.target() + " HTTP/1.1\r\nHost: " + request.host() + ":8080\r\n";
        String content = request.content();
        return chunked
                ? head + "Transfer-Encoding: chunked\r\n\r\n"
                        + (content.isEmpty() ? "" : Integer.toHexString(content.length()) + "\r\n" + content + "\r\n")
                        + "0\r\n\r\n"
                : head + "Content-Length: " + content.length() + "\r\n\r\n" + content;
    }

    @HegelTest
    void requestsAreReadHoweverTheyAreCut(TestCase tc) throws Exception {
        var all = new StringBuilder();
        List<Request> requests = tc.draw(lists(integers(0, 900)).minSize(1).maxSize(5), "lengths").stream()
                .map(length -> new Request("POST", "a.example", 0, "/b?c=" + length, "x".repeat(length), true))
                .toList();
        for (Request request : requests) {
            all.append(written(request, tc.draw(sampledFrom(true, false), "chunked")));
        }
        byte[] octets = all.toString().getBytes(US_ASCII);
        byte[] first = Arrays.copyOf(octets, tc.draw(integers(0, Math.min(octets.length, 2_000)), "first"));
        var rest = new Pieces(
                Arrays.copyOfRange(octets, first.length, octets.length), tc.draw(integers(1, 700), "pieces"));

        var talk = new HttpTalk(rest, new ByteArrayOutputStream(), first);
        for (Request request : requests) {
            assertThat(talk.next()).isEqualTo(request);
        }
        assertThat(talk.next()).isNull();
    }

    @Test
    void whatElseIsSaidIsNoRequest() {
        assertThat(List.of("GET / HTTP/1.1", "OPTIONS * HTTP/1.1", "CONNECT a:1 HTTP/1.1", "PROPFIND /"))
                .allMatch(said -> HttpTalk.begins(said.getBytes(US_ASCII)));
        assertThat(List.of("PRI * HTTP/2.0", "hello", "EHLO", "*1\r\n$4\r\nPING", "\0\0\0\b", ""))
                .noneMatch(said -> HttpTalk.begins(said.getBytes(US_ASCII)));
    }
}
