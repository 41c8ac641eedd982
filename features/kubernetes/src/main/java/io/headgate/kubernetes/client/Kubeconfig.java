package io.headgate.kubernetes.client;

import io.headgate.apiclient.ApiCredentials;
import io.headgate.apiclient.RemoteApiTls;
import io.headgate.base.ErrorText;
import io.headgate.pki.CertifiedKey;
import io.headgate.pki.JdkClientTls;
import io.headgate.pki.PemFile;
import io.headgate.pki.TrustedCas;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.InvalidKeyException;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;
import tools.jackson.dataformat.yaml.YAMLMapper;

/**
 * Reads kubeconfig files as kubectl does, for a client certificate, a token or a credential plugin. Settings that would
 * change the server or the identity are rejected if they are not implemented, and so is disabled server verification.
 */
public final class Kubeconfig {
    /** A kubeconfig with hundreds of clusters is a few hundred KiB. */
    private static final long MAX_BYTES = 4 << 20;

    /** The name of the cluster extension that is passed to a credential plugin. */
    private static final String PLUGIN_EXTENSION = "client.authentication.k8s.io/exec";

    private Kubeconfig() {}

    /**
     * Reads one context of a kubeconfig. No plugin runs yet.
     *
     * @param context null for the current context
     * @throws IOException naming the file, the key and what is accepted
     */
    public static KubernetesAccess read(Path file, @Nullable String context, KubeconfigPolicy policy)
            throws IOException {
        return read(List.of(file), context, policy);
    }

    /** Merges several files as kubectl does: the first one that defines a name or the current context wins. */
    static KubernetesAccess read(List<Path> files, @Nullable String contextName, KubeconfigPolicy policy)
            throws IOException {
        return read(files, contents(files), contextName, policy);
    }

    private static KubernetesAccess read(
            List<Path> files, List<String> contents, @Nullable String contextName, KubeconfigPolicy policy)
            throws IOException {
        List<Section> roots = new ArrayList<>();
        for (int i = 0; i < files.size(); i++) {
            roots.add(parse(files.get(i), contents.get(i), policy));
        }
        // The name is kept for later reads, so that "kubectl config use-context" does not redirect a running process.
        String selected = contextName == null ? currentContext(roots) : contextName;
        Section context = named(roots, "context", selected);
        Section cluster = named(roots, "cluster", context.required("cluster"));
        String userName = context.text("user");
        Section user = userName == null
                ? new Section(context.file(), JsonNodeFactory.instance.missingNode(), policy)
                : named(roots, "user", userName);
        cluster.reject("insecure-skip-tls-verify", "certificate-authority");
        cluster.reject("tls-server-name", "a server URL that matches the certificate");
        cluster.reject("proxy-url", "a server that is reachable without a proxy");
        for (String key : List.of("auth-provider", "username", "as")) {
            user.reject(key, "client-certificate, token, tokenFile or exec");
        }
        String namespace = context.text("namespace");
        return new KubernetesAccess(
                cluster.required("server"),
                credentials(cluster, user),
                tls(cluster, user),
                namespace == null ? "default" : namespace,
                () -> reread(files, contents, selected, policy));
    }

    private static Optional<KubernetesAccess> reread(
            List<Path> files, List<String> previous, String context, KubeconfigPolicy policy) throws IOException {
        for (Path file : files) {
            // The file may have become a link since the configuration that names it was validated.
            new Section(file, JsonNodeFactory.instance.missingNode(), policy).checkReadable("kubeconfig", file);
        }
        List<String> contents = contents(files);
        return contents.equals(previous) ? Optional.empty() : Optional.of(read(files, contents, context, policy));
    }

    /** Returns the bytes of each file, as a string in ISO 8859-1. */
    private static List<String> contents(List<Path> files) throws IOException {
        List<String> contents = new ArrayList<>();
        for (Path file : files) {
            if (Files.notExists(file)) {
                throw new IOException(file + ": the kubeconfig does not exist");
            } else if (!Files.isRegularFile(file) || Files.size(file) > MAX_BYTES) {
                throw new IOException(
                        file + ": the kubeconfig is not a file, or is larger than " + MAX_BYTES + " bytes");
            }
            contents.add(Files.readString(file, StandardCharsets.ISO_8859_1));
        }
        return contents;
    }

    private static Section parse(Path file, String content, KubeconfigPolicy policy) throws IOException {
        try {
            return new Section(file, new YAMLMapper().readTree(content.getBytes(StandardCharsets.ISO_8859_1)), policy);
        } catch (JacksonException e) {
            // The parser's message quotes the line, which may contain a token.
            String line = e.getLocation() == null
                    ? ""
                    : " near line " + e.getLocation().getLineNr();
            throw new IOException(file + ": syntax error" + line + " (expected: a kubeconfig in YAML)");
        }
    }

    private static String currentContext(List<Section> roots) throws IOException {
        for (Section root : roots) {
            String name = root.text("current-context");
            if (name != null) {
                return name;
            }
        }
        throw new IOException(
                roots.getFirst().file() + ": current-context is not set. Set it with kubectl config use-context.");
    }

    /** Returns the context, cluster or user with this name. */
    private static Section named(List<Section> roots, String kind, String name) throws IOException {
        List<String> names = new ArrayList<>();
        for (Section root : roots) {
            for (JsonNode entry : root.json().path(kind + "s")) {
                names.add(entry.path("name").asString(""));
                if (names.getLast().equals(name)) {
                    return new Section(root.file(), entry.path(kind), root.policy());
                }
            }
        }
        throw new IOException(roots.getFirst().file() + ": " + kind + "s: no entry named " + name
                + " (expected: one of " + names + ")");
    }

