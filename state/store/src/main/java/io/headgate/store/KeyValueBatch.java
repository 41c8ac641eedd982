package io.headgate.store;

import io.headgate.pages.EntryView;
import java.util.Arrays;
import java.util.List;

/**
 * Consecutive keys and their values, as {@link Store#readAt} returns them. A batch points into the store's immutable
 * pages and is reused by the next read, so a scan neither allocates nor copies anything for a key. Confined to one
 * thread.
 */
public final class KeyValueBatch {
    /** A member stops reading at this size, so that large values do not multiply with the number of keys. */
    private static final int FULL_BYTES = 256 << 10;

    private static final int FIRST_CAPACITY = 4;

    // The places of an entry's numbers in positions.
    private static final int PREFIX_FROM = 0;
    private static final int PREFIX_LENGTH = 1;
    private static final int REST_FROM = 2;
    private static final int REST_LENGTH = 3;
    private static final int VALUE_FROM = 4;
    private static final int VALUE_LENGTH = 5;
    private static final int STRIDE = 6;

    /** For each entry, the array with the prefix and the rest of its key. */
    private byte[][] keyArrays = new byte[FIRST_CAPACITY][];

    private byte[][] valueArrays = new byte[FIRST_CAPACITY][];
    private int[] positions = new int[FIRST_CAPACITY * STRIDE];
    private int size;
    private long bytes;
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
        int at = index * STRIDE;
        int prefixLength = positions[at + PREFIX_LENGTH];
        int restLength = positions[at + REST_LENGTH];
        byte[] key = new byte[prefixLength + restLength];
        System.arraycopy(keyArrays[index], positions[at + PREFIX_FROM], key, 0, prefixLength);
        System.arraycopy(keyArrays[index], positions[at + REST_FROM], key, prefixLength, restLength);
        return Bytes.wrap(key);
    }

    /** Returns a copy of a value. */
    public Bytes value(int index) {
        int from = valueOffset(index);
        return Bytes.wrap(Arrays.copyOfRange(valueArrays[index], from, from + valueLength(index)));
    }

    /** Returns the array that contains a value. It belongs to the store, and must not be changed. */
    public byte[] valueArray(int index) {
        return valueArrays[index];
    }

    public int valueOffset(int index) {
        return positions[index * STRIDE + VALUE_FROM];
    }

    public int valueLength(int index) {
        return positions[index * STRIDE + VALUE_LENGTH];
    }

    void clear() {
        // Otherwise a shorter batch would keep the pages and large values of earlier ones in the heap.
        Arrays.fill(keyArrays, 0, size, null);
        Arrays.fill(valueArrays, 0, size, null);
        size = 0;
        bytes = 0;
        isComplete = false;
    }

    void markComplete() {
        isComplete = true;
    }

    boolean isFull(int limit) {
        return size == limit || bytes >= FULL_BYTES;
    }

    /** Replaces the contents with the result of a read that had a limit. Not a stable API. */
    public void set(List<KeyValue> found, int limit) {
        clear();
        for (KeyValue each : found) {
            int at = append(
                    each.key().array(), each.value().array(), 0, each.value().size());
            setKey(
                    at,
                    /* prefixFrom= */ 0,
                    /* prefixLength= */ 0,
                    /* restFrom= */ 0,
                    each.key().size());
        }
        isComplete = found.size() < limit;
    }

    /** Adds the key of an entry, with a value that is never changed. */
    void add(EntryView entry, byte[] data, int from, int length) {
        int at = append(entry.keyData(), data, from, length);
        setKey(at, entry.prefixFrom(), entry.prefixLength(), entry.restFrom(), entry.restLength());
    }

    /** Adds an entry without the position of its key, and returns its place in {@link #positions}. */
    private int append(byte[] keyArray, byte[] valueArray, int valueFrom, int valueLength) {
        if (size == keyArrays.length) {
            grow();
        }
        keyArrays[size] = keyArray;
        valueArrays[size] = valueArray;
        int at = size++ * STRIDE;
        positions[at + VALUE_FROM] = valueFrom;
        positions[at + VALUE_LENGTH] = valueLength;
        bytes += valueLength;
        return at;
    }

    private void setKey(int at, int prefixFrom, int prefixLength, int restFrom, int restLength) {
        positions[at + PREFIX_FROM] = prefixFrom;
        positions[at + PREFIX_LENGTH] = prefixLength;
        positions[at + REST_FROM] = restFrom;
        positions[at + REST_LENGTH] = restLength;
        bytes += prefixLength + restLength;
    }

    private void grow() {
        int capacity = 4 * size;
        keyArrays = Arrays.copyOf(keyArrays, capacity);
        valueArrays = Arrays.copyOf(valueArrays, capacity);
        positions = Arrays.copyOf(positions, capacity * STRIDE);
    }
}
