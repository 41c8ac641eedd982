package io.headgate.server.pool;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.server.testing.NodeProcess;
import io.headgate.testkit.Await;
import io.headgate.testkit.Counterparts;
import io.headgate.testkit.FreePorts;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/** Gives Headgate with 32 workers and HAProxy with 32 threads the same limits, and expects the same results. */
@Tag("system-proxy")
final class HaproxyLimitsTest {
    private static final int CLIENTS = 48;
    private static final int LIMIT = 4;

    private static final String HEADGATE = """
            admin: { bind: "$admin" }
            listeners:
              web: { bind: "$web" }
              tcp: { bind: "$tcp", protocol: tcp, pool: relayed }
            hosts:
              "*":
                routes:
                  - { match: { path: /burst }, pool: burst }
                  - { match: { path: /ordered }, pool: ordered }
                  - { match: { path: /streams }, pool: streams }
                  - { match: { path: /ejecting }, pool: ejecting }
            pools:
              burst: { endpoints: ["$burst"], limits: { connections: 4, pending: 44 }, timeouts: { connect: 5m } }
              ordered: { endpoints: ["$ordered"], limits: { connections: 4 }, timeouts: { connect: 5m } }
              relayed: { endpoints: ["$relayed"], limits: { connections: 64 }, timeouts: { connect: 5m } }
              streams: { endpoints: ["$streams"], timeouts: { connect: 5m } }
              ejecting:
                endpoints: ["$healthy", "$failing"]
                policy: round-robin
                ejection: { consecutive-failures: 5, base: 1h }
            """;

    private static final String HAPROXY = """
            global
                nbthread 32
                maxconn 300
            defaults
                mode http
                timeout connect 5m
                timeout client 5m
                timeout server 5m
            frontend web
                bind $web
                use_backend %[path,field(2,/)]
            frontend admin
                bind $admin
                http-request return hdr burst %[queue(burst)] hdr ordered %[queue(ordered)]
            backend burst
                # maxqueue would redispatch requests, not reject them.
                http-request deny deny_status 503 if { queue ge 44 }
                server one $burst maxconn 4
            backend ordered
                server one $ordered maxconn 4
            listen relayed
                mode tcp
                bind $tcp
                server one $relayed maxconn 64
            backend streams
                server one $streams maxconn 1000
            backend ejecting
                balance roundrobin
                # observe requires active checks. The interval keeps them from reviving the server.
                default-server check inter 1h observe layer7 error-limit 5 on-error mark-down
                server healthy $healthy
                server failing $failing
            """;

    @Nested
    final class Headgate extends Scenarios {
        Headgate() throws IOException {}

        @BeforeAll
        void start(@TempDir Path home) throws Exception {
            String file = write(home.resolve("front.yaml"), HEADGATE);
            List<String> run = List.of("run", file, "--workers=32", "--data=" + home.resolve("data"));
            closeLater(new NodeProcess(home, Map.of(), run)).await("ready:");
        }

        @Override
        String queueLengthPrefix(String pool) {
            return "headgate_endpoint_requests_pending\\{.*pool=\"" + pool + "\".*";
        }
    }

    @Nested
    final class Haproxy extends Scenarios {
        Haproxy() throws IOException {}

        @BeforeAll
        void start(@TempDir Path home) throws Exception {
            Counterparts.require("haproxy");
            Path log = home.resolve("log");
            Process process = new ProcessBuilder("haproxy", "-db", "-f", write(home.resolve("haproxy.cfg"), HAPROXY))
                    .redirectErrorStream(true)
                    .redirectOutput(log.toFile())
                    .start();
            closeLater(() -> process.destroyForcibly().waitFor());
            Await.until("HAProxy to start", () -> !process.isAlive() || responds());
            if (!process.isAlive()) {
                String output = Files.readString(log);
                Assumptions.assumeFalse(output.matches("(?s).*ALERT[^\n]*nbthread.*"), output);
                throw new AssertionError(output);
            }
        }

        private boolean responds() throws IOException {
            try {
                return !metrics().isEmpty();
            } catch (ConnectException _) {
                return false;
            }
        }

        @Override
        String queueLengthPrefix(String pool) {
            return pool + ":";
        }
    }

    /** The tests share one process of the proxy, and each has its own pool. */
    @TestInstance(TestInstance.Lifecycle.PER_CLASS)
    abstract static class Scenarios {
        private final List<AutoCloseable> resources = new ArrayList<>();
        private final int adminPort = FreePorts.next();
        private final int webPort = FreePorts.next();
        private final int tcpPort = FreePorts.next();
        private final GatedEndpoint burst = closeLater(new GatedEndpoint());
        private final GatedEndpoint ordered = closeLater(new GatedEndpoint());
        private final GatedEndpoint relayed = closeLater(new GatedEndpoint());
        private final GatedEndpoint streams = closeLater(new GatedEndpoint());
        private final StubEndpoint healthy = closeLater(StubEndpoint.tcp(StubEndpoint.saying("")));
        private final StubEndpoint failing =
                closeLater(StubEndpoint.tcp(StubEndpoint.http(_ -> StubEndpoint.response(500, ""))));

