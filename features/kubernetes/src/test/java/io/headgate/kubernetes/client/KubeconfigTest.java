package io.headgate.kubernetes.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsExchange;
import com.sun.net.httpserver.HttpsParameters;
import com.sun.net.httpserver.HttpsServer;
import io.headgate.apiclient.ApiCredentials;
import io.headgate.pki.CertifiedKey;
import io.headgate.pki.JdkClientTls;
import io.headgate.pki.PemFile;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.Map;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import javax.net.ssl.SSLPeerUnverifiedException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.node.JsonNodeFactory;

final class KubeconfigTest {
    static final Path LOCALHOST =
            Path.of("../../platform/api-client/src/test/resources/io/headgate/apiclient/localhost.pem");
    private static final KubeconfigPolicy ANY = new KubeconfigPolicy.Unrestricted();

    @TempDir
    Path folder;

    /** Writes a kubeconfig as kubectl and kind do. */
    private Path config(int port) throws IOException {
        byte[] pem = Files.readAllBytes(LOCALHOST);
        Files.write(folder.resolve("localhost.pem"), pem);
        return Files.writeString(folder.resolve("config"), """
                apiVersion: v1
                kind: Config
                preferences: {}
                current-context: kind
                contexts:
                - name: kind
                  context: { cluster: kind, user: by-certificate, namespace: shop }
                - name: other
                  context:
                    cluster: kind
                    user: by-token
                - name: strange
                  context: { cluster: kind, user: strange }
                - name: plugin
                  context: { cluster: kind, user: by-plugin }
                clusters:
                - name: kind
                  cluster:
                    server: https://localhost:%1$d
                    certificate-authority-data: %2$s
                users:
                - name: by-certificate
                  user:
                    client-certificate-data: %2$s
                    client-key: localhost.pem
                - name: by-token
                  user: { token: "abc.def" }
                - name: strange
                  user: { auth-provider: { name: oidc } }
                - name: by-plugin
                  user: { exec: { apiVersion: client.authentication.k8s.io/v1, command: ./plugin } }
                """.formatted(
                        port, Base64.getEncoder().encodeToString(pem)));
    }

