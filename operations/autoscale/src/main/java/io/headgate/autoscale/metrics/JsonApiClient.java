package io.headgate.autoscale.metrics;

import io.headgate.autoscale.metrics.RemoteApiException.Outcome;
import io.headgate.pki.ConnectionFailure;
import io.headgate.pki.FileReloader;
import java.io.IOException;
import java.io.InputStream;
import java.net.ConnectException;
import java.net.URI;
import java.net.URISyntaxException;
import java.net.http.HttpClient;
import java.net.http.HttpConnectTimeoutException;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.net.http.HttpTimeoutException;
import java.nio.channels.UnresolvedAddressException;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Executors;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * A blocking client for a third-party HTTP API that returns JSON. Whatever the server does, the caller gets a complete
 * response of bounded size in bounded time, or a {@link RemoteApiException} with the reason. Redirects are not
 * followed, because they would forward the credentials. Thread-safe.
 */
public final class JsonApiClient implements AutoCloseable {
    /** An answer of 11,000 points has 400 KB for each series; ten thousand pods have some 20 MB. */
    public static final int MAX_BYTES = 32 << 20;

    private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(10);

    /** Until an answer begins, even one that goes on for long. Prometheus gives up a query after two minutes. */
    private static final Duration FIRST_TIMEOUT = Duration.ofMinutes(2);

    /** Of what a server says of an error. */
    private static final int MAX_REASON = 300;

    static final JsonMapper JSON = new JsonMapper();

    private final URI base;
    private final ApiCredentials login;
    private final FileReloader<HttpClient> client;

    /**
     * A request.
     *
     * @param path is added to the API's address, with its query
     * @param body null for none
     * @param timeout until the whole answer is there
     */
    public record Request(
            String method, String path, @Nullable Body body, Duration timeout) {
        /** Text of a media type. */
        public record Body(String type, String text) {}

        public static Request get(String path, Duration timeout) {
            return new Request("GET", path, null, timeout);
        }
    }

    private JsonApiClient(URI base, ApiCredentials login, FileReloader<HttpClient> client) {
        this.base = base;
        this.login = login;
        this.client = client;
    }

    /**
     * Reads the files of TLS, and connects to nobody yet.
     *
     * @param address such as {@code https://prometheus.example.com:9090/tenant}
     * @param tls is not looked at if the address begins with {@code http:}
     * @throws IllegalArgumentException if the address is none
     * @throws IOException naming a file that is not what it should be
     */
    public static JsonApiClient of(String address, ApiCredentials login, RemoteApiTls tls) throws IOException {
        URI base = address(address);
        boolean isSecure = base.getScheme().equalsIgnoreCase("https");
        // A client that was replaced ends when its last request has, and nobody holds it any more.
        FileReloader<HttpClient> client = isSecure
                ? FileReloader.of(
                        tls.files().make(),
                        () -> builder().sslContext(tls.making().make()).build())
                : FileReloader.of(List.of(), () -> builder().build());
        return new JsonApiClient(base, login, client);
    }

    private static HttpClient.Builder builder() {
        return HttpClient.newBuilder()
                .version(HttpClient.Version.HTTP_1_1)
                .connectTimeout(CONNECT_TIMEOUT)
                .executor(Executors.newVirtualThreadPerTaskExecutor());
    }

    /**
     * Checks an address.
     *
     * @throws IllegalArgumentException saying what is accepted
     */
    static URI address(String address) {
        try {
            URI uri = new URI(address.endsWith("/") ? address.substring(0, address.length() - 1) : address);
            String scheme = String.valueOf(uri.getScheme()).toLowerCase(Locale.ROOT);
            if (uri.getHost() != null
                    && uri.getUserInfo() == null
                    && uri.getQuery() == null
                    && uri.getFragment() == null
                    && (scheme.equals("http") || scheme.equals("https"))) {
                return uri;
            }
        } catch (URISyntaxException _) {
            // The same words for both.
        }
        throw new IllegalArgumentException("\"" + address.replaceFirst("//[^/@]*@", "//...@")
                + "\" (expected: http:// or https://, a host, an optional port and path; no user, password or query)");
    }

    /** Where it is, for messages. */
    public String address() {
        return base.toString();
    }

    /** Asks, and reads the whole answer as a tree. */
    public JsonNode json(Request request) throws InterruptedException {
        byte[] body = ask(request);
        try {
            return JSON.readTree(body);
        } catch (JacksonException e) {
            throw unreadable(e);
        }
    }

    /** What to say of a body that begins like JSON and is none. */
    RemoteApiException unreadable(JacksonException why) {
        return failure(Outcome.UNKNOWN, 200, "invalid or truncated JSON response: " + why.getOriginalMessage(), "");
    }

    /** Asks, and gives the whole body of an answer whose status says that all is well. */
    public byte[] ask(Request request) throws InterruptedException {
        try (RemoteResponse answer = open(request)) {
            return answer.whole();
        }
    }

