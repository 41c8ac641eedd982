package io.headgate.dns.dnssec;

import java.util.Arrays;
import java.util.concurrent.atomic.AtomicReferenceArray;
import org.jspecify.annotations.Nullable;

/**
 * Signatures for a fixed set of keys, such as the offsets of a zone's nodes and templates. Thread-safe; a lookup takes
 * no lock and allocates nothing.
 *
 * <p>A key may have several variants, such as a steered host's addresses at each site. A variant is identified by
 * octets of its RRset, so that its signatures stay right whatever else changes.
 */
public final class SignatureTable {
    private record Chain(Signatures signatures, @Nullable Chain older) {}

    /** Open addressing, at most two thirds full; 0 for none. */
    private final int[] keys;

    private final AtomicReferenceArray<@Nullable Chain> chains;
    private final int shift;

    /** Identifies this table in a {@link SignatureCache}, which must not keep the table itself alive. */
    private final Object identity = new Object();

    /** Creates a table to which {@code count} keys are added before any other thread sees it. */
    SignatureTable(int count) {
        keys = new int[Integer.highestOneBit(count + count / 2 + 1) * 2];
        chains = new AtomicReferenceArray<>(keys.length);
        shift = Integer.numberOfLeadingZeros(keys.length) + 1;
    }

    /** @param key more than 0 */
    void add(int key) {
        keys[index(key)] = key;
    }

    /** Takes over the signatures of a key in another table. */
    void inherit(int key, SignatureTable other, int othersKey) {
        chains.setPlain(index(key), other.chains.get(other.index(othersKey)));
    }

    private int index(int key) {
        int index = (key * 0x9E37_79B9) >>> shift;
        while (keys[index] != key && keys[index] != 0) {
            index = (index + 1) & (keys.length - 1);
        }
        return index;
    }

    public Object identity() {
        return identity;
    }

    /** Returns the signatures of the variant {@code octets[from..to)}, or null if there are none to serve. */
    public @Nullable Signatures find(int key, byte[] octets, int from, int to, long nowEpochSecond) {
        for (Chain chain = chains.get(index(key)); chain != null; chain = chain.older) {
            if (chain.signatures.isFor(octets, from, to)) {
                return chain.signatures.mayBeServed(nowEpochSecond) ? chain.signatures : null;
            }
        }
        return null;
    }

    /** Returns the slot in which {@link #find} looks. Filling it drops the key's variants beyond the newest ones. */
    public SignatureSlot slot(int key, byte[] octets, int from, int to, int maxVariants) {
        byte[] variant = Arrays.copyOfRange(octets, from, to);
        return new SignatureSlot() {
            @Override
            public @Nullable Signatures get(long nowEpochSecond) {
                return find(key, variant, 0, variant.length, nowEpochSecond);
            }

            @Override
            public Signatures put(byte[] records, long nowEpochSecond) {
                var added = new Signatures(records, variant, nowEpochSecond);
                chains.updateAndGet(index(key), chain -> new Chain(added, without(chain, added, maxVariants - 1)));
                return added;
            }
        };
    }

    private static @Nullable Chain without(@Nullable Chain chain, Signatures replacement, int most) {
        if (chain == null || most == 0) {
            return null;
        }
        return chain.signatures.isForSameVariant(replacement)
                ? chain.older
                : new Chain(chain.signatures, without(chain.older, replacement, most - 1));
    }
}
