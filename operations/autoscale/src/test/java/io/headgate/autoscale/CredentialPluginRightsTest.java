package io.headgate.autoscale;

import static org.assertj.core.api.Assertions.assertThatIOException;

import io.headgate.configuration.file.AllowedDirectories;
import io.headgate.kubernetes.client.Kubeconfig;
import io.headgate.telemetry.EventLog;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks that the rule for programs also applies to the credential plugins in a kubeconfig. No plugin is run. */
final class CredentialPluginRightsTest {
    private static final Autoscaler.SharedStore STORE = () -> {
        throw new IOException("not used");
    };

    @TempDir
    Path directory;

    private void read(String command, Autoscaler.@Nullable SharedStore store, @Nullable AllowedDirectories allowed)
            throws IOException {
        Path kubeconfig = Files.writeString(directory.resolve("cluster.yaml"), """
                current-context: c
                contexts: [{ name: c, context: { cluster: c, user: u } }]
                clusters: [{ name: c, cluster: { server: "https://api.example" } }]
                users: [{ name: u, user: { exec: { apiVersion: client.authentication.k8s.io/v1, command: %s } } }]
                """.formatted(command));
        var environment = new Autoscaler.Environment(
                "node",
                store,
                InetAddress.getLoopbackAddress(),
                directory,
                directory,
                /* waits= */ false,
                new EventLog(InstantSource.system()),
                _ -> Map.of(),
                () -> {},
                () -> allowed);
        Kubeconfig.read(kubeconfig, null, environment.pluginPolicy());
    }

    @Test
    void aNodesOwnConfigurationMayUseAnyPlugin() throws IOException {
        read("login", /* store= */ null, /* allowed= */ null);
    }

    @Test
    void aSharedConfigurationUsesPluginsOnlyFromNodeFiles() throws IOException {
        Path bin = Files.createDirectory(directory.resolve("bin"));
        Files.createSymbolicLink(bin.resolve("link"), Files.createFile(directory.resolve("outside")));
        var allowed = new AllowedDirectories(List.of(bin), "node.yaml");
        read("bin/login", STORE, allowed);
        for (String command : List.of("login", "bin/../outside", "bin/link")) {
            assertThatIOException()
                    .isThrownBy(() -> read(command, STORE, allowed))
                    .withMessageContaining("node.files");
        }
        assertThatIOException()
                .isThrownBy(() -> read("bin/login", STORE, /* allowed= */ null))
                .withMessageContaining("node.files");
    }
}
