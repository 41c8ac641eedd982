/**
 * Tables, indexes and sequences in a {@link io.headgate.store.Store}. A node has one {@link
 * io.headgate.sql.storage.SqlStorage}, and each session one {@link io.headgate.sql.storage.SessionTransaction}, through
 * which {@link io.headgate.sql.storage.TableReader} and {@link io.headgate.sql.storage.TableWriter} work.
 *
 * <h2>Invariants</h2>
 *
 * <ul>
 *   <li>A ready index has an entry for each row that it covers, and no other. Both are written in one transaction.
 *   <li>At every isolation level, a transaction depends on the definitions of the tables that it uses. So no row is
 *       written by an outdated definition, and an index that is built while others write misses no row.
 *   <li>At every level, a transaction depends on what it read to check a constraint, including absent rows.
 *   <li>A failed statement leaves nothing that a query can see.
 *   <li>Which keys are read and written, and when, follows from the store and the {@code SqlEnvironment} alone, so the
 *       simulator runs this code as it is.
 * </ul>
 *
 * <h2>Design</h2>
 *
 * <p>The catalog is one key. Every commit depends on it, and is sent again if the change concerned only other tables.
 * Transactions that use a changed table fail with {@code 40001}, as does the later of two that change the catalog.
 * Avoiding that would need every writer to serve two versions of a table at once.
 *
 * <p>Rows are stored under their primary key, not under a number with an index beside it. That halves the keys, and
 * ranges of the primary key are ranges of the store.
 *
 * <p>A bulk load that outgrows one commit continues under new storage ids, which the catalog names only when the
 * transaction commits. The package {@code transaction} describes that.
 */
@NullMarked
package io.headgate.sql.storage;

import org.jspecify.annotations.NullMarked;
