/**
 * Load-balancing decisions: which endpoint of a pool gets a request, and how its outcome affects later choices. The
 * package uses no I/O, thread, clock or random source. Times and random bits are arguments, so every decision can be
 * replayed.
 *
 * <p>A {@code BalancerPlan} is a pool's configuration, validated and compiled once on a control thread. All event loops
 * share the {@code Balancer} that is created from it.
 *
 * <pre>{@code
 * // On the control thread:
 * var plan = BalancerPlan.compile(BalancerConfig.of(new BalancingPolicy.LeastRequest(2)), endpoints);
 * var balancer = new Balancer(plan, nanoTime);
 *
 * // On any event loop:
 * int index = balancer.pick(hash, random.nextLong(), tried, nanoTime);
 * if (index < 0) {
 *     return index == Balancer.FULL ? respond(503, "overloaded") : respond(503, "no endpoint");
 * }
 * EndpointState endpoint = balancer.tryBegin(index); // if null, pick again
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
 *       the balancer each health status, and each check that passes after an ejection. A successor keeps the
 *       health statuses; a newly created balancer must be given them.
 *   <li>Periodically call {@code Balancer.advance} if the pool may be idle, and {@code Balancer.takeEvents} for the
 *       event log.
 * </ol>
 *
 * <h2>Threads</h2>
 *
 * <p>Requests in flight, latencies, failures, ejections, slow start, the order of round robin and the retry budget
 * count for the whole node. A request costs a few atomic operations and no lock. Threads read the clock independently,
 * so times may arrive slightly out of order.
 */
@NullMarked
package io.headgate.balance;

import org.jspecify.annotations.NullMarked;
