package io.headgate.limit;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;

/**
 * A keyed hash that reduces a rate limit key of one or more parts to 64 bits. Without the secret, a client cannot
 * choose keys that collide in one bucket or one region of the table. Confined to one thread; allocates nothing.
 *
 * <p>Source: Aumasson and Bernstein, "SipHash: a fast short-input PRF", 2012, with one round for each word and three at
 * the end, as hash tables of several languages have it. Where we differ: a part's length comes before its octets, so
 * that "ab", "c" and "a", "bc" are two keys.
 *
 * <pre>{@code
 * long key = hash.begin().add(host).add(bytes, from, to).end();
 * }</pre>
 */
public final class SecretHash {
    /** How much of a secret is used. */
    public static final int SECRET_BYTES = 16;

    private static final VarHandle LONG = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);

    private final long secret0;
    private final long secret1;

    private long v0;
    private long v1;
    private long v2;
    private long v3;

    /** @param secret at least {@link #SECRET_BYTES}; nodes with the same one know a key by the same number */
    public SecretHash(byte[] secret) {
        if (secret.length < SECRET_BYTES) {
            throw new IllegalArgumentException(
                    "secret: " + secret.length + " bytes (expected: at least " + SECRET_BYTES + ")");
        }
        secret0 = (long) LONG.get(secret, 0);
        secret1 = (long) LONG.get(secret, 8);
    }

    /** Forgets what was added before. */
    public SecretHash begin() {
        v0 = secret0 ^ 0x736f6d6570736575L;
        v1 = secret1 ^ 0x646f72616e646f6dL;
        v2 = secret0 ^ 0x6c7967656e657261L;
        v3 = secret1 ^ 0x7465646279746573L;
        return this;
    }

    /** Adds a part: the bytes {@code from} (inclusive) to {@code to} (exclusive). */
    public SecretHash add(byte[] bytes, int from, int to) {
        add(to - from);
        int at = from;
        for (; to - at >= 8; at += 8) {
            add((long) LONG.get(bytes, at));
        }
        if (at < to) {
            long last = 0;
            for (int i = to - 1; i >= at; i--) {
                last = last << 8 | (bytes[i] & 0xFF);
            }
            add(last);
        }
        return this;
    }

    /** As {@link #add(byte[], int, int)}, with ASCII letters in lower case. */
    public SecretHash addLowerCase(byte[] bytes, int from, int to) {
        add(to - from);
        for (int at = from; at < to; at += 8) {
            long word = 0;
            for (int i = Math.min(to, at + 8) - 1; i >= at; i--) {
                int octet = bytes[i] & 0xFF;
                word = word << 8 | (octet >= 'A' && octet <= 'Z' ? octet + ('a' - 'A') : octet);
            }
            add(word);
        }
        return this;
    }

    /** Adds a whole array as a part. */
    public SecretHash add(byte[] bytes) {
        return add(bytes, 0, bytes.length);
    }

    /** Adds a part that is a number. */
    public SecretHash add(long word) {
        v3 ^= word;
        round();
        v0 ^= word;
        return this;
    }

    /** The key. */
    public long end() {
        v2 ^= 0xFF;
        round();
        round();
        round();
        return v0 ^ v1 ^ v2 ^ v3;
    }

    private void round() {
        long a = v0 + v1;
        long b = Long.rotateLeft(v1, 13) ^ a;
        a = Long.rotateLeft(a, 32);
        long c = v2 + v3;
        long d = Long.rotateLeft(v3, 16) ^ c;
        a += d;
        v3 = Long.rotateLeft(d, 21) ^ a;
        c += b;
        v1 = Long.rotateLeft(b, 17) ^ c;
        v2 = Long.rotateLeft(c, 32);
        v0 = a;
    }
}
