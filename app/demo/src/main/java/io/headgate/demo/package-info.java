/**
 * {@code headgate demo} and its subcommands: self-contained demonstrations on loopback addresses.
 *
 * <p>{@code DemoCommand} starts backends, a load generator and real nodes in child processes. {@code DemoRunner} then
 * kills and restarts them by a script, and checks that each step has the expected outcome. {@code DemoDrillCommand}
 * rehearses the failover of a sample shop whose standby site has a hidden fault. {@code DemoDeliveryCommand} sends
 * events to a subscriber that slows down, dies and recovers. {@code DemoRolloutCommand} rolls out a harmless
 * change and a harmful one.
 *
 * <p>Each demo runs in a {@code DemoSession}, which owns its directory and child processes. A demo waits for
 * conditions, and reports an unmet expectation as a {@code DemoFailure}.
 */
@NullMarked
package io.headgate.demo;

import org.jspecify.annotations.NullMarked;
