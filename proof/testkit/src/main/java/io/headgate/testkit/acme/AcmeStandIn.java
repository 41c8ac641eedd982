package io.headgate.testkit.acme;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.stream.Collectors.joining;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import io.headgate.testkit.Await;
import io.headgate.testkit.acme.LoopbackTls.Reply;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.time.Duration;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * A proxy in front of {@link Pebble} that records requests and injects faults. Every URL in a response points to the
 * proxy. Clients trust {@link Pebble#directoryCaFile}. Thread-safe.
 */
public final class AcmeStandIn implements AutoCloseable {
    /** A kind of request. */
    public enum Step {
        DIRECTORY("/dir"),
        NONCE("/nonce-plz"),
        NEW_ACCOUNT("/sign-me-up"),
        NEW_ORDER("/order-plz"),
        ORDER("/my-order/"),
        AUTHORIZATION("/authZ/"),
        CHALLENGE("/chalZ/"),
        FINALIZE("/finalize-order/"),
        CERTIFICATE("/certZ/"),
        RENEWAL_INFO("/renewalInfo/"),
        REVOKE("/revoke-cert"),
        OTHER("");

        private final String path;

        Step(String path) {
            this.path = path;
        }

        private static Step of(String path) {
            return Arrays.stream(values())
                    .filter(step -> path.contains(step.path))
                    .findFirst()
                    .orElseThrow();
        }
    }

    /**
     * A request that has arrived.
     *
     * @param payload the signed JSON; empty if there is none
     * @param isByAccount whether an account has signed it, and not a bare key
     */
    public record Received(Step step, String userAgent, String payload, boolean isByAccount) {}

    /** One request or response that waits until it is released. */
    public static final class Hold {
        private final CompletableFuture<Boolean> reached = new CompletableFuture<>();
        private final CompletableFuture<Boolean> passes = new CompletableFuture<>();

        private Hold() {}

        /** Waits until a request or response is being held. */
        public void awaitReached() throws Exception {
            Await.until("the held step is reached", reached::isDone);
        }

        /** Lets it continue. */
        public void release() {
            passes.complete(true);
        }

        /** Discards it and closes the client's connection. */
        public void drop() {
            passes.complete(false);
        }
    }

    private static final Pattern HEADER = Pattern.compile("\"protected\"\\s*:\\s*\"([\\w-]*)\"");
    private static final Pattern PAYLOAD = Pattern.compile("\"payload\"\\s*:\\s*\"([\\w-]*)\"");

    private final Pebble pebble;
    private final HttpsServer server;
    private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
    private final List<Received> received = new CopyOnWriteArrayList<>();
    private final Map<Step, Reply> replies = new ConcurrentHashMap<>();
    private final Map<Step, UnaryOperator<String>> edits = new ConcurrentHashMap<>();
    private final Map<Step, Hold> heldRequests = new ConcurrentHashMap<>();
    private final Map<Step, Hold> heldResponses = new ConcurrentHashMap<>();
    private final AtomicInteger responses = new AtomicInteger();
    private final ReadWriteLock forwarding = new ReentrantReadWriteLock();
    private volatile boolean isDown;
    private volatile int timeoutPeriod;
    private volatile boolean timesOutAfterPebble;

    private AcmeStandIn(Pebble pebble) throws IOException {
        this.pebble = pebble;
        server = HttpsServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), /* backlog= */ 0);
        server.setHttpsConfigurator(new HttpsConfigurator(pebble.tls().context()));
        server.setExecutor(threads);
    }

    /** Starts a proxy that passes everything on. */
    public static AcmeStandIn start(Pebble pebble) throws IOException {
        var standIn = new AcmeStandIn(pebble);
        standIn.server.createContext("/", standIn::handle);
        standIn.server.start();
        return standIn;
    }

    /** Returns the URL of the ACME directory. */
    public URI directoryUrl() {
        return URI.create("https://" + authority() + "/dir");
    }

    /** Returns the requests of one kind so far, including those that were not passed on. */
    public List<Received> received(Step step) {
        return received.stream().filter(request -> request.step() == step).toList();
    }

    /** Closes the connection of every request without a response. */
    public void goDown() {
        isDown = true;
    }

    /**
     * Responds to every {@code period}th request with 504, as a gateway does.
     *
     * @param isExecuted whether Pebble gets the request nevertheless
     */
    public void timeOutEvery(int period, boolean isExecuted) {
        responses.set(0);
        timesOutAfterPebble = isExecuted;
        timeoutPeriod = period;
    }

    /** Rejects new orders with 429 and {@code Retry-After}. */
    public void rateLimit(Duration retryAfter) {
        respond(
                Step.NEW_ORDER,
                429,
                Map.of("content-type", "application/problem+json", "retry-after", "" + retryAfter.toSeconds()),
                problem("rateLimited", "too many new orders from this account"));
    }

    /** Fails every order with a CAA error once its name is validated. */
    public void forbidByCaa() {
        String invalid = "\"status\": \"invalid\", \"error\": " + problem("caa", "CAA record prevents issuance");
        edit(Step.ORDER, order -> order.replace("\"status\": \"ready\"", invalid));
    }

    /** Lists profiles in the directory. Pebble ignores the one that an order selects. */
    public void offerProfiles(String... names) {
        String profiles =
                Arrays.stream(names).map(name -> "\"" + name + "\": \"\"").collect(joining(", "));
        edit(Step.DIRECTORY, json -> json.replace("\"meta\": {", "\"meta\": {\"profiles\": {" + profiles + "},"));
    }

    /** Rejects requests of one kind with an ACME error, whose type is a word such as {@code serverInternal}. */
    public void reject(Step step, int status, String type, String detail) {
        respond(step, status, Map.of("content-type", "application/problem+json"), problem(type, detail));
    }

    /** Responds to requests of one kind instead of passing them on. */
    public void respond(Step step, int status, Map<String, String> headers, String body) {
        replies.put(step, new Reply(status, headers, body));
    }

    /** Changes the bodies of Pebble's responses to requests of one kind. */
    public void edit(Step step, UnaryOperator<String> change) {
        edits.put(step, change);
    }

    /** Ends all outages, rejections and edits. */
    public void restore() {
        isDown = false;
        timeoutPeriod = 0;
        replies.clear();
        edits.clear();
    }

    /** Holds the next request of one kind before Pebble sees it. */
    public Hold holdRequest(Step step) {
        return heldRequests.computeIfAbsent(step, _ -> new Hold());
    }

    /** Holds the response to the next request of one kind, after Pebble has carried that out. */
    public Hold holdResponse(Step step) {
        return heldResponses.computeIfAbsent(step, _ -> new Hold());
    }

    private static String problem(String type, String detail) {
        return "{\"type\": \"urn:ietf:params:acme:error:" + type + "\", \"detail\": \"" + detail + "\"}";
    }

    private String authority() {
        return "127.0.0.1:" + server.getAddress().getPort();
    }

    private void handle(HttpExchange exchange) throws IOException {
        try (exchange) {
            String path = exchange.getRequestURI().getRawPath();
            String body = new String(exchange.getRequestBody().readAllBytes(), UTF_8);
            Step step = Step.of(path);
            String userAgent = exchange.getRequestHeaders().getFirst("User-Agent");
            received.add(new Received(
                    step,
                    Objects.requireNonNullElse(userAgent, ""),
                    decoded(PAYLOAD, body),
                    decoded(HEADER, body).contains("\"kid\"")));
            if (isDown || !passes(heldRequests.remove(step))) {
                return;
            }
            int period = timeoutPeriod;
            boolean timesOut = period > 0 && responses.incrementAndGet() % period == 0;
            var timeout = new Reply(504, Map.of(), "");
            Reply reply = timesOut && !timesOutAfterPebble ? timeout : replies.get(step);
            if (reply == null) {
                reply = forward(step, exchange.getRequestMethod(), path, body);
                reply = reply.withBody(
                        edits.getOrDefault(step, UnaryOperator.identity()).apply(reply.body()));
            }
            // A client repeats a request whose nonce was rejected, and Pebble has not carried it out.
            if (reply.body().contains("error:badNonce") || passes(heldResponses.remove(step))) {
                send(exchange, timesOut ? timeout : reply);
            }
        }
    }

    /**
     * Sends a request to Pebble. One for an authorization overlaps no other, because Pebble 2.6 can deadlock: its
     * {@code Authz} handler locks the authorization and then the database, while {@code FindValidAuthorization}, which
     * each new order calls, locks the database and then every authorization.
     */
    private Reply forward(Step step, String method, String path, String body) throws IOException {
        Lock lock = step == Step.AUTHORIZATION ? forwarding.writeLock() : forwarding.readLock();
        lock.lock();
        try {
            return pebble.tls().send(pebble.directoryUrl().getPort(), method, authority(), path, body);
        } finally {
            lock.unlock();
        }
    }

    private static String decoded(Pattern field, String jws) {
        Matcher matcher = field.matcher(jws);
        return matcher.find() ? new String(Base64.getUrlDecoder().decode(matcher.group(1)), UTF_8) : "";
    }

    private static boolean passes(@Nullable Hold hold) {
        if (hold == null) {
            return true;
        }
        hold.reached.complete(true);
        try {
            return hold.passes.get();
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            return false;
        } catch (ExecutionException e) {
            throw new AssertionError(e);
        }
    }

    private static void send(HttpExchange exchange, Reply reply) throws IOException {
        reply.headers().forEach(exchange.getResponseHeaders()::set);
        byte[] body = reply.body().getBytes(UTF_8);
        exchange.sendResponseHeaders(reply.status(), body.length == 0 ? -1 : body.length);
        if (body.length > 0) {
            exchange.getResponseBody().write(body);
        }
    }

    @Override
    public void close() {
        threads.shutdownNow();
        server.stop(0);
    }
}
