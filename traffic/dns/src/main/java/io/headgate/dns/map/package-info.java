/**
 * Computes GeoDNS maps: which site serves each client network, for low latency within the sites' capacity. Sans-I/O.
 *
 * <ol>
 *   <li>{@code RoundTripCollector} measures round-trip times and demand per client network on one node, and its samples
 *       make a {@code RoundTripReport}.
 *   <li>{@code FleetRoundTrips} merges the reports of all nodes.
 *   <li>{@code MapSolver} takes a {@code MapProblem} (where clients are, their demand, and the sites' capacity) and
 *       returns a {@code MapPlan}, from which the next {@code SiteMap} for the steering policy {@code Nearest} is made.
 * </ol>
 */
@NullMarked
package io.headgate.dns.map;

import org.jspecify.annotations.NullMarked;
