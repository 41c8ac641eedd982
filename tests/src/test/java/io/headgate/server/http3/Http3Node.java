package io.headgate.server.http3;

import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.server.http3.ContentBackend.PacedDownload;
import io.headgate.server.testing.NodeProcess;
import io.headgate.testkit.Await;
import io.headgate.testkit.FreePorts;
import io.headgate.testkit.OpenSslCa;
import io.headgate.testkit.UdpForwarder;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.jspecify.annotations.Nullable;

/** A node that serves HTTP/3 in its own process, with its files, its backend and the clients that a test starts. */
final class Http3Node implements AutoCloseable {
    static final String HOST = "h3.test";

    /** Sends all requests to the backend. */
    static final String PLAIN_HOSTS = "hosts: { \"*\": { routes: [{ pool: app }] } }";

    final Path directory;
    final OpenSslCa ca;
    final OpenSslCa identity;
    final ContentBackend backend = new ContentBackend();
    final int port = FreePorts.next();

    /** The port of a listener that has so few connections that it sends every client a Retry packet. */
    final int retryPort = FreePorts.next();

    private final int adminPort = FreePorts.next();
    private final HttpClient admin = HttpClient.newHttpClient();
    private final Queue<ClientProgram> clients = new ConcurrentLinkedQueue<>();
    private @Nullable NodeProcess process;

    /** Creates everything but the process. The file {@code content} has the backend's content. */
    Http3Node(Path directory) throws IOException {
        this.directory = directory;
        ca = OpenSslCa.selfSigned(directory, "ca", OpenSslCa.CA, "keyUsage=keyCertSign");
        identity = ca.issue("server", "subjectAltName=DNS:" + HOST + ",DNS:mtls.test");
        ca.issueWithKey("ed25519", "edwards", "subjectAltName=DNS:edwards.test");
        Files.write(directory.resolve("content"), ContentBackend.CONTENT);
        configure(PLAIN_HOSTS);
    }

    /** Replaces the configuration file. {@code rest} follows the pool {@code app}, so it can start with more pools. */
    void configure(String rest) throws IOException {
        configure("10m", rest);
    }

    void configure(String headTimeout, String rest) throws IOException {
        Path next = Files.writeString(directory.resolve("next.yaml"), """
                admin: { bind: "127.0.0.1:%d" }
                drain: 10m
                listeners:
                  web:
                    bind: "127.0.0.1:%d"
                    protocol: https
                    http3: true
                    certificates: [{ cert: server.pem, key: server.key }, { cert: edwards.pem, key: edwards.key }]
                    timeouts: { head: %s }
                  retry:
                    bind: "127.0.0.1:%d"
                    protocol: https
                    http3: true
                    certificates: [{ cert: server.pem, key: server.key }]
                    limits: { connections: 3 }
                pools:
                  app: { endpoints: ["127.0.0.1:%d"] }
                %s
                """.formatted(
                        adminPort, port, headTimeout, retryPort, backend.port(), rest));
        Files.move(next, directory.resolve("headgate.yaml"), StandardCopyOption.ATOMIC_MOVE);
    }

    /** Sets the number of workers of later processes, which start one for each processor. */
    void useWorkers(int workers) throws IOException {
        Files.writeString(directory.resolve("java-options"), "-XX:ActiveProcessorCount=" + workers);
    }

    /** Kills the process if there is one, starts another with four workers, and waits until it is ready. */
    NodeProcess start(String... javaOptions) throws Exception {
        if (process != null) {
            process.close();
            Files.delete(directory.resolve("log"));
        }
        useWorkers(4);
        String options = "-XX:VMOptionsFile=" + directory.resolve("java-options") + " " + String.join(" ", javaOptions);
        process = new NodeProcess(
                directory,
                Map.of("JAVA_TOOL_OPTIONS", options),
                List.of("run", directory + "/headgate.yaml", "--data", directory + "/data"));
        NodeProcess started = process;
        Await.until(
                Await.LIMIT.multipliedBy(6),
                started::said,
                () -> started.said().contains("ready:") || !started.now().isAlive());
        if (!started.now().isAlive()) {
            throw new AssertionError(started.said());
        }
        return started;
    }

    NodeProcess process() {
        return Objects.requireNonNull(process);
    }

    String admin(String path) throws IOException, InterruptedException {
        var request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + adminPort + path));
        return admin.send(request.build(), BodyHandlers.ofString()).body();
    }

    /** Returns the sum of a metric's series. */
    long metric(String name) throws IOException, InterruptedException {
        return admin("/metrics")
                .lines()
                .filter(line -> line.startsWith(name + "{") || line.startsWith(name + " "))
                .map(line -> (long) Double.parseDouble(line.substring(line.lastIndexOf(' ') + 1)))
                .reduce(Long::sum)
                .orElseThrow(() -> new AssertionError("no metric " + name));
    }

    long migrations() throws IOException, InterruptedException {
        return metric("headgate_listener_quic_migrations_total");
    }

    /** Waits until the node has counted more migrations than {@code before}. */
    void awaitMigrationAfter(long before) throws Exception {
        Await.until("a migration", () -> migrations() > before);
    }

    /** Starts a NAT gateway to a loopback port, which drops packets with the probability {@code loss}. */
    static UdpForwarder gatewayTo(int port, double loss) throws IOException {
        return new UdpForwarder(new InetSocketAddress(InetAddress.getLoopbackAddress(), port), loss);
    }

    static String url(String path) {
        return "https://" + HOST + path;
    }

    /** Starts curl, which connects to a loopback port whatever the URL, and does not fall back to TCP. */
    ClientProgram curl(int to, String... arguments) throws IOException {
        return client(
                "curl-http3 -q -sS --connect-timeout 20 --http3-only --noproxy * --cacert ca.pem"
                        + " --connect-to ::127.0.0.1:" + to,
                arguments);
    }

    /** Starts ngtcp2's client. It saves each response under the last segment of its path, in {@link #saved}. */
    ClientProgram gtlsclient(int to, String... arguments) throws IOException {
        return client(
                "gtlsclient --no-quic-dump --no-http-dump --exit-on-all-streams-close --download=saved --sni=" + HOST
                        + " 127.0.0.1 " + to,
                arguments);
    }

    /** Returns a file that a client has written to the directory {@code saved}, and deletes it. */
    byte[] saved(String name) throws IOException {
        Path file = directory.resolve("saved").resolve(name);
        byte[] bytes = Files.readAllBytes(file);
        Files.delete(file);
        return bytes;
    }

    void assertSavedContent(String name) throws IOException {
        assertThat(Arrays.mismatch(saved(name), ContentBackend.CONTENT))
                .as("the first byte that differs")
                .isEqualTo(-1);
    }

    private ClientProgram client(String start, String... arguments) throws IOException {
        Files.createDirectories(directory.resolve("saved"));
        List<String> command = new ArrayList<>(List.of(start.split(" ", -1)));
        command.addAll(List.of(arguments));
        var client = new ClientProgram(directory, command);
        clients.add(client);
        return client;
    }

    /** Waits until the backend has begun to send a download that {@code client} requests. */
    static void awaitStart(PacedDownload download, ClientProgram client) throws Exception {
        Await.until(client::toString, download::hasStarted);
    }

    @Override
    public void close() {
        clients.forEach(ClientProgram::close);
        if (process != null) {
            process.close();
        }
        admin.shutdownNow();
        backend.close();
    }
}
