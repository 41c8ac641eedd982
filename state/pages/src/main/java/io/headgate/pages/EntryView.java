package io.headgate.pages;

import java.util.Arrays;

/**
 * A reusable {@link TreeEntry}, with which a scan neither allocates nor copies anything for an entry. It points into
 * immutable arrays, which must not be changed. As on a page, the key has two parts: a prefix and a rest. Confined to
 * one thread.
 */
public final class EntryView {
    private byte[] keyData = {};
    private int prefixFrom;
    private int prefixLength;
    private int restFrom;
    private int restLength;
    private byte[] data = keyData;
    private int from;
    private int to;
    private long tag;

    void setKey(byte[] array, int prefixFrom, int prefixLength, int restFrom, int restLength) {
        keyData = array;
        this.prefixFrom = prefixFrom;
        this.prefixLength = prefixLength;
        this.restFrom = restFrom;
        this.restLength = restLength;
    }

    void setValue(byte[] array, int start, int end, long stampAndFlag) {
        data = array;
        from = start;
        to = end;
        tag = stampAndFlag;
    }

    void set(TreeEntry entry) {
        setKey(entry.key(), /* prefixFrom= */ 0, /* prefixLength= */ 0, /* restFrom= */ 0, entry.key().length);
        setValue(entry.data(), entry.from(), entry.to(), entry.tag());
    }

    /** Returns the array that contains both parts of the key. */
    public byte[] keyData() {
        return keyData;
    }

    public int prefixFrom() {
        return prefixFrom;
    }

    public int prefixLength() {
        return prefixLength;
    }

    public int restFrom() {
        return restFrom;
    }

    public int restLength() {
        return restLength;
    }

    /** Returns the array that contains the value, from {@link #from} on. */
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

    /** Compares this entry's key with another, by unsigned bytes. */
    int compareKey(byte[] other) {
        int byPrefix = Arrays.compareUnsigned(
                keyData, prefixFrom, prefixFrom + prefixLength, other, 0, Math.min(other.length, prefixLength));
        return byPrefix != 0
                ? byPrefix
                : Arrays.compareUnsigned(keyData, restFrom, restFrom + restLength, other, prefixLength, other.length);
    }

    /** Returns the current entry as an object that stays valid. */
    public TreeEntry toEntry() {
        byte[] key = new byte[prefixLength + restLength];
        System.arraycopy(keyData, prefixFrom, key, 0, prefixLength);
        System.arraycopy(keyData, restFrom, key, prefixLength, restLength);
        return new TreeEntry(key, data, from, to, stamp(), isCounted(), 0);
    }
}
