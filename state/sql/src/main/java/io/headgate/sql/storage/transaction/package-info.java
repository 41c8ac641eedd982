/**
 * The key-value side of a session's transaction, which knows neither rows nor types. {@link
 * io.headgate.sql.storage.transaction.TransactionKeys} reads one revision of the store, overlaid with buffered writes.
 *
 * <h2>Staging</h2>
 *
 * <p>A bulk load writes <em>staged</em> storage: keys under a new storage id, in many commits of their own. No other
 * transaction knows the id until the catalog that names it is committed.
 *
 * <p>Each staged id has a <em>claim</em> in the store, which the loading node renews. When the transaction ends, or any
 * node finds that a claim has not been renewed for a minute, the claim is <em>settled</em> in one transaction: it is
 * deleted, and unless the catalog names the id, a schema job to clear the storage is written. Timing cannot corrupt a
 * table: every step of the load reads the claim, and its final commit depends on the key of that job.
 *
 * <h2>Large transactions</h2>
 *
 * <p>When the buffered writes exceed one commit, those to the largest tables and indexes are <em>spilled</em>: each
 * gets a staged storage with its changes, an {@link io.headgate.sql.storage.format.Overlay}. The transaction locks all
 * rows of such a table, and its commit depends on the whole table.
 *
 * <p>The commit writes a merge job for each overlay, and writes the catalog back, so that every other transaction
 * notices. From that revision on, readers apply the overlay. The session then copies it into the table in small
 * commits, which change nothing that a reader sees. No transaction can commit a write beneath an overlay, so if the
 * node dies, the next writer of the table completes the merge first.
 *
 * <p>Copying the table and swapping it, as a bulk load does, would cost as much for a small part of a table as for all
 * of it. One large command in the store's log would keep leases from being renewed while it is applied.
 */
@NullMarked
package io.headgate.sql.storage.transaction;

import org.jspecify.annotations.NullMarked;
