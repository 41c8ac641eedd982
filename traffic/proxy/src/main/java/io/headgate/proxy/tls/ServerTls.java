package io.headgate.proxy.tls;

import io.headgate.base.ErrorText;
import io.headgate.pki.CertificateIssuer;
import io.headgate.pki.CertifiedKey;
import io.netty.util.ReferenceCountUtil;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.time.Instant;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The TLS configuration of a listener: its parameters, the certificates from its files, and its policy for client
 * certificates. Shared by all workers. The contexts of a certificate that a reload drops are freed by the garbage
 * collector, because a compiled configuration may never become active.
 */
public final class ServerTls {
    /** The oldest protocol version that a listener accepts. */
    public enum MinVersion {
        TLS_1_2,
        TLS_1_3
    }

    private final List<CertifiedKey> keys;
    /** One for each of {@link #keys}. */
    private final List<ServerCertificate> files;

    private final CertificateSelector selector;
    private final TlsParameters parameters;
    private final @Nullable ClientAuthPolicy clientAuth;
    private final ServerNameTable names;
    private final @Nullable String defaultName;

    private ServerTls(
            List<CertifiedKey> keys,
            List<ServerCertificate> files,
            CertificateSelector selector,
            TlsParameters parameters,
            @Nullable ClientAuthPolicy clientAuth,
            ServerNameTable names,
            @Nullable String defaultName) {
        this.defaultName = defaultName;
        this.names = names;
        this.keys = List.copyOf(keys);
        this.files = files;
        this.selector = selector;
        this.parameters = parameters;
        this.clientAuth = clientAuth;
    }

    /** Returns a configuration with the default ciphers and groups, and without client certificates. */
    public static ServerTls of(
            List<CertifiedKey> keys, MinVersion minVersion, boolean http2, @Nullable ServerTls before)
            throws IOException {
        return of(keys, TlsParameters.forHttp(minVersion, http2, List.of(), List.of()), /* clientAuth= */ null, before);
    }

    /**
     * Returns a listener's configuration.
     *
     * @param keys in order of preference, see {@link CertificateSelector}; empty to serve only managed certificates
     * @param clientAuth the policy of handshakes whose name selects no host
     * @param before the listener's previous configuration; unchanged certificates keep their contexts
     * @throws IOException if the TLS library rejects the parameters
     */
    @SuppressWarnings("ReferenceEquality") // an instance of a policy is one version of it
    public static ServerTls of(
            List<CertifiedKey> keys,
            TlsParameters parameters,
            @Nullable ClientAuthPolicy clientAuth,
            @Nullable ServerTls before)
            throws IOException {
        var kept = new IdentityHashMap<CertifiedKey, ServerCertificate>();
        if (before != null && before.parameters.equals(parameters)) {
            if (before.keys.equals(keys)) {
                return before.clientAuth == clientAuth
                        ? before
                        : new ServerTls(
                                keys,
                                before.files,
                                before.selector,
                                parameters,
                                clientAuth,
                                before.names,
                                before.defaultName);
            }
            for (int i = 0; i < before.keys.size(); i++) {
                kept.put(before.keys.get(i), before.files.get(i));
            }
        }
        List<ServerCertificate> files = keys.stream()
                .map(key -> kept.computeIfAbsent(key, _ -> new ServerCertificate(() -> key)))
                .toList();
        // Creating one context validates the parameters, and loads the TLS classes outside the event loops.
        ReferenceCountUtil.release(
                files.isEmpty()
                        ? ServerContexts.create(throwawayKey(), parameters, /* clientAuth= */ null)
                        : files.getFirst().retainContext(parameters, /* clientAuth= */ null, /* tickets= */ null));
        var selector =
                CertificateSelector.of(keys.stream().map(CertifiedKey::leaf).toList());
        return new ServerTls(
                keys, files, selector, parameters, clientAuth, ServerNameTable.EMPTY, /* defaultName= */ null);
    }

    private static CertifiedKey throwawayKey() throws IOException {
        try {
            return CertificateIssuer.selfSigned("invalid", List.of("invalid"), Instant.now(), Duration.ZERO);
        } catch (GeneralSecurityException e) {
            throw new IOException("cannot generate a key: " + ErrorText.of(e), e);
        }
    }

    /** Returns the same configuration with these settings for particular names. */
    public ServerTls withNames(ServerNameTable others) {
        return others.equals(names)
                ? this
                : new ServerTls(keys, files, selector, parameters, clientAuth, others, defaultName);
    }

    /** Returns the same configuration with this name for clients that send no SNI name, or with none. */
    public ServerTls withDefaultName(@Nullable String name) {
        return Objects.equals(name, defaultName)
                ? this
                : new ServerTls(keys, files, selector, parameters, clientAuth, names, name);
    }

    @Nullable
    String defaultName() {
        return defaultName;
    }

    public ServerNameTable names() {
        return names;
    }

    boolean hasFiles() {
        return !files.isEmpty();
    }

    /** Selects among the files, if there are any. */
    CertificateSelector selector() {
        return selector;
    }

    ServerCertificate file(int index) {
        return files.get(index);
    }

    TlsParameters parameters() {
        return parameters;
    }

    @Nullable
    ClientAuthPolicy clientAuth() {
        return clientAuth;
    }
}
