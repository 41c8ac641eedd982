package io.headgate.dns.rollover;

import io.headgate.dns.dnssec.DnsKey;
import io.headgate.dns.dnssec.DnssecAlgorithm;
import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.security.AlgorithmParameters;
import java.security.GeneralSecurityException;
import java.security.InvalidKeyException;
import java.security.KeyFactory;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.Signature;
import java.security.spec.ECGenParameterSpec;
import java.security.spec.ECParameterSpec;
import java.security.spec.ECPoint;
import java.security.spec.ECPublicKeySpec;
import java.security.spec.KeySpec;
import java.security.spec.RSAPublicKeySpec;
import java.security.spec.X509EncodedKeySpec;
import java.util.HexFormat;

/** Checks the halves of imported keys with the JDK. Stateless. */
final class KeyPairs {
    /** The start of an Ed25519 key's X.509 form (RFC 8410, section 4). */
    private static final String ED25519_PREFIX = "302a300506032b6570032100";

    private static final int ED25519_OCTETS = 32;

    private KeyPairs() {}

    /** Returns whether the DNSKEY record verifies a signature of the private key. */
    static boolean match(DnsKey key, PrivateKey privateKey) {
        try {
            byte[] message = key.data().toByteArray();
            Signature signature = Signature.getInstance(algorithm(key).signatureName());
            signature.initSign(privateKey);
            signature.update(message);
            byte[] signed = signature.sign();
            signature.initVerify(publicKey(key));
            signature.update(message);
            return signature.verify(signed);
        } catch (GeneralSecurityException | RuntimeException _) {
            // The JDK's providers also throw unchecked exceptions for malformed numbers.
            return false;
        }
    }

    static boolean isWellFormed(DnsKey key) {
        try {
            publicKey(key);
            return true;
        } catch (GeneralSecurityException _) {
            return false;
        }
    }

    private static DnssecAlgorithm algorithm(DnsKey key) throws InvalidKeyException {
        return DnssecAlgorithm.of(key.algorithm()).orElseThrow(() -> new InvalidKeyException("unknown algorithm"));
    }

    private static PublicKey publicKey(DnsKey key) throws GeneralSecurityException {
        DnssecAlgorithm algorithm = algorithm(key);
        byte[] octets = key.publicKey().toByteArray();
        KeySpec spec = switch (algorithm) {
            case RSASHA256, RSASHA512 -> rsa(octets);
            case ECDSAP256SHA256, ECDSAP384SHA384 -> ecdsa(octets, curve(algorithm));
            case ED25519 -> {
                require(octets.length == ED25519_OCTETS);
                yield new X509EncodedKeySpec(HexFormat.of().parseHex(ED25519_PREFIX + key.publicKey()));
            }
        };
        return KeyFactory.getInstance(algorithm.keyName()).generatePublic(spec);
    }

    /** RFC 3110, section 2: the exponent's length in one octet, or in two after a zero; the exponent; the modulus. */
    private static KeySpec rsa(byte[] octets) throws InvalidKeyException {
        require(octets.length > 3);
        int exponent = octets[0] == 0 ? 3 : 1;
        int length = octets[0] == 0 ? ByteBuffer.wrap(octets).getChar(1) : octets[0] & 0xFF;
        int modulus = exponent + length;
        require(modulus < octets.length);
        return new RSAPublicKeySpec(
                new BigInteger(1, octets, modulus, octets.length - modulus),
                new BigInteger(1, octets, exponent, length));
    }

    /** RFC 6605, section 4: the two coordinates. */
    private static KeySpec ecdsa(byte[] octets, ECParameterSpec curve) throws InvalidKeyException {
        int half = curve.getCurve().getField().getFieldSize() / Byte.SIZE;
        require(octets.length == 2 * half);
        return new ECPublicKeySpec(
                new ECPoint(new BigInteger(1, octets, 0, half), new BigInteger(1, octets, half, half)), curve);
    }

    private static void require(boolean hasRightLength) throws InvalidKeyException {
        if (!hasRightLength) {
            throw new InvalidKeyException("wrong length");
        }
    }

    static ECParameterSpec curve(DnssecAlgorithm algorithm) {
        try {
            AlgorithmParameters parameters = AlgorithmParameters.getInstance("EC");
            parameters.init(
                    new ECGenParameterSpec(algorithm == DnssecAlgorithm.ECDSAP384SHA384 ? "secp384r1" : "secp256r1"));
            return parameters.getParameterSpec(ECParameterSpec.class);
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException(e);
        }
    }
}
