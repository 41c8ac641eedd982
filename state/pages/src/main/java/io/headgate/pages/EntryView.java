package io.headgate.pages;

import java.util.Arrays;

/** A reusable {@link TreeEntry}, with which a scan allocates nothing for each entry. Confined to one thread. */
public final class EntryView {
    private byte[] key = new byte[64];
    private int keyLength;
    private byte[] data = key;
    private int from;
    private int to;
    private long tag;

    /** Sets the key's length, and returns the array to which the caller copies the key. */
    byte[] resizeKey(int length) {
        if (length > key.length) {
            key = new byte[Math.max(length, 2 * key.length)];
        }
        keyLength = length;
        return key;
    }

    void setValue(byte[] array, int start, int end, long stampAndFlag) {
        data = array;
        from = start;
        to = end;
        tag = stampAndFlag;
    }

    void set(TreeEntry entry) {
        System.arraycopy(entry.key(), 0, resizeKey(entry.key().length), 0, entry.key().length);
        setValue(entry.data(), entry.from(), entry.to(), entry.tag());
    }

    /** Returns the array that starts with the key. The next entry overwrites it. */
    public byte[] key() {
        return key;
    }

    public int keyLength() {
        return keyLength;
    }

    /** Returns the array that contains the value, from {@link #from} on. It must not be changed. */
    public byte[] data() {
        return data;
    }

    public int from() {
        return from;
    }

    public long stamp() {
        return tag >>> 1;
    }

    public boolean isCounted() {
        return (tag & 1) != 0;
    }

    /** Returns the current entry as an object that stays valid. */
    public TreeEntry toEntry() {
        return new TreeEntry(Arrays.copyOf(key, keyLength), data, from, to, stamp(), isCounted(), 0);
    }
}
