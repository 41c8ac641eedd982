package io.headgate.server;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.headgate.demo.LoopbackHttpServer;
import io.headgate.process.Signals;
import io.headgate.process.TemporaryDirectory;
import io.headgate.proxy.io.IoTransport;
import java.io.IOException;
import java.io.InputStream;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Option;

/**
 * {@code headgate train}: the training run of the AOT cache. Runs {@code headgate run} in this process on a file that
 * uses most keys, serves requests, reloads and drains. Then runs a store ({@link StoreTraining}) and a node that uses
 * one ({@link NodeTraining}). The cache holds the classes that this loads and links.
 *
 * <p>The {@code store} commands have a cache of their own, from {@code train --store}. Java keeps a whole cache
 * resident, and a member needs only half of it.
 */
@Command(name = "train", description = "Run a proxy and a store briefly, to train the AOT cache.", hidden = true)
final class TrainCommand implements Callable<Integer> {
    private static final int REQUESTS = 300;
    private static final Duration PATIENCE = Duration.ofSeconds(30);
    private static final int POLL_MILLIS = 10;

    @Option(names = "--store", description = "Run only the store.")
    private boolean onlyStore;

    @Override
    public Integer call() throws Exception {
        try (var scratch = TemporaryDirectory.create("headgate-train-")) {
            Path folder = scratch.path();
            if (onlyStore) {
                StoreTraining.run(folder);
                return ExitCode.OK;
            }
            int exitCode = trainFront(folder);
            StoreTraining.run(folder);
            NodeTraining.run(folder);
            return exitCode;
        }
    }

    /** Returns the exit code of {@code headgate run}. */
    private int trainFront(Path folder) throws Exception {
        try (var backend = LoopbackHttpServer.start(
                        "train", 0, request -> new LoopbackHttpServer.Response(200, request.path() + "\n"));
                var echo = new DatagramSocket(0, InetAddress.getLoopbackAddress())) {
            Thread.ofVirtual().name("train-echo").start(() -> echo(echo));
            var certificate =
                    SelfSignedCertificate.write(folder.resolve("cert.pem"), folder.resolve("key.pem"), "localhost");
            int clear = TrainingPorts.next();
            int tls = TrainingPorts.next();
            int tcp = TrainingPorts.next();
            int admin = TrainingPorts.next();
            Path file = folder.resolve("front.yaml");
            Files.writeString(file, configuration(clear, tls, tcp, admin, backend.port(), echo.getLocalPort()));
            String[] arguments = {"run", file.toString(), "--workers", "1", "--data", folder.toString()};
            var run = new FutureTask<>(() -> Main.commandLine(arguments).execute(arguments));
            Thread.ofPlatform().name("train-run").start(run);
            awaitAnswer(run, clear, "/\n");
            for (int i = 0; i < REQUESTS; i++) {
                ask(new Socket(InetAddress.getLoopbackAddress(), clear), i % 2 == 0 ? "/" : "/cart");
                if (IoTransport.AUTO.servesLayer4()) {
                    pass(tcp);
                    passDatagram(tcp);
                }
            }
            ask(new Socket(InetAddress.getLoopbackAddress(), clear), "/again");
            ask(trusting(certificate).getSocketFactory().createSocket(InetAddress.getLoopbackAddress(), tls), "/");
            ask(new Socket(InetAddress.getLoopbackAddress(), admin), "/status");
            ask(new Socket(InetAddress.getLoopbackAddress(), admin), "/metrics");
            // Many begin with as little as this: what only they come by is not to be missing.
            Files.writeString(file, """
                    drain: 1s
                    listeners: { web: { bind: "127.0.0.1:%d" } }
                    hosts: { "*": { routes: [{ respond: { status: 200, body: ok } }] } }
                    """.formatted(clear));
            Signals.raise("HUP");
            awaitAnswer(run, clear, "\r\n\r\nok");
            Signals.raise("TERM");
            return run.get(PATIENCE.toSeconds(), TimeUnit.SECONDS);
        }
    }

