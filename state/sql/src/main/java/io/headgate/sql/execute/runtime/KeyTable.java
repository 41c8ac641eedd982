package io.headgate.sql.execute.runtime;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A hash table that numbers distinct keys from 0, in the order of their arrival. Callers keep what belongs to a key in
 * lists under that number. It uses linear probing, and a lookup allocates nothing.
 */
public final class KeyTable {
    /** The result of {@link #find} for a key that is not in the table. */
    public static final int ABSENT = -1;

    /** An entry's share of the arrays, which are between a quarter and half full. */
    private static final long ENTRY_BYTES = 32;

    private final RowShape shape;
    private final MemoryAccount memory;
    private final List<@Nullable Object[]> keys = new ArrayList<>();

    /** In each used place, the hash code in the upper half and the key's number plus one in the lower. */
    private long[] places = new long[16];

    public KeyTable(RowShape shape, MemoryAccount memory) {
        this.shape = shape;
        this.memory = memory;
    }

    public int size() {
        return keys.size();
    }

    public @Nullable Object[] key(int number) {
        return keys.get(number);
    }

    /** Returns a key's number, or {@link #ABSENT}. */
    public int find(@Nullable Object[] key) {
        return (int) places[probe(key, shape.hash(key))] - 1;
    }

    /** Returns a key's number, after adding a copy of the key if it was absent. */
    public int intern(@Nullable Object[] key) {
        int hash = shape.hash(key);
        int place = probe(key, hash);
        if (places[place] != 0) {
            return (int) places[place] - 1;
        }
        memory.reserve(ENTRY_BYTES + shape.heapBytes(key));
        keys.add(key.clone());
        places[place] = (long) hash << Integer.SIZE | keys.size();
        if (keys.size() * 2 > places.length) {
            grow();
        }
        return keys.size() - 1;
    }

    /** Adds a key, and returns whether it was absent. */
    public boolean add(@Nullable Object[] key) {
        int size = keys.size();
        return intern(key) == size;
    }

    private int probe(@Nullable Object[] key, int hash) {
        int mask = places.length - 1;
        for (int place = hash & mask; ; place = (place + 1) & mask) {
            long entry = places[place];
            if (entry == 0
                    || ((int) (entry >> Integer.SIZE) == hash && shape.areEqual(keys.get((int) entry - 1), key))) {
                return place;
            }
            memory.checkCancelled();
        }
    }

    private void grow() {
        var larger = new long[places.length * 2];
        int mask = larger.length - 1;
        for (long entry : places) {
            if (entry != 0) {
                int place = (int) (entry >> Integer.SIZE) & mask;
                while (larger[place] != 0) {
                    memory.checkCancelled();
                    place = (place + 1) & mask;
                }
                larger[place] = entry;
            }
        }
        places = larger;
    }
}
