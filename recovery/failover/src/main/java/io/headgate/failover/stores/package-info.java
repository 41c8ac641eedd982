/**
 * Opens data stores, and implements those that are not PostgreSQL.
 *
 * <p>{@code DataStores} creates the implementation for a {@code DataStoreSpec}. {@code QuorumDataStore} handles
 * Headgate's own store and etcd, which need no fencing. {@code CommandDataStore} handles anything else through
 * user-defined commands.
 *
 * <h2>Design notes</h2>
 *
 * <p>A rehearsal's copy of Headgate's store is served from memory, by a {@code BackupServer} process. It starts in a
 * second or two and leaves nothing on disk.
 */
@NullMarked
package io.headgate.failover.stores;

import org.jspecify.annotations.NullMarked;
