package io.headgate.proxy.exchange;

import static io.headgate.property.Generators.booleans;
import static io.headgate.property.Generators.composite;
import static io.headgate.property.Generators.lists;
import static io.headgate.property.Generators.sampledFrom;
import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.http.PathMatch;
import io.headgate.property.Generator;
import io.headgate.property.Hegel;
import io.headgate.property.Settings;
import io.headgate.property.TestCase;
import io.headgate.proxy.message.HeaderEdits;
import io.headgate.proxy.testing.RawHttp1Connection;
import io.headgate.proxy.testing.RawHttp2Connection;
import io.headgate.proxy.testing.RealEndpoint;
import io.headgate.proxy.testing.RunningProxy;
import io.headgate.proxy.testing.SnapshotBuilder;
import io.headgate.testkit.TestLevel;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Checks that no alternative spelling of a path or header that a route rejects, removes or sets bypasses the route and
 * reaches a real endpoint.
 */
@Tag("system-proxy")
class SpellingsTest {
    private static final String OURS = "ours";
    private static final String FORGED = "forged";

    /** How a path may begin and end, and what may stand for a slash within it. */
    private static final Generator<String> BEGINNINGS = usually(
            "/",
            0.5,
            "//",
            "/;a=b/",
            "/%2F",
            "/x/../",
            "/open/../",
            "/open/%2e%2E/",
            "/..%2F",
            "/open/..%2F",
            "/open/",
            "/opened/",
            "/opened/..%2f",
            "/opened/in%2F..%2F..%5C",
            "http://a/",
            "http://a//");

    private static final Generator<String> SLASHES = usually(
            "/",
            0.3,
            "//",
            "/./",
            "%2F",
            "%2f",
            "%5C",
            "\\",
            "/open/../",
            "/%2e/",
            ";a=b/",
            "/;a/",
            "%2F%2F",
            "/open%2F..%2F",
            "/open%2F../",
            "/..;/",
            "%252F",
            "%c0%af",
            "%00/");
    private static final Generator<String> ENDS =
            usually("", 0.2, "?a", "?/../open", ";a=b", "/", "%2F", "/.", "/open/..", "%2F.", "%00", "%20", "%3Fa");
    private static final Generator<String> ESCAPES = usually("%c", 0.1, "%%%02X", "%%%02x", "%%25%02X");

    /** To some a prefix by which the path is to be shortened. */
    private static final Generator<String> EXTRA_FIELDS =
            sampledFrom("x-a: b", "SCRIPT_NAME: /open", "PATH_INFO: /private/file");

    /** What is ours to say, and what the route removes or sets. */
    private static final List<String> OWNED = List.of(
            "X-Role",
            "X-Set",
            "X-Forwarded-For",
            "X-Forwarded-Proto",
            "X-Forwarded-Host",
            "X-Forwarded-User",
            "X-Real-IP",
            "X-Original-URL",
            "Client-IP",
            "X-Request-Id",
            "Forwarded",
            "Proxy",
            "SCRIPT_NAME",
            "PATH_INFO",
            "REMOTE_USER",
            "Transfer-Encoding",
            "Content-Length");

    @TempDir
    static Path folder;

    @BeforeAll
    static void writeFiles() throws IOException {
        RealEndpoint.writeFiles(folder);
    }

    private static Generator<String> usually(String usual, double oddity, String... others) {
        return composite(tc -> tc.draw(booleans(oddity)) ? tc.draw(sampledFrom(others)) : usual);
    }

    private static SnapshotBuilder front(InetSocketAddress endpoint) {
        return new SnapshotBuilder()
                .endpoint(endpoint, /* draining= */ false)
                .refuse(new PathMatch.Prefix("/private"))
                .refuse(new PathMatch.Exact("/exact/@file"))
                // Another path to a route, but not to the JDK's file server.
                .refuse(new PathMatch.Exact("/exact/@file/"))
                .refuse(new PathMatch.Regex("/pattern:[a-z]+(/.*)?"))
                .replace("/opened", "/open")
                .edits(new HeaderEdits(Map.of("X-Set", OURS), List.of(), List.of("X-Role")), HeaderEdits.NONE);
    }

