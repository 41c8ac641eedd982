package io.headgate.configuration.filter.compress;

import static io.headgate.configuration.filter.CurlFilterFixture.head;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.configuration.filter.CurlFilterFixture;
import io.headgate.configuration.filter.CurlFilterFixture.ClientProtocol;
import io.headgate.configuration.filter.CurlFilterFixture.CurlResponse;
import io.headgate.configuration.filter.compress.CompressionFilter.Counter;
import io.headgate.testkit.Await;
import java.io.IOException;
import java.io.OutputStream;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests compression from the configuration to the wire. curl decodes with the system's zlib, Brotli and zstd. */
@Tag("system-node")
final class CompressionFilterTest {
    private static final String HTML = "Content-Type: Text/HTML; charset=utf-8";
    private static final String CHUNKED = "Transfer-Encoding: chunked";
    private static final String GZIP = "Accept-Encoding: gzip";
    private static final String LONG =
            new Random(1).ints(40_000, 0, 5_000).mapToObj(i -> "<" + i + ">").collect(joining());
    private static final String SHORT = LONG.substring(0, 256);

    @AutoClose
    private final CurlFilterFixture fixture = new CurlFilterFixture();

    CompressionFilterTest() throws IOException {}

    @BeforeEach
    void compressByDefault() throws Exception {
        fixture.route("pool: app, compress: true");
    }

    private static String[] accepting(ContentCoding coding) {
        return new String[] {"--compressed", "-H", "Accept-Encoding: " + coding.word()};
    }

    private static void write(OutputStream out, String text) throws IOException {
        out.write(text.getBytes(ISO_8859_1));
    }

    private static String chunk(String data) {
        return Integer.toHexString(data.length()) + "\r\n" + data + "\r\n";
    }

    private long count(Counter counter) throws Exception {
        return fixture.count(new CompressionFilterType(), counter);
    }

    private CurlResponse get(String... options) throws Exception {
        return fixture.send(ClientProtocol.HTTP_1_1, options);
    }

    @ParameterizedTest
    @EnumSource
    void everyFramingIsCompressedWithEveryEncoding(ClientProtocol protocol) throws Exception {
        List<String> framings = List.of(
                head(200, HTML, "Content-Length: " + LONG.length()) + LONG,
                head(200, HTML, CHUNKED) + chunk(SHORT) + chunk(LONG.substring(SHORT.length())) + chunk(""),
                head(200, HTML) + LONG);
        for (String framing : framings) {
            fixture.script(out -> write(out, framing));
            for (ContentCoding coding : ContentCoding.values()) {
                CurlResponse response = fixture.send(protocol, accepting(coding));

                assertThat(response.headers("content-encoding")).containsExactly(coding.word());
                assertThat(response.body().equals(LONG))
                        .as("%s", response.lines())
                        .isTrue();
            }
        }
        assertThat(count(Counter.COMPRESSED)).isEqualTo(9);
        assertThat(count(Counter.BYTES_IN)).isEqualTo(9L * LONG.length());
        assertThat(count(Counter.BYTES_OUT)).isBetween(LONG.length() * 1L, LONG.length() * 5L);
    }

    @ParameterizedTest
    @EnumSource
    void aStreamIsNotHeldBack(ClientProtocol protocol) throws Exception {
        var received = new Semaphore(0);
        fixture.script(out -> {
            write(out, head(200, HTML, CHUNKED) + chunk("first"));
            received.acquire();
            write(out, chunk("second"));
            received.acquire();
            write(out, chunk(""));
        });
        for (ContentCoding coding : ContentCoding.values()) {
            Process curl = fixture.start(protocol, accepting(coding));
            for (String part : List.of("first", "second")) {
                assertThat(curl.getInputStream().readNBytes(part.length()))
                        .asString(ISO_8859_1)
                        .isEqualTo(part);
                received.release();
            }

            CurlResponse rest = CurlFilterFixture.finish(curl);
            assertThat(rest.exitCode()).isZero();
            assertThat(rest.headers("content-encoding")).containsExactly(coding.word());
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"HTTP_1_1", "HTTP_2"})
    void trailersFollowTheBodyWithoutDigests(ClientProtocol protocol) throws Exception {
        fixture.script(out -> write(
                out,
                head(200, HTML, CHUNKED) + chunk(SHORT) + "0\r\nX-Sum: 1\r\nContent-Digest: sha-256=:AA==:\r\n\r\n"));

        CurlResponse response = fixture.send(protocol, "--compressed", "-H", "TE: trailers");
        assertThat(response.body()).isEqualTo(SHORT);
        assertThat(response.headers("x-sum")).containsExactly("1");
        assertThat(response.headers("content-digest")).isEmpty();
    }

    @ParameterizedTest
    @EnumSource(names = {"HTTP_1_1", "HTTP_2"})
    void aTruncatedBodyStaysTruncated(ClientProtocol protocol) throws Exception {
        fixture.script(out -> write(out, head(200, HTML, "Content-Length: 1000") + SHORT));

        assertThat(CurlFilterFixture.finish(fixture.start(protocol, "--compressed"))
                        .exitCode())
                .isNotZero();
    }

