/**
 * The table and row locks of transactions, as calls to the store's {@linkplain io.headgate.store.LockTable lock table}.
 * A node has one {@link io.headgate.sql.storage.lock.NodeLocks}, and each session one {@link
 * io.headgate.sql.storage.lock.TransactionLocks}.
 *
 * <p>Locks only make transactions wait instead of fail. They can be lost at any time, and nothing in this package makes
 * a commit safe: that is the job of its dependencies. docs/internals/locks.md describes both.
 */
@NullMarked
package io.headgate.sql.storage.lock;

import org.jspecify.annotations.NullMarked;
