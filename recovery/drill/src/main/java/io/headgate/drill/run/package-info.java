/**
 * Executes a drill's runbook against production, with a journal, rollback, and takeover when a runner crashes.
 *
 * <p>{@code Runbook} selects the steps of a run. {@code RunStateMachine} decides what happens next and performs no I/O.
 * {@code DrillRunner} is the shell around it: it writes each input to the journal in the store ({@code DrillStore}),
 * and only then passes the resulting tasks to a {@code StepExecutor}, which in production is {@code PlanExecutor}. A
 * runner that takes over replays the journal into a new state machine, reaches the same state, and repeats the tasks
 * that were in flight. Every task must therefore be idempotent.
 *
 * <h2>Invariants</h2>
 *
 * <ul>
 *   <li>There is one runner at a time, on any machine. It holds the leader lease {@code drill}, as the fleet's
 *       controllers hold theirs, and all its writes to the store are fenced by that lease. For systems outside the
 *       store, each {@code StepTask} carries an increasing epoch.
 *   <li>A data store is promoted only after it has been fenced at the other site, and is fenced again before that site
 *       resumes. {@code StepGraph} rejects plans that violate this, and {@code DataStoreFailover} follows it.
 *   <li>A run ends either completed or rolled back. A step that cannot finish is retried until it succeeds or an
 *       operator skips it. Steps that decide which site accepts writes cannot be skipped.
 *   <li>A different release may resume a run from its journal. An input that {@code RunJournalEntry} has once written
 *       keeps its name and its meaning.
 * </ul>
 *
 * <h2>Design notes</h2>
 *
 * <p>A run can be rolled back until the new primary accepts its first write. Undoing a promotion alone loses nothing.
 * Undoing a write does, and would force the operator to choose between two histories during an incident.
 */
@NullMarked
package io.headgate.drill.run;

import org.jspecify.annotations.NullMarked;
