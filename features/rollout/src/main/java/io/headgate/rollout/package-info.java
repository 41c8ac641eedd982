/**
 * Staged rollouts: a change reaches one node, then more, and becomes a revision only if no stage finds harm.
 *
 * <ul>
 *   <li>{@code rollout.submit} decides whether a change is staged, and starts its rollout.
 *   <li>{@code rollout.analysis} compares a node's counters with its own past.
 *   <li>{@code rollout.control} compares the nodes with one another, and advances or ends the rollout.
 *   <li>{@code rollout.state} has the records in the store.
 *   <li>{@code rollout.node} connects these to a node.
 * </ul>
 *
 * <h2>Keys below {@code /headgate/config/}</h2>
 *
 * <ul>
 *   <li>{@code rollout/latest}: the running or last {@code Rollout}. Nodes see its changes on the watch that they have
 *       for revisions, and read nothing more while no rollout runs.
 *   <li>{@code candidate/ID/PART}: the {@code Candidate} of a rollout, written before the rollout and deleted after it.
 *   <li>{@code analysis/NODE}: a node's {@code NodeAnalysis}, under its lease. Only the leader reads them.
 * </ul>
 *
 * <h2>Design notes</h2>
 *
 * <ul>
 *   <li><b>A candidate is not a revision.</b> The head stays the stable revision, so controllers, drains, saved copies
 *       and older releases need to know nothing about rollouts. A rollback changes one record. A promotion is one
 *       transaction, which writes the revision and ends the rollout.
 *   <li><b>A rollout selects processes, not nodes.</b> A node that has crashed returns as another process, and so
 *       serves the stable revision even if the controller is down too.
 *   <li><b>Each node analyses its own counters.</b> Sending them to the leader would cost store writes in proportion
 *       to the routes, and a new leader would lack their history. A node reports only what has become worse than its
 *       past. The leader rolls back if nodes on the stable revision have not become worse in the same way: a
 *       difference in differences, which tolerates nodes with different traffic.
 *   <li><b>No clocks are compared.</b> Each node reports for how long it has watched the current step.
 * </ul>
 */
@NullMarked
package io.headgate.rollout;

import org.jspecify.annotations.NullMarked;
