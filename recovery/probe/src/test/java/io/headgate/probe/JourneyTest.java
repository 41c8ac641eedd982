package io.headgate.probe;

import static io.headgate.property.Generators.text;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.headgate.probe.HttpStepResult.Outcome;
import io.headgate.property.HegelTest;
import io.headgate.property.TestCase;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class JourneyTest {
    private static final VantagePoint HERE = VantagePoint.ofMachine();

    private static ProbeWebServer server(ProbeWebServer.Answers answers) throws IOException {
        return new ProbeWebServer("127.0.0.1", 0, answers);
    }

    private static HttpStepResult only(HttpStep step) throws InterruptedException {
        return new Journey("one", Set.of(), List.of(step))
                .run(HERE, Map.of())
                .steps()
                .getFirst();
    }

    @Test
    void aResponseFromTheCacheDoesNotHideAFailingEndpoint() throws Exception {
        try (var shop = server(request -> request.contains("\r\nCookie: a=b; headgate-check=1\r\n")
                ? "HTTP/1.1 502 Bad Gateway\r\nContent-Length: 0\r\n\r\n"
                : ProbeWebServer.ok("stored", "Cache-Status: origin; fwd=miss, headgate; hit; ttl=5"))) {
            HttpStep step = HttpStep.of("home", "GET", shop.url()).with("Cookie", "a=b");

            assertThat(only(step).problems()).containsExactly("status 502 (expected: 200..399)");
        }
    }

    @Test
    void aStepFailsIfOnlyTheCacheRespondsUnlessItChecksTheCache() throws Exception {
        try (var shop = server(_ -> ProbeWebServer.ok("stored", "Cache-Status: headgate; hit; ttl=5"))) {
            HttpStep step = HttpStep.of("home", "GET", shop.url());

            assertThat(only(step).problems()).singleElement().asString().contains("came from the cache");
            assertThat(only(step.expecting(new ResponseExpectation.Field("cache-status", "hit")))
                            .problems())
                    .isEmpty();
        }
    }

    @Test
    void aMissAndTheHitOfAnotherCacheAreNotRepeated() throws Exception {
        try (var shop = server(_ -> ProbeWebServer.ok("new", "Cache-Status: headgate; fwd=uri-miss, cdn; hit"))) {
            assertThat(only(HttpStep.of("home", "GET", shop.url())).problems()).isEmpty();
            assertThat(shop.requests).hasSize(1);
        }
    }

    @Test
    void aUserLogsInAndBuysWithWhatEarlierAnswersSaid() throws Exception {
        try (var shop = server(request -> {
            if (request.startsWith("POST /login")) {
                return request.contains("\"p\\\"w\"")
                        ? ProbeWebServer.ok("{\"token\":\"t-1\"}", "Set-Cookie: session=s-9; Path=/")
                        : "HTTP/1.1 403 Forbidden\r\nContent-Length: 0\r\n\r\n";
            }
            boolean isKnown = request.contains("\r\nAuthorization: Bearer t-1\r\n")
                    && request.contains("\r\nCookie: session=s-9\r\n");
            return request.startsWith("POST /orders") && isKnown
                    ? "HTTP/1.1 201 Created\r\nLocation: /orders/17\r\nContent-Length: 0\r\n\r\n"
                    : ProbeWebServer.ok("{\"state\":\"" + (isKnown ? "open" : "unknown") + "\"}");
        })) {
            var journey = new Journey(
                    "buy",
                    Set.of("password"),
                    List.of(
                            HttpStep.of("log in", "POST", shop.url() + "/login")
                                    .with("Content-Type", "application/json")
                                    .sending("{\"password\":\"${password}\"}")
                                    .taking("token", new ValueExtractor.Json("/token")),
                            HttpStep.of("buy", "POST", shop.url() + "/orders")
                                    .with("Authorization", "Bearer ${token}")
                                    .sending("one")
                                    .expecting(new ResponseExpectation.Status(201, 201))
                                    .taking("order", new ValueExtractor.Field("location", "/orders/", "")),
                            HttpStep.of("see it", "GET", shop.url() + "/orders/${order}")
                                    .with("Authorization", "Bearer ${token}")
                                    .expecting(new ResponseExpectation.Json("/state", "paid")),
                            HttpStep.of("log out", "POST", shop.url() + "/logout")));
            JourneyResult result = journey.run(HERE, Map.of("password", "p\"w"));
            assertThat(result.passed()).isFalse();
            assertThat(result.steps())
                    .extracting(HttpStepResult::outcome)
                    .containsExactly(Outcome.PASSED, Outcome.PASSED, Outcome.FAILED, Outcome.NOT_RUN);
            HttpStepResult seen = result.steps().get(2);
            assertThat(seen.problems()).containsExactly("/state: open (expected: paid)");
            assertThat(seen.sent())
                    .startsWith("GET " + shop.url() + "/orders/17")
                    .doesNotContain("t-1", "s-9");
            assertThat(seen.came()).startsWith("200").endsWith("{\"state\":\"open\"}");
            assertThat(result.steps().getFirst().sent()).contains("(hidden)").doesNotContain("p\\\"w");
        }
    }

    @Test
    void noPartOfASecretIsShownWhereAnAnswerIsCut() throws Exception {
        try (var echo = server(_ -> ProbeWebServer.ok("x".repeat(990) + "key-and-more-of-it"))) {
            var step = HttpStep.of("get", "GET", echo.url()).expecting(new ResponseExpectation.Json("/a", "b"));
            HttpStepResult result = new Journey("one", Set.of("key", "longer"), List.of(step))
                    .run(HERE, Map.of("key", "key", "longer", "key-and-more-of-it"))
                    .steps()
                    .getFirst();
            assertThat(result.came()).endsWith("x(hidden)");
        }
    }

    @HegelTest(testCases = 30)
    void whatAnAnswerSaysStaysTextInUrlsAndJsonAndNeverEndsALine(TestCase tc) throws Exception {
        String said = tc.draw(text().maxSize(20), "said").replaceAll("[\\ud800-\\udfff]", "~");
        String json = JsonPointers.JSON.writeValueAsString(said);
        try (var server = server(_ -> ProbeWebServer.ok("{\"value\":" + json + "}"))) {
            var journey = new Journey(
                    "echo",
                    Set.of(),
                    List.of(
                            HttpStep.of("take", "GET", server.url()).taking("it", new ValueExtractor.Json("/value")),
                            HttpStep.of("use", "POST", server.url() + "/a/${it}/b?c=${it}&d")
                                    .with("Content-Type", "application/json")
                                    .sending("{\"a\":\"${it}\",\"b\":1}"),
                            HttpStep.of("send", "GET", server.url()).with("X-It", "<${it}>")));
            JourneyResult result = journey.run(HERE, Map.of());
            String[] lines = server.requests.get(1).split("\r\n", -1);
            String[] target = lines[0].split("[/?=& ]", -1);
            assertThat(target).as(lines[0]).hasSize(10);
            assertThat(URLDecoder.decode(target[3], StandardCharsets.UTF_8)).isEqualTo(said);
            assertThat(lines[lines.length - 1]).isEqualTo("{\"a\":" + json + ",\"b\":1}");
            boolean isLine = said.chars().noneMatch(c -> (c < 32 && c != '\t') || c == 127);
            assertThat(result.passed()).isEqualTo(isLine);
            assertThat(server.requests).hasSize(isLine ? 3 : 2);
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        HTTP/1.1 200 OK~Content-Length: 2~~ok                                 | ''
        HTTP/1.1 200 OK~~ok                                                   | ''
        HTTP/1.1 103 Early Hints~~HTTP/1.1 200 OK~Content-Length: 2~~ok        | ''
        HTTP/1.1 200 OK~Transfer-Encoding: chunked~~1~o~1;x=y~k~0~A: b~~       | ''
        HTTP/1.1 200 OK~Transfer-Encoding: chunked~~1~o~                       | was cut off after 1 bytes
        HTTP/1.1 200 OK~Transfer-Encoding: chunked~~ok~                        | invalid chunked encoding
        HTTP/1.1 200 OK~Content-Length: 9~~ok                                 | ended after 2 of 9 bytes
        HTTP/1.1 200 OK~Content-Length: 2                                     | closed after 34 bytes
        SSH-2.0~                                                              | invalid HTTP response
        HTTP/1.1 302 Found~Location: /login~Content-Length: 0~~               | a body that contains "ok"
        HTTP/1.1 500 Oops~Content-Length: 2~~ok                               | status 500, ok (expected: 200..399)
        """)
    void anAnswerIsReadWholeOrItIsSaidWhatIsWrong(String answer, String problem) throws Exception {
        try (var server = server(_ -> answer.replace("~", "\r\n"))) {
            HttpStepResult result =
                    only(HttpStep.of("get", "GET", server.url()).expecting(new ResponseExpectation.Text("ok")));
            assertThat(String.join("; ", result.problems())).contains(problem);
            assertThat(result.outcome()).isEqualTo(problem.isEmpty() ? Outcome.PASSED : Outcome.FAILED);
        }
    }

    @Test
    void whoNeverAnswersAndWhoNeverEndsAreGivenUpInTime() throws Exception {
        try (var silent = server(_ -> {
                    Thread.sleep(Duration.ofMinutes(1));
                    return "";
                });
                var endless = server(_ -> "HTTP/1.1 200 OK\r\n\r\n" + "x".repeat(2 << 20))) {
            assertThat(only(HttpStep.of("wait", "GET", silent.url()).within(Duration.ofMillis(50)))
                            .problems())
                    .containsExactly("timed out before the response was complete (expected: a response within 50 ms)");
            assertThat(only(HttpStep.of("read", "GET", endless.url()))
                            .problems()
                            .getFirst())
                    .startsWith("the response body exceeds 1048576 bytes");
        }
    }

    @Test
    void productionsNamesAreAskedForAtTheAddressOfARehearsal() throws Exception {
        try (var front = server(_ -> ProbeWebServer.ok("ok"))) {
            var at = new NameResolution.At(new InetSocketAddress(InetAddress.getLoopbackAddress(), front.port()));
            var step = HttpStep.of("get", "GET", "http://shop.example.com/");
            assertThat(new Journey("one", Set.of(), List.of(step))
                            .run(HERE.with(at), Map.of())
                            .passed())
                    .isTrue();
            assertThat(front.requests.getFirst()).contains("\r\nHost: shop.example.com\r\n");
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        http://${host}/            | url: "http://${host}/" (expected: http:// or https://, a host
        ftp://a.example/           | url:
        http://u:p@a.example/      | url:
        http://a.example/ b        | url:
        http://a.example/${nobody} | step "go": ${nobody} is not defined (expected: a secret, or a value from
        """)
    void aStepThatCannotWorkIsRefusedBeforeAnybodyIsAsked(String url, String why) {
        assertThatThrownBy(() -> new Journey("one", Set.of(), List.of(HttpStep.of("go", "GET", url))))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining(why);
    }

    @Test
    void fieldsDoNotFrameTheRequest() {
        HttpStep step = HttpStep.of("go", "GET", "http://a.example/");
        assertThatThrownBy(() -> step.with("Content-Length", "3")).hasMessageContaining("headers: \"Content-Length\"");
        assertThatThrownBy(() -> step.with("A", "b\r\nC: d"))
                .hasMessageContaining("headers.A: the value contains a control character");
    }
}