    @ParameterizedTest
    @EnumSource(names = {"HTTP_1_1", "HTTP_2"})
    void beyondTheMemoryLimitOnlyStreamsAreUncompressedUntilAClientLeaves(ClientProtocol protocol) throws Exception {
        // Only one encoder of this level fits.
        fixture.route("pool: app, compress: { levels: { br: 9 } }");
        String[] brotli = accepting(ContentCoding.BROTLI);
        var left = new Semaphore(0);
        fixture.script(out -> {
            write(out, head(200, HTML, CHUNKED) + chunk("x"));
            left.acquire();
            while (true) {
                write(out, chunk(SHORT));
            }
        });
        Process slow = fixture.start(protocol, brotli);
        assertThat(slow.getInputStream().read()).isEqualTo('x');
        fixture.respondWith(200, SHORT, HTML);
        assertThat(get(brotli).headers("content-encoding")).containsExactly("br");
        String longerThanARead = "x".repeat(300_000);
        fixture.respondWith(200, longerThanARead, HTML);

        CurlResponse response = get(brotli);
        assertThat(response.headers("content-encoding")).isEmpty();
        assertThat(response.body()).isEqualTo(longerThanARead);
        assertThat(count(Counter.OVER_LIMIT)).isEqualTo(1);

        slow.destroyForcibly().waitFor();
        left.release();
        Await.until(
                "the encoder is free",
                () -> get(brotli).headers("content-encoding").contains("br"));
    }

    @ParameterizedTest
    @EnumSource(names = {"HTTP_1_1", "HTTP_2"})
    void headersDescribeTheCompressedBody(ClientProtocol protocol) throws Exception {
        fixture.respondWith(
                404, SHORT, HTML, "ETag: \"a\"", "Vary: Cookie", "Accept-Ranges: bytes", "Repr-Digest: x=:AA==:");

        CurlResponse response = fixture.send(protocol, "--compressed");
        assertThat(response.body()).isEqualTo(SHORT);
        assertThat(response.headers("content-encoding")).containsExactly("zstd");
        assertThat(response.headers("etag")).containsExactly("W/\"a\"");
        assertThat(response.headers("vary")).containsExactly("Cookie, Accept-Encoding");
        assertThat(response.headers("accept-ranges")).isEmpty();
        assertThat(response.headers("repr-digest")).isEmpty();

        CurlResponse plain = fixture.send(protocol);
        assertThat(plain.body()).isEqualTo(SHORT);
        assertThat(plain.headers("etag")).containsExactly("\"a\"");
        assertThat(plain.headers("vary")).containsExactly("Cookie, Accept-Encoding");
        assertThat(plain.headers("accept-ranges")).containsExactly("bytes");
    }

    @Test
    void aNotModifiedResponseHasTheTagThatTheClientHasStored() throws Exception {
        fixture.respondWith(304, "", "ETag: \"a\"");
        for (String tag : List.of("W/\"a\"", "\"a\"")) {
            CurlResponse response = get("-H", GZIP, "-H", "If-None-Match: " + tag);

            assertThat(response.headers("etag")).containsExactly(tag);
            assertThat(response.headers("vary")).containsExactly("Accept-Encoding");
            assertThat(response.headers("content-encoding")).isEmpty();
        }
    }

    @Test
    void someResponsesAreLeftAlone() throws Exception {
        fixture.route("pool: app, compress: { types: ['*'] }");
        for (String header : List.of(
                "Content-Type: text/event-stream; charset=utf-8",
                "Content-Type: application/grpc-web+proto",
                "Cache-Control: public, No-Transform",
                "Content-Encoding: br")) {
            fixture.respondWith(200, SHORT, header);

            CurlResponse response = get("-H", GZIP);
            assertThat(response.body()).as(header).isEqualTo(SHORT);
            assertThat(response.headers("vary")).as(header).isEmpty();
        }
        fixture.respondWith(204, "", HTML);
        assertThat(get("-H", GZIP).headers("content-encoding")).isEmpty();

        fixture.respondWith(206, SHORT, HTML, "Content-Range: bytes 0-255/1000");
        assertThat(get("-H", GZIP).body()).isEqualTo(SHORT);

        fixture.respondWith(206, SHORT, "Content-Type: multipart/byteranges; boundary=b");
        assertThat(get("-H", GZIP).headers("vary")).containsExactly("Accept-Encoding");

        fixture.script(out -> write(out, head(200, HTML, "Content-Length: 1000")));
        CurlResponse head = get("-H", GZIP, "--head");
        assertThat(head.headers("content-encoding")).isEmpty();
        assertThat(head.headers("content-length")).containsExactly("1000");
        assertThat(head.headers("vary")).containsExactly("Accept-Encoding");

        assertThat(count(Counter.COMPRESSED)).isZero();
    }

    @Test
    void theSettingsSelectEncodingsTypesAndSizes() throws Exception {
        fixture.route(
                "pool: app, compress: { encodings: [gzip, br], types: [a/b, c/*, '*+d'], min-size: 10, vary: false }");
        for (String type : List.of("a/b", "c/x", "x/y+d", "a/bc", "text/html")) {
            fixture.respondWith(200, "0123456789", "Content-Type: " + type);

            CurlResponse response = get("--compressed");
            assertThat(response.headers("content-encoding"))
                    .as(type)
                    .isEqualTo(Set.of("a/bc", "text/html").contains(type) ? List.of() : List.of("gzip"));
            assertThat(response.headers("vary")).isEmpty();
        }
        fixture.respondWith(200, "012345678", "Content-Type: a/b");
        assertThat(get("--compressed").headers("content-encoding")).isEmpty();
    }

    @ParameterizedTest
    @EnumSource
    void aRoutesOwnResponseIsCompressed(ClientProtocol protocol) throws Exception {
        fixture.route("respond: { body: '" + SHORT + "' }, compress: true");

        CurlResponse response = fixture.send(protocol, "--compressed");
        assertThat(response.headers("content-encoding")).containsExactly("zstd");
        assertThat(response.body()).isEqualTo(SHORT);
    }
}
