package io.headgate.fleet.carry;

import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PublicKey;
import java.security.spec.X509EncodedKeySpec;
import java.util.Base64;
import java.util.Objects;

/**
 * A public key to which secrets are sealed for the fleet.
 *
 * @param keyId the id of the sealing key from which it is derived
 * @param publicKey an X25519 key in X.509 encoding, in base64
 */
public record SealingRecipient(String keyId, String publicKey) {
    public SealingRecipient {
        Objects.requireNonNull(keyId, "keyId");
        Objects.requireNonNull(publicKey, "publicKey");
    }

    PublicKey decode() throws GeneralSecurityException {
        return KeyFactory.getInstance("X25519")
                .generatePublic(new X509EncodedKeySpec(Base64.getDecoder().decode(publicKey)));
    }
}
