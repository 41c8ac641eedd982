package io.headgate.autoscale.kubernetes;

import io.headgate.autoscale.metrics.ApiCredentials;
import io.headgate.autoscale.metrics.RemoteApiTls;
import io.headgate.pki.CertifiedKey;
import io.headgate.pki.JdkClientTls;
import io.headgate.pki.PemFile;
import io.headgate.pki.TrustedCas;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.InvalidKeyException;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.dataformat.yaml.YAMLMapper;

/**
 * Reads a kubeconfig file as kubectl does, for a client certificate or a token. Entries that would run a program or
 * disable server verification are rejected, because an unattended service must do neither.
 */
public final class Kubeconfig {
    /** Those of people with hundreds of clusters have some hundred KiB. */
    private static final long MAX_BYTES = 4 << 20;

    private final Path file;
    private final JsonNode root;

    private Kubeconfig(Path file, JsonNode root) {
        this.file = file;
        this.root = root;
    }

    /**
     * Reads how a cluster is reached.
     *
     * @param context by its name; null: the current one
     * @throws IOException naming the file, the place in it and what is accepted there
     */
    public static KubernetesAccess read(Path file, @Nullable String context) throws IOException {
        if (!Files.isRegularFile(file) || Files.size(file) > MAX_BYTES) {
            throw new IOException(file + ": the kubeconfig is not a file, or is larger than " + MAX_BYTES + " bytes");
        }
        try {
            JsonNode root = new YAMLMapper().readTree(Files.readAllBytes(file));
            return new Kubeconfig(file, root).access(context);
        } catch (JacksonException e) {
            throw new IOException(file + ": " + e.getOriginalMessage() + " (expected: a kubeconfig in YAML)", e);
        }
    }

    private KubernetesAccess access(@Nullable String named) throws IOException {
        String name = named == null ? text(root, "current-context") : named;
        if (name == null) {
            throw new IOException(file + ": current-context is not set. Set it with kubectl config use-context.");
        }
        JsonNode context = named("contexts", "context", name);
        String user = text(context, "user");
        JsonNode cluster = named("clusters", "cluster", String.valueOf(text(context, "cluster")));
        JsonNode credentials = user == null ? JsonNodeFactory.instance.missingNode() : named("users", "user", user);
        refuse(cluster, "insecure-skip-tls-verify", "certificate-authority");
        refuse(cluster, "tls-server-name", "a server URL that matches the certificate");
        refuse(cluster, "proxy-url", "a server that is reachable without a proxy");
        for (String foreign : List.of("exec", "auth-provider", "username", "as")) {
            refuse(credentials, foreign, "client-certificate, token or tokenFile");
        }
        String namespace = text(context, "namespace");
        return new KubernetesAccess(
                String.valueOf(text(cluster, "server")),
                login(credentials),
                tls(cluster, credentials),
                namespace == null ? "default" : namespace);
    }

    /** The object of this name in a list of named ones. */
    private JsonNode named(String list, String kind, String name) throws IOException {
        List<String> names = new ArrayList<>();
        for (JsonNode each : root.path(list)) {
            String its = String.valueOf(text(each, "name"));
            if (name.equals(its)) {
                return each.path(kind);
            }
            names.add(its);
        }
        throw new IOException(file + ": " + list + ": no entry named " + name + " (expected: one of " + names + ")");
    }

    private void refuse(JsonNode object, String key, String expected) throws IOException {
        JsonNode value = object.path(key);
        if (!value.isMissingNode() && !value.isNull() && !value.asString("").equals("false")) {
            throw new IOException(file + ": " + key + " is not supported. Use " + expected + " instead.");
        }
    }

    private ApiCredentials login(JsonNode user) {
        String token = text(user, "token");
        Path tokenFile = path(user, "tokenFile");
        return tokenFile != null
                ? new ApiCredentials.TokenFile(tokenFile)
                : token != null ? new ApiCredentials.Token(token) : new ApiCredentials.Anonymous();
    }

    private RemoteApiTls tls(JsonNode cluster, JsonNode user) {
        Pem authority = pem(cluster, "certificate-authority");
        Pem certificate = pem(user, "client-certificate");
        Pem key = pem(user, "client-key");
        List<Path> files = new ArrayList<>();
        for (Pem pem : List.of(authority, certificate, key)) {
            if (pem.file() != null) {
                files.add(pem.file());
            }
        }
        return new RemoteApiTls(() -> files, () -> {
            PemFile authorities = authority.read();
            PemFile shown = certificate.read();
            return JdkClientTls.context(
                    authorities == null ? TrustedCas.read(TrustedCas.SYSTEM) : authorities,
                    shown == null ? null : certified(shown, key.read()));
        });
    }

    private static CertifiedKey certified(PemFile certificate, @Nullable PemFile key) throws IOException {
        PemFile its = key == null ? certificate : key;
        try {
            return CertifiedKey.of(its.privateKey(), certificate.certificates());
        } catch (InvalidKeyException e) {
            throw new IOException(its.path() + " " + e.getMessage(), e);
        }
    }

    /** A file, or what would be in it; neither where nothing is said. */
    private record Pem(@Nullable Path file, @Nullable PemFile inside) {
        @Nullable
        PemFile read() throws IOException {
            return file == null ? inside : PemFile.read(file);
        }
    }

    private Pem pem(JsonNode object, String key) {
        String data = text(object, key + "-data");
        if (data == null) {
            return new Pem(path(object, key), null);
        }
        return new Pem(null, new PemFile(Path.of(file + ": " + key + "-data"), decoded(data)));
    }

    private static String decoded(String data) {
        try {
            return new String(Base64.getMimeDecoder().decode(data), StandardCharsets.ISO_8859_1);
        } catch (IllegalArgumentException _) {
            // What is no Base64 is no PEM either, and is refused as that, by its name.
            return data;
        }
    }

    /** Relative to the kubeconfig. */
    private @Nullable Path path(JsonNode object, String key) {
        String named = text(object, key);
        return named == null ? null : file.resolveSibling(named);
    }

    private static @Nullable String text(JsonNode object, String key) {
        String text = object.path(key).asString("");
        return text.isEmpty() ? null : text;
    }
}
