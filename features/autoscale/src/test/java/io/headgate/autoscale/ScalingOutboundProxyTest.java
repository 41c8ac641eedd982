package io.headgate.autoscale;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import io.headgate.apiclient.ApiCredentials;
import io.headgate.apiclient.OutboundProxy;
import io.headgate.apiclient.OutboundProxySource;
import io.headgate.apiclient.RemoteApiTls;
import io.headgate.autoscale.actuator.KubernetesClusters;
import io.headgate.autoscale.actuator.ReplicaCountAdjuster;
import io.headgate.autoscale.control.ConfiguredPrometheusSource;
import io.headgate.autoscale.control.ScalingPlan;
import io.headgate.autoscale.control.ScalingPlans;
import io.headgate.autoscale.metrics.UsageReading;
import io.headgate.base.task.TaskSupervisor;
import io.headgate.configuration.model.ScalingConfig.Actuator.Kubernetes;
import io.headgate.kubernetes.client.KubeconfigPolicy;
import io.headgate.testkit.OpenSslCa;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that the autoscaler's clients reach HTTPS servers through a CONNECT tunnel of the outbound proxy. */
@Tag("slow")
final class ScalingOutboundProxyTest {
    private static final InetAddress LOOPBACK = InetAddress.ofLiteral("127.0.0.1");

    @AutoClose
    private final ServerSocket listener = new ServerSocket(0, 0, LOOPBACK);

    private final OutboundProxySource proxy = () -> Optional.of(new OutboundProxy(
            URI.create("http://127.0.0.1:" + listener.getLocalPort()), new ApiCredentials.Anonymous(), _ -> false));
    private final List<String> proxyRequests = new CopyOnWriteArrayList<>();
    private final HttpsServer origin = HttpsServer.create(new InetSocketAddress(LOOPBACK, 0), 0);
    private final String address = "127.0.0.1:" + origin.getAddress().getPort();
    private final Path directory;

    ScalingOutboundProxyTest(@TempDir Path directory) throws IOException {
        this.directory = directory;
    }

    private void serve(String path, String json) throws IOException {
        OpenSslCa own = OpenSslCa.selfSigned(directory, "origin", "subjectAltName=IP:127.0.0.1");
        RemoteApiTls tls = RemoteApiTls.ofFiles(own.certificate(), own.certificate(), own.key());
        origin.setHttpsConfigurator(new HttpsConfigurator(tls.context().make()));
        origin.createContext(path, exchange -> {
            try (exchange) {
                exchange.getRequestBody().readAllBytes();
                exchange.getResponseHeaders().add("Content-Type", "application/json");
                exchange.sendResponseHeaders(200, 0);
                exchange.getResponseBody().write(json.getBytes(UTF_8));
            }
        });
        origin.start();
        Thread.ofVirtual().start(this::tunnel);
    }

    /** Serves one CONNECT request, and relays its connection to the origin. */
    private void tunnel() {
        try (Socket client = listener.accept();
                var server = new Socket(LOOPBACK, origin.getAddress().getPort())) {
            Thread.ofVirtual().start(this::tunnel);
            var in = new DataInputStream(client.getInputStream());
            var head = new StringBuilder();
            while (head.indexOf("\r\n\r\n") < 0) {
                head.append((char) in.readUnsignedByte());
            }
            proxyRequests.add(head.substring(0, head.indexOf(" HTTP/")));
            client.getOutputStream().write("HTTP/1.1 200 OK\r\n\r\n".getBytes(UTF_8));
            Thread.ofVirtual().start(() -> copy(server, client));
            copy(client, server);
        } catch (IOException _) {
            // The listener or the connection is closed.
        }
    }

    private static void copy(Socket from, Socket to) {
        try (to) {
            from.getInputStream().transferTo(to.getOutputStream());
        } catch (IOException _) {
            // The other direction has closed the socket.
        }
    }

    @AfterEach
    void stopOrigin() {
        origin.stop(0);
    }

    @Test
    void prometheusIsQueriedThroughTheTunnel() throws Exception {
        serve("/api/v1/query_range", """
                {"status": "success", "data": {"result": [{"metric": {"pod": "a"}, "values": [[180, "3"]]}]}}""");
        ScalingPlan plan = ScalingPlans.of("max-replicas: 9, replica: { cpu: 2 }, metrics: { prometheus: 'https://"
                + address + "', ca: " + directory.resolve("origin.pem")
                + ", cpu: cores, label: pod }, actuator: { exec: { command: [resize] } }");
        try (var source = new ConfiguredPrometheusSource(
                Objects.requireNonNull(plan.config().metrics()), directory, proxy)) {
            UsageReading reading = source.read(Instant.EPOCH, Instant.ofEpochSecond(180));
            assertThat(reading.problems()).isEmpty();
            assertThat(reading.samples())
                    .extracting(sample -> sample.replica() + " " + sample.amount())
                    .containsOnly("a 3.0");
        }
        assertThat(proxyRequests).containsOnly("CONNECT " + address);
    }

    @Test
    void kubernetesIsQueriedThroughTheTunnel() throws Exception {
        serve("/apis/apps/v1/namespaces/shop/deployments/api/scale", "{\"spec\": {\"replicas\": 7}}");
        Path kubeconfig = Files.writeString(directory.resolve("cluster.yaml"), """
                current-context: test
                contexts: [{ name: test, context: { cluster: test, namespace: shop } }]
                clusters: [{ name: test, cluster: { server: "https://%s", certificate-authority: origin.pem } }]
                """.formatted(address));
        ScalingPlan plan = ScalingPlans.of("max-replicas: 9, replica: { requests: 5 }, "
                + "actuator: { kubernetes: { deployment: api, kubeconfig: " + kubeconfig + " } }");
        try (var clusters = new KubernetesClusters(
                directory, new KubeconfigPolicy.Unrestricted(), new TaskSupervisor(), proxy, () -> {}, _ -> {})) {
            var adjuster = new ReplicaCountAdjuster((Kubernetes) plan.config().actuator(), clusters);
            assertThat(adjuster.observe().size()).isEqualTo(7);
        }
        assertThat(proxyRequests).containsOnly("CONNECT " + address);
    }
}