    private static String configuration(int clear, int tls, int layer4, int admin, int backend, int echo) {
        boolean passes = IoTransport.AUTO.servesLayer4();
        String listeners = """
                  tcp: { bind: "127.0.0.1:%d", protocol: tcp, pool: tcp }
                  udp: { bind: "127.0.0.1:%d", protocol: udp, pool: udp }
                """.formatted(layer4, layer4);
        String pools = """
                  tcp: { policy: maglev, endpoints: ["127.0.0.1:%d"] }
                  udp: { policy: maglev, endpoints: ["127.0.0.1:%d"] }
                """.formatted(backend, echo);
        return """
                sites: { here: {}, there: {} }
                drain: 1s
                admin: { bind: "127.0.0.1:%d" }
                listeners:
                  web: { bind: "127.0.0.1:%d", protocol: http, trusted-proxies: ["10.0.0.0/8"], timeouts: { idle: 30s } }
                  edge: { bind: "127.0.0.1:%d", protocol: https, certificates: [{ cert: cert.pem, key: key.pem }] }
                %s
                limits:
                  clients: { rate: 1000000/s, burst: 1000000 }
                  logins: { rate: 1000/s, burst: 1000, key: "header:x-api-key", count: [401], ban: 1s }
                  busy: { concurrency: 1000 }
                hosts:
                  "*.example.com": { routes: [{ redirect: { path: / } }] }
                  "*":
                    routes:
                      - match: { path: /api, method: [GET], headers: { x-a: { present: true } }, query: { v: "1" } }
                        split: { web: 90, carts: 10 }
                        rewrite: { prefix: / }
                        headers: { request: { set: { x-front: headgate } }, response: { remove: [server] } }
                        timeout: 5s
                        retries: { attempts: 2, on: [connect-failure, reset, 503] }
                      - { match: { path: /login }, pool: web, limits: [clients, logins] }
                      - { match: { path: { exact: /old } }, redirect: { status: 301, path: /new } }
                      - { match: { path: { regex: "/v[0-9]+" } }, respond: { status: 200, body: ok } }
                      - { match: { path: /cart }, pool: carts, limits: [clients] }
                      # By its own TLS: another client of it would bring the classes of another TLS along.
                      - { match: { path: /again }, rewrite: { path: / }, pool: again }
                      - { match: { path: / }, pool: web }
                pools:
                  web:
                    policy: least-request
                    health: { http: /healthz, interval: 100ms }
                    endpoints: { here: ["127.0.0.1:%d"], there: ["localhost:%d"] }
                  carts:
                    policy: round-robin
                    persistence: { cookie: cart }
                    rate-limits: [busy]
                    endpoints: { here: ["127.0.0.1:%d"] }
                  again: { tls: { ca: cert.pem, server-name: localhost }, endpoints: { here: ["127.0.0.1:%d"] } }
                %s
                """.formatted(
                admin, clear, tls, passes ? listeners : "", backend, backend, backend, tls, passes ? pools : "");
    }

    // The client.

    /** Until a node answers by something that ends like this. */
    static void awaitAnswer(FutureTask<Integer> node, int port, String end) throws IOException, InterruptedException {
        long deadlineNanos = System.nanoTime() + PATIENCE.toNanos();
        while (true) {
            try {
                if (ask(new Socket(InetAddress.getLoopbackAddress(), port), "/").endsWith(end)) {
                    return;
                }
            } catch (IOException _) {
                // Not yet.
            }
            if (node.isDone() || deadlineNanos - System.nanoTime() <= 0) {
                throw new IOException("the node did not respond with " + end.strip() + " within " + PATIENCE);
            }
            TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
        }
    }

    /** One request on a connection of its own. */
    static String ask(Socket connection, String path) throws IOException {
        try (connection) {
            connection.setSoTimeout((int) PATIENCE.toMillis());
            connection
                    .getOutputStream()
                    .write(("GET " + path + " HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\n\r\n")
                            .getBytes(ISO_8859_1));
            InputStream in = connection.getInputStream();
            return new String(in.readAllBytes(), ISO_8859_1);
        }
    }

    /** One request through layer 4, where nobody but the two ends a connection: here the client. */
    private static void pass(int port) throws IOException {
        try (var connection = new Socket(InetAddress.getLoopbackAddress(), port)) {
            connection.setSoTimeout((int) PATIENCE.toMillis());
            connection.getOutputStream().write("GET / HTTP/1.1\r\n\r\n".getBytes(ISO_8859_1));
            connection.shutdownOutput();
            connection.getInputStream().readAllBytes();
        }
    }

    private static void passDatagram(int port) throws IOException {
        try (var client = new DatagramSocket()) {
            client.setSoTimeout((int) PATIENCE.toMillis());
            var datagram = new DatagramPacket(new byte[] {1}, 1, InetAddress.getLoopbackAddress(), port);
            client.send(datagram);
            client.receive(datagram);
        }
    }

    /** Sends datagrams back until the socket is closed. */
    private static void echo(DatagramSocket socket) {
        var datagram = new DatagramPacket(new byte[1], 1);
        while (!socket.isClosed()) {
            try {
                socket.receive(datagram);
                socket.send(datagram);
            } catch (IOException _) {
                // Closed: the loop's condition tells.
            }
        }
    }

    private static SSLContext trusting(X509Certificate certificate) throws IOException, GeneralSecurityException {
        KeyStore trusted = KeyStore.getInstance(KeyStore.getDefaultType());
        trusted.load(null, null);
        trusted.setCertificateEntry("front", certificate);
        var trust = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
        trust.init(trusted);
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(null, trust.getTrustManagers(), null);
        return context;
    }
}
