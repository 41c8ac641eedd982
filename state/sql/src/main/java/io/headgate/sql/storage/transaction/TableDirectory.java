package io.headgate.sql.storage.transaction;

import io.headgate.sql.storage.format.StorageId;
import io.headgate.store.Bytes;
import java.util.Set;
import java.util.function.Supplier;

/** The knowledge of tables that a transaction's keys need from the layer above. */
public interface TableDirectory {
    StoreView viewAt(long revision);

    StorageClaims claims();

    /**
     * Continues with the catalog of a later revision, and returns false if a table that is in use has changed.
     *
     * @param storageNumbers the storage that the transaction depends on
     */
    boolean moveCatalog(long revision, Supplier<Set<Integer>> storageNumbers);

    /** Returns whether the catalog has been written since the transaction began, as far as it has moved. */
    boolean hasCatalogMoved();

    /** Returns whether the transaction has changed the definition of the table that has some storage. */
    boolean isRedefined(StorageId storage);

    /** Locks the table of a storage whose writes must leave the heap. Returns false if they cannot. */
    boolean prepareSpill(StorageId storage);

    /** Makes the writers of a key's table wait, because they keep delaying this transaction's commit. */
    void holdUpWriters(Bytes key);

    /** Returns whether all nodes have seen the transaction's locks without interruption. */
    boolean areLocksIntact();
}
