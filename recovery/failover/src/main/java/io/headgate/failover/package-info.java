/**
 * Fails databases and other data stores over between sites: replication status, readiness findings, fencing, promotion,
 * rollback, and disposable copies for rehearsals. This module knows nothing of drill plans; the {@code drill} module
 * calls it, and so can any other program.
 *
 * {@snippet lang=java :
 * try (DataStore orders = DataStores.open("orders", spec, store)) {
 *     orders.findings("east", "west").forEach(finding -> System.out.println(finding.message()));
 *     try (DataStoreCopy copy = orders.fork("west", CopyPlacement.onLoopback(directory), progress -> {})) {
 *         test(copy.environment()); // may write freely
 *     }
 * }
 * }
 *
 * <p>This package has the {@code DataStore} interface, the {@code DataStoreSpec} that describes how to reach a data
 * store, and what all implementations share: {@code FailoverLedger} and the classes that run external programs.
 * docs/guides/drill-databases.md describes what operators have to prepare.
 *
 * <ul>
 *   <li>{@code stores}: the factory {@code DataStores}, and the implementations for Headgate's store, etcd and
 *       user-defined commands.
 *   <li>{@code postgres}: PostgreSQL with streaming replication.
 *   <li>{@code patroni}: PostgreSQL under Patroni.
 *   <li>{@code pgbouncer}: PgBouncer in front of either.
 *   <li>{@code fencing}: the agent that stops a partitioned PostgreSQL primary.
 * </ul>
 *
 * <h2>Invariants</h2>
 *
 * <ul>
 *   <li><b>The process may die after any call.</b> No state is kept in memory: each call inspects the data store and
 *       continues from what it finds.
 *   <li><b>Headgate's store decides which site accepts writes</b>, in a {@code WriterAssignment}. Within one epoch,
 *       writes stop once and start once. A process that wakes up after the failover has finished is rejected.
 *   <li><b>A copy is isolated.</b> It has its own configuration, with only the settings that applications notice. It
 *       neither archives nor replicates, and no link leads out of its directory.
 *   <li><b>No child process outlives its owner.</b> A copy's server exits when its standard input closes, which the
 *       operating system guarantees when the owner dies ({@code TetheredProcess}).
 *   <li><b>Values are passed as arguments, never as script text.</b> Passwords are passed on standard input, because
 *       command lines are visible to all users.
 *   <li><b>Finding ids are stable.</b> Reports use them to recognize earlier findings.
 * </ul>
 */
@NullMarked
package io.headgate.failover;

import org.jspecify.annotations.NullMarked;
