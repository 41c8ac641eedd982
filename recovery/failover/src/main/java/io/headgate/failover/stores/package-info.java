/**
 * Opens data stores, and implements those that are not PostgreSQL.
 *
 * <p>{@code DataStores} creates the implementation for a {@code DataStoreSpec}. {@code QuorumDataStore} handles
 * Headgate's own store and etcd, which need no fencing. {@code CommandDataStore} handles anything else through
 * user-defined commands.
 *
 * <h2>Design notes</h2>
 *
 * <p>A rehearsal's copy of Headgate's store is served by a {@code BackupServer} process, from a scratch page file that
 * is deleted with the copy. It needs no log and no consensus, and the store may be larger than the heap.
 */
@NullMarked
package io.headgate.failover.stores;

import org.jspecify.annotations.NullMarked;
