/**
 * Failovers to another site, rehearsed and real: what is to be done, who does it, and what came of it.
 *
 * <p>A {@link io.headgate.drill.plan.DrillPlan} is a file that people write; {@link io.headgate.drill.plan.PlanReader}
 * reads it, or tells all that is wrong with it. {@link io.headgate.drill.DrillCoordinator} carries one out, in one of
 * the ways that {@link io.headgate.drill.plan.RunKind} lists, and gives a {@link io.headgate.drill.report.DrillReport}.
 * {@link io.headgate.drill.readiness.FailoverReadiness} says at any time what would go wrong.
 *
 * {@snippet lang=java :
 * var around = new Drills.Surroundings(store, folder, "me@here", headgate, this::ask, System.err::println);
 * switch (PlanReader.read(Path.of("shop.yaml"))) {
 *     case PlanResult.Valid plan -> {
 *         DrillReport report = new Drills(around).run(RunKind.REHEARSAL, plan, Path.of("shop.yaml"), false);
 *         Files.writeString(page, DrillPage.html(report, List.of()));
 *     }
 *     case PlanResult.Invalid(var problems) -> problems.forEach(System.err::println);
 * }
 * }
 *
 * <h2>How a run goes on when its runner dies</h2>
 *
 * <p>{@code RunStateMachine} decides what is done next, and has no I/O. {@code DrillRunner} is the shell around it:
 * each input goes into the journal in the store, and only then is done what the machine wants. Whoever takes over gives
 * the journal to a machine of its own, which comes to the same state, and has done again what was under way. So
 * whatever an {@link io.headgate.drill.run.StepExecutor} does may be done twice.
 *
 * <h2>How to add a step</h2>
 *
 * <ol>
 *   <li>A record in {@link io.headgate.drill.plan.StepAction}; the compiler then names all places that have to think
 *       about it.
 *   <li>Its word in {@code StepReader}, and in {@code drill.schema.json}: {@code PlanSchemaTest} compares the two.
 *   <li>What it does, and how it is put back, in {@code PlanExecutor}, and its rehearsal in {@code RunbookRehearsal}.
 * </ol>
 *
 * <h2>What must stay true</h2>
 *
 * <ul>
 *   <li>One runner at a time, wherever it is: it has the turn {@code drill}, as loops of {@code fleet} have theirs, and
 *       whatever it writes is written under it. Orders have epochs that grow, for everything outside of the store.
 *   <li>A data store is promoted after it was fenced at the other site, and fenced again before that one comes back.
 *       {@code StepGraph} refuses plans that have it otherwise, and {@code DataStoreFailover} keeps to it.
 *   <li>A run ends done, or put back. What cannot be done is tried until it can be, or until a person says that it does
 *       not matter; who takes writes no person can skip.
 *   <li>The journal is read by the release that goes on with a run. So an input that {@code RunJournalEntry} has
 *       written once keeps its name and its meaning.
 * </ul>
 *
 * <h2>Why it is so</h2>
 *
 * <ul>
 *   <li><b>Everything is put back until the first write.</b> A promotion alone loses nothing when it is taken back. A
 *       write does: whoever goes back then has to choose between two histories, at the worst moment of the year.
 *   <li><b>A rehearsal runs a command only in the form that the plan gives for it.</b> A runbook's commands name
 *       production's machines. Database and traffic steps run against the copies: {@code RunbookRehearsal}.
 *   <li><b>A rehearsal gives way to a disaster.</b> It touches nothing of production, so its turn is taken away without
 *       asking, and its process cleans up when it notices.
 *   <li><b>Practice ends by itself.</b> The configuration says how long clients are away, so nobody has to be there to
 *       bring them back.
 * </ul>
 */
@NullMarked
package io.headgate.drill;

import org.jspecify.annotations.NullMarked;
