package io.headgate.store.auth;

import java.security.MessageDigest;
import java.util.Arrays;

/** A password hash or a signing key. Immutable; {@link #toString} hides the bytes, so that they cannot be logged. */
public final class AuthSecret {
    /** No secret. As a password hash, it matches no password. */
    public static final AuthSecret NONE = new AuthSecret(new byte[0]);

    private final byte[] bytes;

    /** Copies the bytes. */
    public AuthSecret(byte[] bytes) {
        this.bytes = bytes.clone();
    }

    /** Returns a copy of the bytes. */
    public byte[] reveal() {
        return bytes.clone();
    }

    public boolean isEmpty() {
        return bytes.length == 0;
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof AuthSecret secret && MessageDigest.isEqual(bytes, secret.bytes);
    }

    @Override
    public int hashCode() {
        return Arrays.hashCode(bytes);
    }

    @Override
    public String toString() {
        return isEmpty() ? "(none)" : "(hidden)";
    }
}
