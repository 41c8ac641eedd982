/**
 * The files that {@code headgate apply --carry} stores with a revision of the shared configuration.
 * {@code FileCollector} finds them on the operator's machine, {@code CarriedFile} is their stored form, and
 * {@code CarriedFileDirectory} unpacks them on a node.
 *
 * <h2>Design notes</h2>
 *
 * <ul>
 *   <li><b>A file is an object of the revision</b>, {@code files/NAME}. Transactions, history, rollback, pruning,
 *       backups and the node's local copy therefore need no code for it. A file must fit into one value of the store;
 *       splitting it would lift that limit, but every node would hold all parts in memory.
 *   <li><b>Each version of a file has its own path on a node.</b> A revision that is being checked cannot disturb the
 *       active one, and every consumer sees a changed file as a changed setting.
 *   <li><b>A secret is sealed together with its name and its uses.</b> Nodes enforce the uses, because the author of a
 *       later revision may write to the store directly.
 *   <li><b>An unchanged secret is recognised by an HMAC whose key only the operator has.</b> Any comparison that needs
 *       only the store would let its readers test guesses. The price is that another operator's apply stores the same
 *       secret again.
 * </ul>
 */
@NullMarked
package io.headgate.fleet.carry;

import org.jspecify.annotations.NullMarked;
