/**
 * Rehearses a failover against copies, without changing production.
 *
 * <p>{@code Rehearsal} opens a sandbox with the target site's names and addresses ({@code SandboxNetwork}), starts
 * copies of the data stores and applications and a proxy in it ({@code SandboxProxy}), and runs the plan's synthetic
 * checks. {@code RunbookRehearsal} runs the plan's steps there. On a machine that cannot create a sandbox,
 * {@code StandaloneProxy} still tests the proxy configuration against stub pools.
 *
 * <h2>Design notes</h2>
 *
 * <p>A runbook's commands name production machines, so a rehearsal runs a command only in the form that the plan gives
 * for rehearsals. Database and traffic steps run against the copies.
 */
@NullMarked
package io.headgate.drill.rehearsal;

import org.jspecify.annotations.NullMarked;