    @Test
    @Tag("slow")
    void aClusterIsReachedByCertificateTokenOrPlugin() throws Exception {
        BlockingQueue<String> seen = new ArrayBlockingQueue<>(10);
        HttpsServer server = HttpsServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.setHttpsConfigurator(
                new HttpsConfigurator(
                        JdkClientTls.context(PemFile.read(LOCALHOST), CertifiedKey.read(LOCALHOST, null))) {
                    @Override
                    public void configure(HttpsParameters parameters) {
                        var wanted = getSSLContext().getDefaultSSLParameters();
                        wanted.setWantClientAuth(true);
                        parameters.setSSLParameters(wanted);
                    }
                });
        server.createContext("/", exchange -> {
            boolean isCertified = false;
            try {
                isCertified = ((HttpsExchange) exchange).getSSLSession().getPeerCertificates().length > 0;
            } catch (SSLPeerUnverifiedException _) {
                // The client presented no certificate.
            }
            seen.add(isCertified + " " + exchange.getRequestHeaders().getFirst("Authorization"));
            exchange.getResponseHeaders().add("Content-Type", "application/json");
            exchange.sendResponseHeaders(200, 2);
            exchange.getResponseBody().write("{}".getBytes(StandardCharsets.US_ASCII));
            exchange.close();
        });
        server.start();
        try {
            Path config = config(server.getAddress().getPort());
            try (KubernetesClient byCertificate = KubernetesClient.of(Kubeconfig.read(config, null, ANY));
                    KubernetesClient byToken = KubernetesClient.of(Kubeconfig.read(config, "other", ANY))) {
                byCertificate.get("/version");
                byToken.get("/version");
                assertThat(byCertificate.namespace()).isEqualTo("shop");
                assertThat(byToken.namespace()).isEqualTo("default");
                assertThat(seen).containsExactly("true null", "false Bearer abc.def");
            }
            seen.clear();
            String pem = Files.readString(LOCALHOST);
            var response = JsonNodeFactory.instance.objectNode();
            response.put("apiVersion", "client.authentication.k8s.io/v1").put("kind", "ExecCredential");
            response.putObject("status").put("clientCertificateData", pem).put("clientKeyData", pem);
            ExecCredentialsTest.script(folder.resolve("plugin"), "cat <<'END'\n" + response + "\nEND");
            try (KubernetesClient byPlugin = KubernetesClient.of(Kubeconfig.read(config, "plugin", ANY))) {
                byPlugin.get("/version");
                assertThat(seen).containsExactly("true null");
            }
        } finally {
            server.stop(0);
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            current-context: kind | current-context: gone | \
                contexts: no entry named gone (expected: one of [kind, other, strange, plugin])
            current-context: kind | x: y | current-context is not set. Set it with kubectl config use-context.
            current-context: kind | current-context: strange | \
                auth-provider is not supported. Use client-certificate, token, tokenFile or exec instead.
            - name: kind | - name: [ | in YAML
            """)
    void aMissingOrUnsupportedEntryIsNamed(String old, String changed, String problem) throws IOException {
        Path config = config(1);
        Files.writeString(config, Files.readString(config).replace(old, changed));
        assertThatIOException()
                .isThrownBy(() -> Kubeconfig.read(config, null, ANY))
                .withMessageStartingWith(config + ": ")
                .withMessageContaining(problem);
    }

    @Test
    void serverVerificationCannotBeDisabled() throws IOException {
        Path config = config(1);
        Files.writeString(
                config,
                Files.readString(config)
                        .replace("    server: https", "    insecure-skip-tls-verify: true\n    server: https"));
        assertThatIOException()
                .isThrownBy(() -> Kubeconfig.read(config, null, ANY))
                .withMessageContaining("insecure-skip-tls-verify is not supported. Use certificate-authority instead.");
    }

    @Test
    void aMalformedServerIsAnOrdinaryError() throws IOException {
        Path config = config(1);
        Files.writeString(config, Files.readString(config).replace("server: https", "server: ftp"));

        assertThatIOException()
                .isThrownBy(() -> KubernetesClient.of(Kubeconfig.read(config, null, ANY)))
                .withMessageStartingWith("the address of the API server is \"ftp:");
    }

    @Test
    void aSyntaxErrorDoesNotQuoteTheFile() throws IOException {
        Path config = Files.writeString(folder.resolve("config"), "token: \"s3cret");
        assertThatIOException()
                .isThrownBy(() -> Kubeconfig.read(config, null, ANY))
                .withMessageNotContaining("s3cret");
    }

    @Test
    void theFilesInKubeconfigAreMergedAndTheFirstDefinitionWins() throws IOException {
        Path first =
                Files.writeString(Files.createDirectory(folder.resolve("mine")).resolve("config"), """
                current-context: other
                users: [{ name: by-token, user: { tokenFile: token } }]
                """);
        Map<String, String> environment = Map.of("KUBECONFIG", folder.resolve("gone") + ":" + first + ":" + config(7));
        KubernetesAccess access = KubernetesAccess.discover(null, environment, folder);
        assertThat(access.address()).isEqualTo("https://localhost:7");
        assertThat(access.credentials()).isEqualTo(new ApiCredentials.TokenFile(first.resolveSibling("token")));
    }

    @Test
    void aPodPrefersItsServiceAccountUnlessAContextIsNamed() throws IOException {
        Files.writeString(folder.resolve("token"), "t");
        Map<String, String> environment = Map.of(
                "KUBERNETES_SERVICE_HOST", "192.0.2.1", "KUBECONFIG", config(7).toString());
        assertThat(KubernetesAccess.discover(null, environment, folder).address())
                .isEqualTo("https://192.0.2.1:443");
        assertThat(KubernetesAccess.discover("kind", environment, folder).address())
                .isEqualTo("https://localhost:7");
        assertThatIOException()
                .isThrownBy(() -> KubernetesAccess.discover(null, Map.of("HOME", folder.toString()), folder))
                .withMessageContaining(folder + "/.kube/config does not exist");
    }

    @Test
    void aPodUsesItsServiceAccount() throws IOException {
        Map<String, String> environment =
                Map.of("KUBERNETES_SERVICE_HOST", "fd00::1", "KUBERNETES_SERVICE_PORT", "443");
        assertThatIOException()
                .isThrownBy(() -> KubernetesAccess.ofPod(environment, folder))
                .withMessageContaining(
                        "token does not exist. Run in a pod with a service account, or configure a kubeconfig.");
        Path token = Files.writeString(folder.resolve("token"), "t");
        Files.writeString(folder.resolve("namespace"), "shop");
        KubernetesAccess access = KubernetesAccess.ofPod(environment, folder);
        assertThat(access.address()).isEqualTo("https://[fd00::1]:443");
        assertThat(access.credentials()).isEqualTo(new ApiCredentials.TokenFile(token));
        assertThat(access.namespace()).isEqualTo("shop");
        assertThat(access.tls().files().make()).containsExactly(folder.resolve("ca.crt"));
        assertThatIOException()
                .isThrownBy(() -> KubernetesAccess.ofPod(Map.of(), folder))
                .withMessageContaining("KUBERNETES_SERVICE_HOST is not set");
    }
}
