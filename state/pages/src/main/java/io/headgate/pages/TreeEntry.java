package io.headgate.pages;

/**
 * A key and its value. Immutable: the arrays are shared, and must not be changed.
 *
 * <p>An entry also has a <i>stamp</i>, such as the revision of its last change, and may be <i>counted</i>.
 * {@link PageReader} finds entries by stamp, and counts them, without reading the others.
 */
public final class TreeEntry {
    /** An estimate for this object, the headers of its two arrays and its share of the buffer's nodes. */
    private static final int OVERHEAD_BYTES = 96;

    private static final byte[] NO_BYTES = {};

    /** The stamp of a deletion, which hides an entry of any stamp. */
    private static final long DELETED = Long.MAX_VALUE;

    private final byte[] key;
    private final byte[] data;
    private final int from;
    private final int to;
    private final long stamp;
    private final boolean isCounted;

    /** In a write buffer: 1 or -1 if this entry changes the count of the pages below it, otherwise 0. */
    private final byte countChange;

    TreeEntry(byte[] key, byte[] data, int from, int to, long stamp, boolean isCounted, int countChange) {
        this.key = key;
        this.data = data;
        this.from = from;
        this.to = to;
        this.stamp = stamp;
        this.isCounted = isCounted;
        this.countChange = (byte) countChange;
    }

    /** Returns an entry without a stamp that is not counted. */
    public static TreeEntry of(byte[] key, byte[] value) {
        return of(key, value, /* stamp= */ 0, /* isCounted= */ false);
    }

    /**
     * Returns an entry.
     *
     * @param stamp 0 or more, and not below the stamp of any earlier entry of this key, even a deleted one
     */
    public static TreeEntry of(byte[] key, byte[] value, long stamp, boolean isCounted) {
        if (stamp < 0 || stamp == DELETED) {
            throw new IllegalArgumentException("stamp: " + stamp + " (expected: 0.." + (DELETED - 1) + ")");
        }
        return new TreeEntry(key, value, 0, value.length, stamp, isCounted, 0);
    }

    static TreeEntry deletion(byte[] key) {
        return new TreeEntry(key, NO_BYTES, 0, 0, DELETED, /* isCounted= */ false, 0);
    }

    public byte[] key() {
        return key;
    }

    /** Returns the array that contains the value, at {@link #from} (inclusive) to {@link #to} (exclusive). */
    public byte[] data() {
        return data;
    }

    public int from() {
        return from;
    }

    public int to() {
        return to;
    }

    public long stamp() {
        return stamp;
    }

    public boolean isCounted() {
        return isCounted;
    }

    boolean isDeletion() {
        return stamp == DELETED;
    }

    int countChange() {
        return countChange;
    }

    TreeEntry withCountChange(int change) {
        return change == countChange ? this : new TreeEntry(key, data, from, to, stamp, isCounted, change);
    }

    /** Returns the stamp and the counted flag as the one number that is stored. */
    long tag() {
        return stamp << 1 | (isCounted ? 1 : 0);
    }

    long heapBytes() {
        return (long) OVERHEAD_BYTES + key.length + data.length;
    }
}
