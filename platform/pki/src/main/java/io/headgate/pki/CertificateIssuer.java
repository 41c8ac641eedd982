package io.headgate.pki;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.io.ByteArrayInputStream;
import java.math.BigInteger;
import java.net.InetAddress;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.MessageDigest;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.SecureRandom;
import java.security.Signature;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.security.spec.ECGenParameterSpec;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * A certificate authority that generates keys and signs certificates (RFC 5280) for them, each within a millisecond.
 * Its own key, and all that it generates, are ECDSA P-256. Immutable.
 *
 * <p>No public class of the JDK makes certificates. Its program keytool does, in a process of its own for each step.
 */
public final class CertificateIssuer {
    private static final String SIGNATURE = "SHA256withECDSA";
    private static final byte[] SIGNED_SO = DerEncoder.sequence(DerEncoder.identifier("1.2.840.10045.4.3.2"));
    /** Some clients refuse longer ones. */
    private static final int SERIAL_BITS = 126;
    /** RFC 5280, appendix A.1: of a common name. */
    private static final int MAX_NAME = 64;

    private static final String COMMON_NAME = "2.5.4.3";
    private static final int CERT_AND_CRL_SIGN = 0x06;
    private static final int DIGITAL_SIGNATURE = 0x80;

    private static final byte[] SERVER_AUTH = DerEncoder.identifier("1.3.6.1.5.5.7.3.1");
    private static final byte[] CLIENT_AUTH = DerEncoder.identifier("1.3.6.1.5.5.7.3.2");

    private final CertifiedKey own;

    private CertificateIssuer(CertifiedKey own) {
        this.own = own;
    }

    /** Makes an authority with a certificate of its own. */
    public static CertificateIssuer create(String name, Instant from, Duration life) throws GeneralSecurityException {
        return create(name, pair(), from, life);
    }

    /** Creates a CA with a self-signed certificate for an existing ECDSA P-256 key. */
    public static CertificateIssuer create(String name, KeyPair pair, Instant from, Duration life)
            throws GeneralSecurityException {
        byte[] subject = name(name);
        List<byte[]> extensions = authorityExtensions(pair.getPublic());
        X509Certificate its =
                certificate(subject, subject, pair.getPublic(), validity(from, life), extensions, pair.getPrivate());
        return new CertificateIssuer(CertifiedKey.of(pair.getPrivate(), List.of(its)));
    }

    /** The authority that this key is. */
    public static CertificateIssuer of(CertifiedKey authority) {
        return new CertificateIssuer(authority);
    }

    /**
     * Makes a key that nobody but itself has signed.
     *
     * @param hosts DNS names and IP addresses that it is for
     */
    public static CertifiedKey selfSigned(String name, List<String> hosts, Instant from, Duration life)
            throws GeneralSecurityException {
        KeyPair pair = pair();
        byte[] subject = name(name);
        X509Certificate its = certificate(
                subject,
                subject,
                pair.getPublic(),
                validity(from, life),
                List.of(hosts(hosts), keyName(pair.getPublic())),
                pair.getPrivate());
        return CertifiedKey.of(pair.getPrivate(), List.of(its));
    }

    /**
     * Generates the self-signed certificate that answers a TLS-ALPN-01 challenge (RFC 8737, section 3).
     *
     * @param digest the SHA-256 digest of the key authorization
     */
    public static CertifiedKey acmeChallenge(String host, byte[] digest, Instant from, Duration life)
            throws GeneralSecurityException {
        KeyPair pair = pair();
        byte[] subject = name("ACME challenge");
        List<byte[]> extensions = List.of(
                hosts(List.of(host)),
                extension("1.3.6.1.5.5.7.1.31", /* isCritical= */ true, DerEncoder.octets(digest)));
        X509Certificate its =
                certificate(subject, subject, pair.getPublic(), validity(from, life), extensions, pair.getPrivate());
        return CertifiedKey.of(pair.getPrivate(), List.of(its));
    }

    /** Its own key and certificate. */
    public CertifiedKey own() {
        return own;
    }

    /**
     * Makes a key for either side of TLS, certified by this authority.
     *
     * @param hosts DNS names and IP addresses that it is for, at least one
     */
    public CertifiedKey issue(String name, List<String> hosts, Instant from, Duration life)
            throws GeneralSecurityException {
        KeyPair pair = pair();
        byte[] purposes = DerEncoder.sequence(SERVER_AUTH, CLIENT_AUTH);
        X509Certificate its = certify(name(name), hosts, pair.getPublic(), purposes, validity(from, life));
        return CertifiedKey.of(pair.getPrivate(), List.of(its));
    }

    /**
     * Certifies an existing key for TLS servers, and not for clients.
     *
     * @param host a DNS name, a wildcard or an IP address
     */
    public X509Certificate certifyServer(String host, PublicKey key, Instant from, Duration life)
            throws GeneralSecurityException {
        return certify(name(host), List.of(host), key, DerEncoder.sequence(SERVER_AUTH), validity(from, life));
    }

    /**
     * Certifies an existing key for TLS clients, and also for servers if it has hosts.
     *
     * @param unit the organizational unit of the subject
     */
    public X509Certificate certifyMachine(
            String name, String unit, List<String> hosts, PublicKey key, Instant from, Duration life)
            throws GeneralSecurityException {
        byte[] purposes =
                hosts.isEmpty() ? DerEncoder.sequence(CLIENT_AUTH) : DerEncoder.sequence(SERVER_AUTH, CLIENT_AUTH);
        byte[] subject = DerEncoder.sequence(attribute("2.5.4.11", unit), attribute(COMMON_NAME, name));
        return certify(subject, hosts, key, purposes, validity(from, life));
    }

