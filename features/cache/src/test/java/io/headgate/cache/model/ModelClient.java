package io.headgate.cache.model;

import io.headgate.cache.purge.Purge;
import io.headgate.cache.purge.PurgeLog;
import io.headgate.testkit.Await;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import org.jspecify.annotations.Nullable;

/** A client that sends random requests and purges, and has the model check each response. Confined to one thread. */
final class ModelClient implements AutoCloseable {
    static final List<String> HOSTS = List.of("a.example", "b.example");
    static final List<String> QUERIES = List.of("", "?page=2");

    /** All clients prefer the same resource for this many ticks, so that they meet in its fills. */
    private static final int TICKS_PER_FAVOURITE = 120;

    private static final int MAX_STALLED_CONNECTIONS = 2;

    /** The proxy under test. */
    record Target(InetSocketAddress plain, InetSocketAddress secure, SSLContext tls, PurgeLog purges) {}

    private final CacheModel model;
    private final Target target;
    private final RandomGenerator random;
    private final Map<String, String> etags = new HashMap<>();

    /** The connections that this client no longer reads. */
    private final Queue<ModelConnection> stalled = new ArrayDeque<>();

    private @Nullable ModelConnection connection;

    ModelClient(CacheModel model, Target target, RandomGenerator random) {
        this.model = model;
        this.target = target;
        this.random = random;
    }

    /** Sometimes lets other threads get ahead. No check depends on the duration. */
    static void mayPause(RandomGenerator random) {
        if (random.nextInt(4) == 0) {
            LockSupport.parkNanos(random.nextLong(TimeUnit.MILLISECONDS.toNanos(10)));
        }
    }

    /** Performs a purge, or sends one request or two pipelined ones. */
    void step() throws IOException {
        if (oneIn(40)) {
            purge();
            return;
        }
        ModelConnection current = connection == null ? connect() : connection;
        connection = current;
        List<Exchange> exchanges = Stream.generate(() -> new Exchange(request()))
                .limit(current instanceof ModelHttp1Connection && oneIn(8) ? 2 : 1)
                .toList();
        current.send(exchanges.stream().map(exchange -> exchange.request).toList());
        for (Exchange exchange : exchanges) {
            if (connection != null) {
                connection = null;
                exchange.run(current);
            }
        }
    }

    private ModelResource resource(long now) {
        List<ModelResource> resources = model.resources();
        return oneIn(3)
                ? ModelResource.anyOf(resources, random)
                : resources.get((int) (now / TICKS_PER_FAVOURITE % resources.size()));
    }

    private String host() {
        return HOSTS.get(oneIn(5) ? 1 : 0);
    }

    private ModelHead request() {
        long now = model.tick();
        ModelResource resource = resource(now);
        String method = oneIn(60) ? "POST" : oneIn(12) ? "HEAD" : "GET";
        String path = resource.path() + QUERIES.get(oneIn(8) ? 1 : 0);
        var request = new ModelHead(method + " " + path + " HTTP/1.1", new TreeMap<>());
        request.add("host", host());
        request.add("x-started-at", Long.toString(now));
        if (method.equals("POST")) {
            request.add("content-length", "0");
        } else {
            addHeaders(request, resource);
        }
        return request;
    }

    private void purge() {
        long now = model.tick();
        ModelResource resource = resource(now);
        String host = host();
        String url = host + resource.path();
        String prefix = host + resource.directory();
        Purge purge;
        Predicate<String> scope;
        if (oneIn(30)) {
            purge = new Purge.All();
            scope = _ -> true;
        } else if (oneIn(4)) {
            purge = new Purge.Prefix(prefix);
            scope = other -> other.startsWith(prefix);
        } else if (oneIn(3)) {
            purge = new Purge.Tag(resource.tag());
            scope = other -> model.resource(other).tag().equals(resource.tag());
        } else {
            purge = new Purge.Url(url);
            scope = other -> other.equals(url) || other.startsWith(url + "?");
        }
        target.purges().add(purge);
        model.purged(purge.toString(), scope, now);
    }

