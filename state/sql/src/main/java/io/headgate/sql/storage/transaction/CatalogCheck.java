package io.headgate.sql.storage.transaction;

import io.headgate.store.Bytes;
import java.util.Set;

/** Decides whether a transaction can commit although another has changed the catalog. */
@FunctionalInterface
public interface CatalogCheck {
    /** Checks the encoded newest catalog against the storage ids that the transaction has read or written. */
    boolean allowsCommit(Bytes catalog, Set<Integer> storageNumbers);
}
