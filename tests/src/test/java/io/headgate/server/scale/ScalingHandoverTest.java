package io.headgate.server.scale;

import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.kubernetes.testing.FakeApiServer;
import io.headgate.server.testing.NodeProcess;
import io.headgate.testkit.Await;
import io.headgate.testkit.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the handover of a node with a Kubernetes pool that serves and a local pool that is starting. */
@Tag("system-scale")
class ScalingHandoverTest {
    private final int web = FreePorts.next();
    private final int admin = FreePorts.next();

    @TempDir
    Path directory;

    @Test
    void theNewProcessStartsWithThePods() throws Exception {
        try (var api = new FakeApiServer("shop");
                NodeProcess node = start(api)) {
            node.await("ready:");
            NodeProcess.Answer answer = node.handOver();
            assertThat(answer.exitCode()).as(answer.err() + node.said()).isZero();

            node.awaitEndOfThoseBefore();
            Await.until(node::said, () -> readyEvents(node).size() == 2);
            // The pod, but not the replica that is still starting.
            assertThat(readyEvents(node).getLast()).contains(" 1 endpoint;");
            node.stop();
            node.now().onExit().join();
        }
    }

    private static List<String> readyEvents(NodeProcess node) {
        return node.said().lines().filter(line -> line.contains(" ready: ")).toList();
    }

    private NodeProcess start(FakeApiServer api) throws IOException {
        api.kubeconfig(directory);
        // One pod, to which no request is sent.
        api.put("/apis/discovery.k8s.io/v1/namespaces/shop/endpointslices/api-1", """
                {"metadata": {"namespace": "shop", "labels": {"kubernetes.io/service-name": "api"}},
                 "addressType": "IPv4", "ports": [{"port": 8080, "protocol": "TCP"}],
                 "endpoints": [{"addresses": ["192.0.2.1"], "conditions": {"ready": true},
                                "targetRef": {"kind": "Pod", "name": "api-1"}}]}""");
        Path file = Files.writeString(directory.resolve("headgate.yaml"), """
                drain: 5m
                admin: { bind: "127.0.0.1:%d" }
                listeners: { web: { bind: "127.0.0.1:%d" } }
                hosts:
                  api.example: { routes: [{ pool: api }] }
                  "*": { routes: [{ pool: slow }] }
                pools: { api: { endpoints: [] }, slow: { endpoints: [] } }
                scaling:
                  api:
                    pool: api
                    max-replicas: 4
                    replica: { requests: 16 }
                    actuator: { kubernetes: { deployment: api, service: api, kubeconfig: cluster.yaml } }
                  slow:
                    pool: slow
                    max-replicas: 1
                    replica: { requests: 16 }
                    actuator: { local: { command: [sleep, "300"] } }
                """.formatted(admin, web));
        String data = directory.resolve("data").toString();
        return new NodeProcess(directory, Map.of(), List.of("run", file.toString(), "--workers", "1", "--data", data));
    }
}