    /** As in kubectl, a plugin is used only by a user without a token or a certificate. */
    private static ApiCredentials credentials(Section cluster, Section user) throws IOException {
        Path tokenFile = user.path("tokenFile");
        if (tokenFile != null) {
            var credentials = new ApiCredentials.TokenFile(tokenFile);
            if (user.policy() instanceof KubeconfigPolicy.Unrestricted) {
                return credentials;
            }
            // The file may have become a link, or node.files may have changed.
            return () -> {
                user.checkReadable("tokenFile", tokenFile);
                return credentials.current();
            };
        }
        String token = user.text("token");
        if (token != null) {
            return new ApiCredentials.Token(token);
        }
        if (!user.json().hasNonNull("exec") || user.pem("client-certificate") != null) {
            return new ApiCredentials.Anonymous();
        }
        JsonNode exec = user.json().path("exec");
        return new ExecCredentials(
                new ExecPlugin(user.file(), exec, user.policy(), ExecPlugin.TIMEOUT),
                exec.path("provideClusterInfo").asBoolean(false) ? clusterInfo(cluster) : null,
                () -> authorities(cluster),
                InstantSource.system());
    }

    private static ObjectNode clusterInfo(Section cluster) throws IOException {
        ObjectNode info = JsonNodeFactory.instance.objectNode().put("server", cluster.required("server"));
        PemFile authorities = cluster.pem("certificate-authority");
        if (authorities != null) {
            byte[] pem = authorities.text().getBytes(StandardCharsets.ISO_8859_1);
            info.put("certificate-authority-data", Base64.getEncoder().encodeToString(pem));
        }
        for (JsonNode extension : cluster.json().path("extensions")) {
            if (extension.path("name").asString("").equals(PLUGIN_EXTENSION) && extension.has("extension")) {
                info.set("config", extension.path("extension"));
            }
        }
        return info;
    }

    private static RemoteApiTls tls(Section cluster, Section user) throws IOException {
        List<Path> files = new ArrayList<>();
        cluster.addPemFile("certificate-authority", files);
        user.addPemFile("client-certificate", files);
        user.addPemFile("client-key", files);
        return new RemoteApiTls(() -> files, () -> JdkClientTls.context(authorities(cluster), clientKey(user)));
    }

    private static PemFile authorities(Section cluster) throws IOException {
        PemFile authorities = cluster.pem("certificate-authority");
        return authorities == null ? TrustedCas.read(TrustedCas.SYSTEM) : authorities;
    }

    private static @Nullable CertifiedKey clientKey(Section user) throws IOException {
        PemFile certificate = user.pem("client-certificate");
        if (certificate == null) {
            return null;
        }
        PemFile key = user.pem("client-key");
        return certifiedKey(certificate, key == null ? certificate : key);
    }

    static CertifiedKey certifiedKey(PemFile certificate, PemFile key) throws IOException {
        try {
            return CertifiedKey.of(key.privateKey(), certificate.certificates());
        } catch (InvalidKeyException e) {
            throw new IOException(key.path() + " " + ErrorText.of(e), e);
        }
    }

    /** A mapping in a kubeconfig. Relative paths in it start at the directory of {@code file}. */
    private record Section(Path file, JsonNode json, KubeconfigPolicy policy) {
        @Nullable
        String text(String key) {
            String text = json.path(key).asString("");
            return text.isEmpty() ? null : text;
        }

        String required(String key) throws IOException {
            String text = text(key);
            if (text == null) {
                throw new IOException(file + ": " + key + " is not set for the selected context");
            }
            return text;
        }

        @Nullable
        Path path(String key) throws IOException {
            String name = text(key);
            if (name == null) {
                return null;
            }
            Path path = file.resolveSibling(name);
            checkReadable(key, path);
            return path;
        }

        void checkReadable(String key, Path path) throws IOException {
            if (policy instanceof KubeconfigPolicy.Restricted(var _, var mayRead)
                    && !mayRead.test(path.toAbsolutePath())) {
                throw new IOException(file + ": " + key + ": this node does not allow the shared configuration to read "
                        + path + ". Add its directory to node.files in the node file.");
            }
        }

        void reject(String key, String alternative) throws IOException {
            if (json.hasNonNull(key) && !json.path(key).asString("").equals("false")) {
                throw new IOException(file + ": " + key + " is not supported. Use " + alternative + " instead.");
            }
        }

        /** Reads the Base64 in {@code KEY-data}, or else the file that {@code KEY} names. Null if neither is set. */
        @Nullable
        PemFile pem(String key) throws IOException {
            String data = text(key + "-data");
            if (data != null) {
                return new PemFile(Path.of(file + ": " + key + "-data"), decoded(data));
            }
            Path path = path(key);
            return path == null ? null : PemFile.read(path);
        }

        /** Adds the file that {@link #pem} reads, if there is one. */
        void addPemFile(String key, List<Path> files) throws IOException {
            Path path = text(key + "-data") == null ? path(key) : null;
            if (path != null) {
                files.add(path);
            }
        }

        private static String decoded(String data) {
            try {
                return new String(Base64.getMimeDecoder().decode(data), StandardCharsets.ISO_8859_1);
            } catch (IllegalArgumentException _) {
                // PemFile rejects the text later, with a message that names the key.
                return data;
            }
        }
    }
}
