package io.headgate.server.console;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.testkit.Await;
import java.io.IOException;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpHeaders;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicReference;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.json.JsonMapper;

/** Sends the requests that the console's script sends, with one session. Confined to one thread. */
public final class ConsoleClient implements AutoCloseable {
    private static final Pattern INPUT = Pattern.compile("<input type=\"hidden\" name=\"(\\w+)\" value=\"([^\"]*)\"");
    private static final Pattern LINK = Pattern.compile("href=\"\\./([^\"#]*)");

    final String origin;
    String cookie = "other=1";
    String key = "none";

    private final HttpClient http =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    /** A response. */
    public record Page(int status, String html, HttpHeaders headers) {
        /** Returns what a user reads, with single spaces between elements. */
        public String text() {
            return unescape(html.replaceAll("<[^>]*>", " ").replaceAll("\\s+", " "));
        }

        /** Returns the links to other pages. */
        public List<String> links() {
            return LINK.matcher(html)
                    .results()
                    .map(link -> unescape(link.group(1)))
                    .toList();
        }

        /** Returns the hidden fields of its form, and further names and values. */
        Map<String, String> form(String... more) {
            Map<String, String> fields = new LinkedHashMap<>();
            INPUT.matcher(html).results().forEach(input -> fields.put(input.group(1), unescape(input.group(2))));
            for (int i = 0; i < more.length; i += 2) {
                fields.put(more[i], more[i + 1]);
            }
            return fields;
        }

        private static String unescape(String html) {
            return html.replace("&lt;", "<")
                    .replace("&gt;", ">")
                    .replace("&quot;", "\"")
                    .replace("&amp;", "&");
        }
    }

    public ConsoleClient(int port) {
        origin = "http://127.0.0.1:" + port;
    }

    public ConsoleClient signIn(String token) throws IOException, InterruptedException {
        Page response = send("sign-in", Map.of("token", token), headers());
        // tests/reference runs without AssertJ.
        if (response.status != 200) {
            throw new AssertionError("the sign-in got " + response.status + ": " + response.html);
        }
        cookie = response.headers.firstValue("Set-Cookie").orElseThrow().split(";", 2)[0];
        key = new JsonMapper().readTree(response.html).path("key").asString();
        return this;
    }

    /** Returns the headers of the script's requests, for a test to change. */
    Map<String, String> headers() {
        return new HashMap<>(Map.of("Cookie", cookie, "Headgate-Console-Key", key, "Origin", origin));
    }

    public Page get(String page) throws IOException, InterruptedException {
        return send("view/" + page, /* form= */ null, headers());
    }

    Page post(String page, Map<String, String> form) throws IOException, InterruptedException {
        return send("view/" + page, form, headers());
    }

    /** Polls a page until its text contains {@code expected}. */
    Page await(String page, String expected) throws Exception {
        var last = new AtomicReference<>(get(page));
        Await.until(ConsoleFleet.TIMEOUT, () -> expected + " in " + last.get().text(), () -> {
            last.set(get(page));
            return last.get().text().contains(expected);
        });
        return last.get();
    }

    /** Opens the confirmation of an action, and submits it with further names and values. */
    Page perform(String query, String... more) throws IOException, InterruptedException {
        Page confirmation = get("confirm?action=" + query);
        assertThat(confirmation.status).as(confirmation.text()).isEqualTo(200);
        return post("perform", confirmation.form(more));
    }

    /** Sends a GET, or a POST of a form, to a path that is relative to the console's root. */
    Page send(String path, @Nullable Map<String, String> form, Map<String, String> headers)
            throws IOException, InterruptedException {
        var request = HttpRequest.newBuilder(URI.create(origin + "/console/").resolve(path));
        headers.forEach(request::header);
        if (form != null) {
            request.POST(HttpRequest.BodyPublishers.ofString(form.entrySet().stream()
                    .map(field -> field.getKey() + "=" + encode(field.getValue()))
                    .collect(Collectors.joining("&"))));
        }
        HttpResponse<String> response = http.send(request.build(), HttpResponse.BodyHandlers.ofString());
        return new Page(response.statusCode(), response.body(), response.headers());
    }

    static String encode(String text) {
        return URLEncoder.encode(text, UTF_8);
    }

    @Override
    public void close() {
        http.close();
    }
}
