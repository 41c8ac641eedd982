package io.headgate.sql.storage.lock;

import io.headgate.sql.storage.format.StoreKeys;
import io.headgate.store.Bytes;
import io.headgate.store.LockItem;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;

/** The names of locks in the lock table. The first byte is the kind. The names are exchanged between nodes. */
final class LockResources {
    /** Followed by the table's oid. */
    static final byte TABLE = 't';

    /** Followed by the table's oid: its intention locks, and the locks on all of its rows. */
    static final byte ROWS = 's';

    /** Followed by the table's oid, the storage id, and the suffix of a row's or entry's key or its SHA-256. */
    static final byte ROW = 'r';

    /** Followed by a byte for the namespace, and the lock's eight bytes. */
    static final byte ADVISORY = 'a';

    /** The right to change the catalog. */
    static final Bytes CATALOG = Bytes.of("c");

    private static final int ROW_HEAD_BYTES = 1 + 2 * Integer.BYTES;

    private LockResources() {}

    static Bytes table(int oid) {
        return ofTable(TABLE, oid);
    }

    static Bytes rows(int oid) {
        return ofTable(ROWS, oid);
    }

    private static Bytes ofTable(byte kind, int oid) {
        return Bytes.wrap(
                ByteBuffer.allocate(1 + Integer.BYTES).put(kind).putInt(oid).array());
    }

    static Bytes row(int oid, Bytes key) {
        byte[] suffix = StoreKeys.suffix(key);
        byte[] name = ROW_HEAD_BYTES + suffix.length > LockItem.MAX_RESOURCE_BYTES ? digest(suffix) : suffix;
        return Bytes.wrap(ByteBuffer.allocate(ROW_HEAD_BYTES + name.length)
                .put(ROW)
                .putInt(oid)
                .putInt(StoreKeys.storageNumber(key))
                .put(name)
                .array());
    }

    static Bytes advisory(AdvisoryLockName lock) {
        return Bytes.wrap(ByteBuffer.allocate(2 + Long.BYTES)
                .put(ADVISORY)
                .put((byte) (lock.isPair() ? 2 : 1))
                .putLong(lock.value())
                .array());
    }

    static byte kind(Bytes resource) {
        return resource.at(0);
    }

    static LockType type(Bytes resource) {
        return switch (kind(resource)) {
            case TABLE -> LockType.RELATION;
            case ROWS, ROW -> LockType.TUPLE;
            case ADVISORY -> LockType.ADVISORY;
            default -> LockType.OBJECT;
        };
    }

    /** Returns the table of a lock on a table or its rows. */
    static int oid(Bytes resource) {
        return ByteBuffer.wrap(resource.toArray()).getInt(1);
    }

    static long hash(Bytes resource, long salt) {
        ByteBuffer salted = ByteBuffer.allocate(Long.BYTES + resource.size());
        return ByteBuffer.wrap(
                        digest(salted.putLong(salt).put(resource.toArray()).array()))
                .getLong();
    }

    private static byte[] digest(byte[] bytes) {
        try {
            return MessageDigest.getInstance("SHA-256").digest(bytes);
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every JDK has SHA-256", e);
        }
    }
}