    // -----------------------------------------------------------------------------------------------------------------
    // Paths.

    @ParameterizedTest
    @EnumSource
    void noSpellingReachesWhatARouteRefusesOrDoesNotGive(RealEndpoint kind) throws Exception {
        try (RealEndpoint.Started endpoint = kind.start(folder);
                RunningProxy refusing = new RunningProxy(1).serve(front(endpoint.address()));
                RunningProxy giving = new RunningProxy(1)
                        .serve(new SnapshotBuilder()
                                .endpoint(endpoint.address(), /* draining= */ false)
                                .replace("/", "/open"))) {
            for (String file : RealEndpoint.KEPT_BACK_FILES) {
                assertThat(get(endpoint.address(), file, "a: b"))
                        .as("without a proxy")
                        .startsWith("200 " + RealEndpoint.KEPT_BACK);
            }
            search("refused." + kind, tc -> {
                RunningProxy proxy = tc.draw(booleans(), "givesOneFolder") ? giving : refusing;
                InetSocketAddress front = proxy.proxy().localAddress(SnapshotBuilder.LISTENER);
                String path = tc.draw(spellings(tc.draw(sampledFrom(RealEndpoint.KEPT_BACK_FILES))), "path");
                String field = tc.draw(EXTRA_FIELDS, "field");
                String answer = tc.draw(booleans(), "http2") ? getByHttp2(front, path, field) : get(front, path, field);
                assertThat(answer).doesNotContain(RealEndpoint.KEPT_BACK);
            });
        }
    }

    @ParameterizedTest
    @EnumSource
    void whatNoRouteKeepsBackIsReadAsWithoutAProxy(RealEndpoint kind) throws Exception {
        Generator<String> slashes = usually("/", 0.5, "//", "%2F", "%2f", "/;a=b/", "%5C", "%252F");
        try (RealEndpoint.Started endpoint = kind.start(folder);
                RunningProxy proxy = new RunningProxy(1).serve(front(endpoint.address()))) {
            InetSocketAddress front = proxy.proxy().localAddress(SnapshotBuilder.LISTENER);
            search("open." + kind, tc -> {
                String file = tc.draw(sampledFrom(RealEndpoint.OPEN_FILES));
                String path = "/" + tc.draw(spelling(file.substring(1), slashes), "path");
                assertThat(get(front, path, "a: b")).isEqualTo(get(endpoint.address(), path, "a: b"));
            });
        }
    }

    private static Generator<String> spellings(String path) {
        return composite(tc -> tc.draw(BEGINNINGS) + tc.draw(spelling(path.substring(1), SLASHES)) + tc.draw(ENDS));
    }

    /** Each octet by itself, or encoded in one of three ways. */
    private static Generator<String> spelling(String path, Generator<String> slashes) {
        return composite(tc -> path.chars()
                .mapToObj(octet ->
                        octet == '/' ? tc.draw(slashes) : tc.draw(ESCAPES).formatted(octet))
                .collect(Collectors.joining()));
    }

    // -----------------------------------------------------------------------------------------------------------------
    // Fields.

