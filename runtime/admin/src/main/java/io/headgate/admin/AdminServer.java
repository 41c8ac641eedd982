package io.headgate.admin;

import static io.headgate.telemetry.EventLog.fields;
import static java.util.Map.entry;

import com.sun.net.httpserver.Headers;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import io.headgate.configuration.model.AdminConfig;
import io.headgate.configuration.model.AdminRole;
import io.headgate.configuration.model.ListenerConfig;
import io.headgate.configuration.read.BoundAddresses;
import io.headgate.configuration.yaml.Json;
import io.headgate.handover.BindRetry;
import io.headgate.handover.InheritedSockets;
import io.headgate.pki.AddressText;
import io.headgate.telemetry.EventLog;
import io.headgate.telemetry.NodeEvent;
import java.io.IOException;
import java.io.OutputStream;
import java.io.Serial;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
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
 * <p>Without tokens it is on loopback, and whoever can open a socket on this machine may look; a web page that the
 * operator's browser has open may not. Such a page reaches loopback by a DNS name of its own that resolves there, so a
 * request whose Host is not loopback by itself is refused. With tokens only those who have one are answered, but for
 * the routes that need none; what they change, or would like to, is written down as events.
 */
public final class AdminServer implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(AdminServer.class);

    /**
     * The limits of the JDK's server, which has them for the whole process and reads them once. What was given on the
     * command line stays.
     */
    private static final Map<String, String> LIMITS = Map.of(
            "jdk.httpserver.maxConnections", "100",
            "sun.net.httpserver.maxIdleConnections", "20",
            "sun.net.httpserver.idleInterval", "30",
            "sun.net.httpserver.maxReqTime", "10",
            "sun.net.httpserver.maxRspTime", "60",
            "sun.net.httpserver.maxReqHeaders", "50",
            "sun.net.httpserver.maxReqHeaderSize", "16384",
            // Not a limit: without it an answer waits 40 ms for the client's delayed acknowledgement.
            "sun.net.httpserver.nodelay", "true");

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

    /** Who asks without a token. */
    private static final String ANYBODY = "anybody";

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

    private final List<AdminRoute> routes;
    private final EventLog events;
    private final HttpServer server;
    /** Where it listens: the server itself may only know where it was made. */
    private final InetSocketAddress address;
    /** Null: it speaks in plain text. */
    private final @Nullable AdminCertificate identity;

    private final ExecutorService threads;
    /** Written by whoever configures, read by all requests. */
    private volatile AdminConfig config;

    /** By the name of the token; {@link #ANYBODY} has none that is known. */
    private final Map<String, DenialThrottle> denials = new ConcurrentHashMap<>();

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
     * What was asked.
     *
     * @param parameters of the query, which the route has
     * @param accept the Accept field, null when there is none
     * @param by whose token was shown; {@code anybody} without tokens
     * @param role of that token; {@code read} without tokens
     * @param body what was sent along
     */
    @SuppressWarnings("ArrayRecordComponent") // read once
    public record Request(
            Map<String, String> parameters, @Nullable String accept, String by, AdminRole role, byte[] body) {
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
            byte[] page = Json.page(value);
            return new Answer(status, "application/json", page.length, out -> out.write(page));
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

        public Refused(int status, String error, List<String> expected) {
            this(status, error, expected, error);
        }

        private Refused(int status, String error, List<String> expected, String logged) {
            super(error, null, false, false);
            this.logged = logged;
            this.status = status;
            this.expected = List.copyOf(expected);
        }

        /** Returns the same refusal with another reason for the audit log, which every role can read. */
        public Refused loggedAs(String reason) {
            return new Refused(status, String.valueOf(getMessage()), expected, reason);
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
            EventLog events) {
        this.config = config;
        this.server = server;
        this.address = address;
        this.identity = identity;
        this.routes = routes;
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
     * @param events where changes are written down
     * @throws IOException naming the address, if it cannot be had, or the certificate
     */
    public static AdminServer bind(
            AdminConfig config, InheritedSockets handedOver, List<AdminRoute> routes, EventLog events)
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
            return new AdminServer(config, server, address, identity, routes, events);
        } catch (IOException e) {
            throw new IOException("admin.bind: " + BoundAddresses.shown(address) + ": " + e.getMessage(), e);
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
        tellTokens(before);
    }

    /** Whom it answers, if it is not who was answered before. */
    void tellTokens(AdminConfig before) {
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

    /** Accepts nobody any more, and ends when what is under way is answered. */
    void leave() {
        server.stop(LAST_ANSWERS_SECONDS);
        threads.shutdownNow();
    }

    /** An exception ends the connection: a part of an answer must not look like the whole. */
    private void handle(HttpExchange exchange) throws IOException {
        Answer answer = answer(exchange);
        Headers headers = exchange.getResponseHeaders();
        headers.set("Content-Type", answer.contentType());
        headers.set("Cache-Control", "no-store");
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

    /** RFC 9110, 12.5.3, but for weights other than 0: whoever names gzip can read it. */
    private static boolean takesGzip(Headers headers) {
        return headers.getOrDefault("Accept-Encoding", List.of()).stream()
                .flatMap(field -> Stream.of(field.split(",", -1)))
                .anyMatch(coding -> GZIP_TAKEN.matcher(coding).matches());
    }

    private Answer answer(HttpExchange exchange) throws IOException {
        AdminConfig current = config;
        List<String> hosts = exchange.getRequestHeaders().getOrDefault("Host", List.of());
        if (current.tokens().isEmpty()
                && (hosts.size() != 1
                        || !LOOPBACK_HOST.matcher(hosts.getFirst()).matches())) {
            return new Refused(403, "Host: " + String.join(", ", hosts), List.of("localhost", "127.0.0.1", "[::1]"))
                    .answer();
        }
        try {
            AdminRoute route = route(exchange);
            return answer(route, exchange, authorized(route, current, exchange));
        } catch (Refused refused) {
            if (refused.status == 401) {
                exchange.getResponseHeaders().set("WWW-Authenticate", "Bearer");
            }
            return refused.answer();
        }
    }

    private AdminRoute route(HttpExchange exchange) {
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

    private record Caller(String name, AdminRole role) {}

    private Caller authorized(AdminRoute route, AdminConfig current, HttpExchange exchange) {
        AdminRole needed = route.role();
        if (needed == null || (current.tokens().isEmpty() && needed == AdminRole.READ)) {
            return new Caller(ANYBODY, AdminRole.READ);
        }
        if (current.tokens().isEmpty()) {
            throw new Refused(
                    403,
                    route.path() + " modifies state and requires authentication",
                    List.of("a token listed in admin.tokens"));
        }
        String authorization = exchange.getRequestHeaders().getFirst("Authorization");
        AdminConfig.Token token = authorization == null || !authorization.startsWith(BEARER)
                ? null
                : current.owner(authorization.substring(BEARER.length())).orElse(null);
        if (token == null) {
            denied(ANYBODY, exchange, route.path(), "refused: missing or unknown token");
            throw new Refused(401, "missing or unknown token", List.of("Authorization: Bearer TOKEN"));
        }
        if (!token.role().covers(needed)) {
            denied(
                    token.name(),
                    exchange,
                    route.path(),
                    "refused: the token has the role " + token.role().word());
            throw new Refused(
                    403,
                    "the token of " + token.name() + " has the role "
                            + token.role().word(),
                    List.of(needed.word()));
        }
        return new Caller(token.name(), token.role());
    }

    /**
     * Something was not allowed, or not done. Of each who asks for such things the log has a few, and how many more.
     */
    private void denied(String by, HttpExchange exchange, String what, String outcome) {
        long untold = denials.computeIfAbsent(by, _ -> new DenialThrottle()).add(System.nanoTime());
        if (untold >= 0) {
            audit(
                    by,
                    exchange,
                    what,
                    outcome + (untold == 0 ? "" : "; " + untold + " earlier attempts were also refused"));
        }
    }

    private void audit(String by, HttpExchange exchange, String what, String outcome) {
        String from = AddressText.of(exchange.getRemoteAddress().getAddress());
        events.publish(
                NodeEvent.Kind.AUDIT,
                by + " from " + from + ": " + what + ": " + outcome,
                fields(entry("by", by), entry("from", from), entry("request", what), entry("outcome", outcome)));
    }

    private Answer answer(AdminRoute route, HttpExchange exchange, Caller caller) throws IOException {
        String by = caller.name();
        Map<String, String> parameters = route.parameters(query(exchange.getRequestURI()));
        byte[] body = route.body() == null ? new byte[0] : body(exchange);
        String what = route.path() + (parameters.isEmpty() ? "" : " " + parameters);
        // Whatever ends the work, something may have been changed by then.
        String outcome = "failed, but may have taken effect; see the log";
        boolean isRefused = false;
        try {
            Answer answer = route.page()
                    .answer(new Request(
                            parameters, exchange.getRequestHeaders().getFirst("Accept"), by, caller.role(), body));
            outcome = "done";
            return answer;
        } catch (Refused refused) {
            // What the store has not answered may have been done, too.
            isRefused = refused.status < 500;
            outcome = (isRefused ? "refused: " : "failed: ") + refused.logged;
            throw refused;
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            outcome = "the node is shutting down; the request may have taken effect";
            throw new Refused(503, "the node is shutting down", List.of());
        } catch (RuntimeException e) {
            log.warn("admin: {}", exchange.getRequestURI(), e);
            throw new Refused(500, "internal error, see the log", List.of());
        } finally {
            boolean isChange = route.method().equals("POST");
            if (isChange && isRefused) {
                denied(by, exchange, what, outcome);
            } else if (isChange) {
                audit(by, exchange, what, outcome);
            }
        }
    }

    private static List<Map.Entry<String, String>> query(URI uri) {
        String text = uri.getRawQuery();
        List<Map.Entry<String, String>> query = new ArrayList<>();
        for (String part : text == null || text.isEmpty() ? new String[0] : text.split("&", -1)) {
            int equals = part.indexOf('=');
            String name = equals < 0 ? part : part.substring(0, equals);
            query.add(entry(decoded(name), equals < 0 ? "" : decoded(part.substring(equals + 1))));
        }
        return query;
    }

    private static String decoded(String text) {
        try {
            return URLDecoder.decode(text, StandardCharsets.UTF_8);
        } catch (IllegalArgumentException _) {
            throw new Refused(400, "malformed query: " + text, List.of("percent-encoded text"));
        }
    }

    private static byte[] body(HttpExchange exchange) throws IOException {
        byte[] body = exchange.getRequestBody().readNBytes(MAX_BODY_BYTES + 1);
        if (body.length > MAX_BODY_BYTES) {
            throw new Refused(413, "the request body is too large", List.of("at most " + MAX_BODY_BYTES + " bytes"));
        }
        return body;
    }
}
