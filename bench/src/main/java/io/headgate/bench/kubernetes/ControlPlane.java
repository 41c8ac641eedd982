package io.headgate.bench.kubernetes;

import io.headgate.bench.process.BenchFailure;
import io.headgate.bench.process.BenchPorts;
import io.headgate.bench.process.ExternalCommand;
import io.headgate.bench.process.ServerLaunch;
import io.headgate.bench.process.ServerProcess;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.CertificateFactory;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.UUID;
import java.util.regex.Pattern;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;

/** A kube-apiserver with its etcd, and an administrator's client for both. Thread-safe. */
final class ControlPlane implements AutoCloseable {
    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final Pattern STORED_VALUE = Pattern.compile("\"value\":\"([^\"]+)\"");

    private final Path folder;
    private final String token = UUID.randomUUID().toString();
    private final String etcdUrl;
    private final String apiUrl;
    private final HttpClient client;
    private final ServerProcess etcd;
    private final ServerProcess apiServer;

    /** Starts both servers in an empty directory, without waiting for them. */
    ControlPlane(Path folder) throws IOException, InterruptedException {
        this.folder = folder;
        List<Integer> ports = BenchPorts.free(3);
        etcdUrl = "http://127.0.0.1:" + ports.get(0);
        apiUrl = "https://127.0.0.1:" + ports.get(1);
        writeCredentials();
        client = HttpClient.newBuilder()
                .version(HttpClient.Version.HTTP_1_1)
                .sslContext(trusting(certificate()))
                .build();
        etcd = ServerProcess.start("etcd", etcdLaunch(ports.get(2)), folder.resolve("etcd.log"));
        apiServer = ServerProcess.start("kube-apiserver", apiServerLaunch(ports.get(1)), folder.resolve("api.log"));
    }

    static String version() throws IOException, InterruptedException {
        return ExternalCommand.output("kube-apiserver", "--version").strip();
    }

    Path kubeconfig() {
        return folder.resolve("kubeconfig");
    }

    private Path certificate() {
        return folder.resolve("server.pem");
    }

    private Path key() {
        return folder.resolve("server.key");
    }

    private void writeCredentials() throws IOException, InterruptedException {
        ExternalCommand.output(
                "openssl",
                "req",
                "-x509",
                "-newkey=rsa:2048",
                "-noenc",
                "-subj=/CN=kube-apiserver",
                "-addext=subjectAltName=IP:127.0.0.1",
                "-keyout=" + key(),
                "-out=" + certificate());
        Files.writeString(folder.resolve("tokens.csv"), token + ",bench,1,system:masters\n");
        Files.writeString(kubeconfig(), """
                apiVersion: v1
                kind: Config
                current-context: bench
                contexts: [{name: bench, context: {cluster: bench, user: bench}}]
                clusters: [{name: bench, cluster: {server: "%s", certificate-authority: "%s"}}]
                users: [{name: bench, user: {token: "%s"}}]
                """.formatted(apiUrl, certificate(), token));
    }

    private static SSLContext trusting(Path certificate) throws IOException {
        try (var pem = Files.newInputStream(certificate)) {
            var trusted = KeyStore.getInstance(KeyStore.getDefaultType());
            trusted.load(/* stream= */ null, /* password= */ null);
            trusted.setCertificateEntry(
                    "server", CertificateFactory.getInstance("X.509").generateCertificate(pem));
            var trust = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
            trust.init(trusted);
            var context = SSLContext.getInstance("TLS");
            context.init(/* km= */ null, trust.getTrustManagers(), /* random= */ null);
            return context;
        } catch (GeneralSecurityException failure) {
            throw new IOException(certificate + ": " + failure.getMessage(), failure);
        }
    }

