package io.headgate.store;

import java.util.Arrays;
import java.util.List;

/**
 * Keys and values in one array, which {@link Store#readAt} fills again and again. A long scan through it allocates
 * nothing for each key. Confined to one thread.
 */
public final class KeyValueBatch {
    /** A member stops reading at this size, so that large values do not multiply with the number of keys. */
    private static final int FULL_BYTES = 256 << 10;

    private byte[] array = new byte[256];

    /** The start of each key and of its value, and then the end of the last value. */
    private int[] offsets = new int[9];

    private int size;
    private boolean isComplete;

    public int size() {
        return size;
    }

    /** Returns whether the range has no keys beyond these. If it returns false, there may still be none. */
    public boolean isComplete() {
        return isComplete;
    }

    /** Returns a copy of a key. */
    public Bytes key(int index) {
        return Bytes.wrap(Arrays.copyOfRange(array, offsets[2 * index], valueOffset(index)));
    }

    /** Returns a copy of a value. */
    public Bytes value(int index) {
        return Bytes.wrap(Arrays.copyOfRange(array, valueOffset(index), offsets[2 * index + 2]));
    }

    /** Returns the array that contains the values until the next read. */
    public byte[] array() {
        return array;
    }

    public int valueOffset(int index) {
        return offsets[2 * index + 1];
    }

    public int valueLength(int index) {
        return offsets[2 * index + 2] - valueOffset(index);
    }

    void clear() {
        size = 0;
        isComplete = false;
    }

    void markComplete() {
        isComplete = true;
    }

    boolean isFull(int limit) {
        return size == limit || offsets[2 * size] >= FULL_BYTES;
    }

    /** Replaces the contents with the result of a read that had a limit. */
    void set(List<KeyValue> found, int limit) {
        clear();
        found.forEach(each -> add(
                each.key().array(),
                each.key().size(),
                each.value().array(),
                0,
                each.value().size()));
        isComplete = found.size() < limit;
    }

    void add(byte[] key, int keyLength, byte[] data, int from, int length) {
        int start = offsets[2 * size];
        int end = start + keyLength + length;
        if (end > array.length) {
            array = Arrays.copyOf(array, Math.max(end, 2 * array.length));
        }
        if (2 * size + 2 >= offsets.length) {
            offsets = Arrays.copyOf(offsets, 4 * offsets.length);
        }
        System.arraycopy(key, 0, array, start, keyLength);
        System.arraycopy(data, from, array, start + keyLength, length);
        offsets[2 * size + 1] = start + keyLength;
        offsets[2 * size + 2] = end;
        size++;
    }
}
