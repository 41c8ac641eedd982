/**
 * Autoscaling: adjusts the replica count or the replica size of pools to their load. {@code Autoscaler} is the entry
 * point of a node and connects the subpackages. It also supplies the endpoints of scaled pools
 * ({@code ScaledPoolEndpoints}), their status ({@code ScalingStatus}), and manual overrides.
 *
 * <ul>
 *   <li>{@code recommend}: the sans-I/O algorithm that turns usage into a size.
 *   <li>{@code forecast}: the policy that learns a sizing rule from a service's history.
 *   <li>{@code trace}: reads recorded load from CSV and JSON files.
 *   <li>{@code backtest}: replays recorded load against that algorithm and against HPA, VPA and others.
 *   <li>{@code metrics}: usage samples from Prometheus and from local processes.
 *   <li>{@code kubernetes}: reads and changes Kubernetes workloads and their pods.
 *   <li>{@code activation}: counts the requests of scaled pools, and queues them while a pool is scaled to zero.
 *   <li>{@code control}: the fleet-wide control loop and its state in the store.
 *   <li>{@code actuator}: applies decisions to local processes, Kubernetes workloads or a user-defined command.
 *   <li>{@code handover}: keeps the scaled pools of a replaced process working until it has drained.
 * </ul>
 *
 * <pre>{@code
 * Autoscaler autoscaler = new Autoscaler(environment, tasks, outboundProxy);
 * FilterProvider filters = autoscaler.filterProvider(); // counts requests, and queues them at zero replicas
 * autoscaler.connect(proxy);
 *
 * autoscaler.prepare(configuration);                    // before each swap of the proxy's snapshot
 * proxy.swap(snapshot);
 * autoscaler.open(configuration);                       // immediately after it
 * autoscaler.adopt(configuration);                      // once the change can no longer fail
 * }</pre>
 *
 * <h2>From load to replicas</h2>
 *
 * <ol>
 *   <li>An {@code ActivationQueue} counts the requests of each scaled pool, and a {@code PoolLoadMeter} averages them.
 *       Each node publishes the result to the store.
 *   <li>One node holds the leader lease of the {@code ScalingController}. There, {@code TargetSizer} asks the
 *       recommender for a size, given that load, the replicas' resource usage, any manual override and the
 *       {@code SiteReserve}.
 *   <li>{@code ScalingStateMachine} turns the size into a {@code ScalingDecision}, one at a time, which is written to
 *       the store.
 *   <li>An {@code Actuator} applies the decision.
 *   <li>Every node reads the active decisions and the replicas' addresses, and updates its pools.
 * </ol>
 *
 * <h2>Design notes</h2>
 *
 * <ul>
 *   <li><b>Replica endpoints are not configuration revisions.</b> They are stored under the lease of the node that runs
 *       them and disappear with it. A revision for every replica would push operators' changes out of the history.
 *   <li><b>A node without a store runs the same control loop</b> on a private in-memory store.
 *   <li><b>In-flight requests are the default metric.</b> The proxy knows them without querying another system, and
 *       they rise when a pool slows down.
 * </ul>
 */
@NullMarked
package io.headgate.autoscale;

import org.jspecify.annotations.NullMarked;
