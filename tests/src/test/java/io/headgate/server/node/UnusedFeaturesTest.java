package io.headgate.server.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.server.testing.NodeProcess;
import io.headgate.testkit.FreePorts;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("system-node")
final class UnusedFeaturesTest {
    /** The subpackage {@code node} has the component and the status columns, which every node needs. */
    private static final Pattern OF_UNUSED_FEATURES = Pattern.compile(
            "(io[.]headgate[.](certificates|kubernetes|sql|pgwire|delivery|events|console|tracing|cache)(?![.]node[.])"
                    + "|io[.]headgate[.](dns[.]rollover|fleet[.]sealed)"
                    + "|io[.]headgate[.]proxy[.](quic|http3)|io[.]netty[.]handler[.]codec[.](quic|http3)"
                    + "|org[.](shredzone|bouncycastle|apache[.]kafka|commonmark|projectnessie))[.].*");

    /** The few types that appear in the signatures of classes that every node has. */
    private static final Set<String> IN_SIGNATURES = Set.of(
            "io.headgate.kubernetes.client.KubeconfigPolicy",
            "io.headgate.kubernetes.client.KubeconfigPolicy$Unrestricted",
            "io.headgate.cache.purge.PurgeResult",
            "io.headgate.sql.session.SqlEngine",
            "io.headgate.sql.error.SqlException",
            "io.headgate.sql.spi.PriorityWork",
            "io.headgate.pgwire.CancelKey",
            "io.headgate.pgwire.PgAuthenticator",
            "io.headgate.pgwire.PgAuthenticator$AuthResult");

    @Test
    void aPlainProxyLoadsNoAcmeKubernetesSqlDeliveryQuicOrConsoleClasses(@TempDir Path directory) throws Exception {
        int web = FreePorts.next();
        int admin = FreePorts.next();
        Path file = Files.writeString(directory.resolve("front.yaml"), """
                admin: { bind: "127.0.0.1:%d" }
                listeners: { web: { bind: "127.0.0.1:%d" } }
                hosts: { "*": { routes: [{ pool: app, rewrite: { path: /metrics } }] } }
                pools: { app: { endpoints: ["127.0.0.1:%d"] } }
                """.formatted(admin, web, admin));
        Path log = directory.resolve("classes");
        try (var node = new NodeProcess(
                directory,
                Map.of("JAVA_TOOL_OPTIONS", "-Xlog:class+load:file=" + log + ":none"),
                List.of("run", file.toString(), "--data", directory + "/data"))) {
            node.await("ready:");
            try (var metrics = URI.create("http://127.0.0.1:" + web).toURL().openStream()) {
                assertThat(new String(metrics.readAllBytes(), StandardCharsets.UTF_8))
                        .contains("headgate_ready 1");
            }

            List<String> classes = Files.readAllLines(log).stream()
                    .map(line -> line.split(" ", 2)[0])
                    .toList();
            assertThat(classes).contains("io.headgate.proxy.Proxy").doesNotContain("io.headgate.node.warmup.WarmUp");
            assertThat(classes.stream().filter(OF_UNUSED_FEATURES.asMatchPredicate()))
                    .isSubsetOf(IN_SIGNATURES);
            // Throws if the node has the UDP port of its listener.
            new DatagramSocket(web, InetAddress.ofLiteral("127.0.0.1")).close();
        }
    }
}
