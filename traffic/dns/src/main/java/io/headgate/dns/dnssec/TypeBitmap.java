package io.headgate.dns.dnssec;

/** Writes the type bitmap of an NSEC record (RFC 4034, section 4.1.2). Allocation-free; confined to one thread. */
public final class TypeBitmap {
    /** A name has at most 255 types in its zone, and a few generated ones. */
    private static final int MAX_TYPES = 272;

    private static final int WINDOW_OCTETS = 2 + 32;

    /** The most octets that {@link #write} needs. */
    public static final int MAX_OCTETS = 256 * WINDOW_OCTETS;

    /** Ascending. */
    private final int[] types = new int[MAX_TYPES];

    private int count;

    public void clear() {
        count = 0;
    }

    public void add(int type) {
        int at = count;
        while (at > 0 && types[at - 1] > type) {
            at--;
        }
        if (at == 0 || types[at - 1] != type) {
            System.arraycopy(types, at, types, at + 1, count++ - at);
            types[at] = type;
        }
    }

    /** Returns the size of the bitmap. */
    public int octets() {
        int octets = 0;
        for (int i = 0; i < count; i++) {
            if (i == count - 1 || types[i + 1] >>> 8 != types[i] >>> 8) {
                octets += 3 + ((types[i] & 0xFF) >>> 3);
            }
        }
        return octets;
    }

    /** Writes the bitmap, and returns the index after it. */
    public int write(byte[] out, int from) {
        int at = from;
        int window = from;
        for (int i = 0; i < count; i++) {
            int type = types[i];
            if (i == 0 || types[i - 1] >>> 8 != type >>> 8) {
                window = at;
                out[window] = (byte) (type >>> 8);
                at += 2;
            }
            int octet = window + 2 + ((type & 0xFF) >>> 3);
            while (at <= octet) {
                out[at++] = 0;
            }
            out[octet] |= (byte) (0x80 >>> (type & 7));
            out[window + 1] = (byte) (at - window - 2);
        }
        return at;
    }
}
