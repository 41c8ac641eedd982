/**
 * Backend canaries: a sticky split moves its clients to a new pool in steps, and back to the old one on failure.
 *
 * <p>{@code CanaryFollower} holds a node's view and {@code CanaryMachine} the leader's; both judge with
 * {@code CanaryAnalysis}, and do no I/O. {@code CanaryController} connects them to the store, and
 * {@code CanaryParticipant} to the proxy and the data directory.
 *
 * <h2>Keys below {@code /headgate/config/}</h2>
 *
 * <ul>
 *   <li>{@code rollout/canary/POOL}: a {@code BackendCanary}. Nodes see its changes on their watch for revisions.
 *   <li>{@code canary-report/NODE}: a node's {@code CanaryReport}, under its lease. Only the leader reads them.
 * </ul>
 *
 * <h2>Design notes</h2>
 *
 * <ul>
 *   <li><b>A canary is named by its pool.</b> The names of routes change with their positions, and a renamed canary
 *       would start again. Routes that share the pool also move a client together.
 *   <li><b>The leader analyses the sum of all nodes.</b> Unlike a configuration's candidate, a canary's few requests
 *       are spread over the fleet, so no single node has enough of them. A node acts on its own analysis only while it
 *       cannot read the store.
 *   <li><b>The leader's progress within a step is not stored.</b> A new leader watches the step from its start. The
 *       record thus changes only with the step, which matters because each change makes every node poll.
 *   <li><b>The cookie holds an identifier, not a pool.</b> A cookie that is set only for the canary lets every request
 *       draw again, until all clients have it (Flagger issues 1532 and 1647).
 * </ul>
 */
@NullMarked
package io.headgate.rollout.split;

import org.jspecify.annotations.NullMarked;
