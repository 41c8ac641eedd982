package io.headgate.store;

import io.headgate.pages.TreeScan;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * The trees in which a store keeps its data. Numbers in keys have 8 bytes (an index 4), so keys sort by number.
 *
 * <p>Each version of a key is stored once. The newest is in {@link #KEYS}, so a scan reads no history. An older one is
 * in the {@link #CHANGES} entry that superseded it, as in an undo log, so compaction removes a prefix of that tree.
 */
final class StoreTrees {
    /** Key to its newest {@link StoredVersion}, stamped with its revision and counted unless it is a tombstone. */
    static final int KEYS = 0;

    /** {@link ChangePosition} to {@link StoredChange}, from the compacted revision on. */
    static final int CHANGES = 1;

    /** Value id to a value that is too large to be stored with its version. Ids ascend, so writes append. */
    static final int VALUES = 2;

    /** Lease id to its TTL and fencing token. */
    static final int LEASES = 3;

    /** Lease id followed by an attached key, without a value. */
    static final int LEASE_KEYS = 4;

    /** Revision to the id and time of the transaction that committed at it. */
    static final int OUTCOMES = 5;

    /** The {@link io.headgate.store.auth.AuthRecords} of users and roles. */
    static final int AUTH = 6;

    /** This tree and all later ones belong to the extension; see {@link Keyspace#applyToExtension}. */
    static final int FIRST_EXTENSION = 8;

    private StoreTrees() {}

    static byte[] numberKey(long number) {
        return numberKey(number, Bytes.EMPTY);
    }

    /** Returns a key that sorts by a signed number, and then by a suffix. */
    static byte[] numberKey(long number, Bytes suffix) {
        ByteBuffer key = ByteBuffer.allocate(Long.BYTES + suffix.size()).putLong(number ^ Long.MIN_VALUE);
        suffix.copyTo(key);
        return key.array();
    }

    static long numberOf(byte[] key) {
        return ByteBuffer.wrap(key).getLong() ^ Long.MIN_VALUE;
    }

    static TreeScan scanOf(KeyRange range) {
        return TreeScan.of(range.from().array(), end(range));
    }

    static byte @Nullable [] end(KeyRange range) {
        Bytes to = range.to();
        return to == null ? null : to.array();
    }
}