    /** Certifies another CA, so that clients that trust only this one accept its certificates. */
    public X509Certificate crossSign(X509Certificate other) throws GeneralSecurityException {
        List<byte[]> extensions = new ArrayList<>(authorityExtensions(other.getPublicKey()));
        extensions.add(signerName());
        Instant from = other.getNotBefore().toInstant();
        return certificate(
                own.leaf().getSubjectX500Principal().getEncoded(),
                other.getSubjectX500Principal().getEncoded(),
                other.getPublicKey(),
                validity(from, Duration.between(from, other.getNotAfter().toInstant())),
                extensions,
                own.privateKey());
    }

    private static List<byte[]> authorityExtensions(PublicKey key) throws GeneralSecurityException {
        return List.of(
                extension("2.5.29.19", /* isCritical= */ true, DerEncoder.sequence(DerEncoder.yes())),
                extension("2.5.29.15", /* isCritical= */ true, DerEncoder.bits(1, new byte[] {CERT_AND_CRL_SIGN})),
                keyName(key));
    }

    private byte[] signerName() throws GeneralSecurityException {
        // Clients look for the identifier in the CA's certificate, which another program may have computed.
        byte[] stated = own.leaf().getExtensionValue("2.5.29.14");
        byte[] identifier = stated == null
                ? digest(own.leaf().getPublicKey())
                : DerValue.parse(DerValue.parse(stated).content()).content();
        byte[] signer = DerEncoder.sequence(DerEncoder.of(0x80, identifier));
        return extension("2.5.29.35", /* isCritical= */ false, signer);
    }

    private X509Certificate certify(byte[] subject, List<String> hosts, PublicKey key, byte[] purposes, byte[] validity)
            throws GeneralSecurityException {
        List<byte[]> extensions = new ArrayList<>();
        extensions.add(extension(
                "2.5.29.15", /* isCritical= */ true, DerEncoder.bits(7, new byte[] {(byte) DIGITAL_SIGNATURE})));
        extensions.add(extension("2.5.29.37", /* isCritical= */ false, purposes));
        if (!hosts.isEmpty()) {
            extensions.add(hosts(hosts));
        }
        extensions.add(keyName(key));
        extensions.add(signerName());
        byte[] issuer = own.leaf().getSubjectX500Principal().getEncoded();
        return certificate(issuer, subject, key, validity, extensions, own.privateKey());
    }

    private static KeyPair pair() throws GeneralSecurityException {
        KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
        generator.initialize(new ECGenParameterSpec("secp256r1"));
        return generator.generateKeyPair();
    }

    private static X509Certificate certificate(
            byte[] issuer, byte[] subject, PublicKey key, byte[] validity, List<byte[]> extensions, PrivateKey signer)
            throws GeneralSecurityException {
        byte[] version3 = DerEncoder.of(0xa0, DerEncoder.integer(BigInteger.TWO));
        byte[] serial = DerEncoder.integer(new BigInteger(SERIAL_BITS, new SecureRandom()).add(BigInteger.ONE));
        byte[] all = DerEncoder.of(0xa3, DerEncoder.sequence(extensions.toArray(byte[][]::new)));
        byte[] signed =
                DerEncoder.sequence(version3, serial, SIGNED_SO, issuer, validity, subject, key.getEncoded(), all);
        Signature signature = Signature.getInstance(SIGNATURE);
        signature.initSign(signer);
        signature.update(signed);
        byte[] certificate = DerEncoder.sequence(signed, SIGNED_SO, DerEncoder.bits(0, signature.sign()));
        return (X509Certificate)
                CertificateFactory.getInstance("X.509").generateCertificate(new ByteArrayInputStream(certificate));
    }

    private static byte[] validity(Instant from, Duration life) {
        return DerEncoder.sequence(DerEncoder.time(from), DerEncoder.time(from.plus(life)));
    }

    private static byte[] name(String commonName) {
        String name = commonName.length() > MAX_NAME ? commonName.substring(0, MAX_NAME) : commonName;
        return DerEncoder.sequence(attribute(COMMON_NAME, name));
    }

    private static byte[] attribute(String identifier, String value) {
        return DerEncoder.of(0x31, DerEncoder.sequence(DerEncoder.identifier(identifier), DerEncoder.text(value)));
    }

    private static byte[] hosts(List<String> hosts) {
        List<byte[]> names = new ArrayList<>();
        for (String host : hosts) {
            names.add(host(host));
        }
        return extension("2.5.29.17", /* isCritical= */ false, DerEncoder.sequence(names.toArray(byte[][]::new)));
    }

    private static byte[] host(String host) {
        try {
            return DerEncoder.of(0x87, InetAddress.ofLiteral(host).getAddress());
        } catch (IllegalArgumentException _) {
            return DerEncoder.of(0x82, host.getBytes(US_ASCII));
        }
    }

    /** By it clients find the certificate of who has signed another one. */
    private static byte[] keyName(PublicKey key) throws GeneralSecurityException {
        return extension("2.5.29.14", /* isCritical= */ false, DerEncoder.octets(digest(key)));
    }

    /** A name, no protection: 160 bits are what others use. */
    private static byte[] digest(PublicKey key) throws GeneralSecurityException {
        byte[] digest = MessageDigest.getInstance("SHA-256").digest(key.getEncoded());
        return Arrays.copyOf(digest, 20);
    }

    private static byte[] extension(String identifier, boolean isCritical, byte[] value) {
        return isCritical
                ? DerEncoder.sequence(DerEncoder.identifier(identifier), DerEncoder.yes(), DerEncoder.octets(value))
                : DerEncoder.sequence(DerEncoder.identifier(identifier), DerEncoder.octets(value));
    }
}
