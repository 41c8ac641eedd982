package io.headgate.balance;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;

/**
 * The 32-bit Jenkins hash that Linux's packet filter computes ({@code jhash} in nftables). It lets the user-space and
 * kernel balancers send a client to the same endpoint.
 *
 * <p>Source: Jenkins, "hashlittle" of lookup3 (2006), with the start value of Linux' {@code include/linux/jhash.h}.
 * Three words take in 12 bytes per round; the last 4, 8 or 12 bytes go through a final mixing in which every input bit
 * reaches every output bit. Where we differ: whole words only, which is what packets' fields are in the filter's
 * registers.
 *
 * <p>Not cryptographic, and with a seed that everybody can read.
 */
final class JenkinsHash {
    private static final int START = 0xDEADBEEF;

    private static final VarHandle INT = MethodHandles.byteArrayViewVarHandle(int[].class, ByteOrder.LITTLE_ENDIAN);

    private JenkinsHash() {}

    /**
     * Hash of {@code bytes}, whose number is a multiple of 4 above 0. Allocates nothing.
     *
     * @param prefixBits leading bits that count, {@code 0..bytes.length * 8}; the others are taken as 0
     */
    static int of(byte[] bytes, int prefixBits, int seed) {
        int a = START + bytes.length + seed;
        int b = a;
        int c = a;
        int at = 0;
        for (; bytes.length - at > 12; at += 12) {
            a += word(bytes, at, prefixBits);
            b += word(bytes, at + 4, prefixBits);
            c += word(bytes, at + 8, prefixBits);
            a = (a - c) ^ Integer.rotateLeft(c, 4);
            c += b;
            b = (b - a) ^ Integer.rotateLeft(a, 6);
            a += c;
            c = (c - b) ^ Integer.rotateLeft(b, 8);
            b += a;
            a = (a - c) ^ Integer.rotateLeft(c, 16);
            c += b;
            b = (b - a) ^ Integer.rotateLeft(a, 19);
            a += c;
            c = (c - b) ^ Integer.rotateLeft(b, 4);
            b += a;
        }
        a += word(bytes, at, prefixBits);
        b += bytes.length - at > 4 ? word(bytes, at + 4, prefixBits) : 0;
        c += bytes.length - at > 8 ? word(bytes, at + 8, prefixBits) : 0;
        c = (c ^ b) - Integer.rotateLeft(b, 14);
        a = (a ^ c) - Integer.rotateLeft(c, 11);
        b = (b ^ a) - Integer.rotateLeft(a, 25);
        c = (c ^ b) - Integer.rotateLeft(b, 16);
        a = (a ^ c) - Integer.rotateLeft(c, 4);
        b = (b ^ a) - Integer.rotateLeft(a, 14);
        return (c ^ b) - Integer.rotateLeft(b, 24);
    }

    private static int word(byte[] bytes, int at, int prefixBits) {
        int bits = prefixBits - at * 8;
        int mask = bits >= 32 ? -1 : bits <= 0 ? 0 : -1 << (32 - bits);
        return (int) INT.get(bytes, at) & Integer.reverseBytes(mask);
    }
}