    private ServerLaunch etcdLaunch(int peerPort) {
        return ServerLaunch.of(
                "etcd",
                "--data-dir=" + folder.resolve("etcd"),
                "--unsafe-no-fsync",
                "--listen-client-urls=" + etcdUrl,
                "--advertise-client-urls=" + etcdUrl,
                "--listen-peer-urls=http://127.0.0.1:" + peerPort);
    }

    private ServerLaunch apiServerLaunch(int port) {
        return ServerLaunch.of(
                "kube-apiserver",
                "--etcd-servers=" + etcdUrl,
                "--bind-address=127.0.0.1",
                "--advertise-address=127.0.0.1",
                "--endpoint-reconciler-type=none",
                "--secure-port=" + port,
                "--tls-cert-file=" + certificate(),
                "--tls-private-key-file=" + key(),
                "--token-auth-file=" + folder.resolve("tokens.csv"),
                "--authorization-mode=RBAC",
                "--service-account-issuer=https://127.0.0.1",
                "--service-account-key-file=" + key(),
                "--service-account-signing-key-file=" + key(),
                "--service-cluster-ip-range=10.96.0.0/16");
    }

    /** Waits until the API server has an object at this path that contains the text. */
    void await(String path, String text) throws IOException, InterruptedException {
        etcd.requireAlive("a running etcd");
        apiServer.await(text + " in " + path, TIMEOUT, () -> contains(path, text));
    }

    private boolean contains(String path, String text) {
        try {
            return send(api(path).GET()).contains(text);
        } catch (IOException | BenchFailure _) {
            return false;
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    /** Creates an object in the collection at this path. */
    void create(String path, String yaml) throws IOException, InterruptedException {
        send(api(path).header("Content-Type", "application/yaml").POST(HttpRequest.BodyPublishers.ofString(yaml)));
    }

    void patch(String path, String jsonPatch) throws IOException, InterruptedException {
        send(api(path)
                .header("Content-Type", "application/json-patch+json")
                .method("PATCH", HttpRequest.BodyPublishers.ofString(jsonPatch)));
    }

    /** Reads the value of a key from etcd. That of a custom resource is JSON. */
    String stored(String key) throws IOException, InterruptedException {
        var value = STORED_VALUE.matcher(callEtcd("range", "{\"key\":\"" + base64(key) + "\"}"));
        if (!value.find()) {
            throw new BenchFailure("etcd has no key " + key);
        }
        return new String(Base64.getDecoder().decode(value.group(1)), StandardCharsets.UTF_8);
    }

    /**
     * Writes a key to etcd, from where the API server passes it to its watchers. Several keys in a transaction would
     * share a resource version, and a watch that resumed from it would miss some.
     */
    void store(String key, String value) throws IOException, InterruptedException {
        callEtcd("put", "{\"key\":\"" + base64(key) + "\",\"value\":\"" + base64(value) + "\"}");
    }

    private static String base64(String text) {
        return Base64.getEncoder().encodeToString(text.getBytes(StandardCharsets.UTF_8));
    }

    private String callEtcd(String method, String json) throws IOException, InterruptedException {
        return send(HttpRequest.newBuilder(URI.create(etcdUrl + "/v3/kv/" + method))
                .POST(HttpRequest.BodyPublishers.ofString(json)));
    }

    private HttpRequest.Builder api(String path) {
        return HttpRequest.newBuilder(URI.create(apiUrl + path)).header("Authorization", "Bearer " + token);
    }

    private String send(HttpRequest.Builder builder) throws IOException, InterruptedException {
        var request = builder.timeout(TIMEOUT).build();
        var response = client.send(request, HttpResponse.BodyHandlers.ofString());
        if (response.statusCode() / 100 != 2) {
            throw new BenchFailure(request + ": " + response.statusCode() + " (expected: 2xx)\n" + response.body());
        }
        return response.body();
    }

    @Override
    public void close() {
        client.shutdownNow();
        apiServer.kill(); // its graceful shutdown takes seconds, and the data is discarded
        apiServer.close();
        etcd.close();
    }
}
