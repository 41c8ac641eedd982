package io.headgate.store;

import java.nio.ByteBuffer;

/**
 * The place of a change in the store's history.
 *
 * @param index the number of earlier changes in the same revision
 */
record ChangePosition(long revision, int index) {
    static ChangePosition startOf(long revision) {
        return new ChangePosition(revision, 0);
    }

    static ChangePosition endOf(long revision) {
        return new ChangePosition(revision, Integer.MAX_VALUE);
    }

    static ChangePosition ofKey(byte[] key) {
        ByteBuffer from = ByteBuffer.wrap(key);
        return new ChangePosition(from.getLong(), from.getInt());
    }

    /** Returns its key in {@link StoreTrees#CHANGES}. */
    byte[] key() {
        return ByteBuffer.allocate(Long.BYTES + Integer.BYTES)
                .putLong(revision)
                .putInt(index)
                .array();
    }

    boolean isAfter(ChangePosition other) {
        return revision != other.revision ? revision > other.revision : index > other.index;
    }
}
