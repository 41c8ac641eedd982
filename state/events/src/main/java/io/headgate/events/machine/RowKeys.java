package io.headgate.events.machine;

import io.headgate.pages.TreeEntry;
import io.headgate.store.Bytes;
import java.nio.ByteBuffer;
import java.util.Arrays;

/**
 * The keys of the trees. A field takes eight bytes, big-endian with the sign bit inverted, so that keys sort as their
 * fields do. Pages store a common prefix only once.
 */
final class RowKeys {
    private RowKeys() {}

    static byte[] key(long... fields) {
        return key(Bytes.EMPTY, fields);
    }

    /** Returns the key of some fields that are followed by bytes. */
    static byte[] key(Bytes suffix, long... fields) {
        ByteBuffer key = ByteBuffer.allocate(fields.length * Long.BYTES + suffix.size());
        for (long field : fields) {
            key.putLong(field ^ Long.MIN_VALUE);
        }
        suffix.copyTo(key);
        return key.array();
    }

    static byte[] nameKey(String name) {
        return key(Bytes.of(name));
    }

    /** Returns the first key after all that start with these fields, of which the first is below the maximum. */
    static byte[] after(long... fields) {
        byte[] key = key(fields);
        int at = key.length - 1;
        while (++key[at] == 0) {
            at--;
        }
        return key;
    }

    static long field(TreeEntry row, int index) {
        return ByteBuffer.wrap(row.key()).getLong(index * Long.BYTES) ^ Long.MIN_VALUE;
    }

    /** Returns the bytes that follow a number of fields. */
    static Bytes suffix(TreeEntry row, int fields) {
        return Bytes.wrap(Arrays.copyOfRange(row.key(), fields * Long.BYTES, row.key().length));
    }
}
