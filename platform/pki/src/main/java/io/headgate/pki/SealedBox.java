package io.headgate.pki;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.util.Arrays;
import java.util.Base64;
import javax.crypto.Cipher;
import javax.crypto.KEM;
import javax.crypto.SecretKey;
import javax.crypto.spec.GCMParameterSpec;

/**
 * Encrypts a secret to a public key: DHKEM (RFC 9180, section 4.1) gives a key that AES-256-GCM uses once. It does not
 * authenticate the sender. Stateless.
 */
public final class SealedBox {
    private static final int KEY_BYTES = 32;

    /** A constant nonce is safe, because each box has its own key. */
    private static final GCMParameterSpec NONCE = new GCMParameterSpec(128, new byte[12]);

    private SealedBox() {}

    /** Returns, in base64, a box that opens only with the recipient's private key and the same context. */
    public static String seal(PublicKey recipient, byte[] secret, String context) throws GeneralSecurityException {
        KEM.Encapsulated shared =
                KEM.getInstance("DHKEM").newEncapsulator(recipient).encapsulate(0, KEY_BYTES, "AES");
        byte[] head = shared.encapsulation();
        byte[] body = cipher(Cipher.ENCRYPT_MODE, shared.key(), context).doFinal(secret);
        return Base64.getEncoder()
                .encodeToString(ByteBuffer.allocate(head.length + body.length)
                        .put(head)
                        .put(body)
                        .array());
    }

    /** Returns the secret, or throws if the box, the key or the context differs from what was sealed. */
    public static byte[] open(PrivateKey recipient, String box, String context) throws GeneralSecurityException {
        KEM.Decapsulator decapsulator = KEM.getInstance("DHKEM").newDecapsulator(recipient);
        byte[] bytes = Base64.getDecoder().decode(box);
        int head = Math.min(bytes.length, decapsulator.encapsulationSize());
        SecretKey key = decapsulator.decapsulate(Arrays.copyOf(bytes, head), 0, KEY_BYTES, "AES");
        return cipher(Cipher.DECRYPT_MODE, key, context).doFinal(bytes, head, bytes.length - head);
    }

    private static Cipher cipher(int mode, SecretKey key, String context) throws GeneralSecurityException {
        Cipher cipher = Cipher.getInstance("AES/GCM/NoPadding");
        cipher.init(mode, key, NONCE);
        cipher.updateAAD(context.getBytes(StandardCharsets.UTF_8));
        return cipher;
    }
}
