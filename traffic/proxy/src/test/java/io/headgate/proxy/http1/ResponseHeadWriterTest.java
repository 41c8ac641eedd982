package io.headgate.proxy.http1;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.headgate.http.HeadLimits;
import io.headgate.http.RequestMethod;
import io.headgate.http.ResponseHead;
import io.headgate.proxy.message.ByteSink;
import io.headgate.proxy.message.HeaderEdits;
import io.headgate.proxy.message.LocalResponse;
import java.time.Instant;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class ResponseHeadWriterTest {
    @ParameterizedTest
    @EnumSource
    void hopByHopFieldsNeverPassWhateverWeSayOurselves(ResponseHeadWriter.Connection connection) {
        String head = write(
                "HTTP/1.0 200 Fine\r\nServer: s\r\nConnection: keep-alive, X-Hop\r\nKeep-Alive: timeout=5\r\nX-Hop: 1\r\n"
                        + "Upgrade: h2c\r\nETag: \"e\"\r\nProxy-Connection: close\r\nSet-Cookie: a=1\r\nSet-Cookie: b=2\r\n\r\n",
                HeaderEdits.NONE,
                null,
                connection);
        assertThat(head)
                .startsWith("HTTP/1.1 200 Fine\r\nServer: s\r\nETag: \"e\"\r\nSet-Cookie: a=1\r\nSet-Cookie: b=2\r\n")
                .doesNotContain("Keep-Alive", "X-Hop", "Proxy-Connection", "timeout");
        String ours = head.substring(head.indexOf("b=2\r\n") + 5);
        assertThat(ours)
                .isEqualTo(
                        switch (connection) {
                            case IMPLIED -> "\r\n";
                            case KEEP_ALIVE -> "connection: keep-alive\r\n\r\n";
                            case CLOSE -> "connection: close\r\n\r\n";
                            case UPGRADE -> "connection: upgrade\r\nupgrade: h2c\r\n\r\n";
                        });
    }

    @Test
    void a426NamesTheProtocolsThatTheEndpointAsksFor() {
        String head = write(
                "HTTP/1.1 426 Upgrade Required\r\nUpgrade: websocket\r\nConnection: upgrade\r\nUpgrade: x/1, y\r\n\r\n",
                HeaderEdits.NONE,
                null,
                ResponseHeadWriter.Connection.CLOSE);
        assertThat(head)
                .isEqualTo("HTTP/1.1 426 Upgrade Required\r\nconnection: close\r\nconnection: upgrade\r\n"
                        + "upgrade: websocket\r\nupgrade: x/1, y\r\n\r\n");
    }

    @Test
    void theDateIsTheEndpointsOrOursOrTheRoutes() {
        assertThat(dateOf("HTTP/1.1 200 OK\r\nDate: now\r\n\r\n", HeaderEdits.NONE))
                .containsExactly("now");
        assertThat(dateOf("HTTP/1.1 200 OK\r\n\r\n", HeaderEdits.NONE))
                .singleElement()
                .satisfies(date -> {
                    Instant told = Instant.from(DateTimeFormatter.RFC_1123_DATE_TIME.parse(date));
                    assertThat(date).hasSize("Sun, 06 Nov 1994 08:49:37 GMT".length());
                    assertThat(told).isBetween(Instant.now().minusSeconds(60), Instant.now());
                });
        HeaderEdits none = new HeaderEdits(Map.of(), List.of(), List.of("Date"));
        assertThat(dateOf("HTTP/1.1 200 OK\r\n\r\n", none)).isEmpty();
        HeaderEdits own = new HeaderEdits(Map.of("Date", "then"), List.of(), List.of());
        assertThat(dateOf("HTTP/1.1 200 OK\r\nDate: now\r\n\r\n", own)).containsExactly("then");
        assertThat(dateOf("HTTP/1.1 103 Early Hints\r\n\r\n", HeaderEdits.NONE)).isEmpty();
    }

    private static List<String> dateOf(String head, HeaderEdits edits) {
        return writeAll(head, edits, null, ResponseHeadWriter.Connection.IMPLIED)
                .lines()
                .filter(line -> line.toLowerCase(Locale.ROOT).startsWith("date: "))
                .map(line -> line.substring("date: ".length()))
                .toList();
    }

    @Test
    void editsAndOurCookieStandBesideWhatTheEndpointSent() {
        ByteSink cookie = new ByteSink(8);
        cookie.put("hg=1");
        String head = write(
                "HTTP/1.1 200 OK\r\nServer: s\r\nserver: t\r\nSet-Cookie: a=1\r\nX-Frame: x\r\n\r\n",
                new HeaderEdits(Map.of("X-Frame", "DENY"), List.of(Map.entry("X-Add", "1")), List.of("Server")),
                cookie,
                ResponseHeadWriter.Connection.IMPLIED);
        assertThat(head)
                .isEqualTo(
                        "HTTP/1.1 200 OK\r\nSet-Cookie: a=1\r\nset-cookie: hg=1\r\nx-frame: DENY\r\nx-add: 1\r\n\r\n");
    }

    @Test
    void aLocalResponseSaysItsLengthAndItsLocation() {
        ByteSink out = new ByteSink(8);
        ResponseHeadWriter.write(
                out, LocalResponse.redirect(301, "https://a/"), HeaderEdits.NONE, ResponseHeadWriter.Connection.CLOSE);
        assertThat(withoutOurDate(out.asLatin1()))
                .isEqualTo("HTTP/1.1 301 Moved Permanently\r\nlocation: https://a/\r\ncontent-length: 0\r\n"
                        + "connection: close\r\n\r\n");
    }

    @Test
    void aLocalResponseHasTheFieldsThatItIsGivenAndNoOthers() {
        LocalResponse response =
                LocalResponse.empty(429, "limit").with("Retry-After", "3").with("RateLimit", "\"api\";r=0;t=3");
        ByteSink out = new ByteSink(8);
        ResponseHeadWriter.write(out, response, HeaderEdits.NONE, ResponseHeadWriter.Connection.IMPLIED);
        assertThat(withoutOurDate(out.asLatin1()))
                .isEqualTo("HTTP/1.1 429 Too Many Requests\r\nretry-after: 3\r\nratelimit: \"api\";r=0;t=3\r\n"
                        + "content-length: 0\r\n\r\n");
        assertThatThrownBy(() -> response.with("Retry-After", "3\r\nset-cookie: a=b"))
                .isInstanceOf(IllegalArgumentException.class);
        assertThatThrownBy(() -> response.with("Retry-After: 3\r\nset-cookie", "a=b"))
                .isInstanceOf(IllegalArgumentException.class);
    }

    private static String write(
            String head, HeaderEdits edits, @Nullable ByteSink cookie, ResponseHeadWriter.Connection connection) {
        return withoutOurDate(writeAll(head, edits, cookie, connection));
    }

    private static String withoutOurDate(String head) {
        assertThat(head).containsOnlyOnce("\r\ndate: ");
        return head.replaceFirst("\r\ndate: [^\r]*", "");
    }

    private static String writeAll(
            String head, HeaderEdits edits, @Nullable ByteSink cookie, ResponseHeadWriter.Connection connection) {
        ResponseHead parsed = new ResponseHead(HeadLimits.DEFAULT);
        byte[] bytes = head.getBytes(ISO_8859_1);
        assertThat(parsed.parse(bytes, 0, bytes.length, RequestMethod.GET)).isEqualTo(bytes.length);
        ByteSink out = new ByteSink(8);
        ResponseHeadWriter.write(out, parsed, edits, /* chunked= */ false, cookie, connection);
        return out.asLatin1();
    }
}
