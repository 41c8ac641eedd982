package io.headgate.dns.dnssec;

import io.headgate.dns.wire.LookupName;
import java.util.Arrays;
import java.util.concurrent.atomic.AtomicReferenceArray;
import org.jspecify.annotations.Nullable;

/**
 * The signatures for names that are in no zone's table: denials, the answers of wildcards and ACME challenges. Clients
 * choose such names, so all zones of a server share a fixed number of entries. Thread-safe; a lookup takes no lock and
 * allocates nothing.
 *
 * <p>An entry has a set of four places. It counts as used only from its second query on, and a new entry replaces an
 * unused one, so a flood of names that never repeat evicts at most one used entry of a set.
 */
public final class SignatureCache {
    private static final int WAYS = 4;

    /** About 12 MiB when full of names of ordinary length. */
    static final int ENTRIES = 32_768;

    private static final class Entry {
        private final Object table;
        private final int key;
        private final byte[] name;
        private final Signatures signatures;

        /** Not volatile, because a lost update only changes which entry is evicted. */
        private boolean isUsed;

        Entry(Object table, int key, byte[] name, Signatures signatures) {
            this.table = table;
            this.key = key;
            this.name = name;
            this.signatures = signatures;
        }

        boolean isFor(Object otherTable, int otherKey, byte[] otherName, int nameOctets) {
            return table.equals(otherTable)
                    && key == otherKey
                    && Arrays.equals(name, 0, name.length, otherName, 0, nameOctets);
        }
    }

    private final AtomicReferenceArray<@Nullable Entry> entries = new AtomicReferenceArray<>(ENTRIES);

    private static int set(int nameHash, int key, byte[] octets, int from, int to) {
        int hash = nameHash + key;
        for (int i = from; i < to; i++) {
            hash = 31 * hash + octets[i];
        }
        return ((hash * 0x9E37_79B9) >>> (Integer.numberOfLeadingZeros(ENTRIES) + 1)) & -WAYS;
    }

    /**
     * Like {@link SignatureTable#find}, for a name that is answered from that key of the table.
     *
     * @param key 0 if the variant is the whole RRset
     */
    public @Nullable Signatures find(
            SignatureTable table, int key, LookupName name, byte[] octets, int from, int to, long nowEpochSecond) {
        int set = set(name.hash(0), key, octets, from, to);
        Entry entry = find(set, table.identity(), key, name.octets, name.length(), octets, from, to);
        if (entry == null || !entry.signatures.mayBeServed(nowEpochSecond)) {
            return null;
        }
        if (!entry.isUsed) {
            entry.isUsed = true;
        }
        return entry.signatures;
    }

    private @Nullable Entry find(
            int set, Object table, int key, byte[] name, int nameOctets, byte[] octets, int from, int to) {
        for (int way = set; way < set + WAYS; way++) {
            Entry entry = entries.get(way);
            if (entry != null
                    && entry.isFor(table, key, name, nameOctets)
                    && entry.signatures.isFor(octets, from, to)) {
                return entry;
            }
        }
        return null;
    }

    /** Returns the slot in which {@link #find} looks. */
    public SignatureSlot slot(SignatureTable table, int key, LookupName name, byte[] octets, int from, int to) {
        int set = set(name.hash(0), key, octets, from, to);
        Object identity = table.identity();
        byte[] owner = Arrays.copyOf(name.octets, name.length());
        byte[] variant = Arrays.copyOfRange(octets, from, to);
        return new SignatureSlot() {
            private @Nullable Entry entry() {
                return find(set, identity, key, owner, owner.length, variant, 0, variant.length);
            }

            @Override
            public @Nullable Signatures get(long nowEpochSecond) {
                Entry entry = entry();
                return entry != null && entry.signatures.mayBeServed(nowEpochSecond) ? entry.signatures : null;
            }

            @Override
            public Signatures put(byte[] records, long nowEpochSecond) {
                var added = new Signatures(records, variant, nowEpochSecond);
                entries.set(victim(set, entry()), new Entry(identity, key, owner, added));
                return added;
            }
        };
    }

    /** Chooses the place of the outdated entry, or else a free one, or else that of an unused entry. */
    private int victim(int set, @Nullable Entry outdated) {
        int unused = -1;
        for (int way = set; way < set + WAYS; way++) {
            Entry entry = entries.get(way);
            if (entry == null || entry.equals(outdated)) {
                return way;
            }
            unused = entry.isUsed ? unused : way;
        }
        if (unused >= 0) {
            return unused;
        }
        // The others have to be queried again to stay.
        for (int way = set; way < set + WAYS; way++) {
            Entry entry = entries.get(way);
            if (entry != null) {
                entry.isUsed = false;
            }
        }
        return set + WAYS - 1;
    }
}
