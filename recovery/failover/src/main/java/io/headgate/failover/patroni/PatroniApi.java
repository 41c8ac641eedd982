package io.headgate.failover.patroni;

import io.headgate.apiclient.BlockingHttpClient;
import io.headgate.apiclient.OutboundProxySource;
import io.headgate.base.ErrorText;
import io.headgate.failover.DataStoreException;
import io.headgate.failover.DataStoreException.Kind;
import io.headgate.failover.PatroniAccess;
import io.headgate.failover.postgres.PostgresConnection;
import io.headgate.pki.CertifiedKey;
import io.headgate.pki.JdkClientTls;
import io.headgate.pki.TrustedCas;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.NoSuchAlgorithmException;
import java.time.Duration;
import java.util.Base64;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/** A client of Patroni's REST API. Thread-safe. */
final class PatroniApi implements AutoCloseable {
    private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(5);
    private static final Duration READ_TIMEOUT = Duration.ofSeconds(10);

    /** Patroni responds to a switchover when it is over, or after two HA loops. */
    private static final Duration CHANGE_TIMEOUT = Duration.ofMinutes(2);

    private static final int MAX_RESPONSE_BYTES = 1 << 20;
    private static final int MAX_MESSAGE_CHARACTERS = 300;
    private static final int OK = 200;
    private static final int UNAUTHORIZED = 401;
    private static final int FORBIDDEN = 403;
    private static final int UNAVAILABLE = 503;

    private static final JsonMapper JSON = new JsonMapper();

    /** A response whose status the caller interprets. */
    record Response(int status, String body) {
        boolean isOk() {
            return status == OK;
        }

        String message() {
            String line = body.strip().replaceAll("\\s+", " ");
            return "HTTP " + status + " " + line.substring(0, Math.min(line.length(), MAX_MESSAGE_CHARACTERS));
        }
    }

    private final PatroniAccess access;

    /** Created on first use, so that opening a data store reads no file. Guarded by {@code this}. */
    private @Nullable BlockingHttpClient client;

    PatroniApi(PatroniAccess access) {
        this.access = access;
    }

    static ObjectNode object() {
        return JSON.createObjectNode();
    }

    /** Returns the JSON at a path from the first member that delivers it. */
    JsonNode get(Collection<URI> members, String path) {
        var failure = new DataStoreException(Kind.SETUP, "Patroni has no member to query");
        for (URI member : members) {
            try {
                Response response = send(member, "GET", path, "", READ_TIMEOUT);
                // A member whose PostgreSQL is down describes itself with status 503.
                if (response.isOk() || (response.status == UNAVAILABLE && path.equals("/patroni"))) {
                    return JSON.readTree(response.body);
                }
                failure = new DataStoreException(Kind.UNREACHABLE, member + path + ": " + response.message());
            } catch (JacksonException e) {
                failure = new DataStoreException(
                        Kind.SETUP,
                        member + path + " did not return JSON. Check that the URL is that of Patroni's REST API.",
                        e);
            } catch (DataStoreException e) {
                failure = e;
            }
        }
        throw failure;
    }

    /** Sends a change to the first member that accepts a connection. */
    Response change(Collection<URI> members, String method, String path, JsonNode body) {
        var failure = new DataStoreException(Kind.SETUP, "Patroni has no member to send a change to");
        for (URI member : members) {
            try {
                return send(member, method, path, body.toString(), CHANGE_TIMEOUT);
            } catch (DataStoreException e) {
                if (e.kind() != Kind.UNREACHABLE) {
                    throw e;
                }
                failure = e;
            }
        }
        throw failure;
    }

    /** Merges keys into the dynamic configuration. A null removes a key. */
    void patchConfig(Collection<URI> members, JsonNode patch) {
        Response response = change(members, "PATCH", "/config", patch);
        if (!response.isOk()) {
            throw new DataStoreException(
                    Kind.FAILED, "Patroni rejected the configuration change: " + response.message());
        }
    }

    Response send(URI member, String method, String path, String body, Duration timeout) {
        var headers = new HashMap<>(Map.of("Content-Type", "application/json"));
        if (!method.equals("GET")) {
            authorization().ifPresent(value -> headers.put("Authorization", value));
        }
        try {
            var request = new BlockingHttpClient.Request(method, member.resolve(path), headers, body);
            BlockingHttpClient.Response received = client().send(request, timeout, MAX_RESPONSE_BYTES);
            var response = new Response(received.status(), received.body());
            if (response.status == UNAUTHORIZED || response.status == FORBIDDEN) {
                throw new DataStoreException(
                        Kind.SETUP,
                        member + path + ": " + response.message() + ". Check api in the plan and restapi in Patroni.");
            }
            return response;
        } catch (InterruptedIOException _) {
            throw new DataStoreException(Kind.TIME, "the request to " + member + path + " was interrupted");
        } catch (IOException e) {
            throw new DataStoreException(
                    Kind.UNREACHABLE, member + path + ": no complete response: " + ErrorText.of(e), e);
        }
    }

    private Optional<String> authorization() {
        Path file = access.password();
        if (file == null) {
            return Optional.empty();
        }
        String credentials = access.user() + ":" + PostgresConnection.readPassword("Patroni's REST API", file);
        return Optional.of("Basic " + Base64.getEncoder().encodeToString(credentials.getBytes(StandardCharsets.UTF_8)));
    }

    private synchronized BlockingHttpClient client() {
        if (client == null) {
            SSLContext tls = tls();
            // A failover must not depend on a proxy, which may be in the lost site.
            client = new BlockingHttpClient(
                    () -> tls, CONNECT_TIMEOUT, OutboundProxySource.NONE, BlockingHttpClient.Option.KEEP_ALIVE);
        }
        return client;
    }

    private SSLContext tls() {
        Path certificate = access.certificate();
        try {
            return access.ca() == null && certificate == null
                    ? SSLContext.getDefault()
                    : JdkClientTls.context(
                            TrustedCas.read(Objects.requireNonNullElse(access.ca(), TrustedCas.SYSTEM)),
                            certificate == null ? null : CertifiedKey.read(certificate, access.key()));
        } catch (IOException | NoSuchAlgorithmException e) {
            throw new DataStoreException(
                    Kind.SETUP, "cannot load the TLS files for Patroni's REST API: " + ErrorText.of(e), e);
        }
    }

    @Override
    public synchronized void close() {
        if (client != null) {
            client.close();
        }
    }
}
