package io.headgate.apiclient;

import io.headgate.apiclient.ApiCredentials.Credential;
import io.headgate.apiclient.RemoteApiException.Outcome;
import io.headgate.base.ErrorText;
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
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import javax.net.ssl.SSLContext;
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
    /** A Prometheus series of 11,000 points is 400 KB; a list of ten thousand pods is about 20 MB. */
    public static final int MAX_BYTES = 32 << 20;

    /** The longest wait for the response headers. Prometheus abandons a query after two minutes. */
    private static final Duration MAX_HEADER_TIMEOUT = Duration.ofMinutes(2);

    /** The number of characters of a server's text that a message quotes. */
    private static final int MAX_QUOTED = 300;

    private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(10);

    private static final int UNAUTHORIZED = 401;

    /** The headers that the client sets itself, or that control the connection. */
    private static final Set<String> RESERVED_HEADERS = Set.of(
            "accept",
            "accept-encoding",
            "authorization",
            "connection",
            "content-length",
            "content-type",
            "expect",
            "host",
            "proxy-authorization",
            "transfer-encoding",
            "upgrade");

    static final JsonMapper JSON = new JsonMapper();

    private final URI base;
    private final ApiCredentials credentials;
    private final Map<String, String> headers;

    /** Null for plain HTTP. */
    private final @Nullable FileReloader<SSLContext> tls;

    private final OutboundProxySource proxy;
    private final HttpClientPool clients;

    /**
     * A request.
     *
     * @param path appended to the API's address; includes the query
     * @param body null for none
     * @param timeout for the whole response
     */
    public record Request(
            String method, String path, @Nullable Body body, Duration timeout) {
        /** A request body and its media type. */
        public record Body(String type, String text) {}

        public static Request get(String path, Duration timeout) {
            return new Request("GET", path, null, timeout);
        }
    }

    private JsonApiClient(
            URI base,
            ApiCredentials credentials,
            RemoteApiTls settings,
            HttpClient.Version overTls,
            Map<String, String> headers,
            OutboundProxySource proxy)
            throws IOException {
        boolean isSecure = base.getScheme().equalsIgnoreCase("https");
        this.base = base;
        this.proxy = proxy;
        this.credentials = credentials;
        headers.forEach(JsonApiClient::checkHeader);
        this.headers = Map.copyOf(headers);
        this.tls = isSecure ? FileReloader.of(settings.files().make(), settings.context()) : null;
        this.clients = new HttpClientPool(isSecure ? overTls : HttpClient.Version.HTTP_1_1, CONNECT_TIMEOUT);
    }

    /**
     * Creates a client that uses HTTP/1.1. It reads the TLS files, but does not connect yet.
     *
     * @param address such as {@code https://prometheus.example.com:9090/tenant}
     * @param tls ignored for an {@code http:} address
     * @throws IllegalArgumentException if the address is invalid
     * @throws IOException naming a TLS file that is missing or invalid
     */
    public static JsonApiClient of(String address, ApiCredentials credentials, RemoteApiTls tls) throws IOException {
        return of(address, credentials, tls, Map.of(), OutboundProxySource.NONE);
    }

    /**
     * Creates a client that uses HTTP/1.1 and adds these headers to every request.
     *
     * @param headers such as Mimir's {@code X-Scope-OrgID}
     * @throws IllegalArgumentException if the address or a header is invalid, or the client sets that header itself
     */
    public static JsonApiClient of(
            String address,
            ApiCredentials credentials,
            RemoteApiTls tls,
            Map<String, String> headers,
            OutboundProxySource proxy)
            throws IOException {
        return new JsonApiClient(address(address), credentials, tls, HttpClient.Version.HTTP_1_1, headers, proxy);
    }

    /** As {@link #of}, but concurrent requests share a connection if the server offers HTTP/2 over TLS. */
    public static JsonApiClient multiplexed(
            String address, ApiCredentials credentials, RemoteApiTls tls, OutboundProxySource proxy)
            throws IOException {
        return new JsonApiClient(address(address), credentials, tls, HttpClient.Version.HTTP_2, Map.of(), proxy);
    }

    /** Never quotes the value, which may be a secret. */
    private static void checkHeader(String name, String value) {
        if (!name.matches("[-!#$%&'*+.^_`|~0-9A-Za-z]+")) {
            throw new IllegalArgumentException(
                    "invalid header name \"" + clipped(name) + "\" (expected: a name such as X-Scope-OrgID)");
        }
        if (RESERVED_HEADERS.contains(name.toLowerCase(Locale.ROOT))) {
            String advice = name.equalsIgnoreCase("Authorization") ? " Use a token file or a password file." : "";
            throw new IllegalArgumentException("the header " + name + " cannot be set." + advice);
        }
        if (!value.matches("[\\t -~]*")) {
            throw new IllegalArgumentException("invalid value of the header " + name + " (expected: printable ASCII)");
        }
    }

    /**
     * Parses an address.
     *
     * @throws IllegalArgumentException describing what is accepted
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
            // Reported below, without the password that this exception's message may contain.
        }
        throw new IllegalArgumentException("\"" + address.replaceFirst("//[^/@]*@", "//...@")
                + "\" (expected: http:// or https://, a host, an optional port and path; no user, password or query)");
    }

    /** Returns the server's address, for messages. */
    public String address() {
        return base.toString();
    }

    /** Sends a request, and parses the whole response. */
    public JsonNode json(Request request) throws InterruptedException {
        byte[] body = ask(request);
        try {
            return JSON.readTree(body);
        } catch (JacksonException e) {
            throw unreadable(e);
        }
    }

    /** Sends a request, and returns the whole body of its 2xx response. */
    public byte[] ask(Request request) throws InterruptedException {
        try (RemoteResponse response = open(request)) {
            return response.readAll();
        }
    }

    /**
     * Sends a request, and returns its 2xx response as soon as the headers arrive. The caller closes it. After a 401,
     * the request is repeated once if the credentials can be renewed.
     */
    public RemoteResponse open(Request request) throws InterruptedException {
        Credential credential = credential();
        try {
            return open(request, credential);
        } catch (RemoteApiException e) {
            if (e.status() != UNAUTHORIZED || !credentials.discard(credential)) {
                throw e;
            }
        }
        return open(request, credential());
    }

    private Credential credential() throws InterruptedException {
        try {
            return credentials.current();
        } catch (IOException e) {
            throw new RemoteApiException(Outcome.REFUSED, 0, ErrorText.of(e), Duration.ZERO);
        }
    }

    private RemoteResponse open(Request request, Credential credential) throws InterruptedException {
        long startNanos = System.nanoTime();
        HttpClientPool.Slot slot =
                clients.acquire(tlsContext(credential), OutboundRoute.to(base, proxy, /* allowsJvmProxy= */ true));
        if (slot == null) {
            throw failure(Outcome.REFUSED, 0, "the client is closed");
        }
        HttpResponse<InputStream> head;
        try {
            head = send(slot, request, credential);
        } catch (RuntimeException | InterruptedException e) {
            slot.release();
            throw e;
        }
        slot.received();
        var response = new RemoteResponse(this, slot, head.body(), request.timeout(), startNanos);
        try {
            check(head, response);
            return response;
        } catch (RuntimeException | InterruptedException e) {
            response.close();
            throw e;
        }
    }

    private @Nullable SSLContext tlsContext(Credential credential) {
        if (tls == null) {
            return null;
        }
        return credential.tls() == null ? tls.get() : credential.tls();
    }

    private HttpResponse<InputStream> send(HttpClientPool.Slot slot, Request request, Credential credential)
            throws InterruptedException {
        long startNanos = System.nanoTime();
        OutboundRoute route = slot.route();
        try {
            HttpResponse<InputStream> head =
                    slot.client().send(route.authorize(httpRequest(request, credential)), BodyHandlers.ofInputStream());
            route.checkTunnel(head);
            return head;
        } catch (HttpConnectTimeoutException _) {
            throw failure(
                    Outcome.REFUSED, 0, "cannot connect within " + CONNECT_TIMEOUT.toSeconds() + " s" + route.suffix());
        } catch (HttpTimeoutException _) {
            slot.retire();
            slot.abortIfSilentSince(startNanos);
            throw timedOut(slot, headerTimeout(request));
        } catch (SSLException e) {
            if (credential.tls() != null) {
                // A server may reject a client certificate in the handshake instead of with a 401.
                credentials.discard(credential);
            }
            throw failure(Outcome.REFUSED, 0, "TLS failed: " + ErrorText.of(e) + route.suffix());
        } catch (IOException e) {
            // At shutdown, an interrupted thread may see the closed client first.
            if (Thread.interrupted()) {
                throw new InterruptedException();
            }
            throw noResponse(slot, e);
        }
    }

    private RemoteApiException noResponse(HttpClientPool.Slot slot, IOException cause) {
        HttpCallException explained = slot.route().explain(cause);
        if (explained.kind() == HttpCallException.Kind.NO_TUNNEL) {
            return failure(Outcome.REFUSED, 0, String.valueOf(explained.getMessage()));
        }
        if (cause instanceof ConnectException) {
            String why = OutboundRoute.hasCause(cause, UnresolvedAddressException.class)
                    ? "cannot resolve " + base.getHost()
                    : "cannot connect";
            return failure(Outcome.REFUSED, 0, why + ". Check the address and that the server is running.");
        }
        return broken(slot, cause);
    }

    private static Duration headerTimeout(Request request) {
        return request.timeout().compareTo(MAX_HEADER_TIMEOUT) < 0 ? request.timeout() : MAX_HEADER_TIMEOUT;
    }

    private HttpRequest httpRequest(Request request, Credential credential) {
        var http = HttpRequest.newBuilder(URI.create(base + request.path())).timeout(headerTimeout(request));
        http.header("Accept", "application/json");
        http.header("User-Agent", "headgate");
        headers.forEach(http::setHeader);
        Request.Body body = request.body();
        if (body == null) {
            http.method(request.method(), BodyPublishers.noBody());
        } else {
            http.header("Content-Type", body.type());
            http.method(request.method(), BodyPublishers.ofString(body.text()));
        }
        if (credential.authorization() != null) {
            http.header("Authorization", credential.authorization());
        }
        return http.build();
    }

    private void check(HttpResponse<InputStream> head, RemoteResponse response) throws InterruptedException {
        int status = head.statusCode();
        String type = head.headers().firstValue("Content-Type").orElse("none");
        boolean isJson = type.toLowerCase(Locale.ROOT).contains("json");
        if (status / 100 == 3) {
            String location = head.headers().firstValue("Location").orElse("nowhere");
            throw failure(
                    Outcome.REFUSED,
                    status,
                    status + " redirect to " + clipped(location)
                            + ". Redirects are not followed; use the API's own URL.");
        }
        if (status / 100 != 2) {
            throw new RemoteApiException(
                    status < 500 ? Outcome.REFUSED : Outcome.UNKNOWN,
                    status,
                    base + ": " + status + (isJson ? reason(response) : ""),
                    retryAfter(head));
        }
        if (!isJson) {
            throw failure(
                    Outcome.UNKNOWN,
                    status,
                    "the response is not JSON (Content-Type: " + clipped(type)
                            + "). Check for a login page in front of the API.");
        }
    }

    /** Reads only the form in seconds, which Kubernetes sends. */
    private static Duration retryAfter(HttpResponse<?> head) {
        String seconds = head.headers().firstValue("Retry-After").orElse("");
        return seconds.matches("[0-9]{1,9}") ? Duration.ofSeconds(Long.parseLong(seconds)) : Duration.ZERO;
    }

    /** Returns the server's explanation of an error: Prometheus puts it in "error", Kubernetes in "message". */
    private static String reason(RemoteResponse response) throws InterruptedException {
        try {
            JsonNode body = JSON.readTree(response.readAll());
            String reason = body.path("error").asString(body.path("message").asString(""));
            return reason.isEmpty() ? "" : ": " + clipped(reason);
        } catch (JacksonException | RemoteApiException _) {
            return "";
        }
    }

    /** Shortens untrusted text to one line that a message can quote. */
    public static String clipped(String text) {
        String line = text.replaceAll("\\p{Cntrl}+", " ");
        return line.length() > MAX_QUOTED ? line.substring(0, MAX_QUOTED) + "..." : line;
    }

    /** Returns the exception for a body that is not valid JSON. */
    public RemoteApiException unreadable(JacksonException cause) {
        return failure(Outcome.UNKNOWN, 200, "invalid or truncated JSON response: " + cause.getOriginalMessage());
    }

    /** Returns the exception for a body that is valid JSON, but not what the API should return. */
    public RemoteApiException unexpected(String problem, String expected) {
        return failure(Outcome.UNKNOWN, 200, problem + " (expected: " + expected + ")");
    }

    RemoteApiException timedOut(HttpClientPool.Slot slot, Duration timeout) {
        return failure(
                Outcome.UNKNOWN,
                0,
                "no complete response within " + timeout.toSeconds() + " s"
                        + slot.route().suffix());
    }

    RemoteApiException broken(HttpClientPool.Slot slot, IOException cause) {
        if (slot.isSilent()) {
            return failure(
                    Outcome.UNKNOWN,
                    0,
                    "the server has stopped responding on this connection"
                            + slot.route().suffix());
        }
        return failure(
                Outcome.UNKNOWN,
                0,
                "the connection closed before the response was complete: " + clipped(ErrorText.of(cause))
                        + slot.route().suffix());
    }

    RemoteApiException failure(Outcome outcome, int status, String problem) {
        return new RemoteApiException(outcome, status, base + ": " + problem, Duration.ZERO);
    }

    /** Aborts the requests in flight. */
    @Override
    public void close() {
        if (tls != null) {
            tls.close();
        }
        clients.close();
    }
}
