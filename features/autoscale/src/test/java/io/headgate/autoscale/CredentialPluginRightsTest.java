package io.headgate.autoscale;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import io.headgate.apiclient.ApiCredentials;
import io.headgate.configuration.file.AllowedDirectories;
import io.headgate.fleet.store.StoreAddress;
import io.headgate.kubernetes.client.Kubeconfig;
import io.headgate.kubernetes.client.KubernetesAccess;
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
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Checks that {@code node.files} applies to the plugins and files in a kubeconfig. No plugin is run. */
final class CredentialPluginRightsTest {
    private static final StoreAddress STORE = _ -> {
        throw new IOException("not used");
    };

    @TempDir
    Path directory;

    private void read(String command, @Nullable StoreAddress store, @Nullable AllowedDirectories allowed)
            throws IOException {
        read("", "exec: { apiVersion: client.authentication.k8s.io/v1, command: " + command + " }", store, allowed);
    }

    private KubernetesAccess read(
            String cluster, String user, @Nullable StoreAddress store, @Nullable AllowedDirectories allowed)
            throws IOException {
        Path kubeconfig = Files.writeString(directory.resolve("cluster.yaml"), """
                current-context: c
                contexts: [{ name: c, context: { cluster: c, user: u } }]
                clusters: [{ name: c, cluster: { server: "https://api.example", %s } }]
                users: [{ name: u, user: { %s } }]
                """.formatted(cluster, user));
        var environment = new Autoscaler.Environment(
                "node",
                store,
                InetAddress.getLoopbackAddress(),
                directory,
                directory,
                "node",
                /* waits= */ false,
                new EventLog(InstantSource.system()),
                _ -> Map.of(),
                () -> {},
                () -> allowed);
        return Kubeconfig.read(kubeconfig, null, environment.kubeconfigPolicy());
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

    @ParameterizedTest
    @CsvSource({
        "'certificate-authority: %s', ''",
        "'', 'client-certificate: %s'",
        "'', 'client-key: %s'",
        "'', 'tokenFile: %s'"
    })
    void aSharedConfigurationReadsFilesOnlyFromNodeFiles(String cluster, String user) throws IOException {
        Path keys = Files.createDirectory(directory.resolve("keys"));
        Files.createSymbolicLink(keys.resolve("link"), Files.createFile(directory.resolve("outside")));
        var allowed = new AllowedDirectories(List.of(keys), "node.yaml");
        read(cluster.formatted("keys/file"), user.formatted("keys/file"), STORE, allowed);
        for (String file : List.of("outside", "keys/../outside", "keys/link")) {
            assertThatIOException()
                    .isThrownBy(() -> read(cluster.formatted(file), user.formatted(file), STORE, allowed))
                    .withMessageContaining("node.files");
            read(cluster.formatted(file), user.formatted(file), STORE, /* allowed= */ null);
            read(cluster.formatted(file), user.formatted(file), /* store= */ null, allowed);
        }
    }

    @Test
    void aTokenFileIsCheckedBeforeEachRead() throws Exception {
        Path keys = Files.createDirectory(directory.resolve("keys"));
        Path token = Files.writeString(keys.resolve("token"), "inside");
        var allowed = new AllowedDirectories(List.of(keys), "node.yaml");
        ApiCredentials credentials =
                read("", "tokenFile: keys/token", STORE, allowed).credentials();
        assertThat(credentials.current().authorization()).isEqualTo("Bearer inside");

        Files.delete(token);
        Files.createSymbolicLink(token, Files.writeString(directory.resolve("outside"), "outside"));
        assertThatIOException().isThrownBy(credentials::current).withMessageContaining("node.files");
    }
}