    private void addHeaders(ModelHead request, ModelResource resource) {
        if (resource.route() == ModelResource.Route.SPLIT) {
            request.add("x-customer", "customer-" + random.nextInt(30));
        }
        if (oneIn(2)) {
            request.add("x-language", oneIn(3) ? "de" : "en");
        }
        if (oneIn(2)) {
            request.add("accept-encoding", "gzip");
        }
        if (oneIn(resource.route() == ModelResource.Route.TRUSTING ? 3 : 15)) {
            String user = oneIn(2) ? "alice" : "bob";
            boolean isCookie = oneIn(2);
            request.add(isCookie ? "cookie" : "authorization", (isCookie ? "user=" : "Bearer ") + user);
        }
        String etag = etags.get(request.get("host") + request.target());
        if (etag != null && oneIn(5)) {
            request.add("if-none-match", etag);
        }
        if (request.method().equals("GET") && oneIn(6)) {
            int from = random.nextInt(resource.usualLength() + 10);
            int count = 1 + random.nextInt(oneIn(2) ? 100 : 100_000);
            request.add(
                    "range",
                    "bytes="
                            + ModelResource.anyOf(
                                    List.of("0-", from + "-", from + "-" + (from + count), "-" + count), random));
            if (etag != null && oneIn(3)) {
                request.add("if-range", etag);
            }
        }
    }

    /** One request and its response. */
    private final class Exchange {
        private final ModelHead request;
        private final ByteArrayOutputStream body = new ByteArrayOutputStream();
        private @Nullable ModelHead response;
        private byte @Nullable [] expected;

        Exchange(ModelHead request) {
            this.request = request;
        }

        void run(ModelConnection current) throws IOException {
            try {
                boolean hasEnded = receiveOrFail(current);
                if (response != null && expected != null) {
                    model.checkBody(response, expected, body.toByteArray(), hasEnded);
                }
            } catch (AssertionError | RuntimeException violation) {
                model.report(request + "\n" + response + "\nafter " + body.size() + " bytes", violation);
            }
        }

        private boolean receiveOrFail(ModelConnection current) throws IOException {
            try {
                return receive(current);
            } catch (SocketTimeoutException e) {
                throw new AssertionError("the request does not end", e);
            } catch (IOException _) {
                current.close();
                model.checkFailure(request);
                return false;
            }
        }

        /** Returns whether the response has ended regularly. */
        private boolean receive(ModelConnection current) throws IOException {
            if (oneIn(25)) {
                return abandon(current);
            }
            ModelHead head = current.readHead();
            response = head;
            String url = request.get("host") + request.target();
            if (!request.method().equals("POST")) {
                expected = model.checkHead(request, head);
            } else if (head.status() == 204) {
                model.purged("POST", url::equals, request.startedAt());
            }
            boolean isSlow = oneIn(10);
            int enough = oneIn(10) ? random.nextInt(oneIn(2) ? 1_000 : 200_000) : Integer.MAX_VALUE;
            while (current.readBody(body)) {
                if (body.size() >= enough) {
                    return abandon(current);
                }
                if (isSlow) {
                    mayPause(random);
                }
            }
            if (head.has("etag")) {
                etags.put(url, head.get("etag"));
            }
            if (current.isReusable() && !oneIn(30)) {
                connection = current;
            } else {
                current.close();
            }
            return true;
        }

        private boolean abandon(ModelConnection current) throws IOException {
            mayPause(random);
            boolean cancels = oneIn(2);
            model.reach(cancels ? "cancelled" : "stalled");
            if (current.abandon(cancels)) {
                connection = current;
            } else if (!cancels) {
                stalled.add(current);
            } else {
                current.close();
            }
            if (stalled.size() > MAX_STALLED_CONNECTIONS) {
                stalled.remove().close();
            }
            return false;
        }
    }

    private ModelConnection connect() throws IOException {
        boolean isSecure = oneIn(5);
        boolean isHttp2 = oneIn(3);
        var socket = new Socket();
        if (oneIn(3)) {
            // With the default, loopback takes whole bodies from the proxy even if the client reads nothing.
            socket.setReceiveBufferSize(8 << 10);
        }
        socket.setTcpNoDelay(true);
        socket.setSoTimeout((int) Await.LIMIT.toMillis());
        socket.connect(isSecure ? target.secure() : target.plain());
        if (isSecure) {
            var secure = (SSLSocket) target.tls().getSocketFactory().createSocket(socket, null, socket.getPort(), true);
            SSLParameters parameters = secure.getSSLParameters();
            parameters.setApplicationProtocols(new String[] {isHttp2 ? "h2" : "http/1.1"});
            secure.setSSLParameters(parameters);
            secure.startHandshake();
            socket = secure;
        }
        return isHttp2
                ? new ModelHttp2Connection(socket, oneIn(2) ? 10_000 : 1 << 20)
                : new ModelHttp1Connection(socket);
    }

    private boolean oneIn(int count) {
        return random.nextInt(count) == 0;
    }

    @Override
    public void close() throws IOException {
        if (connection != null) {
            connection.close();
        }
        for (ModelConnection each : stalled) {
            each.close();
        }
    }
}
