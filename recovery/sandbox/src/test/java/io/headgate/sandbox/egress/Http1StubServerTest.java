package io.headgate.sandbox.egress;

import static io.headgate.property.Generators.integers;
import static io.headgate.property.Generators.lists;
import static io.headgate.property.Generators.sampledFrom;
import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.property.HegelTest;
import io.headgate.property.TestCase;
import io.headgate.sandbox.model.StubResponse;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class Http1StubServerTest {
    private final List<String> requests = new ArrayList<>();
    private final ByteArrayOutputStream sent = new ByteArrayOutputStream();

    /** Returns at most {@code size} bytes per read. */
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

    static String describe(StubRequest request) {
        return "%s %s %d %s %s"
                .formatted(
                        request.method(), request.host(), request.proxiedPort(), request.target(), request.content());
    }

    private Http1StubServer.@Nullable Tunnel serve(byte[] first, InputStream rest) throws IOException {
        requests.clear();
        sent.reset();
        return Http1StubServer.serve(rest, sent, first, request -> {
            requests.add(describe(request));
            return StubResponse.EMPTY;
        });
    }

    private Http1StubServer.@Nullable Tunnel serve(String input) throws IOException {
        return serve(input.getBytes(US_ASCII), InputStream.nullInputStream());
    }

    private static String post(String body, boolean chunked) {
        String head = "POST /b?c=1 HTTP/1.1\r\nHost: a.example:8080\r\n";
        return chunked
                ? head + "Transfer-Encoding: chunked\r\n\r\n"
                        + (body.isEmpty() ? "" : Integer.toHexString(body.length()) + "\r\n" + body + "\r\n")
                        + "0\r\n\r\n"
                : head + "Content-Length: " + body.length() + "\r\n\r\n" + body;
    }

    @HegelTest
    void requestsAreReadHoweverTheyAreCut(TestCase tc) throws Exception {
        var all = new StringBuilder();
        List<String> expected = new ArrayList<>();
        for (int length : tc.draw(lists(integers(0, 1_500)).minSize(1).maxSize(5), "lengths")) {
            all.append(post("x".repeat(length), tc.draw(sampledFrom(true, false), "chunked")));
            expected.add("POST a.example 0 /b?c=1 " + "x".repeat(Math.min(length, PayloadText.MAX_OCTETS)));
        }
        byte[] bytes = all.toString().getBytes(US_ASCII);
        byte[] first = Arrays.copyOf(bytes, tc.draw(integers(0, Math.min(bytes.length, 2_000)), "first"));
        var rest =
                new Pieces(Arrays.copyOfRange(bytes, first.length, bytes.length), tc.draw(integers(1, 700), "pieces"));

        assertThat(serve(first, rest)).isNull();
        assertThat(requests).isEqualTo(expected);
    }

    @Test
    void honoursExpectHeadAndConnectionClose() throws IOException {
        serve("PUT / HTTP/1.1\r\nExpect: 100-continue\r\nContent-Length: 1\r\n\r\nx"
                + "HEAD / HTTP/1.1\r\nConnection: close\r\n\r\n");
        String head = "HTTP/1.1 200 Rehearsed\r\ncontent-type: application/json\r\ncontent-length: 2\r\n";
        assertThat(sent.toString(US_ASCII))
                .startsWith("HTTP/1.1 100 Continue\r\n")
                .endsWith(head + "\r\n{}" + head + "connection: close\r\n\r\n");
    }

    @Test
    void connectReturnsTheDestinationAndTheBytesAfterIt() throws IOException {
        var tunnel = requireNonNull(serve("CONNECT [fd00::8]:8443 HTTP/1.1\r\nHost: other\r\n\r\n\26\3\1 hello"));
        assertThat(describe(tunnel.request())).isEqualTo("CONNECT [fd00::8] 8443 / ");
        assertThat(tunnel.rest()).asString(US_ASCII).isEqualTo("\26\3\1 hello");
        assertThat(sent.size()).isZero();
    }

    @Test
    void anAbsoluteUrlOverridesTheHostHeader() throws IOException {
        serve("GET HTTPS://a.example HTTP/1.1\r\nHost: other\r\n\r\nGET http://b.example:81/c?d HTTP/1.1\r\n\r\n");
        assertThat(requests).containsExactly("GET a.example 443 / ", "GET b.example 81 /c?d ");
    }

    @Test
    void aRequestWithATruncatedOrMalformedBodyIsStillReported() throws IOException {
        serve("PUT / HTTP/1.1\r\nHost: a\r\nContent-Length: 9\r\n\r\nhalf");
        assertThat(requests).containsExactly("PUT a 0 / half");
        serve("PUT / HTTP/1.1\r\nHost: a\r\nTransfer-Encoding: chunked\r\n\r\n4\r\nhalf\r\nzz\r\n");
        assertThat(requests).containsExactly("PUT a 0 / half");
    }

    @Test
    void aMalformedRequestGetsNoResponse() throws IOException {
        serve("GET key\r\nGET / HTTP/1.1\r\n\r\n");
        assertThat(requests).isEmpty();
        assertThat(sent.size()).isZero();
    }

    @Test
    void controlCharactersAreNotPassedOn() {
        assertThat(describe(new StubRequest("GET", "a\33b", "/\33[2J"))).isEqualTo("GET  0 /\\x1b[2J ");
    }

    @Test
    void otherProtocolsAreNotMistakenForHttp1() {
        assertThat(List.of("GET / HTTP/1.1", "OPTIONS * HTTP/1.1", "CONNECT a:1 HTTP/1.1", "PROPFIND /"))
                .allMatch(said -> Http1StubServer.begins(said.getBytes(US_ASCII)));
        assertThat(List.of("PRI * HTTP/2.0", "hello", "EHLO", "*1\r\n$4\r\nPING", "\0\0\0\b", ""))
                .noneMatch(said -> Http1StubServer.begins(said.getBytes(US_ASCII)));
    }
}
