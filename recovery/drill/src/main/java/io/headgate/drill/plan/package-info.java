/**
 * The model of a drill plan, and the parser of its YAML file.
 *
 * <p>{@code PlanReader} returns a {@code PlanResult}: either an immutable {@code DrillPlan}, or every problem of the
 * file with its position. A plan consists mainly of {@code ProtectedService}s, data stores, synthetic checks (journeys)
 * and {@code RunbookStep}s, each with a {@code StepAction}. {@code StepGraph} orders the steps and rejects unsafe
 * runbooks, such as one that promotes a data store before fencing it at the other site. {@code drill.schema.json}
 * describes the same format for editors.
 *
 * <p>Two classes resolve what a plan refers to, for runs, rehearsals and readiness checks alike:
 * {@code ProxyConfigSnapshot} loads the proxy configuration, and {@code JourneyRunner} runs the synthetic checks with
 * their secrets.
 */
@NullMarked
package io.headgate.drill.plan;

import org.jspecify.annotations.NullMarked;
