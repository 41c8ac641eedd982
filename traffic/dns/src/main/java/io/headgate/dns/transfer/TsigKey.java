package io.headgate.dns.transfer;

import io.headgate.dns.wire.DnsName;
import io.headgate.dns.wire.OctetString;
import java.security.GeneralSecurityException;
import java.util.Base64;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

/** A shared secret that authenticates DNS messages (TSIG, RFC 8945). {@code toString} omits the secret. */
public record TsigKey(DnsName name, TsigAlgorithm algorithm, OctetString secret) {
    public TsigKey {
        if (secret.length() == 0) {
            throw new IllegalArgumentException("the TSIG secret is empty");
        }
    }

    /**
     * Returns the key with a secret in base64, as name servers print it. OpenSSL wraps a long one.
     *
     * @throws IllegalArgumentException if the secret is invalid; the message does not quote it
     */
    public static TsigKey ofBase64(DnsName name, TsigAlgorithm algorithm, String secret) {
        byte[] octets;
        try {
            octets = Base64.getDecoder().decode(secret.strip().replaceAll("\\r?\\n", ""));
        } catch (IllegalArgumentException _) {
            throw new IllegalArgumentException("the TSIG secret is not base64");
        }
        return new TsigKey(name, algorithm, OctetString.of(octets));
    }

    Mac newMac() {
        try {
            Mac mac = Mac.getInstance(algorithm.jdkName);
            mac.init(new SecretKeySpec(secret.toByteArray(), algorithm.jdkName));
            return mac;
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("the JDK lacks " + algorithm.jdkName, e);
        }
    }

    @Override
    public String toString() {
        return algorithm.text() + ":" + name.withoutDot();
    }
}
