package io.headgate.admin;

import static io.headgate.telemetry.EventLog.fields;
import static java.util.Map.entry;

import com.sun.net.httpserver.Headers;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import io.headgate.admin.AdminApi.Caller;
import io.headgate.base.AddressText;
import io.headgate.base.ErrorText;
import io.headgate.base.Json;
import io.headgate.configuration.model.AdminConfig;
import io.headgate.configuration.model.AdminRole;
import io.headgate.configuration.model.ListenerConfig;
import io.headgate.configuration.read.BoundAddresses;
import io.headgate.handover.BindRetry;
import io.headgate.handover.InheritedSockets;
import io.headgate.telemetry.EventLog;
import io.headgate.telemetry.NodeEvent;
import java.io.IOException;
import java.io.OutputStream;
import java.io.Serial;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Semaphore;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import java.util.zip.Deflater;
import java.util.zip.GZIPOutputStream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The HTTP server of the admin endpoint, with one virtual thread per request. One thread configures, starts and closes
 * it.
 *
 * <p>Without tokens, the server listens on loopback and any local process has read access, but a web page in the
 * operator's browser must not. Such a page can reach loopback through its own DNS name (DNS rebinding), so the server
 * rejects a request unless its Host header is literally a loopback host. With tokens, a request needs a valid one
 * unless its route requires no role. Changes and attempted changes are logged as audit events.
 */
