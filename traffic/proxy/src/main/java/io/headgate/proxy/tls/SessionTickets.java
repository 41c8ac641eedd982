package io.headgate.proxy.tls;

import io.netty.handler.ssl.SslContext;
import io.netty.util.IllegalReferenceCountException;
import io.netty.util.ReferenceCountUtil;
import java.security.GeneralSecurityException;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.WeakHashMap;
import javax.crypto.KDF;
import javax.crypto.spec.HKDFParameterSpec;
import javax.crypto.spec.SecretKeySpec;

/**
 * Derives the session ticket keys of a proxy's TLS contexts from the node's secrets and each context's {@link
 * SessionScope}. Proxies with the same secrets resume each other's sessions. Thread-safe.
 *
 * <p>New secrets are applied to all contexts at once, not at their next handshake: an idle context would keep the key
 * that decrypts its last tickets. Both TLS libraries allow that while other threads are in a handshake: tcnative's
 * ticket callback copies a key under a read lock, and that of Netty's QUIC reads a volatile array.
 */
public final class SessionTickets {
    /** The parts of a ticket key each have this size: its public name, its HMAC key and its AES key. */
    private static final int PART_BYTES = 16;

    /** Weak, because the garbage collector frees most contexts. Guarded by this. */
    private final Map<SslContext, SessionScope> contexts = new WeakHashMap<>();

    /** Guarded by this. */
    private List<byte[]> secrets = List.of();

    /** A ticket key, in the parts that both libraries take. */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    record Key(byte[] name, byte[] hmac, byte[] aes) {}

    /**
     * Replaces the secrets. Only one thread at a time may call this, and no event loop.
     *
     * @param next at least one, of 32 random bytes each; the first protects new tickets. This object overwrites the
     *     arrays when they are replaced.
     */
    public void use(List<byte[]> next) {
        if (next.isEmpty()) {
            throw new IllegalArgumentException("no secret (expected: at least one)");
        }
        List<SslContext> known;
        synchronized (this) {
            secrets.forEach(secret -> Arrays.fill(secret, (byte) 0));
            secrets = List.copyOf(next);
            known = List.copyOf(contexts.keySet());
        }
        // The lock is taken for each, so that an event loop with a new context does not wait for thousands.
        known.forEach(this::update);
    }

    /** Gives a context the current keys, and all later ones. */
    synchronized void manage(SslContext context, SessionScope scope) {
        contexts.put(context, scope);
        update(context);
    }

    private synchronized void update(SslContext context) {
        SessionScope scope = contexts.get(context);
        if (scope == null || secrets.isEmpty()) {
            return;
        }
        try {
            ReferenceCountUtil.retain(context);
        } catch (IllegalReferenceCountException _) {
            // The context has been freed, and its keys with it.
            contexts.remove(context);
            return;
        }
        try {
            List<Key> keys =
                    secrets.stream().map(secret -> derive(secret, scope)).toList();
            if (scope.isQuic()) {
                QuicContexts.useTicketKeys(context, keys);
            } else {
                ServerContexts.useTicketKeys(context, keys);
            }
        } finally {
            ReferenceCountUtil.release(context);
        }
    }

    private static Key derive(byte[] secret, SessionScope scope) {
        try {
            byte[] key = KDF.getInstance("HKDF-SHA256")
                    .deriveData(HKDFParameterSpec.expandOnly(
                            new SecretKeySpec(secret, "Generic"), scope.digest(), 3 * PART_BYTES));
            return new Key(
                    Arrays.copyOfRange(key, 0, PART_BYTES),
                    Arrays.copyOfRange(key, PART_BYTES, 2 * PART_BYTES),
                    Arrays.copyOfRange(key, 2 * PART_BYTES, key.length));
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("every JDK has HKDF", e);
        }
    }
}
