package io.headgate.dns.dnssec;

import io.headgate.dns.wire.OctetString;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.MessageDigest;
import java.security.PrivateKey;
import java.security.Signature;
import java.security.interfaces.RSAKey;
import java.security.spec.ECGenParameterSpec;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/** A DNSSEC key with its private half. Immutable; two are equal if their DNSKEY records are. */
public final class SigningKey {
    /** The two coordinates of a P-256 public key, and also the two numbers of a signature. */
    private static final int P256_OCTETS = 64;

    private final DnsKey key;
    private final DnssecAlgorithm algorithm;
    private final PrivateKey privateKey;
    private final int tag;
    private final int signatureOctets;

    /** Set by the first signature. Threads that race create equivalent signers. */
    private volatile @Nullable Signer signer;

    private interface Signer {
        byte[] sign(byte[] data, int length) throws GeneralSecurityException;
    }

    /**
     * Pairs the halves, without checking that they belong together.
     *
     * @throws IllegalArgumentException if the algorithm is not a {@link DnssecAlgorithm}
     */
    public SigningKey(DnsKey key, PrivateKey privateKey) {
        this.key = key;
        this.privateKey = privateKey;
        algorithm = algorithmOf(key);
        tag = key.tag();
        signatureOctets = switch (algorithm) {
            case RSASHA256, RSASHA512 ->
                Math.ceilDiv(((RSAKey) privateKey).getModulus().bitLength(), Byte.SIZE);
            case ECDSAP256SHA256, ED25519 -> P256_OCTETS;
            case ECDSAP384SHA384 -> 96;
        };
    }

    private static DnssecAlgorithm algorithmOf(DnsKey key) {
        return DnssecAlgorithm.of(key.algorithm())
                .orElseThrow(() -> new IllegalArgumentException(
                        "algorithm: " + key.algorithm() + " (expected: 8, 10, 13, 14 or 15)"));
    }

    /** Generates a P-256 key with the JDK's random source. */
    public static SigningKey generate(int flags) {
        try {
            KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
            generator.initialize(new ECGenParameterSpec("secp256r1"));
            KeyPair pair = generator.generateKeyPair();
            // The X.509 form ends with the two coordinates.
            byte[] encoded = pair.getPublic().getEncoded();
            var point = OctetString.of(Arrays.copyOfRange(encoded, encoded.length - P256_OCTETS, encoded.length));
            return new SigningKey(new DnsKey(flags, DnssecAlgorithm.ECDSAP256SHA256.code(), point), pair.getPrivate());
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException(e);
        }
    }

    /** The inverse of {@link #pkcs8}. */
    public static SigningKey of(DnsKey key, byte[] pkcs8) throws GeneralSecurityException {
        KeyFactory factory = KeyFactory.getInstance(algorithmOf(key).keyName());
        return new SigningKey(key, factory.generatePrivate(new PKCS8EncodedKeySpec(pkcs8)));
    }

    /** Returns the private key, unencrypted. */
    public byte[] pkcs8() {
        return privateKey.getEncoded();
    }

    public DnsKey key() {
        return key;
    }

    public int tag() {
        return tag;
    }

    int signatureOctets() {
        return signatureOctets;
    }

    byte[] sign(byte[] data, int length) {
        Signer chosen = signer;
        if (chosen == null) {
            chosen = fastestSigner();
            signer = chosen;
        }
        try {
            return chosen.sign(data, length);
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("cannot sign with " + this, e);
        }
    }

    private Signer fastestSigner() {
        OpenSslSigner openSsl = algorithm == DnssecAlgorithm.ECDSAP256SHA256
                ? OpenSslSigner.of(pkcs8()).orElse(null)
                : null;
        if (openSsl == null) {
            return this::signWithJdk;
        }
        return (data, length) -> {
            MessageDigest digest = MessageDigest.getInstance("SHA-256");
            digest.update(data, 0, length);
            byte[] signature = openSsl.sign(digest.digest());
            return signature == null ? signWithJdk(data, length) : signature;
        };
    }

    private byte[] signWithJdk(byte[] data, int length) throws GeneralSecurityException {
        Signature signature = Signature.getInstance(algorithm.signatureName());
        signature.initSign(privateKey);
        signature.update(data, 0, length);
        return signature.sign();
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof SigningKey signing && key.equals(signing.key);
    }

    @Override
    public int hashCode() {
        return key.hashCode();
    }

    @Override
    public String toString() {
        return "key " + tag;
    }
}
