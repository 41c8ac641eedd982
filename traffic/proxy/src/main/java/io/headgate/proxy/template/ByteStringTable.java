package io.headgate.proxy.template;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.util.Arrays;
import java.util.BitSet;
import java.util.concurrent.ThreadLocalRandom;

/**
 * A hash table of byte strings, written as Latin-1, in three arrays: an entry costs its text and about 25 bytes. It
 * uses open addressing with linear probing. Filled by one thread, and not modified after {@link #trim}.
 */
final class ByteStringTable {
    /** The result of a search without a match. */
    static final int NONE = -1;

    /** The ints that describe an entry: the hash of its key, the start of the key, and the start of the value. */
    private static final int WIDTH = 3;

    /** Random, so that the author of a third-party list cannot choose keys that collide. */
    private final int seed = ThreadLocalRandom.current().nextInt();

    private final BitSet keyLengths = new BitSet();
    private byte[] text = new byte[64];
    private int textLength;
    private int[] entries = new int[4 * WIDTH];
    private int size;
    /** One more than the number of an entry, or 0. At most half are in use. */
    private int[] slots = new int[8];

    int size() {
        return size;
    }

    /** Returns the length of the longest key, or -1 if there is none. */
    int longestKey() {
        return keyLengths.length() - 1;
    }

    /** Makes room for more text at once, because each growth of a large array needs the old and the new one. */
    void reserve(int bytes) {
        text = Arrays.copyOf(text, textLength + bytes);
    }

    /** Adds an entry, or returns false if the key is present. */
    boolean add(String key, String value) {
        return add(key, value, /* replaces= */ false);
    }

    /**
     * Adds an entry, and returns whether its key is new.
     *
     * @param replaces whether it hides an earlier entry with that key, or else is dropped
     */
    boolean add(String key, String value, boolean replaces) {
        int hash = hash(key);
        int earlier = find(key, key.length(), hash);
        if (earlier != NONE && (!replaces || value(earlier).equals(value))) {
            return false;
        }
        if (entries.length == size * WIDTH) {
            entries = Arrays.copyOf(entries, 2 * entries.length);
        }
        entries[size * WIDTH] = hash;
        entries[size * WIDTH + 1] = append(key);
        entries[size * WIDTH + 2] = append(value);
        keyLengths.set(key.length());
        if (2 * ++size > slots.length) {
            int[] old = slots;
            slots = new int[2 * old.length];
            for (int slot : old) {
                if (slot != 0) {
                    place(slot - 1, NONE);
                }
            }
        }
        place(size - 1, earlier);
        return earlier == NONE;
    }

    private int append(String more) {
        int start = textLength;
        textLength += more.length();
        if (textLength > text.length) {
            text = Arrays.copyOf(text, textLength + textLength / 2);
        }
        System.arraycopy(more.getBytes(ISO_8859_1), 0, text, start, more.length());
        return start;
    }

    /** Gives an entry the slot of the one that it replaces, or a free slot for {@link #NONE}. */
    private void place(int entry, int replaced) {
        int slot = firstSlot(entries[entry * WIDTH]);
        while (slots[slot] != replaced + 1) {
            slot = (slot + 1) & (slots.length - 1);
        }
        slots[slot] = entry + 1;
    }

    /** Frees the room for further entries, unless it is too little to be worth a copy. */
    void trim() {
        if (textLength < text.length - text.length / 8) {
            text = Arrays.copyOf(text, textLength);
        }
        if (size * WIDTH < entries.length - entries.length / 8) {
            entries = Arrays.copyOf(entries, size * WIDTH);
        }
    }

    /** Returns the number of the entry with this key, or {@link #NONE}. */
    int find(String key) {
        return keyLengths.get(key.length()) ? find(key, key.length(), hash(key)) : NONE;
    }

    /** Returns the entry with the longest key that {@code key} starts with, or {@link #NONE}. */
    int findLongestPrefix(String key) {
        int longest = NONE;
        int hash = seed;
        for (int length = 0; length <= Math.min(key.length(), longestKey()); length++) {
            hash = length == 0 ? hash : extend(hash, key.charAt(length - 1));
            int entry = keyLengths.get(length) ? find(key, length, hash) : NONE;
            longest = entry == NONE ? longest : entry;
        }
        return longest;
    }

    private int find(String key, int length, int hash) {
        for (int slot = firstSlot(hash); slots[slot] != 0; slot = (slot + 1) & (slots.length - 1)) {
            int entry = slots[slot] - 1;
            if (entries[entry * WIDTH] == hash && hasKey(entry, key, length)) {
                return entry;
            }
        }
        return NONE;
    }

    private boolean hasKey(int entry, String key, int length) {
        int start = entries[entry * WIDTH + 1];
        boolean isEqual = entries[entry * WIDTH + 2] - start == length;
        for (int i = 0; isEqual && i < length; i++) {
            isEqual = text[start + i] == (byte) key.charAt(i);
        }
        return isEqual;
    }

    String value(int entry) {
        int start = entries[entry * WIDTH + 2];
        int end = entry + 1 < size ? entries[(entry + 1) * WIDTH + 1] : textLength;
        return new String(text, start, end - start, ISO_8859_1);
    }

    private int hash(String key) {
        int hash = seed;
        for (int i = 0; i < key.length(); i++) {
            hash = extend(hash, key.charAt(i));
        }
        return hash;
    }

    /** One step of FNV-1a. */
    private static int extend(int hash, char c) {
        return (hash ^ c) * 0x0100_0193;
    }

    /** Fibonacci hashing: the upper bits of the product depend on all bits of the hash. */
    private int firstSlot(int hash) {
        return (hash * 0x9E37_79B9) >>> Integer.numberOfLeadingZeros(slots.length - 1);
    }
}
