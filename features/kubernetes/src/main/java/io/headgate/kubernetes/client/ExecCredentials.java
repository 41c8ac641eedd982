package io.headgate.kubernetes.client;

import io.headgate.apiclient.ApiCredentials;
import io.headgate.base.ErrorText;
import io.headgate.pki.FileReloader;
import io.headgate.pki.JdkClientTls;
import io.headgate.pki.PemFile;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.OffsetDateTime;
import java.time.format.DateTimeParseException;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.ReentrantLock;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/**
 * Obtains a token or a client certificate from a credential plugin, in the {@code ExecCredential} format of {@code
 * client.authentication.k8s.io}, and caches it until it expires or the API server rejects it. Thread-safe: concurrent
 * requests wait for one run of the plugin.
 */
final class ExecCredentials implements ApiCredentials {
    /** A failure is reused for this long. Otherwise every waiting request would run a broken plugin in turn. */
    static final Duration FAILURE_LIFETIME = Duration.ofSeconds(5);

    private static final String KIND = "ExecCredential";
    private static final JsonMapper JSON = new JsonMapper();

    private final ExecPlugin plugin;
    private final String request;
    private final FileReloader.Loader<PemFile> authorities;
    private final InstantSource clock;
    private final ReentrantLock running = new ReentrantLock();
    private final AtomicReference<@Nullable Result> cached = new AtomicReference<>();

    /** The outcome of a run: a credential, or else the reason why there is none. */
    private record Result(@Nullable Credential credential, String problem, Instant expires) {}

    /**
     * Does not run the plugin yet.
     *
     * @param cluster the description of the cluster for the plugin; null without {@code provideClusterInfo}
     * @param authorities the CAs of the API server, for a TLS context with the plugin's certificate
     */
    ExecCredentials(
            ExecPlugin plugin,
            @Nullable ObjectNode cluster,
            FileReloader.Loader<PemFile> authorities,
            InstantSource clock) {
        ObjectNode info =
                JSON.createObjectNode().put("apiVersion", plugin.apiVersion()).put("kind", KIND);
        ObjectNode spec = info.putObject("spec").put("interactive", false);
        if (cluster != null) {
            spec.set("cluster", cluster);
        }
        this.plugin = plugin;
        this.request = info.toString();
        this.authorities = authorities;
        this.clock = clock;
    }

    @Override
    public Credential current() throws IOException, InterruptedException {
        running.lockInterruptibly();
        try {
            Result result = cached.get();
            if (result == null || !clock.instant().isBefore(result.expires())) {
                result = run();
                cached.set(result);
            }
            if (result.credential() == null) {
                throw new IOException(result.problem());
            }
            return result.credential();
        } finally {
            running.unlock();
        }
    }

    /** Keeps a newer credential, which another request has obtained since {@code rejected} was sent. */
    @Override
    public boolean discard(Credential rejected) {
        Result result = cached.get();
        if (result != null && rejected.equals(result.credential())) {
            cached.compareAndSet(result, null);
        }
        return true;
    }

    private Result run() throws InterruptedException {
        try {
            JsonNode status = status(plugin.run(request));
            return new Result(credential(status), "", expiry(status));
        } catch (IOException e) {
            return new Result(null, ErrorText.of(e), clock.instant().plus(FAILURE_LIFETIME));
        }
    }

    private JsonNode status(byte[] output) throws IOException {
        try {
            JsonNode response = JSON.readTree(output);
            if (response.path("kind").asString("").equals(KIND)
                    && response.path("apiVersion").asString("").equals(plugin.apiVersion())) {
                return response.path("status");
            }
        } catch (JacksonException _) {
            // Reported below, because this exception's message quotes the output.
        }
        throw new IOException(
                plugin + " printed an invalid response (expected: an " + KIND + " of " + plugin.apiVersion() + ")");
    }

    private Credential credential(JsonNode status) throws IOException {
        String token = status.path("token").asString("");
        String certificate = status.path("clientCertificateData").asString("");
        String key = status.path("clientKeyData").asString("");
        if (certificate.isEmpty() != key.isEmpty() || (token.isEmpty() && key.isEmpty())) {
            throw new IOException(plugin + " returned no complete credential"
                    + " (expected: a token, or both clientCertificateData and clientKeyData)");
        }
        return new Credential(
                token.isEmpty()
                        ? null
                        : Credential.bearer(token, plugin.toString()).authorization(),
                key.isEmpty() ? null : tls(certificate, key));
    }

    private SSLContext tls(String certificate, String key) throws IOException {
        return JdkClientTls.context(
                authorities.make(),
                Kubeconfig.certifiedKey(
                        new PemFile(Path.of(plugin + ": clientCertificateData"), certificate),
                        new PemFile(Path.of(plugin + ": clientKeyData"), key)));
    }

    private Instant expiry(JsonNode status) throws IOException {
        String text = status.path("expirationTimestamp").asString("");
        try {
            return text.isEmpty() ? Instant.MAX : OffsetDateTime.parse(text).toInstant();
        } catch (DateTimeParseException e) {
            throw new IOException(plugin + " returned an invalid expirationTimestamp (expected: RFC 3339)", e);
        }
    }
}
