package io.headgate.etcd.auth;

import io.headgate.store.auth.AuthPrincipal;
import io.headgate.store.auth.AuthSecret;
import io.headgate.store.auth.AuthUser;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.Base64;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

/**
 * Signs and verifies tokens. A token is this, in URL-safe base64:
 *
 * <pre>
 * HMAC-SHA256 of the rest (32 bytes)  expiry in epoch milliseconds (8)  password revision (8)  user name in UTF-8
 * </pre>
 */
public final class AuthTokens {
    private static final String ALGORITHM = "HmacSHA256";
    private static final int MAC_BYTES = 32;
    private static final int NAME_OFFSET = MAC_BYTES + 2 * Long.BYTES;

    /** Another member may be configured to issue tokens for a day. */
    private static final Duration EXPIRY_TOLERANCE = Duration.ofDays(1);

    private AuthTokens() {}

    /** Generates a signing key. */
    public static AuthSecret newKey() {
        byte[] key = new byte[MAC_BYTES];
        new SecureRandom().nextBytes(key);
        return new AuthSecret(key);
    }

    static String sign(AuthSecret key, AuthUser user, Instant expiry) {
        byte[] name = user.name().getBytes(StandardCharsets.UTF_8);
        var token = ByteBuffer.allocate(NAME_OFFSET + name.length).position(MAC_BYTES);
        token.putLong(expiry.toEpochMilli()).putLong(user.passwordRevision()).put(name);
        token.put(0, mac(key, token.array()));
        return Base64.getUrlEncoder().withoutPadding().encodeToString(token.array());
    }

    /**
     * Returns the holder of a token, or {@link AuthPrincipal#INVALID_TOKEN} if it is forged or expired, or would
     * outlive {@code ttl} because the member that signed it had a clock that was ahead.
     */
    public static AuthPrincipal verify(AuthSecret key, String token, Instant now, Duration ttl) {
        byte[] bytes;
        try {
            bytes = Base64.getUrlDecoder().decode(token);
        } catch (IllegalArgumentException _) {
            return AuthPrincipal.INVALID_TOKEN;
        }
        if (key.isEmpty()
                || bytes.length <= NAME_OFFSET
                || !MessageDigest.isEqual(mac(key, bytes), Arrays.copyOf(bytes, MAC_BYTES))) {
            return AuthPrincipal.INVALID_TOKEN;
        }
        var claims = ByteBuffer.wrap(bytes).position(MAC_BYTES);
        Instant expiry = Instant.ofEpochMilli(claims.getLong());
        if (!expiry.isAfter(now) || expiry.isAfter(now.plus(ttl).plus(EXPIRY_TOLERANCE))) {
            return AuthPrincipal.INVALID_TOKEN;
        }
        String name = new String(bytes, NAME_OFFSET, bytes.length - NAME_OFFSET, StandardCharsets.UTF_8);
        return new AuthPrincipal.TokenHolder(name, claims.getLong());
    }

    private static byte[] mac(AuthSecret key, byte[] token) {
        try {
            Mac mac = Mac.getInstance(ALGORITHM);
            mac.init(new SecretKeySpec(key.reveal(), ALGORITHM));
            mac.update(token, MAC_BYTES, token.length - MAC_BYTES);
            return mac.doFinal();
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("every JDK has " + ALGORITHM, e);
        }
    }
}
