package io.headgate.sql.storage.format;

import io.headgate.store.Bytes;
import io.headgate.store.KeyRange;
import java.nio.charset.StandardCharsets;

/** The keys of the store that the package's manual lists. */
public final class StoreKeys {
    private static final String PREFIX = "/headgate/sql/";
    private static final byte[] PREFIX_BYTES = PREFIX.getBytes(StandardCharsets.US_ASCII);

    /** The length of the part that all keys of a table or index share. */
    static final int HEAD_LENGTH = PREFIX.length() + 1 + Integer.BYTES;

    public static final Bytes CATALOG = Bytes.of(PREFIX + "catalog");
    public static final Bytes LOCK_OF_ALL_ROWS = Bytes.of(PREFIX + "f");
    public static final Bytes MOVED_ROWS = Bytes.of(PREFIX + "m");
    public static final Bytes NEXT_STAGED_ID = Bytes.of(PREFIX + "n");
    public static final KeyRange JOBS = KeyRange.prefix(Bytes.of(PREFIX + "w"));
    public static final KeyRange CLAIMS = KeyRange.prefix(Bytes.of(PREFIX + "b"));

    /** The format of SQL tables from which all nodes know {@link #MOVED_ROWS}, {@link #tableLock} and overlays. */
    public static final int LOCKING_FORMAT = 3;

    private StoreKeys() {}

    public static Bytes sequence(int storageId) {
        return begin('s', storageId).toBytes();
    }

    public static Bytes sequenceEpoch(int storageId) {
        return begin('e', storageId).toBytes();
    }

    public static Bytes tableLock(int storageId) {
        return begin('x', storageId).toBytes();
    }

    public static Bytes job(int storageId) {
        return begin('w', storageId).toBytes();
    }

    public static Bytes claim(int storageId) {
        return begin('b', storageId).toBytes();
    }

    static EncodingBuffer begin(char kind, int storageId) {
        var key = new EncodingBuffer();
        key.bytes(PREFIX_BYTES);
        key.int8(kind);
        key.int32(storageId);
        return key;
    }

    /** Returns the storage id in a key, or 0 if it has none. */
    public static int storageNumber(Bytes key) {
        int number = 0;
        if (key.size() >= HEAD_LENGTH && key.at(PREFIX_BYTES.length) != 'c') {
            for (int i = HEAD_LENGTH - Integer.BYTES; i < HEAD_LENGTH; i++) {
                number = number << 8 | (key.at(i) & 0xff);
            }
        }
        return number;
    }

    /** Returns whether two keys are rows of one table, or entries of one index. */
    public static boolean isSameStorage(Bytes a, Bytes b) {
        return a.at(PREFIX_BYTES.length) == b.at(PREFIX_BYTES.length) && storageNumber(a) == storageNumber(b);
    }

    /** Returns all keys of the table or index that a key belongs to. */
    public static KeyRange storageOf(Bytes key) {
        return KeyRange.prefix(Bytes.wrap(key.toArray(0, HEAD_LENGTH)));
    }

    /** Returns the part of a row's or entry's key after the head. */
    public static byte[] suffix(Bytes key) {
        return key.toArray(HEAD_LENGTH, key.size());
    }

    /** Returns the first key that is greater. */
    public static Bytes after(Bytes key) {
        return Bytes.wrap(key.toArray(0, key.size() + 1));
    }
}
