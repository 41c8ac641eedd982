package io.headgate.dns.wire;

import java.util.Arrays;

/**
 * A domain name prepared for lookup in a zone: its octets in lower case, the offsets of its labels, and the hash of
 * each suffix. Reusable and allocation-free after construction; confined to one thread.
 */
public final class LookupName {
    private static final int MAX_LABELS = 127;

    /** With the root's empty label; {@code length} octets of it have meaning. */
    public final byte[] octets = new byte[DnsName.MAX_OCTETS];

    private final int[] starts = new int[MAX_LABELS + 1];
    private final int[] hashes = new int[MAX_LABELS + 1];
    private int length;
    private int labels;

    /**
     * Reads a name without compression from {@code message[from..to)}.
     *
     * @return the index behind it, or -1 if it is none: then nothing of this object has meaning
     */
    public int read(byte[] message, int from, int to) {
        int count = 0;
        int at = from;
        int most = Math.min(to, from + DnsName.MAX_OCTETS);
        while (at < most) {
            int label = message[at];
            octets[at - from] = (byte) label;
            if (label == 0) {
                labels = count;
                starts[count] = at - from;
                length = at - from + 1;
                hash();
                return at + 1;
            }
            // A pointer or a reserved kind of label is negative or above 63.
            if (label < 0 || label > DnsName.MAX_LABEL_OCTETS || at + label >= most) {
                return -1;
            }
            starts[count++] = at - from;
            for (int i = at + 1; i <= at + label; i++) {
                octets[i - from] = AsciiCase.lowerCase(message[i]);
            }
            at += 1 + label;
        }
        return -1;
    }

    /**
     * Becomes the first {@code prefixOctets} of a name, which may be this one, followed by the name in {@code
     * suffix[from..to)}.
     *
     * @return false if the result would be longer than a name; then nothing has changed
     */
    public boolean join(LookupName name, int prefixOctets, byte[] suffix, int from, int to) {
        int joined = prefixOctets + to - from;
        if (joined > DnsName.MAX_OCTETS) {
            return false;
        }
        System.arraycopy(name.octets, 0, octets, 0, prefixOctets);
        System.arraycopy(suffix, from, octets, prefixOctets, to - from);
        read(octets, 0, joined);
        return true;
    }

    private void hash() {
        int hash = DnsNameHash.extend(DnsNameHash.EMPTY, (byte) 0);
        hashes[labels] = hash;
        for (int label = labels - 1; label >= 0; label--) {
            for (int i = starts[label + 1] - 1; i >= starts[label]; i--) {
                hash = DnsNameHash.extend(hash, octets[i]);
            }
            hashes[label] = hash;
        }
    }

    /** Octets with the root's. */
    public int length() {
        return length;
    }

    /** Labels without the root's. */
    public int labels() {
        return labels;
    }

    /** Where label {@code 0..labels()} begins; the last one is the root's. */
    public int start(int label) {
        return starts[label];
    }

    /** The spread hash of the suffix from label {@code 0..labels()} on. */
    public int hash(int label) {
        return DnsNameHash.spread(hashes[label]);
    }

    /** Whether both are one name. */
    public boolean isSameAs(LookupName other) {
        return hashes[0] == other.hashes[0] && Arrays.equals(octets, 0, length, other.octets, 0, other.length);
    }

    /** A copy, not for the hot path. */
    public DnsName toName() {
        return DnsName.ofWire(octets, 0, length);
    }
}
