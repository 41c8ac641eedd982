package io.headgate.server;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.headgate.demo.LoopbackHttpServer;
import io.headgate.process.Signals;
import io.headgate.proxy.io.IoTransport;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;

/**
 * The part of the AOT training run that loads the classes of a node: runs {@code headgate run} in this process on a
 * file that uses most keys, serves a few requests, reloads and drains.
 */
final class ProxyTraining {
    private static final int REQUESTS = 20;
    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final int POLL_MILLIS = 10;

    private ProxyTraining() {}

    /** Returns the exit code of {@code headgate run}. */
    static int run(Path folder) throws Exception {
        try (var backend = LoopbackHttpServer.start(
                "train", 0, request -> new LoopbackHttpServer.Response(200, request.path() + "\n"))) {
            SelfSignedCertificate.write(folder.resolve("cert.pem"), folder.resolve("key.pem"), "localhost");
            int clear = TrainingPorts.next();
            int tls = TrainingPorts.next();
            int tcp = TrainingPorts.next();
            int admin = TrainingPorts.next();
            Path file = folder.resolve("front.yaml");
            Files.writeString(file, configuration(clear, tls, tcp, admin, backend.port()));
            String[] arguments = {"run", file.toString(), "--data", folder.toString()};
            var run = new FutureTask<>(() -> Main.commandLine(arguments).execute(arguments));
            Thread.ofPlatform().name("train-run").start(run);
            awaitAnswer(run, clear, "/\n");
            for (int i = 0; i < REQUESTS; i++) {
                ask(clear, i % 2 == 0 ? "/" : "/cart");
            }
            ask(clear, "/again");
            // Not /status: Jackson would add 6 MiB to every node.
            ask(admin, "/metrics");
            // A minimal configuration takes paths of its own.
            Files.writeString(file, """
                    drain: 1s
                    listeners: { web: { bind: "127.0.0.1:%d" } }
                    hosts: { "*": { routes: [{ respond: { status: 200, body: ok } }] } }
                    """.formatted(clear));
            Signals.raise("HUP");
            awaitAnswer(run, clear, "\r\n\r\nok");
            Signals.raise("TERM");
            return run.get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
        }
    }

    /** Writes the file of {@link #run} with ports that nothing listens on, and returns its path. */
    static Path writeUnservedConfiguration(Path folder) throws IOException, GeneralSecurityException {
        SelfSignedCertificate.write(folder.resolve("cert.pem"), folder.resolve("key.pem"), "localhost");
        return Files.writeString(folder.resolve("front.yaml"), configuration(8080, 8443, 8000, 9901, 9000));
    }

    private static String configuration(int clear, int tls, int layer4, int admin, int backend) {
        boolean passes = IoTransport.AUTO.servesLayer4();
        String listeners = """
                  tcp: { bind: "127.0.0.1:%d", protocol: tcp, pool: tcp }
                  udp: { bind: "127.0.0.1:%d", protocol: udp, pool: udp }
                """.formatted(layer4, layer4);
        String pools = """
                  tcp: { policy: maglev, endpoints: ["127.0.0.1:%d"] }
                  udp: { policy: maglev, endpoints: ["127.0.0.1:%d"] }
                """.formatted(backend, backend);
        return """
                sites: { here: {}, there: {} }
                drain: 1s
                admin: { bind: "127.0.0.1:%d" }
                listeners:
                  web: { bind: "127.0.0.1:%d", protocol: http, trusted-proxies: [10.0.0.0/8], timeouts: { idle: 30s } }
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
                      # Calls the TLS listener. An SSLSocket would add the JDK's TLS classes to the cache.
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

    /** Waits until a node's response ends with this text. */
    static void awaitAnswer(Future<?> node, int port, String end) throws IOException, InterruptedException {
        long deadlineNanos = System.nanoTime() + TIMEOUT.toNanos();
        while (true) {
            try {
                if (ask(port, "/").endsWith(end)) {
                    return;
                }
            } catch (IOException _) {
                // Not yet.
            }
            if (node.isDone() || deadlineNanos - System.nanoTime() <= 0) {
                throw new IOException("the node did not respond with " + end.strip() + " within " + TIMEOUT);
            }
            TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
        }
    }

    /** Sends one request on a new connection, and returns the whole response. */
    private static String ask(int port, String path) throws IOException {
        try (var connection = new Socket(InetAddress.getLoopbackAddress(), port)) {
            connection.setSoTimeout((int) TIMEOUT.toMillis());
            connection
                    .getOutputStream()
                    .write(("GET " + path + " HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\n\r\n")
                            .getBytes(ISO_8859_1));
            InputStream in = connection.getInputStream();
            return new String(in.readAllBytes(), ISO_8859_1);
        }
    }
}
