/**
 * Load-balancing decisions: which endpoint of a pool gets a request, and how its outcome affects later choices. The
 * package uses no I/O, thread, clock or random source. Times and random bits are arguments, so every decision can be
 * replayed.
 *
 * <p>A {@code BalancerPlan} is a pool's configuration, validated and compiled once on a control thread. Each event loop
 * creates its own {@code Balancer} from it and is that balancer's only user, so loops share no mutable state.
 *
 * <pre>{@code
 * // On the control thread:
 * var plan = BalancerPlan.compile(BalancerConfig.of(new BalancingPolicy.LeastRequest(2)), endpoints);
 *
 * // On each event loop:
 * var balancer = new Balancer(plan, nanoTime);
 * int index = balancer.pick(hash, random.nextLong(), tried, nanoTime);
 * if (index < 0) {
 *     return index == Balancer.FULL ? respond(503, "overloaded") : respond(503, "no endpoint");
 * }
 * EndpointState endpoint = balancer.begin(index);
 * // ... the request is sent to endpoint.id(), and fails ...
 * balancer.end(endpoint, EndpointOutcome.CONNECT_FAILURE, latencyNanos, nanoTime);
 * tried.add(endpoint); // then pick again
 * }</pre>
 *
 * <h2>The caller's duties</h2>
 *
 * <ol>
 *   <li>Check session persistence first: get a tag from {@code StickyCookies.read}, look up its endpoint, then call
 *       {@code Balancer.accepts} with {@code persisted}.
 *   <li>Call {@code end} exactly once for each {@code begin}, with the state that {@code begin} returned, even if the
 *       pool has changed since.
 *   <li>Count requests in a {@code RetryBudget}, and consult it before each retry.
 *   <li>When the pool changes, continue with {@code Balancer.successor} and discard the old balancer. Move per-index
 *       data, such as connections, by {@code EndpointState.index}, which is -1 for removed endpoints.
 *   <li>If the pool has health checks, run one {@code HealthCheckStateMachine} per endpoint, on any thread. Report to
 *       every loop's balancer each health status, and each check that passes after an ejection. A successor keeps the
 *       health statuses; a newly created balancer must be given them.
 *   <li>Periodically call {@code Balancer.advance} if the pool may be idle, and {@code Balancer.takeEvents} for the
 *       event log.
 * </ol>
 *
 * <h2>Per-loop and shared state</h2>
 *
 * <p>Requests in flight, latencies, consecutive failures and therefore ejections are tracked per event loop. With 8
 * loops a failing endpoint is ejected 8 times, each time after {@code EjectionPolicy.consecutiveFailures} of that
 * loop's requests. Limits apply per loop too. Health statuses, plans and Maglev tables are the same for all loops, so a
 * key goes to the same endpoint from every loop and node, as long as none has ejected it.
 */
@NullMarked
package io.headgate.balance;

import org.jspecify.annotations.NullMarked;
