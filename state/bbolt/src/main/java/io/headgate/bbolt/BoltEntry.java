package io.headgate.bbolt;

import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;

/** A key of a bbolt bucket and its value. Valid until the file is closed. */
public final class BoltEntry {
    private final BoltPage leaf;
    private final int index;

    BoltEntry(BoltPage leaf, int index) {
        this.leaf = leaf;
        this.index = index;
    }

    /** A copy of the key, which is never empty. */
    public byte[] key() {
        return leaf.key(index).toArray(ValueLayout.JAVA_BYTE);
    }

    /** A copy of the value. */
    public byte[] value() {
        return bytes().toArray(ValueLayout.JAVA_BYTE);
    }

    /** How much the value takes, without a copy of it. */
    public long valueBytes() {
        return bytes().byteSize();
    }

    /** Where it stands in the file, for messages. */
    public long offset() {
        return leaf.offset(index);
    }

    boolean isBucket() {
        return leaf.isBucket(index);
    }

    MemorySegment bytes() {
        return leaf.value(index);
    }
}