public final class AdminServer implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(AdminServer.class);

    private static final String MAX_CONNECTIONS = "jdk.httpserver.maxConnections";

    /** The connections that requests in flight cannot occupy: 20 idle ones, and 10 for health probes. */
    private static final int RESERVED_CONNECTIONS = 30;

    /**
     * The limits of the JDK's server, which has them for the whole process and reads them once. What was given on the
     * command line stays.
     */
    private static final Map<String, String> LIMITS = Map.of(
            MAX_CONNECTIONS,
            "100",
            "sun.net.httpserver.maxIdleConnections",
            "20",
            "sun.net.httpserver.idleInterval",
            "30",
            "sun.net.httpserver.maxReqTime",
            "10",
            "sun.net.httpserver.maxRspTime",
            "60",
            "sun.net.httpserver.maxReqHeaders",
            "50",
            "sun.net.httpserver.maxReqHeaderSize",
            "16384",
            // Not a limit: without it an answer waits 40 ms for the client's delayed acknowledgement.
            "sun.net.httpserver.nodelay",
            "true");

    static {
        limitHttpServers();
    }

    /** Sets the limits of the JDK's HTTP server. Call it before creating one, or the admin endpoint has none. */
    public static void limitHttpServers() {
        LIMITS.forEach((name, value) -> {
            if (System.getProperty(name) == null) {
                System.setProperty(name, value);
            }
        });
    }

    private static final int BACKLOG = 100;
    private static final int LAST_ANSWERS_SECONDS = 2;

    private static final Pattern LOOPBACK_HOST =
            Pattern.compile("(localhost|127(\\.[0-9]{1,3}){3}|\\[::1])(:[0-9]{1,5})?", Pattern.CASE_INSENSITIVE);

    /** A configuration of a hundred thousand endpoints has some ten. */
    static final int MAX_BODY_BYTES = 32 << 20;

    private static final String BEARER = "Bearer ";

    private static final String GZIP = "gzip";
    private static final Pattern GZIP_TAKEN =
            Pattern.compile("\\s*gzip\\s*(;\\s*q=(1|0\\.0*[1-9]).*)?", Pattern.CASE_INSENSITIVE);

    /** Less fits into a packet or two. */
    private static final int MIN_PACKED_BYTES = 2_048;

    private final AdminApi api;
    private final @Nullable AdminConsole console;
    private final EventLog events;
    private final HttpServer server;
    /** Where it listens: the server itself may only know where it was made. */
    private final InetSocketAddress address;
    /** Null: it speaks in plain text. */
    private final @Nullable AdminCertificate identity;

    private final ExecutorService threads;
    /** Written by the configuring thread, read by all request threads. */
    private volatile AdminConfig config;

    /** One permit for each request in flight, except for the routes without a role, which never wait. */
    private final Semaphore inFlight = new Semaphore(maxInFlight());

    private boolean started;

    /** What a route answers. Any thread. */
    @FunctionalInterface
    public interface Page {
        /**
         * Answers.
         *
         * @throws Refused if it does not
         */
        Answer answer(Request request) throws InterruptedException;
    }

    /**
     * A request to the admin API.
     *
     * @param parameters the query parameters, all of which the route declares
     * @param accept the Accept header; null if there is none
     * @param by the name of the presented token; {@code anybody} without tokens
     * @param role the role of that token; {@code read} without tokens
     * @param from the client's IP address
     * @param body the request body
     */
    @SuppressWarnings("ArrayRecordComponent") // read once
    public record Request(
            Map<String, String> parameters,
            @Nullable String accept,
            String by,
            AdminRole role,
            String from,
            byte[] body) {
        /** Empty if it is not there. */
        public String parameter(String name) {
            return parameters.getOrDefault(name, "");
        }

        public boolean flag(String name) {
            return parameter(name).equals("true");
        }

        /** Null if it is not there. */
        public @Nullable Long number(String name) {
            return parameters.containsKey(name) ? Long.valueOf(parameter(name)) : null;
        }
    }

    /**
     * A response.
     *
     * @param length of the body, or {@link #UNKNOWN}
     */
    public record Answer(int status, String contentType, int length, Body body) {
        static final int UNKNOWN = -1;

        /** Writes itself, once at most. */
        @FunctionalInterface
        public interface Body {
            void writeTo(OutputStream out) throws IOException;
        }

        public static Answer json(int status, Object value) {
            return of(status, "application/json", Json.page(value));
        }

        public static Answer of(int status, String contentType, byte[] body) {
            return new Answer(status, contentType, body.length, out -> out.write(body));
        }
    }

    /** The body of an answer that is not the page: what is wrong, and what would be right. */
    public record Refusal(String error, List<String> expected) {}

    /** Something is not answered, and why. */
    public static final class Refused extends RuntimeException {
        @Serial
        private static final long serialVersionUID = 1;

        private final int status;
        private final List<String> expected;
        private final String logged;
        private final boolean isRetryable;

        public Refused(int status, String error, List<String> expected) {
            this(status, error, expected, error, /* isRetryable= */ false);
        }

        /** Returns a 503 with {@code Retry-After}, for a request that has had no effect. */
        public static Refused retryLater(String error) {
            return new Refused(503, error, List.of(), error, /* isRetryable= */ true);
        }

        private Refused(int status, String error, List<String> expected, String logged, boolean isRetryable) {
            super(error, null, false, false);
            this.isRetryable = isRetryable;
            this.logged = logged;
            this.status = status;
            this.expected = List.copyOf(expected);
        }

        /** Returns the same refusal with another reason for the audit log, which every role can read. */
        public Refused loggedAs(String reason) {
            return new Refused(status, String.valueOf(getMessage()), expected, reason, isRetryable);
        }

        public int status() {
            return status;
        }

        public List<String> expected() {
            return expected;
        }

        String logged() {
            return logged;
        }

        private Answer answer() {
            return Answer.json(status, new Refusal(String.valueOf(getMessage()), expected));
        }
    }

    private AdminServer(
            AdminConfig config,
            HttpServer server,
            InetSocketAddress address,
            @Nullable AdminCertificate identity,
            List<AdminRoute> routes,
            @Nullable AdminConsole console,
            EventLog events) {
        this.config = config;
        this.server = server;
        this.address = address;
        this.identity = identity;
        api = new AdminApi(routes, events);
        this.console = console;
        this.events = events;
        threads = Executors.newThreadPerTaskExecutor(
                Thread.ofVirtual().name("headgate-admin-", 0).factory());
        server.setExecutor(threads);
        server.createContext("/", this::handle);
    }

    /**
     * Takes the address; connections wait until {@link #start}.
     *
     * @param handedOver sockets that are bound already, and taken if the address is among them
     * @param console null if the endpoint has none
     * @param events where changes are written down
     * @throws IOException naming the address, if it cannot be had, or the certificate
     */
    public static AdminServer bind(
            AdminConfig config,
            InheritedSockets handedOver,
            List<AdminRoute> routes,
            @Nullable AdminConsole console,
            EventLog events)
            throws IOException {
        InetSocketAddress address = config.bind();
        try {
            ListenerConfig.Certificate certificate = config.certificate();
            AdminCertificate identity = certificate == null ? null : new AdminCertificate(certificate::served);
            List<Integer> taken = handedOver.take(InheritedSockets.Kind.TCP, address);
            // The JDK's server binds for itself, and can then go on with a socket that is put in that one's place.
            InetSocketAddress made =
                    taken.isEmpty() ? address : new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
            HttpServer server;
            if (identity == null) {
                server = BindRetry.patiently(() -> HttpServer.create(made, BACKLOG));
            } else {
                HttpsServer secure = BindRetry.patiently(() -> HttpsServer.create(made, BACKLOG));
                secure.setHttpsConfigurator(new HttpsConfigurator(identity.context()));
                server = secure;
            }
            if (taken.isEmpty()) {
                address = server.getAddress();
            } else {
                InheritedSockets.replace(server.getAddress(), taken.getFirst());
            }
            return new AdminServer(config, server, address, identity, routes, console, events);
        } catch (IOException e) {
            throw new IOException("admin.bind: " + BoundAddresses.shown(address) + ": " + ErrorText.of(e), e);
        }
    }

    /** Whether it could go on with another configuration: the address and the transport are the same. */
    boolean fits(AdminConfig next) {
        return config.bind().equals(next.bind()) && (config.certificate() == null) == (next.certificate() == null);
    }

    /** Goes on with another configuration that {@link #fits}. */
    public void configure(AdminConfig next) {
        ListenerConfig.Certificate certificate = next.certificate();
        if (identity != null && certificate != null) {
            identity.become(certificate::served);
        }
        AdminConfig before = config;
        config = next;
        announce(before);
    }

    /** Passes a new configuration to the console, and logs the tokens if they have changed. */
    void announce(AdminConfig before) {
        if (console != null) {
            console.configure(config);
        }
        List<AdminConfig.Token> tokens = config.tokens();
        if (!Set.copyOf(tokens).equals(Set.copyOf(before.tokens()))) {
            String names = tokens.stream()
                    .map(token -> token.name() + " (" + token.role().word() + ")")
                    .collect(Collectors.joining(", "));
            events.publish(
                    NodeEvent.Kind.ADMIN,
                    "accepted admin tokens: " + (names.isEmpty() ? "none" : names),
                    fields(entry("tokens", names)));
        }
    }

    /** What it was configured with last. */
    AdminConfig config() {
        return config;
    }

    public void start() {
        started = true;
        server.start();
    }

    /** Where it answers, without a path. */
    public String url() {
        return (identity == null ? "http://" : "https://") + BoundAddresses.shown(address());
    }

    /** The address it listens on. */
    public InetSocketAddress address() {
        return address;
    }

    /** Ends at once, answers under way included. */
    @Override
    public void close() {
        if (!started) {
            // The JDK's server gives its socket back from the thread that start() starts.
            start();
        }
        server.stop(0);
        threads.shutdownNow();
    }

    /**
     * Stops accepting connections, waits up to {@link #LAST_ANSWERS_SECONDS} for requests in flight, and shuts down.
     */
    void leave() {
        server.stop(LAST_ANSWERS_SECONDS);
        threads.shutdownNow();
    }

    /** An exception ends the connection: a part of an answer must not look like the whole. */
    private void handle(HttpExchange exchange) throws IOException {
        Headers headers = exchange.getResponseHeaders();
        headers.set("Cache-Control", "no-store");
        Answer answer = answer(exchange);
        headers.set("Content-Type", answer.contentType());
        headers.set("X-Content-Type-Options", "nosniff");
        if (exchange.getRequestMethod().equals("HEAD")) {
            if (answer.length() != Answer.UNKNOWN) {
                headers.set("Content-Length", Integer.toString(answer.length()));
            }
            exchange.sendResponseHeaders(answer.status(), -1);
        } else {
            try {
                write(answer, exchange);
            } catch (UncheckedIOException gone) {
                throw new IOException(gone);
            } catch (RuntimeException | Error e) {
                log.warn("admin: the response to {} was truncated", exchange.getRequestURI(), e);
                throw new IOException(e);
            }
        }
        exchange.close();
    }

    private static void write(Answer answer, HttpExchange exchange) throws IOException {
        boolean isShort = answer.length() != Answer.UNKNOWN && answer.length() < MIN_PACKED_BYTES;
        if (isShort || !takesGzip(exchange.getRequestHeaders())) {
            exchange.sendResponseHeaders(answer.status(), Math.max(0, answer.length()));
            answer.body().writeTo(exchange.getResponseBody());
            return;
        }
        exchange.getResponseHeaders().set("Content-Encoding", GZIP);
        exchange.sendResponseHeaders(answer.status(), 0);
        var packed = new FastGzip(exchange.getResponseBody());
        try {
            answer.body().writeTo(packed);
            packed.finish();
        } finally {
            packed.release();
        }
    }

    /** What an operator asks for repeats itself so much that the fastest way of packing is as good as any. */
    private static final class FastGzip extends GZIPOutputStream {
        FastGzip(OutputStream out) throws IOException {
            super(out, 1 << 16);
            def.setLevel(Deflater.BEST_SPEED);
        }

        /** Gives memory back, without an end if there was none. */
        void release() {
            def.end();
        }
    }

    /** Returns whether the client accepts gzip (RFC 9110, 12.5.3). All weights above 0 are treated alike. */
    private static boolean takesGzip(Headers headers) {
        return headers.getOrDefault("Accept-Encoding", List.of()).stream()
                .flatMap(field -> Stream.of(field.split(",", -1)))
                .anyMatch(coding -> GZIP_TAKEN.matcher(coding).matches());
    }

    private Answer answer(HttpExchange exchange) throws IOException {
        AdminConfig current = config;
        String path = exchange.getRequestURI().getPath();
        try {
            if (console != null && (path.equals(AdminConsole.PATH) || path.startsWith(AdminConsole.PATH + "/"))) {
                return limited(() -> console.serve(exchange, current, api));
            }
            List<String> hosts = exchange.getRequestHeaders().getOrDefault("Host", List.of());
            if (current.tokens().isEmpty() && (hosts.size() != 1 || !isLoopbackHost(hosts.getFirst()))) {
                throw new Refused(403, "Host: " + String.join(", ", hosts), List.of("localhost", "127.0.0.1", "[::1]"));
            }
            AdminRoute route = route(exchange);
            Caller caller = authorized(route, current, exchange);
            Handler handler = () -> api.invoke(
                    route,
                    caller,
                    route.parameters(
                            UrlEncodedForm.decode(exchange.getRequestURI().getRawQuery())),
                    exchange.getRequestHeaders().getFirst("Accept"),
                    route.body() == null ? new byte[0] : body(exchange, MAX_BODY_BYTES));
            return route.role() == null ? handler.answer() : limited(handler);
        } catch (Refused refused) {
            if (refused.status == 401) {
                exchange.getResponseHeaders().set("WWW-Authenticate", "Bearer");
            }
            if (refused.isRetryable) {
                exchange.getResponseHeaders().set("Retry-After", "1");
            }
            return refused.answer();
        }
    }

    @FunctionalInterface
    private interface Handler {
        Answer answer() throws IOException;
    }

    /** Requests that wait, as for a stalled event loop, must not take the connections that {@code /ready} needs. */
    private Answer limited(Handler handler) throws IOException {
        if (!inFlight.tryAcquire()) {
            throw Refused.retryLater("too many admin requests are in flight");
        }
        try {
            return handler.answer();
        } finally {
            inFlight.release();
        }
    }

    private static int maxInFlight() {
        int connections = Integer.getInteger(MAX_CONNECTIONS, 0);
        return connections <= 0
                ? Integer.MAX_VALUE
                : Math.max(connections - RESERVED_CONNECTIONS, Math.ceilDiv(connections, 2));
    }

    /** Returns whether the value of a {@code Host} header names this machine without the help of DNS. */
    public static boolean isLoopbackHost(String host) {
        return LOOPBACK_HOST.matcher(host).matches();
    }

    private AdminRoute route(HttpExchange exchange) {
        List<AdminRoute> routes = api.routes();
        String path = exchange.getRequestURI().getPath();
        List<AdminRoute> there =
                routes.stream().filter(route -> route.path().equals(path)).toList();
        if (there.isEmpty()) {
            throw new Refused(
                    404,
                    "no such path",
                    routes.stream().map(AdminRoute::path).distinct().toList());
        }
        String method = exchange.getRequestMethod();
        return there.stream()
                .filter(route -> route.method().equals(method.equals("HEAD") ? "GET" : method))
                .findFirst()
                .orElseThrow(() -> {
                    List<String> methods = there.stream()
                            .map(AdminRoute::method)
                            .flatMap(each -> each.equals("GET") ? Stream.of("GET", "HEAD") : Stream.of(each))
                            .toList();
                    exchange.getResponseHeaders().set("Allow", String.join(", ", methods));
                    return new Refused(405, "method " + method, methods);
                });
    }

    private Caller authorized(AdminRoute route, AdminConfig current, HttpExchange exchange) {
        var anybody = new Caller(
                AdminApi.ANYBODY,
                AdminRole.READ,
                AddressText.of(exchange.getRemoteAddress().getAddress()));
        AdminRole needed = route.role();
        if (needed == null || (current.tokens().isEmpty() && needed == AdminRole.READ)) {
            return anybody;
        }
        if (current.tokens().isEmpty()) {
            throw new Refused(
                    403,
                    route.path() + (route.method().equals("POST") ? " modifies state" : " returns sensitive data")
                            + " and requires authentication",
                    List.of("a token listed in admin.tokens"));
        }
        String authorization = exchange.getRequestHeaders().getFirst("Authorization");
        AdminConfig.Token token = authorization == null || !authorization.startsWith(BEARER)
                ? null
                : current.owner(authorization.substring(BEARER.length())).orElse(null);
        if (token == null) {
            api.auditDenial(anybody, route.path(), "refused: missing or unknown token");
            throw new Refused(401, "missing or unknown token", List.of("Authorization: Bearer TOKEN"));
        }
        var caller = new Caller(token.name(), token.role(), anybody.from());
        api.authorize(route, caller, "the token");
        return caller;
    }

    /**
     * Reads the body of a request.
     *
     * @throws Refused if it has more than {@code maxBytes}
     */
    public static byte[] body(HttpExchange exchange, int maxBytes) throws IOException {
        byte[] body = exchange.getRequestBody().readNBytes(maxBytes + 1);
        if (body.length > maxBytes) {
            throw new Refused(413, "the request body is too large", List.of("at most " + maxBytes + " bytes"));
        }
        return body;
    }
}
