package io.headgate.kubernetes.backend;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.headgate.base.ErrorText;
import io.headgate.configuration.model.ListenerConfig.Certificate;
import io.headgate.configuration.yaml.IntRange;
import io.headgate.configuration.yaml.SourcePosition;
import io.headgate.kubernetes.cluster.ClusterObject;
import io.headgate.kubernetes.cluster.ClusterView;
import io.headgate.kubernetes.cluster.ObjectId;
import io.headgate.kubernetes.cluster.ObjectKey;
import io.headgate.kubernetes.cluster.ResourceKind;
import io.headgate.kubernetes.values.InvalidObjectException;
import io.headgate.pki.CertificateIssuer;
import io.headgate.pki.CertifiedKey;
import io.headgate.pki.PemFile;
import io.headgate.proxy.tls.ServerTls;
import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.InvalidKeyException;
import java.security.PrivateKey;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.security.interfaces.RSAKey;
import java.time.Duration;
import java.time.Instant;
import java.util.Base64;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.WeakHashMap;
import java.util.function.Function;

/**
 * Reads certificates and keys from Secrets and ConfigMaps. Thread-safe.
 *
 * <p>Each version of an object is parsed once, and all callers get the same result, so listeners keep their TLS
 * sessions. No message of a PEM or key parser is passed on, because it might quote a key. Validity periods are not
 * checked: an expired certificate is still the best one for its names.
 */
public final class TlsSecrets {
    private static final String CHAIN = "tls.crt";
    private static final String KEY = "tls.key";
    private static final String AUTHORITIES = "ca.crt";

    /** A chain is sent in every handshake, and real ones have less than 10 KiB. */
    private static final int MAX_CHAIN_BYTES = 64 << 10;

    private static final int MAX_CHAIN_LENGTH = 16;

    private static final int MAX_CAUSE_CHARS = 200;

    /** The bundle of all public CAs has about 220 KiB. */
    private static final int MAX_AUTHORITIES_BYTES = 512 << 10;

    /** Smaller keys are weak. Larger ones would let one tenant's handshakes stall the event loops. */
    private static final IntRange RSA_BITS = new IntRange(2_048, 4_096);

    /** An entry lasts as long as the cluster's state has that version of the object. */
    private static final Map<ClusterObject, SecretResolution<Certificate>> CERTIFICATES =
            Collections.synchronizedMap(new WeakHashMap<>());

    private static final Map<ClusterObject, SecretResolution<List<X509Certificate>>> BUNDLES =
            Collections.synchronizedMap(new WeakHashMap<>());

    /** Created on first use. */
    private static final class SelfSigned {
        static final Certificate CERTIFICATE = create();

        private static Certificate create() {
            try {
                CertifiedKey key = CertificateIssuer.selfSigned(
                        "Headgate default certificate",
                        List.of("headgate.invalid"),
                        Instant.now().minus(Duration.ofDays(1)),
                        Duration.ofDays(3_650));
                return Certificate.inMemory(SourcePosition.wholeFile("default certificate"), "self-signed", key);
            } catch (GeneralSecurityException e) {
                throw new IllegalStateException("cannot generate the default certificate", e);
            }
        }
    }

    private TlsSecrets() {}

    /** Returns the certificate in {@code tls.crt} and {@code tls.key} of a Secret. Every listener can serve it. */
    public static SecretResolution<Certificate> certificate(ClusterView view, ObjectKey key) {
        return resolve(view, new ObjectId(ResourceKind.SECRET, key), CERTIFICATES, TlsSecrets::readCertificate);
    }

    /** Returns the certificates in {@code ca.crt} of a Secret or ConfigMap; at least one. */
    public static SecretResolution<List<X509Certificate>> authorities(
            ClusterView view, ResourceKind kind, ObjectKey key) {
        return resolve(
                view,
                new ObjectId(kind, key),
                BUNDLES,
                object -> certificates(object, AUTHORITIES, MAX_AUTHORITIES_BYTES));
    }

    /** Returns this process's certificate for names that have none. No client trusts it. */
    public static Certificate selfSigned() {
        return SelfSigned.CERTIFICATE;
    }

