package io.headgate.server.traffic;

import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.base.task.TaskStatus;
import io.headgate.server.testing.RunningProxy;
import io.headgate.testkit.Await;
import io.headgate.testkit.FreePorts;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class DnsTaskTest {
    @Test
    void theTaskIsListedOnlyWhileDnsIsConfigured(@TempDir Path directory) throws Exception {
        String http = """
        listeners: { web: { bind: "127.0.0.1:%d" } }
        hosts: { "*": { routes: [{ respond: { body: ok } }] } }
        """.formatted(FreePorts.next());
        String dns = """
        dns:
          bind: ["127.0.0.1:%d"]
          zones: { example.com: { name-servers: [ns1], records: { ns1: { A: ["192.0.2.53"] } } } }
        """.formatted(FreePorts.next());
        Path file = Files.writeString(directory.resolve("headgate.yaml"), http + dns);
        try (var node = new RunningProxy(file, directory)) {
            node.dns().followWriters(Map.of());
            assertThat(node.tasks().status()).extracting(TaskStatus::name).containsExactly("dns-sites");
            Files.writeString(file, http);
            assertThat(node.configuration().load()).isTrue();
            Await.until("the task to end", () -> node.tasks().status().isEmpty());
        }
    }
}