        Scenarios() throws IOException {}

        /** Returns a regular expression for the text before a pool's queue length in {@link #metrics}. */
        abstract String queueLengthPrefix(String pool);

        @Test
        void aBurstFillsTheLimitAndTheQueueAndIsServed() throws Exception {
            List<Socket> clients = sendFromAll(webPort, "/burst");
            burst.awaitInFlight(LIMIT);
            awaitQueued("burst", CLIENTS - LIMIT);
            assertThat(status(send(webPort, "/burst"))).as("beyond the queue").isEqualTo(503);

            burst.release(CLIENTS);

            assertThat(clients).extracting(Scenarios::status).containsOnly(200);
            assertThat(burst.peakInFlight()).isEqualTo(LIMIT);
        }

        @Test
        void queuedRequestsAreServedInTheOrderOfArrival() throws Exception {
            List<Socket> clients = new ArrayList<>();
            for (int i = 0; i < LIMIT; i++) {
                clients.add(send(webPort, "/ordered/" + i));
                ordered.expect("/ordered/" + i);
            }
            for (int i = LIMIT; i < CLIENTS; i++) {
                clients.add(send(webPort, "/ordered/" + i));
                awaitQueued("ordered", clients.size() - LIMIT);
            }

            for (int i = LIMIT; i < CLIENTS; i++) {
                ordered.release(1);
                ordered.expect("/ordered/" + i);
            }
            ordered.release(LIMIT);
            assertThat(clients).extracting(Scenarios::status).containsOnly(200);
        }

        @Test
        void noTcpConnectionBelowTheLimitIsReset() throws Exception {
            List<Socket> clients = sendFromAll(tcpPort, "/");
            relayed.awaitInFlight(CLIENTS);
            relayed.release(CLIENTS);
            assertThat(clients).extracting(Scenarios::status).containsOnly(200);
        }

        @Test
        void fiveErrorsEjectAnEndpoint() throws Exception {
            List<Integer> statuses = new ArrayList<>();
            for (int i = 0; i < CLIENTS; i++) {
                statuses.add(status(send(webPort, "/ejecting")));
            }
            assertThat(statuses)
                    .filteredOn(status -> status != 200)
                    .containsOnly(500)
                    .hasSize(5);
        }

        @Test
        void oneHttp2ClientHasAHundredRequestsInFlight() throws Exception {
            Counterparts.require("h2load");
            Process client = new ProcessBuilder(
                            "h2load", "-c1", "-m100", "-n100", "http://127.0.0.1:" + webPort + "/streams")
                    .redirectErrorStream(true)
                    .start();
            closeLater(client::destroyForcibly);
            streams.awaitInFlight(100);
            streams.release(100);
            assertThat(client.getInputStream()).asString(ISO_8859_1).contains("status codes: 100 2xx");
        }

        /** Writes a configuration with the addresses filled in, and returns its path. */
        final String write(Path file, String template) throws IOException {
            String text = template.replace("$admin", "127.0.0.1:" + adminPort)
                    .replace("$web", "127.0.0.1:" + webPort)
                    .replace("$tcp", "127.0.0.1:" + tcpPort)
                    .replace("$burst", burst.address())
                    .replace("$ordered", ordered.address())
                    .replace("$relayed", relayed.address())
                    .replace("$streams", streams.address())
                    .replace("$healthy", healthy.address)
                    .replace("$failing", failing.address);
            return Files.writeString(file, text).toString();
        }

        final String metrics() throws IOException {
            return ConfiguredProxy.readAll(send(adminPort, "/metrics"));
        }

        private void awaitQueued(String pool, int requests) throws Exception {
            Pattern line = Pattern.compile("(?m)^" + queueLengthPrefix(pool) + " " + requests + "(\\.0)?$");
            Await.until(
                    requests + " queued requests", () -> line.matcher(metrics()).find());
        }

        private List<Socket> sendFromAll(int port, String path) throws IOException {
            List<Socket> clients = new ArrayList<>();
            for (int i = 0; i < CLIENTS; i++) {
                clients.add(send(port, path));
            }
            return clients;
        }

        private Socket send(int port, String path) throws IOException {
            Socket socket = closeLater(new Socket(InetAddress.getLoopbackAddress(), port));
            socket.setSoTimeout((int) Await.LIMIT.toMillis());
            String head = "GET " + path + " HTTP/1.1\r\nHost: 127.0.0.1\r\nConnection: close\r\n\r\n";
            socket.getOutputStream().write(head.getBytes(ISO_8859_1));
            return socket;
        }

        private static int status(Socket client) throws IOException {
            try (client) {
                return Integer.parseInt(
                        StubEndpoint.readHead(client.getInputStream()).split(" ", 3)[1]);
            }
        }

        final <T extends AutoCloseable> T closeLater(T resource) {
            resources.add(resource);
            return resource;
        }

        @AfterAll
        void closeResources() throws Exception {
            for (AutoCloseable resource : resources.reversed()) {
                resource.close();
            }
        }
    }
}
