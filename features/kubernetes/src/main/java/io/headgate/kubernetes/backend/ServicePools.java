package io.headgate.kubernetes.backend;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.headgate.configuration.model.EndpointConfig;
import io.headgate.configuration.model.ListenerConfig.Certificate;
import io.headgate.configuration.model.PoolConfig;
import io.headgate.configuration.yaml.SourcePosition;
import io.headgate.pki.TrustedCas;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;

/** Creates and names pools with defaults for pods. Stateless. */
final class ServicePools {
    /** One pod may hold all WebSockets of an application. The number of local ports is the next limit. */
    private static final PoolConfig.Limits LIMITS =
            new PoolConfig.Limits(25_000, 10_000, 25_000, /* countsAll= */ true);

    /** Half of a Deployment's pods may stop before their EndpointSlice says so. */
    private static final PoolConfig.RetryBudget RETRY_BUDGET = new PoolConfig.RetryBudget(50, 100);

    /** Too many for a tenant to find options whose pool has the name of another tenant's. */
    private static final int HASH_BYTES = 8;

    private ServicePools() {}

    /**
     * Returns a pool. It has no health checks, because the kubelet probes the pods. Ejection covers the time until
     * Kubernetes notices that a node has failed.
     *
     * @param options with a protocol
     * @param readsPerTry whether a route's per-try timeout also limits the pauses in a response. Only the routes of
     *     Ingresses have one that can expire, so Gateway routes can share the pool
     */
    static PoolConfig pool(
            SourcePosition position,
            String name,
            PoolOptions options,
            boolean readsPerTry,
            List<EndpointConfig> endpoints) {
        PoolConfig.Timeouts defaults = PoolConfig.Timeouts.DEFAULT;
        PoolOptions.Tls tls = options.tls();
        return PoolConfig.builder(position, name)
                .policy(options.policy())
                .persistence(options.persistence())
                .protocol(Objects.requireNonNull(options.protocol()))
                .tls(tls == null ? null : tls(tls))
                .limits(LIMITS)
                .retryBudget(RETRY_BUDGET)
                .timeouts(new PoolConfig.Timeouts(
                        options.connectTimeout(), defaults.idle(), defaults.read(), readsPerTry))
                .endpoints(endpoints)
                .build();
    }

    @SuppressWarnings("NullAway") // it does not see @Nullable on a nested type that it reads from a class file
    private static PoolConfig.Tls tls(PoolOptions.Tls tls) {
        return new PoolConfig.Tls(
                TrustedCas.SYSTEM,
                tls.serverName(),
                tls.verify(),
                tls.clientCertificate(),
                tls.authorities(),
                tls.subjectAltNames());
    }

    /** Returns {@code base}, followed by a hash of the options unless they are the defaults. */
    static String name(String base, PoolOptions options, PoolOptions defaults) {
        if (options.equals(defaults)) {
            return base;
        }
        try {
            MessageDigest digest = MessageDigest.getInstance("SHA-256");
            for (Object part : parts(options)) {
                byte[] bytes = part instanceof X509Certificate certificate
                        ? certificate.getEncoded()
                        : String.valueOf(part).getBytes(UTF_8);
                digest.update((bytes.length + ":").getBytes(UTF_8));
                digest.update(bytes);
            }
            return base + "." + HexFormat.of().formatHex(digest.digest(), 0, HASH_BYTES);
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("cannot hash the options of the pool " + base, e);
        }
    }

    /** Returns all that distinguishes options, as certificates and as values with the same text everywhere. */
    private static List<Object> parts(PoolOptions options) {
        List<Object> parts = new ArrayList<>(List.of(options.withTls(null)));
        PoolOptions.Tls tls = options.tls();
        if (tls != null) {
            parts.add(Objects.requireNonNullElse(tls.serverName(), ""));
            parts.add(tls.verify());
            parts.addAll(tls.subjectAltNames());
            parts.addAll(tls.authorities());
            Certificate client = tls.clientCertificate();
            if (client != null) {
                parts.add(client.source());
                parts.add(client.served().leaf());
            }
        }
        return parts;
    }
}