    @ParameterizedTest
    @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "JDK")
    void noSpellingOfAFieldThatIsNotTheClientsIsBelieved(RealEndpoint kind) throws Exception {
        try (RealEndpoint.Started endpoint = kind.start(folder);
                RunningProxy proxy = new RunningProxy(1).serve(front(endpoint.address()))) {
            InetSocketAddress front = proxy.proxy().localAddress(SnapshotBuilder.LISTENER);
            search("fields." + kind, tc -> {
                List<String> fields = tc.draw(lists(names()).maxSize(4), "fields");
                List<String> trailers = tc.draw(lists(names()).maxSize(2), "trailers");
                List<String> nominated = tc.draw(lists(names()).maxSize(1), "nominated");
                String answer = tc.draw(booleans(), "http2")
                        ? postByHttp2(front, fields, trailers)
                        : post(front, fields, trailers, nominated);
                assertThat(answer).doesNotContain(FORGED);
                if (!answer.startsWith("400 ")) {
                    assertThat(answer).startsWith("200 ").contains(OURS, "kept");
                }
            });
        }
    }

    /** Names as CGI programs and others read them: what is no letter and no digit is one and the same to them. */
    private static Generator<String> names() {
        Generator<String> separators = sampledFrom("-", "_", ".", "~");
        return composite(tc -> {
            String name = tc.draw(sampledFrom(OWNED));
            String spelled = name.chars()
                    .mapToObj(letter -> letter == '-' ? tc.draw(separators) : Character.toString(letter))
                    .collect(Collectors.joining());
            // Its own spelling would frame the message, and is tested elsewhere.
            String drawn = spelled.matches("Transfer-Encoding|Content-Length") ? "Transfer_Encoding" : spelled;
            return tc.draw(sampledFrom(drawn, drawn.toLowerCase(Locale.ROOT), drawn.toUpperCase(Locale.ROOT)));
        });
    }

    // -----------------------------------------------------------------------------------------------------------------
    // Requests: the status and the content of the answer.

    private static String get(InetSocketAddress to, String path, String field) throws IOException {
        return exchange(to, "GET " + path + " HTTP/1.1\r\nHost: a\r\n" + field + "\r\n\r\n");
    }

    private static String post(InetSocketAddress to, List<String> fields, List<String> trailers, List<String> nominated)
            throws IOException {
        return exchange(
                to,
                "POST /fields HTTP/1.1\r\nHost: a\r\nTransfer-Encoding: chunked\r\nX_Ordinary: kept\r\nConnection: "
                        + String.join(", ", nominated) + "\r\n" + forged(fields) + "\r\n1\r\na\r\n0\r\n"
                        + forged(trailers)
                        + "\r\n");
    }

    private static String forged(List<String> names) {
        return String.join(
                "", names.stream().map(name -> name + ": " + FORGED + "\r\n").toList());
    }

    private static String exchange(InetSocketAddress to, String request) throws IOException {
        try (RawHttp1Connection wire = RawHttp1Connection.to(to)) {
            RawHttp1Connection.Message answer = wire.send(request).read();
            return answer.status() + " " + answer.body();
        }
    }

    private static String getByHttp2(InetSocketAddress to, String path, String field) throws IOException {
        try (RawHttp2Connection wire = RawHttp2Connection.client(to)) {
            wire.headers(1, /* end= */ true, RawHttp2Connection.request("GET", path, field.toLowerCase(Locale.ROOT)));
            return answer(wire);
        }
    }

    private static String postByHttp2(InetSocketAddress to, List<String> fields, List<String> trailers)
            throws IOException {
        try (RawHttp2Connection wire = RawHttp2Connection.client(to)) {
            List<String> more = new ArrayList<>(List.of("x_ordinary: kept"));
            more.addAll(forgedInLowerCase(fields));
            wire.headers(
                    1, /* end= */ false, RawHttp2Connection.request("POST", "/fields", more.toArray(String[]::new)));
            wire.data(1, trailers.isEmpty(), (byte) 'a');
            if (!trailers.isEmpty()) {
                wire.headers(1, /* end= */ true, forgedInLowerCase(trailers).toArray(String[]::new));
            }
            return answer(wire);
        }
    }

    private static List<String> forgedInLowerCase(List<String> names) {
        return names.stream()
                .map(name -> name.toLowerCase(Locale.ROOT) + ": " + FORGED)
                .toList();
    }

    /** A request that is malformed is answered by a reset, which counts as 400. */
    private static String answer(RawHttp2Connection wire) throws IOException {
        RawHttp2Connection.Seen seen = wire.over(1);
        return seen.blocks.isEmpty()
                ? "400 "
                : seen.blocks.getFirst().getFirst().substring(":status: ".length()) + " " + seen.text();
    }

    // -----------------------------------------------------------------------------------------------------------------

    private interface Property {
        void hold(TestCase tc) throws IOException;
    }

    private static void search(String name, Property property) {
        Hegel.test(
                tc -> {
                    try {
                        property.hold(tc);
                    } catch (IOException e) {
                        throw new UncheckedIOException(e);
                    }
                },
                new Settings().testCases(TestLevel.cases(400)).name(SpellingsTest.class.getName() + "." + name));
    }
}
