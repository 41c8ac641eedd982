/**
 * The fleet's time: the time of most of its nodes. A node uses it for everything that it dates for other nodes, and for
 * everything that they have dated, so that its own clock can be days off without harming them.
 *
 * <p>{@code ClockElection} compares the clocks, and {@link io.headgate.fleet.clock.FleetClock} runs it in a node.
 *
 * <h2>Design notes</h2>
 *
 * <p>A node with a wrong clock corrects its time instead of giving up leadership, because some work has only one
 * candidate, such as scaling the site of which it is the only node.
 *
 * <p>Readings travel in the nodes' reports, because gossip is optional, and etcd's API has no time. They are
 * written when a node connects or a clock jumps, so an idle fleet writes nothing. The store's members, which include
 * witnesses, are queried over HTTP, and only in a tie.
 *
 * <p>A node verifies certificates and tokens, and signs its own DNS responses, by its own clock. A majority of wrong
 * clocks then cannot make a correct node accept an expired certificate or token.
 *
 * <p>The clock of a single node, or of most nodes, can still be wrong. Stored values from the future must therefore not
 * be trusted once the time is corrected.
 */
@NullMarked
package io.headgate.fleet.clock;

import org.jspecify.annotations.NullMarked;
