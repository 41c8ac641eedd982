package io.headgate.sql.storage.format;

import io.headgate.sql.catalog.IndexDefinition;
import io.headgate.sql.catalog.TableDefinition;
import io.headgate.store.Bytes;
import io.headgate.store.KeyRange;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The keys of one table's rows or one index's entries. The number is negative for a temporary relation, whose keys
 * never reach the store.
 */
public record StorageId(boolean isIndex, int number) {
    public static StorageId of(TableDefinition table) {
        return new StorageId(false, table.storageId());
    }

    public static StorageId of(IndexDefinition index) {
        return new StorageId(true, index.storageId());
    }

    /** Returns the storage that has a key, or null if it is neither a row nor an index entry. */
    public static @Nullable StorageId ofKey(Bytes key) {
        int number = StoreKeys.storageNumber(key);
        int kind = number == 0 ? 0 : key.at(StoreKeys.HEAD_LENGTH - Integer.BYTES - 1);
        return kind == 't' || kind == 'i' ? new StorageId(kind == 'i', number) : null;
    }

    /** Returns the storage of a table and of its indexes. */
    public static List<StorageId> allOf(TableDefinition table) {
        return Stream.concat(
                        Stream.of(of(table)),
                        table.indexes().stream()
                                .filter(index -> !index.isPrimary())
                                .map(StorageId::of))
                .toList();
    }

    public boolean isTemporary() {
        return number < 0;
    }

    /** Returns a buffer with the head that all keys of this storage have. */
    public EncodingBuffer newKey() {
        return StoreKeys.begin(isIndex ? 'i' : 't', number);
    }

    /** Returns the key with this storage's head and a suffix. */
    public Bytes key(byte[] suffix) {
        EncodingBuffer key = newKey();
        key.bytes(suffix);
        return key.toBytes();
    }

    public KeyRange range() {
        return KeyRange.prefix(newKey().toBytes());
    }
}