    private static <T> SecretResolution<T> resolve(
            ClusterView view,
            ObjectId id,
            Map<ClusterObject, SecretResolution<T>> cache,
            Function<ClusterObject, T> reader) {
        ClusterObject object = view.find(id.kind(), id.key());
        if (object == null) {
            return new SecretResolution.Missing<>(id + " does not exist");
        }
        return cache.computeIfAbsent(object, _ -> {
            try {
                return new SecretResolution.Found<>(reader.apply(object));
            } catch (InvalidObjectException e) {
                return new SecretResolution.Invalid<>(id + ": " + e.field() + " " + e.problem());
            }
        });
    }

    private static Certificate readCertificate(ClusterObject secret) {
        List<X509Certificate> chain = certificates(secret, CHAIN, MAX_CHAIN_BYTES);
        if (chain.size() > MAX_CHAIN_LENGTH) {
            throw new InvalidObjectException(
                    CHAIN, "has " + chain.size() + " certificates (expected: at most " + MAX_CHAIN_LENGTH + ")");
        }
        PrivateKey key = privateKey(secret);
        try {
            CertifiedKey certified = CertifiedKey.of(key, chain);
            // What the TLS library rejects here would otherwise fail the listener, for all tenants.
            ServerTls.of(List.of(certified), ServerTls.MinVersion.TLS_1_2, /* http2= */ true, /* before= */ null);
            return Certificate.inMemory(secret.id().position(), secret.key().toString(), certified);
        } catch (InvalidKeyException _) {
            throw new InvalidObjectException(KEY, "is not the key of a certificate in " + CHAIN);
        } catch (IOException | RuntimeException e) {
            throw new InvalidObjectException(CHAIN, "is rejected by the TLS library: " + cause(e));
        }
    }

    /** Returns the innermost message as one short line. It may quote the certificate, which a tenant has written. */
    private static String cause(Throwable failure) {
        String message = ErrorText.of(failure).replaceAll("[^ -~]+", " ");
        return message.length() > MAX_CAUSE_CHARS ? message.substring(0, MAX_CAUSE_CHARS) + "..." : message;
    }

    private static PrivateKey privateKey(ClusterObject secret) {
        PemFile pem = pem(secret, KEY, MAX_CHAIN_BYTES);
        PrivateKey key;
        try {
            key = pem.privateKey();
        } catch (IOException | RuntimeException _) {
            throw new InvalidObjectException(KEY, "is invalid (expected: a private key in PEM, without a passphrase)");
        }
        if (!List.of("RSA", "EC").contains(key.getAlgorithm())) {
            throw new InvalidObjectException(KEY, "has the type " + key.getAlgorithm() + " (expected: RSA or ECDSA)");
        }
        if (key instanceof RSAKey rsa && !RSA_BITS.contains(rsa.getModulus().bitLength())) {
            throw new InvalidObjectException(
                    KEY, "is an RSA key of " + rsa.getModulus().bitLength() + " bits (expected: " + RSA_BITS + ")");
        }
        return key;
    }

    private static List<X509Certificate> certificates(ClusterObject object, String name, int maxBytes) {
        PemFile pem = pem(object, name, maxBytes);
        try {
            return List.copyOf(pem.certificates());
        } catch (IOException | RuntimeException | StackOverflowError e) {
            // The JDK's parser recurses for nested values of indefinite length.
            if (e.getCause() instanceof CertificateException invalid) {
                throw new InvalidObjectException(name, "contains an invalid certificate: " + cause(invalid));
            }
            throw new InvalidObjectException(name, "is invalid (expected: certificates in PEM)");
        }
    }

    private static PemFile pem(ClusterObject object, String name, int maxBytes) {
        String text = object.content().path("data").path(name).asString("");
        if (object.id().kind() == ResourceKind.SECRET) {
            try {
                text = new String(Base64.getMimeDecoder().decode(text), ISO_8859_1);
            } catch (IllegalArgumentException _) {
                throw new InvalidObjectException(name, "is invalid (expected: Base64)");
            }
        }
        if (text.isEmpty()) {
            throw new InvalidObjectException(name, "is missing or empty");
        }
        if (text.length() > maxBytes) {
            throw new InvalidObjectException(
                    name, "has " + text.length() + " bytes (expected: at most " + maxBytes + ")");
        }
        return new PemFile(Path.of(name), text);
    }
}
