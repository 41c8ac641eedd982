/**
 * Disaster recovery drills: rehearses, performs and reports failovers to another site.
 *
 * <p>{@code DrillCoordinator} is the entry point. It executes a {@code DrillPlan} as one of the {@code RunKind}s,
 * measures the effect on clients with {@code DrillCanaries}, and returns a {@code DrillReport}. {@code RunPreview}
 * shows what a run would do, and {@code PracticeController} runs scheduled partial failovers on the nodes.
 *
 * {@snippet lang=java :
 * var environment = new DrillCoordinator.Environment(store, directory, "me@here", headgate, this::ask, out::println);
 * Path file = Path.of("shop.yaml");
 * switch (PlanReader.read(file)) {
 *     case PlanResult.Valid plan -> {
 *         DrillReport report = new DrillCoordinator(environment, clock).run(RunKind.REHEARSAL, plan, file, false);
 *         Files.writeString(page, DrillPage.html(report, List.of()));
 *     }
 *     case PlanResult.Invalid(var problems) -> problems.forEach(out::println);
 * }
 * }
 *
 * <ul>
 *   <li>{@code plan}: the model of a plan file and its parser.
 *   <li>{@code draft}: generates a first plan from the configuration and from discovered databases.
 *   <li>{@code readiness}: reports at any time what would go wrong in a failover.
 *   <li>{@code run}: executes a runbook against production, with a journal and rollback.
 *   <li>{@code routing}: checks that nodes and name servers have followed a run.
 *   <li>{@code rehearsal}: executes it against copies in a sandbox.
 *   <li>{@code report}: the result of a run, and its rendering.
 * </ul>
 *
 * <h2>Adding a step action</h2>
 *
 * <ol>
 *   <li>Add a record to {@code StepAction}. The compiler then reports every switch that has to handle it.
 *   <li>Add its key to {@code StepReader} and to {@code drill.schema.json}; {@code PlanSchemaTest} compares the two.
 *   <li>Implement the action and its rollback in {@code PlanExecutor}, and its rehearsal in {@code RunbookRehearsal}.
 * </ol>
 *
 * <h2>Design notes</h2>
 *
 * <ul>
 *   <li><b>A disaster preempts a rehearsal.</b> A rehearsal changes nothing in production, so its lease is revoked
 *       without confirmation, and its process cleans up when it notices ({@code LeaseLossInterrupter}).
 *   <li><b>A run announces load, and the autoscaler picks the sizes.</b> A manual override would pin a pool, and
 *       replace an operator's. The request expires instead of ending with the runner's lease, because the clients stay
 *       at the target when a runner dies.
 *   <li><b>A scheduled partial failover ends by itself.</b> The configuration limits how long clients are moved, so no
 *       process has to be alive to move them back.
 * </ul>
 */
@NullMarked
package io.headgate.drill;

import org.jspecify.annotations.NullMarked;
