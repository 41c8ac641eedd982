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
 */
@NullMarked
package io.headgate.sql.storage.transaction;

import org.jspecify.annotations.NullMarked;
