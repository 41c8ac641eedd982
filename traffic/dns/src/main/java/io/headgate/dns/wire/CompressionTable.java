package io.headgate.dns.wire;

import java.util.Arrays;

/**
 * The offsets of the domain names already written to a template, to which compression pointers can refer (RFC 1035,
 * section 4.1.4). Confined to one thread.
 */
public final class CompressionTable {
    public static final int NONE = -1;

    /** The name that was read last. */
    public final LookupName name = new LookupName();

    /** All names that are known, in lower case. */
    private final WireBuffer texts = new WireBuffer(64);

    /** Of each name its hash, where it begins in {@link #texts}, its length, and its offset in the template. */
    private int[] known = new int[4 * 8];

    private int used;

    public void clear() {
        used = 0;
        texts.shorten(0);
    }

    /** Where the end of {@link #name} from a label on stands already, or {@link #NONE}. */
    public int find(int label) {
        int hash = name.hash(label);
        int from = name.start(label);
        for (int i = 0; i < used; i += 4) {
            if (known[i] == hash
                    && Arrays.equals(
                            texts.array(),
                            known[i + 1],
                            known[i + 1] + known[i + 2],
                            name.octets,
                            from,
                            name.length())) {
                return known[i + 3];
            }
        }
        return NONE;
    }

    /** The end of {@link #name} from a label on stands at an offset. */
    public void put(int label, int offset) {
        if (used == known.length) {
            known = Arrays.copyOf(known, 2 * used);
        }
        int octets = name.length() - name.start(label);
        known[used++] = name.hash(label);
        known[used++] = texts.length();
        known[used++] = octets;
        known[used++] = offset;
        texts.bytes(name.octets, name.start(label), octets);
    }
}
