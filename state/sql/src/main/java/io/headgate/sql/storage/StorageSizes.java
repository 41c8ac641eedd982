package io.headgate.sql.storage;

import io.headgate.sql.storage.format.StorageId;
import io.headgate.sql.storage.transaction.KeyScan;

/** Measures tables and indexes by reading them. The store keeps no sizes by range. */
public final class StorageSizes {
    private StorageSizes() {}

    /** Returns the bytes of the keys and values that the transaction sees. Its commit does not depend on them. */
    public static long bytes(QueryContext context, StorageId storage) {
        long bytes = 0;
        for (KeyScan scan = context.transaction().keys().scanUnchecked(storage); scan.next(); ) {
            context.checkCancelled();
            bytes += scan.key().size() + scan.value().size();
        }
        return bytes;
    }
}