    /** Asks, and gives the answer as soon as its status is there and says that all is well. To be closed. */
    public RemoteResponse open(Request request) throws InterruptedException {
        long begunNanos = System.nanoTime();
        HttpResponse<InputStream> response = send(request);
        Duration left = request.timeout().minusNanos(System.nanoTime() - begunNanos);
        var answer = new RemoteResponse(this, response.body(), left);
        try {
            check(response, answer);
            return answer;
        } catch (RemoteApiException | InterruptedException e) {
            answer.close();
            throw e;
        }
    }

    private HttpResponse<InputStream> send(Request request) throws InterruptedException {
        try {
            return client.get().send(httpRequest(request), BodyHandlers.ofInputStream());
        } catch (HttpConnectTimeoutException _) {
            throw failure(Outcome.REFUSED, 0, "cannot connect within " + CONNECT_TIMEOUT.toSeconds() + " s", "");
        } catch (HttpTimeoutException _) {
            throw late(first(request));
        } catch (ConnectException e) {
            String why = hasCause(e, UnresolvedAddressException.class)
                    ? "cannot resolve " + base.getHost()
                    : "cannot connect";
            throw failure(Outcome.REFUSED, 0, why + ". Check the address and that the server is running.", "");
        } catch (SSLException e) {
            throw failure(Outcome.REFUSED, 0, "TLS failed: " + ConnectionFailure.root(e), "");
        } catch (IOException e) {
            // Who is interrupted may also see a client that was closed meanwhile.
            if (Thread.interrupted()) {
                throw new InterruptedException();
            }
            throw broken(e);
        }
    }

    private static Duration first(Request request) {
        return request.timeout().compareTo(FIRST_TIMEOUT) < 0 ? request.timeout() : FIRST_TIMEOUT;
    }

    private static boolean hasCause(Throwable failure, Class<? extends Throwable> type) {
        for (Throwable each = failure; each != null; each = each.getCause()) {
            if (type.isInstance(each)) {
                return true;
            }
        }
        return false;
    }

    private HttpRequest httpRequest(Request request) {
        var http = HttpRequest.newBuilder(URI.create(base + request.path())).timeout(first(request));
        http.header("Accept", "application/json");
        Request.Body body = request.body();
        if (body == null) {
            http.method(request.method(), BodyPublishers.noBody());
        } else {
            http.header("Content-Type", body.type());
            http.method(request.method(), BodyPublishers.ofString(body.text()));
        }
        try {
            String authorization = login.authorization();
            if (authorization != null) {
                http.header("Authorization", authorization);
            }
        } catch (IOException e) {
            throw new RemoteApiException(Outcome.REFUSED, 0, String.valueOf(e.getMessage()));
        }
        return http.build();
    }

    private void check(HttpResponse<InputStream> response, RemoteResponse answer) throws InterruptedException {
        int status = response.statusCode();
        String type = response.headers().firstValue("Content-Type").orElse("none");
        boolean isJson = type.toLowerCase(Locale.ROOT).contains("json");
        if (status / 100 == 3) {
            String location = response.headers().firstValue("Location").orElse("nowhere");
            throw failure(
                    Outcome.REFUSED,
                    status,
                    status + " redirect to " + clipped(location)
                            + ". Redirects are not followed; use the API's own URL.",
                    "");
        }
        if (status / 100 != 2) {
            String reason = isJson ? reason(answer) : "";
            throw failure(status < 500 ? Outcome.REFUSED : Outcome.UNKNOWN, status, status + reason, "");
        }
        if (!isJson) {
            throw failure(
                    Outcome.UNKNOWN,
                    status,
                    "the response is not JSON (Content-Type: " + clipped(type)
                            + "). Check for a login page in front of the API.",
                    "");
        }
    }

    /** What the server says of it: Prometheus in {@code error}, Kubernetes in {@code message}. */
    private static String reason(RemoteResponse answer) throws InterruptedException {
        try {
            JsonNode said = JSON.readTree(answer.whole());
            String reason = said.path("error").asString(said.path("message").asString(""));
            return reason.isEmpty() ? "" : ": " + clipped(reason);
        } catch (JacksonException | RemoteApiException _) {
            return "";
        }
    }

    /** A stranger's words, for one line of a message. */
    static String clipped(String text) {
        String line = text.replaceAll("\\p{Cntrl}+", " ");
        return line.length() > MAX_REASON ? line.substring(0, MAX_REASON) + "..." : line;
    }

    RemoteApiException late(Duration timeout) {
        return failure(Outcome.UNKNOWN, 0, "no complete response within " + timeout.toSeconds() + " s", "");
    }

    RemoteApiException broken(IOException failure) {
        return failure(
                Outcome.UNKNOWN,
                0,
                "the connection closed before the response was complete: " + clipped(ConnectionFailure.root(failure)),
                "");
    }

    /** @param expected nothing if the reason says enough */
    RemoteApiException failure(Outcome outcome, int status, String why, String expected) {
        return new RemoteApiException(
                outcome, status, base + ": " + why + (expected.isEmpty() ? "" : " (expected: " + expected + ")"));
    }

    /** Ends requests that are under way. */
    @Override
    public void close() {
        client.close();
        client.get().shutdownNow();
    }
}
